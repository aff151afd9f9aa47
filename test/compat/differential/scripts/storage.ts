// How a topic's configs affect its live log (validation, retention, segment rolls and compaction), and what clients see afterwards.

import {
  ask,
  batch,
  createTopic,
  type NewBatch,
  produce,
  RECORD_TIMESTAMP,
  type RequestStep,
  type Script,
} from '../script.ts';
import { directories, moving } from './log-dirs.ts';

const TOPIC = 2;
const BROKER = 4;
const SET = 0;
const DELETE = 1;
const HOUR_MS = 3_600_000;

const set = (configs: Readonly<Record<string, string | null>>, topic = '@t', resourceType = TOPIC): RequestStep =>
  ask(
    JSON.stringify(configs),
    'IncrementalAlterConfigs',
    {
      resources: [
        {
          resourceType,
          resourceName: topic,
          configs: Object.entries(configs).map(([name, value]) => ({
            name,
            configOperation: value === null ? DELETE : SET,
            value,
          })),
        },
      ],
    },
    { setup: true },
  );

const append = (name: string, options: NewBatch, topic = '@t'): RequestStep => ({
  name,
  api: 'Produce',
  // The newest version that identifies topics by name.
  version: 12,
  body: {
    acks: -1,
    timeoutMs: 30_000,
    topicData: [{ name: topic, partitionData: [{ index: 0, records: { batchOf: { ...options } } }] }],
  },
});

const offsets = (name: string, timestamps: readonly number[], more: Partial<RequestStep> = {}): RequestStep =>
  ask(
    name,
    'ListOffsets',
    {
      replicaId: -1,
      topics: timestamps.map((timestamp) => ({ name: '@t', partitions: [{ partitionIndex: 0, timestamp }] })),
    },
    more,
  );

const start = -2;
const places = [-1, start, -3, -4, -5, -6];

/**
 * Waits until retention or compaction has moved the timestamp to this offset. Apache Kafka reports the new offset while
 * it is still removing the old segments under the log's lock, and DescribeProducers waits for that lock.
 */
const becomes = (name: string, timestamp: number, offset: number): RequestStep[] => [
  offsets(name, [timestamp], { until: { path: 'topics.0.partitions.0.offset', is: offset } }),
  { ...producers(name), setup: true },
];

const read = (name: string, ...fetchOffsets: readonly number[]): RequestStep[] =>
  fetchOffsets.map((fetchOffset) => ({
    name: `${name}, from ${fetchOffset}`,
    api: 'Fetch',
    version: 12,
    body: {
      maxWaitMs: 0,
      minBytes: 0,
      // Fetches one batch. With a higher limit, Apache Kafka's response would end at a segment boundary.
      maxBytes: 1,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [{ topic: '@t', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 }] }],
    },
  }));

const producers = (name: string): RequestStep =>
  ask(name, 'DescribeProducers', { topics: [{ name: '@t', partitionIndexes: [0] }] });

/** Chooses the directory before the topic exists, because the default depends on how many logs other scripts have created. */
const placed: readonly RequestStep[] = [directories, ask('placed', 'AlterReplicaLogDirs', moving('$second', '@t', 0))];

const size = (name: string): RequestStep =>
  ask(name, 'DescribeLogDirs', { topics: [{ topic: '@t', partitions: [0] }] }, { unordered: ['results'] });

