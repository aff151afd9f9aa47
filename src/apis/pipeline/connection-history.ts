/** Remembers the open and the recently closed connections, for `ottla.fast.rejoin.enable`. */
import type { ConnectionContext, ConnectionFate } from '../../wire/connection-context.ts';
import { fetchRequest } from '../../wire/schema/fetch.ts';
import { clientKey } from './client-presence.ts';

const CONNECTIONS_MAX = 10_000;

export class ConnectionHistory {
  readonly seen = new Map<ConnectionFate, { readonly client: string; readonly sinceMs: number; hasFetched: boolean }>();

  note(frame: Buffer, { fate, clientId, clientAddress }: ConnectionContext, nowMs: () => number): void {
    if (fate === undefined || clientId === undefined) return;
    const hasFetched = frame.length >= 2 && frame.readInt16BE(0) === fetchRequest.apiKey;
    const known = this.seen.get(fate);
    if (known !== undefined) {
      known.hasFetched ||= hasFetched;
      return;
    }
    this.seen.set(fate, { client: clientKey(clientId, `/${clientAddress}`), sinceMs: nowMs(), hasFetched });
    for (const oldest of this.seen.keys()) {
      if (this.seen.size <= CONNECTIONS_MAX) return;
      if (oldest.closedBy !== null) this.seen.delete(oldest);
    }
  }
}
