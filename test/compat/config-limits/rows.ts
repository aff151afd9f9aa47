// One row for each numeric config that Ottla acts on: the probe that uses its feature, and the outcome at each end of its range.

import { LONG_MAX } from '../../../src/base/long.ts';
import type { Probe } from './probes.ts';
import * as probes from './probes.ts';
import type { Texts } from './scene.ts';
import { shareDeliveryBrokerRows, shareDeliveryGroupRows } from './share-delivery-rows.ts';
import { shareGroupBrokerRows, shareGroupRows } from './share-group-rows.ts';
import { shareStateRows } from './share-state-rows.ts';
import { streamsBrokerRows, streamsGroupRows } from './streams-group-rows.ts';

export interface End {
  /** `refused` means that the broker does not start, with a message that names the setting. */
  readonly outcome: string;
  /** Replaces the end of the declared range, where a rule between settings makes the real range narrower. */
  readonly value?: string;
  /** Broker settings that must move with it. */
  readonly with?: Texts;
  /** Replaces the probe of the row. */
  readonly probe?: Probe;
  /** A timeout of a millisecond or less races with the work that it limits. These are the outcomes if it wins. */
  readonly ifTimedOut?: readonly string[];
}

/** An end may have several cases, such as a value that is refused and the first that is accepted. */
type Cases = string | End | readonly (string | End)[];
export type Row = readonly [probe: Probe, atMinimum: Cases, atMaximum: Cases];
export type Rows = Readonly<Record<string, Row>>;

const INT_MAX = `${2 ** 31 - 1}`;
const BELOW_INT_MAX = `${2 ** 31 - 2}`;
const LONG = `${LONG_MAX}`;

const always = (probe: Probe, outcome: string): Row => [probe, outcome, outcome];
const recovers = always(probes.restart, 'recovered');
const replicates = always(probes.replication, 'replicated');
const commits = always(probes.offsets, 'committed');
const transacts = always(probes.transaction, 'CompleteCommit');
const heartbeats = always(probes.consumerGroup, 'every 5000');
const racing = (outcome: string, ...ifTimedOut: string[]): End => ({ outcome, ifTimedOut });
const from = (value: string, outcome: string): Cases => ['refused', { value, outcome }];

export const topicRows = {
  'compression.gzip.level': always(probes.recompress('gzip'), 'stored'),
  'compression.zstd.level': always(probes.recompress('zstd'), 'stored'),
  'delete.retention.ms': [probes.tombstone, 'removed', 'kept'],
  'file.delete.delay.ms': [probes.fileRemoval, 'removed', 'kept'],
  'flush.messages': [probes.flush, 'flushed', 'not flushed'],
  'flush.ms': [probes.flush, 'flushed', 'not flushed'],
  'index.interval.bytes': always(probes.produce, 'stored'),
  'internal.segment.bytes': [probes.roll, 'RECORD_LIST_TOO_LARGE', 'not rolled'],
  'max.compaction.lag.ms': [probes.overdueCompaction, 'compacted', 'not compacted'],
  'max.decompressed.message.bytes': [probes.compressedRecord, 'INVALID_RECORD', 'stored'],
  'max.message.bytes': [probes.produce, 'MESSAGE_TOO_LARGE', 'stored'],
  'message.timestamp.after.max.ms': [probes.produceAt(LONG_MAX), 'INVALID_TIMESTAMP', 'stored'],
  'message.timestamp.before.max.ms': [probes.produceAt(0n), 'INVALID_TIMESTAMP', 'stored'],
  'min.cleanable.dirty.ratio': [probes.compaction, 'compacted', 'not compacted'],
  'min.compaction.lag.ms': [probes.compaction, 'compacted', 'not compacted'],
  // As in Kafka, the replication factor caps it.
  'min.insync.replicas': always(probes.produce, 'stored'),
  'retention.bytes': [probes.retentionBySize, ['kept', { value: '0', outcome: 'deleted' }], 'kept'],
  'retention.ms': [probes.retention, ['kept', { value: '1', outcome: 'deleted' }], 'kept'],
  'segment.bytes': always(probes.roll, 'not rolled'),
  'segment.index.bytes': [probes.roll, 'rolled', 'not rolled'],
  'segment.jitter.ms': always(probes.rollWithJitter, 'rolled'),
  'segment.ms': [
    probes.roll,
    'rolled',
    ['not rolled', { outcome: 'not rolled', with: { 'log.roll.jitter.ms': LONG } }],
  ],
} as const satisfies Rows;

