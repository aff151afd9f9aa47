import { describe, expect, it, onTestFinished } from 'vitest';
import { Broker, connect } from '../../../../src/index.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { wireClient } from '../../control-api/faults/wire-client.ts';

const topics = [{ name: 'orders' }, { name: 'compacted', configs: { 'cleanup.policy': 'compact' } }];
const awaited = { atLeast: 1, timeoutMs: 0 };

describe.each(['broker', 'processes'] as const)('on a %s with a full disk', (kind) => {
  it('produce fails at its first attempt and names the fault, and so does a wait for records', async () => {
    const kafka = await startTestkit(kind, { topics: [{ name: 'orders', replicas: 1 }] });
    const full = await kafka.fault({ disk: 'full' });
    const cause = `Fault ${full.id} has filled the disk of broker`;
    await expect(kafka.produce('orders', [{ value: 'refused' }])).rejects.toMatchObject({
      code: 'OTTLA_REQUEST_FAILED',
      kafkaError: 'KAFKA_STORAGE_ERROR',
      message: expect.stringContaining(cause),
    });
    expect(await full.hits()).toBe(1);
    await expect(kafka.records('orders', awaited)).rejects.toThrow(cause);
    const { stderr } = await clientCli('--bootstrap', kafka.bootstrapServers)('produce orders refused');
    expect(stderr).toContain(`KAFKA_STORAGE_ERROR. ${cause}`);
    await full.remove();
    await kafka.produce('orders', [{ value: 'accepted' }]);
    expect((await kafka.records('orders')).map((record) => record.text())).toEqual(['accepted']);
  });
});

describe('a wait for records that times out', () => {
  it('names the last write that the broker rejected or that a fault hit', async () => {
    const kafka = await startTestkit('broker', { topics });
    const app = await wireClient(kafka.bootstrapServers);
    expect(await app.produce('compacted', 'no key')).toBe('INVALID_RECORD');
    await expect(kafka.records('compacted', awaited)).rejects.toThrow(/found none\. .*a record has no key/);
    await expect(kafka.records('orders', awaited)).rejects.toThrow(/found none\.$/m);

    await kafka.fault({ api: 'Produce', topic: 'orders', error: 'NOT_ENOUGH_REPLICAS' });
    await app.produce('orders', 'failed');
    await expect(kafka.records('orders', awaited)).rejects.toThrow(/found none\. .*NOT_ENOUGH_REPLICAS/);
  });

  it('shows no event to a caller who may not read events', async () => {
    const authorizer = ({ resourceType }) => resourceType !== 'CLUSTER';
    const broker = await Broker.start({ port: 0, ephemeral: true, topics, authorizer });
    onTestFinished(() => broker.stop());
    await (await wireClient(broker.bootstrapServers)).produce('compacted', 'no key');
    const caller = await connect(broker.bootstrapServers);
    await expect(caller.records('compacted', awaited)).rejects.toThrow(/found none\.$/m);
    await expect(broker.records('compacted', awaited)).rejects.toThrow('a record has no key');
    expect(await broker.events({ kind: 'access-denied' })).toEqual([]);
  });
});
