import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Broker, connect } from '../../../../src/index.ts';
import { backends } from '../../../../src/toolkit/public/embedded.ts';
import { errorName } from '../../../../src/wire/errors.ts';
import { buildBatch } from '../../../../src/wire/records/records.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { RawConnection } from '../../../support/clients/raw-client.ts';
import { SHARD_CONFIG } from '../../../support/clusters/short-waits.ts';

vi.setConfig({ testTimeout: 120_000 });

async function started(options = {}) {
  const kafka = await Broker.start({
    ephemeral: true,
    port: 0,
    topics: [{ name: 'orders' }, { name: 'other' }],
    ...options,
    config: { ...SHARD_CONFIG, ...options.config },
  });
  onTestFinished(() => kafka.stop());
  return kafka;
}

/** A client that never retries. Each call returns the name of its error, or "closed". */
function clientOf({ bootstrapServers }, clientId = 'app') {
  let connection = null;
  const kill = () => {
    connection?.close();
    connection = null;
  };
  onTestFinished(kill);
  const send = async (api, version, body) => {
    connection ??= await RawConnection.open({ host: '127.0.0.1', port: Number(bootstrapServers.split(':')[1]) });
    const outcome = await connection.send({ api, version, body, clientId }, 60_000);
    if (outcome.body === undefined) kill();
    return outcome.body;
  };
  const resultOf = (partition) => (partition === undefined ? 'closed' : errorName(partition.errorCode));
  const write = (value, name = 'orders') => {
    const records = buildBatch({ nowMs: Date.now(), records: [{ key: null, value: Buffer.from(String(value)) }] });
    return send('Produce', 7, {
      acks: -1,
      timeoutMs: 60_000,
      topicData: [{ name, partitionData: [{ index: 0, records }] }],
    });
  };
  const groupId = 'billing';
  return {
    kill,
    write,
    produce: async (...args) => resultOf((await write(...args))?.responses[0].partitionResponses[0]),
    async join() {
      await send('FindCoordinator', 1, { key: groupId });
      const protocols = [{ name: 'p', metadata: Buffer.alloc(0) }];
      const { memberId, generationId } = await send('JoinGroup', 2, {
        groupId,
        sessionTimeoutMs: 600_000,
        rebalanceTimeoutMs: 600_000,
        protocolType: 'test',
        protocols,
      });
      await send('SyncGroup', 1, { groupId, memberId, generationId });
      return { memberId, generationIdOrMemberEpoch: generationId };
    },
    async commit(member, committedOffset) {
      const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset }] }];
      return resultOf((await send('OffsetCommit', 5, { groupId, ...member, topics }))?.topics[0].partitions[0]);
    },
    async transact() {
      const transactionalId = 'tx';
      await send('FindCoordinator', 1, { key: transactionalId, keyType: 1 });
      const { producerId, producerEpoch } = await send('InitProducerId', 1, {
        transactionalId,
        transactionTimeoutMs: 600_000,
      });
      await send('AddOffsetsToTxn', 1, { transactionalId, producerId, producerEpoch, groupId });
      return resultOf(await send('EndTxn', 1, { transactionalId, producerId, producerEpoch, committed: true }));
    },
    async fetchedBytes() {
      const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }];
      const { responses } = await send('Fetch', 4, { maxWaitMs: 600_000, minBytes: 1, topics });
      return responses[0].partitions[0].records?.length ?? 0;
    },
    async committed() {
      const topics = [{ name: 'orders', partitionIndexes: [0] }];
      return (await send('OffsetFetch', 3, { groupId, topics })).topics[0].partitions[0].committedOffset;
    },
  };
}

async function repeated(count, action) {
  const results = [];
  for (let index = 0; index < count; index++) results.push(await action(index));
  return results;
}

const valuesOf = async (kafka, topic = 'orders') => (await kafka.records(topic)).map(({ value }) => Number(value));