const SHORTEST_SESSION = {
  'group.consumer.min.heartbeat.interval.ms': '1',
  'group.consumer.heartbeat.interval.ms': '1',
  'group.consumer.min.session.timeout.ms': '1',
};
const LONGEST_SESSION = {
  'group.consumer.max.session.timeout.ms': INT_MAX,
  'group.consumer.session.timeout.ms': INT_MAX,
  'group.consumer.max.heartbeat.interval.ms': INT_MAX,
};
const LONGEST_ASSIGNMENT = {
  'group.consumer.max.assignment.interval.ms': INT_MAX,
  'group.consumer.assignment.interval.ms': INT_MAX,
};

// A heartbeat interval must be shorter than the session, so each of them has one value less than its declared range.
export const groupRows = {
  ...shareGroupRows,
  ...streamsGroupRows,
  ...shareDeliveryGroupRows,
  'consumer.assignment.interval.ms': [
    probes.consumerGroup,
    'every 5000',
    { outcome: 'every 5000', with: LONGEST_ASSIGNMENT },
  ],
  'consumer.heartbeat.interval.ms': [
    probes.consumerGroup,
    { outcome: 'every 1', with: { 'group.consumer.min.heartbeat.interval.ms': '1' } },
    ['refused', { value: BELOW_INT_MAX, outcome: `every ${BELOW_INT_MAX}`, with: LONGEST_SESSION }],
  ],
  'consumer.session.timeout.ms': [
    probes.consumerGroup,
    ['refused', { value: '2', outcome: 'expired', with: SHORTEST_SESSION }],
    { outcome: 'every 5000', with: LONGEST_SESSION },
  ],
} as const satisfies Rows;

const logRows: Rows = {
  'compression.gzip.level': topicRows['compression.gzip.level'],
  'compression.zstd.level': topicRows['compression.zstd.level'],
  'log.cleaner.backoff.ms': [probes.compaction, 'compacted', 'not compacted'],
  'log.cleaner.dedupe.buffer.size': [probes.compaction, from('1048577', 'compacted'), 'compacted'],
  'log.cleaner.delete.retention.ms': topicRows['delete.retention.ms'],
  'log.cleaner.io.buffer.load.factor': always(probes.compaction, 'compacted'),
  'log.cleaner.io.buffer.size': always(probes.compaction, 'compacted'),
  'log.cleaner.io.max.bytes.per.second': always(probes.compaction, 'compacted'),
  'log.cleaner.max.compaction.lag.ms': topicRows['max.compaction.lag.ms'],
  'log.cleaner.min.cleanable.ratio': topicRows['min.cleanable.dirty.ratio'],
  'log.cleaner.min.compaction.lag.ms': topicRows['min.compaction.lag.ms'],
  'log.dir.failure.timeout.ms': recovers,
  'log.flush.interval.messages': topicRows['flush.messages'],
  'log.flush.interval.ms': topicRows['flush.ms'],
  'log.flush.offset.checkpoint.interval.ms': [
    probes.checkpoint('recovery-point-offset-checkpoint'),
    'written',
    'not written',
  ],
  'log.flush.scheduler.interval.ms': topicRows['flush.ms'],
  'log.flush.start.offset.checkpoint.interval.ms': always(probes.checkpoint('log-start-offset-checkpoint'), 'written'),
  'log.index.interval.bytes': topicRows['index.interval.bytes'],
  'log.index.size.max.bytes': topicRows['segment.index.bytes'],
  'log.initial.task.delay.ms': [probes.retention, 'deleted', 'kept'],
  'log.message.timestamp.after.max.ms': topicRows['message.timestamp.after.max.ms'],
  'log.message.timestamp.before.max.ms': topicRows['message.timestamp.before.max.ms'],
  'log.retention.bytes': topicRows['retention.bytes'],
  'log.retention.check.interval.ms': [
    probes.retention,
    'deleted',
    { outcome: 'kept', with: { 'log.initial.task.delay.ms': LONG } },
  ],
  'log.retention.hours': topicRows['retention.ms'],
  'log.retention.minutes': topicRows['retention.ms'],
  'log.retention.ms': topicRows['retention.ms'],
  'log.roll.hours': topicRows['segment.ms'],
  'log.roll.jitter.hours': topicRows['segment.jitter.ms'],
  'log.roll.jitter.ms': [probes.rollWithJitter, from('0', 'rolled'), 'rolled'],
  'log.roll.ms': [probes.roll, from('1', 'rolled'), 'not rolled'],
  'log.segment.bytes': topicRows['segment.bytes'],
  'log.segment.delete.delay.ms': topicRows['file.delete.delay.ms'],
  'max.decompressed.message.bytes': topicRows['max.decompressed.message.bytes'],
  'message.max.bytes': topicRows['max.message.bytes'],
  'min.insync.replicas': topicRows['min.insync.replicas'],
  'num.recovery.threads.per.data.dir': recovers,
  'producer.id.expiration.check.interval.ms': [probes.producerExpiration, 'expired', 'kept'],
  'producer.id.expiration.ms': [probes.producerExpiration, 'expired', 'kept'],
};

