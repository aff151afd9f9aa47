// Ctrl-C, a closed terminal and a service manager must all stop a broker or a cluster cleanly.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, describe, expect, test } from 'vitest';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { ProcessCluster } from '../support/clusters/process-cluster.ts';
import { freePort, type RunningProcess, repositoryPath, startProcess, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const NODE_IDS = [1, 2, 3];
const folder = temporaryFolder('stop');

const isCleanlyStopped = (directory: string): boolean => existsSync(join(directory, '.kafka_cleanshutdown'));

function isRunning(processId: number): boolean {
  try {
    return process.kill(processId, 0);
  } catch {
    return false;
  }
}

async function serving(broker: RunningProcess): Promise<void> {
  await until(() => broker.output().includes('bootstrap  '));
}

describe('a clean stop', () => {
  afterAll(() => folder.remove());

  test.each(SIGNALS)('of a cluster follows %s to all of its processes', async (signal) => {
    const dataDir = join(folder.path, `cluster-${signal}`);
    const cluster = await ProcessCluster.start(dataDir, 3, '--topic', 't:6:3');
    const processIds = NODE_IDS.map((nodeId) => cluster.processId(nodeId));
    expect(await cluster.stopGroup(signal), cluster.output()).toBe(0);
    expect(processIds.filter(isRunning)).toEqual([]);
    expect(NODE_IDS.filter((nodeId) => isCleanlyStopped(join(dataDir, `broker-${nodeId}`)))).toEqual(NODE_IDS);
    // Each broker handed over its partitions while a controller was still running.
    expect(cluster.output()).not.toMatch(/exited; restarting it|controlled shutdown timed out/);
  });

  test('of one broker in a cluster is followed by its restart', async () => {
    const cluster = await ProcessCluster.start(join(folder.path, 'one'), 3);
    for (const signal of SIGNALS) {
      const before = cluster.processId(2);
      cluster.signal(2, signal);
      await until(() => cluster.processId(2) !== before && cluster.allServe);
    }
    expect(cluster.output().match(/"reason":"exit code 0"/g)).toHaveLength(SIGNALS.length);
    expect(await cluster.stop()).toBe(0);
  });

  test('of the brokers follows a kill of their supervisor, and the next start waits for it', async () => {
    const cluster = await ProcessCluster.start(join(folder.path, 'killed'), 3, '--topic', 't:6:3');
    const processIds = NODE_IDS.map((nodeId) => cluster.processId(nodeId));
    // Pause the brokers, so that they notice the kill only after the next start has found them.
    for (const processId of processIds) process.kill(processId, 'SIGSTOP');
    await cluster.stop('SIGKILL');
    const started = cluster.start();
    const waits = (): boolean => cluster.output().includes('waiting for the brokers of a previous start to shut down');
    await Promise.race([until(waits), started]);
    for (const processId of processIds) process.kill(processId, 'SIGCONT');
    await started;
    expect(waits()).toBe(true);
    expect(cluster.output()).not.toContain('controlled shutdown timed out');
    expect(await cluster.stop()).toBe(0);
  });

  test.each(SIGNALS)('of a single broker follows %s, even if the signal is repeated', async (signal) => {
    const dataDir = join(folder.path, `broker-${signal}`);
    const args = [ottlaMainPath(), '--port', String(await freePort()), '--data-dir', dataDir];
    const broker = startProcess(process.execPath, args);
    await serving(broker);
    broker.child.kill(signal);
    await until(() => broker.output().includes('"msg":"stopping"'));
    broker.child.kill(signal);
    expect(await broker.exited, broker.output()).toBe(0);
    expect(isCleanlyStopped(dataDir)).toBe(true);
  });

  test('of an ephemeral cluster can be aborted by repeated SIGINT, and needs no temporary directory', async () => {
    const temporary = join(folder.path, 'missing');
    const args = [ottlaMainPath(), '--port', '0', '--brokers', '2', '--ephemeral'];
    const cluster = startProcess(process.execPath, args, { env: { ...process.env, TMPDIR: temporary } });
    await serving(cluster);
    // A paused broker never finishes its shutdown.
    process.kill(Number(/2 \(process (\d+)\)/.exec(cluster.output())?.[1]), 'SIGSTOP');
    let isRunning = true;
    const exited = cluster.exited.finally(() => {
      isRunning = false;
    });
    while (isRunning) {
      cluster.child.kill('SIGINT');
      await sleep(500);
    }
    expect(await exited).toBe(1);
    expect(existsSync(temporary)).toBe(false);
  });

  test('works under `npm start`, which forwards the signal', async () => {
    const dataDir = join(folder.path, 'npm');
    const args = ['start', '--', '--port', String(await freePort()), '--data-dir', dataDir];
    const npm = startProcess('npm', args, { cwd: repositoryPath });
    await serving(npm);
    npm.child.kill('SIGTERM');
    expect(await npm.exited, npm.output()).toBe(0);
    expect(isCleanlyStopped(dataDir)).toBe(true);
  });

  test.runIf(existsSync('/dev/full')).each(['', ' --brokers 3'])(
    'works when stdout cannot be written, as with a full disk or a closed terminal:%s',
    async (option) => {
      const dataDir = join(folder.path, `full${option.trim()}`);
      const port = await freePort();
      const start = `exec "$0" "$1" --port ${port} --data-dir "$2"${option} > /dev/full`;
      const broker = startProcess('sh', ['-c', start, process.execPath, ottlaMainPath(), dataDir]);
      await serving(broker);
      broker.child.kill('SIGTERM');
      expect(await broker.exited, broker.output()).toBe(0);
      expect(isCleanlyStopped(option === '' ? dataDir : join(dataDir, 'broker-1'))).toBe(true);
    },
  );
});
