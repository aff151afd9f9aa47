/** Checks that each committed voter set (KIP-853) differs from the previous one by at most one voter, so that their majorities overlap. */
import { readQuorumChange } from '../../src/raft/control-records.ts';
import type { Voter } from '../../src/raft/voter-set.ts';
import type { Record } from '../../src/wire/records/records.ts';

export class VoterWatch {
  readonly #violated: (text: string) => void;
  /** The latest voter set, or null while the voters are configured statically. */
  voters: ReadonlySet<string> | null = null;
  changeCount = 0;

  constructor(violated: (text: string) => void) {
    this.#violated = violated;
  }

  read(records: readonly Record[]): void {
    const { voters: changed } = readQuorumChange(records);
    if (changed === undefined) return;
    const voters = new Set(changed.voters.map(nameOf));
    const before = this.voters;
    this.voters = voters;
    if (before === null) return;
    const gone = [...before].filter((voter) => !voters.has(voter));
    const come = [...voters].filter((voter) => !before.has(voter));
    this.changeCount += gone.length + come.length;
    if (gone.length + come.length > 1) {
      this.#violated(`the voters ${gone.join(' and ')} leave and ${come.join(' and ')} join at once`);
    }
  }
}

export function nameOf({ voterId, directoryId }: Pick<Voter, 'voterId' | 'directoryId'>): string {
  return `${voterId} (${directoryId})`;
}
