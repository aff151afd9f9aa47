/**
 * The interceptor of one broker. It makes client requests wait, for a fault or for a reset.
 *
 *     earlier requests of the connection -> faults before -> holds of the gate -> handler -> faults after
 *
 * Invariants:
 * - The requests of a connection reach their handlers in arrival order, although Produce requests are pipelined.
 * - Once a connection is to be closed, none of its later requests reaches a handler.
 * - A waiting request is still applied if its client has disconnected, like a request that the network delayed.
 * - If the broker stops, the waiting requests are dropped and their connections are closed.
 */
import type { Handler, RequestContext } from '../../../apis/handler.ts';
import { type Interceptor, ReplacedResponse } from '../../../apis/pipeline/interception.ts';
import { pause } from '../../../base/abortable-waits.ts';
import type { TimerHandle } from '../../../base/clock.ts';
import type { ConnectionContext } from '../../../wire/connection-context.ts';
import { fetchRequest } from '../../../wire/schema/fetch.ts';
import { joinGroupRequest } from '../../../wire/schema/join-group.ts';
import { shareFetchRequest } from '../../../wire/schema/share-fetch.ts';
import { syncGroupRequest } from '../../../wire/schema/sync-group.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../../wire/schema.ts';
import type { RegistryResponse } from '../../client/schemas/registry-transport.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { isInterBrokerTraffic } from './inter-broker-traffic.ts';
import type { RegistryCall } from './registry-call.ts';

export type Response = InputOf<MessageSchema> | null;

export interface ClientRequest {
  readonly handler: Handler<MessageSchema, MessageSchema>;
  readonly body: ValueOf<MessageSchema>;
  readonly context: RequestContext;
}

/** What the faults do to one request. */
export interface FaultPlan {
  readonly closesConnection: boolean;
  before(): Promise<void>;
  /** Calls the handler, unless a fault fails the request first. */
  apply(context: RequestContext): Response | Promise<Response>;
  /** Receives the outcome of `apply`, and returns the response or throws a ReplacedResponse. */
  after(outcome: PromiseSettledResult<Response>): Promise<Response>;
}

export interface FaultSource {
  /** Returns null if no fault matches. Otherwise the returned function counts the request against the faults. */
  match(request: ClientRequest): (() => Promise<FaultPlan>) | null;
}

type Observer = (request: ClientRequest, response: Response) => void;

export const WAITING_REQUESTS_MAX = 10_000;
const WAITING_BYTES_MAX = 256 * 1024 * 1024;
const DRAIN_POLL_MS = 1;

export class ClientGate implements Interceptor {
  /** Null while no fault is installed. */
  faults: FaultSource | null = null;
  /** Null while no fault of the schema registry is installed. */
  registryFaults: ((call: RegistryCall) => Promise<RegistryResponse>) | null = null;
  /** Null unless chaos is running. It gets the requests that no fault matches. */
  chaos: FaultSource | null = null;
  /** Sees what the handlers did for clients, whatever a fault then does to the response. */
  observer: Observer | null = null;
  readonly #node: TestkitNode;
  readonly #holds = new Map<string, TimerHandle>();
  /** Not null while there is a hold. */
  #resumed: PromiseWithResolvers<void> | null = null;
  /** For each connection with waiting requests, a promise that resolves when the last of them has left the queue. */
  readonly #queueEnds = new WeakMap<ConnectionContext, Promise<void>>();
  readonly #closing = new WeakSet<ConnectionContext>();
  /** The requests that wait before or after their handler, each with the function that drops it. */
  readonly #waiting = new Map<ClientRequest, () => void>();
  #waitingBytes = 0;
  #isClosed = false;
  #hasObserved = false;

  constructor(node: TestkitNode) {
    this.#node = node;
    node.interception.interceptor = this;
  }

