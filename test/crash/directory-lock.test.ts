// Runs real processes on one data directory. A separate PID namespace stands in for a container.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { type RunningProcess, startProcess, temporaryFolder } from '../support/processes.ts';

const CONTAINER = ['unshare', '--map-root-user', '--pid', '--fork', '--mount-proc', '--kill-child'];
const hasNamespaces = spawnSync(CONTAINER[0]!, [...CONTAINER.slice(1), 'true']).status === 0;
const patiently = { timeout: 60_000, interval: 20 };

let folder: ReturnType<typeof temporaryFolder>;
const started: RunningProcess[] = [];

beforeEach(() => {
  folder = temporaryFolder('lock');
});

afterEach(async () => {
  for (const each of started.splice(0)) await each.stop('SIGKILL');
  folder.remove();
});

async function start(wrapper: string[], dataDir: string, ...flags: string[]) {
  const [command, ...args] = [...wrapper, process.execPath, ottlaMainPath(), '--port', '0', '--data-dir', dataDir];
  const broker = startProcess(command!, [...args, ...flags]);
  started.push(broker);
  let hasEnded = false;
  void broker.exited.then(() => {
    hasEnded = true;
  });
  const serves = () => broker.output().includes(flags.length > 0 ? '"the cluster serves"' : '"serving"');
  await vi.waitUntil(() => hasEnded || serves(), patiently);
  return { ...broker, serves: serves() };
}

describe.runIf(hasNamespaces)('two containers on one volume', () => {
  test.each([
    ['a short path', 'data'],
    ['a path too long for a socket address', 'deep/'.repeat(40)],
  ])('exclude each other until the first is killed, with %s', async (_name, relative) => {
    const dataDir = join(folder.path, relative);
    mkdirSync(dataDir, { recursive: true });
    const first = await start(CONTAINER, dataDir);
    expect(first.serves, first.output()).toBe(true);
    for (const wrapper of [CONTAINER, []]) {
      const second = await start(wrapper, dataDir);
      expect(second.serves).toBe(false);
      expect(second.output()).toMatch(/is in use by Ottla \(process 1 in another container.*Stop that broker first/);
    }
    await first.stop('SIGKILL');
    const third = await start(CONTAINER, dataDir);
    expect(third.serves, third.output()).toBe(true);
    expect(readdirSync(dataDir).filter((name) => name.startsWith('.lock'))).toHaveLength(2);
  });

  test('do not both run a cluster', async () => {
    expect((await start(CONTAINER, folder.path, '--brokers', '2')).serves).toBe(true);
    const second = await start(CONTAINER, folder.path, '--brokers', '2');
    expect(second.output()).toMatch(/is already running.*another container/);
  });

  test('leave one broker running when they race for a stale lock', async () => {
    await (await start(CONTAINER, folder.path)).stop('SIGKILL');
    const rivals = await Promise.all([1, 2, 3].map(() => start(CONTAINER, folder.path)));
    expect(rivals.filter(({ serves }) => serves)).toHaveLength(1);
  });
});

describe.runIf(process.platform === 'linux')('the directory lock', () => {
  const holderOf = (dataDir: string) => JSON.parse(readFileSync(join(dataDir, '.lock'), 'utf8'));
  const statusOf = (pid: number) => readFileSync(`/proc/${pid}/status`, 'latin1');

  test('is taken over from a broker that was killed but not yet reaped', async () => {
    // The shell becomes `sleep`, which never waits for its child.
    await start(['sh', '-c', '"$@" & exec sleep 120 >/dev/null 2>&1', 'sh'], folder.path);
    const { pid } = holderOf(folder.path);
    process.kill(pid, 'SIGKILL');
    await vi.waitUntil(() => /State:\sZ[\s\S]*Threads:\s1\n/.test(statusOf(pid)), patiently);
    const next = await start([], folder.path);
    expect(next.serves, next.output()).toBe(true);
  });

  test('stays with a suspended broker, and the error names its process', async () => {
    const first = await start([], folder.path);
    process.kill(first.pid, 'SIGSTOP');
    expect((await start([], folder.path)).output()).toContain(`is in use by Ottla (process ${first.pid})`);
  });

  test.each([[[]], [['--brokers', '2']]])('keeps a second start out after its file was deleted: %j', async (flags) => {
    const first = await start([], folder.path, ...flags);
    rmSync(join(folder.path, '.lock'));
    const second = await start([], folder.path, ...flags);
    expect(second.serves).toBe(false);
    expect(second.output()).toContain(`by Ottla (process ${first.pid},`);
    await first.stop('SIGTERM');
    expect(await first.exited).toBe(0);
  });

  test.each([
    ['SIGKILL', 'continues'],
    ['SIGTERM', 'continues'],
    ['SIGTERM', 'is stopped'],
  ] as const)(
    'once taken by a broker that ends with %s, lets the first write nothing when it %s',
    async (signal, next) => {
      const files = () =>
        readdirSync(folder.path, { recursive: true, encoding: 'utf8' }).map((name) => [
          name,
          statSync(join(folder.path, name)).mtimeMs,
        ]);
      const first = await start([], folder.path);
      // A broker that is suspended between a check and its write would still make that write.
      await vi.waitUntil(async () => {
        const earlier = String(files());
        await setTimeout(200);
        return String(files()) === earlier;
      }, patiently);
      process.kill(first.pid, 'SIGSTOP');
      for (const name of [holderOf(folder.path).socket, '.lock']) rmSync(join(folder.path, name));
      await (await start([], folder.path)).stop(signal);
      const before = files();
      if (next === 'is stopped') process.kill(first.pid, 'SIGTERM');
      process.kill(first.pid, 'SIGCONT');
      await first.exited;
      expect(first.output()).toContain('Another process has taken');
      expect(files()).toEqual(before);
    },
  );
});
