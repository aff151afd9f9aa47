/** The history of the voter set and kraft.version. The newest entry applies even before it is committed. */
import type { Offset } from '../base/flavor.ts';
import type { QuorumChange } from './control-records.ts';
import type { ReplicaKey } from './raft-message.ts';
import type { VoterSet } from './voter-set.ts';

export interface QuorumAt {
  /** The offset of the control batch, or -1 for the bootstrap snapshot or the static configuration. */
  readonly offset: Offset;
  readonly voters: VoterSet;
  readonly kraftVersion: number;
}

export class QuorumHistory {
  /** The entries, from the oldest to the newest. The list is never empty. */
  #entries: QuorumAt[];

  constructor(first: QuorumAt) {
    this.#entries = [first];
  }

  get newest(): QuorumAt {
    return this.#entries.at(-1)!;
  }

  /** Returns the entry in effect after all records below `endOffset`. */
  before(endOffset: Offset): QuorumAt {
    return this.#entries.findLast(({ offset }) => offset < endOffset) ?? this.#entries[0]!;
  }

  /** Whether the replica is a voter, or could become one again if uncommitted records were truncated. */
  mayVote({ replicaId, directoryId }: ReplicaKey, highWatermark: Offset): boolean {
    const committed = this.#entries.indexOf(this.before(highWatermark));
    return this.#entries.slice(committed).some(({ voters }) => voters.has(replicaId, directoryId));
  }

  change(offset: Offset, { voters, kraftVersion }: QuorumChange): void {
    const { newest } = this;
    this.#entries.push({
      offset,
      voters: voters ?? newest.voters,
      kraftVersion: kraftVersion ?? newest.kraftVersion,
    });
  }

  truncateTo(endOffset: Offset): void {
    while (this.#entries.length > 1 && this.newest.offset >= endOffset) this.#entries.pop();
  }

  /** Discards the history, because a snapshot has replaced the log. */
  restart(first: QuorumAt): void {
    this.#entries = [first];
  }
}