  /**
   * Holds all client requests until `resume` is called with the same key. The hold ends by itself after `limitMs`,
   * because the broker that asked for it may die.
   */
  hold(key: string, limitMs: number): void {
    this.#holds.get(key)?.cancel();
    this.#holds.set(
      key,
      this.#node.timer.schedule(limitMs, () => this.resume(key)),
    );
    this.#resumed ??= Promise.withResolvers();
  }

  /** Returns a promise of the end of all holds, if there are any. It is for requests that bypass the gate. */
  static endOfHolds({ interception: { interceptor } }: TestkitNode): Promise<void> | undefined {
    return interceptor instanceof ClientGate ? interceptor.#resumed?.promise : undefined;
  }

  static serveRegistry({ interception: { interceptor } }: TestkitNode, call: RegistryCall): Promise<RegistryResponse> {
    return (interceptor instanceof ClientGate ? interceptor.registryFaults?.(call) : null) ?? call.apply();
  }

  resume(key: string): void {
    this.#holds.get(key)?.cancel();
    this.#holds.delete(key);
    if (this.#holds.size > 0) return;
    this.#resumed?.resolve();
    this.#resumed = null;
  }

  /**
   * Waits until the requests that have reached their handlers are complete, and returns false if `timeoutMs` passes
   * first. It does not wait for Fetch, ShareFetch, JoinGroup and SyncGroup, which may be waiting for held requests.
   */
  async drain(timeoutMs: number): Promise<boolean> {
    const { clock, timer, stopped } = this.#node;
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    while (this.#hasRequestsInHandlers()) {
      if (clock.monotonicMs() >= deadlineMs) return false;
      await pause({ timer, signal: stopped }, DRAIN_POLL_MS);
    }
    return true;
  }

  handle<Req extends MessageSchema, Res extends MessageSchema>(
    handler: Handler<Req, Res>,
    body: ValueOf<Req>,
    context: RequestContext,
  ): InputOf<Res> | null | Promise<InputOf<Res> | null> {
    const { connection } = context;
    if (this.#closing.has(connection)) throw new ReplacedResponse('an earlier request of the connection was dropped');
    const mustWait = this.#resumed !== null || this.#queueEnds.has(connection);
    const observer = this.#observerOf(handler.request);
    const isIdle = !mustWait && this.faults === null && this.chaos === null && observer === null;
    if (isIdle || isInterBrokerTraffic(handler.request, body, context)) {
      return handler.handle(body, context);
    }
    // The gate treats all APIs alike, and passes each handler only its own messages.
    const request = observed({ handler, body, context } as unknown as ClientRequest, observer);
    const newPlan = mustWait ? undefined : this.#match(request);
    const response = newPlan === null ? request.handler.handle(request.body, context) : this.#serve(request, newPlan);
    return response as InputOf<Res> | null | Promise<InputOf<Res> | null>;
  }

  close(): void {
    this.#isClosed = true;
    for (const drop of this.#waiting.values()) drop();
    for (const key of this.#holds.keys()) this.resume(key);
  }

  /** A fetch that arrives between two runs of chaos may wait, and deliver the first records of the second. */
  #observerOf({ name }: MessageSchema): Observer | null {
    this.#hasObserved ||= this.observer !== null;
    const mayWaitForRun = this.#hasObserved && (name === fetchRequest.name || name === shareFetchRequest.name);
    return this.observer ?? (mayWaitForRun ? (request, response) => this.observer?.(request, response) : null);
  }

  #match(request: ClientRequest): (() => Promise<FaultPlan>) | null {
    return this.faults?.match(request) ?? this.chaos?.match(request) ?? null;
  }

  /** `matched` is undefined if the request has not been matched against the faults yet. */
  async #serve(request: ClientRequest, matched: (() => Promise<FaultPlan>) | undefined): Promise<Response> {
    const { handler, body, context } = request;
    const { connection } = context;
    const earlier = this.#queueEnds.get(connection);
    const left = Promise.withResolvers<void>();
    this.#queueEnds.set(connection, left.promise);
    let plan: FaultPlan | undefined;
    let applied: Response | Promise<Response>;
    try {
      if (earlier !== undefined) await this.#wait(request, () => earlier);
      if (this.#closing.has(connection)) throw new ReplacedResponse('an earlier request of the connection was dropped');
      const newPlan = matched ?? this.#match(request);
      if (newPlan) {
        plan = await this.#wait(request, async () => {
          const made = await newPlan();
          await made.before();
          return made;
        });
      }
      for (let hold = this.#resumed; hold !== null; hold = this.#resumed) await this.#wait(request, () => hold.promise);
      if (plan?.closesConnection) this.#closing.add(connection);
      const current = { ...context, receivedAtMs: this.#node.clock.nowMs() };
      applied = plan === undefined ? handler.handle(body, current) : (async () => plan.apply(current))();
    } finally {
      if (this.#queueEnds.get(connection) === left.promise) this.#queueEnds.delete(connection);
      left.resolve();
    }
    if (plan === undefined) return applied;
    const [outcome] = await Promise.allSettled([applied]);
    return this.#wait(request, () => plan.after(outcome));
  }

  async #wait<T>(request: ClientRequest, until: () => Promise<T>): Promise<T> {
    const { connection, usage } = request.context;
    const dropped = (reason: string): ReplacedResponse => {
      this.#closing.add(connection);
      return new ReplacedResponse(reason);
    };
    if (this.#isClosed) throw dropped('the broker is stopping');
    if (this.#waiting.size >= WAITING_REQUESTS_MAX || this.#waitingBytes >= WAITING_BYTES_MAX) {
      throw dropped('too many requests are held by faults or by a reset');
    }
    this.#waitingBytes += usage.requestSize;
    try {
      return await new Promise((resolve, reject) => {
        this.#waiting.set(request, () => reject(dropped('the broker is stopping')));
        until().then(resolve, reject);
      });
    } finally {
      this.#waiting.delete(request);
      this.#waitingBytes -= usage.requestSize;
    }
  }

  #hasRequestsInHandlers(): boolean {
    const counts = this.#node.interception.pendingCounts.slice();
    for (const { handler } of this.#waiting.keys()) counts[handler.request.apiKey!]!--;
    for (const { apiKey } of [fetchRequest, shareFetchRequest, joinGroupRequest, syncGroupRequest]) counts[apiKey!] = 0;
    return counts.some((count) => count > 0);
  }
}

/** A fault may pass the handler only a part of the request, and the observer then sees that part. */
function observed(request: ClientRequest, observer: Observer | null): ClientRequest {
  if (observer === null) return request;
  const { handler } = request;
  const handle: typeof handler.handle = (body, context) => {
    const seen = (response: Response): Response => {
      observer({ handler, body, context }, response);
      return response;
    };
    const response = handler.handle(body, context);
    return response instanceof Promise ? response.then(seen) : seen(response);
  };
  return { ...request, handler: { ...handler, handle } };
}
