/** Writes responses: the headers that all of them share, JSON bodies, and errors. */
import type { ServerResponse } from 'node:http';
import { unlessAborted, type Waits } from '../../base/abortable-waits.ts';
import type { OttlaErrorCode } from '../../base/ottla-error.ts';
import { TestkitError } from '../public/errors.ts';

export type Headers = Readonly<Record<string, string | string[]>>;

export interface Document {
  readonly body: string | Buffer;
  /** These replace the default headers, which are those of a JSON response that may load nothing. */
  readonly headers?: Headers;
}

/** An error in the format of a service. */
export interface ErrorResponse extends Document {
  readonly status: number;
  readonly body: string;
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

export function startResponse(response: ServerResponse, status: number, headers: Headers): void {
  response.writeHead(status, { ...SHARED_HEADERS, ...headers });
}

export function send(response: ServerResponse, status: number, body: string | Buffer, headers: Headers = {}): void {
  const length = String(Buffer.byteLength(body));
  startResponse(response, status, { 'content-type': JSON_TYPE, 'content-length': length, ...headers });
  response.end(body);
}

/** Returns a whole response that closes its connection, for a client whose request was not parsed. */
export function rawErrorResponse({ status, body, headers: ownHeaders }: ErrorResponse): string {
  const headers = {
    ...SHARED_HEADERS,
    'content-type': JSON_TYPE,
    'content-length': Buffer.byteLength(body),
    ...ownHeaders,
    connection: 'close',
  };
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  return `HTTP/1.1 ${status} Error\r\n${lines.join('')}\r\n${body}`;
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
