/** `kafka-consumer-groups --describe`. */
import { printable } from '../../../base/printable.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import {
  type CommittedOffset,
  committedOffsets,
  committedOffsetsOfAll,
} from '../../../toolkit/client/admin/committed-offsets.ts';
import {
  batchesByCoordinator,
  type ListedBatch,
  listGroupsWithCoordinators,
} from '../../../toolkit/client/admin/list-groups.ts';
import { nullIfFailed } from '../../../toolkit/client/batches.ts';
import type { BrokerAddress, ClusterClient } from '../../../toolkit/client/cluster-client.ts';
import { byTopic } from '../../../toolkit/client/consumer/consumer-protocol.ts';
import { LATEST, locate, offsetsAt } from '../../../toolkit/client/log-offsets.ts';
import { partitionName } from '../../../toolkit/client/phrases.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { chosenGroups, type GroupsContext, inOrder, isConsumerProtocol } from './context.ts';
import { type Description, descriptionOf, descriptionsOf } from './description.ts';
import { errorLines, FITTED, tableLines } from './report.ts';

type Described = Description & { readonly lines: string[] };

export async function describe(context: GroupsContext): Promise<void> {
  const { options, output, streams, client, retrying } = context;
  const isAll = options.has('all-groups');
  const listed = isAll
    ? (await retrying(() => listGroupsWithCoordinators(client))).filter(({ summary }) => isConsumerProtocol(summary))
    : [];
  const batched = new Map<string, Described>();
  for (const batch of batchesByCoordinator(listed))
    for (const group of (await describeBatch(context, batch).catch(nullIfFailed)) ?? []) batched.set(group.id, group);

  const ids = isAll ? listed.map(({ summary }) => summary.id) : await chosenGroups(context);
  const described = [];
  for (const id of ids.sort()) {
    const attempt = async (): Promise<Described> => {
      const group = await descriptionOf(client, id);
      if (group.groupState !== 'Dead') return { ...group, lines: await tableOf(context, group) };
      if (!group.errorMessage) return { ...group, lines: errorLines(`Consumer group '${id}' does not exist.`) };
      throw new TestkitError('OTTLA_NOT_FOUND', group.errorMessage, { kafkaError: 'GROUP_ID_NOT_FOUND' });
    };
    described.push(batched.get(id) ?? (await retrying(attempt)));
  }
  for (const { id, groupState, lines } of described) {
    const subject = `Consumer group '${printable(id)}'`;
    if (groupState === 'Empty') streams.stderr.write(`\n${subject} has no active members.\n`);
    else if (groupState !== 'Stable' && groupState !== 'Dead')
      streams.stderr.write(`\nWarning: ${subject} is rebalancing.\n`);
    await output.lines(lines);
  }
}

async function tableOf({ options, client }: GroupsContext, group: Description): Promise<string[]> {
  const isVerbose = options.has('verbose');
  if (options.has('members')) return membersTable(group, isVerbose);
  if (options.has('state')) return stateTable(group, (await client.metadata([])).brokers, isVerbose);
  const offsets = await committedOffsets(group);
  return offsetsTable(group, offsets, await endOffsets(client, [group], offsets), isVerbose);
}

/** Leaves out the groups that have an error. */
async function describeBatch({ options, client }: GroupsContext, batch: ListedBatch): Promise<Described[]> {
  const isVerbose = options.has('verbose');
  const { coordinator } = batch;
  const groups = await descriptionsOf(client, batch);
  if (groups.length === 0) return [];
  if (options.has('members')) return groups.map((group) => ({ ...group, lines: membersTable(group, isVerbose) }));
  if (options.has('state')) {
    const { brokers } = await client.metadata([]);
    return groups.map((group) => ({ ...group, lines: stateTable(group, brokers, isVerbose) }));
  }

  const offsets = await committedOffsetsOfAll({ client, coordinator, ids: groups.map(({ id }) => id) });
  const ends = await endOffsets(client, groups, [...offsets.values()].flat());
  return groups
    .filter(({ id }) => offsets.has(id))
    .map((group) => ({ ...group, lines: offsetsTable(group, offsets.get(group.id)!, ends, isVerbose) }));
}

async function endOffsets(
  client: ClusterClient,
  groups: readonly Description[],
  committed: readonly TopicPartition[],
): Promise<Map<string, number>> {
  const assigned = groups.flatMap(({ members }) => members.flatMap((member) => member.assigned));
  const topics = [...assigned, ...committed].map(({ topic }) => topic);
  return topics.length === 0 ? new Map() : offsetsAt(client, (await locate(client, topics)).located, LATEST);
}

