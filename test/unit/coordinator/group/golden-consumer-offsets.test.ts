// `__consumer_offsets` as an official 4.3.1 broker left it, with groups of every kind and transactional commits.
import { expect, test } from 'vitest';
import { silentLogger } from '../../../../src/base/logger.ts';
import type { TopicPartition } from '../../../../src/base/topic-partition.ts';
import { GroupCoordinatorService } from '../../../../src/coordinator/group/group-coordinator-service.ts';
import { groupRecordCodec } from '../../../../src/coordinator/group/group-records.ts';
import { partitionForKey } from '../../../../src/coordinator/partition-for-key.ts';
import type { PartitionWriter } from '../../../../src/coordinator/partition-writer.ts';
import { attributes, isControl, lastOffset } from '../../../../src/wire/records/record-batch.ts';
import { batches, readRecords } from '../../../../src/wire/records/records.ts';
import { budgetOf } from '../../../support/budgets.ts';
import { readExpectedDirectory, unpackDataDirectory } from '../../../support/disks/data-directory.ts';
import { countingRandom, MemoryPartitions, VirtualTime } from '../support.ts';
import { testConfig } from './shard-fixture.ts';

const PARTITION_COUNT = 3;

const files = unpackDataDirectory('main', '/data');

const logOf = (partition: number) => files.readFile(`/data/__consumer_offsets-${partition}/00000000000000000000.log`);

function goldenPartition(partition: number): MemoryPartitions {
  const log = new MemoryPartitions();
  const bytes = logOf(partition);
  for (const { position, sizeInBytes } of batches(bytes)) {
    log.batches.push(bytes.subarray(position, position + sizeInBytes));
  }
  log.logEndOffset = lastOffset(log.batches.at(-1)!, 0) + 1;
  log.highWatermark = log.logEndOffset;
  return log;
}

async function loadGolden() {
  const logs = Array.from({ length: PARTITION_COUNT }, (_, partition) => goldenPartition(partition));
  const of = (topicPartition: TopicPartition) => logs[topicPartition.partition]!;
  const writer: PartitionWriter = {
    append: (partition, batch) => of(partition).append(partition, batch),
    guardTransaction: (partition, producer) => of(partition).guardTransaction(partition, producer),
    batchSizeMax: (partition) => of(partition).batchSizeMax(),
    offsets: (partition) => of(partition).offsets(),
    read: (partition, fetchOffset) => of(partition).read(partition, fetchOffset),
    watch: (partition, listener) => of(partition).watch(partition, listener),
  };
  const time = new VirtualTime();
  const service = new GroupCoordinatorService({
    config: testConfig,
    partitionCount: () => PARTITION_COUNT,
    writer,
    clock: time,
    timer: time,
    random: countingRandom(),
    logger: silentLogger,
    compression: 'none',
    loadBufferSize: 1 << 20,
    timeBudget: budgetOf(time),
    writeTimeoutMs: 5000,
    appendLingerMs: -1,
    queueCountMax: 100,
  });
  for (let partition = 0; partition < PARTITION_COUNT; partition++) await service.load(partition, 1);
  return { service, logs };
}

const expected = readExpectedDirectory('main');

test('every group serves the offsets that official clients saw', async () => {
  const { service } = await loadGolden();
  for (const group of expected.groups.filter((each) => each.type !== 'Share')) {
    const result = await service.fetchOffsets({
      groupId: group.group,
      memberId: null,
      memberEpoch: -1,
      topics: null,
      requireStable: false,
    });
    const offsets = result.topics.flatMap(({ name, partitions }) =>
      partitions.map((each) => ({
        topic: name,
        partition: each.partition,
        offset: each.committedOffset,
        leaderEpoch: each.committedLeaderEpoch === -1 ? null : each.committedLeaderEpoch,
        metadata: each.metadata,
      })),
    );
    const byPlace = (a: { topic: string; partition: number }, b: { topic: string; partition: number }) =>
      a.topic < b.topic ? -1 : a.topic > b.topic ? 1 : a.partition - b.partition;
    expect({ group: group.group, offsets: offsets.sort(byPlace) }).toEqual({
      group: group.group,
      offsets: [...group.offsets].sort(byPlace),
    });
  }
});

test('all groups are listed with their kinds, classic ones with their states and members', async () => {
  const { service } = await loadGolden();
  const { groups } = await service.listGroups([], []);
  expect(groups.map((group) => `${group.groupId} ${group.groupType}`).sort()).toEqual(
    expected.groups.map((group) => `${group.group} ${group.type.toLowerCase()}`).sort(),
  );
  for (const group of expected.groups.filter((each) => each.type === 'Classic')) {
    const [described] = await service.describeGroups([group.group], 6);
    expect(described).toMatchObject({ error: 'NONE', groupState: group.state, protocolType: group.protocol });
    expect(described!.members).toMatchObject(
      group.members!.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.instanceId,
        clientId: member.clientId,
        clientHost: '/127.0.0.1',
      })),
    );
  }
});

test('KIP-848 groups are restored', async () => {
  const { service } = await loadGolden();
  for (const group of expected.groups.filter((each) => each.type === 'Consumer')) {
    const [described] = await service.describeConsumerGroups([group.group]);
    expect(described).toMatchObject({ error: 'NONE', assignorName: 'uniform' });
    expect(described!.members.map(({ memberId }) => memberId)).toEqual(
      (group.members ?? []).map(({ memberId }) => memberId),
    );
  }
  const [away] = await service.describeConsumerGroups(['g-consumer-static']);
  expect(away).toMatchObject({
    groupEpoch: 2,
    assignmentEpoch: 2,
    members: [{ instanceId: 'inst-a', memberEpoch: -2 }],
  });
});

test('an offset with an open transaction is unstable', async () => {
  const { service } = await loadGolden();
  const { topics } = await service.fetchOffsets({
    groupId: 'g-txn-pending',
    memberId: null,
    memberEpoch: -1,
    topics: [{ name: 'codec-gzip', topicId: 'AAAAAAAAAAAAAAAAAAAAAA', partitions: [0] }],
    requireStable: true,
  });
  expect(topics[0]?.partitions).toMatchObject([{ committedOffset: -1, error: 'UNSTABLE_OFFSET_COMMIT' }]);
});

test('the records round-trip byte for byte', async () => {
  const { logs } = await loadGolden();
  let count = 0;
  for (const log of logs) {
    for (const batch of log.batches.filter((each) => !isControl(attributes(each, 0)))) {
      for (const { key, value } of readRecords(batch)) {
        const encoded = groupRecordCodec.encode(groupRecordCodec.decode(key!, value));
        expect(encoded.key.equals(key!)).toBe(true);
        expect(encoded.value === null ? value : encoded.value.equals(value!)).toBe(value === null ? null : true);
        count++;
      }
    }
  }
  expect(count).toBeGreaterThan(80);
});

test('groups map to the partitions where Kafka put them', () => {
  for (const groupId of expected.groups.map((group) => group.group).filter((groupId) => groupId !== 'g-share-reset')) {
    expect(logOf(partitionForKey(groupId, PARTITION_COUNT)).includes(groupId)).toBe(true);
  }
});