test('the pasted calls of a report repeat what chaos did', async () => {
  const kafka = await started();
  const client = clientOf(kafka);
  const chaos = await kafka.chaos({ seed: 7 });
  const results = await repeated(30, client.produce);
  const report = await chaos.stop({ afterFaults: 8 });
  const stored = await valuesOf(kafka);
  expect(results.slice(0, 2)).toEqual(['NOT_LEADER_OR_FOLLOWER', 'closed']);
  expect(stored[0]).toBe(1);
  expect(stored).toEqual(expect.arrayContaining(results.flatMap((result, index) => (result === 'NONE' ? index : []))));
  expect(await kafka.events({ kind: 'fault-hit', clientId: 'app' })).toHaveLength(report.faultCount);
  expect(new Set(await repeated(30, client.produce))).toEqual(new Set(['NONE']));
  expect(await chaos.stop()).toEqual(report);

  await kafka.reset();
  await new Function('kafka', `return (async () => {${report.faults.map(({ call }) => call).join('\n')}\n})()`)(kafka);
  expect(await repeated(30, client.produce)).toEqual(results);
  expect(await valuesOf(kafka)).toEqual(stored);
});

test('throttling reaches the client as a throttle time', async () => {
  const kafka = await started();
  await kafka.chaos({ kinds: ['throttle'] });
  const responses = await repeated(4, clientOf(kafka).write);
  expect(responses.some(({ throttleTimeMs }) => throttleTimeMs > 0)).toBe(true);
});

test('an expired member is really removed', async () => {
  const kafka = await started();
  const client = clientOf(kafka);
  const member = await client.join();
  const chaos = await kafka.chaos({ kinds: ['expire-member'] });
  expect(await repeated(4, (offset) => client.commit(member, offset))).toContain('UNKNOWN_MEMBER_ID');
  expect((await chaos.stop()).faults).toMatchObject([{ description: expect.stringContaining(member.memberId) }]);
  expect((await kafka.group('billing')).members).toEqual([]);
});

test('a narrowed run spares other clients and topics, and a timeout names its scope', async () => {
  const kafka = await started();
  const chaos = await kafka.chaos({ clientId: 'app', topic: 'orders' });
  await kafka.produce('orders', [{ value: '0' }]);
  expect([await clientOf(kafka, 'else').produce(1), await clientOf(kafka).produce(2, 'other')]).toEqual([
    'NONE',
    'NONE',
  ]);
  expect(await clientOf(kafka).produce(3)).toBe('NOT_LEADER_OR_FOLLOWER');
  await expect(chaos.stop({ afterFaults: 2, timeoutMs: 0 })).rejects.toThrow(
    /1 fault instead of 2.*clientId "app" and topic "orders"/,
  );
  expect((await chaos.report()).state).toBe('stopped');
});

