/** Keeps one event for each old client, which lists all the old versions that the client has used. */

import { type Client, clientFields, clientName } from '../../apis/events/response-observer.ts';
import { type EventLog, TEXT_LENGTH_MAX } from '../../base/event-log.ts';
import { plain, text } from '../../base/event-text.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import { OLD_CLIENTS_ENABLE } from './removed-versions.ts';

/** Beyond this number, the client that was seen first is forgotten. */
const CLIENTS_MAX = 1000;

export class OldClientEvents {
  readonly #events: Pick<EventLog, 'report' | 'record'>;
  readonly #refusal: string | null;
  readonly #versionsByClient = new Map<string, Set<string>>();
  /** A new connection renews its client's event, which a reset may have removed. */
  readonly #connections = new WeakSet<object>();

  /** `refusal` tells the user how to enable the old versions. It is null if they are served. */
  constructor(events: Pick<EventLog, 'report' | 'record'>, refusal: string | null) {
    this.#events = events;
    this.#refusal = refusal;
  }

  /** `version` is a text such as "Fetch v2". */
  used(client: Client, version: string): void {
    // JSON text keeps no reference to a long client id, as a slice of it would.
    const repeatKey = JSON.stringify([client.connection.clientAddress, client.clientId?.slice(0, TEXT_LENGTH_MAX)]);
    const known = this.#versionsByClient.get(repeatKey);
    if (known?.has(version) && this.#connections.has(client.connection)) return;
    const all = (known ?? new Set<string>()).add(version);
    this.#connections.add(client.connection);
    this.#versionsByClient.set(repeatKey, all);
    evictOldest(this.#versionsByClient, CLIENTS_MAX);
    const versions = [...all].sort().join(', ');
    const isServed = this.#refusal === null;
    const predicate = isServed
      ? `uses ${versions}, which Apache Kafka 4.0 and later would refuse`
      : `was refused because it uses ${versions}, which Apache Kafka 4.0 removed; ${this.#refusal}`;
    this.#events[known === undefined ? 'report' : 'record']({
      kind: 'old-client',
      message: isServed
        ? 'a client uses request versions that Apache Kafka 4.0 would refuse'
        : 'refused a client that uses request versions that Apache Kafka 4.0 removed',
      explanation: text`${clientName(client)} ${plain(predicate)}`,
      fields: { ...clientFields(client), versions, setting: OLD_CLIENTS_ENABLE },
      repeatKey,
    });
  }
}
