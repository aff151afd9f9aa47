import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { BrokerPool } from '../../../src/local/fixtures/broker-pool.ts';
import { planOf } from '../../../src/local/fixtures/lifecycle.ts';
import { backends } from '../../../src/toolkit/public/embedded.ts';
import { UserProject } from '../../support/clusters/user-project.ts';

function newPool() {
  const pool = new BrokerPool();
  onTestFinished(() => pool.close());
  return pool;
}

test("a project file's settings win over the fixture's, but its port and storage do not apply", async () => {
  const folder = new UserProject();
  const name = folder.write('ottla.yaml', 'port: 1\ndataDir: data\nconfig: { ottla.fetch.max.wait.ms: "123" }');
  const { kafka } = await newPool().acquire(planOf({ project: join(folder.path, name) }), 'test');
  const configs = await backends.get(kafka)!('brokerConfigs', { broker: 1 });
  expect(Object.fromEntries(configs.map((each) => [each.name, each.value]))).toMatchObject({
    'ottla.fetch.max.wait.ms': '123',
    'ottla.fast.rejoin.enable': 'true',
  });
  expect(kafka.bootstrapServers).not.toMatch(/:1$/);
  expect((await kafka.describeCluster()).ephemeral).toBe(true);
});

test('a broker with other options takes over a data directory, and resets it', async () => {
  const dataDir = new UserProject().path;
  const pool = newPool();
  await (await pool.acquire(planOf({ dataDir, topics: ['a'] }), 'test')).release();
  const { kafka } = await pool.acquire(planOf({ dataDir, topics: ['b'] }), 'test');
  expect(await kafka.topics()).toMatchObject([{ name: 'b' }]);
});

test.each([{}, { brokers: 1 }])('the data of an earlier broker is reset only on request (%j)', async (shape) => {
  const options = { ...shape, dataDir: new UserProject().path };
  await (await Broker.start({ ...options, port: 0, topics: ['kept'] })).stop();
  const pool = newPool();
  await expect(pool.acquire(planOf(options), 'test')).rejects.toThrow(/reset: false.*'ottla.reset.enable': true/);

  const shared = await pool.acquire(planOf({ ...options, reset: false }), 'test');
  await expect(shared.kafka.reset()).rejects.toMatchObject({ code: 'OTTLA_NOT_ENABLED' });
  expect(await shared.kafka.topics()).toMatchObject([{ name: 'kept' }]);
  await shared.release();

  const { kafka } = await pool.acquire(planOf({ ...options, config: { 'ottla.reset.enable': true } }), 'test');
  expect(await kafka.topics()).toEqual([]);
});

test('a reset that fails for another missing feature does not blame the data directory', async () => {
  const plan = planOf({ schemaRegistry: false, reset: { schemas: true } });
  await expect(newPool().acquire(plan, 'test')).rejects.toThrow('The schema registry is off');
});

test('a new data directory does not permit the reset of another one in log.dirs', async () => {
  const [used, dataDir] = [new UserProject().path, new UserProject().path];
  await (await Broker.start({ dataDir: used, port: 0, topics: ['kept'] })).stop();
  await newPool()
    .acquire(planOf({ dataDir, config: { 'log.dirs': used } }), 'test')
    .then(({ kafka }) => kafka.stop(), String);
  await using kafka = await Broker.start({ dataDir: used, port: 0 });
  expect(await kafka.topics()).toMatchObject([{ name: 'kept' }]);
});

test("a file shares the running test's broker without resetting it", async () => {
  const pool = newPool();
  await (await pool.acquire(planOf({}), 'test')).kafka.createTopic('a');
  expect(await (await pool.acquire(planOf({}), 'file')).kafka.topics()).toHaveLength(1);
});

test('a stopped broker is replaced', async () => {
  const pool = newPool();
  const first = await pool.acquire(planOf({}), 'test');
  await first.kafka.stop();
  await first.release();
  expect((await pool.acquire(planOf({}), 'test')).kafka).not.toBe(first.kafka);
});
