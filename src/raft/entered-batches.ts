/**
 * Tracks the batches in the log. Each batch that is loaded, fetched or appended is queued for delivery to the listener.
 * Voter changes take effect immediately, even before they are committed (KIP-853), and are reverted if the log is
 * truncated.
 */

import { assert } from '../base/assert.ts';
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import { clampLong } from '../base/long.ts';
import * as header from '../wire/records/record-batch.ts';
import { batches, ensureValidBatch, readRecords } from '../wire/records/records.ts';
import type { CommitDelivery } from './commit-delivery.ts';
import { type QuorumChange, readQuorumChange } from './control-records.ts';
import { READ_BYTES_MAX } from './fetch-service.ts';
import { type QuorumAt, QuorumHistory } from './quorum-history.ts';
import type { QuorumLog } from './quorum-log.ts';
import type { ReplicaKey } from './raft-message.ts';
import type { VoterSet } from './voter-set.ts';

export interface BatchOrigin {
  readonly leaderEpoch: LeaderEpoch;
  readonly nowMs: number;
}

export class EnteredBatches {
  readonly #delivery: CommitDelivery;
  readonly #votersChanged: (voters: VoterSet) => void;
  readonly #quorumHistory: QuorumHistory;

  /** `quorum` holds the voters and kraft.version that are in effect before the first batch. */
  constructor(options: {
    readonly quorum: QuorumAt;
    readonly delivery: CommitDelivery;
    readonly votersChanged: (voters: VoterSet) => void;
  }) {
    this.#quorumHistory = new QuorumHistory(options.quorum);
    this.#delivery = options.delivery;
    this.#votersChanged = options.votersChanged;
  }

  /** The voters and kraft.version after the newest batch. */
  get quorum(): QuorumAt {
    return this.#quorumHistory.newest;
  }

  /** Returns the voters and kraft.version after all batches below `endOffset`. */
  quorumBefore(endOffset: Offset): QuorumAt {
    return this.#quorumHistory.before(endOffset);
  }

  /** See `QuorumHistory.mayVote`. */
  mayVote(replica: ReplicaKey, highWatermark: Offset): boolean {
    return this.#quorumHistory.mayVote(replica, highWatermark);
  }

  /** Loads the batches from offset `from` onwards. `from` is the end offset of the loaded snapshot, if there is one. */
  async load(log: QuorumLog, from: Offset): Promise<void> {
    let offset = from;
    while (offset < log.endOffset) {
      const records = await log.read(offset, READ_BYTES_MAX);
      let next = offset;
      for (const { position, sizeInBytes } of batches(records)) {
        const batch = records.subarray(position, position + sizeInBytes);
        next = header.nextOffset(batch, 0);
        // The first batch may begin before the snapshot's end offset, so skip what the snapshot already covers.
        if (next <= offset) continue;
        ensureValidBatch(batch, 0);
        this.enter(batch);
      }
      assert(next > offset, `found no batch at offset ${offset}, although the log end offset is ${log.endOffset}`);
      offset = next;
    }
  }

  /** Adds a batch that was loaded or fetched. It must have passed `ensureValidBatch`. */
  enter(batch: Buffer): void {
    const records = readRecords(batch);
    const isControl = header.isControl(header.attributes(batch, 0));
    const change = isControl ? readQuorumChange(records) : {};
    const data = isControl ? [] : records.flatMap(({ value }) => (value === null ? [] : [value]));
    const origin = {
      leaderEpoch: header.partitionLeaderEpoch(batch, 0),
      nowMs: clampLong(header.maxTimestamp(batch, 0)),
    };
    this.#entered(batch, { origin, change, data });
  }

  /** Adds a control batch that this replica wrote as the leader. */
  enterControl(batch: Buffer, origin: BatchOrigin, change: QuorumChange): void {
    this.#entered(batch, { origin, change, data: [] });
  }

  #entered(
    batch: Buffer,
    facts: { readonly origin: BatchOrigin; readonly change: QuorumChange; readonly data: readonly Buffer[] },
  ): void {
    const { origin, change, data } = facts;
    const baseOffset = header.baseOffset(batch, 0);
    const { voters, kraftVersion } = change;
    if (voters !== undefined || kraftVersion !== undefined) {
      this.#quorumHistory.change(baseOffset, change);
      this.#votersChanged(this.quorum.voters);
    }
    this.#delivery.appended({
      baseOffset,
      lastOffset: header.lastOffset(batch, 0),
      leaderEpoch: origin.leaderEpoch,
      appendTimestampMs: origin.nowMs,
      records: data,
      ...(kraftVersion === undefined ? {} : { kraftVersion }),
    });
  }

  truncateTo(endOffset: Offset): void {
    this.#delivery.truncateTo(endOffset);
    this.#quorumHistory.truncateTo(endOffset);
    this.#votersChanged(this.quorum.voters);
  }

  /** Discards all state, because a snapshot has replaced the log. */
  restart(quorum: QuorumAt): void {
    this.#delivery.clear();
    this.#quorumHistory.restart(quorum);
    this.#votersChanged(quorum.voters);
  }
}
