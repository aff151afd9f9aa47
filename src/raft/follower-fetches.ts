/** The follower's side of replication and leader discovery. It sends one fetch at a time and handles the response. */
import { assert } from '../base/assert.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import * as header from '../wire/records/record-batch.ts';
import { batches, ensureValidBatch } from '../wire/records/records.ts';
import type { CoreState } from './core-state.ts';
import type {
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  RaftRequest,
  RaftResponse,
  ReplicaKey,
} from './raft-message.ts';
import type { Moment, State } from './raft-state.ts';

export class FollowerFetches {
  readonly #core: CoreState;

  constructor(core: CoreState) {
    this.#core = core;
  }

  maybeFetch(): void {
    const { kind } = this.#core.state;
    if (kind === 'follower' || kind === 'unattached') this.fetch();
  }

  /** Fetches from the leader or, if the leader is unknown, from any node that may know it. */
  fetch(): void {
    const state = this.#core.state;
    const isFollower = state.kind === 'follower';
    if (this.#core.fetching !== null || this.#core.logChanging) return;
    if (this.#core.retryMs !== Number.POSITIVE_INFINITY) return;
    const { endOffset, syncedEndOffset, lastEpoch } = this.#core.log;
    // The leader treats the fetch offset as an acknowledgement, so the log must be fsynced first. `flushed` calls this
    // method again.
    if (syncedEndOffset < endOffset) return;
    const to = isFollower ? this.#voterKey(state.leaderId) : null;
    const snapshot = isFollower ? state.snapshot : null;
    const request: FetchRequest | FetchSnapshotRequest =
      snapshot === null
        ? {
            kind: 'fetch',
            ...this.#core.requestFields(),
            fetchOffset: endOffset,
            lastFetchedEpoch: lastEpoch,
            highWatermark: this.#core.highWatermark,
          }
        : {
            kind: 'fetchSnapshot',
            ...this.#core.requestFields(),
            snapshotId: snapshot.id,
            position: snapshot.position,
          };
    this.#core.fetching = request;
    this.#core.send(to, request);
  }

  handleResponse(request: RaftRequest, response: RaftResponse, moment: Moment): void {
    const state = this.#core.state;
    if (state.kind !== 'follower' || response.error !== 'NONE' || response.leaderId !== state.leaderId) {
      if (state.kind === 'follower') state.snapshot = null;
      this.#core.retryLater(moment);
      return;
    }
    state.deadlineMs = moment.nowMs + this.#core.timeouts.fetchTimeoutMs;
    state.hasFetched = true;
    if (response.kind === 'fetchSnapshot') this.#handleSnapshotResponse(state, response, moment);
    else if (response.kind === 'fetch' && request.kind === 'fetch') this.#handleFetchResponse(request, response);
  }

  #handleFetchResponse({ fetchOffset }: FetchRequest, response: FetchResponse): void {
    const state = this.#core.state;
    assert(
      state.kind === 'follower' && fetchOffset === this.#core.log.endOffset,
      'the fetch response does not match the log end offset',
    );
    state.leaderHighWatermark = response.highWatermark;
    if (response.diverging !== null) {
      const own = this.#core.log.endOffsetForEpoch(response.diverging.leaderEpoch);
      const endOffset = Math.min(response.diverging.endOffset, own?.endOffset ?? 0);
      assert(
        endOffset >= this.#core.highWatermark,
        `truncation to ${endOffset} is below the high watermark ${this.#core.highWatermark}`,
      );
      this.#core.logChanging = true;
      this.#core.effect({ kind: 'truncate', endOffset });
      return;
    }
    if (response.snapshotId !== null) {
      state.snapshot = { id: response.snapshotId, position: 0 };
    } else if (response.records.length > 0) {
      this.#core.effect({ kind: 'appendFetched', records: response.records, leaderEpoch: this.#core.epoch });
      return;
    } else {
      this.#core.setHighWatermark(Math.min(response.highWatermark, this.#core.log.endOffset));
    }
    this.maybeFetch();
  }

  #handleSnapshotResponse(state: State & { kind: 'follower' }, response: FetchSnapshotResponse, moment: Moment): void {
    const { snapshot } = state;
    if (
      snapshot === null ||
      response.position !== snapshot.position ||
      response.snapshotId.endOffset !== snapshot.id.endOffset
    ) {
      state.snapshot = null;
      this.#core.retryLater(moment);
      return;
    }
    const position = snapshot.position + response.data.length;
    const last = position >= response.size;
    if (!last && response.data.length === 0) {
      this.#core.retryLater(moment);
      return;
    }
    state.snapshot = last ? null : { id: snapshot.id, position };
    this.#core.logChanging = last;
    const { id: snapshotId, position: from } = snapshot;
    this.#core.effect({ kind: 'snapshotPiece', snapshotId, position: from, data: response.data, last });
    this.maybeFetch();
  }

  #voterKey(replicaId: number): ReplicaKey {
    return { replicaId, directoryId: this.#core.voters.voter(replicaId)?.directoryId ?? ZERO_UUID };
  }
}

/**
 * Throws unless the records are a valid continuation of the log at the fetch offset. Invalid records can arrive if the
 * leader loses its leadership and truncates its log while it is reading the records:
 *
 * - The response may then contain records that another leader wrote.
 * - An Apache Kafka leader sends a byte range straight from the file, so it may send a partial batch (KAFKA-18723).
 */
export function ensureFetched({ fetchOffset, lastFetchedEpoch, epoch }: FetchRequest, records: Buffer): void {
  let nextOffset = fetchOffset;
  let leaderEpoch = lastFetchedEpoch;
  for (const { position } of batches(records)) {
    ensureValidBatch(records, position);
    const batchEpoch = header.partitionLeaderEpoch(records, position);
    const baseOffset = header.baseOffset(records, position);
    if (baseOffset < nextOffset || batchEpoch < leaderEpoch || batchEpoch > epoch) {
      throw new Error(
        `a batch at offset ${baseOffset} with epoch ${batchEpoch} cannot follow log end offset ` +
          `${nextOffset} with epoch ${leaderEpoch}`,
      );
    }
    nextOffset = header.nextOffset(records, position);
    leaderEpoch = batchEpoch;
  }
  if (nextOffset === fetchOffset) throw new Error('the response contains no complete batch');
}
