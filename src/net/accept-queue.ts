/**
 * Queues the new connections of one listener. A connection is admitted after all earlier ones, once the connection rate
 * limits allow it and the count is below `max.connections`. Queued connections are open but not read, as in the
 * kernel's backlog.
 */
import type { Timer, TimerHandle } from '../base/clock.ts';
import type { ClientSocket } from './listening-socket.ts';

export interface AcceptQueueOptions {
  readonly timer: Timer;
  /** The maximum length of the queue. While the queue is full, new connections are closed. */
  readonly lengthMax: number;
  /** Returns how long the connection that has just reached the head of the queue must wait. */
  readonly delayMs: () => number;
  /** Whether another connection may be admitted. If this returns false, the queue waits until `resume` is called. */
  readonly hasCapacity: () => boolean;
  readonly accept: (socket: ClientSocket) => void;
  readonly overflowed: () => void;
}

export class AcceptQueue {
  readonly #options: AcceptQueueOptions;
  readonly #sockets: ClientSocket[] = [];
  #wait: TimerHandle | null = null;
  #waitsForCapacity = false;

  constructor(options: AcceptQueueOptions) {
    this.#options = options;
  }

  push(socket: ClientSocket): void {
    if (this.#sockets.length >= this.#options.lengthMax) {
      discard(socket);
      this.#options.overflowed();
      return;
    }
    socket.pause();
    // A socket that fails while it is queued is dropped when it reaches the head.
    socket.on('error', ignore);
    this.#sockets.push(socket);
    if (this.#wait === null && this.#sockets.length === 1) this.#next();
  }

  /** Call this when a connection has closed or the limits have changed, so that queued connections can proceed. */
  resume(): void {
    if (!this.#waitsForCapacity) return;
    this.#waitsForCapacity = false;
    if (this.#take()) this.#next();
  }

  close(): void {
    this.#wait?.cancel();
    this.#wait = null;
    for (const socket of this.#sockets.splice(0)) discard(socket);
  }

  #next(): void {
    for (;;) {
      if (this.#sockets.length === 0) return;
      const delayMs = this.#options.delayMs();
      if (delayMs > 0) {
        this.#wait = this.#options.timer.schedule(delayMs, () => {
          this.#wait = null;
          if (this.#take()) this.#next();
        });
        return;
      }
      if (!this.#take()) return;
    }
  }

  /** Returns false if no connection left the queue. */
  #take(): boolean {
    if (this.#sockets.length === 0) return false;
    this.#waitsForCapacity = !this.#options.hasCapacity();
    if (this.#waitsForCapacity) return false;
    const socket = this.#sockets.shift()!;
    socket.off('error', ignore);
    if (socket.destroyed) return true;
    socket.resume();
    this.#options.accept(socket);
    return true;
  }
}

export function discard(socket: ClientSocket): void {
  socket.on('error', ignore);
  socket.destroy();
}

function ignore(): void {}
