// ListOffsets, DeleteRecords, OffsetForLeaderEpoch.

import { versionsOf } from '../../../support/clients/raw-client.ts';
import {
  ask,
  batch,
  createTopic,
  eachVersion,
  produce,
  RECORD_TIMESTAMP,
  type RequestStep,
  type Script,
} from '../script.ts';
import { at, fetching, single } from './record-requests.ts';

const FAR_OFFSET = 2 ** 53 - 1;

const listOffsets: Script = {
  name: 'list-offsets',
  steps: [
    createTopic('@t', { partitions: 2 }),
    createTopic('@empty'),
    ...produce(
      '@t',
      0,
      batch({ count: 2 }),
      batch({ count: 3, firstTimestamp: RECORD_TIMESTAMP + 100 }),
      batch({ count: 1, firstTimestamp: RECORD_TIMESTAMP + 50 }),
    ),
    ...versionsOf('ListOffsets').flatMap((version) =>
      [
        -1,
        -2,
        -3,
        -4,
        -5,
        -6,
        -7,
        -100,
        0,
        RECORD_TIMESTAMP,
        RECORD_TIMESTAMP + 1,
        RECORD_TIMESTAMP + 2,
        RECORD_TIMESTAMP + 50,
        RECORD_TIMESTAMP + 101,
        RECORD_TIMESTAMP + 103,
        FAR_OFFSET,
      ].flatMap((timestamp) =>
        (version >= 2 ? [0, 1] : [0]).map((isolationLevel) => ({
          name: `timestamp ${timestamp}, isolation ${isolationLevel}`,
          api: 'ListOffsets',
          version,
          body: { replicaId: -1, isolationLevel, topics: [at('@t', { timestamp }), at('@empty', { timestamp })] },
        })),
      ),
    ),
    ...eachVersion('ListOffsets', () => ({
      name: 'unknown topic',
      body: { replicaId: -1, topics: [at('@missing', { timestamp: -1 })] },
    })),
    ...eachVersion('ListOffsets', () => ({
      name: 'unknown partition',
      body: { replicaId: -1, topics: [at('@t', { partitionIndex: 2, timestamp: -1 }, { timestamp: -1 })] },
    })),
    ...eachVersion('ListOffsets', () => ({
      name: 'negative partition',
      body: { replicaId: -1, topics: [at('@t', { partitionIndex: -1, timestamp: -1 })] },
    })),
    ...eachVersion('ListOffsets', () => ({
      name: 'twice',
      body: {
        replicaId: -1,
        topics: [at('@t', { timestamp: -1 }, { timestamp: -2 }, { partitionIndex: 1, timestamp: -1 })],
      },
    })),
    ...eachVersion('ListOffsets', () => ({
      name: 'the topic twice',
      body: { replicaId: -1, topics: [at('@t', { timestamp: -1 }), at('@t', { timestamp: -2 })] },
    })),
    ...eachVersion('ListOffsets', () => ({
      name: 'leader epoch 0',
      body: { replicaId: -1, topics: [at('@t', { timestamp: -1, currentLeaderEpoch: 0 })] },
    })),
    ...eachVersion('ListOffsets', () => ({
      name: 'future leader epoch',
      body: { replicaId: -1, topics: [at('@t', { timestamp: -1, currentLeaderEpoch: 4 })] },
    })),
    ...eachVersion('ListOffsets', () => ({
      name: 'negative leader epoch',
      body: { replicaId: -1, topics: [at('@t', { timestamp: -1, currentLeaderEpoch: -2 })] },
    })),
    ...eachVersion('ListOffsets', () => ({
      name: 'unknown isolation',
      body: { replicaId: -1, isolationLevel: 5, topics: [at('@t', { timestamp: -1 })] },
    })),
    ...eachVersion('ListOffsets', () => ({
      name: 'as a replica',
      body: { replicaId: 7, topics: [at('@t', { timestamp: -1 })] },
    })),
    ...eachVersion('ListOffsets', () => ({
      name: 'as the debugging consumer',
      body: { replicaId: -2, topics: [at('@t', { timestamp: -1 })] },
    })),
    ...eachVersion('ListOffsets', () => ({ name: 'nothing', body: { replicaId: -1, topics: [] } })),
    ...eachVersion('ListOffsets', () => ({ name: 'no partitions', body: { replicaId: -1, topics: [at('@t')] } })),
    ...eachVersion('ListOffsets', () => ({
      name: 'empty name',
      body: { replicaId: -1, topics: [at('', { timestamp: -1 })] },
    })),
    ...[1, 11].flatMap((version): RequestStep[] => [
      { name: 'trailing bytes', api: 'ListOffsets', version, body: { replicaId: -1, topics: [] }, trailing: '00' },
      { name: 'cut', api: 'ListOffsets', version, body: { replicaId: -1, topics: [] }, cut: 1 },
    ]),
    { name: 'a removed version', api: 'ListOffsets', version: 0, rawBody: 'ffffffff00000000' },
    { name: 'a version to come', api: 'ListOffsets', version: 12, body: { replicaId: -1, topics: [] } },
  ],
};

