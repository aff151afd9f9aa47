/**
 * The launcher's port for the control API. It belongs to the process and not to a broker, so it also responds while
 * every broker is killed, paused or isolated.
 */
import type { Logger } from '../../base/logger.ts';
import { TimeBudget } from '../../base/time-budget.ts';
import { HttpConnection } from '../../net/http-connection.ts';
import type { ClientSocket } from '../../net/listening-socket.ts';
import { systemPlatform } from '../../node/platform.ts';
import { RequestHandler } from '../../toolkit/control-api/http/request-handler.ts';
import { TokenAccess } from '../../toolkit/control-api/http/token-access.ts';
import type { ClusterLinks } from '../../toolkit/control-api/link/cluster-links.ts';
import { newRegistryHandler } from '../../toolkit/control-api/registry/http-handler.ts';
import { HttpServer } from '../../toolkit/http/http-server.ts';
import { isRegistryPath } from '../../toolkit/schema-registry/http/registry-handler.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';

const HOST = '127.0.0.1';
const BACKLOG = 511;
const TOKEN_BYTES = 24;
/** The time budget for long responses in each event-loop iteration. */
const BUDGET_MS = 4;
/** Any local program can connect, so the connections must not use up the brokers' file descriptors. */
const CONNECTIONS_MAX = 1024;

export interface ControlPortOptions {
  readonly cluster: () => ClusterLinks;
  readonly clusterId: string;
  /** The node ID in the index of the API. */
  readonly nodeId: number;
  /** See `TokenAccessOptions`. */
  readonly isOpen: boolean;
  readonly logger: Logger;
}

/** The port stays open until the process exits. Its HTTP server is created for the first connection. */
export async function openControlPort(options: ControlPortOptions): Promise<{ url: string; token: string }> {
  const { listen, random, timer } = systemPlatform;
  const token = random.bytes(TOKEN_BYTES).toString('base64url');
  let server: HttpServer | null = null;
  let connections = 0;
  const connected = (socket: ClientSocket): void => {
    socket.on('error', () => socket.destroy());
    socket.once('close', () => connections--);
    if (++connections > CONNECTIONS_MAX) return void socket.destroy();
    server ??= newServer(options, token);
    const service = { serve: server.serve.bind(server) };
    const start = { head: Buffer.alloc(0), isInputEnded: false };
    new HttpConnection({ socket, peer: peerOf(socket), ...start, service, timer, onActivity: () => undefined });
  };
  const failed = (error: Error): void => options.logger.warn('the control port cannot accept a connection', { error });
  const { port } = await listen({ host: HOST, port: 0, backlog: BACKLOG }, { connected, failed });
  return { url: `http://${HOST}:${port}`, token };
}

function newServer({ cluster, clusterId, nodeId, isOpen, logger }: ControlPortOptions, token: string): HttpServer {
  const { clock, timer, random, nextIteration } = systemPlatform;
  const timeBudget = new TimeBudget({ clock, nextIteration, limitMs: BUDGET_MS });
  const node = { nodeId, clock, timer, random, timeBudget, logger, cluster: cluster() };
  const clients = { hostNames: [], access: new TokenAccess({ token, isOpen }) };
  const api = new RequestHandler({ node, clusterId, ...clients });
  const registry = newRegistryHandler(node, clients);
  return new HttpServer(api, timer, (request) => (isRegistryPath(request) ? registry : api));
}

function peerOf({ remoteAddress = HOST, remotePort = 0, localPort = 0 }: ClientSocket): ConnectionContext {
  return {
    connectionId: `${HOST}:${localPort}-${remoteAddress}:${remotePort}-0`,
    listenerName: 'CONTROL',
    securityProtocol: 'PLAINTEXT',
    principal: 'User:ANONYMOUS',
    clientAddress: remoteAddress,
    clientPort: remotePort,
    localHost: HOST,
    localPort,
    clientSoftwareName: 'unknown',
    clientSoftwareVersion: 'unknown',
  };
}
