/** Gives every write an error that the Java client and librdkafka do not retry. At first, dead letters can still be written. */
import {
  type Experiment,
  ifWritesTopics,
  type Outcome,
  type Plan,
  type Round,
  roundsByInput,
  STORES_FAILURES,
} from '../experiment.ts';
import { roundsAfterStep, roundsByRecord } from '../single-writes.ts';
import type { Trial } from '../trial.ts';
import {
  dependencyDestination,
  everyWrite,
  onTopics,
  REJECTION,
  REJECTION_MS,
  sustain,
  topicDestination,
} from '../write-faults.ts';

const COURSE = { durationMs: REJECTION_MS, kill: 'if-overtaken' } as const;

export const writeRejected: Experiment = {
  name: 'write-rejected',
  occasion: 'when a write finally fails',
  plan,
  mayStopService: true,
  diagnose: ({ usualRemedy, remedyFor }) => ({
    remedy: `${usualRemedy} ${remedyFor('write-rejected')} ${STORES_FAILURES}`,
  }),
};

function plan(trial: Trial): Plan {
  // A service may store only the records whose write has failed.
  const parkedMs = trial.spec.timeoutMs / 2;
  const byTopic = trial.outputs.mainTopics.map((topic) => ({
    run: () => reject(trial, topic),
    destination: topicDestination(trial, topic),
  }));
  const rounds = [
    ...byTopic,
    ...roundsByRecord(trial, { error: REJECTION }, COURSE),
    ...roundsByInput(trial, { run: () => reject(trial) }),
    ...roundsAfterSteps(trial),
  ];
  return ifWritesTopics(trial, { rounds: rounds.map((round) => ({ ...round, parkedMs })) });
}

/** The steps that only a failure uses are not known yet. They follow at the end of the check. */
function roundsAfterSteps(trial: Trial): Round[] {
  const { account, dependencies, outputs } = trial;
  const destinations = [
    ...outputs.mainTopics.map((topic) => topicDestination(trial, topic)),
    ...dependencies.flatMap((each) =>
      each.traffic.targets.slice(0, 1).map((target) => dependencyDestination(each, target)),
    ),
  ];
  return account
    .withRole('step')
    .filter(({ isOrdinary }) => isOrdinary)
    .flatMap((step) =>
      destinations.filter(({ topic }) => topic !== step.name).flatMap((each) => roundsAfterStep(trial, step, each)),
    );
}

async function reject(trial: Trial, topic?: string): Promise<Outcome> {
  const fault = await onTopics(trial, topic === undefined ? trial.outputs.mainTopics : [topic], { error: REJECTION });
  const effect = `${everyWrite(topic)} got ${REJECTION}`;
  return sustain(trial, fault, { ...COURSE, effect });
}
