/** What an experiment declares. Each has one file in experiments/, and one line in experiment-list.ts. */
import { quoted } from '../../base/phrases.ts';
import type { Problem } from '../control-api/advice/remedies.ts';
import type { ChaosExperimentName } from '../public/chaos.ts';
import type { Destination } from './destination.ts';
import { hasArrived } from './progress.ts';
import type { Trial } from './trial.ts';
import type { ExperimentResult, Warning } from './verdict.ts';

export interface Experiment {
  readonly name: string;
  /** It completes the sentence "It loses records …". */
  readonly occasion: string;
  /** Returns null if the experiment does not apply. It is called when the earlier ones have run. */
  plan(trial: Trial): Plan | Promise<Plan>;
  /** A write fails for good, so a correct service may stop until it is restarted, or try again much later. */
  readonly mayStopService?: boolean;
  /** The fault only delays writes, so a record that is lost was promised too early. */
  readonly holdsWrites?: boolean;
  /** The experiment sends a record that may stop the service for good. */
  readonly obstacle?: { readonly record: string; readonly description: string; readonly remedy: Problem };
  /** Names the bug behind the loss of a committed input, where more is known than its occasion. */
  diagnose?(loss: Loss): Diagnosis;
}

/** An experiment has rounds, or the reason why it has none. */
export type Plan = Rounds | Omit<ExperimentResult, 'name'> | null;

export interface Rounds {
  /** A generator can choose a round by what the earlier ones have shown. */
  readonly rounds: Iterable<Round>;
  /** These run after all experiments, and only a loss in them fails the check. */
  readonly lastRounds?: readonly Round[];
  /** Throws Inconclusive if the rounds, which lost nothing, did not test the service's real work. */
  verify?(): void | Promise<void>;
}

/** One fault, which is judged before the next. */
export interface Round {
  run(chaosId: string): Promise<Outcome>;
  /** Chaos causes the fault. */
  readonly directed?: ChaosExperimentName;
  /** The round is a variation whose work the service need not have. */
  readonly isOptional?: boolean;
  /** The writes that the round fails. A topic that gets records meanwhile later gets its own faults while they fail again. */
  readonly destination?: Destination | undefined;
  /** It replaces the experiment's own. */
  readonly mayStopService?: boolean;
  /** How long a correct service may keep a record in a store of its own after the fault. */
  readonly parkedMs?: number;
  /** It replaces the experiment's own. */
  diagnose?(loss: Loss): Diagnosis;
}

export interface Outcome {
  readonly isMet: boolean;
  readonly description: string;
  /** It replaces a description that a violation would contradict. */
  readonly descriptionIfFailed?: string | undefined;
  /** What the round could not have shown. It is reported if every round of the experiment has one. */
  readonly caveat?: string | undefined;
  /** The duration of the fault, if the service was still retrying its write at the end. */
  readonly retriedMs?: number | undefined;
  readonly warning?: Warning | undefined;
}

export interface Loss {
  /** The remedy for a commit that comes before the output. */
  readonly usualRemedy: string;
  /** Returns a remedy for the service's client library. */
  remedyFor(problem: Problem): string;
}

export interface Diagnosis {
  /** A clause that begins with "it". */
  readonly observed?: string;
  readonly remedy?: string;
}

export const EARLY_COMMIT = 'it commits offsets before its output is acknowledged';
export const STORES_FAILURES = 'If it stores failed records to send them later, list those with --ids-command.';

export function oneRound(trial: Trial, run: (trial: Trial) => Promise<Outcome>): Rounds {
  return { rounds: [{ run: () => run(trial) }] };
}

/**
 * Returns a round for each ordinary output topic or step, if there are several. A fault on all of them stops the service at its
 * first write, which hides what it does about the others.
 */
export function roundsByTopic(trial: Trial, roundOf: (topic: string) => Round): Round[] {
  const { mainTopics } = trial.outputs;
  return mainTopics.length > 1 ? mainTopics.map(roundOf) : [];
}

/**
 * Repeats a round for each input topic, if there are several. Each may have its own handler, and the first one that stops
 * at the fault hides what the others do.
 */
export function roundsByInput(trial: Trial, round: Round): Round[] {
  const { feeder, spec } = trial;
  const runWith = async (topic: string, chaosId: string): Promise<Outcome> => {
    feeder.onlyTopic = topic;
    try {
      await trial.until(({ cases }) => cases.every((each) => each.input.topic === topic || hasArrived(each)));
      const outcome = await round.run(chaosId);
      return { ...outcome, description: `This was repeated with only the input of ${quoted(topic)}.` };
    } finally {
      feeder.onlyTopic = null;
    }
  };
  const topics = spec.delivery.from.length > 1 ? spec.delivery.from : [];
  // A handler need not use every output or dependency.
  return topics.map((topic) => ({ ...round, isOptional: true, run: (chaosId) => runWith(topic, chaosId) }));
}

/** Returns the plan of an experiment that hits the service's writes to Kafka. */
export function ifWritesTopics({ outputs }: Trial, plan: Rounds): Plan {
  if (outputs.mainTopics.length > 0) return plan;
  return { state: 'not-tried', description: 'The service has its output outside Kafka.' };
}
