// `__share_group_state` as an Apache Kafka broker left it.
import { expect, test } from 'vitest';
import { shareStateTopicConfigs } from '../../../../src/apis/admin/internal-topic-creation.ts';
import { partitionForKey } from '../../../../src/coordinator/partition-for-key.ts';
import { coordinatorKeyOf } from '../../../../src/coordinator/share-state/share-key.ts';
import { shareRecordCodec } from '../../../../src/coordinator/share-state/share-records.ts';
import { batches, readRecords } from '../../../../src/wire/records/records.ts';
import { readExpectedDirectory, unpackDataDirectory } from '../../../support/disks/data-directory.ts';
import { ServiceFixture } from './service-fixture.ts';

const files = unpackDataDirectory('main', '/data');
const expected = readExpectedDirectory('main');
const stateTopic = expected.topics.find(({ name }) => name === '__share_group_state')!;
const logs = Array.from({ length: stateTopic.partitions }, (_, partition) => {
  const log = files.readFile(`/data/__share_group_state-${partition}/00000000000000000000.log`);
  return [...batches(log)].map(({ position, sizeInBytes }) => log.subarray(position, position + sizeInBytes));
});

test('the records round-trip byte for byte, and each is in the partition of its key', () => {
  const kinds = new Set<string>();
  for (const [partition, log] of logs.entries()) {
    for (const { key, value } of log.flatMap(readRecords)) {
      const record = shareRecordCodec.decode(key!, value);
      if (record.kind === 'other') throw new Error('a record cannot be decoded');
      expect(shareRecordCodec.encode(record)).toEqual({ key, value });
      expect(partitionForKey(coordinatorKeyOf(record.key), logs.length)).toBe(partition);
      kinds.add(record.kind);
    }
  }
  expect([...kinds].sort()).toEqual(['snapshot', 'update']);
});

test('each share partition has the start offset that official clients saw', async () => {
  const f = new ServiceFixture();
  for (const batch of logs.flat()) f.log.append({ topic: stateTopic.name, partition: 0 }, batch);
  await f.load();
  const groups = expected.groups.filter(({ type }) => type === 'Share');
  expect(groups).not.toEqual([]);
  for (const { group: groupId, offsets } of groups) {
    for (const offset of offsets) {
      const { topic, partition } = offset;
      const topicId = expected.topics.find(({ name }) => name === topic)!.id;
      expect(offset).toMatchObject({ startOffset: await f.startOffsetOf({ groupId, topicId, partition }) });
    }
  }
});

test('the topic gets the same configs as in Kafka', () => {
  const { configs } = stateTopic;
  const sizes = {
    segmentBytes: Number(configs['segment.bytes']),
    minInsyncReplicas: Number(configs['min.insync.replicas']),
  };
  expect(shareStateTopicConfigs(sizes)).toEqual(configs);
});