const cutAt = (topic: string, ...partitions: readonly { partitionIndex?: number; offset: number }[]) => ({
  name: topic,
  partitions: partitions.map((partition) => ({ partitionIndex: 0, ...partition })),
});

const deleteRecords: Script = {
  name: 'delete-records',
  steps: [
    createTopic('@t', { partitions: 2 }),
    createTopic('@compact', { configs: { 'cleanup.policy': 'compact' } }),
    createTopic('@both', { configs: { 'cleanup.policy': 'compact,delete' } }),
    createTopic('@neither', { configs: { 'cleanup.policy': '' } }),
    ...produce('@neither', 0, batch({ count: 2 })),
    ...produce('@t', 0, batch({ count: 2 }), batch({ count: 5 })),
    ...produce('@compact', 0, batch({ count: 2 })),
    ...produce('@both', 0, batch({ count: 2 })),
    ...eachVersion('DeleteRecords', (version) => ({
      body: { topics: [cutAt('@t', { offset: version + 1 })], timeoutMs: 30_000 },
    })),
    ...eachVersion('DeleteRecords', () => ({
      name: 'once more',
      body: { topics: [cutAt('@t', { offset: 1 })], timeoutMs: 30_000 },
    })),
    ...eachVersion('DeleteRecords', () => ({
      name: 'behind the end',
      body: { topics: [cutAt('@t', { offset: 8 })], timeoutMs: 30_000 },
    })),
    ...eachVersion('DeleteRecords', () => ({
      name: 'offset -2',
      body: { topics: [cutAt('@t', { offset: -2 })], timeoutMs: 30_000 },
    })),
    ...eachVersion('DeleteRecords', () => ({
      name: 'unknown topic',
      body: { topics: [cutAt('@missing', { offset: 1 })], timeoutMs: 30_000 },
    })),
    ...eachVersion('DeleteRecords', () => ({
      name: 'unknown partition',
      body: { topics: [cutAt('@t', { partitionIndex: 4, offset: 1 })], timeoutMs: 30_000 },
    })),
    ...eachVersion('DeleteRecords', () => ({
      name: 'negative partition',
      body: { topics: [cutAt('@t', { partitionIndex: -1, offset: 1 })], timeoutMs: 30_000 },
    })),
    ...eachVersion('DeleteRecords', () => ({
      name: 'compacted',
      body: { topics: [cutAt('@compact', { offset: 1 })], timeoutMs: 30_000 },
    })),
    ...eachVersion('DeleteRecords', () => ({
      name: 'compacted and deleted',
      body: { topics: [cutAt('@both', { offset: 1 })], timeoutMs: 30_000 },
    })),
    ...eachVersion('DeleteRecords', () => ({
      name: 'empty cleanup policy',
      body: { topics: [cutAt('@neither', { offset: 1 })], timeoutMs: 30_000 },
    })),
    ...eachVersion('DeleteRecords', () => ({
      name: 'internal',
      body: { topics: [cutAt('__consumer_offsets', { offset: 1 })], timeoutMs: 30_000 },
    })),
    ...eachVersion('DeleteRecords', () => ({ name: 'nothing', body: { topics: [], timeoutMs: 30_000 } })),
    ...eachVersion('DeleteRecords', () => ({
      name: 'twice, good and bad',
      body: {
        topics: [
          cutAt('@t', { offset: 4 }, { offset: 5 }, { partitionIndex: 1, offset: 0 }),
          cutAt('@missing', { offset: 0 }),
        ],
        timeoutMs: 30_000,
      },
      unordered: ['topics', 'topics.*.partitions'],
    })),
    ask('empty partition, all', 'DeleteRecords', {
      topics: [cutAt('@t', { partitionIndex: 1, offset: -1 })],
      timeoutMs: 30_000,
    }),
    ask('all', 'DeleteRecords', { topics: [cutAt('@t', { offset: -1 })], timeoutMs: 30_000 }),
    ask('earliest then', 'ListOffsets', { replicaId: -1, topics: [at('@t', { timestamp: -2 })] }),
    ask('before the start then', 'Fetch', fetching(single({ fetchOffset: 1 }))),
    ask('no time', 'DeleteRecords', { topics: [cutAt('@t', { offset: 7 })], timeoutMs: 0 }),
    {
      name: 'trailing bytes',
      api: 'DeleteRecords',
      version: 0,
      body: { topics: [], timeoutMs: 30_000 },
      trailing: '00',
    },
    {
      name: 'trailing bytes',
      api: 'DeleteRecords',
      version: 2,
      body: { topics: [], timeoutMs: 30_000 },
      trailing: '00',
    },
    { name: 'cut', api: 'DeleteRecords', version: 2, body: { topics: [], timeoutMs: 30_000 }, cut: 1 },
  ],
};

