import { describe, expect, it, onTestFinished } from 'vitest';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { RawConnection } from '../../../support/clients/raw-client.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { ONCE, PATIENT } from './scenarios.ts';

const groupId = 'billing';
const caughtUp = (kafka) => kafka.waitFor({ group: groupId, lag: 0, ...ONCE });
const UNHANDLED = 'The lag is 1: 1 on orders-1 (nothing committed';

async function started(kind = 'broker') {
  const kafka = await startTestkit(kind, { topics: [{ name: 'orders', partitions: 3 }] });
  await writeOrders(kafka);
  return kafka;
}

const writeOrders = (kafka) =>
  kafka.produce(
    'orders',
    [0, 1, 2].map((partition) => ({ value: 'order', partition })),
  );

/** Opens a connection to the group's coordinator. */
async function clientOf(kafka, clientId = 'app') {
  const open = async (port) => {
    const connection = await RawConnection.open({ host: '127.0.0.1', port });
    onTestFinished(() => connection.close());
    return connection;
  };
  let connection = await open(Number(kafka.bootstrapServers.split(',')[0].split(':')[1]));
  const send = async (api, version, body) => (await connection.send({ api, version, body, clientId })).body;
  const succeeds = (errorCode) => expect.poll(errorCode, { timeout: PATIENT.timeoutMs }).toBe(0);
  const find = () => send('FindCoordinator', 1, { key: groupId });
  await succeeds(async () => (await find()).errorCode);
  connection = await open((await find()).port);

  const offsets = (committedOffset) => [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset }] }];
  const errorOf = ({ topics }) => topics[0].partitions[0].errorCode;
  return {
    send,
    close: () => connection.close(),
    lookUp(partitionIndexes, requireStable = false) {
      const body = { groupId, topics: [{ name: 'orders', partitionIndexes }], requireStable };
      return succeeds(async () => (await send('OffsetFetch', 7, body)).errorCode);
    },
    commit: (offset = 1) =>
      succeeds(async () => errorOf(await send('OffsetCommit', 7, { groupId, topics: offsets(offset) }))),
    async commitInTransaction() {
      const transactionalId = 'payments';
      const init = () => send('InitProducerId', 1, { transactionalId, transactionTimeoutMs: 60_000 });
      await succeeds(async () => (await send('FindCoordinator', 1, { key: transactionalId, keyType: 1 })).errorCode);
      await succeeds(async () => (await init()).errorCode);
      const { producerId, producerEpoch } = await init();
      const producer = { transactionalId, producerId, producerEpoch };
      await send('AddOffsetsToTxn', 1, { ...producer, groupId });
      expect(errorOf(await send('TxnOffsetCommit', 3, { ...producer, groupId, topics: offsets(1) }))).toBe(0);
      await send('EndTxn', 1, { ...producer, committed: true });
    },
  };
}

describe('a consumer that assigns its own partitions', () => {
  it.each(['broker', 'processes'])('has lag in those without a commit, also after it has left (%s)', async (kind) => {
    const kafka = await started(kind);
    const consumer = await clientOf(kafka);
    await consumer.lookUp([0, 1]);
    await consumer.commit();
    consumer.close();
    await expect(caughtUp(kafka)).rejects.toThrow(UNHANDLED);

    const cli = clientCli('--bootstrap', kafka.bootstrapServers);
    expect(await cli('wait --group billing --lag 0 --timeout 0.1')).toMatchObject({ exitCode: 4 });
    expect(JSON.parse((await cli('groups describe billing --json')).stdout)).toMatchObject({ lag: 1 });
    expect(JSON.parse((await cli('groups list --json')).stdout)).toMatchObject([{ lag: 1 }]);
    const overviews = await fetch(`http://${kafka.bootstrapServers.split(',')[0]}/api/v1/group-overviews`);
    expect(await overviews.json()).toMatchObject([{ lag: 1 }]);
  });

  it('keeps them across a reset only while it is connected', async () => {
    const kafka = await started();
    const consumer = await clientOf(kafka);
    await consumer.lookUp([0, 1]);
    await consumer.commit();
    await kafka.reset();
    await writeOrders(kafka);
    await consumer.commit(2);
    await expect(caughtUp(kafka)).rejects.toThrow(UNHANDLED);

    await kafka.reset();
    consumer.close();
    await writeOrders(kafka);
    const next = await clientOf(kafka);
    await next.lookUp([0]);
    await next.commit(3);
    await kafka.waitFor({ group: groupId, lag: 0, ...PATIENT });
  });

  it('has lag although it commits on a new connection, after the broker closed the first', async () => {
    const kafka = await started();
    const first = await clientOf(kafka);
    await first.lookUp([0, 1]);
    await kafka.fault({ api: 'Heartbeat', disconnect: true });
    await first.send('Heartbeat', 1, { groupId, memberId: '', generationId: -1 });
    await (await clientOf(kafka)).commit();
    await expect(caughtUp(kafka)).rejects.toThrow(UNHANDLED);
  });

  it('has lag although a transactional producer commits for it', async () => {
    const kafka = await started();
    await (await clientOf(kafka)).lookUp([0, 1], true);
    await (await clientOf(kafka, 'monitor')).lookUp([0, 1, 2]);
    await (await clientOf(kafka, 'producer')).commitInTransaction();
    const problem = () => caughtUp(kafka).catch(({ message }) => message);
    await expect.poll(problem, { timeout: PATIENT.timeoutMs }).toContain(UNHANDLED);
  });

  it('has no lag in the partitions that only tools have looked up', async () => {
    const kafka = await started();
    await (await clientOf(kafka)).lookUp([0, 1, 2]);
    const [javaAdmin, tool] = [await clientOf(kafka, 'adminclient-1'), await clientOf(kafka)];
    await tool.send('DescribeGroups', 4, { groups: [groupId] });
    for (const admin of [javaAdmin, tool]) {
      await admin.lookUp([0, 1, 2]);
      await admin.commit(0);
    }

    const consumer = await clientOf(kafka);
    await consumer.lookUp([0]);
    await consumer.commit();
    await caughtUp(kafka);
    expect((await kafka.group(groupId)).partitions).toHaveLength(1);
  });
});
