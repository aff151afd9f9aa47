/** Downloads a small document, such as an identity provider's keys. Redirects are not followed. */
import type { KeyMaterial } from '../security/tls/key-material.ts';

const BODY_BYTES_MAX = 1024 * 1024;
const TIMEOUT_MS = 10_000;

/** Rejects unless the status is 200. No error contains the path or the credentials of the URL. */
export function httpGet(url: URL, { keyPem, chainPem, trustedPem }: KeyMaterial, stop: AbortSignal): Promise<Buffer> {
  const { get } = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  const options = {
    agent: false,
    signal: stop,
    headers: { accept: 'application/json' },
    // This is explicit so that NODE_TLS_REJECT_UNAUTHORIZED has no effect.
    rejectUnauthorized: true,
    ...(trustedPem === null ? {} : { ca: [...trustedPem], allowPartialTrustChain: true }),
    ...(keyPem === null ? {} : { key: keyPem, cert: chainPem.join('') }),
  };
  return new Promise((resolve, reject) => {
    const fail = (cause: string): void => {
      reject(new Error(cause));
      request.destroy();
    };
    const request = get(url, options, (response) => {
      if (response.statusCode !== 200) return fail(`${url.host} responded with status ${response.statusCode}`);
      const chunks: Buffer[] = [];
      let bytes = 0;
      response.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > BODY_BYTES_MAX) fail(`the response of ${url.host} is longer than ${BODY_BYTES_MAX} bytes`);
      });
      response.on('end', () => resolve(Buffer.concat(chunks)));
      response.on('error', () => fail(`${url.host} closed the connection during its response`));
    });
    // If the host has several addresses, the error has a code but no message.
    request.on('error', (error: NodeJS.ErrnoException) => fail(`${url.host}: ${error.message || error.code}`));
    timeout.onabort = () => fail(`${url.host} did not respond within ${TIMEOUT_MS} ms`);
  });
}
