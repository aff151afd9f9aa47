// An application's test may fake the timers and the clock of the process in which the embedded broker runs.
import { Kafka, logLevel } from 'kafkajs';
import { afterEach, expect, test, vi } from 'vitest';
import { Broker } from '../../src/index.ts';

afterEach(() => void vi.useRealTimers());

test('brokers start, serve and stop while the timers and the clock of the test are fake', async () => {
  vi.useFakeTimers({ now: 0 });
  const broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders' }] });
  const cluster = await Broker.start({ port: 0, ephemeral: true, brokers: 3 });
  try {
    for (const brokers of [[broker.bootstrapServers], cluster.bootstrapServers.split(',')]) {
      const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer();
      await producer.connect();
      const [sent] = await producer.send({ topic: 'orders', messages: [{ value: 'hello' }] });
      expect(sent).toMatchObject({ errorCode: 0, baseOffset: '0' });
      await producer.disconnect();
    }
  } finally {
    await broker.stop();
    await cluster.stop();
  }
});
