/** Calls the broker's HTTP API. */

import { OWN_CALL_HEADER } from '../../client/schemas/registry-transport.ts';
import { API_ROOT, ROUTES } from '../../control-api/http/routes.ts';
import { encodeSegment, fieldOf } from '../../http/path-segments.ts';
import type { Input, OperationName, Output } from '../../public/operations.ts';
import { Store } from './store.ts';

/** An error response of the API. The code is OTTLA_UNREACHABLE if there was no response. */
export class ApiError extends Error {
  readonly code: string;
  readonly kafkaError: string | null;

  constructor({ code, message, kafkaError = null }: { code: string; message: string; kafkaError?: string | null }) {
    super(message);
    this.code = code;
    this.kafkaError = kafkaError;
  }
}

/** Returns whether the request names something that is invalid or does not exist, so that a retry is pointless. */
export function isPermanent(error: unknown): boolean {
  return error instanceof ApiError && ['OTTLA_INVALID_ARGUMENT', 'OTTLA_NOT_FOUND'].includes(error.code);
}

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof ApiError && error.code === code;
}

/** False from a request without a response until the broker serves again. */
export const isReachable = new Store(true);

export interface RequestOptions {
  readonly method?: string;
  /** JSON text. */
  readonly body?: string;
  readonly signal?: AbortSignal | undefined;
}

/** Returns the response to a path of the broker, whatever its status. Rejects with an ApiError unless it is aborted. */
export async function send(
  path: string,
  { method = 'GET', body, signal }: RequestOptions,
): Promise<{ response: Response; text: string }> {
  try {
    // The origin has no user name, which `fetch` would refuse in a relative URL of a page that was opened with one.
    const response = await fetch(`${location.origin}${path}`, {
      method,
      signal: signal ?? null,
      body: body ?? null,
      headers: { [OWN_CALL_HEADER]: 'true', ...(body === undefined ? {} : { 'content-type': 'application/json' }) },
    });
    return { response, text: await response.text() };
  } catch {
    signal?.throwIfAborted();
    throw reportUnreachable();
  }
}

function reportUnreachable(): ApiError {
  isReachable.set(false);
  return new ApiError({ code: 'OTTLA_UNREACHABLE', message: 'The broker is not responding.' });
}

/** Returns the text of the response to a path below the API's root. Rejects with an ApiError unless it is aborted. */
export async function request(path: string, options: RequestOptions = {}): Promise<string> {
  const { response, text } = await send(`${API_ROOT}${path}`, options);
  if (response.ok) return text;
  const isJson = response.headers.get('content-type')?.startsWith('application/json') === true;
  // A forwarder responds with one of these in place of a broker that is down.
  if (!isJson && [502, 503].includes(response.status)) throw reportUnreachable();
  throw new ApiError(isJson ? JSON.parse(text) : { code: 'OTTLA_REQUEST_FAILED', message: `HTTP ${response.status}` });
}

/** Runs an operation. `produce` and `records` use the JSON form of a record, so they go through `request`. */
export async function call<Name extends Exclude<OperationName, 'produce' | 'records'>>(
  name: Name,
  input: Input<Name>,
  signal?: AbortSignal,
): Promise<Output<Name>> {
  const { method, path: template } = ROUTES[name];
  const fields = new Map<string, unknown>(Object.entries(input).filter(([, value]) => value !== undefined));
  const segments = template.split('/').map((segment) => {
    const field = fieldOf(segment);
    if (field === null) return segment;
    const value = String(fields.get(field));
    fields.delete(field);
    return encodeSegment(value);
  });
  const path = segments.join('/');
  const query = new URLSearchParams(
    [...fields].flatMap(([field, value]) => [value].flat().map((item) => [field, String(item)])),
  );
  const text = await (method === 'POST'
    ? request(path, { method, signal, body: JSON.stringify(Object.fromEntries(fields)) })
    : request(query.size === 0 ? path : `${path}?${query}`, { method, signal }));
  return JSON.parse(text === '' ? 'null' : text);
}
