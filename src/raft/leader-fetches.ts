/** The leader's side of replication. It responds to fetches, and derives each replica's progress from them. */
import { unreachable } from '../base/assert.ts';
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { CoreState } from './core-state.ts';
import { fetchPosition } from './fetch-position.ts';
import type { LeaderProgress } from './leader-progress.ts';
import type {
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  RaftRequest,
} from './raft-message.ts';
import type { Moment } from './raft-state.ts';

const EMPTY = Buffer.alloc(0);

export class LeaderFetches {
  readonly #core: CoreState;

  constructor(core: CoreState) {
    this.#core = core;
  }

  /** Handles a fetch. Its offset acknowledges all earlier records, so the high watermark may advance. */
  fetchRequest(request: FetchRequest, moment: Moment): void {
    const state = this.#core.state;
    if (
      state.kind === 'leader' &&
      isValidFetch(request) &&
      request.epoch === this.#core.epoch &&
      fetchPosition(this.#core.log, request).kind === 'valid'
    ) {
      this.#fetched(state.progress, request, request.fetchOffset, moment);
      this.advanceHighWatermark();
    }
    this.serve(request);
  }

  /** Decides how to respond to a fetch. It is called again when a parked fetch is resumed. */
  serve(request: FetchRequest): void {
    const error = isValidFetch(request) ? this.#leaderProblem(request.epoch) : 'INVALID_REQUEST';
    const response: FetchResponse = {
      ...this.#core.responseFields(error),
      kind: 'fetch',
      highWatermark: error === 'NONE' ? this.#core.highWatermark : -1,
      logStartOffset: this.#core.log.startOffset,
      diverging: null,
      snapshotId: null,
      records: EMPTY,
    };
    if (error !== 'NONE') {
      this.#core.respond(request, response);
      return;
    }
    const position = fetchPosition(this.#core.log, request);
    switch (position.kind) {
      case 'valid':
        this.#core.effect({ kind: 'serveFetch', request, response });
        return;
      case 'diverging':
        this.#core.respond(request, { ...response, diverging: position.end });
        return;
      case 'snapshot':
        this.#core.respond(request, { ...response, snapshotId: position.snapshotId });
        return;
      default:
        unreachable(position);
    }
  }

  snapshotRequest(request: FetchSnapshotRequest, moment: Moment): void {
    const { snapshotId, position } = request;
    const respond = (error: ErrorName): FetchSnapshotResponse => ({
      ...this.#core.responseFields(error),
      kind: 'fetchSnapshot',
      snapshotId,
      size: 0,
      position,
      data: EMPTY,
    });
    const error = this.#leaderProblem(request.epoch);
    if (error !== 'NONE') {
      this.#core.respond(request, respond(error));
      return;
    }
    const { endOffset, epoch } = snapshotId;
    if (!this.#core.log.snapshotIds().some((known) => known.endOffset === endOffset && known.epoch === epoch)) {
      this.#core.respond(request, respond('SNAPSHOT_NOT_FOUND'));
      return;
    }
    // A FetchSnapshot request counts as a fetch, so the leader considers the replica alive throughout a long download.
    if (this.#core.state.kind === 'leader') {
      const { progress } = this.#core.state;
      this.#fetched(progress, request, progress.of(request.from).endOffset, moment);
    }
    this.#core.effect({ kind: 'serveSnapshot', request, response: respond('NONE') });
  }

  #fetched(progress: LeaderProgress, { from }: RaftRequest, endOffset: Offset, { nowMs }: Moment): void {
    const { log, voters } = this.#core;
    progress.fetched(from, endOffset, { nowMs, leaderEndOffset: log.endOffset, voters });
  }

  advanceHighWatermark(): void {
    const state = this.#core.state;
    if (state.kind !== 'leader' || state.epochStartOffset === null) return;
    const reached = state.progress.majorityEndOffset(this.#core.voters, this.#core.log.syncedEndOffset);
    if (reached > state.epochStartOffset) this.#core.setHighWatermark(reached);
  }

  #leaderProblem(requestEpoch: LeaderEpoch): ErrorName {
    if (requestEpoch < this.#core.epoch) return 'FENCED_LEADER_EPOCH';
    if (requestEpoch > this.#core.epoch) return 'UNKNOWN_LEADER_EPOCH';
    return this.#core.state.kind === 'leader' ? 'NONE' : 'NOT_LEADER_OR_FOLLOWER';
  }
}

function isValidFetch({ epoch, fetchOffset, lastFetchedEpoch }: FetchRequest): boolean {
  return epoch >= 0 && fetchOffset >= 0 && lastFetchedEpoch >= 0;
}
