/** `ottla configs` */

import { type Command, InvalidArgumentError } from 'commander';
import { quoted } from '../../base/phrases.ts';
import { ottlaClient, wording } from '../../base/suggestion.ts';
import { suggestion } from '../../toolkit/client/checked-input.ts';
import { nullIfDenied } from '../../toolkit/client/configs/config-target.ts';
import { testkitError } from '../../toolkit/client/request-errors.ts';
import type { ConfigChanges, GroupConfigEntry } from '../../toolkit/public/configs.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { addIfExistsFlag, type RemovalFlags, removedNames } from './removed-names.ts';

type Target = { topic: string } | { group: string } | { broker: string };

export function defineConfigs(configs: Command, select: Select): void {
  const targets: Target[] = [];
  configs
    .option('--topic <topic>', 'the settings of this topic', (topic) => targets.push({ topic }))
    .option('--group <group>', 'the settings of this group, which need not exist yet', (group) =>
      targets.push({ group }),
    )
    .option('--broker <id>', 'the settings of this broker, or "all" for those that the brokers share', (broker) => {
      if (!/^(all|\d{1,10})$/.test(broker))
        throw new InvalidArgumentError('It must be the ID of a broker, or "all". For an address, use --bootstrap.');
      return targets.push({ broker });
    });

  const selectFor = (run: (context: Context, target: Target) => Promise<void>): void => {
    if (targets.length !== 1)
      configs.error('error: name exactly one of --topic TOPIC, --group GROUP, --broker ID and --broker all.');
    select((context) => run(context, targets[0]!));
  };

  defaultSubcommand(configs, 'show')
    .argument('[name...]')
    .description('show the settings that are set, or the named ones (the default)')
    .option('--all', 'also show the settings that have their default')
    .action((names: string[], { all = false }) => selectFor((context, target) => show(context, target, names, all)));

  configs
    .command('set <name=value...>')
    .description('change settings, either all of them or none')
    .action((pairs: string[]) => {
      const entries = pairs.map((pair, index) => {
        const equals = pair.indexOf('=');
        // The argument is not quoted, because it may be a password.
        if (equals <= 0)
          configs.error(`error: setting ${index + 1} must be of the form name=value, such as retention.ms=60000.`);
        return [pair.slice(0, equals), pair.slice(equals + 1)];
      });
      selectFor((context, target) => set(context, target, Object.fromEntries(entries)));
    });

  addIfExistsFlag(configs.command('remove <name...>'))
    .description('remove settings, so that they inherit their values again')
    .action((names: string[], flags: RemovalFlags) => {
      if (names.some((name) => name.includes('='))) configs.error('error: give the names to remove without values.');
      selectFor((context, target) => remove(context, target, names, flags));
    });

  addExamples(configs, [
    ['ottla configs --topic orders --all', ''],
    ['ottla configs set --topic orders retention.ms=60000', ''],
    ['ottla configs set --group workers share.auto.offset.reset=earliest', ''],
    ['ottla configs remove --broker all message.max.bytes', ''],
  ]);
}

function titleOf(target: Target): string {
  if ('topic' in target) return `topic ${quoted(target.topic)}`;
  if ('group' in target) return `group ${quoted(target.group)}`;
  return target.broker === 'all' ? 'all brokers' : `broker ${target.broker}`;
}

function read({ kafka }: Context, target: Target): Promise<GroupConfigEntry[]> {
  if ('topic' in target) return kafka('topicConfigs', target);
  return 'group' in target ? kafka('groupConfigs', target) : kafka('brokerConfigs', target);
}

async function show(context: Context, target: Target, names: readonly string[], all: boolean): Promise<void> {
  const { output } = context;
  if (names.some((name) => name.includes('='))) {
    throw testkitError(
      'OTTLA_INVALID_ARGUMENT',
      wording`To change a setting, use: ${ottlaClient('configs', 'set', 'NAME=VALUE')}`,
    );
  }
  const entries = await read(context, target);
  const isShared = 'broker' in target && target.broker === 'all';
  const advice = isShared ? ' Use --broker ID for the values in effect.' : ' Add --all to see the defaults.';
  const named = (name: string): GroupConfigEntry => {
    const entry = entries.find((each) => each.name === name);
    if (entry !== undefined) return entry;
    const known = entries.map((each) => each.name);
    throw new TestkitError(
      'OTTLA_NOT_FOUND',
      `There is no setting ${quoted(name)} on ${titleOf(target)}.${isShared ? advice : suggestion(name, known)}`,
    );
  };
  const shown = names.length > 0 ? names.map(named) : entries.filter(({ source }) => all || source !== 'default');
  // The value comes last, because it can be much longer than a line.
  const rows = shown.map(({ name, source, value, sensitive }) => [name, source, sensitive ? '(hidden)' : value]);
  await output.result(
    shown,
    output.table({ columns: ['NAME', 'SOURCE', 'VALUE'], rows }, `Nothing is set on ${titleOf(target)}.${advice}`),
  );
}

function change({ kafka }: Context, target: Target, configs: ConfigChanges): Promise<unknown> {
  if ('topic' in target) return kafka('setTopicConfigs', { ...target, configs });
  if ('group' in target) return kafka('setGroupConfigs', { ...target, configs });
  return kafka('setBrokerConfigs', { ...target, configs });
}

/** Only the names are reported, because a value may be a password. */
async function set(context: Context, target: Target, configs: ConfigChanges): Promise<void> {
  await change(context, target, configs);
  const names = Object.keys(configs);
  await context.output.done({ ...target, set: names }, `Set ${names.join(', ')} on ${titleOf(target)}.`);
}

async function remove(context: Context, target: Target, names: readonly string[], flags: RemovalFlags): Promise<void> {
  const entries = await read(context, target).catch(nullIfDenied);
  await change(context, target, Object.fromEntries(names.map((name) => [name, null])));
  const before = entries?.filter(({ source }) => source === ownSource(target)).map(({ name }) => name) ?? null;
  const { removed, sentence } = removedNames({ ...flags, names, before, title: titleOf(target), preposition: 'from' });
  await context.output.done({ ...target, removed }, sentence);
}

function ownSource(target: Target): string {
  if ('topic' in target) return 'topic';
  if ('group' in target) return 'group';
  return target.broker === 'all' ? 'cluster' : 'broker';
}
