/** Decides which host names and web pages may use a standalone registry, which has no login to keep a page out. */
import type { IncomingMessage } from 'node:http';
import { quoted } from '../../../base/phrases.ts';
import { assertSameSite, RefusedHostError } from '../../http/guards.ts';
import type { ExchangeHandler } from '../../http/http-server.ts';

export interface SiteRules {
  /** The names that are accepted in the Host header, besides the private ones. `*` stands for all. */
  readonly allowedHosts: readonly string[];
  /** The origins whose pages may call the registry (CORS). `*` stands for all. */
  readonly allowedOrigins: readonly string[];
  readonly allowedMethods: readonly string[];
}

/** DNS rebinding needs a name in the public DNS. These are IP addresses, and the names of Compose and Kubernetes. */
const PRIVATE_HOST = /^([^.]+|[\d.]+|\[.*\]|.+\.(localhost|local|internal|svc))$/;

export function siteHandler(inner: ExchangeHandler, rules: SiteRules): ExchangeHandler {
  return {
    errorResponse: (error) => inner.errorResponse(error),
    async serve(exchange) {
      const { request, response } = exchange;
      const { origin, 'access-control-request-method': asked } = request.headers;
      const hostNames = new Set([acceptedHost(request, rules)]);
      const method = (request.method === 'OPTIONS' ? asked : request.method) ?? '';
      if (origin === undefined || !has(rules.allowedOrigins, origin) || !has(rules.allowedMethods, method)) {
        assertSameSite(request, { scheme: 'http', hostNames });
        return inner.serve(exchange);
      }
      response.setHeader('access-control-allow-origin', origin).setHeader('vary', 'origin');
      if (request.method !== 'OPTIONS') return inner.serve(exchange);
      const headers = request.headers['access-control-request-headers'] ?? '';
      response
        .writeHead(204, { 'access-control-allow-methods': method, 'access-control-allow-headers': headers })
        .end();
    },
  };
}

function acceptedHost({ headers }: IncomingMessage, { allowedHosts }: SiteRules): string {
  const name = (headers.host ?? '').toLowerCase().replace(/:\d+$/, '');
  if (name === '' || PRIVATE_HOST.test(name) || has(allowedHosts, name)) return name;
  throw new RefusedHostError(
    name,
    `The host name ${quoted(name)} is not accepted, to guard against DNS rebinding. Add it to --allowed-hosts, ` +
      'or to SCHEMA_REGISTRY_OTTLA_ALLOWED_HOSTS in the image.',
  );
}

function has(allowed: readonly string[], value: string): boolean {
  return allowed.some((each) => each === '*' || each.toLowerCase() === value.toLowerCase());
}
