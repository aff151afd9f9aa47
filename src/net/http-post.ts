/** Sends requests to an OAuth token endpoint. Redirects are not followed, because they could leak the client secret. */
import type { PostTokenRequest } from '../security/sasl/client/token-endpoint.ts';
import type { KeyMaterial } from '../security/tls/key-material.ts';

export interface HttpPosterOptions {
  readonly url: URL;
  readonly stores: KeyMaterial;
  /** The timeout for a whole request, including its response. */
  readonly timeoutMs: number;
}

const RESPONSE_BYTES_MAX = 256 * 1024;

export function httpPoster({ url, stores, timeoutMs }: HttpPosterOptions): PostTokenRequest {
  const { keyPem, chainPem, trustedPem } = stores;
  const tls = {
    rejectUnauthorized: true,
    ...(keyPem === null ? {} : { key: keyPem, cert: chainPem.join('\n') }),
    ...(trustedPem === null ? {} : { ca: [...trustedPem], allowPartialTrustChain: true }),
  };
  return ({ headers, body }) =>
    new Promise((resolve, reject) => {
      const client =
        url.protocol === 'https:' ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http');
      const signal = AbortSignal.timeout(timeoutMs);
      const fail = (error: Error): void =>
        reject(signal.aborted ? new Error(`no response within ${timeoutMs} ms`) : error);
      const request = client.request(url, { method: 'POST', headers, agent: false, signal, ...tls }, (response) => {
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
      // The socket is unreferenced, so that a pending request does not keep the process alive after the node stops.
      request.on('socket', (socket) => socket.unref());
      request.on('error', fail);
      request.end(body);
    });
}
