/** Finds unused ports, for callers that must know a port before they bind it. */
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import type { Random } from '../base/random.ts';

/**
 * The ports are chosen below the ephemeral range, which starts at 32768 on Linux and at 49152 elsewhere. An ephemeral
 * port is not safe, because an outgoing connection could take it before the broker binds it, or while the broker
 * restarts.
 */
const PORTS = { first: 20_000, count: 10_000 };
/** The test KDC binds before the brokers do. Its own range keeps it off the ports that a cluster has stored. */
export const KDC_PORTS = { first: 30_000, count: 2_768 };
const ATTEMPTS_MAX = 1_000;
const FORBIDDEN = ['EPERM', 'EACCES', 'ENETUNREACH', 'ETIMEDOUT'];
/** The kernel completes a connection on loopback at once, however busy the process is, unless it drops the packets. */
const CONNECT_TIMEOUT_MS = 10_000;

/**
 * Reserves ports on 127.0.0.1, so that no other FreePorts instance in any process picks them, even before they are
 * bound. Only even ports are handed out, and each is reserved by listening on the odd port above it.
 */
export class FreePorts {
  readonly #random: Random;
  readonly #range: typeof PORTS;
  readonly #guards: Server[] = [];
  /** A sandbox may refuse every port. */
  #lastFailure: Error | undefined;

  constructor(random: Random, range = PORTS) {
    this.#random = random;
    this.#range = range;
  }

  /** Reserves `count` distinct ports that are not in `except`. */
  async take(count: number, except: readonly number[] = []): Promise<number[]> {
    const ports: number[] = [];
    for (let attempt = 0; ports.length < count; attempt++) {
      if (attempt === ATTEMPTS_MAX + count) {
        const reason = this.#lastFailure === undefined ? '' : `: ${this.#lastFailure.message}`;
        throw new Error(`there is no free port on 127.0.0.1${reason}`, { cause: this.#lastFailure });
      }
      const port = this.#range.first + 2 * this.#random.nextInt(this.#range.count / 2);
      if (except.includes(port) || except.includes(port + 1)) continue;
      if ((await this.reserve(port)) && !(await isTakenOnIpv6(port))) ports.push(port);
    }
    return ports;
  }

  /** Reserves ports that an earlier `take` returned, unless the reservation would occupy a port in `except`. */
  async retake(ports: readonly number[], except: readonly number[]): Promise<void> {
    const { first, count } = this.#range;
    const isInRange = (port: number): boolean => port >= first && port < first + count && port % 2 === 0;
    for (const port of ports.filter(isInRange)) if (!except.includes(port + 1)) await this.reserve(port);
  }

  /** Reserves a given port. Resolves with false if it is already reserved or in use. */
  async reserve(port: number): Promise<boolean> {
    const guard = await listenOn(port + 1);
    if (guard instanceof Error) {
      this.#lastFailure = guard;
      return false;
    }
    this.#guards.push(guard);
    return isFree(port);
  }

  /** Rejects if a sandbox lets this process listen but not connect. A cluster's brokers would then wait for each other. */
  assertReachable(nextIteration: (action: () => void) => void): Promise<void> {
    const [guard] = this.#guards;
    if (guard === undefined) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const { port } = guard.address() as AddressInfo;
      const socket = connect({ host: '127.0.0.1', port, timeout: CONNECT_TIMEOUT_MS });
      const fields = { code: 'ETIMEDOUT', syscall: 'connect' };
      // After a pause of the process, the timer fires before the event loop has seen the connection.
      socket.on('timeout', () =>
        nextIteration(() => socket.destroy(Object.assign(new Error(`connect ETIMEDOUT 127.0.0.1:${port}`), fields))),
      );
      socket.on('error', (error: NodeJS.ErrnoException) => FORBIDDEN.includes(error.code ?? '') && reject(error));
      socket.on('connect', () => socket.destroy()).on('close', () => resolve());
    });
  }

  /** Releases the reservations. Other instances may then take any of the ports that is not bound. */
  release(): void {
    for (const guard of this.#guards.splice(0)) guard.close();
  }
}

/** Whether this port of 127.0.0.1 can currently be bound. */
export async function isFree(port: number): Promise<boolean> {
  return (await bindError(port)) === null;
}

/** A broker also listens on ::1, where clients of `localhost` would otherwise reach another program. */
async function isTakenOnIpv6(port: number): Promise<boolean> {
  return (await bindError(port, '::1'))?.code === 'EADDRINUSE';
}

/** Binds the port and releases it again. Returns null if that worked. */
async function bindError(port: number, host?: string): Promise<NodeJS.ErrnoException | null> {
  const server = await listenOn(port, host);
  if (server instanceof Error) return server;
  await new Promise((resolve) => server.close(resolve));
  return null;
}

/** Listens on the port, or returns why it cannot be bound. The server does not keep the process alive. */
function listenOn(port: number, host = '127.0.0.1'): Promise<Server | Error> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).unref();
    server.once('error', resolve);
    server.listen(port, host, () => resolve(server));
  });
}
