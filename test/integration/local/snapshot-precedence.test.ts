import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { temporaryFolder } from '../../support/processes.ts';

test.each([undefined, 2])(
  'a snapshot reports what it overrides as a data directory does (brokers: %s)',
  async (brokers) => {
    const { path: dataDir, remove } = temporaryFolder('snapshot-precedence');
    onTestFinished(remove);
    const orders = { name: 'orders', partitions: 2, records: [{ value: 'old' }] };
    const same = { name: 'same', partitions: 3, configs: { 'retention.ms': '-1' } };
    const original = await Broker.start({ port: 0, dataDir, topics: [orders, same, { name: 'empty' }] });
    const from = await original.exportSnapshot(await original.snapshot());
    await original.stop();

    async function startWith(options) {
      const lines = [];
      const log = (level) => (message, fields) =>
        /stored topic|not loading/.test(message) && lines.push([level, message.split('. ')[0], fields?.topic]);
      const records = [{ value: 'new' }];
      const topics = [{ ...orders, partitions: 5, configs: same.configs, records }, same, { name: 'empty', records }];
      const logger = { info: log('info'), warn: log('warn') };
      await using kafka = await Broker.start({ port: 0, topics, logger, ...options });
      expect(await kafka.records('orders')).toMatchObject([{ value: Buffer.from('old') }]);
      return lines;
    }

    const ofDirectory = await startWith({ dataDir });
    expect(ofDirectory).toHaveLength(2);
    expect(await startWith({ ephemeral: true, from, brokers })).toEqual([
      ...ofDirectory,
      ['warn', 'not loading the seed, because the snapshot has the topic, which is empty', 'empty'],
    ]);
  },
);
