import { pause } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import { listTransactionsRequest, listTransactionsResponse } from '../../../wire/schema/list-transactions.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient, TopicMetadata } from '../cluster-client.ts';
import { LATEST } from '../log-offsets.ts';
import { listed } from '../phrases.ts';
import { nullIfUnsupported } from '../request-errors.ts';
import { partitionOffsets } from './partition-requests.ts';

/** Each partition that has an open transaction, with its last stable offset. */
type Blocked = readonly (readonly [partition: number, offset: number])[];

const MARKER_POLL_MS = 5;
/** Markers take milliseconds, but far longer on an overloaded machine. Only a broker that is down makes this time run out. */
const MARKER_WAIT_MS = 10_000;
/** A broker before 3.0 cannot list its transactions, so every read behind an open one waits this long. */
const BLIND_WAIT_MS = 1000;

/**
 * A producer's commit returns before the transaction's markers are written. A test that reads right after the commit
 * expects its records, so this function waits while the topic has an open transaction, until those that were being ended are over.
 * It returns the partitions that are still blocked.
 */
export async function awaitMarkers(session: ClientSession, topic: string): Promise<Blocked> {
  // The read that follows reports any failure of this step.
  return pollMarkers(session, topic).catch(() => []);
}

async function pollMarkers(session: ClientSession, name: string): Promise<Blocked> {
  const { client, clock } = session;
  const topic = await client.topic(name);
  const startMs = clock.monotonicMs();
  let awaited: ReadonlySet<string> | undefined;
  for (;;) {
    const blocked = await blockedPartitions(client, topic);
    if (blocked.length === 0 || clock.monotonicMs() - startMs >= MARKER_WAIT_MS) return blocked;
    // A coordinator that is down must not hide that the partitions are blocked.
    const ending = await endingTransactions(client).catch(() => []);
    awaited = ending && new Set(ending.filter((id) => awaited?.has(id) ?? true));
    if (awaited === undefined ? clock.monotonicMs() - startMs >= BLIND_WAIT_MS : awaited.size === 0)
      return blockedPartitions(client, topic);
    await pause(session, MARKER_POLL_MS);
  }
}

async function endingTransactions(client: ClusterClient): Promise<string[] | undefined> {
  const { brokers } = await client.metadata([]);
  const exchange = { request: listTransactionsRequest, response: listTransactionsResponse };
  const body = { stateFilters: ['PrepareCommit', 'PrepareAbort'] };
  const requests = brokers.map(({ nodeId }) => client.send(nodeId, exchange, { body }));
  const responses = await Promise.all(requests).catch(nullIfUnsupported);
  return responses?.flatMap(({ body }) => body.transactionStates.map((each) => each.transactionalId));
}

export function blockedSentence(topic: string, blocked: Blocked): string {
  const places = listed(blocked, ([partition, offset]) => `partition ${partition} from offset ${offset}`);
  return `An open transaction in topic ${quoted(topic)} hides the records of ${places}.`;
}

export async function blockedPartitions(client: ClusterClient, topic: TopicMetadata): Promise<Blocked> {
  const partitions = topic.partitions.map(({ partitionIndex }) => partitionIndex);
  const ends = await partitionOffsets(client, topic, {
    partitions,
    timestamp: LATEST,
    isolation: 'read_uncommitted',
  });
  const stable = await partitionOffsets(client, topic, {
    partitions,
    timestamp: LATEST,
    isolation: 'read_committed',
  });
  return [...stable].filter(([partition, offset]) => offset < ends.get(partition)!);
}
