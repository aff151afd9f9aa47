/** Downloads a small document, such as an identity provider's keys. */
import { type ClientTls, tlsErrorText, verificationOptions } from './tls-context.ts';
import { explainRefusal } from './tls-refusals.ts';

const BODY_BYTES_MAX = 1024 * 1024;
/** The limit for a whole download, including its redirects. */
const TIMEOUT_MS = 10_000;
/** The same limit as in Java. */
const REDIRECTS_MAX = 20;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];

interface Download {
  /** It is called only for an HTTPS URL. */
  readonly tls: () => ClientTls;
  readonly stop: AbortSignal;
  readonly timeout: AbortSignal;
}

/**
 * Follows redirects, but never from HTTPS to HTTP. Rejects unless the last status is 200. No error contains the path or
 * the credentials of a URL.
 */
export async function httpGet(firstUrl: URL, tls: () => ClientTls, stop: AbortSignal): Promise<Buffer> {
  const download = { tls, stop, timeout: AbortSignal.timeout(TIMEOUT_MS) };
  let url = firstUrl;
  for (let count = 0; count <= REDIRECTS_MAX; count++) {
    const response = await getOnce(url, download);
    if ('body' in response) return response.body;
    url = redirectTarget(url, response.location);
  }
  throw new Error(`${firstUrl.host} leads to more than ${REDIRECTS_MAX} redirects`);
}

function redirectTarget(from: URL, location: string): URL {
  const to = URL.canParse(location, from.href) ? new URL(location, from) : null;
  if (to?.protocol !== 'https:' && to?.protocol !== 'http:') {
    throw new Error(`${from.host} redirects to a location that is not an HTTP URL`);
  }
  if (from.protocol === 'https:' && to.protocol === 'http:') {
    throw new Error(`${from.host} redirects from HTTPS to HTTP (${to.host}), where the response could be forged`);
  }
  // The credentials of a URL are sent only to its own origin.
  if (to.origin === from.origin) [to.username, to.password] = [from.username, from.password];
  return to;
}

function getOnce(url: URL, { tls: tlsOf, stop, timeout }: Download): Promise<{ body: Buffer } | { location: string }> {
  const tls = url.protocol === 'https:' ? tlsOf() : null;
  const { get } = process.getBuiltinModule(tls === null ? 'node:http' : 'node:https');
  const options = {
    agent: false,
    signal: stop,
    headers: { accept: 'application/json' },
    ...(tls && verificationOptions(tls)),
  };
  return new Promise((resolve, reject) => {
    const fail = (cause: string): void => {
      reject(new Error(cause));
      request.destroy();
    };
    const request = get(url, options, (response) => {
      const { statusCode = 0, headers } = response;
      if (REDIRECT_STATUSES.includes(statusCode) && headers.location !== undefined) {
        resolve({ location: headers.location });
        return void request.destroy();
      }
      if (statusCode !== 200) return fail(`${url.host} responded with status ${statusCode}`);
      const chunks: Buffer[] = [];
      let bytes = 0;
      response.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > BODY_BYTES_MAX) fail(`the response of ${url.host} is longer than ${BODY_BYTES_MAX} bytes`);
      });
      response.on('end', () => resolve({ body: Buffer.concat(chunks) }));
      response.on('error', () => fail(`${url.host} closed the connection during its response`));
    });
    if (tls !== null) request.on('socket', (socket) => explainRefusal(socket, tls.context));
    // If the host has several addresses, the error has a code but no message.
    request.on('error', (error: NodeJS.ErrnoException) => fail(`${url.host}: ${tlsErrorText(error) || error.code}`));
    timeout.onabort = () => fail(`${url.host} did not respond within ${TIMEOUT_MS} ms`);
  });
}
