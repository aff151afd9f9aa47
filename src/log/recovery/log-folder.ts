/** The inputs for loading one log. */
import type { Offset } from '../../base/flavor.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogEnvironment } from '../log-environment.ts';
import type { ProducerStateContent } from '../producers/producer-state.ts';
import type { LogContext } from './recovery-plan.ts';

/** A log's folder, config and checkpointed offsets, as plain data that can be sent to another thread. */
export interface LogFolder extends LogContext {
  readonly topicPartition: TopicPartition;
  readonly directory: string;
  readonly config: LogConfig;
  readonly nowMs: number;
  readonly logStartOffsetCheckpoint: Offset;
  /** The checkpointed high watermark, or 0 if the checkpoint has no entry for the log. */
  readonly highWatermarkCheckpoint: Offset;
}

export type LoaderEnvironment = Pick<
  LogEnvironment,
  'fileSystem' | 'files' | 'logger' | 'random' | 'producerIdExpirationMs'
> &
  // A recovery thread has none. The log is loaded again after it.
  Partial<Pick<LogEnvironment, 'pendingRemovals'>>;

export interface LogLoaderOptions extends LogFolder {
  readonly environment: LoaderEnvironment;
  /** The producer state from a recovery thread (log-recovery.ts), which has more detail than the snapshot files. */
  readonly recoveredProducers?: ProducerStateContent;
}
