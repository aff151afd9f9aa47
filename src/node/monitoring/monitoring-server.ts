/**
 * Serves `/metrics`, `/healthz` and `/readyz` over HTTP on a separate port.
 *
 *     GET /metrics   200 with the Prometheus text format; concurrent scrapes share one collection
 *     GET /healthz   200 while the process is alive and its event loop is responsive
 *     GET /readyz    200 while the broker is serving, otherwise 503 with the reason
 *     a foreign Host 403 with the reason
 *     anything else  404, or 405 for another method; invalid HTTP closes the connection
 *
 * An HTTP client cannot disturb the broker. Connections, header sizes and waiting times are limited, request bodies are
 * never read, and a failed scrape results in a 500 response and one log line.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { errorStack } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import type { Exposition } from '../../metrics/exposition.ts';

export interface MonitoringServerOptions {
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
  readonly exposition: Exposition;
  /** Returns the reason why the broker is not ready, or null if it is serving. */
  readonly notReadyBecause: () => string | null;
  /** Returns the reason why a Host header is refused, or null if it is accepted. */
  readonly hostProblem: (header: string) => string | null;
  readonly logger: Logger;
}

const CONNECTIONS_MAX = 64;
const HEADER_BYTES_MAX = 8 * 1024;
const HEADER_TIMEOUT_MS = 5000;
const REQUEST_TIMEOUT_MS = 10_000;
const IDLE_TIMEOUT_MS = 30_000;
const TEXT = 'text/plain; charset=utf-8';

const PATHS = ['/metrics', '/healthz', '/readyz'] as const;
type Path = (typeof PATHS)[number];

interface HttpResult {
  readonly status: number;
  readonly contentType: string;
  readonly body: Buffer;
}

export class MonitoringServer {
  readonly port: number;
  readonly #server: Server;

  private constructor(server: Server, port: number) {
    this.#server = server;
    this.port = port;
  }

  /** Rejects with Node's error if the port cannot be bound. */
  static async start(options: MonitoringServerOptions): Promise<MonitoringServer> {
    const { host, port, logger } = options;
    // node:http is loaded on demand, because most brokers never serve HTTP.
    const { createServer } = process.getBuiltinModule('node:http');
    const endpoints = new Endpoints(options);
    const server = createServer(
      {
        maxHeaderSize: HEADER_BYTES_MAX,
        headersTimeout: HEADER_TIMEOUT_MS,
        requestTimeout: REQUEST_TIMEOUT_MS,
        connectionsCheckingInterval: HEADER_TIMEOUT_MS,
      },
      (request, response) => {
        respond(endpoints, request, response).catch((error: unknown) => {
          logger.error('a monitoring request failed', { error: errorStack(error) });
          response.destroy();
        });
      },
    );
    server.maxConnections = CONNECTIONS_MAX;
    server.timeout = IDLE_TIMEOUT_MS;
    server.on('clientError', (_error, socket) => {
      if (socket.writable) socket.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n');
      else socket.destroy();
    });
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host, port }, () => {
        server.off('error', reject);
        resolve();
      });
    });
    server.on('error', (error) => logger.error('the monitoring HTTP server failed', { error: errorStack(error) }));
    const address = server.address();
    return new MonitoringServer(server, address !== null && typeof address === 'object' ? address.port : port);
  }

  async stop(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#server.closeAllConnections();
    await closed;
  }
}

class Endpoints {
  readonly #options: MonitoringServerOptions;
  /** Concurrent scrapes share the bytes, so that slow readers do not hold a copy each. */
  #scrape: Promise<Buffer> | null = null;

  constructor(options: MonitoringServerOptions) {
    this.#options = options;
  }

  /** A browser always sends the header, and some health checkers send none. */
  hostProblem({ headers: { host } }: IncomingMessage): string | null {
    return host ? this.#options.hostProblem(host) : null;
  }

  async handle(path: Path): Promise<HttpResult> {
    switch (path) {
      case '/metrics':
        return this.#metrics();
      case '/healthz':
        return text(200, 'ok');
      case '/readyz': {
        const reason = this.#options.notReadyBecause();
        return text(reason === null ? 200 : 503, reason ?? 'ok');
      }
    }
  }

  async #metrics(): Promise<HttpResult> {
    const { exposition, logger } = this.#options;
    try {
      this.#scrape ??= exposition
        .render()
        .then((page) => Buffer.from(page))
        .finally(() => {
          this.#scrape = null;
        });
      const body = await this.#scrape;
      return { status: 200, contentType: exposition.contentType, body };
    } catch (error) {
      logger.error('collecting the metrics failed', { error: errorStack(error) });
      return text(500, 'collecting the metrics failed, see the log');
    }
  }
}

async function respond(endpoints: Endpoints, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const method = request.method ?? '';
  const path = (request.url ?? '').split('?', 1)[0]!;
  const isRead = method === 'GET' || method === 'HEAD';
  // Request bodies are never read, so close the connection to keep a body from being parsed as the next request.
  if (
    !isRead ||
    request.headers['content-length'] !== undefined ||
    request.headers['transfer-encoding'] !== undefined
  ) {
    response.setHeader('Connection', 'close');
  }
  let result: HttpResult;
  const hostProblem = endpoints.hostProblem(request);
  if (hostProblem !== null) result = text(403, hostProblem);
  else if (!isPath(path)) result = text(404, `not found; the paths are ${PATHS.join(', ')}`);
  else if (isRead) result = await endpoints.handle(path);
  else {
    response.setHeader('Allow', 'GET, HEAD');
    result = text(405, 'method not allowed; use GET or HEAD');
  }
  const { body } = result;
  response.writeHead(result.status, { 'Content-Type': result.contentType, 'Content-Length': body.length });
  response.end(method === 'HEAD' ? undefined : body);
}

function isPath(path: string): path is Path {
  return PATHS.some((known) => known === path);
}

function text(status: number, line: string): HttpResult {
  return { status, contentType: TEXT, body: Buffer.from(`${line}\n`) };
}
