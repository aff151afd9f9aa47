/** Writes responses: the headers that all of them share, JSON bodies, and errors with their statuses. */
import type { ServerResponse } from 'node:http';
import { unlessAborted, type Waits } from '../base/abortable-waits.ts';
import type { OttlaErrorCode } from '../base/ottla-error.ts';
import { isRetriable } from '../client/request-errors.ts';
import { TestkitError } from '../public/errors.ts';

export type Headers = Readonly<Record<string, string>>;

export interface Document {
  readonly body: string | Buffer;
  /** These replace the default headers, which are those of a JSON response that may load nothing. */
  readonly headers?: Headers;
}

export const JSON_TYPE = 'application/json; charset=utf-8';
/** How long a client may leave one piece of a streamed response unread. */
const READ_TIMEOUT_MS = 30_000;

/** There are no CORS headers, so a page from another site cannot read a response. These headers stop it from embedding one. */
const SHARED_HEADERS: Headers = {
  'cache-control': 'no-store',
  'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
  'cross-origin-resource-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
};

/** An error whose status or headers do not follow from its code. */
export class HttpError extends TestkitError {
  readonly status: number;
  readonly headers: Headers;

  constructor(status: number, code: OttlaErrorCode, message: string, headers: Headers = {}) {
    super(code, message);
    this.status = status;
    this.headers = headers;
  }
}

export function statusOf(error: TestkitError): number {
  if (error instanceof HttpError) return error.status;
  switch (error.code) {
    case 'OTTLA_INVALID_ARGUMENT':
      return 400;
    case 'OTTLA_NOT_AUTHORIZED':
    case 'OTTLA_NOT_ENABLED':
      return 403;
    case 'OTTLA_NOT_FOUND':
    case 'OTTLA_NO_SUCH_BROKER':
      return 404;
    case 'OTTLA_ALREADY_EXISTS':
    case 'OTTLA_FAULT_NOT_HIT':
      return 409;
    case 'OTTLA_NOT_RUNNING':
      return 503;
    // Browsers silently repeat a request after a 408, so a wait that timed out does not use that status.
    case 'OTTLA_TIMEOUT':
      return 504;
    default:
      return isRetriable(error) ? 503 : 422;
  }
}

export function errorJson({ code, message, kafkaError }: TestkitError): string {
  return JSON.stringify({ code, message, kafkaError });
}

export function startResponse(response: ServerResponse, status: number, headers: Headers): void {
  response.writeHead(status, { ...SHARED_HEADERS, ...headers });
}

export function send(response: ServerResponse, status: number, body: string | Buffer, headers: Headers = {}): void {
  const length = String(Buffer.byteLength(body));
  startResponse(response, status, { 'content-type': JSON_TYPE, 'content-length': length, ...headers });
  response.end(body);
}

export function sendError(response: ServerResponse, error: TestkitError): void {
  send(response, statusOf(error), `${errorJson(error)}\n`, error instanceof HttpError ? error.headers : {});
}

/** Returns a whole response that closes its connection, for a client whose request was not parsed. */
export function rawErrorResponse(error: TestkitError): string {
  const body = `${errorJson(error)}\n`;
  const headers = {
    ...SHARED_HEADERS,
    'content-type': JSON_TYPE,
    'content-length': Buffer.byteLength(body),
    connection: 'close',
  };
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  return `HTTP/1.1 ${statusOf(error)} Error\r\n${lines.join('')}\r\n${body}`;
}

/** Writes one piece of a streamed response, and waits until there is room for the next. Disconnects a stalled reader. */
export async function writePiece(
  response: ServerResponse,
  piece: string | Buffer,
  { timer, signal }: Waits,
): Promise<void> {
  if (response.write(piece)) return;
  const deadline = timer.schedule(READ_TIMEOUT_MS, () => response.destroy());
  try {
    await unlessAborted(new Promise((resolve) => response.once('drain', resolve)), signal);
  } finally {
    deadline.cancel();
  }
}
