/** Finds out whether a crash ended a process. Any connection counts, because instances may share a client ID. */
import type { ConnectionContext } from '../../../wire/connection-context.ts';

export class CrashWitness {
  readonly #known = new Set<ConnectionContext>();
  #watched = new Set<ConnectionContext>();

  /** Null if this broker had no connection of the application when the crash began. */
  get state(): 'closed' | 'open' | null {
    if (this.#watched.size === 0) return null;
    return [...this.#watched].some(({ hasClientLeft }) => hasClientLeft === true) ? 'closed' : 'open';
  }

  saw(connection: ConnectionContext): void {
    if (this.#known.has(connection)) return;
    this.#forgetClosed();
    this.#known.add(connection);
  }

  /** A connection that chaos is about to close proves nothing. */
  ignore(connection: ConnectionContext): void {
    if (connection.hasClientLeft === true) return;
    this.#known.delete(connection);
    this.#watched.delete(connection);
  }

  start(): void {
    this.#forgetClosed();
    this.#watched = new Set(this.#known);
  }

  #forgetClosed(): void {
    for (const each of this.#known) if (each.hasClientLeft === true) this.#known.delete(each);
  }
}
