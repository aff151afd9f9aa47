/** Consumers for read_uncommitted and read_committed. They filter aborted records as the Java consumer does. */
import { errorName } from '../../src/wire/errors.ts';
import { readEndTransactionMarker } from '../../src/wire/records/control-batch.ts';
import * as header from '../../src/wire/records/record-batch.ts';
import { batches, readRecords } from '../../src/wire/records/records.ts';
import { type FetchResponse, fetchRequest, fetchResponse } from '../../src/wire/schema/fetch.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../../src/wire/schema/list-offsets.ts';
import { Client, type ClientOptions, PARTITION_COUNT, TOPIC } from './client.ts';
import { logOf } from './history.ts';

export type Isolation = 'uncommitted' | 'committed';

interface Source {
  readonly topic: string;
  readonly partition: number;
  readonly isolation: Isolation;
}

const FETCH_BYTES_MAX = 1024 * 1024;
const EARLIEST = -2;
const MAX_WAIT_MS = 200;

/** Reads each partition from the beginning until `stopped`. */
export async function runConsumer(options: ClientOptions, isolation: Isolation, stopped: () => boolean): Promise<void> {
  const client = new Client(options);
  const offsets = new Map<number, number>();
  while (!stopped()) {
    const partition = options.random.nextInt(PARTITION_COUNT);
    const next = await consume(client, { topic: TOPIC, partition, isolation }, offsets.get(partition) ?? 0);
    if (next === null) await client.pause();
    else offsets.set(partition, next);
  }
}

/** Reads a whole partition. */
export async function readAll(options: ClientOptions, source: Source, endOffset: number): Promise<void> {
  const client = new Client(options);
  for (let offset = await firstOffset(client, source); offset < endOffset;) {
    const next = await consume(client, source, offset);
    if (next === null) await client.pause();
    else offset = next;
  }
}

/** Also checks that deleted records stay deleted, whichever broker leads now. */
async function firstOffset(client: Client, { topic, partition }: Source): Promise<number> {
  for (;;) {
    const { address, topicId } = await client.leaderOf(topic, partition);
    const answer = await client.ask(
      address,
      { request: listOffsetsRequest, response: listOffsetsResponse },
      { body: { topics: [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: EARLIEST }] }] } },
    );
    const result = answer?.topics[0]?.partitions[0];
    if (result !== undefined && errorName(result.errorCode) === 'NONE') {
      const { history } = client.options;
      const log = logOf({ topic, topicId, partition });
      const deleted = history.deletions.get(log)?.done ?? 0;
      if (result.offset < deleted)
        history.violated(`${log} begins at ${result.offset}, and all before ${deleted} was deleted`);
      return result.offset;
    }
    client.forgetLeader(topic, partition);
    await client.pause();
  }
}

/** Returns the next offset to fetch, or null if the fetch must be retried. */
export async function consume(client: Client, source: Source, offset: number): Promise<number | null> {
  const { topic, partition, isolation } = source;
  const leader = await client.leaderOf(topic, partition);
  const answer = await client.ask(
    leader.address,
    { request: fetchRequest, response: fetchResponse },
    {
      versions: { min: 11, max: 12 },
      body: {
        maxWaitMs: MAX_WAIT_MS,
        minBytes: 1,
        maxBytes: FETCH_BYTES_MAX,
        isolationLevel: isolation === 'committed' ? 1 : 0,
        topics: [{ topic, partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: FETCH_BYTES_MAX }] }],
      },
    },
  );
  const result = answer?.responses[0]?.partitions[0];
  if (result === undefined || errorName(result.errorCode) !== 'NONE') {
    // An offset is briefly out of range until a new leader learns that it is committed.
    client.forgetLeader(topic, partition);
    return null;
  }
  return takeRecords(client, source, { log: logOf({ topic, partition, topicId: leader.topicId }), offset, result });
}

type FetchedPartition = FetchResponse['responses'][number]['partitions'][number];

function takeRecords(
  { options: { history } }: Client,
  { isolation }: Source,
  { log, offset, result }: { log: string; offset: number; result: FetchedPartition },
): number {
  const toAbort = [...(result.abortedTransactions ?? [])].sort((one, other) => one.firstOffset - other.firstOffset);
  const aborting = new Set<number>();
  const records = result.records ?? Buffer.alloc(0);
  let next = offset;
  for (const { position, sizeInBytes } of batches(records)) {
    const batch = records.subarray(position, position + sizeInBytes);
    const producerId = header.producerId(batch, 0);
    const attributes = header.attributes(batch, 0);
    while (toAbort.length > 0 && toAbort[0]!.firstOffset <= header.lastOffset(batch, 0)) {
      aborting.add(toAbort.shift()!.producerId);
    }
    if (header.isControl(attributes)) {
      if (readEndTransactionMarker(readRecords(batch)[0]!)?.type === 'abort') aborting.delete(producerId);
    } else if (isolation === 'uncommitted' || !header.isTransactional(attributes) || !aborting.has(producerId)) {
      for (const record of readRecords(batch)) {
        if (record.offset >= next) history.read(isolation, { log, offset: record.offset, value: String(record.value) });
      }
    }
    next = Math.max(next, header.nextOffset(batch, 0));
  }
  return next;
}
