// The requests whose instructions are counted. Each is sent alone, so that timing cannot change what is coalesced.
import { setBaseSequence, updateCrc } from '../../src/wire/records/record-batch.ts';
import { buildBatch } from '../../src/wire/records/records.ts';
import type { Body, RawConnection } from '../../test/support/clients/raw-client.ts';

export interface Workload {
  readonly name: string;
  readonly warmUpRequests: number;
  readonly requestsPerRound: number;
  /** Sends one request, checks its response, and returns the number of batches or megabytes. */
  readonly send: () => Promise<number>;
}

const RECORD_BYTES = 200;
/** This many records make a batch of just under 128 KiB. */
const BATCH_RECORDS = 620;
const FETCH_BYTES = 1024 * 1024;
const TIMEOUT_MS = 600_000;

async function call(connection: RawConnection, api: string, version: number, body: Body): Promise<Body> {
  const answer = await connection.send({ api, version, body }, TIMEOUT_MS);
  if (answer.kind !== 'answer') throw new Error(`${api} got no response: ${answer.kind}`);
  return answer.body;
}

/** Returns the first item of a list in a response, and throws if it has an error. */
function firstOf(body: Body, list: string): Body {
  const item = (body[list] as Body[])[0]; // as the schema says
  if (item === undefined || item['errorCode']) throw new Error(`A request failed: ${JSON.stringify(body)}`);
  return item;
}

async function producerOf(connection: RawConnection, name: string, recordCount: number): Promise<Workload['send']> {
  const topics = [{ name, numPartitions: 1, replicationFactor: 1 }];
  firstOf(await call(connection, 'CreateTopics', 7, { topics, timeoutMs: TIMEOUT_MS }), 'topics');
  const records = buildBatch({
    nowMs: Date.now(),
    producerId: 1,
    producerEpoch: 0,
    baseSequence: 0,
    records: Array.from({ length: recordCount }, () => ({ key: null, value: Buffer.alloc(RECORD_BYTES, 'value') })),
  });
  const topicData = [{ name, partitionData: [{ index: 0, records }] }];
  const request = { transactionalId: null, acks: -1, timeoutMs: TIMEOUT_MS, topicData };
  let offset = 0;
  return async () => {
    setBaseSequence(records, 0, offset);
    updateCrc(records, 0);
    const response = await call(connection, 'Produce', 12, request);
    const { baseOffset } = firstOf(firstOf(response, 'responses'), 'partitionResponses');
    if (baseOffset !== offset) throw new Error(`A batch was appended at offset ${baseOffset} instead of ${offset}.`);
    offset += recordCount;
    return 1;
  };
}

async function fetchOldest(connection: RawConnection, topic: string): Promise<number> {
  const topics = [{ topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: FETCH_BYTES }] }];
  const response = await call(connection, 'Fetch', 12, { maxWaitMs: 500, minBytes: 1, topics });
  const { records } = firstOf(firstOf(response, 'responses'), 'partitions');
  if (!Buffer.isBuffer(records) || records.length === 0) throw new Error('A Fetch request returned no records.');
  return records.length / 1e6;
}

/** Creates the topics. The workloads must run in order, because the last reads what the second wrote. */
export async function workloadsOn(connection: RawConnection): Promise<Workload[]> {
  const small = await producerOf(connection, 'small', 1);
  const large = await producerOf(connection, 'large', BATCH_RECORDS);
  const fetch = () => fetchOldest(connection, 'large');
  return [
    { name: 'per small request', warmUpRequests: 15_000, requestsPerRound: 300, send: small },
    { name: 'per produced batch', warmUpRequests: 3000, requestsPerRound: 128, send: large },
    { name: 'per fetched megabyte', warmUpRequests: 2000, requestsPerRound: 40, send: fetch },
  ];
}
