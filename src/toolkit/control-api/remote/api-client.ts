/** Calls the HTTP API of a cluster. It moves to the next address after a failure, unless that could repeat a change. */
import { setMaxListeners } from 'node:events';
import { type Endpoint, formatEndpoint } from '../../../config/listeners.ts';
import { TestkitError } from '../../public/errors.ts';
import { API_ROOT, type ApiIndex } from '../http/routes.ts';
import { explainFailure, type OptionHints } from './failure-causes.ts';
import {
  ACCEPT_TIMEOUT_MS,
  type HttpCall,
  type HttpFailure,
  type HttpResponse,
  type HttpTarget,
  sendHttp,
} from './http-request.ts';
import { untilStalled } from './stall-watch.ts';

export interface ApiClientOptions extends Omit<HttpTarget, 'address'> {
  readonly addresses: readonly Endpoint[];
  /** Returns the bearer token for the next call. */
  readonly tokens?: (() => Promise<string>) | undefined;
  /** Defaults to the options of `connect()`. */
  readonly hints?: OptionHints;
}

export interface ApiCall<Result> extends HttpCall {
  readonly isReadOnly: boolean;
  /** Decodes the body of a successful response. Throws if the body is not what Ottla sends. */
  decode(body: Buffer): Result;
  /** Decodes a failure in another format than the API's. Returns null for any other failure. */
  decodeFailure?(response: HttpResponse): Result | null;
}

const CONNECT_HINTS: OptionHints = {
  tls: "{ tls: true } or { ca } with the broker's CA certificate",
  ca: "{ ca } with the broker's CA certificate",
  certificate: '{ cert, key } with a certificate that the broker trusts',
  login: '{ username, password }',
  token: '{ token }',
};

/** The connection failed after a call that changes something was sent, so the change may have been applied. */
export class InterruptedCallError extends TestkitError {}

export class ApiClient {
  readonly #options: ApiClientOptions;
  readonly #hints: OptionHints;
  /** The index of the address that responded last. */
  #preferred = 0;

  constructor(options: ApiClientOptions) {
    this.#options = options;
    this.#hints = options.hints ?? CONNECT_HINTS;
  }

  /** The URL of the address that responded last. */
  get origin(): string {
    const { addresses, tls } = this.#options;
    return `${tls === undefined ? 'http' : 'https'}://${formatEndpoint(addresses[this.#preferred]!)}`;
  }

  /** Checks that an address serves the API and accepts the login. */
  index(): Promise<ApiIndex> {
    const decode = (body: Buffer): ApiIndex => {
      const index: ApiIndex = JSON.parse(body.toString());
      if (index.name !== 'Ottla') throw new Error('the response is not the index of the API');
      return index;
    };
    return this.call({ method: 'GET', path: API_ROOT, timeoutMs: ACCEPT_TIMEOUT_MS, isReadOnly: true, decode });
  }

  async call<Result>(call: ApiCall<Result>): Promise<Result> {
    const { addresses, tokens } = this.#options;
    const bearer = tokens && { token: await tokens() };
    const first = this.#preferred;
    const failures: (() => TestkitError | Promise<TestkitError>)[] = [];
    for (let step = 0; step < addresses.length; step++) {
      const index = (first + step) % addresses.length;
      const target = { ...this.#options, ...bearer, address: addresses[index]! };
      assertNotCancelled(call);
      const untried = [...addresses, ...addresses].slice(first + step + 1, first + addresses.length);
      const result = await this.#send(target, call, untried);
      assertNotCancelled(call);
      if ('error' in result) {
        this.#preferred = (index + 1) % addresses.length;
        if (result.phase === 'sent' && !call.isReadOnly) {
          const message =
            `The connection to ${formatEndpoint(target.address)} failed during the call (${result.error.message}). ` +
            'The call may have been applied, so it was not repeated.';
          throw new InterruptedCallError('OTTLA_UNREACHABLE', message, { cause: result.error });
        }
        failures.push(() => explainFailure(target, result, this.#hints));
        continue;
      }
      try {
        this.#preferred = index;
        return this.#decode(target, call, result);
      } catch (error) {
        if (!(call.isReadOnly && error instanceof TestkitError && error.code === 'OTTLA_NOT_RUNNING')) throw error;
        failures.push(() => error);
      }
    }
    throw combined(await Promise.all(failures.map((explain) => explain())));
  }

  async #send(target: HttpTarget, call: HttpCall, untried: readonly Endpoint[]): Promise<HttpResponse | HttpFailure> {
    if (untried.length === 0) return sendHttp(target, call);
    const ended = new AbortController();
    setMaxListeners(0, ended.signal);
    const others = untried.map((address) => ({ ...target, address }));
    return sendHttp(target, call, untilStalled(target, others, ended.signal)).finally(() => ended.abort());
  }

  #decode<Result>({ address, login, tls }: HttpTarget, call: ApiCall<Result>, response: HttpResponse): Result {
    const { status, body } = response;
    const where = formatEndpoint(address);
    let failure: Pick<TestkitError, 'code' | 'message' | 'kafkaError' | 'write'>;
    try {
      if (status >= 200 && status < 300) return call.decode(body);
      const decoded = call.decodeFailure?.(response) ?? null;
      if (decoded !== null) return decoded;
      failure = JSON.parse(body.toString());
      // The registry refuses a login in its own format.
      if (status === 401 && call.decodeFailure !== undefined && 'error_code' in failure)
        failure = { code: 'OTTLA_NOT_AUTHENTICATED', message: failure.message, kafkaError: null };
      if (!failure.code.startsWith('OTTLA_')) throw new Error('the response is not an error of the API');
    } catch (cause) {
      const message = `${where} is an HTTP server, but not an Ottla broker (status ${status}). Use the broker's Kafka port.`;
      throw new TestkitError('OTTLA_UNREACHABLE', message, { cause });
    }
    const { code, message, kafkaError, write } = failure;
    if (status === 401 && login === undefined && this.#options.tokens === undefined) {
      const orToken = message.includes('Bearer') ? ` For OAUTHBEARER, pass ${this.#hints.token}.` : '';
      throw new TestkitError(code, `${where} requires a login. Pass ${this.#hints.login}.${orToken}`);
    }
    if (status === 400 && code === 'OTTLA_NOT_ENABLED' && tls === undefined) {
      throw new TestkitError('OTTLA_UNREACHABLE', `${where} uses TLS. Pass ${this.#hints.tls}.`);
    }
    throw new TestkitError(code, message, { write, ...(kafkaError !== null && { kafkaError }) });
  }
}

function assertNotCancelled({ signal }: HttpCall): void {
  if (signal?.aborted === true) throw new TestkitError('OTTLA_NOT_RUNNING', 'The call was cancelled.');
}

function combined(errors: readonly TestkitError[]): TestkitError {
  if (errors.length === 1) return errors[0]!;
  const { code } = errors.find((error) => error.code !== 'OTTLA_UNREACHABLE') ?? errors[0]!;
  const causes = errors.map(({ message }) => `\n  ${message}`).join('');
  return new TestkitError(code, `None of the ${errors.length} addresses served the call:${causes}`);
}
