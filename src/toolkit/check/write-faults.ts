/**
 * Holds or fails the service's writes, to Kafka or to a dependency, so that a promise can overtake them.
 *
 *     start the fault → its first hit → its duration, across restarts → kill, if that can show a loss → end the fault
 */
import { quoted } from '../../base/phrases.ts';
import type { FaultRule } from '../public/faults.ts';
import type { Dependency } from './dependency.ts';
import type { Destination, WriteFault } from './destination.ts';
import type { Outcome } from './experiment.ts';
import type { Progress } from './progress.ts';
import type { RequestFault, Target } from './traffic.ts';
import type { Trial } from './trial.ts';

interface TopicFault extends WriteFault {
  isHolding(): Promise<boolean>;
  /** Lets the writes pass that are held now. */
  release(): Promise<void>;
}

export interface Course {
  /** The start of a sentence, to which the duration is added. */
  readonly effect: string;
  readonly durationMs: number;
  /** The fault is not prolonged for a service that pauses between its attempts. */
  readonly isFixed?: boolean;
  /** If the service exits, the fault lasts until its next process has had the time to start and to commit. */
  readonly coversRestart?: boolean;
  /**
   * A kill before the promise would repair the loss of a service that drops a record and commits with its next success.
   * Only a hold, which the service cannot notice, therefore always ends with one.
   */
  readonly kill: 'always' | 'if-overtaken';
  readonly isOptional?: boolean;
}

/** This outlasts the usual few attempts of an error handler. */
export const REJECTION_MS = 15_000;
/** A service that pauses between its attempts gets longer, until it has made this many. */
const RETRIES = { durationMs: 30_000, hits: 25, pauseMs: 10_000 };
/** A promise can be this late on a busy machine. */
const MARGIN_MS = 3000;
const BATCH = 4;
/** The Java client and librdkafka do not retry this error. */
export const REJECTION = 'UNKNOWN_SERVER_ERROR';

/** With `disconnect`, the held writes are never applied. */
export const HOLD = { hold: true, disconnect: true } as const;

export const holdMs = ({ usualIntervalMs }: Trial): number => usualIntervalMs + MARGIN_MS;

export async function sustain(trial: Trial, fault: WriteFault, course: Course): Promise<Outcome> {
  const { service } = trial;
  const { exitCount } = service;
  const exits = () => service.exitCount - exitCount;
  const hasHit = async () => (await fault.hits()) > 0;

  try {
    // A service may exit when its connections are dropped, so that only its next process sends a request.
    const restartMs = course.coversRestart ? trial.startupMs : 0;
    const waitOptions = course.isOptional ? { timeoutMs: trial.stallMs + restartMs } : { extraMs: course.durationMs };
    if (!(await trial.until(hasHit, { ...waitOptions, expectsExits: true }))) {
      // A write may have been held since the last poll.
      if ((await fault.hits()) === 0) return { isMet: false, description: 'The service wrote nothing.' };
    }

    const startMs = trial.nowMs;
    const elapsedMs = () => trial.nowMs - startMs;
    const isInFirstRestart = () =>
      exits() > 0 && exits() <= trial.spec.instances && trial.nowMs < service.startedMs + restartMs + holdMs(trial);

    const mayProlong = course.kill === 'if-overtaken' && !course.isFixed && trial.feeder.redelivers;
    const last = { hits: 0, hitMs: 0, arrivedCount: 0, arrivedMs: 0 };
    let isRetrying = false;

    const isOver = async ({ isOvertaken, arrivedCount }: Progress): Promise<boolean> => {
      const [hits, nowMs] = [await fault.hits(), elapsedMs()];
      if (hits > last.hits) Object.assign(last, { hits, hitMs: nowMs });
      if (arrivedCount > last.arrivedCount) Object.assign(last, { arrivedCount, arrivedMs: nowMs });
      const isWaiting = mayProlong && !isOvertaken && exits() === 0;
      isRetrying = isWaiting && nowMs - last.hitMs < RETRIES.pauseMs && nowMs - last.arrivedMs > RETRIES.pauseMs;
      const limitMs = isRetrying && hits < RETRIES.hits ? RETRIES.durationMs : course.durationMs;
      if (course.coversRestart && !isOvertaken && isInFirstRestart()) return false;
      return nowMs > limitMs;
    };
    await trial.until(isOver, { timeoutMs: Infinity, expectsExits: true });

    const retriedMs = isRetrying ? elapsedMs() : undefined;
    const length = `for ${(elapsedMs() / 1000).toFixed(1)} s`;
    // The process might still retry the write of a promised input, and so hide the risk.
    if (course.kill === 'always' || trial.progress.isOvertaken) await trial.crash();
    return { isMet: true, description: `${course.effect} ${length}.`, retriedMs };
  } finally {
    await fault.end();
  }
}

