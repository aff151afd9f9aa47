/**
 * Serves one HTTP request:
 *
 *     guards → login → route → permission → limits → input → operation, as the client's principal → response
 */

import { unlessAborted } from '../../../base/abortable-waits.ts';
import { ownCli } from '../../../base/own-cli.ts';
import { PackageLoadError } from '../../../base/packages.ts';
import { runTimeSliced } from '../../../base/steps.ts';
import { type Slices, timeSlices } from '../../../base/time-slices.ts';
import { randomUuid } from '../../../base/uuid.ts';
import { usesTls } from '../../../config/listener-protocols.ts';
import { isLoopback } from '../../../config/listeners.ts';
import type { Permissions } from '../../../security/authorization/permissions.ts';
import type { ConnectionContext } from '../../../wire/connection-context.ts';
import { KafkaError } from '../../../wire/errors.ts';
import { checkedInput } from '../../client/checked-input.ts';
import { CallQueue } from '../../http/call-queue.ts';
import { Capacity, type Share } from '../../http/capacity.ts';
import { assertJsonType, assertSameSite } from '../../http/guards.ts';
import type { ExchangeHandler } from '../../http/http-server.ts';
import type { Exchange } from '../../http/http-session.ts';
import { jsonPieces, sendPieces, streamJson } from '../../http/json-responses.ts';
import { MIB, readBody, utf8Of } from '../../http/request-body.ts';
import type { ErrorResponse } from '../../http/responses.ts';
import { HttpError, send, startResponse } from '../../http/responses.ts';
import { wrongMethod } from '../../http/route-matching.ts';
import { writeJson } from '../../json/json-writer.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Caller, TestkitNode } from '../link/cluster-links.ts';
import { OPERATIONS, runOperation } from '../operations.ts';
import { produceWithSchemas } from '../records/operations.ts';
import { sizeOf } from '../reset/stored-snapshot.ts';
import { inSession, type Session } from '../session.ts';
import { exportedWithBytes } from '../snapshots/exported-snapshot.ts';
import { exportableSnapshot } from '../snapshots/operations.ts';
import { headerText, WARNING_HEADER } from '../warnings.ts';
import { newDocuments } from './documents.ts';
import { errorResponse } from './error-responses.ts';
import { streamEvents, wantsEventStream } from './event-stream.ts';
import { recordsOfBody, writeRecords } from './record-bodies.ts';
import { assertNoQuery, inputOfBody, inputOfQuery, produceInputOf, queryOf } from './request-input.ts';
import { assertAccess } from './route-access.ts';
import { matchRoute, type RouteMatch } from './router.ts';

/** Decides who the caller of a request is, and what it may do. */
export interface HttpAccess {
  /** Rejects with an HttpError if the login fails. */
  callerOf(exchange: Exchange): Promise<Caller>;
  /** After `callerOf`, returns a signal like `interrupted` that also aborts when the caller's token expires. */
  interruptionOf?(exchange: Exchange): AbortSignal;
  permissionsOf(caller: Caller): Permissions;
  saslMechanisms(peer: ConnectionContext): string[];
}

type ServingNode = Pick<TestkitNode, 'nodeId' | 'clock' | 'timer' | 'random' | 'timeBudget' | 'logger' | 'cluster'>;

interface RequestHandlerOptions {
  readonly node: ServingNode;
  readonly clusterId: string;
  /** The names that are accepted in the Host header, besides localhost and IP addresses. */
  readonly hostNames: readonly string[];
  readonly access: HttpAccess;
}

interface Call extends Exchange {
  readonly match: RouteMatch;
  readonly query: URLSearchParams;
  readonly caller: Caller;
  /** Ends the operation. */
  readonly signal: AbortSignal;
  /** The memory of the result, until the client has received it. */
  readonly result: Share;
}

export const CALLS_MAX = 512;
export const WAITS_MAX = 256;
export const EVENT_STREAMS_MAX = 32;
/** These routes load all items of their kind, and their memory can be counted only when they have finished. */
const LISTS = [
  'listTopics',
  'listPartitions',
  'topicStatistics',
  'listGroups',
  'groupOverviews',
  'listSchemas',
  'listTransactions',
  'listAcls',
  'listUsers',
  'listQuotas',
] as const;
const CONCURRENT_LISTS = 4;
export const RECORDS_BODY_BYTES_MAX = 32 * MIB;
const DELIVERY_BODY_BYTES_MAX = 8 * MIB;
export const OTHER_BODY_BYTES_MAX = MIB;

export function bodyBytesMax(name: string): number {
  if (name === 'produce') return RECORDS_BODY_BYTES_MAX;
  return name === 'verifyDelivery' ? DELIVERY_BODY_BYTES_MAX : OTHER_BODY_BYTES_MAX;
}