describe('after a run without a fault, a delivery check', () => {
  const check = { from: 'orders', to: 'other' };
  const UNTESTED = /chaos ended without a fault.* 1 input .*orders-0 offset 1, .*seed 7/;

  async function deliver(kafka, key) {
    // An old timestamp must not hide when the record was written.
    for (const topic of ['orders', 'other']) await kafka.produce(topic, [{ key, value: '0', timestamp: 1000 }]);
  }

  async function afterRun(settings, options = {}) {
    const kafka = await started(options);
    await deliver(kafka, 'before');
    const chaos = await kafka.chaos({ seed: 7, ...settings });
    await deliver(kafka, 'during');
    await chaos.stop();
    await deliver(kafka, 'after');
    await chaos.stop();
    return kafka;
  }

  test.each([
    [{ clientId: 'ap' }, {}],
    [{ experiments: ['retriable-write-error'] }, {}],
    [{}, { brokers: 3 }],
  ])('refuses the input of that run (%j, %j)', async (settings, options) => {
    const kafka = await afterRun(settings, options);
    await expect(kafka.verifyDelivery(check)).rejects.toMatchObject({
      code: 'OTTLA_INVALID_ARGUMENT',
      message: expect.stringMatching(UNTESTED),
    });
    const result = await clientCli('--bootstrap', kafka.bootstrapServers)('verify orders other');
    expect(result).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(UNTESTED) });
  });

  test('refuses it despite a later run with faults, until a reset', async () => {
    const kafka = await afterRun({});
    const chaos = await kafka.chaos({ experiments: ['retriable-write-error'] });
    expect(await clientOf(kafka).produce(1, 'other')).toBe('NOT_LEADER_OR_FOLLOWER');
    await deliver(kafka, 'tested');
    await chaos.stop();
    await expect(kafka.verifyDelivery(check)).rejects.toThrow(UNTESTED);

    await kafka.chaos();
    await kafka.reset();
    await deliver(kafka, 'next');
    expect(await kafka.verifyDelivery(check)).toMatchObject({ inputs: 1, notes: [] });
  });

  test('passes with a note on other input', async () => {
    const kafka = await afterRun({});
    const note = expect.stringContaining('Chaos caused no fault');
    expect(await kafka.verifyDelivery({ ...check, filter: 'offset != 1' })).toMatchObject({ inputs: 2, notes: [note] });

    await kafka.deleteTopic('orders');
    await kafka.createTopic('orders');
    for (const key of ['a', 'b']) await deliver(kafka, key);
    const result = await clientCli('--bootstrap', kafka.bootstrapServers)('verify orders other');
    expect(result).toMatchObject({ exitCode: 0, stderr: note });
  });

  test('still reports a violation', async () => {
    const kafka = await afterRun({});
    await kafka.produce('orders', [{ key: 'lost', value: '0' }]);
    await expect(kafka.verifyDelivery(check)).rejects.toMatchObject({ code: 'OTTLA_DELIVERY_VIOLATED' });
  });

  test.each([{ intensity: 'gentle' }, { experiments: [] }])('passes if the run had %j', async (settings) => {
    expect(await (await afterRun(settings)).verifyDelivery(check)).toMatchObject({ inputs: 3 });
  });
});

test('a wait for a crash gets no moment without an application', async () => {
  const kafka = await started();
  const call = backends.get(kafka);
  const { id } = await call('startChaos', { crash: true });
  expect(await call('waitForCrash', { id, timeoutMs: 20 })).toEqual({ moment: null, running: true });
});

describe.each([
  ['in the process', async (kafka) => kafka],
  ['over HTTP', (kafka) => connect(kafka.bootstrapServers)],
])('crashes %s', (_title, reach) => {
  test('come before and after a commit, and the new process does not wait for the dead member', async () => {
    const kafka = await started();
    const client = clientOf(kafka);
    const crash = vi.fn(client.kill);
    const chaos = await (await reach(kafka)).chaos({ kinds: ['crash'], crash });
    const member = await client.join();
    expect(await client.commit(member, 0)).toBe('NONE');
    expect([await client.commit(member, 5), await client.committed()]).toEqual(['closed', 0]);
    expect([await client.commit(await client.join(), 5), await client.committed()]).toEqual(['closed', 5]);
    expect((await chaos.stop()).faultCount).toBe(2);
    expect(crash.mock.calls.flat()).toMatchObject([
      { number: 1, group: 'billing' },
      { number: 2, clientId: 'app' },
    ]);
  });

  test('that fail end the run, and stop rejects with their error', async () => {
    const kafka = await started();
    const client = clientOf(kafka);
    const chaos = await (await reach(kafka)).chaos({ crash: () => Promise.reject(new Error('no such process')) });
    await client.commit(await client.join(), 5);
    await expect(chaos.stop({ afterFaults: 100 })).rejects.toThrow('no such process');
  });
});

test('a crash in a transaction aborts it, and removes a member that has been silent since chaos began', async () => {
  const kafka = await started();
  const client = clientOf(kafka);
  await client.join();
  const chaos = await kafka.chaos({ kinds: ['crash'], crash: client.kill });
  expect(await client.transact()).toBe('closed');
  await kafka.waitFor({ group: 'billing', members: 0, timeoutMs: 60_000 });
  await expect.poll(() => kafka.transactions(), { timeout: 20_000 }).toEqual([]);
  await chaos.stop();
});

