// The case of the stalls benchmark in which many producers retry after a restart, so that the broker searches a cold log.
import { join } from 'node:path';
import { segmentFileName } from '../../src/log/log-files.ts';
import { buildBatch } from '../../src/wire/records/records.ts';
import { first } from '../../test/support/clients/plain-client.ts';
import { RawConnection } from '../../test/support/clients/raw-client.ts';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import { runOrThrow } from '../../test/support/processes.ts';
import { createTopic, waitForEnd } from '../harness/log-data.ts';
import { longestWaitDuring } from './second-client.ts';
import type { Stall } from './stall-cases.ts';

const TOPIC = 'retried';
const BATCHES_IN_FLIGHT = 5;
/** Java's default `batch.size`. */
const VALUE = Buffer.alloc(16_384);

export async function manyRetries(broker: RunningBroker, producers: number): Promise<Stall[]> {
  const connect = () => RawConnection.open({ host: '127.0.0.1', port: broker.port });
  await createTopic(broker, TOPIC, {});
  await waitForEnd(broker, TOPIC);
  const writer = await connect();
  for (let offset = 0; offset < BATCHES_IN_FLIGHT * producers; offset++) await produce(writer, offset, producers);
  writer.close();

  await broker.stop();
  const segment = join(broker.dataPath, `${TOPIC}-0`, segmentFileName(0, '.log'));
  await runOrThrow('dd', [`if=${segment}`, 'of=/dev/null', 'iflag=nocache', 'count=0']);
  await broker.restart();
  await waitForEnd(broker, TOPIC);

  const connections: RawConnection[] = [];
  while (connections.length < producers) connections.push(await connect());
  const wait = await longestWaitDuring(broker, async () => {
    await Promise.all(connections.map((connection, offset) => produce(connection, offset, producers)));
  });
  for (const connection of connections) connection.close();
  return [{ name: `retries after a restart, ${producers} producers`, ...wait }];
}

/** Sends the batch that belongs at `offset` when the producers write alternately. */
async function produce(connection: RawConnection, offset: number, producers: number): Promise<void> {
  const producer = { producerId: offset % producers, producerEpoch: 0, baseSequence: Math.floor(offset / producers) };
  const records = buildBatch({ ...producer, nowMs: Date.now(), records: [{ key: null, value: VALUE }] });
  const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
  const answer = await connection.send({
    api: 'Produce',
    version: 9,
    body: { acks: -1, timeoutMs: 60_000, topicData },
  });
  const response = answer.kind === 'answer' ? first(answer.body, 'responses', 'partitionResponses') : null;
  if (response?.['baseOffset'] !== offset) throw new Error(`stalls: expected a batch at offset ${offset}`);
}
