import type { VolumeSize } from '../../io/file-system.ts';

/**
 * A condition of the disk that a test injects. It changes what a log directory sees of its file system, and the
 * directory then reacts as it does to the real condition. The metadata log is not affected, so the cluster stays up.
 */
export interface SimulatedCondition {
  /** If set, the volume has no free space. `refused` is called when that rejects a request or pauses a log's writes. */
  readonly full: { refused(): void } | null;
  /** If set, each write of records waits for this function first. */
  readonly delay: (() => Promise<void>) | null;
}

/** The size that a full volume reports if its real size is unknown, as it is in memory. */
const ASSUMED_TOTAL_BYTES = 1024 * 1024 * 1024;

export function fullVolume({ totalBytes }: VolumeSize): VolumeSize {
  return { totalBytes: totalBytes > 0 ? totalBytes : ASSUMED_TOTAL_BYTES, usableBytes: 0, freeBytes: 0 };
}
