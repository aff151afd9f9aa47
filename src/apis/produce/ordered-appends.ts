/**
 * Appends the entries of a Produce request in order, and yields when the time budget is spent or an entry is deferred.
 *
 * Several batches are time-sliced even if they are small, because the size of a batch does not predict how long its
 * append takes. A batch may decompress to a thousand times its size. It may also start a new leader epoch, which
 * requires writing files.
 */
import { runTimeSliced, type SliceBudget, type Steps } from '../../base/steps.ts';
import type { AppendEntry, Deferral, EntryResult } from '../../replication/append-records.ts';
import { runLargeBatch } from '../../wire/records/large-batch-queue.ts';
import type { RequestContext } from '../handler.ts';

/** The results of appending some entries, in the order of the entries. */
export type Appended = EntryResult[] | Promise<EntryResult[]>;

type AppendSome = (entries: Iterable<AppendEntry>, onDeferred: (deferral: Deferral) => void) => Appended;

const NO_LONGER_LEADER: AppendEntry['rejection'] = {
  error: 'NOT_LEADER_OR_FOLLOWER',
  message: 'The broker stopped leading the partition while it validated the batch.',
};

export class OrderedAppends {
  #entries: readonly AppendEntry[];
  readonly #appendSome: AppendSome;
  readonly #timeBudget: SliceBudget;
  readonly #usage: RequestContext['usage'];
  #appended: Appended[] = [];
  /** The index of the first entry that has not been appended. */
  #next = 0;
  /** What that entry waits for, if it is deferred. */
  #deferral: Deferral | null = null;
  readonly #onDeferred = (deferral: Deferral): void => {
    this.#deferral = deferral;
    this.#next--;
  };

  constructor(
    entries: readonly AppendEntry[],
    appendSome: AppendSome,
    timeBudget: SliceBudget,
    usage: RequestContext['usage'],
  ) {
    this.#entries = entries;
    this.#appendSome = appendSome;
    this.#timeBudget = timeBudget;
    this.#usage = usage;
  }

  /** Returns, or resolves, when every entry has been appended or rejected. The results may still be pending. */
  run(): Appended[] | Promise<Appended[]> {
    if (this.#entries.length > 1) {
      const slices = this.#runSlices();
      if (slices instanceof Promise) return slices.then(() => this.#finish());
    } else {
      this.#next = this.#entries.length;
      this.#appended = [this.#appendSome(this.#entries, this.#onDeferred)];
    }
    return this.#deferral === null ? this.#appended : this.#finish();
  }

  async #finish(): Promise<Appended[]> {
    const entries = [...this.#entries];
    this.#entries = entries;
    for (let deferral = this.#deferral; deferral !== null; deferral = this.#deferral) {
      this.#deferral = null;
      entries[this.#next] = await this.#prepared(entries[this.#next]!, deferral);
      await this.#runSlices();
    }
    return this.#appended;
  }

  async #prepared(entry: AppendEntry, deferral: Deferral): Promise<AppendEntry> {
    if ('search' in deferral) return { ...entry, rejection: (await deferral.search) ?? undefined };
    const validated = await runLargeBatch(
      this.#usage.charged(deferral.validation),
      this.#timeBudget,
      deferral.isWanted,
    );
    return validated === null ? { ...entry, rejection: NO_LONGER_LEADER } : { ...entry, validated };
  }

  #runSlices(): void | Promise<void> {
    return runTimeSliced(this.#usage.charged(this.#slices()), this.#timeBudget);
  }

  /** Appends up to the next deferred entry. */
  *#slices(): Steps<void> {
    for (;;) {
      this.#appended.push(this.#appendSome(this.#untilSpent(), this.#onDeferred));
      if (this.#deferral !== null || this.#next === this.#entries.length) return;
      yield;
    }
  }

  *#untilSpent(): Generator<AppendEntry> {
    do yield this.#entries[this.#next++]!;
    while (this.#next < this.#entries.length && !this.#timeBudget.isSpent());
  }
}