const requestRows: Rows = {
  'broker.id': [
    probes.restart,
    { value: '0', outcome: 'recovered', with: { 'node.id': '0' } },
    { outcome: 'recovered', with: { 'node.id': INT_MAX } },
  ],
  'node.id': recovers,
  'connections.max.idle.ms': recovers,
  'controller.quota.window.num': [probes.mutationQuota, 'throttled', 'not throttled'],
  'controller.quota.window.size.seconds': [probes.mutationQuota, 'throttled', 'not throttled'],
  'default.replication.factor': always(probes.topicCreation, 'INVALID_REPLICATION_FACTOR'),
  'connection.failed.authentication.delay.ms': [
    probes.produce,
    'stored',
    ['refused', { value: '599999', outcome: 'stored' }],
  ],
  'connections.max.reauth.ms': always(probes.produce, 'stored'),
  'delegation.token.expiry.check.interval.ms': [probes.tokenRemoval(1), 'removed', 'kept'],
  'delegation.token.expiry.time.ms': [probes.tokenRemoval(-1), 'removed', 'kept'],
  'delegation.token.max.lifetime.ms': [probes.tokenRemoval(-1), 'removed', 'kept'],
  'fetch.max.bytes': always(probes.fetch, 'fetched'),
  'max.connection.creation.rate': always(probes.fetch, 'fetched'),
  'max.connections': [probes.connection, 'waiting', 'served'],
  'max.connections.per.ip': [probes.fetch, from('1', 'fetched'), 'fetched'],
  'max.incremental.fetch.session.cache.slots': [probes.fetchSession, 'no session', 'session'],
  'max.request.partition.size.limit': [probes.partitionPages, 'paged', 'one page'],
  'num.partitions': [probes.topicCreation, 'created', 'POLICY_VIOLATION'],
  'sasl.login.connect.timeout.ms': always(probes.produce, 'stored'),
  'sasl.login.read.timeout.ms': always(probes.produce, 'stored'),
  'sasl.login.refresh.window.factor': always(probes.produce, 'stored'),
  'sasl.login.retry.backoff.max.ms': always(probes.produce, 'stored'),
  'sasl.login.retry.backoff.ms': always(probes.produce, 'stored'),
  'sasl.oauthbearer.clock.skew.seconds': always(probes.produce, 'stored'),
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': always(probes.produce, 'stored'),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': always(probes.produce, 'stored'),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': always(probes.produce, 'stored'),
  'sasl.server.max.receive.size': always(probes.produce, 'stored'),
  'ottla.ephemeral.max.bytes': [probes.fillMemory, 'KAFKA_STORAGE_ERROR', 'stored'],
  'ottla.fetch.max.wait.ms': always(probes.fetch, 'fetched'),
  'ottla.metrics.max.group.offsets': [probes.groupMetrics, 'omitted', 'shown'],
  'ottla.metrics.max.groups': [probes.groupMetrics, 'omitted', 'shown'],
  // Tests bind no fixed port, so the maximum is only parsed.
  'ottla.metrics.port': [probes.groupMetrics, 'shown', []],
  'ottla.schema.registry.port': [probes.registryPort, 'own port', []],
  'queued.max.request.bytes': always(probes.fetch, 'fetched'),
  'quota.window.num': [probes.produceQuota, 'throttled', 'not throttled'],
  'quota.window.size.seconds': [probes.produceQuota, 'throttled', 'not throttled'],
  'request.timeout.ms': [
    probes.transaction,
    racing('CompleteCommit', 'COORDINATOR_NOT_AVAILABLE', 'NOT_ENOUGH_REPLICAS'),
    'CompleteCommit',
  ],
  'socket.connection.setup.timeout.max.ms': replicates,
  'socket.connection.setup.timeout.ms': replicates,
  'socket.request.max.bytes': [probes.fetch, 'disconnected', 'fetched'],
  'telemetry.max.bytes': [probes.telemetry, '1 bytes', `${INT_MAX} bytes`],
};