/** As in Kafka, the lag counts offsets, including transaction markers. `ottla groups` skips those. */
function offsetsTable(
  group: Description,
  offsets: readonly CommittedOffset[],
  ends: ReadonlyMap<string, number>,
  isVerbose: boolean,
): string[] {
  const committed = new Map(offsets.map((each) => [partitionName(each), each]));
  const assigned = group.members
    .toSorted((a, b) => b.assigned.length - a.assigned.length)
    .flatMap((member) => inOrder(member.assigned).map((each) => ({ ...each, member })));
  const owned = new Set(assigned.map(partitionName));
  const unassigned = inOrder([...committed.values()]).filter((each) => !owned.has(partitionName(each)));
  const partitions = [...assigned, ...unassigned.map((each) => ({ ...each, member: undefined }))];
  if (partitions.length === 0) return [];
  const rows = partitions.map((each) => ({
    ...each,
    ...committed.get(partitionName(each)),
    end: ends.get(partitionName(each)),
  }));
  const lines = tableLines(rows, [
    ['GROUP', FITTED, () => group.id],
    ['TOPIC', FITTED, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    isVerbose && ['LEADER-EPOCH', 15, ({ leaderEpoch = -1 }) => (leaderEpoch < 0 ? undefined : leaderEpoch)],
    ['CURRENT-OFFSET', 15, ({ offset }) => offset],
    ['LOG-END-OFFSET', 15, ({ end }) => end],
    ['LAG', 15, ({ offset, end }) => (offset === undefined || end === undefined ? undefined : end - offset)],
    ['CONSUMER-ID', FITTED, ({ member }) => member?.memberId],
    ['HOST', FITTED, ({ member }) => member?.clientHost],
    ['CLIENT-ID', 0, ({ member }) => member?.clientId],
  ]);
  return ['', ...lines];
}

function membersTable({ id, members, assignmentEpoch }: Description, isVerbose: boolean): string[] {
  const isMigrating = new Set(members.map(({ memberType }) => memberType)).size > 1;
  const hasInstances = members.some(({ instanceId }) => instanceId);
  const lines = tableLines(members, [
    ['GROUP', FITTED, () => id],
    ['CONSUMER-ID', FITTED, ({ memberId }) => memberId],
    hasInstances && ['GROUP-INSTANCE-ID', FITTED, ({ instanceId }) => instanceId ?? ''],
    ['HOST', FITTED, ({ clientHost }) => clientHost],
    ['CLIENT-ID', FITTED, ({ clientId }) => clientId],
    ['#PARTITIONS', isVerbose ? 15 : 16, ({ assigned }) => assigned.length],
    isVerbose && ['CURRENT-EPOCH', 15, ({ memberEpoch }) => memberEpoch],
    isVerbose && ['CURRENT-ASSIGNMENT', { min: 20 }, ({ assigned }) => assignmentText(assigned)],
    isVerbose && ['TARGET-EPOCH', 15, () => assignmentEpoch],
    isVerbose && ['TARGET-ASSIGNMENT', { min: 20 }, ({ target = [] }) => assignmentText(target)],
    isVerbose && isMigrating && ['UPGRADED', 0, ({ memberType }) => memberType === 1],
  ]);
  return ['', ...lines];
}

function assignmentText(assigned: readonly TopicPartition[]): string {
  const topics = byTopic(inOrder(assigned)).map(({ topic, partitions }) => `${topic}:${partitions.join(',')}`);
  return topics.sort().join(';') || '-';
}

function stateTable(group: Description, brokers: readonly BrokerAddress[], isVerbose: boolean): string[] {
  const broker = brokers.find(({ nodeId }) => nodeId === group.coordinator);
  const lines = tableLines(
    [group],
    [
      ['GROUP', FITTED, ({ id }) => id],
      ['COORDINATOR (ID)', { min: 25 }, () => broker && `${broker.host}:${broker.port}  (${broker.nodeId})`],
      ['ASSIGNMENT-STRATEGY', 20, ({ assignorName }) => assignorName || undefined],
      ['STATE', 20, ({ groupState }) => groupState],
      isVerbose && ['GROUP-EPOCH', 15, ({ groupEpoch }) => groupEpoch],
      isVerbose && ['TARGET-ASSIGNMENT-EPOCH', 25, ({ assignmentEpoch }) => assignmentEpoch],
      ['#MEMBERS', 0, ({ members }) => members.length],
    ],
  );
  return ['', ...lines];
}
