/**
 * Turns a seed into faults. The schedule advances with the application's requests, because a fault that a timer fired
 * would usually miss the few milliseconds in which the application does its work.
 */
import { SeededRandom } from '../../../base/seeded-random.ts';
import type { ChaosIntensity, ChaosKind } from '../../public/chaos.ts';
import { allLanes, type Effect, type Lane } from './lanes.ts';

export interface Step extends Effect {
  /** After the lane's previous fault, the step waits for `pauseMs` and then lets `skip` requests through. */
  readonly pauseMs: number;
  readonly skip: number;
  /** The length of a delay or of throttling. */
  readonly durationMs: number;
  /** Chooses among several targets, such as brokers. */
  readonly choice: number;
}

export interface ScheduleSettings {
  readonly seed: number;
  readonly kinds: readonly ChaosKind[];
  readonly intensity: ChaosIntensity;
}

/** The mean values of a step. */
const PACES: Readonly<Record<ChaosIntensity, Pick<Step, 'pauseMs' | 'durationMs'>>> = {
  gentle: { pauseMs: 240_000, durationMs: 500 },
  normal: { pauseMs: 400, durationMs: 100 },
  harsh: { pauseMs: 100, durationMs: 500 },
};
const SKIP_MAX = 3;
/** While the application works, background faults slow down, so that they do not use up the count that a test waits for. */
const BUSY_PAUSE_FACTOR = 8;
const BUSY_MS = 1500;
const SEED_LIMIT = 2 ** 31;

/** The endless sequence of one lane. Each pass has every effect once, in a new order. */
function* stepsOf(lane: Lane, random: SeededRandom, intensity: ChaosIntensity): Generator<Step, never> {
  const around = (mean: number): number => Math.round(mean / 2) + random.below(Math.round(mean));
  const { pauseMs, durationMs } = PACES[intensity];
  const hurries = intensity !== 'gentle' && lane.isBackground !== true && lane.effects[0]?.kind !== 'crash';
  for (let isFirstPass = true; ; isFirstPass = false) {
    const effects = [...lane.effects];
    random.shuffle(effects);
    for (const effect of effects) {
      yield {
        ...effect,
        pauseMs: hurries && isFirstPass ? 0 : around(pauseMs * lane.pauseFactor),
        // A request gets through between two faults, so a client with a few retries makes progress. Heartbeats are too rare.
        skip: lane.apis.includes('Heartbeat') ? 0 : 1 + random.below(lane.isBackground ? 1 : SKIP_MAX),
        durationMs: around(durationMs),
        choice: random.below(SEED_LIMIT),
      };
    }
  }
}

class LaneCursor {
  readonly lane: Lane;
  readonly #steps: Generator<Step, never>;
  #opening: Step[] = [];
  #next: Step;
  #sinceMs: number;
  #skipped = 0;

  constructor(lane: Lane, steps: Generator<Step, never>, nowMs: number) {
    this.lane = lane;
    this.#steps = steps;
    this.#next = steps.next().value;
    this.#sinceMs = nowMs;
    this.open();
  }

  open(): void {
    this.#opening = (this.lane.opening ?? []).map((effect) => ({
      ...effect,
      pauseMs: 0,
      skip: 0,
      durationMs: 0,
      choice: 0,
    }));
  }

  take(nowMs: number, pauseFactor: number): Step | null {
    let step = this.#opening.shift();
    if (step === undefined) {
      step = this.#next;
      if (nowMs - this.#sinceMs < step.pauseMs * pauseFactor || this.#skipped++ < step.skip) return null;
      this.#next = this.#steps.next().value;
    }
    this.#sinceMs = nowMs;
    this.#skipped = 0;
    return step;
  }
}

export class Schedule {
  readonly #cursors: LaneCursor[];
  #busyUntilMs: number;

  constructor({ seed, kinds, intensity }: ScheduleSettings, nowMs: number) {
    const seeds = new SeededRandom(seed);
    const allowed = (effects: readonly Effect[] = []): Effect[] => effects.filter(({ kind }) => kinds.includes(kind));
    this.#busyUntilMs = nowMs + BUSY_MS;
    this.#cursors = allLanes().flatMap((whole) => {
      // Every lane draws its seed, even an unused one, so that excluding a kind does not change the other lanes' steps.
      const random = new SeededRandom(seeds.below(SEED_LIMIT));
      const lane = {
        ...whole,
        effects: allowed(whole.effects),
        opening: intensity === 'gentle' ? [] : allowed(whole.opening),
      };
      return lane.effects.length === 0 ? [] : new LaneCursor(lane, stepsOf(lane, random, intensity), nowMs);
    });
  }

  /** Returns the fault for a request, if one is due. A request that is no work, such as a repeated commit, gets no crash. */
  take(api: string, isWork: boolean, nowMs: number): Step | null {
    if (isWork) this.#busyUntilMs = nowMs + BUSY_MS;
    for (const cursor of this.#cursors) {
      const { apis, effects, isBackground } = cursor.lane;
      if (!apis.includes(api) || (!isWork && effects[0]?.kind === 'crash')) continue;
      const step = cursor.take(nowMs, isBackground && nowMs < this.#busyUntilMs ? BUSY_PAUSE_FACTOR : 1);
      if (step !== null) return step;
    }
    return null;
  }

  /** A crash before a commit makes the application repeat its work, which would repair what the opening faults broke. */
  restarted(repeatsWork: boolean, nowMs: number): void {
    this.#busyUntilMs = nowMs + 2 * BUSY_MS;
    if (!repeatsWork) return;
    for (const cursor of this.#cursors) if (cursor.lane.apis.includes('Produce')) cursor.open();
  }
}