export async function onTopics({ cluster }: Trial, topics: readonly string[], effect: FaultRule): Promise<TopicFault> {
  const { backend } = cluster;
  const rule = { api: 'Produce', times: 'always', ...effect } as const;
  const ids = await Promise.all(topics.map(async (topic) => (await backend('addFault', { ...rule, topic })).id));
  const faults = async () => (await backend('listFaults', {})).filter(({ id }) => ids.includes(id));
  return {
    hits: async () => Math.max(0, ...(await faults()).map(({ hits }) => hits)),
    isHolding: async () => (await faults()).some(({ held }) => held > 0),
    release: async () => {
      for (const id of ids) await backend('releaseFault', { id });
    },
    end: async () => {
      for (const id of ids) await backend('removeFault', { id });
    },
  };
}

/** The named topics, and the steps that every fault on the output also hits. */
export const allTopics = ({ spec, outputs }: Trial): string[] => [
  ...new Set([...spec.delivery.to, ...outputs.mainTopics]),
];

/** Names the writes to one topic, or to all. */
export const everyWrite = (topic?: string): string => `Every write${topic === undefined ? '' : ` to ${quoted(topic)}`}`;

/** Holds the writes to one output topic or to all, and kills the service. */
export async function holdOutput(trial: Trial, topic?: string): Promise<Outcome> {
  const fault = await onTopics(trial, topic === undefined ? allTopics(trial) : [topic], HOLD);
  const effect = `The service was killed after its output${topic === undefined ? '' : ` to ${quoted(topic)}`} had been held`;
  return sustain(trial, fault, { effect, durationMs: holdMs(trial), kill: 'always' });
}

export function topicDestination(
  trial: Trial,
  topic: string,
  error: FaultRule['error'] & string = REJECTION,
): Destination {
  return {
    name: quoted(topic),
    topic,
    fail: () => onTopics(trial, [topic], { error }),
    hold: () => onTopics(trial, [topic], HOLD),
  };
}

export function dependencyDestination(dependency: Dependency, target: Target): Destination {
  const inject = async (action: RequestFault['action']) =>
    onDependency(dependency, { ...target, action, lastSpared: 0 });
  return { name: dependency.name, fail: () => inject('reset'), hold: () => inject('hold') };
}

export function onDependency({ traffic, proxy }: Dependency, fault: RequestFault): WriteFault {
  traffic.setFault(fault);
  return {
    hits: async () => traffic.hits,
    end: async () => {
      if (fault.action === 'hold' && traffic.hits > 0) proxy.dropConnections();
      traffic.setFault(null);
    },
  };
}

/** Hits the requests for a new batch of inputs, whose numbers follow `lastSpared` and end with `lastOfBatch`. */
export async function injectIntoBatch(
  trial: Trial,
  dependency: Dependency,
  aim: Omit<RequestFault, 'lastSpared'>,
  course: Omit<Course, 'effect'>,
): Promise<Outcome & Record<'lastSpared' | 'lastOfBatch', number>> {
  const { feeder, numbers } = trial;
  // The first input of each partition passes, because a service may commit a whole batch after its first write.
  const lastSpared = numbers.peek(feeder.endOffsets.size);
  const fault = onDependency(dependency, { ...aim, lastSpared });
  await feeder.feed(BATCH);
  const batch = { lastSpared, lastOfBatch: numbers.last };
  const effect = `${requestsText(aim, dependency.name)} were ${aim.action === 'hold' ? 'held' : 'reset'}`;
  const outcome = await sustain(trial, fault, { ...course, effect });
  if (outcome.isMet) return { ...outcome, ...batch };
  return { isMet: false, description: `The service sent nothing to ${dependency.name}.`, ...batch };
}

function requestsText({ kind, skip }: Target, name: string): string {
  if (kind === 'commit') return `The requests to ${name} that follow a write, such as COMMIT,`;
  if (kind === 'after-login') return `The requests to ${name} that follow a login`;
  const later = skip === 0 ? '' : `, from the ${['second', 'third', 'fourth'][skip - 1]} on,`;
  if (kind === 'id') return `The requests to ${name} with an input's ID${later}`;
  return skip === 0
    ? `No ID was visible in its traffic, so all requests to ${name}`
    : `All requests to ${name}${later}`;
}