const validation: Script = {
  name: 'storage-validation',
  steps: [
    createTopic('@t'),
    append('as it is', { valueBytes: 500 }),
    set({ 'max.message.bytes': '200' }),
    append('above max.message.bytes', { valueBytes: 500 }),
    append('below it', { valueBytes: 50 }),
    append('compressed, below it', { valueBytes: 500, compressionType: 'gzip' }),
    set({ 'compression.type': 'uncompressed' }),
    append('below it only while it is compressed', { valueBytes: 500, compressionType: 'gzip' }),
    set({ 'max.message.bytes': null, 'compression.type': null }),
    append('above no longer', { valueBytes: 500 }),
    set({ 'cleanup.policy': 'compact' }),
    append('without keys on a compacted topic', { count: 3, keyless: true }),
    append('without keys, compressed', { count: 3, keyless: true, compressionType: 'snappy' }),
    append('with keys', { count: 3 }),
    set({ 'cleanup.policy': 'compact,delete' }),
    append('without keys on a topic of both policies', { count: 2, keyless: true }),
    set({ 'cleanup.policy': 'delete' }),
    append('without keys again', { keyless: true }),
    set({ 'message.timestamp.before.max.ms': String(HOUR_MS) }),
    append('too old', { count: 3 }),
    append('too old, compressed', { count: 3, compressionType: 'zstd' }),
    append('too old and without a key', { count: 2, keyless: true }),
    set({ 'message.timestamp.before.max.ms': null, 'message.timestamp.after.max.ms': '1000' }),
    append('too new', { count: 2, firstTimestamp: 4 * RECORD_TIMESTAMP }),
    append('old enough', { count: 2 }),
    set({ 'message.timestamp.after.max.ms': null, 'message.timestamp.type': 'LogAppendTime' }),
    append('by the broker’s clock', { count: 2, firstTimestamp: 4 * RECORD_TIMESTAMP }),
    append('by the broker’s clock, compressed', { count: 2, compressionType: 'lz4' }),
    offsets('places', places),
    set({ 'message.timestamp.type': null }),
    append('by the client’s clock', { count: 2 }),
    ...(['gzip', 'snappy', 'lz4', 'zstd', 'uncompressed'] as const).flatMap((compressionType) => [
      set({
        'compression.type': compressionType,
        'compression.gzip.level': '9',
        'compression.lz4.level': '12',
        'compression.zstd.level': '-5',
      }),
      append(`to ${compressionType}`, { count: 4, valueBytes: 300 }),
      append(`gzip to ${compressionType}`, { count: 4, valueBytes: 300, compressionType: 'gzip' }),
      append(`without keys to ${compressionType}`, { count: 2, keyless: true }),
    ]),
    offsets('places in the end', places),
    offsets('times in the end', [0, RECORD_TIMESTAMP, RECORD_TIMESTAMP + 1, RECORD_TIMESTAMP + 3]),
  ],
};

/** Two of these batches do not fit in a segment of the minimum size. */
const large = (index: number): NewBatch => ({ valueBytes: 600_000, firstTimestamp: RECORD_TIMESTAMP + index });

const retention: Script = {
  name: 'storage-retention',
  steps: [
    ...placed,
    createTopic('@t', { configs: { 'segment.bytes': '1048576', 'retention.ms': '-1' } }),
    ...[0, 1, 2].map((index) => append('three segments', large(index))),
    size('three segments'),
    set({ 'retention.bytes': '700000' }),
    ...becomes('the first goes by size', start, 1),
    ...read('what is left', 0, 1, 2),
    offsets('what is left', [...places, RECORD_TIMESTAMP, RECORD_TIMESTAMP + 2]),
    size('what is left'),
    set({ 'retention.bytes': null, 'retention.ms': '1000' }),
    ...becomes('the rest goes by time', start, 3),
    ...read('nothing is left', 2, 3),
    offsets('nothing is left', [...places, 0, RECORD_TIMESTAMP]),
    size('nothing is left'),
    set({ 'retention.ms': '-1' }),
    append('and it goes on', { count: 2 }),
    ...read('and it goes on', 3, 4),
    set({ 'retention.bytes': '0' }),
    ...becomes('all goes by size', start, 5),
    append('it goes on once more', {}),
    ...becomes('but not for long', start, 6),
  ],
};

