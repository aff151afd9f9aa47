/** Decides who serves an HTTP connection to a broker listener. The HTTP server is created for the first one. */

import { errorResponse } from '../control-api/http/error-responses.ts';
import { ListenerAccess } from '../control-api/http/listener-access.ts';
import { RequestHandler } from '../control-api/http/request-handler.ts';
import type { TestkitNode } from '../control-api/link/cluster-links.ts';
import { HttpServer } from '../http/http-server.ts';
import { HttpError, rawErrorResponse } from '../http/responses.ts';
import type { HttpService } from '../net/http-connection.ts';
import { TestkitError } from '../public/errors.ts';
import type { NodeContext } from './node-context.ts';

/** `testkit` is called only once the listeners are open, when the broker exists. */
export function httpService(context: NodeContext, testkit: () => TestkitNode): HttpService {
  let server: HttpServer | null = null;
  const serve: HttpService['serve'] = (stream, peer) => {
    const { config, addresses, sasl, events } = context;
    const { listenerName, clientAddress, clientPort } = peer;
    if (config.httpListenerNames.has(listenerName)) {
      if (server === null) {
        const node = testkit();
        const handler = new RequestHandler({
          node,
          clusterId: context.clusterId,
          hostNames: [...addresses.advertised.map(({ host }) => host), ...config.httpHostNames],
          access: new ListenerAccess(node, (name) => sasl.listener(name)),
        });
        server = new HttpServer(handler, node.timer);
      }
      return server.serve(stream, peer);
    }
    events.limitedLogger('net').warn('refusing an HTTP request: the HTTP API is off; --http turns it on', {
      listener: listenerName,
      client: `${clientAddress}:${clientPort}`,
    });
    const message =
      'This is a Kafka port, and its HTTP API is off. Start the broker with --http, or set ottla.http.enable=true.';
    stream.resume().end(rawErrorResponse(errorResponse(new TestkitError('OTTLA_NOT_ENABLED', message))));
    return { isBusy: () => false, drain: () => undefined };
  };
  const tlsRequired = (): string =>
    rawErrorResponse(
      errorResponse(new HttpError(400, 'OTTLA_NOT_ENABLED', 'This port uses TLS. Use https:// in place of http://.')),
    );
  return { serve, tlsRequired };
}
