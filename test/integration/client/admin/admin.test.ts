import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../../src/base/logger.ts';
import { systemClock, systemTimer } from '../../../../src/base/system.ts';
import { loadNodeConfig } from '../../../../src/config/node-config.ts';
import { Broker } from '../../../../src/index.ts';
import { Node } from '../../../../src/node/node.ts';
import { nextRecords } from '../../../../src/toolkit/client/admin/next-record.ts';
import { pollUntil } from '../../../../src/toolkit/client/polling.ts';
import { localBackend } from '../../../../src/toolkit/control-api/backend.ts';
import { buildBatch } from '../../../../src/wire/records/records.ts';
import { adminScenarios, ONCE, PATIENT } from './scenarios.ts';

describe('on one broker', () => {
  let broker: Broker;
  afterAll(() => broker.stop());
  adminScenarios(async () => {
    broker = await Broker.start({ port: 0, ephemeral: true });
    return Number(broker.bootstrapServers.split(':').at(-1));
  });

  it.each([
    [{}, 'Name either a group'],
    [{ group: 'g', topic: 't' }, 'Name either a group'],
    [{ topic: 't', lag: 0 }, 'Name either a group'],
    [{ group: 'g', member: 1 }, 'Did you mean "members"?'],
    [{ group: 'g', lag: -1 }, 'lag must be a whole number of at least 0'],
    [{ group: '' }, 'group must be a name'],
    [{ group: 'é'.repeat(20_000) }, 'group must have at most 32767 bytes'],
  ])('waitFor rejects bad condition %#', async (condition, message) => {
    await expect(broker.waitFor(condition)).rejects.toMatchObject({
      code: 'OTTLA_INVALID_ARGUMENT',
      message: expect.stringContaining(message),
    });
  });

  it.each([
    [{ to: 'start' }, 'to must be "earliest", "latest"'],
    [{ to: { offset: -1 } }, 'to.offset must be a whole number'],
    [{ to: 'latest', partition: 0 }, 'partition needs a topic'],
  ])('seek rejects %j', async (options, message) => {
    await expect(broker.seek('g', options)).rejects.toThrow(message);
  });

  it('ends a wait when the broker stops', async () => {
    const outcome = broker.waitFor({ topic: 'never', ...PATIENT }).catch((error) => error.code);
    await broker.stop();
    expect(await outcome).toBe('OTTLA_NOT_RUNNING');
  });
});

describe('on three brokers', () => {
  it('every broker knows a new topic, and the partitions of a killed broker report no offsets', async () => {
    const cluster = await Broker.start({ port: 0, ephemeral: true, brokers: 3 });
    onTestFinished(() => cluster.stop());
    const { partitions } = await cluster.createTopic('single', { partitions: 3, replicas: 1 });
    await cluster.createTopic('triple', { partitions: 3, replicas: 3 });
    await cluster.waitFor({ topic: 'triple', leaders: true, ...ONCE });
    const ids = ['a', 'b', 'c', 'd'];
    for (const id of ids) await cluster.seek(id, { topic: 'single', to: 'earliest' });

    const lost = partitions.find(({ leader }) => leader !== cluster.controllerId);
    await cluster.kill(lost.leader);
    await expect(cluster.waitFor({ topic: 'single', leaders: true, ...ONCE })).rejects.toThrow('Timed out');
    await cluster.waitFor({ topic: 'triple', leaders: true, ...PATIENT });
    expect((await cluster.topic('single')).partitions[lost.partition]).toMatchObject({ leader: null, endOffset: null });
    expect((await cluster.group('a')).partitions[lost.partition]).toMatchObject({ committedOffset: 0, lag: null });
    await expect(cluster.waitFor({ group: 'a', lag: 0, ...ONCE })).rejects.toThrow(
      `There is no leader for single-${lost.partition}.`,
    );
    await expect
      .poll(async () => (await cluster.groups()).map(({ id }) => id), { timeout: PATIENT.timeoutMs })
      .toEqual(ids);

    await cluster.restart(lost.leader);
    await cluster.waitFor({ group: 'a', lag: 0, ...PATIENT });
    await cluster.deleteTopic('triple');
    expect((await cluster.topics()).map(({ name }) => name)).toEqual(['single']);
  });
});