const deletion: Script = {
  name: 'storage-delete-records',
  steps: [
    createTopic('@t', { configs: { 'segment.ms': String(HOUR_MS) } }),
    ...[0, 2, 1].map((hours) =>
      append('segments', { count: 3, firstTimestamp: RECORD_TIMESTAMP + hours * 2 * HOUR_MS, compressionType: 'gzip' }),
    ),
    ...[1, 3, 5, 8, 9].flatMap((offset): RequestStep[] => [
      ask(`before ${offset}`, 'DeleteRecords', {
        topics: [{ name: '@t', partitions: [{ partitionIndex: 0, offset }] }],
        timeoutMs: 30_000,
      }),
      offsets(`deleted before ${offset}`, [
        ...places,
        ...[0, 0, 1, 2, 4, 5].map((hours) => RECORD_TIMESTAMP + hours * HOUR_MS),
      ]),
      ...read(`deleted before ${offset}`, 0, 1, 4, 8, 9, 10),
      ask(`epoch, deleted before ${offset}`, 'OffsetForLeaderEpoch', {
        replicaId: -1,
        topics: [{ topic: '@t', partitions: [{ partition: 0, leaderEpoch: 0 }] }],
      }),
    ]),
    append('behind', {}),
    ...read('behind', 8, 9),
  ],
};

/** Producer state survives retention, until the producer expires. */
const knownProducers: Script = {
  name: 'storage-producers',
  steps: [
    createTopic('@t', { configs: { 'segment.ms': String(HOUR_MS) } }),
    ask('new', 'InitProducerId', { transactionalId: null, transactionTimeoutMs: 1000 }, { save: { id: 'producerId' } }),
    ...[0, 3, 5].map((baseSequence, hours) =>
      append('in order', {
        count: baseSequence === 0 ? 3 : 2,
        firstTimestamp: RECORD_TIMESTAMP + hours * 2 * HOUR_MS,
        ...numbered(baseSequence),
      }),
    ),
    producers('in order'),
    set({ 'retention.ms': '1000' }),
    ...becomes('all is gone', start, 7),
    producers('when all is gone'),
    append('again', { count: 2, firstTimestamp: RECORD_TIMESTAMP + 4 * HOUR_MS, ...numbered(5) }),
    append('behind a gap', numbered(9)),
    append('next', numbered(7)),
    producers('in the end'),
    offsets('in the end', places),
  ],
};

function numbered(baseSequence: number): NewBatch {
  // A saved value is a placeholder string until the batch is built.
  return { producerId: '$id' as unknown as number, producerEpoch: 0, baseSequence };
}

/** Every batch has the keys key-0, key-1, and so on. Each batch is two hours after the previous one, so it gets its own segment. */
const compaction: Script = {
  name: 'storage-compaction',
  steps: [
    ...placed,
    createTopic('@t', { configs: { 'segment.ms': String(HOUR_MS), 'min.cleanable.dirty.ratio': '0.01' } }),
    ...[5, 3, 3, 1, 2, 1].map((count, index) =>
      append('segments', { count, firstTimestamp: RECORD_TIMESTAMP + index * 2 * HOUR_MS }),
    ),
    set({ 'cleanup.policy': 'compact' }),
    // A newer record has the same key as the third record of the first batch.
    ...becomes('what is superseded goes', RECORD_TIMESTAMP, 3),
    ...read('the rest', 0, 1, 2, 3, 4, 5, 7, 10, 11, 12, 13, 14, 15, 16),
    offsets('the rest', [...places, 0, RECORD_TIMESTAMP + 1, RECORD_TIMESTAMP + 4, RECORD_TIMESTAMP + 9 * HOUR_MS]),
    size('the rest'),
    append('more', { count: 5, firstTimestamp: RECORD_TIMESTAMP + 20 * HOUR_MS, compressionType: 'gzip' }),
    append('and more', { count: 1, firstTimestamp: RECORD_TIMESTAMP + 22 * HOUR_MS }),
    ...becomes('the older ones go, too', RECORD_TIMESTAMP, 15),
    ...read('in the end', 0, 14, 15, 17, 20, 21),
    offsets('in the end', places),
    set({ 'cleanup.policy': 'compact,delete', 'retention.ms': '1000' }),
    ...becomes('retention takes the rest', start, 21),
    append('without a key', { keyless: true }),
    set({ 'cleanup.policy': 'delete', 'retention.ms': '-1' }),
    append('without a key, not compacted', { keyless: true }),
    ...read('after all', 20, 21),
    offsets('after all', places),
  ],
};

