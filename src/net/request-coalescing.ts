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
import type { Coalesce, Dispatch } from './connection.ts';

export interface Machine {
  /** Whether all CPU cores have been busy since the last call. */
  isBusy(): boolean;
  /** Blocks the thread for `ms` milliseconds. */
  sleep(ms: number): void;
}

export interface RequestCoalescingOptions {
  readonly machine: Machine;
  readonly clock: Clock;
  /** Runs the action at the end of this event-loop iteration. */
  readonly nextIteration: (action: () => void) => void;
}

/** The interval between checks of the traffic pattern. */
const CHECK_MS = 250;
/** The interval between checks while coalescing is off. It is shorter, so that a burst is detected before it ends. */
const EARLY_CHECK_MS = 25;
/**
 * The checks at the shorter interval (early checks) stop after this many in a row have found an idle core. One check is
 * not enough, because the first one measures CPU usage over the whole quiet period since the previous burst.
 */
const EARLY_CHECKS_MAX = 4;
/** An event-loop iteration with this many requests or bytes is already efficient, so no sleep follows it. */
const FULL_ITERATION_REQUESTS = 16;
const FULL_ITERATION_BYTES = 60_000;
/**
 * The many-producers mode requires at least this many distinct clients between two checks, and a request rate of at
 * least MANY_REQUESTS_PER_MS_MIN.
 */
const MANY_CLIENTS_MIN = 32;
const MANY_REQUESTS_PER_MS_MIN = 2;
const MANY_CLIENTS_COUNTED = 256;
const PASS_SHARE_OF_CLIENTS = 0.25;
const MANY_SLEEP_MS_MAX = 1;
/**
 * The many-producers mode ends after this many consecutive passes with less than half of the expected producers. Such
 * passes show that the load has dropped, and further sleeps would only delay the remaining clients.
 */
const SPARSE_PASSES_MAX = 4;
/**
 * A client counts as pipelining if it sends this many consecutive requests in one event-loop iteration. A producer has
 * at most five requests in flight, so such a client can send two more while the broker sleeps.
 */
const PIPELINE_DEPTH_MIN = 3;
const PIPELINE_REQUESTS_PER_MS_MIN = 0.5;
const PIPELINE_SLEEP_MS_MAX = 0.5;
const PIPELINE_SLEEP_REQUESTS = 2;
/**
 * The number of sleeps that the broker earns whenever a request directly follows another from the same client. Each
 * sleep for a pipelining producer spends one. If sleeping coalesces nothing, as with a client that sends only
 * occasional bursts, the earned sleeps soon run out and the broker stops sleeping.
 */
const SLEEPS_EARNED = 3;
const SLEEPS_EARNED_MAX = 32;

/** The traffic between two checks. */
class Traffic {
  #requests = 0;
  /**
   * The number of times that a client sent Produce data. Other requests are not counted, because the many-producers
   * mode coalesces only Produce requests.
   */
  producers = 0;
  readonly #clients = new Map<object, { requests: number; depth: number }>();

