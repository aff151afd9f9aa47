// The wiring of what test/unit/check/ tests with models: warnings, tombstones, evictions and a whole outage.
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { REMEDIES } from '../../../src/toolkit/control-api/advice/remedies.ts';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { run, temporaryFolder } from '../../support/processes.ts';

const TIMEOUT_MS = 400_000;

// A check mostly waits.
vi.setConfig({ maxConcurrency: 6 });

async function check(habit: string, flags: string[], env = {}) {
  const service = [process.execPath, join(import.meta.dirname, 'orders.cjs'), habit];
  const args = [ottlaMainPath(), 'check', 'orders', ...flags, '--json', '--', ...service];
  const options = { env: { ...process.env, ...env }, timeoutMs: TIMEOUT_MS, ownSession: true };
  const { exitCode, stdout, stderr } = await run(process.execPath, args, options);
  expect(stdout, stderr).toMatch(/^\{/);
  return [{ exitCode, ...JSON.parse(stdout) }, stdout];
}

describe.skipIf(process.platform !== 'linux').concurrent('ottla check', { timeout: TIMEOUT_MS }, () => {
  test('warns that the quick start of kafkajs stalls and does not leave its group', async () => {
    const [result, text] = await check('plain', ['paid', '--instances', '2', '--timeout', '30', '--fail-on-warning']);
    const warnings = ['unclean-stop', 'stalled'].map((cause) => ({
      cause,
      remedy: expect.stringContaining(REMEDIES[cause].kafkajs),
    }));
    expect(result, text).toMatchObject({ exitCode: 7, warnings, summary: expect.stringContaining('is PASS') });
  });

  test('has nothing to say about a service that follows the remedies', async () => {
    const statements = ['unclean-stop', 'stalled'].map((cause) => /: (.*)\.$/.exec(REMEDIES[cause].kafkajs)[1]);
    const flags = ['paid', '--instances', '2', '--tombstone', '--fail-on-warning'];
    const [result, text] = await check('skips-null', flags, { REMEDIES: statements.join(';') });
    expect(result, text).toMatchObject({ exitCode: 0, partial: false, warnings: [] });
    expect(result.experiments).toContainEqual(expect.objectContaining({ name: 'tombstone', state: 'met' }));
  });

  test('passes two records in a transaction whose commit names no member', async () => {
    const [result, text] = await check('transacts', ['paid', '--guarantee', 'exactly-once']);
    expect(result, text).toMatchObject({ exitCode: 0, summary: expect.stringContaining('needed 2 records') });
  });

  test('fails a service that parses a tombstone', async () => {
    const [result, text] = await check('plain', ['paid', '--tombstone', '--timeout', '30']);
    expect(result, text).toMatchObject({ exitCode: 7, cause: 'tombstone' });
  });

  test('names a handler that is evicted again and again', async () => {
    const [result, text] = await check('dawdles', ['paid']);
    expect(result, text).toMatchObject({ exitCode: 8, cause: 'slow-handler' });
    expect(result.summary).toContain(REMEDIES.session.kafkajs);
  });

  test('fails a service that skips an order if a lookup fails', async ({ onTestFinished }) => {
    const { path, remove } = temporaryFolder('check');
    const file = join(path, 'ids');
    writeFileSync(file, '');
    const server = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.on('data', (bytes) => {
        appendFileSync(file, /\d+/.test(String(bytes)) ? `${String(bytes).split(' ')[1]}\n` : '');
        socket.end('ok');
      });
    }).listen(0, '127.0.0.1');
    onTestFinished(remove);
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const dependency = `DB_HOST,DB_PORT=127.0.0.1:${server.address().port}`;
    const flags = ['--dependency', dependency, '--ids-command', `cat "${file}"`, '--timeout', '30'];
    const [result, text] = await check('looks-up', flags);
    expect(result, text).toMatchObject({
      exitCode: 7,
      summary: expect.stringMatching(/^it skips records while DB_HOST/),
    });
  });
});
