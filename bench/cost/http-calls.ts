/** The HTTP client of the cost table, and a valid call for every route. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { API_ROOT, ROUTES } from '../../src/toolkit/control-api/http/routes.ts';
import type { OperationName } from '../../src/toolkit/public/operations.ts';
import { type CostBroker, type Outcome, SERVED } from './row.ts';

export interface HttpCall {
  /** The values of the path's fields, already percent-encoded. They replace those of `PATH_FIELDS`. */
  readonly fields?: Readonly<Record<string, string>>;
  readonly query?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** A value other than text or bytes is sent as JSON. */
  readonly body?: unknown;
}

const PATH_FIELDS: Readonly<Record<string, string>> = {
  topic: 'orders',
  group: 'billing',
  subject: 'orders-value',
  memberId: 'member',
  broker: '1',
  user: 'bob',
  id: 'absent',
};

/** Resolves when the headers of the response have arrived. Its body stays unread. */
export async function open(
  { host, port }: CostBroker,
  name: OperationName,
  { fields, query, headers, body }: HttpCall = {},
): Promise<IncomingMessage> {
  const { method, path } = ROUTES[name];
  const filled = path.replace(/\{(\w+)\}/g, (_, field: string) => fields?.[field] ?? PATH_FIELDS[field]!);
  const content = typeof body === 'string' || Buffer.isBuffer(body) ? body : (JSON.stringify(body) ?? '');
  const sent = request({
    host,
    port,
    method,
    path: `${API_ROOT}${filled}${query === undefined ? '' : `?${query}`}`,
    headers: { 'content-type': 'application/json', 'content-length': Buffer.byteLength(content), ...headers },
    agent: false,
  });
  sent.end(content);
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  // The broker may close the connection in the middle of a body that it has refused.
  sent.on('error', () => undefined);
  return response;
}

export async function outcomeOf(response: IncomingMessage): Promise<Outcome> {
  const status = response.statusCode ?? 0;
  if (status < 400) return once(response.resume(), 'end').then(() => SERVED);
  const message = Buffer.concat(await response.toArray()).toString();
  if (status === 500 || message.includes('UNKNOWN_SERVER_ERROR')) return { kind: 'failed', message };
  const isLimit = /OTTLA_LIMIT_EXCEEDED|MESSAGE_TOO_LARGE|at most|limit of/.test(message);
  return isLimit ? { kind: 'refused', message } : SERVED;
}

export async function send(broker: CostBroker, name: OperationName, call?: HttpCall): Promise<Outcome> {
  return outcomeOf(await open(broker, name, call));
}

/** Makes a call that must succeed, and returns the body of its response. */
export async function succeed(broker: CostBroker, name: OperationName, call?: HttpCall): Promise<string> {
  const response = await open(broker, name, call);
  const text = Buffer.concat(await response.toArray()).toString();
  if ((response.statusCode ?? 0) >= 400) throw new Error(`${name} failed: ${text}`);
  return text;
}

/** A failure outweighs a refusal, and a refusal outweighs a success. */
export function worstOf(outcomes: readonly Outcome[]): Outcome {
  return outcomes.find(({ kind }) => kind === 'failed') ?? outcomes.find(({ kind }) => kind === 'refused') ?? SERVED;
}

/** Joins `count` generated items with commas. */
export function items(count: number, item: (index: number) => string, separator = ','): string {
  return Array.from({ length: count }, (_, index) => item(index)).join(separator);
}
