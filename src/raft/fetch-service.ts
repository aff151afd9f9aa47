/** Serves records and snapshot chunks on the leader. A fetch waits until there is something new to return. */
import type { LeaderEpoch } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { QuorumLog } from './quorum-log.ts';
import type { FetchRequest, FetchResponse, FetchSnapshotRequest, FetchSnapshotResponse } from './raft-message.ts';
import type { WaitingRequests } from './waiting-requests.ts';

/** The maximum size of one read from the log. */
export const READ_BYTES_MAX = 1024 * 1024;

export interface FetchServiceOptions {
  readonly log: QuorumLog;
  readonly waiting: WaitingRequests;
  /** Whether this replica is the leader of the given epoch. */
  readonly leads: (leaderEpoch: LeaderEpoch) => boolean;
  /** Passes a parked (waiting) fetch back to the Raft core, which evaluates the fetch again. */
  readonly resume: (request: FetchRequest) => void;
  readonly failed: (error: unknown) => void;
  readonly logger: Logger;
}

export class FetchService {
  readonly #options: FetchServiceOptions;

  constructor(options: FetchServiceOptions) {
    this.#options = options;
  }

  serve(request: FetchRequest, response: FetchResponse): void {
    const { log, waiting, leads, resume, failed } = this.#options;
    const hasNewData = log.endOffset > request.fetchOffset || response.highWatermark > request.highWatermark;
    if (!hasNewData && waiting.park(request, () => resume(request))) return;
    // The read is asynchronous. Meanwhile this replica may lose the leadership and truncate its log, or the records may
    // be deleted after a snapshot.
    const isStale = () => !leads(response.epoch) || request.fetchOffset < log.startOffset;
    log.read(request.fetchOffset, Math.min(waiting.maxBytes(request), READ_BYTES_MAX)).then(
      (records) => (isStale() ? resume(request) : waiting.respond(request, { ...response, records })),
      (error: unknown) => (isStale() ? resume(request) : failed(error)),
    );
  }

  /** Resumes the parked fetches, because there may be new records or a new high watermark. */
  wake(): void {
    const { waiting, resume } = this.#options;
    const fetches = waiting.unpark();
    if (fetches.length === 0) return;
    // Defer to a microtask, so that the core is not re-entered during the current step.
    void Promise.resolve().then(() => {
      for (const request of fetches) resume(request);
    });
  }

  serveSnapshot(request: FetchSnapshotRequest, response: FetchSnapshotResponse): void {
    const { log, waiting, logger } = this.#options;
    const { snapshotId, position } = request;
    try {
      const data = log.readSnapshot(snapshotId);
      const piece = data.subarray(position, position + waiting.maxBytes(request));
      const isBeyond = position < 0 || position >= data.length;
      waiting.respond(
        request,
        isBeyond ? { ...response, error: 'POSITION_OUT_OF_RANGE' } : { ...response, size: data.length, data: piece },
      );
    } catch (error) {
      logger.warn('failed to read the metadata snapshot that a replica requested', {
        ...snapshotId,
        error: String(error),
      });
      waiting.respond(request, { ...response, error: 'SNAPSHOT_NOT_FOUND' });
    }
  }
}
