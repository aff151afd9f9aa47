// The options of `Broker.start`, and the errors and warnings that the caller gets.
import { once } from 'node:events';
import { afterEach, expect, test } from 'vitest';
import { Broker, type BrokerOptions } from '../../src/index.ts';
import { RawConnection } from '../support/clients/raw-client.ts';
import { batchOf } from '../support/disks/logs.ts';
import { temporaryFolder } from '../support/processes.ts';

let broker: Broker | undefined;
afterEach(async () => {
  await broker?.stop();
  broker = undefined;
});

/** Calls `Broker.start` without type checking, as a JavaScript program does. */
async function start(options: unknown): Promise<void> {
  broker = await Broker.start(options as BrokerOptions);
}

test.each([
  [{ epheremal: true }, "has no option 'epheremal'. Its options are brokers, port"],
  [{ ephemeral: 'false' }, '\'ephemeral\' must be of type boolean, not "false"'],
  [{ port: null }, "'port' must be of type number, not null"],
  [9092, 'Broker.start takes an object, not 9092'],
  [{ topics: 'orders' }, "'topics' must be of type object"],
  [{ topics: {} }, "'topics' must be an array"],
  [{ topics: ['orders', 1] }, 'a topic takes an object, not 1'],
  [
    { topics: [{ topic: 'orders' }] },
    "a topic has no option 'topic'. Its options are name, partitions, replicas, configs",
  ],
  [{ topics: [{}] }, 'a topic needs a name'],
  [{ config: { 'num.partition': 3 } }, "Kafka has no setting 'num.partition'"],
  [{ brokers: 3, config: { numPartitions: 3 } }, "Kafka has no setting 'numPartitions'"],
  [{ brokers: 3, metricsPort: 0 }, 'metricsPort cannot be combined with brokers'],
])('%j is refused', async (options, message) => {
  const withPort = typeof options === 'object' ? { port: 0, ephemeral: true, ...options } : options;
  await expect(start(withPort)).rejects.toThrow(message);
});

test('an undefined option counts as omitted', async () => {
  await start({
    port: 0,
    ephemeral: true,
    brokers: undefined,
    dataDir: undefined,
    config: { 'num.partitions': undefined },
  });
  expect(broker?.nodeId).toBe(1);
});

test('a broker without a logger emits a process warning when it stops by itself', async () => {
  const folder = temporaryFolder('removed');
  const config = { 'replica.high.watermark.checkpoint.interval.ms': 1 };
  await start({ port: 0, dataDir: folder.path, topics: [{ name: 't' }], config });
  const port = Number(broker?.bootstrapServers.split(':')[1]);
  const connection = await RawConnection.open({ host: '127.0.0.1', port });
  const warned = once(process, 'warning');
  folder.remove();
  const topicData = [{ name: 't', partitionData: [{ index: 0, records: batchOf(['x']) }] }];
  await connection.send({ api: 'Produce', version: 9, body: { acks: 1, timeoutMs: 1000, topicData } });
  const [warning] = await warned;
  expect(warning.detail).toContain('was deleted or moved');
  connection.close();
});

test('any object with the methods of console can be the logger', async () => {
  const lines: unknown[][] = [];
  await start({ port: 0, ephemeral: true, logger: { info: (...line: unknown[]) => void lines.push(line) } });
  expect(lines).toContainEqual(['node: serving', expect.objectContaining({ nodeId: 1 })]);
  await broker?.stop();
  broker = await Broker.start({ port: 0, ephemeral: true, logger: { ...console, info: () => undefined } });
});
