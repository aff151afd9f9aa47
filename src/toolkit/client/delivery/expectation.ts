/**
 * Decides whether an input has arrived, for `ottla check` and for `verifyDelivery`.
 *
 * A pattern is what the outputs hold of an input if nothing fails, such as one record in `paid` and one in `audit`. A
 * service that routes its inputs has several. An input is missing if it has only a part of a pattern, and nothing else.
 */

/** How many records of an input each output has. It lists no output that has none. */
export type Copies = ReadonlyMap<string, number>;

export interface Arrival {
  /** How often the input has arrived. The records of one pattern count once. */
  readonly times: number;
  /** Whether all its records belong to one pattern, so that none is a dead letter. */
  readonly isOrdinary: boolean;
}

const wordsOf = (topic: string): string => topic.replace(/([a-z])([A-Z])/g, '$1 $2').replace(/[^a-z]/gi, ' ');

/** Whether the name can mean nothing else, unlike `payment-failed`. */
export const saysDeadLetters = (topic: string): boolean => /dl[qt]\b|\bdead(letter\w*)?\b/i.test(wordsOf(topic));

export function isDeadLetterName(topic: string): boolean {
  const words = wordsOf(topic);
  const saysFailure = /\b(errors?|failed|failures?|invalid|rejected|poison|parking\w*|quarantine)\b/i.test(words);
  return saysDeadLetters(topic) || (saysFailure && !/retr(y|ies)/i.test(words));
}

export const sizeOf = (copies: Copies): number => [...copies.values()].reduce((sum, count) => sum + count, 0);

function covers(copies: Copies, pattern: Copies): boolean {
  for (const [name, count] of pattern) if ((copies.get(name) ?? 0) < count) return false;
  return true;
}

function staysWithin(copies: Copies, pattern: Copies): boolean {
  for (const name of copies.keys()) if (!pattern.has(name)) return false;
  return true;
}

export class Expectation {
  /** The largest comes first. */
  readonly patterns: readonly Copies[];
  /** Most inputs share their `Copies` with others. */
  readonly #arrivals = new WeakMap<Copies, Arrival>();

  /** Without patterns, any record of an input is its arrival. */
  constructor(seen: Iterable<Copies>) {
    const distinct = new Map(Array.from(seen, (copies) => [JSON.stringify([...copies].sort()), copies]));
    this.patterns = [...distinct.values()].filter(({ size }) => size > 0).sort((a, b) => sizeOf(b) - sizeOf(a));
  }

  arrivalOf(copies: Copies): Arrival {
    return this.#arrivals.getOrInsertComputed(copies, () => this.#judge(copies));
  }

  #judge(copies: Copies): Arrival {
    const isPart = this.patterns.some((pattern) => staysWithin(copies, pattern));
    const met = this.patterns.find((pattern) => covers(copies, pattern));
    if (met === undefined)
      return { times: isPart ? 0 : Math.max(0, ...copies.values()), isOrdinary: this.patterns.length === 0 };

    let [times, others] = [1, 0];
    for (const [name, count] of copies) {
      const usual = met.get(name);
      if (usual === undefined) others += count;
      else if (count > usual && !this.#varies(name)) times = Math.max(times, Math.ceil(count / usual));
    }
    return { times: times + others, isOrdinary: isPart };
  }

  /** Returns the outputs that lack a record of a missing input. */
  lacking(copies: Copies): string[] {
    const possible = this.patterns.filter((pattern) => staysWithin(copies, pattern)).flatMap((pattern) => [...pattern]);
    return [...new Set(possible.flatMap(([name, count]) => ((copies.get(name) ?? 0) < count ? name : [])))];
  }

  /** Returns the outputs in which a loss would go unnoticed, because it turns one pattern into another. */
  optional(): string[] {
    const names = this.patterns.flatMap((larger) =>
      this.patterns
        .filter((smaller) => covers(larger, smaller))
        .flatMap((smaller) => [...larger].flatMap(([name, count]) => (smaller.get(name) === count ? [] : name))),
    );
    return [...new Set(names)];
  }

  /** The numbers of records that an output has of an input, in ascending order. */
  countsIn(name: string): number[] {
    return [...new Set(this.patterns.flatMap((pattern) => pattern.get(name) ?? []))].sort((a, b) => a - b);
  }

  #varies(name: string): boolean {
    return this.countsIn(name).length > 1;
  }
}
