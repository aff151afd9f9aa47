/**
 * The connections of a server that have been admitted but have not completed their TLS handshake. They count towards the
 * connection limits, and each has a deadline.
 *
 * Handshakes begin only when the server opens, because the dynamic configuration, which may replace the key store and
 * the trust store, is not known earlier.
 */
import type { Timer, TimerHandle } from '../base/clock.ts';
import { discard } from './accept-queue.ts';
import type { ClientSocket } from './listening-socket.ts';
import type { ServerTls } from './tls-context.ts';
import { acceptTls, type HandshakeEvents } from './tls-handshake.ts';

export interface Handshake extends HandshakeEvents {
  readonly socket: ClientSocket;
  /** Returns the listener's current settings and stores, or null if it has none that it may use. */
  readonly tls: () => ServerTls | null;
}

const HANDSHAKE_TIMEOUT_MS = 30_000;

export class PendingHandshakes {
  readonly #timer: Timer;
  readonly #timeoutMs: number;
  /** The deadline is null until the handshake begins. */
  readonly #pending = new Map<Handshake, TimerHandle | null>();
  #isOpen = false;

  /** If `idleMs` is positive and shorter than the default handshake timeout, it replaces that timeout. */
  constructor(timer: Timer, idleMs: number) {
    this.#timer = timer;
    this.#timeoutMs = idleMs > 0 ? Math.min(idleMs, HANDSHAKE_TIMEOUT_MS) : HANDSHAKE_TIMEOUT_MS;
  }

  add(handshake: Handshake): void {
    this.#pending.set(handshake, null);
    if (this.#isOpen) {
      this.#begin(handshake);
      return;
    }
    handshake.socket.pause();
    handshake.socket.on('error', () => this.#fail(handshake, null));
  }

  open(): void {
    this.#isOpen = true;
    for (const [handshake, deadline] of [...this.#pending]) if (deadline === null) this.#begin(handshake);
  }

  abortAll(): void {
    for (const handshake of [...this.#pending.keys()]) this.#fail(handshake, null);
  }

  #begin(handshake: Handshake): void {
    if (handshake.socket.destroyed) {
      this.#fail(handshake, null);
      return;
    }
    const tls = handshake.tls();
    if (tls === null) {
      this.#fail(handshake, "the listener's dynamic TLS settings could not be applied");
      return;
    }
    const timedOut = (): void => this.#fail(handshake, `the client did not complete it within ${this.#timeoutMs} ms`);
    this.#pending.set(handshake, this.#timer.schedule(this.#timeoutMs, timedOut));
    acceptTls(handshake.socket, tls, {
      secured: (socket, user) => (this.#remove(handshake) ? handshake.secured(socket, user) : discard(socket)),
      failed: (cause) => this.#fail(handshake, cause),
      plainHttpResponse: handshake.plainHttpResponse,
    });
  }

  #fail(handshake: Handshake, cause: string | null): void {
    if (!this.#remove(handshake)) return;
    discard(handshake.socket);
    handshake.failed(cause);
  }

  #remove(handshake: Handshake): boolean {
    this.#pending.get(handshake)?.cancel();
    return this.#pending.delete(handshake);
  }
}
