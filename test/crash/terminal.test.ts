// Tests the banner, `ottla status` and `ottla stop` with real processes. Every command runs in the test's temporary directory.
import { existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { Broker } from '../../src/index.ts';
import { isRunning } from '../../src/io/process-identity.ts';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import {
  freePort,
  freePortRow,
  type RunningProcess,
  run,
  startProcess,
  temporaryFolder,
} from '../support/processes.ts';
import { until } from '../support/until.ts';

let folder: ReturnType<typeof temporaryFolder>;
let project: string;
let elsewhere: string;
let env: NodeJS.ProcessEnv;
let started: RunningProcess[];

beforeEach(() => {
  folder = temporaryFolder('terminal');
  const root = realpathSync(folder.path);
  [project, elsewhere] = [join(root, 'project'), join(root, 'elsewhere')];
  for (const path of [project, elsewhere, join(root, 'tmp')]) mkdirSync(path);
  env = { PATH: process.env['PATH'], HOME: root, TMPDIR: join(root, 'tmp'), npm_config_update_notifier: 'false' };
  started = [];
});

afterEach(async () => {
  await Promise.all(started.map((each) => each.stop()));
  folder.remove();
});

const ottla = (args: string[], cwd = project) => run(process.execPath, [ottlaMainPath(), ...args], { cwd, env });
const isAlive = (pid: number): boolean => isRunning({ pid, startTime: null, seenMs: Date.now() });
const row = (output: string, name: string): string => new RegExp(`^ {4}${name} +(.*)$`, 'm').exec(output)?.[1] ?? '';

function spawn(command: string, args: string[]): RunningProcess {
  const child = startProcess(command, args, { cwd: project, env });
  started.push(child);
  return child;
}

async function serving(child: RunningProcess): Promise<RunningProcess & { port: string }> {
  await until(() => child.output().includes('bootstrap  ') || child.child.exitCode !== null);
  expect(child.child.exitCode, child.output()).toBeNull();
  return { ...child, port: /:(\d+)/.exec(row(child.output(), 'bootstrap'))![1]! };
}

const start = (...args: string[]) => serving(spawn(process.execPath, [ottlaMainPath(), '--port', '0', ...args]));

describe.each([
  ['a broker', 1],
  ['a cluster', 2],
])('%s', (_, brokers) => {
  test.each([['on disk'], ['ephemeral']])('%s shows its banner, reports its status and stops', async (storage) => {
    const ephemeral = storage === 'ephemeral';
    const broker = await start('--brokers', String(brokers), ...(ephemeral ? ['--ephemeral'] : []));
    const banner = broker.output();
    expect(row(banner, 'process id')).toMatch(new RegExp(`^${broker.pid}\\b`));
    expect(row(banner, 'advertised')).toBe('the address on which each connection arrives');
    expect(row(banner, 'data')).toBe(ephemeral ? 'in memory only (ephemeral)' : join(project, 'data'));
    expect(row(banner, 'try')).toContain(`status --port ${broker.port}`);
    expect(row(banner, 'stop')).toMatch(new RegExp(`Ctrl-C.* stop --port ${broker.port}$`));
    expect(banner).not.toContain('--advertise');

    const status = await ottla(['status', '--json']);
    expect(status.exitCode).toBe(0);
    const report = JSON.parse(status.stdout);
    const bootstrapServers = row(banner, 'bootstrap');
    expect(report).toMatchObject({ state: 'serving', instances: [{ pid: broker.pid, bootstrapServers, ephemeral }] });
    const pids: number[] = report.instances[0].brokers.map(({ pid }: { pid: number }) => pid);
    expect(pids.filter(isAlive)).toHaveLength(brokers);

    expect(await ottla(['stop'])).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('Stopped') });
    expect([broker.pid, ...pids].filter(isAlive)).toEqual([]);
    expect(await broker.exited).toBe(0);
    expect(broker.output().trimEnd().split('\n').at(-1)).toContain('"msg":"stopped"');
    expect(readdirSync(project)).toEqual(ephemeral ? [] : ['data']);
    expect(readdirSync(env['TMPDIR']!)).toEqual([]);
    expect((await ottla(['status'])).exitCode).toBe(3);
  });

  test('bound to all addresses prints what it advertises and how to change that', async () => {
    const args = ['--brokers', String(brokers), '--ephemeral', '--host', '0.0.0.0'];
    expect((await start(...args)).output()).toMatch(/port mapping[\s\S]*--advertise localhost:\d+/);
    const [inner, outer] = [await freePortRow(brokers), await freePortRow(brokers)];
    const mapped = await start(...args, '--port', String(inner), '--advertise', `localhost:${outer}`);
    expect(row(mapped.output(), 'advertised')).toContain(`localhost:${outer + brokers - 1}`);
  });
});