  /** `placeInRow` is the request's position, from 1, in a run of consecutive requests from this client. */
  add(client: object, placeInRow: number): void {
    this.#requests++;
    const sent = this.#clients.get(client);
    if (sent === undefined) {
      if (this.#clients.size < MANY_CLIENTS_COUNTED) this.#clients.set(client, { requests: 1, depth: 1 });
      return;
    }
    sent.requests++;
    sent.depth = Math.max(sent.depth, placeInRow);
  }

  plan(elapsedMs: number): Plan {
    const requestsPerMs = this.#requests / elapsedMs;
    if (this.#clients.size >= MANY_CLIENTS_MIN && requestsPerMs >= MANY_REQUESTS_PER_MS_MIN) {
      const passMs = (this.#clients.size * PASS_SHARE_OF_CLIENTS) / requestsPerMs;
      const producersOfSleep = (this.producers / elapsedMs) * Math.min(passMs, MANY_SLEEP_MS_MAX);
      return { kind: 'many-producers', passMs, passClientsMin: producersOfSleep / 2 };
    }
    const pipelining = new Set<object>();
    for (const [client, { requests, depth }] of this.#clients) {
      if (depth >= PIPELINE_DEPTH_MIN && requests >= elapsedMs * PIPELINE_REQUESTS_PER_MS_MIN) pipelining.add(client);
    }
    if (pipelining.size === 0) return { kind: 'none' };
    return {
      kind: 'pipelining',
      clients: pipelining,
      sleepMs: Math.min(PIPELINE_SLEEP_REQUESTS / requestsPerMs, PIPELINE_SLEEP_MS_MAX),
    };
  }
}

/** The coalescing mode that applies until the next check. */
type Plan =
  | { readonly kind: 'none' }
  | { readonly kind: 'many-producers'; readonly passMs: number; readonly passClientsMin: number }
  | { readonly kind: 'pipelining'; readonly clients: ReadonlySet<object>; readonly sleepMs: number };

export class RequestCoalescing {
  readonly #options: RequestCoalescingOptions;
  #traffic = new Traffic();
  #plan: Plan = { kind: 'none' };
  #checkedMs = 0;
  #checksWithIdleCore = 0;
  #sleepsEarned = 0;
  #requestsOfIteration = 0;
  #bytesOfIteration = 0;
  /** The client that sent the last request of this iteration, and the number of its consecutive requests. */
  #lastClient: object | null = null;
  #requestsInRow = 0;
  /**
   * Whether this iteration served a client that is not pipelining. If so, the broker does not sleep, because that
   * client may send its next request as soon as it has the response.
   */
  #hasOtherClient = false;
  #nextPassMs = 0;
  #clientsOfPass = 0;
  #bytesOfPass = 0;
  #sparsePasses = 0;
  readonly #inNextPass = together((serveAll) => this.#options.nextIteration(() => this.#awaitPass(serveAll)));

  readonly #endIteration = (): void => {
    this.#checkTraffic();
    // The sleep is deferred, so that it does not delay the responses that are sent at the end of this iteration.
    if (this.#isWorthSleeping()) this.#options.nextIteration(this.#sleep);
    this.#requestsOfIteration = 0;
    this.#bytesOfIteration = 0;
    this.#lastClient = null;
    this.#hasOtherClient = false;
  };

  readonly #sleep = (): void => {
    const plan = this.#plan;
    if (plan.kind !== 'pipelining' || this.#requestsOfIteration > 0) return;
    this.#sleepsEarned--;
    this.#options.machine.sleep(plan.sleepMs);
  };

  constructor(options: RequestCoalescingOptions) {
    this.#options = options;
  }

  /** Wraps `dispatch` so that every request is counted. */
  before(dispatch: Dispatch): Dispatch {
    return (frame, peer) => {
      this.#requested(peer, frame.length);
      return dispatch(frame, peer);
    };
  }

  readonly coalesce: Coalesce = (bytes, serve) => {
    this.#traffic.producers++;
    if (this.#plan.kind !== 'many-producers') return serve();
    this.#clientsOfPass++;
    this.#bytesOfPass += bytes;
    this.#inNextPass(serve);
  };

  #awaitPass(serveAll: () => void): void {
    const { clock, machine, nextIteration } = this.#options;
    const begin = (): void => {
      this.#planNextPass();
      serveAll();
    };
    const sleepMs = Math.min(this.#nextPassMs - clock.monotonicMs(), MANY_SLEEP_MS_MAX);
    if (sleepMs > 0 && this.#bytesOfPass < FULL_ITERATION_BYTES) machine.sleep(sleepMs);
    // The pass starts in the next iteration, so that requests that arrived during the sleep are read first.
    nextIteration(begin);
  }

  #planNextPass(): void {
    const plan = this.#plan;
    if (plan.kind === 'many-producers') {
      this.#nextPassMs = this.#options.clock.monotonicMs() + plan.passMs;
      this.#sparsePasses = this.#clientsOfPass < plan.passClientsMin ? this.#sparsePasses + 1 : 0;
      if (this.#sparsePasses === SPARSE_PASSES_MAX) this.#follow({ kind: 'none' });
    }
    this.#clientsOfPass = 0;
    this.#bytesOfPass = 0;
  }

  #requested(client: object, bytes: number): void {
    if (this.#requestsOfIteration === 0) this.#options.nextIteration(this.#endIteration);
    this.#requestsOfIteration++;
    this.#bytesOfIteration += bytes;
    this.#requestsInRow = client === this.#lastClient ? this.#requestsInRow + 1 : 1;
    if (this.#requestsInRow > 1) this.#sleepsEarned = Math.min(this.#sleepsEarned + SLEEPS_EARNED, SLEEPS_EARNED_MAX);
    this.#lastClient = client;
    this.#hasOtherClient ||= this.#plan.kind !== 'pipelining' || !this.#plan.clients.has(client);
    this.#traffic.add(client, this.#requestsInRow);
  }

  #isWorthSleeping(): boolean {
    if (this.#requestsOfIteration >= FULL_ITERATION_REQUESTS || this.#bytesOfIteration >= FULL_ITERATION_BYTES)
      return false;
    return !this.#hasOtherClient && this.#sleepsEarned > 0;
  }

  #checkTraffic(): void {
    const { clock, machine } = this.#options;
    const elapsedMs = clock.monotonicMs() - this.#checkedMs;
    const isEarly = this.#plan.kind === 'none' && this.#checksWithIdleCore < EARLY_CHECKS_MAX;
    if (elapsedMs < (isEarly ? EARLY_CHECK_MS : CHECK_MS)) return;
    const plan = this.#traffic.plan(elapsedMs);
    const isCoreIdle = plan.kind !== 'none' && !machine.isBusy();
    if (!isCoreIdle) this.#checksWithIdleCore = 0;
    // An early check covers only a few kernel ticks and can mistake an idle machine for a busy one. A full-length check
    // is more reliable, so early checks stop as soon as a full-length check finds an idle core.
    else this.#checksWithIdleCore = isEarly ? this.#checksWithIdleCore + 1 : EARLY_CHECKS_MAX;
    this.#follow(isCoreIdle ? { kind: 'none' } : plan);
  }

  #follow(plan: Plan): void {
    this.#plan = plan;
    this.#checkedMs = this.#options.clock.monotonicMs();
    this.#traffic = new Traffic();
    this.#sparsePasses = 0;
  }
}