const replicationRows: Rows = {
  'alter.log.dirs.replication.quota.window.num': recovers,
  'alter.log.dirs.replication.quota.window.size.seconds': recovers,
  'leader.imbalance.check.interval.seconds': recovers,
  'num.replica.fetchers': replicates,
  'replica.fetch.backoff.ms': replicates,
  'replica.fetch.max.bytes': replicates,
  'replica.fetch.min.bytes': replicates,
  'replica.fetch.response.max.bytes': replicates,
  'replica.fetch.wait.max.ms': [
    probes.replication,
    'replicated',
    { outcome: 'replicated', with: { 'replica.socket.timeout.ms': INT_MAX, 'replica.lag.time.max.ms': LONG } },
  ],
  'replica.high.watermark.checkpoint.interval.ms': [
    probes.checkpoint('replication-offset-checkpoint'),
    'written',
    'not written',
  ],
  'replica.lag.time.max.ms': [probes.replication, 'refused', 'replicated'],
  'replica.socket.timeout.ms': [probes.replication, 'refused', 'replicated'],
  'replication.quota.window.num': replicates,
  'replication.quota.window.size.seconds': replicates,
  'unclean.leader.election.interval.ms': recovers,
};

const mayNotRegister: End = {
  probe: { ...probes.connection, isCluster: true },
  ...racing('served', 'not started'),
  with: { 'initial.broker.registration.timeout.ms': '300' },
};

const quorumRows: Rows = {
  'broker.heartbeat.interval.ms': recovers,
  'broker.session.timeout.ms': [
    probes.topicCreation,
    racing('created', 'INVALID_REPLICATION_FACTOR', 'not started'),
    'created',
  ],
  'controller.quorum.election.backoff.max.ms': replicates,
  'controller.quorum.election.timeout.ms': replicates,
  'controller.quorum.fetch.max.bytes': replicates,
  'controller.quorum.fetch.snapshot.max.bytes': replicates,
  'controller.quorum.fetch.timeout.ms': [probes.replication, mayNotRegister, 'replicated'],
  'controller.quorum.request.timeout.ms': [probes.replication, mayNotRegister, 'replicated'],
  'controller.quorum.retry.backoff.ms': replicates,
  'initial.broker.registration.timeout.ms': [probes.restart, racing('recovered', 'not started'), 'recovered'],
  'internal.metadata.delete.delay.millis': recovers,
  'internal.metadata.log.segment.bytes': recovers,
  'metadata.log.max.record.bytes.between.snapshots': recovers,
  'metadata.log.max.snapshot.interval.ms': recovers,
  'metadata.log.segment.bytes': recovers,
  'metadata.log.segment.ms': recovers,
  'metadata.max.idle.interval.ms': recovers,
  'metadata.max.retention.bytes': recovers,
  'metadata.max.retention.ms': recovers,
};

