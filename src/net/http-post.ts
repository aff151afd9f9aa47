/** Sends requests to an OAuth token endpoint. Redirects are not followed, because they could leak the client secret. */
import type { PostTokenRequest } from '../security/sasl/client/token-endpoint.ts';
import type { KeyMaterial } from '../security/tls/key-material.ts';
import { type ClientTls, httpsClientTls, verificationOptions } from './tls-context.ts';
import { explainRefusal } from './tls-refusals.ts';

export interface HttpPosterOptions {
  readonly url: URL;
  readonly stores: KeyMaterial;
  readonly allowsWeakCertificates: boolean;
  /** The timeout for a whole request, including its response. */
  readonly timeoutMs: number;
  /** Whether a pending request keeps the process alive. A command needs that, and a node that has stopped must not. */
  readonly holdsProcess?: boolean;
}

const RESPONSE_BYTES_MAX = 256 * 1024;

export function httpPoster({
  url,
  stores,
  allowsWeakCertificates,
  timeoutMs,
  holdsProcess,
}: HttpPosterOptions): PostTokenRequest {
  let tls: ClientTls | undefined;
  return ({ headers, body }) =>
    new Promise((resolve, reject) => {
      if (url.protocol === 'https:') tls ??= httpsClientTls(stores, allowsWeakCertificates);
      const client = tls === undefined ? process.getBuiltinModule('node:http') : process.getBuiltinModule('node:https');
      const signal = AbortSignal.timeout(timeoutMs);
      const fail = (error: Error): void =>
        reject(signal.aborted ? new Error(`no response within ${timeoutMs} ms`) : error);
      const options = { method: 'POST', headers, agent: false, signal, ...(tls && verificationOptions(tls)) };
      const request = client.request(url, options, (response) => {
        const chunks: Buffer[] = [];
        let size = 0;
        response.on('data', (chunk: Buffer) => {
          chunks.push(chunk);
          size += chunk.length;
          if (size > RESPONSE_BYTES_MAX) request.destroy(new Error('the response is too large'));
        });
        response.on('error', fail);
        response.on('end', () => resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks).toString() }));
      });
      if (holdsProcess !== true) request.on('socket', (socket) => socket.unref());
      request.on('socket', (socket) => tls && explainRefusal(socket, tls.context));
      request.on('error', fail);
      request.end(body);
    });
}
