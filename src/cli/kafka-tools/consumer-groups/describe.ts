/** `kafka-consumer-groups --describe`. */
import { printable } from '../../../base/printable.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { committedOffsets } from '../../../toolkit/client/admin/committed-offsets.ts';
import { LATEST, locate, offsetsAt } from '../../../toolkit/client/admin/log-offsets.ts';
import { partitionName } from '../../../toolkit/client/admin/phrases.ts';
import { byTopic } from '../../../toolkit/client/consumer/consumer-protocol.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { chosenGroups, type GroupsContext, inOrder } from './context.ts';
import { type Description, descriptionOf } from './description.ts';
import { errorLines, FITTED, tableLines } from './report.ts';

export async function describe(context: GroupsContext): Promise<void> {
  const { options, output, streams, client, retrying } = context;
  const tableOf = options.has('members') ? membersTable : options.has('state') ? stateTable : offsetsTable;
  const described = [];
  for (const id of (await chosenGroups(context)).sort()) {
    const attempt = async (): Promise<Description & { lines: string[] }> => {
      const group = await descriptionOf(client, id);
      if (group.groupState !== 'Dead') return { ...group, lines: await tableOf(group, options.has('verbose')) };
      if (!group.errorMessage) return { ...group, lines: errorLines(`Consumer group '${id}' does not exist.`) };
      const message = `org.apache.kafka.common.errors.GroupIdNotFoundException: ${group.errorMessage}`;
      throw new TestkitError('OTTLA_NOT_FOUND', message, { kafkaError: 'GROUP_ID_NOT_FOUND' });
    };
    described.push(await retrying(attempt));
  }
  for (const { id, groupState, lines } of described) {
    const subject = `Consumer group '${printable(id)}'`;
    if (groupState === 'Empty') streams.stderr.write(`\n${subject} has no active members.\n`);
    else if (groupState !== 'Stable' && groupState !== 'Dead')
      streams.stderr.write(`\nWarning: ${subject} is rebalancing.\n`);
    await output.lines(lines);
  }
}

/** As in Kafka, the lag counts offsets, including transaction markers. `ottla groups` skips those. */
async function offsetsTable(group: Description, isVerbose: boolean): Promise<string[]> {
  const committed = new Map((await committedOffsets(group)).map((each) => [partitionName(each), each]));
  const assigned = group.members
    .toSorted((a, b) => b.assigned.length - a.assigned.length)
    .flatMap((member) => inOrder(member.assigned).map((each) => ({ ...each, member })));
  const owned = new Set(assigned.map(partitionName));
  const unassigned = inOrder([...committed.values()]).filter((each) => !owned.has(partitionName(each)));
  const partitions = [...assigned, ...unassigned.map((each) => ({ ...each, member: undefined }))];
  if (partitions.length === 0) return [];
  const { located } = await locate(
    group.client,
    partitions.map(({ topic }) => topic),
  );
  const ends = await offsetsAt(group.client, located, LATEST);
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

async function stateTable(group: Description, isVerbose: boolean): Promise<string[]> {
  const broker = (await group.client.metadata([])).brokers.find(({ nodeId }) => nodeId === group.coordinator);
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
