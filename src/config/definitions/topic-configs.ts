/** The topic configs, and the broker settings that supply their defaults. */

import { type ConfigTable, key } from '../config-key.ts';
import type { BrokerConfigName } from './broker-configs.ts';
import { schemaValidationConfigs } from './schema-validation-configs.ts';

export const topicConfigs = {
  'cleanup.policy': key('LIST', 'delete', 'MEDIUM', 'cluster-wide', {
    valid: '[compact, delete]',
    acts: true,
    doc: 'Whether old segments are deleted, compacted, or both.',
  }),
  'compression.gzip.level': key('INT', '-1', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...,9] or -1',
    acts: true,
    doc: 'Compression level when the broker compresses with gzip.',
  }),
  'compression.lz4.level': key('INT', '9', 'MEDIUM', 'cluster-wide', { valid: '[1,...,17]' }),
  'compression.type': key('STRING', 'producer', 'MEDIUM', 'cluster-wide', {
    valid: '[uncompressed, zstd, lz4, snappy, gzip, producer]',
    acts: true,
    doc: 'Codec for stored batches; the value producer keeps the codec that the producer used.',
  }),
  'compression.zstd.level': key('INT', '3', 'MEDIUM', 'cluster-wide', {
    valid: '[-131072,...,22]',
    acts: true,
    doc: 'Compression level when the broker compresses with zstd.',
  }),
  'delete.retention.ms': key('LONG', '86400000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'How long a tombstone is kept after compaction.',
  }),
  'errors.deadletterqueue.group.enable': key('BOOLEAN', 'false', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Whether share groups may use the topic as a dead-letter topic.',
  }),
  'file.delete.delay.ms': key('LONG', '60000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Time between the removal of a segment and the deletion of its files.',
  }),
  'flush.messages': key('LONG', '9223372036854775807', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'Number of unflushed records that triggers an fsync.',
  }),
  'flush.ms': key('LONG', '9223372036854775807', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Time since the last flush that triggers an fsync.',
  }),
  'follower.replication.throttled.replicas': key('LIST', '', 'MEDIUM', 'cluster-wide', {
    valid: '[partitionId]:[brokerId],[partitionId]:[brokerId],...',
    doc: 'Replicas to throttle as followers, as a list of partition:broker, or * for all.',
    acts: true,
  }),
  'index.interval.bytes': key('INT', '4096', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Bytes of records between two index entries.',
  }),
  'internal.segment.bytes': key('INT', null, 'MEDIUM', 'cluster-wide', { internal: true, acts: true }),
  'leader.replication.throttled.replicas': key('LIST', '', 'MEDIUM', 'cluster-wide', {
    valid: '[partitionId]:[brokerId],[partitionId]:[brokerId],...',
    doc: 'Replicas to throttle as leaders, as a list of partition:broker, or * for all.',
    acts: true,
  }),
  'local.retention.bytes': key('LONG', '-2', 'MEDIUM', 'cluster-wide', { valid: '[-2,...]' }),
  'local.retention.ms': key('LONG', '-2', 'MEDIUM', 'cluster-wide', { valid: '[-2,...]' }),
  'max.compaction.lag.ms': key('LONG', '9223372036854775807', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'A record older than this is due for compaction.',
  }),
  'max.decompressed.message.bytes': key('INT', '2147483639', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...,2147483639]',
    acts: true,
    doc: 'Largest record that the broker decompresses from a compressed batch.',
  }),
  'max.message.bytes': key('INT', '1048588', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Largest record batch that is accepted, after compression.',
  }),
  'message.timestamp.after.max.ms': key('LONG', '3600000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'How far ahead of the broker clock a record timestamp may be.',
  }),
  'message.timestamp.before.max.ms': key('LONG', '9223372036854775807', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'How far behind the broker clock a record timestamp may be.',
  }),
  'message.timestamp.type': key('STRING', 'CreateTime', 'MEDIUM', 'cluster-wide', {
    valid: '[CreateTime, LogAppendTime]',
    acts: true,
    doc: 'Whether record timestamps come from the producer or are set by the broker on append.',
  }),
  'min.cleanable.dirty.ratio': key('DOUBLE', '0.5', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...,1]',
    acts: true,
    doc: 'Fraction of uncompacted bytes above which the log is compacted.',
  }),
  'min.compaction.lag.ms': key('LONG', '0', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'A record younger than this is not compacted.',
  }),
  'min.insync.replicas': key('INT', '1', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'Smallest ISR size at which a write with acks=all succeeds.',
  }),
  preallocate: key('BOOLEAN', 'false', 'MEDIUM', 'cluster-wide', {
    doc: 'Whether segment files are allocated at full size when they are created.',
  }),
  'remote.copy.lag.bytes': key('LONG', '-1', 'MEDIUM', 'cluster-wide', { valid: '[-1,...]' }),
  'remote.copy.lag.ms': key('LONG', '0', 'MEDIUM', 'cluster-wide', { valid: '[-1,...]' }),
  'remote.log.copy.disable': key('BOOLEAN', 'false', 'MEDIUM', 'cluster-wide'),
  'remote.log.delete.on.disable': key('BOOLEAN', 'false', 'MEDIUM', 'cluster-wide'),
  'remote.storage.enable': key('BOOLEAN', 'false', 'MEDIUM', 'cluster-wide'),
  'retention.bytes': key('LONG', '-1', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Partition size above which old segments are deleted; -1 means no limit.',
  }),
  'retention.ms': key('LONG', '604800000', 'MEDIUM', 'cluster-wide', {
    valid: '[-1,...]',
    acts: true,
    doc: 'How long records are kept before their segment is deleted; -1 means no limit.',
  }),
  'segment.bytes': key('INT', '1073741824', 'MEDIUM', 'cluster-wide', {
    valid: '[1048576,...]',
    acts: true,
    doc: 'Size at which a log segment is rolled.',
  }),
  'segment.index.bytes': key('INT', '10485760', 'MEDIUM', 'cluster-wide', {
    valid: '[4,...]',
    acts: true,
    doc: 'Maximum size of an index file.',
  }),
  'segment.jitter.ms': key('LONG', '0', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum random time by which a segment rolls early, so that segments do not all roll at once.',
  }),
  'segment.ms': key('LONG', '604800000', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'A segment older than this is rolled even if it is not full.',
  }),
  'unclean.leader.election.enable': key('BOOLEAN', 'false', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Whether an out-of-sync replica may become leader as a last resort, which can lose records.',
  }),
} satisfies ConfigTable;

