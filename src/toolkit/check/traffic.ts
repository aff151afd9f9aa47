/**
 * Chooses the requests to a dependency that a fault hits, without knowing the protocol.
 *
 * A fault hits only requests that contain the number of a new input, so logins and health checks pass, and a pool does
 * not hide it. One input may cause several requests, such as a SELECT, an INSERT and a COMMIT, and the service may treat
 * the failure of each differently. The run without faults therefore counts them, and each is then a target.
 */
import type { Inspector, ProxyAction } from '../../net/tcp-proxy.ts';
import { type InputNumbers, SPELLING_BYTES_MAX } from './input-numbers.ts';

export interface Target {
  /**
   * - `id`: the requests that contain an input's number, except the first `skip` for each input
   * - `commit`: a request without a number that follows such a request
   * - `any`: all requests except the first `skip`, if no number is visible
   * - `after-login`: all requests except the first `skip` of each connection
   */
  readonly kind: 'id' | 'commit' | 'any' | 'after-login';
  readonly skip: number;
}

export interface RequestFault extends Target {
  readonly action: Exclude<ProxyAction, 'pass'>;
  /** The inputs up to this number are spared. */
  readonly lastSpared: number;
}

const STEPS_MAX = 4;
/** Encrypted bytes may spell one or two numbers by chance. */
const VISIBLE_MIN = 3;
/** A shorter connection is a probe of the port, and a longer one has done more than log in. */
const LOGIN_REQUESTS = { min: 2, max: 12 };
const MEASURED_CONNECTIONS_MAX = 100;

export class Traffic {
  hits = 0;
  /** Whether the service has sent an SQL INSERT. */
  hasInserted = false;
  /** Whether a request has named an outbox. */
  hasOutbox = false;
  /** The inputs whose latest request a fault has hit. */
  readonly failedNumbers = new Set<number>();
  readonly #numbers: InputNumbers;
  /** How many requests with each number have reached the server. */
  readonly #deliveries = new Map<number, number>();
  #usualMentions = Infinity;
  #targets: readonly Target[] = [];
  /** How many requests have contained each number. */
  readonly #mentions = new Map<number, number>();
  readonly #connections: { requests: number }[] = [];
  #loginRequests = LOGIN_REQUESTS.max;
  /** This counts from the first input, or from the start of the fault. */
  #requests = 0;
  #hasTransactions = false;
  #followUps = 0;
  #fault: RequestFault | null = null;

  constructor(numbers: InputNumbers) {
    this.#numbers = numbers;
  }

  get hasConnected(): boolean {
    return this.#connections.length > 0;
  }

  beforeInput(): void {
    this.#measureLogins();
    this.#requests = 0;
  }

  /** The first target is the likeliest to be the write. There is none if the inputs caused no requests. */
  get targets(): readonly Target[] {
    return this.#targets;
  }

  /** The number of inputs that reached the server in more requests than they do without faults. */
  get resentCount(): number {
    return [...this.#deliveries.values()].filter((count) => count > this.#usualMentions).length;
  }

  /** Chooses the targets at the end of the run without faults. */
  learn(inputCount: number): void {
    this.#targets = this.#chooseTargets(inputCount);
  }

  #chooseTargets(inputCount: number): Target[] {
    const steps = (kind: Target['kind'], count: number): Target[] =>
      Array.from({ length: Math.min(count, STEPS_MAX) }, (_, skip) => ({ kind, skip }));
    if (this.#mentions.size >= VISIBLE_MIN) {
      const counts = [...this.#mentions.values()].sort((a, b) => a - b);
      this.#usualMentions = counts[counts.length >> 1]!;
      const byId = steps('id', this.#usualMentions).reverse();
      return this.#hasTransactions && this.#followUps > 0 ? [...byId, { ...byId[0]!, kind: 'commit' }] : byId;
    }
    if (this.#requests === 0) return [];
    this.#measureLogins();
    const afterLogin = { kind: 'after-login', skip: this.#loginRequests } as const;
    return [...steps('any', Math.max(1, Math.round(this.#requests / inputCount))), afterLogin];
  }

  setFault(fault: RequestFault | null): void {
    this.#fault = fault;
    this.hits = this.#requests = 0;
  }

  newInspector(): Inspector {
    const connection = { requests: 0 };
    if (this.#connections.length < MEASURED_CONNECTIONS_MAX) this.#connections.push(connection);
    let [previous, current] = [new Set<number>(), new Set<number>()];
    let tail: Buffer = Buffer.alloc(0);
    return (bytes, startsRequest) => {
      if (startsRequest) {
        [previous, current] = [current, new Set()];
        connection.requests++;
        this.#requests++;
      }
      const found = [...this.#numbers.inBytes(bytes), ...this.#splitNumbers(tail, bytes)];
      tail = Buffer.concat([tail, bytes.subarray(-SPELLING_BYTES_MAX)]).subarray(-SPELLING_BYTES_MAX);
      const added = new Set(found.filter((number) => !current.has(number)));
      for (const number of added) current.add(number);
      increment(this.#mentions, added);
      const text = bytes.toString('latin1');
      const isCommit = /commit(?![a-z])/i.test(text);
      this.#hasTransactions ||= isCommit;
      this.hasInserted ||= /insert\s+into/i.test(text);
      this.hasOutbox ||= /outbox/i.test(text);
      if (current.size === 0 && previous.size > 0) this.#followUps++;
      if (this.#fault !== null) {
        const { kind, skip, lastSpared, action } = this.#fault;
        const isDue = (number: number) => number > lastSpared && this.#mentions.get(number)! > skip;
        const isHit = {
          id: found.some(isDue),
          commit: current.size === 0 && [...previous].some(isDue),
          any: skip === 0 || this.#requests > skip,
          'after-login': connection.requests > skip,
        }[kind];
        if (isHit) {
          this.hits++;
          for (const number of isCommit && current.size === 0 ? previous : current) this.failedNumbers.add(number);
          return action;
        }
      }
      for (const number of added) this.failedNumbers.delete(number);
      increment(this.#deliveries, added);
      return 'pass';
    };
  }

  /** The first part of such a number has already passed, but a server does not act on a part of a request. */
  #splitNumbers(tail: Buffer, bytes: Buffer): number[] {
    const known = this.#numbers.inBytes(tail);
    const joined = Buffer.concat([tail, bytes.subarray(0, SPELLING_BYTES_MAX)]);
    return this.#numbers.inBytes(joined).filter((number) => !known.includes(number));
  }

  /** A connection that has not been used yet shows how many requests a login takes. */
  #measureLogins(): void {
    const counts = this.#connections.map(({ requests }) => requests).filter((count) => count >= LOGIN_REQUESTS.min);
    this.#loginRequests = Math.min(this.#loginRequests, ...counts);
  }
}

function increment(counts: Map<number, number>, numbers: Iterable<number>): void {
  for (const number of numbers) counts.set(number, (counts.get(number) ?? 0) + 1);
}
