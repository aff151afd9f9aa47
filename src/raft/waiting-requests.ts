/** Tracks the requests from other replicas that await a response, including fetches parked until there is new data. */
import type { Timer, TimerHandle } from '../base/clock.ts';
import type { FetchRequest, RaftRequest, RaftResponse } from './raft-message.ts';

export interface RequestLimits {
  /** How long a fetch may wait for new data. */
  readonly maxWaitMs: number;
  /** The maximum size of the records or of the snapshot chunk in the response. */
  readonly maxBytes: number;
}

interface Waiting {
  readonly limits: RequestLimits;
  readonly resolve: (response: RaftResponse) => void;
  /** The timer for `maxWaitMs`. It is null until the request is first parked. */
  timeout: TimerHandle | null;
  parked: boolean;
  over: boolean;
}

export class WaitingRequests {
  readonly #timer: Timer;
  readonly #waiting = new Map<RaftRequest, Waiting>();

  constructor(timer: Timer) {
    this.#timer = timer;
  }

  enter(request: RaftRequest, limits: RequestLimits): Promise<RaftResponse> {
    return new Promise((resolve) => {
      this.#waiting.set(request, { limits, resolve, timeout: null, parked: false, over: limits.maxWaitMs <= 0 });
    });
  }

  maxBytes(request: RaftRequest): number {
    return this.#waiting.get(request)?.limits.maxBytes ?? 0;
  }

  respond(request: RaftRequest, response: RaftResponse): void {
    const waiting = this.#waiting.get(request);
    this.#waiting.delete(request);
    waiting?.timeout?.cancel();
    waiting?.resolve(response);
  }

  /**
   * Parks a fetch, which means that it waits for new data, and calls `resume` when its wait time expires. Returns false
   * if the fetch cannot wait any longer and must get a response immediately.
   */
  park(request: FetchRequest, resume: () => void): boolean {
    const waiting = this.#waiting.get(request);
    if (waiting === undefined || waiting.over) return false;
    waiting.parked = true;
    waiting.timeout ??= this.#timer.schedule(waiting.limits.maxWaitMs, () => {
      waiting.over = true;
      waiting.parked = false;
      resume();
    });
    return true;
  }

  /** Unparks and returns all parked fetches. They may be parked again. */
  unpark(): FetchRequest[] {
    const fetches: FetchRequest[] = [];
    for (const [request, waiting] of this.#waiting) {
      if (!waiting.parked || request.kind !== 'fetch') continue;
      waiting.parked = false;
      fetches.push(request);
    }
    return fetches;
  }
}