/** Changes the broker defaults for topics that already exist. */
const brokerDefaults: Script = {
  name: 'storage-broker-defaults',
  alone: true,
  steps: [
    createTopic('@t'),
    createTopic('@own', { configs: { 'max.message.bytes': '100000', 'retention.ms': '-1' } }),
    ...produce('@own', 0, batch()),
    append('as it is', { valueBytes: 500 }),
    set({ 'message.max.bytes': '200', 'log.cleanup.policy': 'compact' }, '', BROKER),
    append('above message.max.bytes', { valueBytes: 500 }),
    append('without a key', { keyless: true }),
    append('of a topic with a setting of its own', { valueBytes: 500 }, '@own'),
    set({ 'message.max.bytes': null, 'log.cleanup.policy': null }, '', BROKER),
    append('as it was', { valueBytes: 500, keyless: true }),
    set({ 'log.message.timestamp.type': 'LogAppendTime' }, '', BROKER),
    append('by the broker’s clock', {}),
    set({ 'log.message.timestamp.type': null, 'log.message.timestamp.before.max.ms': '1000' }, '', BROKER),
    append('too old', {}),
    set({ 'log.message.timestamp.before.max.ms': null }, '', BROKER),
  ],
};

const ONE_MORE_THAN_INT = '2147483648';
const ONE_MORE_THAN_LONG = '9223372036854775808';
const NUMBERS = ['', ' ', 'x', '1.5', '0x10', '-1', '0', ' 7 '];

/** Checks which values each log config accepts, one at a time, without changing anything. */
const badSettings: Script = {
  name: 'storage-bad-settings',
  steps: [
    createTopic('@t'),
    ...(
      [
        ['retention.ms', ...NUMBERS, '-2', ONE_MORE_THAN_LONG],
        ['retention.bytes', ...NUMBERS, '-2', ONE_MORE_THAN_LONG],
        ['segment.ms', ...NUMBERS, ONE_MORE_THAN_LONG],
        ['segment.jitter.ms', ...NUMBERS, ONE_MORE_THAN_LONG],
        ['segment.bytes', ...NUMBERS, '1048575', '1048576', ONE_MORE_THAN_INT],
        ['segment.index.bytes', ...NUMBERS, '3', '4', ONE_MORE_THAN_INT],
        ['index.interval.bytes', ...NUMBERS, ONE_MORE_THAN_INT],
        ['file.delete.delay.ms', ...NUMBERS, ONE_MORE_THAN_LONG],
        ['cleanup.policy', 'compact,delete', 'delete,compact', 'COMPACT', 'compact;delete', ','],
        ['min.cleanable.dirty.ratio', ...NUMBERS, '1', '1.1', '-0.1', '0.5f', 'NaN', '1e-3'],
        ['min.compaction.lag.ms', ...NUMBERS, ONE_MORE_THAN_LONG],
        ['max.compaction.lag.ms', ...NUMBERS, ONE_MORE_THAN_LONG],
        ['delete.retention.ms', ...NUMBERS, ONE_MORE_THAN_LONG],
        ['max.message.bytes', ...NUMBERS, ONE_MORE_THAN_INT],
        ['compression.type', '', 'GZIP', 'none', 'uncompressed', 'producer', 'zstd '],
        ['compression.gzip.level', ...NUMBERS, '9', '10'],
        ['compression.lz4.level', ...NUMBERS, '17', '18'],
        ['compression.zstd.level', ...NUMBERS, '-131072', '-131073', '22', '23'],
        ['message.timestamp.type', 'CreateTime', 'createtime', 'NoTimestampType', ' LogAppendTime'],
        ['message.timestamp.before.max.ms', ...NUMBERS, ONE_MORE_THAN_LONG],
        ['message.timestamp.after.max.ms', ...NUMBERS, ONE_MORE_THAN_LONG],
        ['flush.messages', ...NUMBERS, ONE_MORE_THAN_LONG],
        ['flush.ms', ...NUMBERS, ONE_MORE_THAN_LONG],
        ['min.insync.replicas', ...NUMBERS, ONE_MORE_THAN_INT],
      ] as const
    ).flatMap(([name, ...values]) => values.map((value) => wouldSet(TOPIC, '@t', name, value))),
    ...(
      [
        ['log.retention.ms', ...NUMBERS, '-2', ONE_MORE_THAN_LONG],
        ['log.retention.minutes', '5'],
        ['log.retention.hours', '5'],
        ['log.retention.bytes', ...NUMBERS, '-2'],
        ['log.segment.bytes', ...NUMBERS, '1048575', ONE_MORE_THAN_INT],
        ['log.roll.ms', ...NUMBERS],
        ['log.roll.hours', '5'],
        ['log.roll.jitter.ms', ...NUMBERS],
        ['log.index.size.max.bytes', ...NUMBERS, '3'],
        ['log.index.interval.bytes', ...NUMBERS],
        ['log.segment.delete.delay.ms', ...NUMBERS],
        ['log.flush.interval.messages', ...NUMBERS],
        ['log.flush.interval.ms', ...NUMBERS],
        ['log.flush.scheduler.interval.ms', '5'],
        ['log.cleaner.backoff.ms', ...NUMBERS],
        ['log.cleaner.dedupe.buffer.size', 'x', '1.5'],
        ['log.cleaner.io.buffer.load.factor', ...NUMBERS],
        ['log.cleaner.io.buffer.size', 'x', '-1', '1.5'],
        ['log.cleaner.io.max.bytes.per.second', ...NUMBERS],
        ['log.cleaner.min.cleanable.ratio', ...NUMBERS, '1.1'],
        ['log.cleaner.min.compaction.lag.ms', ...NUMBERS],
        ['log.cleaner.max.compaction.lag.ms', ...NUMBERS],
        ['log.cleaner.delete.retention.ms', ...NUMBERS],
        ['log.cleaner.enable', 'false'],
        ['log.message.timestamp.before.max.ms', ...NUMBERS],
        ['log.message.timestamp.after.max.ms', ...NUMBERS],
        ['log.message.timestamp.type', '', 'createtime'],
        ['log.retention.check.interval.ms', '5'],
      ] as const
    ).flatMap(([name, ...values]) => values.map((value) => wouldSet(BROKER, '', name, value))),
  ],
};

