/** `kafka-consumer-groups --reset-offsets`. */
import type { TopicPartition } from '../../../base/topic-partition.ts';
import {
  commitOffsets,
  committedOffsets,
  type PartitionOffset,
} from '../../../toolkit/client/admin/committed-offsets.ts';
import { clampedTargets, targetOffsets } from '../../../toolkit/client/admin/target-offsets.ts';
import { type LocatedPartition, locate } from '../../../toolkit/client/log-offsets.ts';
import { partitionName } from '../../../toolkit/client/phrases.ts';
import { requestError } from '../../../toolkit/client/request-errors.ts';
import { ToolError } from '../tool-error.ts';
import type { OptionSpecs } from '../tool-options.ts';
import { chosenGroups, type GroupsContext, inOrder, namedPartitions } from './context.ts';
import { type Description, descriptionOf } from './description.ts';
import { csvLine, type GroupOffset, readOffsets } from './offsets-csv.ts';
import { errorLines, FITTED, tableLines } from './report.ts';
import { resetTimestamp } from './reset-time.ts';

export const RESET_TARGETS: OptionSpecs = {
  'to-earliest': { help: 'reset to the start of the log' },
  'to-latest': { help: 'reset to the end of the log' },
  'to-current': { help: 'reset to the committed offset, or else to the end' },
  'to-offset': { value: 'offset', help: 'reset to this offset' },
  'shift-by': { value: 'count', help: 'add this number, which may be negative, to the committed offset' },
  'to-datetime': { value: 'time', help: 'reset to a time such as 2025-01-31T12:00:00.000, by default in UTC' },
  'by-duration': { value: 'duration', help: 'reset to this long ago, such as PT1H30M' },
  'from-file': { value: 'file', help: 'reset to the offsets that --export printed' },
};

interface Reset extends GroupsContext {
  readonly timestamp: number | undefined;
  readonly fromFile: readonly GroupOffset[] | undefined;
  /** These lines are printed before the table of offsets. */
  readonly notes: string[];
}

export async function resetOffsets(context: GroupsContext): Promise<void> {
  const { options, output, client, retrying } = context;
  const onlyGroup = options.all('group').length === 1 ? options.get('group') : undefined;
  const file = options.get('from-file');
  if (file === undefined && !options.has('topic') && !options.has('all-topics'))
    throw new ToolError('--reset-offsets needs --topic or --all-topics.');
  const fromFile = file === undefined ? undefined : readOffsets(options, onlyGroup);
  const reset: Reset = {
    ...context,
    timestamp: resetTimestamp(options, client.waits.clock.nowMs()),
    fromFile,
    notes: [],
  };
  if (!options.has('execute') && !options.has('dry-run'))
    output.warn('This is a dry run. Add --execute to commit the offsets.');
  // Every group is planned before the first commit, so that an error in one plan leaves all offsets unchanged.
  const plans = new Map<string, PartitionOffset[]>();
  for (const id of await chosenGroups(context))
    plans.set(id, await retrying(async () => plan(reset, await descriptionOf(client, id))));
  for (const [id, offsets] of plans) {
    if (!options.has('execute') || offsets.length === 0) continue;
    await retrying(async () =>
      commitOffsets({ client, id, coordinator: await client.coordinator('group', id) }, offsets),
    );
  }
  await output.lines(reset.notes);
  const rows = [...plans].flatMap(([group, offsets]) => offsets.map((each) => ({ ...each, group })));
  if (options.has('export')) return output.lines([...rows.map((row) => csvLine(row, onlyGroup)), '']);
  const lines = tableLines(rows, [
    ['GROUP', Math.max(FITTED.min, ...[...plans.keys()].map((id) => id.length)), ({ group }) => group],
    ['TOPIC', FITTED, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    ['NEW-OFFSET', 0, ({ offset }) => offset],
  ]);
  await output.lines(plans.size === 0 ? [''] : ['', ...lines]);
}

async function plan(reset: Reset, group: Description): Promise<PartitionOffset[]> {
  const { options, fromFile, notes } = reset;
  const { id, groupState } = group;
  if (groupState !== 'Empty' && groupState !== 'Dead') {
    notes.push(
      ...errorLines(
        `Assignments can only be reset if the group '${id}' is inactive, but the current state is ${groupState}.`,
      ),
    );
    return [];
  }
  if (fromFile !== undefined) {
    const wanted = fromFile.filter((each) => each.group === id);
    if (wanted.length === 0) notes.push(...errorLines(`No reset plan for group ${id} found.`));
    return clamped(reset, await withLeaders(reset, wanted));
  }
  const committed = await committedOffsets(group);
  const chosen = options.has('all-topics')
    ? committed
    : (await Promise.all(options.all('topic').map((text) => namedPartitions(reset, text)))).flat();
  return newOffsets(
    reset,
    await withLeaders(reset, chosen),
    new Map(committed.map((each) => [partitionName(each), each.offset])),
  );
}

async function newOffsets(
  reset: Reset,
  partitions: LocatedPartition[],
  committed: ReadonlyMap<string, number>,
): Promise<PartitionOffset[]> {
  const { options, client, timestamp, notes } = reset;
  if (timestamp !== undefined) {
    const targets = await targetOffsets(client, partitions, { timestamp });
    for (const { topic, partition } of targets.filter(({ offset, endOffset }) => offset === endOffset)) {
      notes.push('', `Warn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.`);
    }
    return targets;
  }
  const shift = options.integer('shift-by', 64) ?? options.integer('to-offset', 64);
  if (shift !== undefined) {
    const wanted = partitions.map((each) => {
      const base = options.has('to-offset') ? 0 : committed.get(partitionName(each));
      if (base === undefined)
        throw new ToolError(`${partitionName(each)} has no committed offset to shift. Use --to-offset.`);
      return { ...each, offset: base + shift };
    });
    return clamped(reset, wanted);
  }
  const targets = await targetOffsets(client, partitions, options.has('to-earliest') ? 'earliest' : 'latest');
  if (!options.has('to-current')) return targets;
  return targets.map((each) => ({ ...each, offset: committed.get(partitionName(each)) ?? each.offset }));
}

async function clamped(
  { client, output }: Reset,
  wanted: (LocatedPartition & PartitionOffset)[],
): Promise<PartitionOffset[]> {
  const targets = await clampedTargets(client, wanted);
  for (const [index, target] of targets.entries()) {
    const { offset } = wanted[index]!;
    if (offset !== target.offset)
      output.warn(`Offset ${offset} is outside ${partitionName(target)}, so ${target.offset} is used.`);
  }
  return targets;
}

async function withLeaders<Item extends TopicPartition>(
  { client }: Reset,
  items: readonly Item[],
): Promise<(Item & LocatedPartition)[]> {
  const { located, hiddenTopics } = await locate(
    client,
    items.map(({ topic }) => topic),
  );
  const leaders = new Map(located.map((each) => [partitionName(each), each.leader]));
  return inOrder(items).map((each) => {
    const leader = leaders.get(partitionName(each));
    if (leader !== undefined) return { ...each, leader };
    const error = hiddenTopics.includes(each.topic) ? 'TOPIC_AUTHORIZATION_FAILED' : 'UNKNOWN_TOPIC_OR_PARTITION';
    throw requestError(`find ${partitionName(each)}`, error);
  });
}
