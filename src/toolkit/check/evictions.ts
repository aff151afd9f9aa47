/** Counts the members that a running service has lost since its last commit. */
import type { Progress } from './progress.ts';

/** A fault can cause one eviction and its backlog another, from which a service may still recover. */
const ROUNDS_MAX = 3;

export class Evictions {
  #sinceCommit = 0;
  #withoutFault = 0;
  #membersMax = 1;
  #members: readonly string[] = [];
  /** These may belong to a process that has ended. */
  #ignored: readonly string[] = [];
  #endCount = 0;
  #committed = 0;

  get count(): number {
    return this.#sinceCommit;
  }

  /** Whether each member has been lost again and again, with neither a commit nor a fault in between. */
  get isLoop(): boolean {
    return this.#withoutFault >= ROUNDS_MAX * this.#membersMax;
  }

  saw({ memberIds, committed }: Progress, { endCount, hasFault }: { endCount: number; hasFault: boolean }): void {
    if (endCount > this.#endCount) this.#ignored = [...this.#members, ...memberIds];
    const lost = this.#members.filter((id) => !memberIds.includes(id) && !this.#ignored.includes(id)).length;
    const sum = [...committed.values()].reduce((total, offset) => total + offset, 0);
    const hasCommitted = sum > this.#committed;
    this.#sinceCommit = hasCommitted ? 0 : this.#sinceCommit + lost;
    this.#withoutFault = hasCommitted || hasFault ? 0 : this.#withoutFault + lost;
    this.#membersMax = Math.max(this.#membersMax, memberIds.length);
    this.#members = memberIds;
    this.#endCount = endCount;
    this.#committed = Math.max(this.#committed, sum);
  }
}
