import { readdirSync, statSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { NodeFileSystem } from '../../../../src/io/node-file-system.ts';
import { buildBatch } from '../../../../src/wire/records/records.ts';
import { errorOf } from '../../../support/clients/plain-client.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { CONFIG, clientOf, read, write } from './clients.ts';

const totalBytes = 4 * 2 ** 20;
const LARGE = 'x'.repeat(500_000);

/** Gives each log directory a small volume of its own. */
function smallDisk() {
  const folder = temporaryFolder('reset');
  const volume = vi.spyOn(NodeFileSystem.prototype, 'volumeSize').mockImplementation((path) => {
    const names = readdirSync(path, { recursive: true }).filter((name) => name.includes('.log'));
    const sizes = names.map((name) => statSync(`${path}/${name}`, { throwIfNoEntry: false })?.size ?? 0);
    const freeBytes = sizes.reduce((free, size) => free - size, totalBytes);
    return { totalBytes, freeBytes, usableBytes: freeBytes };
  });
  onTestFinished(() => {
    volume.mockRestore();
    folder.remove();
  });
  return { dataDir: folder.path, config: { ...CONFIG, 'ottla.reset.enable': true } };
}

const smallMemory = () => ({ ephemeral: true, config: { ...CONFIG, 'ottla.ephemeral.max.bytes': 4 * totalBytes } });

it.each([
  ['disk', 1, smallDisk],
  ['disk', 3, smallDisk],
  ['memory', 1, smallMemory],
])('frees the full %s of %i brokers at once', async (_, brokers, storage) => {
  const kafka = await Broker.start({ brokers, port: 0, topics: [{ name: 'orders', replicas: brokers }], ...storage() });
  onTestFinished(() => kafka.stop());
  const client = await clientOf(kafka.bootstrapServers.split(',')[kafka.leaderOf('orders')! - 1]!);
  const batch = buildBatch({ nowMs: Date.now(), records: [{ key: null, value: Buffer.from(LARGE) }] });
  const fill = async () => {
    let count = 0;
    while (count < 50 && errorOf(await client.produce('orders', batch)) === 'NONE') count++;
    expect(count).toBeLessThan(50);
    return count;
  };
  await write(kafka, 'orders', LARGE);
  const snapshot = await kafka.snapshot();
  const capacity = await fill();
  await kafka.reset(snapshot);
  expect(await read(kafka, 'orders')).toHaveLength(1);
  expect(await fill()).toBeGreaterThanOrEqual(capacity - 1);
  await kafka.reset();
  expect(await fill()).toBeGreaterThanOrEqual(capacity);
  await kafka.reset(snapshot);
  await kafka.kill(1);
  await kafka.restart(1);
  expect(await read(kafka, 'orders')).toHaveLength(1);
});