const coordinatorRows: Rows = {
  ...shareGroupBrokerRows,
  ...shareStateRows,
  ...streamsBrokerRows,
  ...shareDeliveryBrokerRows,
  'group.consumer.assignment.interval.ms': groupRows['consumer.assignment.interval.ms'],
  'group.consumer.heartbeat.interval.ms': groupRows['consumer.heartbeat.interval.ms'],
  'group.consumer.session.timeout.ms': groupRows['consumer.session.timeout.ms'],
  'group.consumer.max.assignment.interval.ms': [
    probes.consumerGroup,
    { outcome: 'every 5000', with: { 'group.consumer.assignment.interval.ms': '0' } },
    'every 5000',
  ],
  'group.consumer.max.heartbeat.interval.ms': [
    probes.consumerGroup,
    { outcome: 'every 1', with: SHORTEST_SESSION },
    'every 5000',
  ],
  'group.consumer.max.session.timeout.ms': [
    probes.consumerGroup,
    [
      'refused',
      { value: '2', outcome: 'expired', with: { ...SHORTEST_SESSION, 'group.consumer.session.timeout.ms': '2' } },
    ],
    'every 5000',
  ],
  'group.consumer.max.size': heartbeats,
  'group.consumer.min.assignment.interval.ms': [
    probes.consumerGroup,
    'every 5000',
    { outcome: 'every 5000', with: LONGEST_ASSIGNMENT },
  ],
  'group.consumer.min.heartbeat.interval.ms': [
    probes.consumerGroup,
    'every 5000',
    [
      'refused',
      {
        value: BELOW_INT_MAX,
        outcome: `every ${BELOW_INT_MAX}`,
        with: { ...LONGEST_SESSION, 'group.consumer.heartbeat.interval.ms': BELOW_INT_MAX },
      },
    ],
  ],
  'group.consumer.min.session.timeout.ms': [
    probes.consumerGroup,
    'every 5000',
    { outcome: 'every 5000', with: LONGEST_SESSION },
  ],
  'group.consumer.regex.refresh.interval.ms': heartbeats,
  'group.coordinator.append.linger.ms': [probes.classicGroup, 'joined', 'waiting'],
  'group.initial.rebalance.delay.ms': [probes.classicGroup, 'joined', 'waiting'],
  'group.max.session.timeout.ms': [probes.classicGroup, 'INVALID_SESSION_TIMEOUT', 'joined'],
  'group.max.size': always(probes.classicGroup, 'joined'),
  'group.min.session.timeout.ms': [probes.classicGroup, 'joined', 'INVALID_SESSION_TIMEOUT'],
  'offset.metadata.max.bytes': [probes.offsets, 'OFFSET_METADATA_TOO_LARGE', 'committed'],
  'offsets.commit.timeout.ms': [probes.offsets, racing('committed', 'COORDINATOR_NOT_AVAILABLE'), 'committed'],
  'offsets.load.buffer.size': commits,
  'offsets.retention.check.interval.ms': [probes.offsetExpiration, 'expired', 'kept'],
  'offsets.retention.minutes': commits,
  'offsets.topic.compression.codec': [
    probes.offsets,
    ['refused', { value: '0', outcome: 'committed' }],
    ['refused', { value: '4', outcome: 'committed' }],
  ],
  'offsets.topic.num.partitions': [probes.offsets, 'committed', 'unavailable'],
  'offsets.topic.replication.factor': [probes.offsets, 'committed', 'unavailable'],
  'offsets.topic.segment.bytes': [
    probes.offsets,
    ['unavailable', { value: '1048576', outcome: 'committed' }],
    'committed',
  ],
  'add.partitions.to.txn.retry.backoff.max.ms': transacts,
  'add.partitions.to.txn.retry.backoff.ms': transacts,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': [
    probes.transactionTimeout,
    'CompleteAbort',
    'Ongoing',
  ],
  'transaction.max.timeout.ms': [probes.transaction, 'INVALID_TRANSACTION_TIMEOUT', 'CompleteCommit'],
  'transaction.remove.expired.transaction.cleanup.interval.ms': [probes.transactionalIdExpiration, 'expired', 'kept'],
  'transaction.state.log.load.buffer.size': transacts,
  'transaction.state.log.min.isr': transacts,
  'transaction.state.log.num.partitions': [probes.transaction, 'CompleteCommit', 'unavailable'],
  'transaction.state.log.replication.factor': [probes.transaction, 'CompleteCommit', 'unavailable'],
  'transaction.state.log.segment.bytes': [
    probes.transaction,
    ['unavailable', { value: '1048576', outcome: 'CompleteCommit' }],
    'CompleteCommit',
  ],
  'transactional.id.expiration.ms': [probes.transactionalIdExpiration, 'expired', 'kept'],
};

export const brokerRows: Rows = { ...logRows, ...requestRows, ...replicationRows, ...quorumRows, ...coordinatorRows };
