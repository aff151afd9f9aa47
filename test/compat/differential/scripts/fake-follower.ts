// A fake follower, which exists only as fetches of a partition that the real broker leads. The scripts compare how the leader tracks a
// replica: its position, its epochs, the high watermark, the ISR, and what acks=all waits for.

import { ask, batch, eachVersion, type RequestStep, type Script } from '../script.ts';
import { allLeave, allServe, assigned, FIRST, isFenced, REAL, SECOND, serves, shown } from './fake-broker-steps.ts';

const FOLLOWER = FIRST;
const STRANGER = SECOND;
/** From this version on, the follower sends its broker epoch. */
const FIRST_VERSION_WITH_REPLICA_STATE = 15;
const NOT_IN_TIME_MS = 300;

interface Position {
  readonly fetchOffset: number;
  readonly currentLeaderEpoch?: number;
  readonly lastFetchedEpoch?: number;
  readonly logStartOffset?: number;
}

function fetching(
  replicaId: number,
  position: Position,
  replicaEpoch: unknown,
  version: number,
): NonNullable<RequestStep['body']> {
  const partition = {
    partition: 0,
    partitionMaxBytes: 1_000_000,
    currentLeaderEpoch: 0,
    logStartOffset: 0,
    ...position,
  };
  return {
    ...(version >= FIRST_VERSION_WITH_REPLICA_STATE ? { replicaState: { replicaId, replicaEpoch } } : { replicaId }),
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 10_000_000,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic: '@t', topicId: '$tId', partitions: [partition] }],
  };
}

function follows(
  name: string,
  position: Position,
  { replicaId = FOLLOWER, epoch = `$epoch${FOLLOWER}` }: { replicaId?: number; epoch?: unknown } = {},
): RequestStep {
  return ask(`follower: ${name}`, 'Fetch', fetching(replicaId, position, epoch, FIRST_VERSION_WITH_REPLICA_STATE));
}

const consumes = (name: string, fetchOffset: number): RequestStep =>
  ask(`consumer: ${name}`, 'Fetch', fetching(-1, { fetchOffset, currentLeaderEpoch: -1 }, -1, 18));

const producing = (acks: number, timeoutMs: number) => ({
  acks,
  timeoutMs,
  topicData: [{ name: '@t', partitionData: [{ index: 0, records: batch() }] }],
});

const writes = (name: string, acks: number, more: Partial<RequestStep> = {}): RequestStep => ({
  name,
  api: 'Produce',
  version: 12,
  body: producing(acks, acks === -1 && more.later === undefined ? NOT_IN_TIME_MS : 30_000),
  ...more,
});

const offset = (name: string, replicaId: number, timestamp: number): RequestStep =>
  ask(name, 'ListOffsets', {
    replicaId,
    topics: [{ name: '@t', partitions: [{ partitionIndex: 0, currentLeaderEpoch: 0, timestamp }] }],
  });

const deletes = (name: string, upTo: number, timeoutMs: number): RequestStep =>
  ask(name, 'DeleteRecords', {
    topics: [{ name: '@t', partitions: [{ partitionIndex: 0, offset: upTo }] }],
    timeoutMs,
  });

const follower: Script = {
  name: 'fake-follower',
  alone: true,
  steps: [
    ...allServe,
    assigned('@t', [[REAL, FOLLOWER]], { 'min.insync.replicas': '2', 'retention.ms': '-1', 'retention.bytes': '-1' }),
    { settled: true },
    { ready: '@t' },
    writes('nobody has it yet', 1),
    consumes('nothing is committed', 0),
    offset('where consumers see the end', -1, -1),
    offset('where the follower sees the end', FOLLOWER, -1),
    writes('the follower does not come', -1),
    ...eachVersion('Fetch', (version) => ({
      name: 'the follower begins',
      body: fetching(FOLLOWER, { fetchOffset: 0 }, `$epoch${FOLLOWER}`, version),
    })),
    follows('has one', { fetchOffset: 1 }),
    consumes('one is committed', 0),
    follows('has all', { fetchOffset: 2 }),
    consumes('all are committed', 0),
    consumes('at the end', 2),
    offset('where consumers see the end', -1, -1),
    follows('a leader epoch to come', { fetchOffset: 2, currentLeaderEpoch: 9 }),
    follows('no leader epoch', { fetchOffset: 2, currentLeaderEpoch: -1 }),
    follows('behind the end', { fetchOffset: 9 }),
    follows('of the epoch that is', { fetchOffset: 2, lastFetchedEpoch: 0 }),
    follows('of an epoch to come', { fetchOffset: 2, lastFetchedEpoch: 5 }),
    follows('of that epoch and behind the end', { fetchOffset: 9, lastFetchedEpoch: 0 }),
    follows('of an earlier run', { fetchOffset: 2 }, { epoch: 1 }),
    follows('of a run to come', { fetchOffset: 2 }, { epoch: 1_000_000 }),
    follows('of no run', { fetchOffset: 2 }, { epoch: -1 }),
    follows('without a replica', { fetchOffset: 2 }, { replicaId: STRANGER, epoch: `$epoch${STRANGER}` }),
    follows('that is nobody', { fetchOffset: 2 }, { replicaId: 99, epoch: 5 }),
    follows('that is the leader', { fetchOffset: 2 }, { replicaId: REAL, epoch: 5 }),
    ask('epochs as the follower sees them', 'OffsetForLeaderEpoch', {
      replicaId: FOLLOWER,
      topics: [{ topic: '@t', partitions: [{ partition: 0, currentLeaderEpoch: 0, leaderEpoch: 0 }] }],
    }),
    writes('the follower comes', -1, { later: 'acknowledged', connection: 'producer' }),
    {
      ...follows('gets it', { fetchOffset: 2 }),
      until: { path: 'responses.0.partitions.0.records.length', is: batch().length },
    },
    follows('has it', { fetchOffset: 3 }),
    { take: 'acknowledged' },
    writes('another', 1),
    follows('gets another', { fetchOffset: 3 }),
    deletes('the follower keeps what is deleted', 2, NOT_IN_TIME_MS),
    follows('deletes it', { fetchOffset: 3, logStartOffset: 2 }),
    deletes('it is deleted', 2, 30_000),
    isFenced(FOLLOWER),
    ...shown('the follower is fenced', '@t'),
    writes('too few are in sync', -1),
    writes('one is enough', 1),
    offset('nothing more is committed', -1, -1),
    follows('fenced, and has all', { fetchOffset: 5, logStartOffset: 2 }),
    offset('still nothing more is committed', -1, -1),
    serves(FOLLOWER),
    { settled: true },
    follows('is back', { fetchOffset: 4, logStartOffset: 2 }),
    {
      ...follows('has all', { fetchOffset: 5, logStartOffset: 2 }),
      until: { path: 'responses.0.partitions.0.highWatermark', is: 5 },
    },
    {
      ...ask('all are in sync', 'DescribeTopicPartitions', { topics: [{ name: '@t' }] }),
      until: { path: 'topics.0.partitions.0.isrNodes.1', is: FOLLOWER },
    },
    writes('enough are in sync', -1, { later: 'acknowledged again', connection: 'producer' }),
    {
      ...follows('gets it', { fetchOffset: 5, logStartOffset: 2 }),
      until: { path: 'responses.0.partitions.0.records.length', is: batch().length },
    },
    follows('has it', { fetchOffset: 6, logStartOffset: 2 }),
    { take: 'acknowledged again' },
    ...allLeave,
  ],
};

export const fakeFollowerScripts: readonly Script[] = [follower];
