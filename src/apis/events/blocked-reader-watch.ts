/**
 * Reports a read_committed consumer that waits behind the open transaction of a producer that has disconnected. A long
 * transaction of a connected producer is not a problem. The partition's leader sees both clients, so it needs no other broker.
 */

import type { Clock } from '../../base/clock.ts';
import { type EventSink, fieldText } from '../../base/event-log.ts';
import { partitionName, text, transactionName } from '../../base/event-text.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import type { Offset } from '../../base/flavor.ts';
import type { FetchResult } from '../../replication/fetch-records.ts';
import type { HostedPartitions } from '../../replication/hosted-partitions.ts';
import type { ConnectionFate } from '../../wire/connection-context.ts';
import * as batch from '../../wire/records/record-batch.ts';
import type { RequestContext } from '../handler.ts';
import { type Client, clientFields, clientName } from './response-observer.ts';

/** The producer must be gone in two checks this far apart, because it may disconnect before its markers are written. */
const CHECK_INTERVAL_MS = 3000;
const ENTRIES_MAX = 10_000;

interface Dependencies {
  readonly events: EventSink;
  readonly clock: Clock;
  readonly partitions: Pick<HostedPartitions, 'activeProducers'>;
}

interface Writer {
  readonly transactionalId: string;
  readonly fate: ConnectionFate | undefined;
}

interface Check {
  readonly atMs: number;
  readonly offset: Offset;
  /** The producer that held the partition back and had disconnected. */
  readonly gone: Writer | undefined;
  readonly isReported: boolean;
}

export class BlockedReaderWatch {
  readonly #dependencies: Dependencies;
  readonly #writersById = new Map<number, Writer>();
  readonly #checksByPartition = new Map<string, Check>();

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  appended(transactionalId: string, records: Buffer | null, { connection: { fate } }: RequestContext): void {
    if (records === null || records.length < batch.RECORD_BATCH_OVERHEAD) return;
    const producerId = batch.producerId(records, 0);
    if (this.#writersById.get(producerId)?.fate === fate) return;
    setBounded(this.#writersById, producerId, { transactionalId: fieldText(transactionalId), fate });
  }

  fetchedCommitted(results: readonly FetchResult[], client: Client): void {
    for (const result of results) {
      const { lastStableOffset, highWatermark, request } = result;
      if (lastStableOffset < highWatermark && request.fetchOffset >= lastStableOffset) this.#check(result, client);
    }
  }

  #check({ request: { topic, partition }, lastStableOffset: offset }: FetchResult, client: Client): void {
    const { events, clock, partitions } = this.#dependencies;
    const key = `${partition} ${topic}`;
    const atMs = clock.monotonicMs();
    const last = this.#checksByPartition.get(key);
    if (last !== undefined && atMs - last.atMs < CHECK_INTERVAL_MS) return;
    const producers = partitions.activeProducers(topic, partition, { leaderOnly: true });
    if (typeof producers === 'string') return;
    const producer = producers.find((each) => each.currentTransactionStartOffset === offset);
    const writer = producer && this.#writersById.get(producer.producerId);
    const gone = writer?.fate?.closedBy === 'client' ? writer : undefined;
    const isBlocked = gone !== undefined && last?.gone === gone && last.offset === offset;
    setBounded(this.#checksByPartition, key, { atMs, offset, gone, isReported: isBlocked });
    if (!isBlocked || last.isReported) return;
    const { transactionalId } = gone;
    const setting = 'transaction.timeout.ms';
    events.report({
      kind: 'consumer-blocked',
      message: 'a consumer waits behind the open transaction of a disconnected producer',
      explanation: text`${clientName(client)} reads only committed records, and cannot read ${partitionName(topic, partition)} from offset ${offset}, because the producer with transactional id ${transactionName(transactionalId)} closed its connection with a transaction open; restart it with the same id, abort the transaction, or wait for its ${setting}`,
      fields: { topic, partition, offset, transactionalId, setting, ...clientFields(client) },
    });
  }
}

function setBounded<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): void {
  map.set(key, value);
  evictOldest(map, ENTRIES_MAX);
}