describe('selecting a broker', () => {
  test('from another directory needs a flag, and the output says which', async () => {
    const broker = await start('--data-dir', 'kafka');
    const missed = await ottla(['stop'], elsewhere);
    expect(missed).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining(`--bootstrap localhost:${broker.port}`),
    });
    symlinkSync(join(project, 'kafka'), join(elsewhere, 'link'));
    for (const flags of [
      ['--port', broker.port],
      ['--bootstrap', `127.0.0.1:${broker.port}`],
      ['--data-dir', 'link'],
    ]) {
      const status = await ottla(['status', ...flags], elsewhere);
      expect([status.exitCode, row(status.stdout, 'process id')], flags.join(' ')).toEqual([0, String(broker.pid)]);
    }
    expect((await ottla(['stop', '--data-dir', 'link'], elsewhere)).exitCode).toBe(0);
    expect(existsSync(join(project, 'kafka', '.kafka_cleanshutdown'))).toBe(true);
  });

  test('among two is required before either is stopped', async () => {
    const [one, two] = [await start('--ephemeral'), await start('--ephemeral')];
    expect(await ottla(['stop'])).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(two.port) });
    expect((await ottla(['stop', '--port', two.port])).exitCode).toBe(0);
    expect([isAlive(one.pid), isAlive(two.pid)]).toEqual([true, false]);
  });

  test('finds a node that is still waiting for its quorum', async () => {
    const port = await freePortRow(2);
    writeFileSync(
      join(project, 'broker.properties'),
      `process.roles=broker\nnode.id=2\nlisteners=PLAINTEXT://127.0.0.1:${port}\ncontroller.listener.names=CONTROLLER\n` +
        `controller.quorum.voters=1@127.0.0.1:${port + 1}\nlog.dirs=data\n`,
    );
    env['CLUSTER_ID'] = 'AAAAAAAAQ4CAAAAAAAAAAg';
    const broker = spawn(process.execPath, [ottlaMainPath(), 'broker.properties']);
    await until(() => existsSync(join(project, 'data', 'meta.properties')));
    expect(await ottla(['status', '--port', String(port)])).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('starting'),
    });
    expect((await ottla(['stop'])).exitCode).toBe(0);
    expect(await broker.exited).toBe(0);
  });
});

