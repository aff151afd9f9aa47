/** Decides who serves an HTTP connection to a broker's port. The HTTP server is created for the first one. */

import type { IncomingMessage } from 'node:http';
import { ALLOWED_HOSTS_SETTING } from '../net/host-header.ts';
import type { HttpService } from '../net/http-connection.ts';
import { hostRefused, loginDenied } from '../net/refusal-events.ts';
import { errorResponse } from '../toolkit/control-api/http/error-responses.ts';
import { ListenerAccess } from '../toolkit/control-api/http/listener-access.ts';
import { RequestHandler } from '../toolkit/control-api/http/request-handler.ts';
import type { TestkitNode } from '../toolkit/control-api/link/cluster-links.ts';
import { newRegistryHandler } from '../toolkit/control-api/registry/http-handler.ts';
import { reportingRefusedHosts } from '../toolkit/http/guards.ts';
import { type ExchangeHandler, HttpServer } from '../toolkit/http/http-server.ts';
import { OidcHandler } from '../toolkit/http/oidc-handler.ts';
import { HttpError, rawErrorResponse } from '../toolkit/http/responses.ts';
import { TestkitError } from '../toolkit/public/errors.ts';
import { isRegistryPath } from '../toolkit/schema-registry/http/registry-handler.ts';
import type { NodeContext } from './node-context.ts';

export interface HttpServices {
  readonly ofListeners: HttpService;
  readonly ofRegistryPort: HttpService;
}

type Servers = Readonly<Record<'both' | 'registryOnListener' | 'registryOnOwnPort' | 'oidcOnly', HttpServer>>;

const API_IS_OFF =
  'This is a Kafka port, and its HTTP API is off. Start the broker with --http, or set ottla.http.enable=true.';
const ALL_IS_OFF = `${API_IS_OFF} For the schema registry alone, use --registry.`;
const OIDC_PATH = /^\/(oauth\/(token|jwks)|\.well-known\/(openid-configuration|oauth-authorization-server))(\?|$)/;

/** `testkit` is called only once the listeners are open, when the broker exists. */
export function httpServices(context: NodeContext, testkit: () => TestkitNode): HttpServices {
  let created: Servers | null = null;
  const servers = (): Servers => {
    created ??= newServers(context, testkit());
    return created;
  };
  const serve: HttpService['serve'] = (stream, peer) => {
    const { config, events, sasl } = context;
    const { listenerName, clientAddress, clientPort } = peer;
    if (config.httpListenerNames.has(listenerName)) return servers().both.serve(stream, peer);
    if (config.registry.isExplicit) return servers().registryOnListener.serve(stream, peer);
    if (sasl.listener(listenerName)?.mechanisms().get('OAUTHBEARER')?.issuer !== undefined) {
      return servers().oidcOnly.serve(stream, peer);
    }
    events.limitedLogger('net').warn('refusing an HTTP request: the HTTP API is off; --http turns it on', {
      listener: listenerName,
      client: `${clientAddress}:${clientPort}`,
    });
    stream.resume().end(rawErrorResponse(errorResponse(new TestkitError('OTTLA_NOT_ENABLED', ALL_IS_OFF))));
    return { isBusy: () => false, drain: () => undefined };
  };
  const tlsRequired = (): string =>
    rawErrorResponse(
      errorResponse(new HttpError(400, 'OTTLA_NOT_ENABLED', 'This port uses TLS. Use https:// in place of http://.')),
    );
  return {
    ofListeners: { serve, tlsRequired },
    ofRegistryPort: { serve: (stream, peer) => servers().registryOnOwnPort.serve(stream, peer), tlsRequired },
  };
}

function newServers({ config, addresses, sasl, clusterId }: NodeContext, node: TestkitNode): Servers {
  const hostNames = [...addresses.advertised.map(({ host }) => host), ...config.httpHostNames];
  const access = new ListenerAccess(node, (name) => sasl.listener(name));
  const reporting = (handler: ExchangeHandler): ExchangeHandler =>
    reportingRefusedHosts(handler, (host, peer) => node.events.report(hostRefused(peer, host, ALLOWED_HOSTS_SETTING)));
  const api = reporting(new RequestHandler({ node, clusterId, hostNames, access }));
  const registry = reporting(
    newRegistryHandler(node, { access, hostNames: [...hostNames, ...config.registryHostNames] }),
  );

  const refusal = (message: string): ExchangeHandler => ({
    serve: () => Promise.reject(new TestkitError('OTTLA_NOT_ENABLED', message)),
    errorResponse: (error) => api.errorResponse(error),
  });
  const oidc = ({ url = '' }: IncomingMessage): ExchangeHandler | null => {
    if (!OIDC_PATH.test(url)) return null;
    return reporting(
      new OidcHandler({
        hostNames: new Set(hostNames.map((name) => name.toLowerCase())),
        sasl: (name) => sasl.listener(name),
        onRefusal: (peer, cause) => node.events.report(loginDenied(peer, cause)),
      }),
    );
  };

  return {
    both: new HttpServer(api, node.timer, (request) => oidc(request) ?? (isRegistryPath(request) ? registry : api)),
    registryOnListener: new HttpServer(
      registry,
      node.timer,
      (request) => oidc(request) ?? (request.url?.startsWith('/api/') === true ? refusal(API_IS_OFF) : registry),
    ),
    registryOnOwnPort: new HttpServer(registry, node.timer),
    oidcOnly: new HttpServer(api, node.timer, (request) => oidc(request) ?? refusal(ALL_IS_OFF)),
  };
}
