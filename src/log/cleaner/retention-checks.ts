/**
 * Runs two periodic checks over all logs of a directory, each on one timer. One deletes old segments (retention.ts
 * decides which), and the other expires idle producers.
 */
import type { Timer, TimerHandle } from '../../base/clock.ts';
import type { Offset } from '../../base/flavor.ts';
import type { Logger } from '../../base/logger.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../../base/steps.ts';
import { partitionDirectoryName } from '../log-files.ts';
import type { PartitionLog } from '../partition-log.ts';

export interface RetentionOptions {
  /** `log.retention.check.interval.ms` */
  readonly checkIntervalMs: number;
  /** `log.initial.task.delay.ms` */
  readonly initialDelayMs: number;
  /** `producer.id.expiration.check.interval.ms` */
  readonly producerExpirationCheckIntervalMs: number;
  /** Returns the high watermark of the log's partition, or null while the partition is not being served. */
  readonly highWatermark: (log: PartitionLog) => Offset | null;
  /** The time-slicing budget. It keeps a check of thousands of logs or segments from blocking requests. */
  readonly timeBudget: SliceBudget;
}

interface RetentionChecksOptions extends RetentionOptions {
  readonly timer: Timer;
  readonly logger: Logger;
  readonly logs: () => Iterable<PartitionLog>;
  /** Returns false for compacted logs, whose retention is applied by the cleaner. */
  readonly appliesTo: (log: PartitionLog) => boolean;
}

export class RetentionChecks {
  readonly #checks: readonly PeriodicCheck[];

  constructor(options: RetentionChecksOptions) {
    const { timer, timeBudget, logs, checkIntervalMs, initialDelayMs, producerExpirationCheckIntervalMs } = options;
    this.#checks = [
      new PeriodicCheck({
        ...{ timer, timeBudget, logs, initialDelayMs, intervalMs: checkIntervalMs },
        visit: (log) => deleteOldSegments(log, options),
      }),
      new PeriodicCheck({
        ...{ timer, timeBudget, logs, initialDelayMs: producerExpirationCheckIntervalMs },
        intervalMs: producerExpirationCheckIntervalMs,
        visit: (log) => {
          log.removeExpiredProducers();
          return [];
        },
      }),
    ];
  }

  start(): void {
    for (const check of this.#checks) check.start();
  }

  /** Runs both checks once, outside their schedule. */
  async runNow(): Promise<void> {
    for (const check of this.#checks) await check.runNow();
  }

  stop(): void {
    for (const check of this.#checks) check.stop();
  }
}

function* deleteOldSegments(
  log: PartitionLog,
  { highWatermark, appliesTo, logger }: RetentionChecksOptions,
): Steps<void> {
  if (!appliesTo(log) || highWatermark(log) === null) return;
  const segmentCount = yield* log.deleteOldSegmentsInSteps(() => highWatermark(log));
  if (segmentCount === 0) return;
  const { topic, partition } = log.topicPartition;
  logger.info('retention deleted old segments', {
    log: partitionDirectoryName(topic, partition),
    segmentCount,
    logStartOffset: log.logStartOffset,
  });
}

interface PeriodicCheckOptions {
  readonly timer: Timer;
  readonly initialDelayMs: number;
  readonly intervalMs: number;
  readonly logs: () => Iterable<PartitionLog>;
  readonly timeBudget: SliceBudget;
  /** Checks one log. Long work is returned as steps, which the caller runs in time slices. */
  readonly visit: (log: PartitionLog) => Iterable<void>;
}

class PeriodicCheck {
  readonly #options: PeriodicCheckOptions;
  #timer: TimerHandle | null = null;
  #stopped = false;

  constructor(options: PeriodicCheckOptions) {
    this.#options = options;
  }

  start(): void {
    this.#schedule(this.#options.initialDelayMs);
  }

  async runNow(): Promise<void> {
    await runTimeSliced(this.#visitAll(), this.#options.timeBudget, () => !this.#stopped);
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#timer = null;
  }

  #schedule(delayMs: number): void {
    this.#timer = this.#options.timer.schedule(delayMs, () => {
      // If the disk fails while a log is being checked, the periodic checks are stopped, and so is this pass.
      void runTimeSliced(this.#pass(), this.#options.timeBudget, () => !this.#stopped);
    });
  }

  *#pass(): Steps<void> {
    yield* this.#visitAll();
    this.#schedule(this.#options.intervalMs);
  }

  *#visitAll(): Steps<void> {
    const { logs, visit } = this.#options;
    for (const log of [...logs()]) {
      yield* visit(log);
      yield;
    }
  }
}
