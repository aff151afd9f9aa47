import { existsSync, writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { collectSeed } from '../../../../src/cli/start-values.ts';
import { Broker } from '../../../../src/index.ts';
import { seedSources } from '../../../../src/local/seed-files.ts';
import { recordName } from '../../../../src/toolkit/control-api/seeds/seed.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { numbered, texts } from '../../client/records/scenarios.ts';

function folder(): string {
  const { path, remove } = temporaryFolder('seeds');
  onTestFinished(remove);
  return path;
}

async function start(options) {
  const kafka = await Broker.start({ port: 0, ...options });
  onTestFinished(() => kafka.stop());
  return kafka;
}

describe('the records of the topics option', () => {
  it('are in a cluster when it has started', async () => {
    const topics = [{ name: 'orders', partitions: 3, replicas: 3, records: numbered(30, (key) => ({ key })) }];
    const kafka = await start({ brokers: 3, ephemeral: true, topics });
    expect(await kafka.records('orders')).toHaveLength(30);
  });

  it('cause a warning if they bring schema ids with them', async () => {
    const warnings = [];
    const topics = [
      { name: 'raw', records: [{ value: 1 }, { value: Buffer.of(0, 0, 0, 0, 1, 24) }] },
      { name: 'encoded', valueSchema: 'count', records: [{ key: Buffer.of(0, 0, 0, 0, 1, 0, 0, 0), value: 12 }] },
    ];
    const warn = (message, fields) => message.includes('schema ids') && warnings.push(fields);
    await start({ ephemeral: true, topics, schemas: { count: { schema: '"int"' } }, logger: { warn } });
    expect(warnings).toMatchObject([{ topic: 'raw', record: 'records[1]' }]);
  });

  it('are not written again after a restart', async () => {
    const options = { dataDir: folder(), topics: [{ name: 'orders', records: numbered(2) }] };
    const first = await start(options);
    await first.produce('orders', [{ value: 'later' }]);
    await first.stop();
    expect(texts(await (await start(options)).records('orders'))).toEqual(['0', '1', 'later']);
  });

  it.each([undefined, 3])(
    'cause a warning at a restart once they are expired or deleted (brokers: %s)',
    async (brokers) => {
      const topics = Object.entries({ expired: 1, deleted: -1, kept: -1, fresh: 86_400_000 }).map(([name, ms]) => ({
        name,
        records: numbered(2),
        configs: { 'retention.ms': ms },
      }));
      const config = { 'ottla.reset.enable': true, 'log.initial.task.delay.ms': 3_600_000 };
      const options = { brokers, dataDir: folder(), topics, config };
      const first = await start(options);
      await first.produce('kept', [{ value: 'later' }]);
      await first.reset();
      await first.trimTopic('deleted', { to: 'latest' });
      await first.produce('deleted', [{ value: 'later' }]);
      await first.stop();
      const warnings = [];
      await start({ ...options, logger: { warn: (message) => message.includes('seed') && warnings.push(message) } });
      expect(warnings).toEqual([
        expect.stringMatching(/older than retention.ms.*ottla topics delete expired.*retention.ms=-1/),
        expect.stringMatching(/has deleted.*ottla topics delete deleted/),
      ]);
    },
  );

  it('replace the partial seed of an interrupted start, which even a start without seeds removes', async () => {
    const dataDir = folder();
    const journalPath = `${dataDir}/unfinished-seeds.json`;
    const configs = { 'cleanup.policy': 'compact' };
    const records = numbered(3, (key) => ({ key }));
    const names = ['seeded', 'dropped'];
    const first = await start({
      dataDir,
      topics: names.map((name) => ({ name, configs, records: records.slice(0, 1) })),
    });
    const topics = await Promise.all(
      names.map(async (name) => ({ name, id: (await first.topic(name)).id, partitions: 1, replicas: 1, configs })),
    );
    await first.stop();
    expect(existsSync(journalPath)).toBe(false);
    writeFileSync(journalPath, JSON.stringify({ topics }));

    const second = await start({ dataDir, topics: [{ name: 'seeded', records }] });
    expect(await second.records('seeded')).toMatchObject([{ offset: 0 }, { offset: 1 }, { offset: 2 }]);
    expect(await second.topic('dropped')).toMatchObject({ configs, partitions: [{ endOffset: 0 }] });
    expect(existsSync(journalPath)).toBe(false);
  });

  it.each([
    [[{ vaule: 1 }], 'topic "orders": there is no field "vaule" in records[0]. Did you mean "value"?'],
    [[{ value: 1 }, { value: 1, partition: 5 }], 'Cannot write records[1]. Topic "orders" has no partition 5.'],
  ])('fail the start if one is invalid: %j', async (records, message) => {
    await expect(start({ ephemeral: true, topics: [{ name: 'orders', records }] })).rejects.toMatchObject({
      code: 'OTTLA_INVALID_OPTION',
      message: expect.stringContaining(message),
    });
  });
});

describe('--seed', () => {
  it('joins the files of a topic, and remembers the line of each record', () => {
    const path = folder();
    writeFileSync(`${path}/a`, '{"value":1}\n');
    writeFileSync(`${path}/b=c`, '\n\n{"value":2}\n');
    const seed = seedSources(collectSeed(`orders=${path}/b=c`, collectSeed(`orders=${path}/a`)))
      .get('orders')
      .read({});
    expect(texts(seed.records)).toEqual(['1', '2']);
    expect(recordName(seed, 1)).toBe(`line 3 of ${path}/b=c`);
  });

  it.each([
    ['orders.jsonl', 'of the form topic=file'],
    ['orders:3=orders.jsonl', 'the partitions with --topic'],
    ['orders=no-such-file.jsonl', 'there is no such file in'],
    ['orders=.', 'it is a directory'],
  ])('refuses %s', (text, message) => {
    expect(() => [...seedSources(collectSeed(text)).values()][0].read({})).toThrow(message);
  });
});
