// The five batches that an idempotent producer may still retry after a broker's restart.
import { expect } from 'vitest';
import { buildBatch } from '../../../src/wire/records/records.ts';
import { until } from '../until.ts';
import { errorOf, PlainClient } from './plain-client.ts';

/** Pipelines the batches to partition 0, and expects them at offsets 0 to 4, whether they are new or retries. */
export async function sendFiveBatches(bootstrapServers: string, topic: string, valueBytes = 10_000): Promise<void> {
  const client = await PlainClient.open(bootstrapServers);
  try {
    const endOffset = () => client.listOffset(topic, -1).catch(() => null);
    await until(endOffset, (found) => found !== null);
    const responses = await Promise.all(
      [0, 1, 2, 3, 4].map((baseSequence) => {
        const records = [{ key: null, value: Buffer.alloc(valueBytes) }];
        const producer = { producerId: 1_000_000, producerEpoch: 0, baseSequence };
        return client.produce(topic, buildBatch({ ...producer, nowMs: Date.now(), records }));
      }),
    );
    expect(responses.map((each) => (errorOf(each) === 'NONE' ? each['baseOffset'] : errorOf(each)))).toEqual([
      0, 1, 2, 3, 4,
    ]);
    expect(await endOffset()).toMatchObject({ offset: 5 });
  } finally {
    client.close();
  }
}
