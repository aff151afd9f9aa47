/**
 * Serves one HTTP request:
 *
 *     guards → login → route → limits → input → operation, as the client's principal → response
 */
import { runTimeSliced } from '../../base/steps.ts';
import { randomUuid } from '../../base/uuid.ts';
import { usesSasl, usesTls } from '../../config/listener-protocols.ts';
import { loginDenied } from '../../net/refusal-events.ts';
import type { SaslListener } from '../../security/sasl/sasl-session.ts';
import { TestkitError } from '../api/errors.ts';
import type { OperationName, Output } from '../api/operations.ts';
import type { RecordData } from '../api/records.ts';
import { timeSlices } from '../client/time-slices.ts';
import { unlessAborted } from '../client/waiting.ts';
import type { Caller, TestkitNode } from '../link/cluster-links.ts';
import { runOperation } from '../operations.ts';
import { inSession, type SessionOptions } from '../session.ts';
import { BasicLogin } from './basic-login.ts';
import { Capacity } from './capacity.ts';
import { newDocuments } from './documents.ts';
import { streamEvents, wantsEventStream } from './event-stream.ts';
import { assertJsonType, assertSameSite } from './guards.ts';
import type { Exchange } from './http-session.ts';
import { recordsOfBody, sendRecords } from './record-bodies.ts';
import { MIB, withBody } from './request-body.ts';
import { assertNoQuery, inputOfBody, inputOfQuery } from './request-input.ts';
import { HttpError, send, sendError, sendJson, startResponse } from './responses.ts';
import { matchRoute, type RouteMatch, wrongMethod } from './router.ts';

export interface RequestHandlerOptions {
  readonly node: TestkitNode;
  readonly clusterId: string;
  /** The names that are accepted in the Host header, besides localhost and IP addresses. */
  readonly hostNames: readonly string[];
  readonly sasl: (listenerName: string) => SaslListener | undefined;
}

type HttpCaller = Exclude<Caller, 'owner'>;

interface Call extends Pick<SessionOptions, 'onResultBytes'> {
  readonly match: RouteMatch;
  readonly query: URLSearchParams;
  readonly caller: HttpCaller;
}

export const CALLS_MAX = 512;
export const WAITS_MAX = 256;
export const EVENT_STREAMS_MAX = 32;
const RECORDS_BODY_BYTES_MAX = 32 * MIB;
const OTHER_BODY_BYTES_MAX = MIB;
const ALL_BODIES_BYTES_MAX = 128 * MIB;
const ALL_RESULTS_BYTES_MAX = 512 * MIB;

