/**
 * The storage-related topic configs of one log, already resolved from topic overrides and broker defaults. `config/`
 * builds this object and holds the defaults. `PartitionLog.updateConfig` replaces it as a whole.
 */
import type { Long } from '../base/long.ts';

export interface LogConfig {
  /** `segment.bytes` */
  readonly segmentBytes: number;
  /** `segment.ms` */
  readonly segmentMs: number;
  /** `segment.jitter.ms` */
  readonly segmentJitterMs: number;
  /** `segment.index.bytes` */
  readonly segmentIndexBytes: number;
  /** `index.interval.bytes` */
  readonly indexIntervalBytes: number;
  /** `max.message.bytes` */
  readonly maxMessageBytes: number;
  /** `max.decompressed.message.bytes` */
  readonly maxDecompressedMessageBytes: number;
  /** `compression.type` */
  readonly compressionType: 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
  /** `compression.gzip.level`, `compression.zstd.level` */
  readonly compressionLevels: { readonly gzip: number; readonly zstd: number };
  /** `message.timestamp.type` */
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime';
  /** `message.timestamp.before.max.ms` */
  readonly messageTimestampBeforeMaxMs: Long;
  /** `message.timestamp.after.max.ms` */
  readonly messageTimestampAfterMaxMs: Long;
  /** `cleanup.policy` */
  readonly cleanupPolicy: { readonly compact: boolean; readonly delete: boolean };
  /** `flush.messages`: once this many records are unsynced, an append counts as written only after a sync. */
  readonly flushMessages: number;
  /** `flush.ms`: records are synced within this time. With 0, each write is synced before it counts as written. */
  readonly flushMs: number;
  /** `retention.ms`; -1 means no limit. */
  readonly retentionMs: number;
  /** `retention.bytes`; -1 means no limit. */
  readonly retentionBytes: number;
  /** `file.delete.delay.ms` */
  readonly fileDeleteDelayMs: number;
  /** `delete.retention.ms` */
  readonly deleteRetentionMs: Long;
  /** `min.compaction.lag.ms` */
  readonly minCompactionLagMs: number;
  /** `max.compaction.lag.ms` */
  readonly maxCompactionLagMs: number;
  /** `min.cleanable.dirty.ratio` */
  readonly minCleanableDirtyRatio: number;
  /** Present if `remote.storage.enable` is true. Nothing is uploaded, so local retention does not apply. */
  readonly remoteStorageEnable?: true;
}
