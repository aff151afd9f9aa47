/**
 * Coalesces requests while all CPU cores are busy. A broker that wakes up for every request preempts a client each
 * time, runs with cold CPU caches and serves only one or two requests, which doubles the CPU time per request. The
 * broker therefore sleeps briefly and then serves everything that has arrived. This helps only if more requests arrive
 * without waiting for a response, which happens in two cases:
 *
 * - Many producers: dozens of clients send thousands of requests per second. They are served in passes of about a
 *   quarter of the clients, while the others keep the cores busy. Each pass reads all its requests, then appends them,
 *   then writes them, and then responds.
 * - A pipelining producer: it sends requests without waiting for responses. The sleep lasts as long as two more
 *   requests take to arrive.
 *
 * The broker does not sleep if a core is idle, if a few clients each wait for their responses, or if event-loop
 * iterations are already full. While it coalesces, a sleep may also delay the requests of other clients.
 */
import type { Clock } from '../base/clock.ts';
import { together } from '../base/together.ts';
import type { Dispatch, Gather } from './connection.ts';

export interface Machine {
  /** Whether all CPU cores have been busy since the last call. */
  isBusy(): boolean;
  /** Blocks the thread for `ms` milliseconds. */
  sleep(ms: number): void;
}

export interface RequestGatheringOptions {
  readonly machine: Machine;
  readonly clock: Clock;
  /** Runs the action at the end of this event-loop iteration. */
  readonly nextTurn: (action: () => void) => void;
}

/** The interval between checks of the traffic pattern. */
const LOOK_MS = 250;
/** The shorter interval used while coalescing is off, so that a burst is detected before it ends. */
const EARLY_LOOK_MS = 25;
/**
 * Early checks stop after this many in a row find an idle core. The first says little, because it covers all the time
 * since the previous burst.
 */
const EARLY_LOOKS_MAX = 4;
/** An event-loop iteration with this many requests or bytes is already efficient, so no sleep follows it. */
const TURN_REQUESTS = 16;
const TURN_BYTES = 60_000;
/** The many-producers mode needs this many distinct clients between two checks, and the request rate below. */
const CROWD_CLIENTS_MIN = 32;
const CROWD_REQUESTS_PER_MS_MIN = 2;
const CROWD_CLIENTS_COUNTED = 256;
const CROWD_SHARE_OF_ROUND = 0.25;
const CROWD_SLEEP_MS_MAX = 1;
/**
 * The many-producers mode ends after this many consecutive passes with less than half of the expected producers. The
 * load has gone, and the remaining clients should not be delayed.
 */
const THIN_ROUNDS_MAX = 4;
/**
 * A client counts as pipelining if it sends this many consecutive requests in one iteration. Producers have at most
 * five requests in flight, so it can send two more while the broker sleeps.
 */
const STREAM_DEPTH_MIN = 3;
const STREAM_REQUESTS_PER_MS_MIN = 0.5;
const STREAM_SLEEP_MS_MAX = 0.5;
const STREAM_SLEEP_REQUESTS = 2;
/**
 * Each request that directly follows one from the same client earns this many sleeps. Sleeps that coalesce nothing
 * therefore stop soon, for example with a client that sends only occasional bursts.
 */
const SLEEPS_EARNED = 3;
const SLEEPS_EARNED_MAX = 32;

/** The traffic between two checks. */
class Traffic {
  #requests = 0;
  /** The number of times that a client sent Produce data. Passes consist only of Produce requests. */
  producers = 0;
  readonly #clients = new Map<object, { requests: number; depth: number }>();

  /** `placeInRow` is the request's position, from 1, in a run of consecutive requests from this client. */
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

/** The coalescing mode that applies until the next check. */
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
  /** The client that sent the last request of this iteration, and the number of its consecutive requests. */
  #lastClient: object | null = null;
  #requestsInRow = 0;
  /**
   * Whether this iteration served a client that is not pipelining. Its next request may follow as soon as it has the
   * response.
   */
  #hasOtherClient = false;
  #nextRoundMs = 0;
  #clientsOfRound = 0;
  #bytesOfRound = 0;
  #thinRounds = 0;
  readonly #inNextRound = together((serveAll) => this.#options.nextTurn(() => this.#awaitRound(serveAll)));

  readonly #endTurn = (): void => {
    this.#look();
    // The sleep is deferred, because this iteration's responses are sent at its end.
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

  /** Wraps `dispatch` so that every request is counted. */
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
    // The pass starts in the next iteration, so that requests that arrived during the sleep are read first.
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
    // An early check covers only a few kernel ticks and can mistake an idle machine for a busy one. If a full-length
    // check finds an idle core, early checks therefore stop.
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
