/** `ottla groups` */

import { type Command, InvalidArgumentError, Option } from 'commander';
import { closestName } from '../../base/closest-name.ts';
import { quoted } from '../../base/phrases.ts';
import { groupLags } from '../../toolkit/client/admin/group-lags.ts';
import { holdersOf } from '../../toolkit/client/admin/holders.ts';
import { findGroup } from '../../toolkit/client/admin/membership.ts';
import { sumOfLags } from '../../toolkit/client/admin/uncommitted-start.ts';
import type { GroupDetails, SeekOptions } from '../../toolkit/public/groups.ts';
import { table } from '../banner.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { given, INT32_MAX, timeMs, wholeNumber } from './flags/flag-values.ts';
import type { Output } from './output/output.ts';

interface SeekFlags {
  to?: SeekOptions['to'];
  toTime?: number;
  shift?: number;
  toGroup?: string;
  dryRun?: boolean;
  topic?: string;
  partition?: number;
  share?: boolean;
}

/** This exceeds the default session timeout of every common library, which is at most 60 s. */
const DEPARTED_WAIT_MS = 65_000;

export function defineGroups(groups: Command, select: Select): void {
  defaultSubcommand(groups, 'list')
    .description('list the groups with their lag (the default)')
    .action(() => select(list));

  groups
    .command('describe <group>')
    .description("show a group's members, and its lag in each partition")
    .action((group: string) =>
      select(async ({ kafka, output }) => {
        const details = await kafka('describeGroup', { group });
        await output.result(details, description(details, output));
      }),
    );

  groups
    .command('seek <group>')
    .description('change the offsets of a group that has no members')
    .option('--to <position>', 'earliest, latest or an offset', position)
    .addOption(
      new Option(
        '--to-time <time>',
        'the first record at or after a time, such as 2026-01-31T12:00Z, or an age such as 10m',
      )
        .argParser(timeMs)
        .conflicts('to'),
    )
    .addOption(
      new Option('--shift <count>', 'move by this many offsets, backwards if negative')
        .argParser(signedNumber)
        .conflicts(['to', 'toTime']),
    )
    .addOption(new Option('--to-group <group>', 'the offsets of another group').conflicts(['to', 'toTime', 'shift']))
    .option('--topic <topic>', 'only this topic (default: all that it subscribed to or has an offset for)')
    .option('--partition <number>', 'only this partition', wholeNumber(0, INT32_MAX))
    .option('--share', 'create a missing group as a share group')
    .option('--dry-run', 'show the new offsets, and change nothing')
    .action((group: string, flags: SeekFlags) => {
      const to = targetOf(flags);
      if (to === undefined)
        return groups.error('error: say where to seek, with --to, --to-time, --shift or --to-group.');
      select((context) => seek(context, group, to, flags));
    });

  groups
    .command('delete <group>')
    .description('delete a group that has no members, with its offsets')
    .action((group: string) =>
      select(async ({ kafka, output }) => {
        await kafka('deleteGroup', { group });
        await output.done({ group, deleted: true }, `Deleted group ${quoted(group)}.`);
      }),
    );

  groups
    .command('expire <group> <member-id>')
    .description("remove a member as if its session had timed out (needs Ottla's HTTP API)")
    .action((group: string, memberId: string) =>
      select(async ({ http, output }) => {
        await http('expireMember', { group, memberId });
        await output.done({ group, memberId, expired: true }, `Expired member ${quoted(memberId)}.`);
      }),
    );

  addExamples(groups, [
    ['ottla groups', ''],
    ['ottla groups describe billing', ''],
    ['ottla groups seek billing --to earliest', 'read everything again'],
    ['ottla groups seek billing --to-time 10m --topic orders', 'read the last 10 minutes again'],
    ['ottla groups seek billing --shift -5 --dry-run', 'preview a step back'],
  ]);
}