describe('a caller with few permissions', () => {
  it('sees a topic without its settings, and the lag of records that it may not read', async () => {
    const config = loadNodeConfig({ flags: new Map([['listeners', 'PLAINTEXT://127.0.0.1:0']]), overrides: new Map() });
    const authorize = ({ operation, resourceName }) => operation === 'DESCRIBE' && resourceName !== 'secret';
    const node = await Node.start({
      config,
      ephemeral: true,
      format: true,
      topics: [],
      authorizer: { authorize },
      logger: silentLogger,
    });
    onTestFinished(() => node.stop());
    const owner = localBackend(() => node.testkit.cluster, 'owner');
    const guest = localBackend(() => node.testkit.cluster, { principal: 'User:guest' });
    for (const name of ['orders', 'secret']) await owner('createTopic', { name, configs: { 'retention.ms': -1 } });
    await owner('produce', { topic: 'orders', records: [{ value: 'a' }] });
    await owner('seekGroup', { group: 'billing', topic: 'orders', to: 'earliest' });

    expect((await guest('describeTopic', { topic: 'orders' })).configs).toEqual({});
    expect((await guest('describeGroup', { group: 'billing' })).lag).toBe(1);
    await expect(guest('describeTopic', { topic: 'secre' })).rejects.toThrow('"secre". Choose from "orders".');
    const denied = { code: 'OTTLA_NOT_AUTHORIZED' };
    await expect(guest('wait', { group: 'secret', ...PATIENT })).rejects.toMatchObject(denied);
    await expect(guest('createTopic', { name: 'new' })).rejects.toMatchObject(denied);
    await expect(guest('deleteTopic', { topic: 'orders' })).rejects.toMatchObject(denied);
    await expect(guest('seekGroup', { group: 'billing', to: 'latest' })).rejects.toMatchObject(denied);
    await expect(guest('deleteGroup', { group: 'billing' })).rejects.toMatchObject(denied);
  });
});

describe('a wait', () => {
  it('times out with the last result, even if a check never returns', async () => {
    const session = { clock: systemClock, timer: systemTimer, signal: new AbortController().signal };
    const results = ['It is red.'];
    const check = async () => results.pop() ?? new Promise(() => undefined);
    await expect(pollUntil(session, { goal: 'green', timeoutMs: 30, check })).rejects.toThrow(
      'Timed out after 30 ms waiting for green. It is red.',
    );
  });
});

describe('the next record', () => {
  const nextFrom = async (offset: number, fetched: object) => {
    const partitions = [{ partitionIndex: 0, errorCode: 0, lastStableOffset: 10, records: null, ...fetched }];
    const waits = { clock: systemClock, timer: systemTimer, signal: new AbortController().signal };
    const client = {
      waits,
      isDenied: () => false,
      send: async () => ({ body: { responses: [{ topic: 't', partitions }] } }),
    };
    const next = await nextRecords(client, [{ topic: 't', partition: 0, leader: 1, offset, endOffset: 10 }]);
    return next.get('t-0').offset;
  };

  it('is found among the gaps that compaction has left', async () => {
    const records = buildBatch({
      nowMs: 0,
      lastOffset: 9,
      records: [0, 4].map((offset) => ({ offset, key: null, value: null })),
    });
    expect(await nextFrom(1, { records })).toBe(4);
    expect(await nextFrom(5, { records })).toBe(10);
  });

  it('is assumed to be at the position if the log cannot be read', async () => {
    expect(await nextFrom(3, { errorCode: 29 })).toBe(3);
    expect(await nextFrom(3, {})).toBe(3);
  });
});
