/**
 * Lets requests gather while all cores have work. A broker that is woken for each of them takes a core from a client each time, finds the
 * caches full of that client's data, and serves one or two requests: twice the processor time for each. So it sleeps a moment,
 * and then serves what has come meanwhile. That pays where more come without an answer:
 *
 *   a crowd    dozens of clients, thousands of requests a second. Producers are served in rounds, a quarter of the crowd in each, so that
 *              the others keep the cores busy meanwhile: all are read, then all appended, then written, then answered
 *   a stream   of a producer that sends ahead of its answers; the sleep is as long as two more requests take to come
 *
 * Nobody waits for it where a core is idle, where a few clients each wait for their answers, or where turns are full anyway. Beside a
 * crowd or a stream, the request of anybody else may meet a sleep.
 */
import type { Clock } from '../base/clock.ts';
import { together } from '../base/together.ts';
import type { Dispatch, Gather } from './connection.ts';

export interface Machine {
  /** Whether all cores had work since the last call. */
  isBusy(): boolean;
  /** The thread sleeps. */
  sleep(ms: number): void;
}

export interface RequestGatheringOptions {
  readonly machine: Machine;
  readonly clock: Clock;
  /** Runs the action at the end of this turn of the event loop. */
  readonly nextTurn: (action: () => void) => void;
}

/** Between two looks at the traffic. */
const LOOK_MS = 250;
/** While nothing gathers, or a burst would be over before it is noticed. */
const EARLY_LOOK_MS = 25;
/** In a row, that find a core idle. The first tells little: it is of all the time since the last burst. */
const EARLY_LOOKS_MAX = 4;
/** A turn with as many requests, or bytes, has been worth its wake-up. */
const TURN_REQUESTS = 16;
const TURN_BYTES = 60_000;
/** In the time between two looks. */
const CROWD_CLIENTS_MIN = 32;
const CROWD_REQUESTS_PER_MS_MIN = 2;
const CROWD_CLIENTS_COUNTED = 256;
const CROWD_SHARE_OF_ROUND = 0.25;
const CROWD_SLEEP_MS_MAX = 1;
/** In a row, with less than half of what a sleep should bring: the crowd has left, and who stays need not wait for it. */
const THIN_ROUNDS_MAX = 4;
/** Of one client in a row, in one turn: it has room for two more while the broker sleeps. Producers have five under way at most. */
const STREAM_DEPTH_MIN = 3;
const STREAM_REQUESTS_PER_MS_MIN = 0.5;
const STREAM_SLEEP_MS_MAX = 0.5;
const STREAM_SLEEP_REQUESTS = 2;
/** By each request that comes right behind another. So sleeps that gather nothing soon end, as for who sends a burst now and then. */
const SLEEPS_EARNED = 3;
const SLEEPS_EARNED_MAX = 32;

/** What came between two looks. */
class Traffic {
  #requests = 0;
  /** Times that a client came with Produce, of which alone rounds consist. */
  producers = 0;
  readonly #clients = new Map<object, { requests: number; depth: number }>();

