/** `ottla topics empty` and `ottla topics trim` */

import { type Command, Option } from 'commander';
import { counted, quoted } from '../../base/phrases.ts';
import { ottlaClient, wording } from '../../base/suggestion.ts';
import { applyTrim, planTrim, type TrimPlan } from '../../toolkit/client/admin/trim.ts';
import { checkedInput } from '../../toolkit/client/checked-input.ts';
import { adminOperations } from '../../toolkit/control-api/admin/operations.ts';
import type { TrimmedPartition, TrimOptions } from '../../toolkit/public/topics.ts';
import type { Select } from './client-command.ts';
import { usageText } from './connection/connection-flags.ts';
import type { Context } from './context.ts';
import { given, INT32_MAX, timeMs, wholeNumber } from './flags/flag-values.ts';
import { addYesFlag, type ConfirmationFlags, confirm } from './input/confirmation.ts';
import { forEachTopic } from './topics-each.ts';

interface TrimFlags extends ConfirmationFlags {
  to?: number;
  toTime?: number;
  partition?: number;
  dryRun?: boolean;
}

export function defineTrims(topics: Command, select: Select): void {
  const empty = topics
    .command('empty <topic...>')
    .description('delete all records, and keep the topic with its offsets')
    .action((names: string[], flags: TrimFlags) => select((context) => trimAll(context, names, 'latest', flags)));
  const trim = topics
    .command('trim <topic...>')
    .description('delete the records before an offset or a time')
    .option('--to <offset>', 'the first offset to keep', wholeNumber(0))
    .addOption(
      new Option('--to-time <time>', 'keep the records from a time, such as 2026-01-31T12:00Z, or an age such as 10m')
        .argParser(timeMs)
        .conflicts('to'),
    )
    .action((names: string[], flags: TrimFlags) => {
      const { to: offset, toTime: timestamp } = flags;
      const to = offset !== undefined ? { offset } : timestamp !== undefined ? { timestamp } : null;
      if (to === null)
        return topics.error(
          usageText(
            topics.parent!.args,
            wording`error: say what to keep, with --to or --to-time. To keep nothing, use: ${ottlaClient('topics', 'empty')}`,
          ),
        );
      select((context) => trimAll(context, names, to, flags));
    });
  for (const command of [empty, trim]) {
    command
      .option('-p, --partition <number>', 'only this partition', wholeNumber(0, INT32_MAX))
      .option('--dry-run', 'show what would be deleted, and delete nothing');
    addYesFlag(command);
  }
}

async function trimAll(context: Context, names: string[], to: TrimOptions['to'], flags: TrimFlags): Promise<void> {
  const { kafka, output, session } = context;
  const { partition, dryRun = false } = flags;
  const input = { to, redirectConsumers: to === 'latest', ...given({ partition }) };
  const place = (topic: string): string =>
    `${partition === undefined ? '' : `partition ${partition} of `}topic ${quoted(topic)}`;
  const confirmed = new Map<string, TrimPlan>();
  if (!dryRun) {
    await confirm(context, flags, async () => {
      const preview = async (topic: string): Promise<void> => {
        const checked = checkedInput<'trimTopic'>(adminOperations.trimTopic, { ...input, topic, dryRun: true });
        confirmed.set(topic, await planTrim(session, checked));
      };
      await forEachTopic(context, names, preview, () => 'Nothing was changed.');
      const losses = [...confirmed].map(([topic, { partitions }]) => `${place(topic)} (${amountOf(partitions)})`);
      return `Delete ${to === 'latest' ? 'all' : 'the oldest'} records of ${losses.join(' and ')}?`;
    });
  }
  await forEachTopic(context, names, async (topic) => {
    const plan = confirmed.get(topic);
    const partitions = await (plan === undefined
      ? kafka('trimTopic', { ...input, topic, dryRun })
      : applyTrim(session, plan));
    if (!dryRun) return output.done({ topic, partitions }, `Deleted ${amountOf(partitions)} from ${place(topic)}.`);
    const rows = partitions.map((each) => [topic, each.partition, each.startOffset, each.deleted]);
    const columns = ['TOPIC', 'PARTITION', 'NEW START', 'TO DELETE'];
    await output.result({ topic, partitions }, output.table({ columns, rows }, 'The topic has no partitions.'));
  });
  if (dryRun) output.hint('This was a dry run. Nothing was deleted.');
}

function amountOf(partitions: readonly TrimmedPartition[]): string {
  const total = partitions.reduce((sum, { deleted }) => sum + deleted, 0);
  return counted(total, 'record');
}
