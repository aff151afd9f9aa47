/** Remembers the open and the recently closed connections, for `ottla.fast.rejoin.enable`. */
import type { ConnectionContext, ConnectionFate } from '../../wire/connection-context.ts';
import { clientKey } from './client-presence.ts';

const CONNECTIONS_MAX = 10_000;

export class ConnectionHistory {
  readonly seen = new Map<ConnectionFate, { readonly client: string; readonly sinceMs: number }>();

  note({ fate, clientId, clientAddress }: ConnectionContext, nowMs: () => number): void {
    if (fate === undefined || clientId === undefined || this.seen.has(fate)) return;
    this.seen.set(fate, { client: clientKey(clientId, `/${clientAddress}`), sinceMs: nowMs() });
    for (const oldest of this.seen.keys()) {
      if (this.seen.size <= CONNECTIONS_MAX) return;
      if (oldest.closedBy !== null) this.seen.delete(oldest);
    }
  }
}
