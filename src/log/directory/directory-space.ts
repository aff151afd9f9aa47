/** Decides whether a log directory's disk has space for a request or a write, and tracks the logs that wait for space. */
import type { TopicPartition } from '../../base/topic-partition.ts';
import type { VolumeSize } from '../../io/file-system.ts';
import { partitionDirectoryName } from '../log-files.ts';
import type { PartitionLog } from '../partition-log.ts';
import { AppendAdmission, type IncomingBatch } from '../producers/append-admission.ts';
import type { SegmentWrites } from '../segment/segment-writes.ts';
import { type StorageError, withRemedy } from '../storage-error.ts';
import type { DirectoryHealth, LogDirectoryOptions } from './directory-types.ts';
import { APPEND_RESERVE_FRACTION, DiskSpaceGuard } from './reserved-space.ts';
import { fullVolume, type SimulatedCondition } from './simulated-condition.ts';

export class DirectorySpace {
  readonly #options: LogDirectoryOptions & DirectoryHealth;
  readonly #writes: SegmentWrites;
  readonly #diskSpace = new DiskSpaceGuard(() => this.volumeSize(), APPEND_RESERVE_FRACTION);
  readonly #admission: AppendAdmission;
  /** Maps each log whose writes are paused (`topic-partition`) to the reason for the pause. */
  readonly #pausedLogs = new Map<string, string>();
  #simulatedFull: SimulatedCondition['full'] = null;

  constructor(options: LogDirectoryOptions & DirectoryHealth, writes: SegmentWrites) {
    this.#options = options;
    this.#writes = writes;
    this.#admission = new AppendAdmission({
      path: options.path,
      volumeSize: () => this.volumeSize(),
      bytesInFlight: () => writes.bytesInFlight,
      isSimulated: () => this.simulatesFullDisk,
      clock: options.clock,
      logger: options.logger,
    });
  }

  volumeSize(): VolumeSize | null {
    if (this.#options.isOffline()) return null;
    try {
      const volume = this.#options.fileSystem.volumeSize(this.#options.path);
      return this.#simulatedFull === null ? volume : fullVolume(volume);
    } catch (error) {
      this.#options.goOffline(error);
      return null;
    }
  }

  admit(batches: readonly IncomingBatch[]): string | null {
    const refusal = this.#refusalOf(batches);
    if (refusal !== null) this.#simulatedFull?.refused();
    return refusal;
  }

  #refusalOf(batches: readonly IncomingBatch[]): string | null {
    let bytes = 0;
    for (const { topic, partition, records } of batches) {
      bytes += records?.length ?? 0;
      const reason =
        this.#pausedLogs.size === 0 ? undefined : this.#pausedLogs.get(partitionDirectoryName(topic, partition));
      if (reason !== undefined) return reason;
    }
    return this.#admission.admit(bytes);
  }

  simulate({ full, delay }: SimulatedCondition): void {
    this.#simulatedFull = full;
    this.forgetMeasurement();
    this.#writes.delayBy(delay);
  }

  forgetMeasurement(): void {
    this.#diskSpace.forgetMeasurement();
    this.#admission.forgetMeasurement();
  }

  get hasPausedWrites(): boolean {
    return this.#pausedLogs.size > 0;
  }

  get simulatesFullDisk(): boolean {
    return this.#simulatedFull !== null;
  }

  /** Reserves space for a write, and throws ENOSPC if there is not enough. */
  reserve(bytes: number): void {
    this.#diskSpace.take(bytes, this.#writes.bytesInFlight);
  }

  /** A null `error` means that the writes have resumed. `log` is the partition's current log, if it has one. */
  writesPaused({ topic, partition }: TopicPartition, error: StorageError | null, log: PartitionLog | undefined): void {
    const name = partitionDirectoryName(topic, partition);
    if (error === null) {
      this.#pausedLogs.delete(name);
      this.#options.logger.info('writes resumed', { log: name });
      return;
    }
    this.#simulatedFull?.refused();
    this.#options.logger.error('writes paused: no disk space or file descriptors left', {
      log: name,
      reason: withRemedy(error),
    });
    if (log === undefined) return;
    this.#pausedLogs.set(name, error.message);
    this.#options.onWritesPaused?.(log);
  }

  logReleased(name: string): void {
    this.#pausedLogs.delete(name);
  }
}