test('a reset ends chaos, even during a crash', async () => {
  const kafka = await started();
  const client = clientOf(kafka);
  const chaos = await kafka.chaos({ crash: () => kafka.reset() });
  await expect(kafka.chaos()).rejects.toMatchObject({ code: 'OTTLA_ALREADY_EXISTS' });
  await client.commit(await client.join(), 5);
  expect(await chaos.stop()).toMatchObject({ state: 'stopped', faultCount: 1 });
  await expect(chaos.stop({ afterFaults: 2 })).rejects.toThrow('because a reset');
  expect([await client.produce(1), (await kafka.chaosStatus()).run]).toEqual(['NONE', null]);
  expect(await client.committed()).not.toBe(5);
});

test.each([
  [{ seed: -1 }, /seed/],
  [{ kinds: ['dealy'] }, /delay/],
  [{ kinds: [] }, /at least one/],
  [{ kinds: ['crash'] }, /needs the option crash/],
  [{ kinds: ['broker-restart'] }, /at least 3 brokers/],
  [{ experiments: ['crash-before-commit'] }, /needs the option crash/],
  [{ experiments: ['leader-change'] }, /several brokers/],
  [{ experiments: ['lost-write-response'], kinds: ['delay'] }, /needs the kind lost-response/],
  [{ crash: true }, /must be a function/],
])('chaos(%j) is refused', async (options, message) => {
  const kafka = await started();
  await expect(kafka.chaos(options)).rejects.toThrow(message);
  expect((await kafka.chaosStatus()).run).toBeNull();
});

describe('in a cluster', () => {
  async function producing(config = {}) {
    const kafka = await started({ brokers: 3, config, topics: [{ name: 'orders', partitions: 3, replicas: 3 }] });
    const retry = { retries: 200, initialRetryTime: 20, maxRetryTime: 200 };
    const client = new Kafka({ brokers: kafka.bootstrapServers.split(','), logLevel: logLevel.NOTHING, retry });
    const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner, retry });
    await producer.connect();
    onTestFinished(() => producer.disconnect());
    const send = (value) =>
      producer.send({ topic: 'orders', acks: 1, messages: [{ partition: value % 3, value: String(value) }] });
    return { kafka, send };
  }

  test('leaders move and brokers restart without losing a record that was acknowledged with acks=1', async () => {
    // The followers wait for more bytes than ever arrive, so they are always behind their leaders.
    const { kafka, send } = await producing({ 'replica.fetch.min.bytes': 1_000_000, 'replica.fetch.wait.max.ms': 300 });
    const replicas = async () => (await kafka.topic('orders')).partitions.map((each) => each.replicas);
    const before = await replicas();
    const chaos = await kafka.chaos({ seed: 1, kinds: ['leader-change', 'broker-restart'], intensity: 'harsh' });
    const countOf = async (wanted) => (await chaos.report()).faults.filter(({ kind }) => kind === wanted).length;
    let sent = 0;
    while ((await countOf('leader-change')) < 2 || (await countOf('broker-restart')) < 2) await send(sent++);
    await chaos.stop();
    await expect.poll(async () => new Set(await valuesOf(kafka)).size, { timeout: 30_000 }).toBe(sent);
    expect(await replicas()).toEqual(before);
  });

  test('clients are served if the directing broker dies, and a new run can start', async () => {
    const { kafka, send } = await producing();
    const chaos = await kafka.chaos();
    await kafka.kill(Number(chaos.id[1]));
    await repeated(6, send);
    expect(await chaos.stop()).toMatchObject({ id: chaos.id, state: 'stopped' });
    const next = await kafka.chaos();
    await send(6);
    expect((await next.stop()).faultCount).toBeGreaterThan(0);
  });
});

