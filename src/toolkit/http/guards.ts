/**
 * Keeps web pages of other sites away from the API. A page can reach loopback addresses, and the browser adds the
 * user's client certificate or remembered login to its requests.
 */
import type { IncomingMessage } from 'node:http';
import { quoted } from '../../base/phrases.ts';
import { ALLOWED_HOSTS_SETTING, hostNameOf, isOwnHost } from '../../net/host-header.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import type { ExchangeHandler } from './http-server.ts';
import { HttpError } from './responses.ts';

export interface Site {
  readonly scheme: 'http' | 'https';
  /** The names of this broker, in lower case. */
  readonly hostNames: ReadonlySet<string>;
}

const FORWARDER_ADVICE = "A forwarder, such as a reverse proxy, must pass on the browser's Host header with its port.";

export class RefusedHostError extends HttpError {
  readonly host: string;

  constructor(host: string, message: string) {
    super(403, 'OTTLA_NOT_AUTHORIZED', message);
    this.host = host;
  }
}

/** Many clients print only the status of a response, so the server must report a refused host name itself. */
export function reportingRefusedHosts(
  handler: ExchangeHandler,
  report: (host: string, peer: ConnectionContext) => void,
): ExchangeHandler {
  return {
    errorResponse: (error) => handler.errorResponse(error),
    serve: (exchange) =>
      handler.serve(exchange).catch((error: unknown) => {
        if (error instanceof RefusedHostError) report(error.host, exchange.peer);
        throw error;
      }),
  };
}

/** Throws an HttpError unless the request comes from a program, or from a page that this broker served. */
export function assertSameSite({ headers, method }: IncomingMessage, { scheme, hostNames }: Site): void {
  const host = headers.host?.toLowerCase() ?? '';
  const name = hostNameOf(host);
  if (name === null) {
    throw new HttpError(400, 'OTTLA_INVALID_ARGUMENT', 'The request needs a Host header, such as "localhost:9092".');
  }
  if (!isOwnHost(name, hostNames)) {
    throw new RefusedHostError(
      name,
      `The host name ${quoted(name)} is not accepted, to guard against DNS rebinding. Use localhost or an IP address ` +
        `in the URL or the Host header, add the name to ${ALLOWED_HOSTS_SETTING}, or advertise it with --advertise ` +
        `or advertised.listeners. ${FORWARDER_ADVICE}`,
    );
  }
  if (headers.origin !== undefined) assertOwnOrigin(headers.origin, { scheme, host });
  // Browsers send no Origin for an image, a script or a frame. Only a link that the user follows may cross sites.
  const site = headers['sec-fetch-site'];
  const isLink = method === 'GET' && headers['sec-fetch-dest'] === 'document';
  if ((site === 'cross-site' || site === 'same-site') && !isLink) {
    throw forbidden('A page from another site may not use this API. Call it from a server or a test.');
  }
}

/** An `https` page may use a listener without TLS, because a forwarder may have ended it. The reverse is a downgrade. */
function assertOwnOrigin(origin: string, { scheme, host }: { scheme: Site['scheme']; host: string }): void {
  const page = origin.toLowerCase();
  // A browser omits the default port, but a forwarder may add it to Host.
  const isPageOf = (prefix: string, defaultPort: number): boolean =>
    [page, `${page}:${defaultPort}`].includes(`${prefix}${host}`);
  if (isPageOf('https://', 443)) return;

  const refusal = `A page from ${quoted(origin)} may not use this API`;
  if (!isPageOf('http://', 80)) {
    throw forbidden(`${refusal} at ${quoted(host)}. Call it from a server or a test. ${FORWARDER_ADVICE}`);
  }
  if (scheme === 'https') throw forbidden(`${refusal}, because this listener uses TLS. Open the page with https.`);
}

/**
 * A browser sends a JSON content type or a DELETE to another site only after a CORS preflight, which never succeeds
 * here. A POST therefore needs the content type even without a body, and a DELETE needs none. `accepted` holds
 * the service's media types in lower case, and must not hold one that a form can send.
 */
export function assertJsonType(
  { headers, method }: IncomingMessage,
  accepted: readonly string[] = ['application/json'],
): void {
  const type = headers['content-type'];
  if (method !== 'POST' && (method !== 'DELETE' || type === undefined)) return;
  const mediaType = /^([^\s;]+)\s*(;\s*charset="?utf-?8"?\s*)?$/i.exec(type ?? '')?.[1];
  if (mediaType !== undefined && accepted.includes(mediaType.toLowerCase())) return;
  const given = type === undefined ? ', even without a body' : `, not ${quoted(type)}`;
  const message = `A ${method} request needs the header "Content-Type: ${accepted[0]}"${given}.`;
  throw new HttpError(415, 'OTTLA_INVALID_ARGUMENT', message);
}

function forbidden(message: string): HttpError {
  return new HttpError(403, 'OTTLA_NOT_AUTHORIZED', message);
}
