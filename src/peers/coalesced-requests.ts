import { microtask } from '../base/microtask.ts';

/**
 * Requests to other brokers that may carry many questions at once. Their answers wait for replicas, and a broker answers the requests of a connection one
 * after the other: so each broker is asked one request at a time, and what comes up meanwhile goes together in the next one. Where one gets
 * no answer, whatever waits behind it has waited long enough, too.
 */
export interface GatheredRequestsOptions<Question, Answer> {
  /** What answers name. Two questions about one subject go together only if they belong together, `unitOf` being the same object. */
  readonly subjectOf: (question: Question) => string | number;
  readonly unitOf: (question: Question) => object;
  /** Rejects where the broker does not answer. */
  readonly ask: (brokerId: number, questions: readonly Question[]) => Promise<(question: Question) => Answer>;
  readonly unanswered: (question: Question) => Answer;
}

interface Waiting<Question, Answer> {
  readonly question: Question;
  readonly resolve: (answer: Answer) => void;
}

export class GatheredRequests<Question, Answer> {
  readonly #options: GatheredRequestsOptions<Question, Answer>;
  /** For the next request to each broker; there is a list as long as one is under way or about to be. */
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
      // What else this turn of the event loop brings goes with it.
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