function wouldSet(resourceType: number, resourceName: string, name: string, value: string): RequestStep {
  const configs = [{ name, configOperation: SET, value }];
  return ask(`${name}='${value}'`, 'IncrementalAlterConfigs', {
    resources: [{ resourceType, resourceName, configs }],
    validateOnly: true,
  });
}

/** Checks the precedence of configs (topic, broker, cluster default, properties file), and batches too large for a segment. */
const precedence: Script = {
  name: 'storage-precedence',
  alone: true,
  steps: [
    createTopic('@t'),
    ...(
      [
        ['', BROKER, { 'message.max.bytes': '800' }],
        ['1', BROKER, { 'message.max.bytes': '600' }],
        ['@t', TOPIC, { 'max.message.bytes': '400' }],
        ['', BROKER, { 'message.max.bytes': '200' }],
        ['@t', TOPIC, { 'max.message.bytes': null }],
        ['1', BROKER, { 'message.max.bytes': null }],
        ['', BROKER, { 'message.max.bytes': null }],
      ] as const
    ).flatMap(([name, type, configs]) => [
      set(configs, name, type),
      ...[700, 500, 300, 100].map((valueBytes) =>
        append(`${valueBytes} with ${JSON.stringify(configs)} of '${name}'`, { valueBytes }),
      ),
    ]),
    set({ 'segment.bytes': '1048576', 'max.message.bytes': '3000000' }),
    append('more than a segment', { valueBytes: 1_100_000 }),
    append('more than a segment, compressed', { valueBytes: 1_100_000, compressionType: 'gzip' }),
    set({ 'compression.type': 'uncompressed' }),
    append('more than a segment when it is stored', { valueBytes: 1_100_000, compressionType: 'gzip' }),
    offsets('in the end', places),
  ],
};

export const storageScripts: readonly Script[] = [
  compaction,
  retention,
  knownProducers,
  validation,
  deletion,
  brokerDefaults,
  badSettings,
  precedence,
];
