/** Gives every write a retriable error. A library hides a single one, so this shows what the service does when it gives up. */
import { type Experiment, ifWritesTopics, type Plan, type Round, roundsByTopic } from '../experiment.ts';
import { roundsByRecord } from '../single-writes.ts';
import type { Trial } from '../trial.ts';
import { allTopics, everyWrite, onTopics, sustain, topicDestination } from '../write-faults.ts';

/** Electing a new leader after a broker's crash can take this long, which outlasts the retries of many libraries. */
const COURSE = { durationMs: 20_000, isFixed: true, kill: 'if-overtaken' } as const;
const ERROR = 'NOT_ENOUGH_REPLICAS';

export const writeOutage: Experiment = {
  name: 'write-outage',
  occasion: 'when its writes keep failing',
  plan,
  mayStopService: true,
  diagnose: ({ usualRemedy }) => ({
    remedy: `${usualRemedy} If it has a dead-letter topic, name that with --dead-letter-topic.`,
  }),
};

function plan(trial: Trial): Plan {
  const round = (topic?: string): Round => {
    const [only, other] = topic === undefined ? trial.outputs.mainTopics : [topic];
    const effect = `${everyWrite(topic)} got ${ERROR}`;
    return {
      destination: only === undefined || other !== undefined ? undefined : topicDestination(trial, only, ERROR),
      async run() {
        const fault = await onTopics(trial, topic === undefined ? allTopics(trial) : [topic], { error: ERROR });
        return sustain(trial, fault, { ...COURSE, effect });
      },
    };
  };
  const rounds = [round(), ...roundsByTopic(trial, round), ...roundsByRecord(trial, { error: ERROR }, COURSE)];
  return ifWritesTopics(trial, { rounds });
}