/** Every config that a topic may have: Apache Kafka's, and those of schema validation. */
export const allTopicConfigs = { ...topicConfigs, ...schemaValidationConfigs };

export type TopicConfigName = keyof typeof allTopicConfigs;

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

export interface BrokerSynonym {
  readonly name: BrokerConfigName;
  /** The factor that converts the broker setting's unit to the topic config's unit. */
  readonly factor: number;
}

/**
 * The broker settings that supply each topic config's default, in order of precedence. A topic config that is not
 * listed has no corresponding broker setting.
 */
export const topicConfigSynonyms: { readonly [K in TopicConfigName]?: readonly BrokerSynonym[] } = {
  'cleanup.policy': [{ name: 'log.cleanup.policy', factor: 1 }],
  'compression.gzip.level': [{ name: 'compression.gzip.level', factor: 1 }],
  'compression.lz4.level': [{ name: 'compression.lz4.level', factor: 1 }],
  'compression.type': [{ name: 'compression.type', factor: 1 }],
  'compression.zstd.level': [{ name: 'compression.zstd.level', factor: 1 }],
  'delete.retention.ms': [{ name: 'log.cleaner.delete.retention.ms', factor: 1 }],
  'file.delete.delay.ms': [{ name: 'log.segment.delete.delay.ms', factor: 1 }],
  'flush.messages': [{ name: 'log.flush.interval.messages', factor: 1 }],
  'flush.ms': [
    { name: 'log.flush.interval.ms', factor: 1 },
    { name: 'log.flush.scheduler.interval.ms', factor: 1 },
  ],
  'index.interval.bytes': [{ name: 'log.index.interval.bytes', factor: 1 }],
  'local.retention.bytes': [{ name: 'log.local.retention.bytes', factor: 1 }],
  'local.retention.ms': [{ name: 'log.local.retention.ms', factor: 1 }],
  'max.compaction.lag.ms': [{ name: 'log.cleaner.max.compaction.lag.ms', factor: 1 }],
  'max.decompressed.message.bytes': [{ name: 'max.decompressed.message.bytes', factor: 1 }],
  'max.message.bytes': [{ name: 'message.max.bytes', factor: 1 }],
  'message.timestamp.after.max.ms': [{ name: 'log.message.timestamp.after.max.ms', factor: 1 }],
  'message.timestamp.before.max.ms': [{ name: 'log.message.timestamp.before.max.ms', factor: 1 }],
  'message.timestamp.type': [{ name: 'log.message.timestamp.type', factor: 1 }],
  'min.cleanable.dirty.ratio': [{ name: 'log.cleaner.min.cleanable.ratio', factor: 1 }],
  'min.compaction.lag.ms': [{ name: 'log.cleaner.min.compaction.lag.ms', factor: 1 }],
  'min.insync.replicas': [{ name: 'min.insync.replicas', factor: 1 }],
  preallocate: [{ name: 'log.preallocate', factor: 1 }],
  'remote.copy.lag.bytes': [{ name: 'log.remote.copy.lag.bytes', factor: 1 }],
  'remote.copy.lag.ms': [{ name: 'log.remote.copy.lag.ms', factor: 1 }],
  'retention.bytes': [{ name: 'log.retention.bytes', factor: 1 }],
  'retention.ms': [
    { name: 'log.retention.ms', factor: 1 },
    { name: 'log.retention.minutes', factor: minuteMs },
    { name: 'log.retention.hours', factor: hourMs },
  ],
  'segment.bytes': [{ name: 'log.segment.bytes', factor: 1 }],
  'segment.index.bytes': [{ name: 'log.index.size.max.bytes', factor: 1 }],
  'segment.jitter.ms': [
    { name: 'log.roll.jitter.ms', factor: 1 },
    { name: 'log.roll.jitter.hours', factor: hourMs },
  ],
  'segment.ms': [
    { name: 'log.roll.ms', factor: 1 },
    { name: 'log.roll.hours', factor: hourMs },
  ],
  'unclean.leader.election.enable': [{ name: 'unclean.leader.election.enable', factor: 1 }],
};
