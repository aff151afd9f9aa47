// Another process takes the directory of a running cluster.
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { connect } from '../../src/index.ts';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { startProcess, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

const TAKEN = 'Another process has taken or overwritten';

function newFolder() {
  const { path, remove } = temporaryFolder('taken-directory');
  onTestFinished(remove);
  return path;
}

async function start(cwd: string) {
  const lines = [];
  const cli = startProcess(process.execPath, [ottlaMainPath(), '--brokers=2', '--port=0'], {
    cwd,
    env: { ...process.env, CLUSTER_ID: 'q1Sh-9_ISia_zwGINzRvyQ' },
    onStdoutLine: (line) => line.startsWith('{') && lines.push(JSON.parse(line)),
  });
  onTestFinished(() => cli.stop());
  const all = (msg) => lines.filter((line) => line.msg === msg);
  const { bootstrapServers } = await until(() => all('the cluster serves')[0]);
  return { cli, all, bootstrapServers };
}

describe.skipIf(process.platform === 'win32')('a supervisor', () => {
  test('ends when a cluster with the same ID replaces its deleted data, and leaves that cluster alone', async () => {
    const path = newFolder();
    const old = await start(path);
    // The old supervisor must not give up on its quorum before a slow machine has started the new cluster.
    old.cli.child.kill('SIGSTOP');
    renameSync(join(path, 'data'), join(path, 'trash'));
    const fresh = await start(path).finally(() => old.cli.child.kill('SIGCONT'));
    const files = () => [
      readdirSync(join(path, 'data')),
      ...['.lock', 'cluster.json', 'broker-1/.lock'].map((name) => readFileSync(join(path, 'data', name), 'utf8')),
    ];
    const before = files();

    await until(() => old.cli.child.exitCode !== null || old.all('a broker is started').length > 2);
    expect(old.all('a broker is started')).toHaveLength(2);
    expect(await old.cli.exited).toBe(1);
    expect(old.cli.output()).toContain(TAKEN);

    expect(files()).toEqual(before);
    const kafka = await connect(fresh.bootstrapServers);
    await kafka.produce('orders', [{ value: 'a' }]);
    expect(await kafka.records('orders')).toHaveLength(1);
  });

  test('survives a missing lock, but ends with its healthy brokers when the lock is taken', async () => {
    const path = newFolder();
    const lock = join(path, 'data/.lock');
    const { cli, all } = await start(path);
    const brokerPid = () => all('a broker is started').at(-1).processId;
    rmSync(lock);
    process.kill(brokerPid(), 'SIGKILL');
    await until(() => all('serving').length === 3);
    // The supervisor checks its lock once a second.
    await sleep(1500);
    expect(cli.child.exitCode).toBe(null);

    writeFileSync(lock, 'of another process');
    await until(() => cli.child.exitCode !== null);
    expect(await cli.exited).toBe(1);
    expect(cli.output()).toContain(TAKEN);
    expect(() => process.kill(brokerPid(), 0)).toThrow('ESRCH');
    expect(readFileSync(lock, 'utf8')).toBe('of another process');
  });
});
