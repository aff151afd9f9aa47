/**
 * The rounds for the writes that an ordinary fault does not reach, because the service stops at an earlier one: the later
 * records of an input, a write that only a failure causes, and the writes for a record that comes back from a step.
 */
import { quoted } from '../../base/phrases.ts';
import type { FaultRule } from '../public/faults.ts';
import type { WrittenTopic } from './account.ts';
import type { Destination, WriteFault } from './destination.ts';
import { type Diagnosis, type Outcome, type Round, roundsByTopic } from './experiment.ts';
import { hasArrived } from './progress.ts';
import type { Trial } from './trial.ts';
import {
  type Course,
  HOLD,
  holdMs,
  holdOutput,
  onTopics,
  REJECTION,
  REJECTION_MS,
  sustain,
  topicDestination,
} from './write-faults.ts';

const RECORDS_MAX = 4;
/** With routes, an input that takes a step need not go to the destination that is being tried. */
const ATTEMPTS_MAX = 12;
/** A record that has waited longer in a step was blocked by a fault. */
const COMMIT_MS_MAX = 35_000;
const UNAIMED: Outcome = { isMet: false, description: 'No single write could be aimed at.' };

/** A fault for one write. */
interface Aim {
  readonly place: string;
  inject(): Promise<WriteFault>;
}

/** Returns the rounds that hold the writes to each topic alone, and each later record of an input. */
export function singleHolds(trial: Trial): Round[] {
  return [
    ...roundsByTopic(trial, (topic) => ({ run: () => holdOutput(trial, topic) })),
    ...roundsByRecord(trial, HOLD, { durationMs: holdMs(trial), kill: 'always' }),
  ];
}

/** Returns a round for each record that an input has in one topic, if it has several. */
export function roundsByRecord(trial: Trial, rule: FaultRule, course: Omit<Course, 'effect'>): Round[] {
  return trial.outputs.mainTopics
    .flatMap((topic) => aimsByRecord(trial, topic, rule))
    .map(({ place, inject }) => {
      const effect = rule.hold
        ? `The service was killed after ${place} had been held`
        : `Only ${place} got ${rule.error}`;
      const run = async () => sustain(trial, await inject(), { ...course, effect, isOptional: true });
      return aimed(trial, { isOptional: true, run: async () => (await trial.oneByOne(run)) ?? UNAIMED });
    });
}

function aimsByRecord(trial: Trial, topic: string, rule: FaultRule): Aim[] {
  const count = Math.min(trial.outputs.expectation.countsIn(topic).at(-1) ?? 1, RECORDS_MAX);
  const skips = count > 1 ? [...Array(count).keys()] : [];
  // Holding the first record holds them all. An error for an earlier record must spare the last, where the service would stop.
  return skips.slice(rule.hold ? 1 : 0).map((skip) => ({
    place: `record ${skip + 1} of an input in ${quoted(topic)}`,
    inject: () => onTopics(trial, [topic], { ...rule, skip, times: rule.hold || skip === count - 1 ? 'always' : 1 }),
  }));
}

/** Returns the rounds for a topic that gets records when `cause` fails, or only rarely if that is null. */
export function roundsOfSideTopic(trial: Trial, topic: WrittenTopic, cause: Destination | null): Round[] {
  const own = topicDestination(trial, topic.name);
  const isStep = trial.account.roleOf(topic) === 'step';
  const occasion = cause === null ? 'Its' : `While ${cause.name} failed, its`;
  const record = isStep || cause === null ? `its write to ${own.name}` : 'the write of a dead letter';
  const withCause = (inject: Aim['inject']): Aim['inject'] =>
    cause === null ? inject : async () => together(await cause.fail(), await inject());
  const round = (inject: Aim['inject'], course: Course, observed: string): Round => ({
    mayStopService: true,
    parkedMs: trial.spec.timeoutMs / 2,
    async run() {
      const outcome = await (cause?.step === undefined
        ? sustain(trial, await withCause(inject)(), { ...course, isOptional: cause === null })
        : afterStep(trial, { step: cause.step, destination: cause, inject: withCause(inject) }, course));
      topic.isTested ||= outcome.isMet;
      return outcome;
    },
    diagnose: (): Diagnosis => ({
      observed,
      remedy: `Wait until Kafka has acknowledged the record in ${own.name}. If that write fails, retry it or exit without committing.`,
    }),
  });

  const held = {
    effect: `${occasion} writes to ${own.name} were held`,
    durationMs: holdMs(trial),
    kill: 'always',
  } as const;
  const rejected = {
    effect: `${occasion} writes to ${own.name} were rejected`,
    durationMs: REJECTION_MS,
    kill: 'if-overtaken',
  } as const;
  const both = { ...own, fail: withCause(own.fail), step: cause?.step };
  return [
    aimed(trial, round(own.hold, held, `it commits offsets before ${record} is acknowledged`)),
    aimed(trial, { ...round(own.fail, rejected, `it goes on after ${record} has failed`), destination: both }),
    ...(isStep && cause !== null ? roundsAfterStep(trial, topic, cause) : []),
  ];
}

