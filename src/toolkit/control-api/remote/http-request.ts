/**
 * Sends one HTTP request to one broker, on a connection of its own. A kept connection could be stale after a restart,
 * and a failure on it would not show whether the request was applied.
 */

import type { ClientRequest, RequestOptions } from 'node:http';
import type { Timer } from '../../../base/clock.ts';
import type { Endpoint } from '../../../config/listeners.ts';
import { literalAddress } from '../../../net/host-lookup.ts';
import { type ClientTls, verificationOptions } from '../../../net/tls-context.ts';
import { explainRefusal } from '../../../net/tls-refusals.ts';
import { OWN_CALL_HEADER } from '../../client/schemas/registry-transport.ts';
import { WARNING_HEADER, warnCaller } from '../warnings.ts';

export interface HttpTarget {
  readonly address: Endpoint;
  readonly tls?: ClientTls | undefined;
  readonly login?: { readonly username: string; readonly password: string } | undefined;
  /** A bearer token, or the secret of a control port. */
  readonly token?: string;
  readonly timer: Timer;
  /** Whether this may be another server than a broker. It gets its real name in `Host`, and a body without waiting. */
  readonly isForeign?: boolean;
  /** Receives the broker's warnings, which are otherwise emitted as warnings of the process. */
  readonly warn?: ((message: string) => void) | undefined;
}

export interface HttpCall {
  readonly method: string;
  readonly path: string;
  /** A request with a body waits for "100 Continue" before it sends the body. */
  readonly body?: string | undefined;
  /** The time limit for the response, once the broker has the request. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** Whether the call changes nothing, so that it may be repeated. */
  readonly isReadOnly?: boolean;
  readonly responseBytesMax?: number;
}

export interface HttpResponse {
  readonly status: number;
  readonly body: Buffer;
  readonly headers?: NodeJS.Dict<string | string[]>;
}

export interface HttpFailure {
  readonly error: NodeJS.ErrnoException;
  /** How far the request got. Only in the phase `sent` may the broker have applied it. */
  readonly phase: 'connecting' | 'handshake' | 'connected' | 'sent';
}

/** The time limit for the connection, and for the broker to ask for the body. */
export const ACCEPT_TIMEOUT_MS = 10_000;

/** When `stalled` resolves, the request fails, unless it is a change that the broker may already have received. */
export function sendHttp(
  target: HttpTarget,
  call: HttpCall,
  stalled?: Promise<void>,
): Promise<HttpResponse | HttpFailure> {
  const { address, tls, timer } = target;
  const { method, path, body, timeoutMs, signal, responseBytesMax = Number.POSITIVE_INFINITY } = call;
  const waitsForContinue = body !== undefined && target.isForeign !== true;

  return new Promise((resolve) => {
    const newRequest = target.isForeign === true ? foreignRequest : unmockedRequest;
    const request = newRequest(tls !== undefined, {
      ...address,
      method,
      path,
      headers: headersOf(target, call),
      // The server name extension must not hold an IP address (RFC 6066).
      ...(tls && {
        ...verificationOptions(tls),
        servername: literalAddress(address.host) === null ? address.host : '',
      }),
    });

    let phase: HttpFailure['phase'] = 'connecting';
    let isSettled = false;
    const limit = (limitMs: number) =>
      timer.schedule(limitMs, () =>
        fail(Object.assign(new Error(`no response within ${limitMs} ms`), { code: 'ETIMEDOUT' })),
      );
    let deadline = limit(ACCEPT_TIMEOUT_MS);

    const settle = (result: HttpResponse | HttpFailure): void => {
      isSettled = true;
      deadline.cancel();
      signal?.removeEventListener('abort', abort);
      request.destroy();
      resolve(result);
    };
    const fail = (error: Error): void => settle({ error, phase });
    const abort = (): void => fail(new Error('the call was cancelled'));

    const sent = (): void => {
      if (isSettled) return;
      phase = 'sent';
      deadline.cancel();
      deadline = limit(timeoutMs);
    };

    signal?.addEventListener('abort', abort);
    stalled?.then(
      () => {
        if (phase === 'sent' && call.isReadOnly !== true) return;
        fail(Object.assign(new Error('the broker is paused or hangs'), { code: 'ETIMEDOUT' }));
      },
      () => undefined,
    );

    request.on('error', fail);
    request.on('socket', (socket) => {
      if (tls !== undefined) explainRefusal(socket, tls.context);
      socket.once('connect', () => {
        phase = 'handshake';
      });
      socket.once(tls === undefined ? 'connect' : 'secureConnect', () => {
        phase = 'connected';
        if (!waitsForContinue) sent();
      });
    });

    request.on('response', (response) => {
      const warning = response.headers[WARNING_HEADER];
      if (typeof warning === 'string' && target.isForeign !== true) (target.warn ?? warnCaller)(warning);
      const chunks: Buffer[] = [];
      let size = 0;
      response.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        size += chunk.length;
        if (size > responseBytesMax) fail(new Error(`the response is over the limit of ${responseBytesMax} bytes`));
      });
      response.on('error', fail);
      response.on('end', () =>
        settle({ status: response.statusCode ?? 0, body: Buffer.concat(chunks), headers: response.headers }),
      );
    });

    if (!waitsForContinue) request.end(body);
    else {
      request.once('continue', () => {
        sent();
        request.end(body);
      });
    }
  });
}

/**
 * A foreign server may be reachable only through a proxy, which a preloaded module installs by wrapping `request` or by
 * replacing the global agent. For `agent: false`, Node.js would construct the replacement's class without its arguments.
 */
function foreignRequest(isSecure: boolean, options: RequestOptions): ClientRequest {
  const { request, globalAgent, Agent } = process.getBuiltinModule(isSecure ? 'node:https' : 'node:http');
  return request({ ...options, agent: globalAgent.constructor === Agent ? false : globalAgent });
}

/**
 * nock and msw replace `request` and `ClientRequest` in `node:http`, often before Ottla is imported, and then refuse or
 * stall these calls. The module that defines the class still has the original.
 */
function unmockedRequest(isSecure: boolean, options: RequestOptions): ClientRequest {
  const http = process.getBuiltinModule('node:http');
  const original = process.getBuiltinModule('node:_http_client') as Partial<typeof http> | undefined;
  const { Agent } = isSecure ? process.getBuiltinModule('node:https') : http;
  const Request = original?.ClientRequest ?? http.ClientRequest;
  return new Request({ ...options, protocol: isSecure ? 'https:' : 'http:', agent: new Agent() });
}

function headersOf({ login, token, isForeign = false }: HttpTarget, { body }: HttpCall): Record<string, string> {
  return {
    // The broker checks this header to stop DNS rebinding in browsers. A program may reach it under any name that a
    // Kafka client can use, such as the name of a container.
    ...(!isForeign && { host: 'localhost' }),
    [OWN_CALL_HEADER]: 'true',
    accept: 'application/json',
    // A proxy's agent might otherwise keep the connection.
    connection: 'close',
    ...(token && { authorization: `Bearer ${token}` }),
    ...(login && { authorization: `Basic ${Buffer.from(`${login.username}:${login.password}`).toString('base64')}` }),
    ...(body !== undefined && {
      'content-type': 'application/json',
      'content-length': String(Buffer.byteLength(body)),
      ...(!isForeign && { expect: '100-continue' }),
    }),
  };
}
