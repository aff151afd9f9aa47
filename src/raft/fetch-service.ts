/** A leader's answers with records and with pieces of snapshots; a fetch for which there is no news waits for it. */
import type { LeaderEpoch } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { QuorumLog } from './quorum-log.ts';
import type { FetchRequest, FetchResponse, FetchSnapshotRequest, FetchSnapshotResponse } from './raft-message.ts';
import type { WaitingRequests } from './waiting-requests.ts';

/** Of the log, at a time. */
export const READ_BYTES_MAX = 1024 * 1024;

export interface FetchServiceOptions {
  readonly log: QuorumLog;
  readonly waiting: WaitingRequests;
  /** This replica leads, in this epoch. */
  readonly leads: (leaderEpoch: LeaderEpoch) => boolean;
  /** Asks the core again what is to be said to a fetch that has waited. */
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
    const hasNews = log.endOffset > request.fetchOffset || response.highWatermark > request.highWatermark;
    if (!hasNews && waiting.park(request, () => resume(request))) return;
    // A read takes its time. Meanwhile another leader may have had the log cut, or what was to be read is deleted behind a snapshot.
    const isOvertaken = () => !leads(response.epoch) || request.fetchOffset < log.startOffset;
    log.read(request.fetchOffset, Math.min(waiting.maxBytes(request), READ_BYTES_MAX)).then(
      (records) => (isOvertaken() ? resume(request) : waiting.respond(request, { ...response, records })),
      (error: unknown) => (isOvertaken() ? resume(request) : failed(error)),
    );
  }

  /** There may be news for those who wait for it. */
  wake(): void {
    const { waiting, resume } = this.#options;
    const fetches = waiting.unpark();
    if (fetches.length === 0) return;
    // Not within the step that made the news.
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
