import { microtask } from '../base/microtask.ts';

/**
 * Coalesces items into batched requests to other brokers. The responses wait for replication, and a broker processes a
 * connection's requests in order. So each broker has one request in flight, and items that arrive meanwhile go into the
 * next one. If a request gets no response, the items queued behind it fail too, because they have waited as long.
 */
export interface GatheredRequestsOptions<Question, Answer> {
  /** The key of an item in the response. Items with the same key share a request only if `unitOf` is the same too. */
  readonly subjectOf: (question: Question) => string | number;
  readonly unitOf: (question: Question) => object;
  /** Sends one request and returns a lookup of each item's result. Rejects if the broker does not respond. */
  readonly ask: (brokerId: number, questions: readonly Question[]) => Promise<(question: Question) => Answer>;
  readonly unanswered: (question: Question) => Answer;
}

interface Waiting<Question, Answer> {
  readonly question: Question;
  readonly resolve: (answer: Answer) => void;
}

export class GatheredRequests<Question, Answer> {
  readonly #options: GatheredRequestsOptions<Question, Answer>;
  /** The items for each broker's next request. An entry exists while a request is in flight or about to be sent. */
  readonly #waiting = new Map<number, Waiting<Question, Answer>[]>();

  constructor(options: GatheredRequestsOptions<Question, Answer>) {
    this.#options = options;
  }

  /** Never rejects. */
  ask(brokerId: number, question: Question): Promise<Answer> {
    return new Promise((resolve) => {
      const waiting = this.#waiting.get(brokerId);
      if (waiting !== undefined) {
        waiting.push({ question, resolve });
        return;
      }
      this.#waiting.set(brokerId, [{ question, resolve }]);
      // Defer the request so that other items from this event-loop iteration can join it.
      microtask(() => void this.#askAll(brokerId));
    });
  }

  async #askAll(brokerId: number): Promise<void> {
    const { ask, unanswered } = this.#options;
    for (;;) {
      const { now, later } = this.#nextOf(brokerId);
      if (now.length === 0) break;
      this.#waiting.set(brokerId, later);
      try {
        const questions = now.map(({ question }) => question);
        const answerTo = await ask(brokerId, questions);
        for (const { question, resolve } of now) resolve(answerTo(question));
      } catch {
        const behind = this.#waiting.get(brokerId) ?? [];
        this.#waiting.set(brokerId, []);
        for (const { question, resolve } of [...now, ...behind]) resolve(unanswered(question));
      }
    }
    this.#waiting.delete(brokerId);
  }

  #nextOf(brokerId: number): {
    readonly now: Waiting<Question, Answer>[];
    readonly later: Waiting<Question, Answer>[];
  } {
    const { subjectOf, unitOf } = this.#options;
    const unitBySubject = new Map<string | number, object>();
    const now: Waiting<Question, Answer>[] = [];
    const later: Waiting<Question, Answer>[] = [];
    for (const waiting of this.#waiting.get(brokerId) ?? []) {
      const subject = subjectOf(waiting.question);
      const unit = unitOf(waiting.question);
      const known = unitBySubject.get(subject) ?? unit;
      unitBySubject.set(subject, known);
      (known === unit ? now : later).push(waiting);
    }
    return { now, later };
  }
}
