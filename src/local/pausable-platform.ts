/**
 * Wraps a node's platform so that the node can be frozen, as by SIGSTOP or a long GC pause. Its connections stay open and
 * its ports still accept new ones, but it reads and sends nothing, and its timers do not run. The clock keeps moving, so
 * the timers that became due run as soon as the node resumes.
 */

import type { Timer } from '../base/clock.ts';
import { discard } from '../net/accept-queue.ts';
import type { ClientSocket, Listen } from '../net/listening-socket.ts';
import type { NodeSocketFactory } from '../net/node-socket.ts';
import type { Platform } from '../node/platform.ts';

type Underlying = Pick<Platform, 'timer' | 'nextIteration' | 'listen' | 'openSocket'>;

export class PausablePlatform implements Underlying {
  readonly #underlying: Underlying;
  /** The incoming connections that the node serves. */
  readonly #served = new Set<ClientSocket>();
  /** What happened during the pause, oldest first, or null if the node is not paused. */
  #deferred: (() => void)[] | null = null;

  constructor(underlying: Underlying) {
    this.#underlying = underlying;
  }

  get isPaused(): boolean {
    return this.#deferred !== null;
  }

  pause(): void {
    if (this.isPaused) return;
    this.#deferred = [];
    for (const socket of this.#served) freeze(socket);
  }

  resume(): void {
    const deferred = this.#deferred;
    if (deferred === null) return;
    this.#deferred = null;
    for (const socket of this.#served) thaw(socket);
    for (const action of deferred) action();
  }

  /** Makes pauses apply to an incoming connection. On a TLS listener, this must be the decrypted stream. */
  add(socket: ClientSocket): void {
    this.#served.add(socket);
    socket.once('close', () => this.#served.delete(socket));
    if (this.isPaused) freeze(socket);
  }

  remove(socket: ClientSocket): void {
    if (this.#served.delete(socket) && this.isPaused) thaw(socket);
  }

  readonly timer: Timer = {
    schedule: (delayMs, action) => {
      let isCancelled = false;
      const handle = this.#underlying.timer.schedule(delayMs, () =>
        this.#run(() => {
          if (!isCancelled) action();
        }),
      );
      return {
        cancel() {
          isCancelled = true;
          handle.cancel();
        },
      };
    },
  };

  readonly nextIteration = (action: () => void): void => this.#underlying.nextIteration(() => this.#run(action));

  readonly listen: Listen = (address, events) => {
    let waiting = 0;
    return this.#underlying.listen(address, {
      failed: (error) => events.failed(error),
      connected: (socket) => {
        if (this.#deferred === null) return events.connected(socket);
        if (waiting >= address.backlog) return discard(socket);
        waiting++;
        socket.on('error', ignore);
        this.#deferred.push(() => {
          waiting--;
          if (socket.destroyed || socket.readableEnded) discard(socket);
          else events.connected(socket);
        });
      },
    });
  };

  readonly openSocket: NodeSocketFactory = (address, events) => {
    let isDestroyed = false;
    const run = (action: () => void): void =>
      this.#run(() => {
        if (!isDestroyed) action();
      });
    const socket = this.#underlying.openSocket(address, {
      connected: (...session) => run(() => events.connected(...session)),
      data: (chunk) => run(() => events.data(chunk)),
      closed: (...cause) => run(() => events.closed(...cause)),
    });
    return {
      write: (chunks) => run(() => socket.write(chunks)),
      destroy() {
        isDestroyed = true;
        socket.destroy();
      },
    };
  };

  #run(action: () => void): void {
    if (this.#deferred === null) action();
    else this.#deferred.push(action);
  }
}

/** A stream with a `readable` listener emits no data, even if its owner calls `resume`. */
function freeze(socket: ClientSocket): void {
  socket.on('readable', ignore);
  socket.cork();
}

function thaw(socket: ClientSocket): void {
  socket.off('readable', ignore);
  socket.uncork();
}

function ignore(): void {}
