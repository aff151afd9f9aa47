/** What the notes for `explain` have in common. */
import { isOwnClient } from '../../base/client-traits.ts';
import { fieldText } from '../../base/event-log.ts';
import type { RequestContext } from '../handler.ts';

export interface NotedClient {
  readonly clientId: string;
  readonly host: string;
  readonly softwareName: string;
  readonly principal?: string;
}

const OWN_CONSUMERS: readonly (string | null)[] = ['ottla-consume', 'console-consumer'];

/** Ottla's other clients read offsets and records to measure lag, which would look like a consumer that is stuck. */
export function isNoted({ connection, clientId }: RequestContext): boolean {
  return (
    connection.fate !== undefined && (!isOwnClient(connection.clientSoftwareName) || OWN_CONSUMERS.includes(clientId))
  );
}

export function notedClient({ clientId, connection }: RequestContext): NotedClient {
  return {
    clientId: fieldText(clientId ?? ''),
    host: connection.clientAddress,
    softwareName: fieldText(connection.clientSoftwareName),
    principal: fieldText(connection.principal),
  };
}

export function readerKey({ clientId, host }: NotedClient, topicId: string, partition: number): string {
  return `${topicId} ${partition} ${host} ${clientId}`;
}

/** A full map loses its older half at once, because V8 is slow to find the first key after many deletions. */
export function addBounded<Value>(map: Map<string, Value>, key: string, value: Value, sizeMax: number): Value {
  if (map.size >= sizeMax) for (const old of [...map.keys()].slice(0, sizeMax / 2)) map.delete(old);
  map.set(key, value);
  return value;
}