export class RequestHandler {
  readonly #options: RequestHandlerOptions;
  readonly #node: TestkitNode;
  readonly #hostNames: ReadonlySet<string>;
  readonly #incarnation: string;
  readonly #documents = newDocuments();
  readonly #logins = new Map<string, BasicLogin>();
  // Waits and streams have their own limits, so that they cannot keep out the call that would end them.
  readonly #calls = new Capacity(CALLS_MAX, `${CALLS_MAX} concurrent HTTP calls`);
  readonly #waits = new Capacity(WAITS_MAX, `${WAITS_MAX} concurrent reads and waits over HTTP`);
  readonly #streams = new Capacity(EVENT_STREAMS_MAX, `${EVENT_STREAMS_MAX} event streams`);
  readonly #bodies = new Capacity(ALL_BODIES_BYTES_MAX, `${ALL_BODIES_BYTES_MAX / MIB} MiB of request bodies`);
  readonly #results = new Capacity(
    ALL_RESULTS_BYTES_MAX,
    `${ALL_RESULTS_BYTES_MAX / MIB} MiB of records in HTTP reads`,
  );

  constructor(options: RequestHandlerOptions) {
    this.#options = options;
    this.#node = options.node;
    this.#incarnation = randomUuid(options.node.random);
    this.#hostNames = new Set(options.hostNames.map((name) => name.toLowerCase()));
  }

  /** Never rejects. */
  async handle(exchange: Exchange): Promise<void> {
    const { request, response, disconnected } = exchange;
    try {
      await this.#serve(exchange);
    } catch (thrown) {
      const error = thrown instanceof TestkitError ? thrown : this.#unexpected(thrown);
      if (disconnected.aborted || response.headersSent) {
        response.destroy();
        return;
      }
      // Node would otherwise read the rest of a refused body, however long it is.
      if (!request.complete) response.setHeader('connection', 'close');
      sendError(response, error);
    }
  }

  async #serve(exchange: Exchange): Promise<void> {
    const { request, response, peer } = exchange;
    const { clusterId } = this.#options;
    const scheme = usesTls(peer.securityProtocol) ? 'https' : 'http';
    assertSameSite(request, { scheme, hostNames: this.#hostNames });
    const caller = await this.#callerOf(exchange);
    const [, typedPath = '', search] = /^([^?]*)(.*)$/s.exec(request.url ?? '') ?? [];
    const path = typedPath.startsWith('/api/') ? typedPath.replace(/\/$/, '') : typedPath;
    const method = request.method === 'HEAD' ? 'GET' : (request.method ?? '');
    const document = this.#documents.get(path);
    if (document !== undefined) {
      if (method !== 'GET') throw wrongMethod(method, path, ['GET']);
      const { body, headers } = document({
        clusterId,
        nodeId: this.#node.nodeId,
        incarnation: this.#incarnation,
        principal: caller.principal,
        securityProtocol: peer.securityProtocol,
        saslMechanisms: usesSasl(peer.securityProtocol)
          ? [...this.#options.sasl(peer.listenerName)!.mechanisms().keys()]
          : [],
        acceptsHtml: request.headers.accept?.includes('text/html') === true,
      });
      return send(response, 200, body, headers);
    }
    const match = matchRoute(method, path);
    assertJsonType(request);
    const query = new URLSearchParams(search);
    if (match.name === 'events' && wantsEventStream(request)) {
      return this.#streams.during(() => this.#follow(exchange, inputOfQuery(match, query), caller));
    }
    const capacity = match.route.waits ? this.#waits : this.#calls;
    return capacity.during(() =>
      this.#results.withShare((onResultBytes) => this.#call(exchange, { match, query, caller, onResultBytes })),
    );
  }

  async #callerOf({ request, peer, disconnected }: Exchange): Promise<HttpCaller> {
    const { listenerName, securityProtocol, clientAddress, localHost } = peer;
    const connection = { listenerName, securityProtocol, clientAddress, localHost };
    if (!usesSasl(securityProtocol)) return { ...connection, principal: peer.principal };
    const login =
      this.#logins.get(listenerName) ?? new BasicLogin(this.#options.sasl(listenerName)!, this.#node.random);
    this.#logins.set(listenerName, login);
    const principal = await login.principalOf({
      authorization: request.headers.authorization,
      signal: disconnected,
      onFailure: (cause) => this.#node.events.report(loginDenied(peer, `HTTP authentication failed: ${cause}`)),
    });
    return { ...connection, principal };
  }

  async #call(
    { request, response, disconnected, interrupted }: Exchange,
    { match, query, caller, onResultBytes }: Call,
  ): Promise<void> {
    const { name, route } = match;
    const { clock, timer } = this.#node;
    // A change that is in flight at shutdown may finish, like a Kafka request.
    const signal = route.waits ? interrupted : disconnected;
    const run = (input: object) => this.#run(name, input, { caller, signal, onResultBytes });
    let output: Output<OperationName>;
    if (route.method === 'GET') output = await run(inputOfQuery(match, query));
    else {
      if (route.method === 'POST') assertNoQuery(query);
      // A DELETE also waits for its body, so that a client knows that nothing has changed before "100 Continue".
      const bytesMax = name === 'produce' ? RECORDS_BODY_BYTES_MAX : OTHER_BODY_BYTES_MAX;
      const body = { request, response, bytesMax, memory: this.#bodies, timer, signal: interrupted };
      output = await withBody(body, async (text) => {
        if (name !== 'produce') return run({ ...inputOfQuery(match, query), ...inputOfBody(match, text) });
        const records = await runTimeSliced(recordsOfBody(text), timeSlices({ clock, timer, signal }));
        return run({ ...match.fields, records });
      });
    }
    if (name === 'records') await sendRecords(response, output as RecordData[], { clock, timer, signal: disconnected });
    else if (route.status !== 204) sendJson(response, route.status ?? 200, output);
    else {
      startResponse(response, 204, {});
      response.end();
    }
  }

  #follow(exchange: Exchange, input: object, caller: HttpCaller): Promise<void> {
    const { request, response, interrupted: signal } = exchange;
    const read = async (next: object) => {
      const page = await this.#run('events', next, { caller, signal });
      // The user may have been removed during the wait.
      await this.#callerOf(exchange);
      return page;
    };
    return streamEvents({ request, response, input, read, timer: this.#node.timer, signal });
  }

  async #run<Name extends OperationName>(
    name: Name,
    input: object,
    { caller, signal, onResultBytes }: Pick<Call, 'caller' | 'onResultBytes'> & { signal: AbortSignal },
  ): Promise<Output<Name>> {
    signal.throwIfAborted();
    const { cluster } = this.#node;
    return unlessAborted(
      inSession({ cluster, caller, signal, onResultBytes }, (session) => runOperation(session, name, input)),
      signal,
    );
  }

  #unexpected(error: unknown): HttpError {
    this.#node.logger.error('an HTTP request failed', { error: error instanceof Error ? error.stack : String(error) });
    return new HttpError(500, 'OTTLA_REQUEST_FAILED', "The request failed unexpectedly. See the broker's log.");
  }
}