/** Parsed records are on the heap, so a broker with a heap below 1 GiB gets a part of that as its limit. */
function memoryCapacity({ mibMax, heapShare }: { mibMax: number; heapShare: number }, what: string): Capacity {
  const heapBytes = process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit;
  const mib = Math.min(mibMax, Math.floor((heapBytes * heapShare) / MIB));
  return new Capacity(mib * MIB, `${mib} MiB of ${what}`);
}

/** Lets the response arrive even if the call stops this broker. The connection closes after that response. */
function detach({ peer, response, interrupted }: Exchange): void {
  if (peer.detach === undefined) return;
  // A broker that has begun to stop is already waiting for this connection to close.
  interrupted.throwIfAborted();
  response.setHeader('connection', 'close');
  peer.detach();
}

/** A launcher's control port also serves while all brokers are down. */
function hasQuorum(cluster: ServingNode['cluster']): boolean {
  return cluster.brokerIds().length > 0 && cluster.home.quorum.leaderId !== null;
}

export class RequestHandler implements ExchangeHandler {
  readonly #options: RequestHandlerOptions;
  readonly #node: ServingNode;
  readonly #hostNames: ReadonlySet<string>;
  readonly #incarnation: string;
  readonly #documents = newDocuments();
  // Waits and streams have their own limits, so that they cannot keep out the call that would end them.
  readonly #calls = new Capacity(CALLS_MAX, `${CALLS_MAX} concurrent HTTP calls`);
  readonly #waits = new Capacity(WAITS_MAX, `${WAITS_MAX} concurrent reads and waits over HTTP`);
  readonly #streams = new Capacity(EVENT_STREAMS_MAX, `${EVENT_STREAMS_MAX} event streams`);
  readonly #lists = new Map<string, CallQueue>(LISTS.map((name) => [name, new CallQueue(CONCURRENT_LISTS)]));
  readonly #bodies = memoryCapacity({ mibMax: 256, heapShare: 1 / 4 }, 'request bodies');
  readonly #results = memoryCapacity({ mibMax: 512, heapShare: 1 / 2 }, 'records and responses in HTTP calls');

  constructor(options: RequestHandlerOptions) {
    this.#options = options;
    this.#node = options.node;
    this.#incarnation = randomUuid(options.node.random);
    this.#hostNames = new Set(options.hostNames.map((name) => name.toLowerCase()));
  }