/** Returns the rounds that hit the writes to `destination` for a record that the service reads from a step. */
export function roundsAfterStep(trial: Trial, step: WrittenTopic, destination: Destination): Round[] {
  const { name, topic } = destination;
  const aimsOf = (inject: Aim['inject'], rule: FaultRule): Aim[] => [
    { place: `the write to ${name}`, inject },
    ...(topic === undefined ? [] : aimsByRecord(trial, topic, rule)),
  ];
  const round = ({ place, inject }: Aim, isHold: boolean): Round => ({
    isOptional: true,
    mayStopService: true,
    parkedMs: trial.spec.timeoutMs / 2,
    destination: isHold ? undefined : { ...destination, step: step.isOrdinary ? step : destination.step },
    run() {
      const subject = `For a record from ${quoted(step.name)}, ${place}`;
      // The step has a commit interval of its own.
      const durationMs = holdMs(trial) + Math.min(step.parkedMs, COMMIT_MS_MAX);
      const course: Course = isHold
        ? { effect: `${subject} was held`, durationMs, kill: 'always' }
        : { effect: `${subject} failed`, durationMs: REJECTION_MS, kill: 'if-overtaken' };
      return afterStep(trial, { step, destination, inject }, course);
    },
    diagnose: ({ usualRemedy }) => ({
      observed: `it commits a record of ${quoted(step.name)} whose write to ${name} has not succeeded`,
      remedy: usualRemedy,
    }),
  });
  const holds = aimsOf(destination.hold, HOLD);
  // Later inputs can pass one held write, even if the service retries without a delay.
  if (topic !== undefined && trial.spec.delivery.ordered)
    holds.push({ place: `one write to ${name}`, inject: () => onTopics(trial, [topic], { ...HOLD, times: 1 }) });
  return [
    ...holds.map((aim) => round(aim, true)),
    ...aimsOf(destination.fail, { error: REJECTION }).map((aim) => round(aim, false)),
  ].map((each) => aimed(trial, each));
}

/** Stops one input at its write to the step, so that the fault is in place when the service reads it from there. */
async function afterStep(
  trial: Trial,
  { step, destination, inject }: { step: WrittenTopic; destination: Destination; inject: Aim['inject'] },
  course: Course,
): Promise<Outcome> {
  const outcome = await trial.oneByOne(async () => {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const gate = await onTopics(trial, [step.name], { hold: true });
      const cause = step.isOrdinary ? null : await destination.fail();
      const isStopped = await trial.until(gate.isHolding).finally(cause?.end);
      const fault = await inject().finally(gate.end);
      const hasEnded =
        isStopped && (await trial.until(async ({ cases }) => (await fault.hits()) > 0 || cases.every(hasArrived)));
      if ((await fault.hits()) > 0) {
        trial.feeder.isSingle = trial.spec.delivery.ordered !== true;
        return sustain(trial, fault, course);
      }
      await fault.end();
      if (!hasEnded) break;
      trial.aimedRoundCount++;
    }
    return null;
  });
  return outcome ?? UNAIMED;
}

function together(cause: WriteFault, fault: WriteFault): WriteFault {
  return { hits: fault.hits, end: () => fault.end().finally(cause.end) };
}

function aimed(trial: Trial, round: Round): Round {
  return {
    ...round,
    run(chaosId) {
      trial.aimedRoundCount++;
      return round.run(chaosId);
    },
  };
}
