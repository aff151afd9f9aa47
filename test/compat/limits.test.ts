// Changes connection limits while the broker runs.

import { promises as dns } from 'node:dns';
import { connect, type Socket } from 'node:net';
import kafkajs from 'kafkajs';
import { expect, test, vi } from 'vitest';
import { Broker } from '../../src/index.ts';
import { RawConnection } from '../support/clients/raw-client.ts';

const { ConfigResourceTypes, Kafka, logLevel } = kafkajs;

/** Whether the broker keeps a new connection open long enough to respond. */
async function isAccepted(port: number): Promise<boolean> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port });
  const answer = await connection.send({ api: 'ApiVersions', version: 0 }, 20_000);
  connection.close();
  return answer.kind === 'answer';
}

test('max.connections.per.ip and its overrides take effect at once', async () => {
  const broker = await Broker.start({ port: 0, ephemeral: true });
  const port = Number(broker.bootstrapServers.split(':').at(-1));
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  const idle: Socket[] = [];
  const set = async (configs: Record<string, string>): Promise<void> => {
    const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }));
    const resource = { type: ConfigResourceTypes.BROKER, name: String(broker.nodeId), configEntries };
    await admin.alterConfigs({ validateOnly: false, resources: [resource] });
  };
  try {
    await admin.connect();
    expect(await isAccepted(port)).toBe(true);
    for (let i = 0; i < 3; i++) idle.push(connect(port, '127.0.0.1').on('error', () => {}));
    await set({ 'max.connections.per.ip': '3' });
    expect(await isAccepted(port)).toBe(false);
    await set({ 'max.connections.per.ip': '3', 'max.connections.per.ip.overrides': '127.0.0.1:100' });
    expect(await isAccepted(port)).toBe(true);
  } finally {
    for (const socket of idle) socket.destroy();
    await admin.disconnect();
    await broker.stop();
  }
});

test('a host name that did not resolve at startup gets its limit with the next config change', async () => {
  const overrides = { 'max.connections.per.ip.overrides': 'proxy.example:100' };
  const lookup = vi.spyOn(dns, 'lookup').mockRejectedValue(new Error('no answer'));
  const broker = await Broker.start({ port: 0, ephemeral: true, config: overrides });
  const port = Number(broker.bootstrapServers.split(':').at(-1));
  const connections: RawConnection[] = [];
  try {
    for (let i = 0; i < 3; i++) connections.push(await RawConnection.open({ host: '127.0.0.1', port }));
    expect(lookup).toHaveBeenCalledWith('proxy.example', { order: 'ipv4first' });
    lookup.mockResolvedValue({ address: '127.0.0.1', family: 4 } as never); // one of several signatures
    const configs = Object.entries({ ...overrides, 'max.connections.per.ip': '3' }).map(([name, value]) => ({
      name,
      value,
      configOperation: 0,
    }));
    const resources = [{ resourceType: 4, resourceName: '', configs }];
    await connections[0]!.send({
      api: 'IncrementalAlterConfigs',
      version: 1,
      body: { resources, validateOnly: false },
    });
    await expect.poll(() => isAccepted(port), { timeout: 20_000 }).toBe(true);
  } finally {
    for (const connection of connections) connection.close();
    await broker.stop();
    lookup.mockRestore();
  }
});
