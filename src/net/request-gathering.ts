/**
 * Lets the requests of many clients gather while all cores have work. A broker that is woken for each of them takes a core from a client
 * each time, finds the caches full of that client's data, and serves one or two requests: twice the processor time for each. So
 * after a turn with few requests it sleeps a moment, and serves in the next what has come meanwhile.
 *
 * Nobody waits for it where a core is idle, where few clients ask, or where turns are full anyway.
 */
import type { Clock } from '../base/clock.ts';
import type { Dispatch } from './connection.ts';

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

const LOOK_MS = 250;
/** In the time between two looks. */
const CLIENTS_MIN = 32;
const REQUESTS_PER_MS_MIN = 2;
/** A turn with as many has been worth its wake-up. */
const TURN_REQUESTS = 16;
/** So many come in it at the rate that many small producers reach on two cores. */
const SLEEP_MS = 1;

export class RequestGathering {
  readonly #options: RequestGatheringOptions;
  readonly #clients = new Set<object>();
  #requests = 0;
  #requestsOfTurn = 0;
  #lookedMs = 0;
  #gathers = false;
  readonly #endTurn = (): void => {
    const requests = this.#requestsOfTurn;
    this.#requestsOfTurn = 0;
    this.#look();
    // Not here: answers of this turn leave at its end.
    if (this.#gathers && requests < TURN_REQUESTS) this.#options.nextTurn(this.#sleep);
  };

  readonly #sleep = (): void => this.#options.machine.sleep(SLEEP_MS);

  constructor(options: RequestGatheringOptions) {
    this.#options = options;
  }

  /** A `dispatch` that counts what it passes on. */
  before(dispatch: Dispatch): Dispatch {
    return (frame, peer) => {
      this.#requested(peer);
      return dispatch(frame, peer);
    };
  }

  #requested(client: object): void {
    if (this.#requestsOfTurn === 0) this.#options.nextTurn(this.#endTurn);
    this.#requestsOfTurn++;
    this.#requests++;
    if (this.#clients.size < CLIENTS_MIN) this.#clients.add(client);
  }

  #look(): void {
    const { clock, machine } = this.#options;
    const nowMs = clock.monotonicMs();
    const elapsedMs = nowMs - this.#lookedMs;
    if (elapsedMs < LOOK_MS) return;
    const isCrowded = this.#clients.size >= CLIENTS_MIN && this.#requests >= elapsedMs * REQUESTS_PER_MS_MIN;
    this.#gathers = isCrowded && machine.isBusy();
    this.#lookedMs = nowMs;
    this.#requests = 0;
    this.#clients.clear();
  }
}
