/**
 * Settings for log directories, segments, flushing, retention, compaction and producer state, in alphabetical order.
 */
import { type ConfigTable, key } from '../../config-key.ts';

export const logConfigs = {
  'compression.gzip.level': key('INT', '-1', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...,9] or -1',
    acts: true,
    doc: 'Compression level when the broker compresses with gzip.',
  }),
  'compression.lz4.level': key('INT', '9', 'MEDIUM', 'cluster-wide', { valid: '[1,...,17]' }),
  'compression.type': key('STRING', 'producer', 'HIGH', 'cluster-wide', {
    valid: '[uncompressed, zstd, lz4, snappy, gzip, producer]',
    acts: true,
    doc: 'Codec for stored batches; the value producer keeps the codec that the producer used.',
  }),
  'compression.zstd.level': key('INT', '3', 'MEDIUM', 'cluster-wide', {
    valid: '[-131072,...,22]',
    acts: true,
    doc: 'Compression level when the broker compresses with zstd.',
  }),
  'cordoned.log.dirs': key('LIST', '', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'Log directories that get no new replicas.',
  }),
  'delete.records.purgatory.purge.interval.requests': key('INT', '1', 'MEDIUM', 'read-only'),
  'log.cleaner.backoff.ms': key('LONG', '15000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'How long the log cleaner waits when there is nothing to compact.',
  }),
  'log.cleaner.dedupe.buffer.size': key('LONG', '134217728', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Memory for the map from key to offset that the log cleaner builds.',
  }),
  'log.cleaner.delete.retention.ms': key('LONG', '86400000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'How long a tombstone is kept after compaction.',
  }),
  'log.cleaner.enable': key('BOOLEAN', 'true', 'MEDIUM', 'read-only', { acts: true, doc: 'Whether compaction runs.' }),
  'log.cleaner.io.buffer.load.factor': key('DOUBLE', '0.9', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Maximum load factor of the map from key to offset that the log cleaner builds.',
  }),
  'log.cleaner.io.buffer.size': key('INT', '524288', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Memory for the read and write buffers of the log cleaner.',
  }),
  'log.cleaner.io.max.bytes.per.second': key('DOUBLE', '1.7976931348623157E308', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Maximum bytes per second that the log cleaner reads and writes.',
  }),
  'log.cleaner.max.compaction.lag.ms': key('LONG', '9223372036854775807', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'A record older than this is due for compaction.',
  }),
  'log.cleaner.min.cleanable.ratio': key('DOUBLE', '0.5', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...,1]',
    acts: true,
    doc: 'Fraction of uncompacted bytes above which a log is compacted.',
  }),
  'log.cleaner.min.compaction.lag.ms': key('LONG', '0', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'A record younger than this is not compacted.',
  }),
  'log.cleaner.threads': key('INT', '1', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    doc: 'Cleaner threads; Ottla compacts one log at a time.',
  }),
  'log.cleanup.policy': key('LIST', 'delete', 'MEDIUM', 'cluster-wide', {
    valid: '[compact, delete]',
    acts: true,
    doc: 'Whether old segments are deleted, compacted, or both.',
  }),
  'log.dir': key('LIST', '/tmp/kafka-logs', 'HIGH', 'read-only', {
    acts: true,
    doc: 'The log directory, used if log.dirs is not set.',
  }),
  'log.dir.failure.timeout.ms': key('LONG', '30000', 'LOW', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'A broker shuts down if it cannot report a failed log directory to the controller within this time.',
  }),
  'log.dirs': key('LIST', null, 'HIGH', 'read-only', {
    acts: true,
    doc: 'The directories that hold the partition logs.',
  }),
  'log.flush.interval.messages': key('LONG', '9223372036854775807', 'HIGH', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'Number of unflushed records that triggers an fsync of a log.',
  }),
  'log.flush.interval.ms': key('LONG', null, 'HIGH', 'cluster-wide', {
    acts: true,
    doc: 'Time since the last flush that triggers an fsync of a log.',
  }),
  'log.flush.offset.checkpoint.interval.ms': key('INT', '60000', 'HIGH', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Time between writes of the recovery point checkpoint.',
  }),
  'log.flush.scheduler.interval.ms': key('LONG', '9223372036854775807', 'HIGH', 'read-only', {
    acts: true,
    doc: 'How often to check for logs that need an fsync; also the default of log.flush.interval.ms.',
  }),
  'log.flush.start.offset.checkpoint.interval.ms': key('INT', '60000', 'HIGH', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Time between writes of the log start offset checkpoint.',
  }),
  'log.index.interval.bytes': key('INT', '4096', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Bytes of records between two index entries.',
  }),
  'log.index.size.max.bytes': key('INT', '10485760', 'MEDIUM', 'cluster-wide', {
    valid: '[4,...]',
    acts: true,
    doc: 'Maximum size of an index file.',
  }),
  'log.initial.task.delay.ms': key('LONG', '30000', 'LOW', 'read-only', {
    valid: '[0,...]',
    internal: true,
    acts: true,
    doc: 'Delay after startup before the retention, flush and checkpoint tasks first run.',
  }),
  'log.local.retention.bytes': key('LONG', '-2', 'MEDIUM', 'cluster-wide', { valid: '[-2,...]' }),
  'log.local.retention.ms': key('LONG', '-2', 'MEDIUM', 'cluster-wide', { valid: '[-2,...]' }),
  'log.message.timestamp.after.max.ms': key('LONG', '3600000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'How far ahead of the broker clock a record timestamp may be.',
  }),
  'log.message.timestamp.before.max.ms': key('LONG', '9223372036854775807', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'How far behind the broker clock a record timestamp may be.',
  }),
  'log.message.timestamp.type': key('STRING', 'CreateTime', 'MEDIUM', 'cluster-wide', {
    valid: '[CreateTime, LogAppendTime]',
    acts: true,
    doc: 'Whether record timestamps come from the producer or are set by the broker on append.',
  }),
  'log.preallocate': key('BOOLEAN', 'false', 'MEDIUM', 'cluster-wide', {
    doc: 'Whether segment files are allocated at full size when they are created.',
  }),
  'log.remote.copy.lag.bytes': key('LONG', '-1', 'MEDIUM', 'cluster-wide', { valid: '[-1,...]' }),
  'log.remote.copy.lag.ms': key('LONG', '0', 'MEDIUM', 'cluster-wide', { valid: '[-1,...]' }),
  'log.retention.bytes': key('LONG', '-1', 'HIGH', 'cluster-wide', {
    acts: true,
    doc: 'Partition size above which old segments are deleted; -1 means no limit.',
  }),
  'log.retention.check.interval.ms': key('LONG', '300000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'How often to check for segments to delete.',
  }),
  'log.retention.hours': key('INT', '168', 'HIGH', 'read-only', {
    acts: true,
    doc: 'Same as log.retention.ms, in hours.',
  }),
  'log.retention.minutes': key('INT', null, 'HIGH', 'read-only', {
    acts: true,
    doc: 'Same as log.retention.ms, in minutes.',
  }),
  'log.retention.ms': key('LONG', null, 'HIGH', 'cluster-wide', {
    acts: true,
    doc: 'How long records are kept before their segment is deleted; -1 means no limit.',
  }),
  'log.roll.hours': key('INT', '168', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Same as log.roll.ms, in hours.',
  }),
  'log.roll.jitter.hours': key('INT', '0', 'HIGH', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Same as log.roll.jitter.ms, in hours.',
  }),
  'log.roll.jitter.ms': key('LONG', null, 'HIGH', 'cluster-wide', {
    acts: true,
    doc: 'Maximum random time by which a segment rolls early, so that segments do not all roll at once.',
  }),
  'log.roll.ms': key('LONG', null, 'HIGH', 'cluster-wide', {
    acts: true,
    doc: 'A segment older than this is rolled even if it is not full.',
  }),
  'log.segment.bytes': key('INT', '1073741824', 'HIGH', 'cluster-wide', {
    valid: '[1048576,...]',
    acts: true,
    doc: 'Size at which a log segment is rolled.',
  }),
  'log.segment.delete.delay.ms': key('LONG', '60000', 'HIGH', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Time between the removal of a segment and the deletion of its files.',
  }),
  'max.decompressed.message.bytes': key('INT', '2147483639', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...,2147483639]',
    acts: true,
    doc: 'Largest record that the broker decompresses from a compressed batch.',
  }),
  'message.max.bytes': key('INT', '1048588', 'HIGH', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Largest record batch that is accepted, after compression.',
  }),
  'num.recovery.threads.per.data.dir': key('INT', '2', 'HIGH', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'Threads per log directory for log recovery after a crash.',
  }),
  'producer.id.expiration.check.interval.ms': key('INT', '600000', 'LOW', 'read-only', {
    valid: '[1,...]',
    internal: true,
    acts: true,
    doc: 'How often to check for expired producer IDs.',
  }),
  'producer.id.expiration.ms': key('INT', '86400000', 'LOW', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'A partition drops the state of a producer that has not written to it for this long.',
  }),
} satisfies ConfigTable;