  errorResponse(error: unknown): ErrorResponse {
    return errorResponse(this.#errorOf(error));
  }

  async serve(exchange: Exchange): Promise<void> {
    const { request, response, peer } = exchange;
    const { clusterId, access } = this.#options;
    const scheme = usesTls(peer.securityProtocol) ? 'https' : 'http';
    assertSameSite(request, { scheme, hostNames: this.#hostNames });
    const caller = await access.callerOf(exchange);

    const [, typedPath = '', search = ''] = /^([^?]*)(.*)$/s.exec(request.url ?? '') ?? [];
    const path = typedPath.startsWith('/api/') ? typedPath.replace(/\/$/, '') : typedPath;
    const method = request.method === 'HEAD' ? 'GET' : (request.method ?? '');

    const document = this.#documents.get(path);
    if (document !== undefined) {
      if (method !== 'GET') throw wrongMethod(method, path, ['GET']);
      const cliProgram = isLoopback(peer.clientAddress) && ownCli.program?.();
      const { body, headers } = document({
        clusterId,
        nodeId: this.#node.nodeId,
        incarnation: this.#incarnation,
        hasQuorum: hasQuorum(this.#node.cluster),
        principal: caller === 'owner' ? peer.principal : caller.principal,
        securityProtocol: peer.securityProtocol,
        saslMechanisms: access.saslMechanisms(peer),
        ...(cliProgram && { cliProgram }),
        ...(cliProgram && ownCli.propertiesFile && { cliPropertiesFile: ownCli.propertiesFile }),
        acceptsHtml: request.headers.accept?.includes('text/html') === true,
      });
      return send(response, 200, body, headers);
    }

    const match = matchRoute(method, path);
    assertJsonType(request);
    assertAccess(access.permissionsOf(caller), match);

    const query = queryOf(search);
    const interrupted = access.interruptionOf?.(exchange) ?? exchange.interrupted;
    if (match.name === 'events' && wantsEventStream(request)) {
      return this.#streams.during(() => this.#follow({ ...exchange, interrupted }, inputOfQuery(match, query), caller));
    }

    const capacity = match.route.waits ? this.#waits : this.#calls;
    // A change that is in flight at shutdown may finish, like a Kafka request.
    const signal = match.route.waits ? interrupted : exchange.disconnected;
    return capacity.during(() =>
      this.#results.withShare((result) =>
        this.#call({ ...exchange, interrupted, match, query, caller, signal, result }),
      ),
    );
  }

  async #call(call: Call): Promise<void> {
    const { match, query, response, disconnected } = call;
    const slices = this.#slices(disconnected);
    if (match.name === 'records') {
      const input = checkedInput<'records'>(OPERATIONS.records, inputOfQuery(match, query));
      const records = await this.#inSession(call, (session) => runOperation(session, 'records', input));
      return streamJson(response, (output) => writeRecords(records, output, input.encoding), slices);
    }
    if (match.name === 'exportSnapshot') {
      const { id } = checkedInput<'exportSnapshot'>(OPERATIONS.exportSnapshot, inputOfQuery(match, query));
      const stored = await this.#inSession(call, (session) => exportableSnapshot(session, id));
      call.result.resize(0);
      // A download keeps its snapshot in memory even if the snapshot is deleted.
      return this.#results.withCommon(stored, sizeOf(stored), () =>
        streamJson(response, (output) => writeJson(exportedWithBytes(stored), output), slices),
      );
    }
    const { status = 200, method, waits } = match.route;
    if (status === 204) {
      await this.#bodies.withShare((body) => this.#outputOf(call, body));
      startResponse(response, status, {});
      response.end();
      return;
    }
    // The response to a change is never refused, because the client would repeat the change.
    const onBytes = method === 'GET' || waits ? call.result.resize : call.result.overdraw;
    // No variable holds the output, so that only the pieces stay in memory during a slow download.
    const pieces = await this.#bodies.withShare(async (body) =>
      jsonPieces(await this.#outputOf(call, body), onBytes, slices),
    );
    return sendPieces(response, { status, pieces }, slices);
  }

  async #outputOf(call: Call, { add: reserve }: Share): Promise<unknown> {
    const { request, response, interrupted, match, query, signal } = call;
    const { name, route } = match;
    const { timer } = this.#node;
    const produce = name === 'produce' ? produceInputOf(match, query) : null;
    if (route.method === 'POST' && produce === null) assertNoQuery(query);
    const ofQuery = inputOfQuery(match, query);
    if (route.method === 'GET') {
      const read = () => this.#inSession(call, (session) => runOperation(session, name, ofQuery));
      return this.#lists.get(name)?.run(read) ?? read();
    }
    // A DELETE also waits for its body, so that a client knows that nothing has changed before "100 Continue".
    const bytesMax = bodyBytesMax(name);
    const bytes = await readBody({ request, response, bytesMax, reserve, timer, signal: interrupted });
    const budget = timeSlices(this.#slices(signal));
    const body = await runTimeSliced(utf8Of(bytes, reserve), budget);
    if (produce !== null) {
      // The parser has checked the records. The operation's schema would check all of them again without a pause.
      const records = await runTimeSliced(recordsOfBody(body, reserve), budget);
      return this.#inSession(call, (session) =>
        produceWithSchemas(session, { topic: produce.topic, records }, produce),
      );
    }
    const input = { ...ofQuery, ...(await runTimeSliced(inputOfBody(match, body), budget)) };
    if (route.outlivesBroker) detach(call);
    return this.#inSession(call, (session) => runOperation(session, name, input));
  }

  #follow(exchange: Exchange, input: object, caller: Caller): Promise<void> {
    const { request, response, interrupted: signal } = exchange;
    const read = async (next: object) => {
      const page = await this.#inSession({ caller, signal }, (session) => runOperation(session, 'events', next));
      // The user may have been removed during the wait.
      await this.#options.access.callerOf(exchange);
      return page;
    };
    return streamEvents({ request, response, input, read, timer: this.#node.timer, signal });
  }

  async #inSession<T>(
    { caller, signal, result, response }: Pick<Call, 'caller' | 'signal'> & Partial<Call>,
    action: (session: Session) => Promise<T>,
  ): Promise<T> {
    signal.throwIfAborted();
    const { cluster, timeBudget } = this.#node;
    const warn = (message: string): void => {
      if (response?.headersSent === false) response.setHeader(WARNING_HEADER, headerText(message));
    };
    const options = { cluster, caller, signal, warn, onResultBytes: result?.resize };
    return unlessAborted(
      inSession(options, (session) => action(Object.assign(session, { timeBudget }))),
      signal,
    );
  }

  #slices(signal: AbortSignal): Slices {
    const { clock, timer, timeBudget } = this.#node;
    return { clock, timer, timeBudget, signal };
  }

  #errorOf(error: unknown): TestkitError {
    if (error instanceof TestkitError) return error;
    // The authorizer throws this until it has loaded the ACLs.
    if (error instanceof KafkaError) return new HttpError(503, 'OTTLA_NOT_RUNNING', error.message);
    if (error instanceof PackageLoadError) return new HttpError(500, 'OTTLA_REQUEST_FAILED', error.message);
    this.#node.logger.error('an HTTP request failed', { error: error instanceof Error ? error.stack : String(error) });
    return new HttpError(500, 'OTTLA_REQUEST_FAILED', "The request failed unexpectedly. See the broker's log.");
  }
}