function position(text: string): SeekOptions['to'] {
  if (text === 'earliest' || text === 'latest') return text;
  if (/^\d+$/.test(text)) return { offset: wholeNumber(0)(text) };
  const closest = closestName(text, ['earliest', 'latest']);
  const advice = closest === null ? '' : ` Did you mean ${quoted(closest)}?`;
  throw new InvalidArgumentError(`It must be earliest, latest or an offset.${advice}`);
}

function signedNumber(text: string): number {
  if (/^[+-]?\d+$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text);
  throw new InvalidArgumentError('It must be a whole number, such as 1 or -10.');
}

function targetOf({ to, toTime, shift, toGroup }: SeekFlags): SeekOptions['to'] | undefined {
  if (toTime !== undefined) return { timestamp: toTime };
  if (shift !== undefined) return { shift };
  return toGroup === undefined ? to : { group: toGroup };
}

async function seek(
  { kafka, output, session }: Context,
  group: string,
  to: SeekOptions['to'],
  flags: SeekFlags,
): Promise<void> {
  const { topic, partition, share, dryRun } = flags;
  const found = await session.client.retrying(() => findGroup(session.client, group));
  const partitions = await kafka('seekGroup', {
    group,
    to,
    waitMs: DEPARTED_WAIT_MS,
    ...given({ topic, partition, share, dryRun }),
  });
  if (found === null && dryRun !== true)
    output.warn(`Group ${quoted(group)} did not exist, so this command created it.`);
  const type = found?.type ?? (share === true ? 'share' : '');
  await output.result(partitions, partitionLines({ type, members: [], partitions }, output));
  if (dryRun === true) output.hint('This was a dry run. No offset was changed.');
}

async function list({ session, output }: Context): Promise<void> {
  const groups = await groupLags(session);
  const rows = groups.map(({ id, type, state, memberCount, lag }) => [id, type, state, memberCount, lag]);
  const columns = ['GROUP', 'TYPE', 'STATE', 'MEMBERS', 'LAG'];
  await output.result(groups, output.table({ columns, rows }, 'There are no groups.'));
}

/** A pipe gets only the partitions, so that all its lines have the same columns. */
function description(group: GroupDetails, output: Output): string[] {
  if (!output.isTerminal) return partitionLines(group, output);
  const { id, type, state, members } = group;
  const columns = ['MEMBER', 'CLIENT', 'HOST', 'ASSIGNMENT', ...(type === 'streams' ? ['ACTIVE', 'STANDBY'] : [])];
  const rows = members.map(({ memberId, clientId, host, assignment, tasks }) => [
    memberId,
    clientId,
    host,
    assignment.map((each) => `${each.topic}:${each.partitions.join(',')}`).join(' '),
    ...(tasks === undefined ? [] : [tasks.active.join(','), tasks.standby.join(',')]),
  ]);
  return [
    ...table(Object.entries({ group: id, type, state, lag: lagText(group) }), ''),
    '',
    ...output.table({ columns, rows }, 'The group has no members.'),
    '',
    ...partitionLines(group, output),
  ];
}

function lagText({ partitions }: GroupDetails): string {
  const lags = partitions.map(({ lag }) => lag);
  const sum = sumOfLags(lags);
  if (sum === null) return 'unknown';
  return lags.includes(null) ? `at least ${sum}` : String(sum);
}

function partitionLines(
  { type, members, partitions }: Pick<GroupDetails, 'type' | 'members' | 'partitions'>,
  output: Output,
): string[] {
  const isShare = type === 'share';
  const columns = ['TOPIC', 'PARTITION', isShare ? 'START' : 'COMMITTED', 'END', 'LAG', isShare ? 'MEMBERS' : 'MEMBER'];
  const holders = holdersOf(members);
  const rows = partitions.map((each) => [
    each.topic,
    each.partition,
    each.committedOffset,
    each.endOffset,
    each.lag,
    holders(each).join(',') || null,
  ]);
  return output.table({ columns, rows }, 'The group has no partitions.');
}