test('a crash leaves a disconnected member alone if it is outside the scope', async () => {
  const kafka = await started();
  const [client, other] = [clientOf(kafka), clientOf(kafka, 'else')];
  const chaos = await kafka.chaos({ clientId: 'app', kinds: ['crash'], crash: client.kill });
  await other.join();
  other.kill();
  expect(await client.transact()).toBe('closed');
  await chaos.stop();
  expect((await kafka.group('billing')).members).toMatchObject([{ clientId: 'else' }]);
});

test('only the fetches within the scope return early', async () => {
  const kafka = await started();
  const client = clientOf(kafka);
  await kafka.chaos({ group: 'billing', kinds: ['rebalance'] });
  await client.commit(await client.join(), 0);
  const waiting = clientOf(kafka, 'else').fetchedBytes();
  expect(await repeated(3, client.fetchedBytes)).toEqual([0, 0, 0]);
  await kafka.produce('orders', [{ value: '0' }]);
  expect(await waiting).toBeGreaterThan(0);
});

describe('experiments', () => {
  const statesOf = ({ experiments }) => experiments.map(({ state }) => state);

  test('that are chosen run in order, and a pass notes those that met no work', async () => {
    const kafka = await started();
    const client = clientOf(kafka);
    const chaos = await kafka.chaos({
      experiments: ['retriable-write-error', 'lost-write-response', 'rebalance-in-flight'],
    });
    for (const result of ['NOT_LEADER_OR_FOLLOWER', 'closed', 'NONE'])
      expect(await client.produce(1, 'other')).toBe(result);
    expect(statesOf(await chaos.stop())).toEqual(['met', 'met', 'missed']);
    await kafka.produce('orders', [{ key: 'a', value: '1' }]);
    const { notes } = await kafka.verifyDelivery({ from: 'orders', ids: ['a'] });
    expect(notes).toEqual([expect.stringContaining('rebalance-in-flight did not meet real work')]);
  });

  test('use the interval of an earlier run until a reset, and held output dies with the application', async () => {
    const kafka = await started();
    const [consumer, producer] = [clientOf(kafka), clientOf(kafka, 'writer')];
    const member = await consumer.join();
    const observed = await kafka.chaos({ experiments: [] });
    for (const offset of [1, 2]) await consumer.commit(member, offset);
    expect(await observed.stop()).toMatchObject({ faultCount: 0, commitIntervalMs: expect.any(Number) });
    const chaos = await kafka.chaos({ experiments: ['commit-overtakes-output'], crash: producer.kill });
    expect(await producer.produce(1, 'other')).toBe('closed');
    expect([statesOf(await chaos.stop()), await kafka.records('other')]).toEqual([['met'], []]);
    await kafka.reset();
    const gentle = await kafka.chaos({ intensity: 'gentle', crash() {} });
    expect(await gentle.stop()).toMatchObject({ commitIntervalMs: null, experiments: [] });
  });

  test('do not count a crash that the application survives', async () => {
    const kafka = await started();
    const client = clientOf(kafka);
    const chaos = await kafka.chaos({ kinds: ['crash'], crash() {} });
    await client.commit(await client.join(), 5);
    await expect(chaos.stop({ afterFaults: 1 })).rejects.toMatchObject({
      code: 'OTTLA_CRASH_SURVIVED',
      message: expect.stringContaining('survived crash 1'),
    });
    expect(await chaos.report()).toMatchObject({
      faults: [{ kind: 'disconnect' }],
      experiments: [{ state: 'missed' }],
    });
  });

  test('do not use up the timeout of stop', async () => {
    const kafka = await started();
    const chaos = await (await connect(kafka.bootstrapServers)).chaos({ crash() {} });
    const written = clientOf(kafka).produce(1);
    await chaos.stop({ afterFaults: 1, timeoutMs: 4000 });
    expect(await written).toBe('NOT_LEADER_OR_FOLLOWER');
  });
});