const epochs = (
  topic: string,
  ...partitions: readonly { partition?: number; leaderEpoch: number; currentLeaderEpoch?: number }[]
) => ({
  topic,
  partitions: partitions.map((partition) => ({ partition: 0, ...partition })),
});

const offsetForLeaderEpoch: Script = {
  name: 'offset-for-leader-epoch',
  steps: [
    createTopic('@t', { partitions: 2 }),
    ...produce('@t', 0, batch({ count: 2 }), batch({ count: 5 })),
    ...[0, 1, -1, -2, 99, 2 ** 31 - 1].flatMap((leaderEpoch) =>
      eachVersion('OffsetForLeaderEpoch', () => ({
        name: `epoch ${leaderEpoch}`,
        body: { replicaId: -1, topics: [epochs('@t', { leaderEpoch }, { partition: 1, leaderEpoch })] },
      })),
    ),
    ...[0, 1, -1, -2, 7].flatMap((currentLeaderEpoch) =>
      eachVersion('OffsetForLeaderEpoch', () => ({
        name: `current epoch ${currentLeaderEpoch}`,
        body: { replicaId: -1, topics: [epochs('@t', { leaderEpoch: 0, currentLeaderEpoch })] },
      })),
    ),
    ...[-2, 1, 7].flatMap((replicaId) =>
      eachVersion('OffsetForLeaderEpoch', () => ({
        name: `replica ${replicaId}`,
        body: { replicaId, topics: [epochs('@t', { leaderEpoch: 0 })] },
      })),
    ),
    ...eachVersion('OffsetForLeaderEpoch', () => ({
      name: 'unknown ones',
      body: {
        replicaId: -1,
        topics: [
          epochs('@missing', { leaderEpoch: 0 }),
          epochs('@t', { partition: 9, leaderEpoch: 0 }, { partition: -1, leaderEpoch: 0 }, { leaderEpoch: 0 }),
        ],
      },
      unordered: ['topics', 'topics.*.partitions'],
    })),
    ...eachVersion('OffsetForLeaderEpoch', () => ({ name: 'nothing', body: { replicaId: -1, topics: [] } })),
    ...eachVersion('OffsetForLeaderEpoch', () => ({
      name: 'twice',
      body: { replicaId: -1, topics: [epochs('@t', { leaderEpoch: 0 }, { leaderEpoch: 0 })] },
    })),
    { name: 'trailing bytes', api: 'OffsetForLeaderEpoch', version: 2, body: { topics: [] }, trailing: '00' },
    { name: 'trailing bytes', api: 'OffsetForLeaderEpoch', version: 4, body: { topics: [] }, trailing: '00' },
    { name: 'cut', api: 'OffsetForLeaderEpoch', version: 4, body: { topics: [] }, cut: 1 },
  ],
};

export const logOffsetScripts: readonly Script[] = [listOffsets, deleteRecords, offsetForLeaderEpoch];