describe('ottla stop', () => {
  test('finds nothing after kill -9, and an ephemeral broker leaves no files', async () => {
    for (const broker of [await start(), await start('--ephemeral')]) await broker.stop('SIGKILL');
    expect(JSON.parse((await ottla(['stop', '--json'])).stdout)).toMatchObject({ state: 'not-running', instances: [] });
    expect(readdirSync(env['TMPDIR']!)).toEqual([]);
  });

  test('does not signal a program that embeds a broker', async () => {
    await using broker = await Broker.start({ port: 0, dataDir: join(project, 'data') });
    expect(await ottla(['stop'])).toMatchObject({
      exitCode: 4,
      stderr: expect.stringContaining(`process ${process.pid}`),
    });
    expect((await ottla(['stop', '--bootstrap', broker.bootstrapServers])).exitCode).toBe(4);
    expect((await ottla(['wait', '--port', broker.bootstrapServers.split(':')[1]!])).exitCode).toBe(0);
  });

  test('does not signal a process that a lock file names', async () => {
    const bystander = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
    mkdirSync(join(project, 'data'));
    writeFileSync(join(project, 'data', '.lock'), JSON.stringify({ pid: bystander.pid }));
    expect((await ottla(['stop'])).exitCode).toBe(4);
    expect(isAlive(bystander.pid)).toBe(true);
  });

  test('gives up on a suspended broker, which status reports as unresponsive', async () => {
    const broker = await start('--ephemeral');
    broker.child.kill('SIGSTOP');
    try {
      const status = await ottla(['status', '--json']);
      expect([status.exitCode, JSON.parse(status.stdout).state]).toEqual([1, 'unresponsive']);
      const stop = await ottla(['stop', '--timeout', '0.1']);
      expect(stop).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(`kill -9 ${broker.pid}`) });
    } finally {
      broker.child.kill('SIGCONT');
    }
    expect(await broker.exited).toBe(0);
  });

  test('stops a broker started by npx, and npx exits too', async () => {
    mkdirSync(join(project, 'node_modules', '.bin'), { recursive: true });
    symlinkSync(ottlaMainPath(), join(project, 'node_modules', '.bin', 'ottla'));
    writeFileSync(join(project, 'package.json'), '{}');
    const npx = await serving(spawn('npx', ['--offline', '--', 'ottla', '--port', '0', '--ephemeral']));
    const stopped = await ottla(['stop']);
    expect(row(npx.output(), 'stop')).toContain(`npx ottla stop --port ${npx.port}`);
    expect([stopped.exitCode, await npx.exited]).toEqual([0, 0]);
  });
});

describe('the first start', () => {
  test('of a cluster leaves no files if a port is in use', async () => {
    const port = await freePortRow(3);
    await using _other = await Broker.start({ port: port + 2, ephemeral: true });
    expect((await ottla(['--brokers', '3', '--port', String(port)])).exitCode).toBe(1);
    expect(readdirSync(project)).toEqual([]);
    await start();
  });

  test('of one voter among several keeps its data, because the others may count on its vote', async () => {
    const port = await freePortRow(3);
    writeFileSync(
      join(project, 'voter.properties'),
      `process.roles=broker,controller\nnode.id=1\nlisteners=PLAINTEXT://127.0.0.1:${port},C://127.0.0.1:${port + 1}\n` +
        `controller.listener.names=C\ncontroller.quorum.voters=1@127.0.0.1:${port + 1},2@127.0.0.1:${port + 2}\n` +
        'log.dirs=data\ninitial.broker.registration.timeout.ms=100\n',
    );
    // Without a cluster id, the node is refused before it has voted.
    expect((await ottla(['voter.properties'])).stderr).toContain('one of several');
    expect(readdirSync(project)).toEqual(['voter.properties']);
    env['CLUSTER_ID'] = 'AAAAAAAAQ4CAAAAAAAAAAg';
    expect(await ottla(['voter.properties'])).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('100 ms') });
    expect(existsSync(join(project, 'data', 'meta.properties'))).toBe(true);
  });

  test('is not attempted with options that npm swallowed', async () => {
    symlinkSync(ottlaMainPath(), join(project, 'main.cjs'));
    // The script sets a port, so that a broker that starts by mistake does not bind the default one.
    const scripts = { start: 'exec node main.cjs --override listeners=PLAINTEXT://127.0.0.1:0' };
    writeFileSync(join(project, 'package.json'), JSON.stringify({ scripts }));
    const port = String(await freePort());
    for (const flags of [['--port', port], [`--port=${port}`], ['--ephemeral']]) {
      const result = await run('npm', ['start', ...flags], { cwd: project, env, timeoutMs: 30_000 });
      expect(result.stderr).toContain(`npm start -- ${flags.join(' ').replace('=', ' ')}`);
      expect(result.exitCode).toBe(2);
    }
  });

  test('can be prepared with ottla format, which warns of a directory with other files', async () => {
    mkdirSync(join(project, 'mine'));
    writeFileSync(join(project, 'mine', 'users.csv'), '');
    writeFileSync(
      join(project, 'node.properties'),
      'process.roles=broker\nnode.id=2\ncontroller.listener.names=C\ncontroller.quorum.voters=1@localhost:1\nlog.dirs=mine\n',
    );
    const result = await ottla(['format', '-c', 'node.properties', '-t', 'AAAAAAAAQ4CAAAAAAAAAAg']);
    expect(result).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(/mine: .*not empty/) });
  });
});
