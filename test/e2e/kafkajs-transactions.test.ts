// The records and offsets of a transaction take effect together when it commits, and not at all when it aborts.

import { describe, expect, test } from 'vitest';
import { collect, connected, useKafkajs } from '../support/clients/kafkajs.ts';
import { fresh } from '../support/clusters/embedded.ts';

describe('kafkajs', () => {
  const { kafka, createTopic } = useKafkajs();

  test('a consumer sees committed transactions, but not aborted ones', async () => {
    const topic = fresh('kafkajs-transaction');
    await createTopic(topic);
    const producer = await connected(
      kafka().producer({ idempotent: true, maxInFlightRequests: 1, transactionalId: fresh('transaction') }),
    );
    for (const word of ['kept', 'dropped', 'also kept']) {
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages: [{ value: `${word} 1` }, { value: `${word} 2` }] });
      await (word === 'dropped' ? transaction.abort() : transaction.commit());
    }
    const { seen, untilSeen } = await collect(
      await connected(kafka().consumer({ groupId: fresh('group'), maxWaitTimeInMs: 200 })),
      topic,
    );
    await untilSeen(4);
    expect(seen.map(({ message }) => message.value?.toString())).toEqual([
      'kept 1',
      'kept 2',
      'also kept 1',
      'also kept 2',
    ]);
  });

  test('a consume-transform-produce loop copies a topic although some transactions abort', async () => {
    const [source, target, groupId] = [fresh('kafkajs-in'), fresh('kafkajs-out'), fresh('group')];
    await createTopic(source);
    await createTopic(target);
    const values = Array.from({ length: 60 }, (_, index) => String(index));
    await (await connected(kafka().producer())).send({ topic: source, messages: values.map((value) => ({ value })) });
    const producer = await connected(
      kafka().producer({ idempotent: true, maxInFlightRequests: 1, transactionalId: fresh('copier') }),
    );
    const consumer = await connected(kafka().consumer({ groupId, maxWaitTimeInMs: 200, readUncommitted: false }));
    await consumer.subscribe({ topic: source, fromBeginning: true });
    let copied = 0;
    let attempts = 0;
    await new Promise<void>((resolve, reject) => {
      void consumer.run({
        autoCommit: false,
        eachBatchAutoResolve: false,
        eachBatch: async ({ batch, resolveOffset }) => {
          // Each transaction copies ten records. After an abort, the same ten are copied again.
          for (let at = 0; at < batch.messages.length;) {
            const messages = batch.messages.slice(at, at + 10);
            const next = String(Number(messages.at(-1)!.offset) + 1);
            const transaction = await producer.transaction();
            await transaction.send({ topic: target, messages: messages.map(({ value }) => ({ value })) });
            const partitions = [{ partition: batch.partition, offset: next }];
            await transaction.sendOffsets({ consumerGroupId: groupId, topics: [{ topic: source, partitions }] });
            if (attempts++ % 3 === 2) {
              await transaction.abort();
              continue;
            }
            await transaction.commit();
            at += messages.length;
            copied += messages.length;
            resolveOffset(messages.at(-1)!.offset);
          }
          if (copied >= values.length) resolve();
        },
      });
      consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
    });
    const reader = await connected(kafka().consumer({ groupId: fresh('group'), maxWaitTimeInMs: 200 }));
    const { seen, untilSeen } = await collect(reader, target);
    await untilSeen(values.length);
    expect(seen.map(({ message }) => String(message.value))).toEqual(values);
    const admin = await connected(kafka().admin());
    expect(await admin.fetchOffsets({ groupId, topics: [source] })).toMatchObject([
      { partitions: [{ offset: String(values.length) }] },
    ]);
  });
});
