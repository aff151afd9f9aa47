/** Notes which failure sends records to which topic, so that dead letters and retry topics get their own faults. */
import type { WrittenTopic } from './account.ts';
import type { Destination } from './destination.ts';
import type { Experiment, Round } from './experiment.ts';
import { roundsOfSideTopic } from './single-writes.ts';
import type { Trial } from './trial.ts';

interface Use {
  readonly topic: WrittenTopic;
  readonly experiment: Experiment;
  /** It is null if the topic got records in a round that failed no particular writes. */
  readonly cause: Destination | null;
}

export class SideTopics {
  readonly #trial: Trial;
  readonly #inputCounts = new Map<WrittenTopic, number>();
  /** By topic and cause. The service may handle the failure of each write in its own way. */
  readonly #uses = new Map<string, Use>();
  #isRunning = false;

  constructor(trial: Trial) {
    this.#trial = trial;
  }

  roundEnded(experiment: Experiment, { destination }: Round): void {
    const cause = destination ?? null;
    for (const topic of this.#trial.account.withRole('output', 'dead-letters', 'step')) {
      const hasGrown = topic.counts.size > (this.#inputCounts.get(topic) ?? 0);
      this.#inputCounts.set(topic, topic.counts.size);
      // The rounds of these topics must not give each other more and more causes.
      if (topic.isOrdinary || !hasGrown || (this.#isRunning && this.#hasCause(topic))) continue;
      this.#uses.set(`${topic.name} ${cause?.name} ${cause?.step?.name}`, { topic, experiment, cause });
    }
  }

  /** It also yields the rounds of the topics that these rounds reveal. */
  *rounds(): Generator<readonly [Experiment, Round]> {
    this.#isRunning = true;
    for (const { topic, experiment, cause } of this.#uses.values()) {
      if (cause === null && this.#hasCause(topic)) continue;
      // The same failure may have sent only those records there that were waiting in a step.
      const mayNeedStep = cause?.step === undefined && this.#usesOf(topic).some((use) => use.cause?.step !== undefined);
      const isOptional = cause === null || mayNeedStep;
      for (const round of roundsOfSideTopic(this.#trial, topic, cause)) yield [experiment, { isOptional, ...round }];
    }
  }

  #hasCause(topic: WrittenTopic): boolean {
    return this.#usesOf(topic).some(({ cause }) => cause !== null);
  }

  #usesOf(topic: WrittenTopic): Use[] {
    return [...this.#uses.values()].filter((use) => use.topic === topic);
  }
}
