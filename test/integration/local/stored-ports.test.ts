import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemRandom } from '../../../src/base/system.ts';
import { Broker } from '../../../src/index.ts';
import { isFree } from '../../../src/net/free-ports.ts';
import { temporaryFolder } from '../../support/processes.ts';

test('a cluster that starts again keeps the stored port of its controller for that controller', async () => {
  const { path, remove } = temporaryFolder('stored-ports');
  onTestFinished(remove);
  const options = { port: 0, dataDir: path, brokers: 2 };
  await (await Broker.start(options)).stop();
  const [{ port }] = JSON.parse(readFileSync(join(path, 'cluster.json'), 'utf8')).controllers;

  // The first free port that the next start draws is the controller's.
  const draws = [(port - 20_000) / 2];
  const { nextInt } = systemRandom;
  const spy = vi.spyOn(systemRandom, 'nextInt');
  spy.mockImplementation((bound) => (bound === 5_000 ? draws.pop() : undefined) ?? nextInt(bound));
  onTestFinished(() => spy.mockRestore());
  await using kafka = await Broker.start(options);

  expect(draws).toEqual([]);
  expect(kafka.bootstrapServers).not.toContain(String(port));
  expect(await isFree(port + 1), 'the reservation that other processes respect').toBe(false);
});
