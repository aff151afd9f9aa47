// Checks what `ottla` prints at startup, and what it does before the first request.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { startProcess } from '../support/processes.ts';
import { until } from '../support/until.ts';

test("an application's KAFKA_ variables do not prevent startup, and unknown ones are logged", async () => {
  const environment = { KAFKA_CLIENT_ID: 'shop', KAFKA_COMPRESSION_TYPE: 'gzip' };
  const args = [ottlaMainPath(), '--port', '0', '--ephemeral'];
  const broker = startProcess(process.execPath, args, { env: { ...process.env, ...environment } });
  try {
    await until(() => broker.output().includes('"serving"'));
    expect(broker.output()).toContain('"names":["KAFKA_CLIENT_ID"]');
  } finally {
    await broker.stop();
  }
});

test('warns if an advertised host does not resolve', async () => {
  const advertised = 'PLAINTEXT://broker.invalid:9092';
  const args = ['--port', '0', '--ephemeral', '--override', `advertised.listeners=${advertised}`];
  const broker = startProcess(process.execPath, [ottlaMainPath(), ...args]);
  try {
    await until(() => broker.output().includes('an advertised host name does not resolve on this machine'));
    expect(broker.output()).toMatch(/^ +advertised +PLAINTEXT:\/\/broker\.invalid:9092$/m);
  } finally {
    await broker.stop();
  }
});

test.runIf(process.platform === 'linux')('the native CRC-32C is loaded before the first record arrives', async () => {
  const broker = startProcess(process.execPath, [ottlaMainPath(), '--port', '0', '--ephemeral']);
  try {
    const mapped = () => readFileSync(`/proc/${broker.child.pid}/maps`, 'utf8');
    await expect.poll(mapped, { timeout: 20_000 }).toMatch(/crc32.*\.node/);
  } finally {
    await broker.stop();
  }
});