  /** `placeInRow`: 1 unless it came right behind others of this client. */
  add(client: object, placeInRow: number): void {
    this.#requests++;
    const sent = this.#clients.get(client);
    if (sent === undefined) {
      if (this.#clients.size < CROWD_CLIENTS_COUNTED) this.#clients.set(client, { requests: 1, depth: 1 });
      return;
    }
    sent.requests++;
    sent.depth = Math.max(sent.depth, placeInRow);
  }

  plan(elapsedMs: number): Plan {
    const requestsPerMs = this.#requests / elapsedMs;
    if (this.#clients.size >= CROWD_CLIENTS_MIN && requestsPerMs >= CROWD_REQUESTS_PER_MS_MIN) {
      const roundMs = (this.#clients.size * CROWD_SHARE_OF_ROUND) / requestsPerMs;
      const producersOfSleep = (this.producers / elapsedMs) * Math.min(roundMs, CROWD_SLEEP_MS_MAX);
      return { kind: 'crowd', roundMs, roundClientsMin: producersOfSleep / 2 };
    }
    const streams = new Set<object>();
    for (const [client, { requests, depth }] of this.#clients) {
      if (depth >= STREAM_DEPTH_MIN && requests >= elapsedMs * STREAM_REQUESTS_PER_MS_MIN) streams.add(client);
    }
    if (streams.size === 0) return { kind: 'none' };
    return { kind: 'streams', streams, sleepMs: Math.min(STREAM_SLEEP_REQUESTS / requestsPerMs, STREAM_SLEEP_MS_MAX) };
  }
}

/** Until the next look. */
type Plan =
  | { readonly kind: 'none' }
  | { readonly kind: 'crowd'; readonly roundMs: number; readonly roundClientsMin: number }
  | { readonly kind: 'streams'; readonly streams: ReadonlySet<object>; readonly sleepMs: number };

export class RequestGathering {
  readonly #options: RequestGatheringOptions;
  #traffic = new Traffic();
  #plan: Plan = { kind: 'none' };
  #lookedMs = 0;
  #looksAtIdleCore = 0;
  #sleepsEarned = 0;
  #requestsOfTurn = 0;
  #bytesOfTurn = 0;
  /** Who sent the last request of this turn, and how many in a row. */
  #lastClient: object | null = null;
  #requestsInRow = 0;
  /** Somebody in this turn sends no stream, and may have the next request ready as soon as this one is answered. */
  #hasOtherClient = false;
  #nextRoundMs = 0;
  #clientsOfRound = 0;
  #bytesOfRound = 0;
  #thinRounds = 0;
  readonly #inNextRound = together((serveAll) => this.#options.nextTurn(() => this.#awaitRound(serveAll)));

  readonly #endTurn = (): void => {
    this.#look();
    // Not here: answers of this turn leave at its end.
    if (this.#isWorthSleeping()) this.#options.nextTurn(this.#sleep);
    this.#requestsOfTurn = 0;
    this.#bytesOfTurn = 0;
    this.#lastClient = null;
    this.#hasOtherClient = false;
  };

  readonly #sleep = (): void => {
    const plan = this.#plan;
    if (plan.kind !== 'streams' || this.#requestsOfTurn > 0) return;
    this.#sleepsEarned--;
    this.#options.machine.sleep(plan.sleepMs);
  };

  constructor(options: RequestGatheringOptions) {
    this.#options = options;
  }

  /** A `dispatch` that counts what it passes on. */
  before(dispatch: Dispatch): Dispatch {
    return (frame, peer) => {
      this.#requested(peer, frame.length);
      return dispatch(frame, peer);
    };
  }

  readonly gather: Gather = (bytes, serve) => {
    this.#traffic.producers++;
    if (this.#plan.kind !== 'crowd') return serve();
    this.#clientsOfRound++;
    this.#bytesOfRound += bytes;
    this.#inNextRound(serve);
  };

  #awaitRound(serveAll: () => void): void {
    const { clock, machine, nextTurn } = this.#options;
    const begin = (): void => {
      this.#planNextRound();
      serveAll();
    };
    const sleepMs = Math.min(this.#nextRoundMs - clock.monotonicMs(), CROWD_SLEEP_MS_MAX);
    if (sleepMs > 0 && this.#bytesOfRound < TURN_BYTES) machine.sleep(sleepMs);
    // What has come meanwhile is read first.
    nextTurn(begin);
  }

  #planNextRound(): void {
    const plan = this.#plan;
    if (plan.kind === 'crowd') {
      this.#nextRoundMs = this.#options.clock.monotonicMs() + plan.roundMs;
      this.#thinRounds = this.#clientsOfRound < plan.roundClientsMin ? this.#thinRounds + 1 : 0;
      if (this.#thinRounds === THIN_ROUNDS_MAX) this.#follow({ kind: 'none' });
    }
    this.#clientsOfRound = 0;
    this.#bytesOfRound = 0;
  }

  #requested(client: object, bytes: number): void {
    if (this.#requestsOfTurn === 0) this.#options.nextTurn(this.#endTurn);
    this.#requestsOfTurn++;
    this.#bytesOfTurn += bytes;
    this.#requestsInRow = client === this.#lastClient ? this.#requestsInRow + 1 : 1;
    if (this.#requestsInRow > 1) this.#sleepsEarned = Math.min(this.#sleepsEarned + SLEEPS_EARNED, SLEEPS_EARNED_MAX);
    this.#lastClient = client;
    this.#hasOtherClient ||= this.#plan.kind !== 'streams' || !this.#plan.streams.has(client);
    this.#traffic.add(client, this.#requestsInRow);
  }

  #isWorthSleeping(): boolean {
    if (this.#requestsOfTurn >= TURN_REQUESTS || this.#bytesOfTurn >= TURN_BYTES) return false;
    return !this.#hasOtherClient && this.#sleepsEarned > 0;
  }

  #look(): void {
    const { clock, machine } = this.#options;
    const elapsedMs = clock.monotonicMs() - this.#lookedMs;
    const isEarly = this.#plan.kind === 'none' && this.#looksAtIdleCore < EARLY_LOOKS_MAX;
    if (elapsedMs < (isEarly ? EARLY_LOOK_MS : LOOK_MS)) return;
    const plan = this.#traffic.plan(elapsedMs);
    const isCoreIdle = plan.kind !== 'none' && !machine.isBusy();
    if (!isCoreIdle) this.#looksAtIdleCore = 0;
    // An early look has few of the system's ticks to go by, and may take a machine for busy that is not. A long one settles it.
    else this.#looksAtIdleCore = isEarly ? this.#looksAtIdleCore + 1 : EARLY_LOOKS_MAX;
    this.#follow(isCoreIdle ? { kind: 'none' } : plan);
  }

  #follow(plan: Plan): void {
    this.#plan = plan;
    this.#lookedMs = this.#options.clock.monotonicMs();
    this.#traffic = new Traffic();
    this.#thinRounds = 0;
  }
}
