// Starts the built CLI and library in processes in which a preloaded script makes one kind of system call fail.
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freePortRow, repositoryPath, run, temporaryFolder } from '../../support/processes.ts';

const bundle = join(repositoryPath, 'dist/bundle');
const cli = join(bundle, 'main.cjs');
const STACK_FRAME = /\bat .*:\d+:\d+/;

const failure = (code: string, syscall: string): string =>
  `Object.assign(new Error('${code}: ${syscall}'), { code: '${code}', syscall: '${syscall}' })`;
const throwing = (target: string, code: string, syscall: string): string =>
  `${target} = () => { throw ${failure(code, syscall)}; };`;
const emitting = (target: string, code: string, syscall: string, method = 'emit("error", error)'): string =>
  `${target} = function () { const error = ${failure(code, syscall)}; process.nextTick(() => this.${method}); return this; };`;

const NO_SYNC = throwing("require('fs').fsyncSync", 'EINVAL', 'fsync');
const NO_FOLDER = throwing("require('fs').mkdirSync", 'EACCES', 'mkdir');
const NO_RENAME = throwing("require('fs').renameSync", 'EPERM', 'rename');
const NO_DIRECTORY = throwing('process.cwd', 'ENOENT', 'uv_cwd');
const NO_INTERFACES = throwing("require('os').networkInterfaces", 'ERR_SYSTEM_ERROR', 'uv_interface_addresses');
const NO_PROCESS = throwing("require('child_process').ChildProcess.prototype.spawn", 'EPERM', 'spawn');
const NO_LISTENING = emitting("require('net').Server.prototype.listen", 'EPERM', 'listen');
const NO_CONNECTING = emitting("require('net').Socket.prototype.connect", 'EPERM', 'connect', 'destroy(error)');
/** Windows has no SIGABRT, so Node.js aborts there with this exit code. */
const ABORT = process.platform === 'win32' ? 'process.exit(134)' : "process.kill(process.pid, 'SIGABRT')";
/** Node.js reports this as ENOENT if the call is recursive. */
const READ_ONLY = `require('fs').mkdirSync = (path, options) => {
  if (options?.recursive && require('fs').existsSync(path)) return;
  throw options?.recursive ? ${failure('ENOENT', 'mkdir')} : ${failure('EROFS', 'mkdir')};
};`;

/** Returns the output and the exit code of a start that must fail. */
async function refused(preload: string, args: readonly string[]) {
  const folder = temporaryFolder('refused-start');
  onTestFinished(() => folder.remove());
  const script = join(folder.path, 'preload.cjs');
  writeFileSync(script, preload);
  const options = { cwd: folder.path, env: {}, timeoutMs: 30_000 };
  const { exitCode, stdout, stderr } = await run(process.execPath, ['--require', script, ...args], options);
  expect(stdout + stderr).not.toMatch(STACK_FRAME);
  return { exitCode, stdout, stderr };
}

const FLAGS = /--data-dir.*--ephemeral/;
const CLUSTER = ['--brokers', '2'];

test.each([
  ['a folder', NO_FOLDER, [], /EACCES.*lacks a permission.*--data-dir.*--ephemeral/],
  ["a cluster's folder", NO_FOLDER, CLUSTER, FLAGS],
  ['a folder on a read-only disk', READ_ONLY, [], /read-only file system.*--data-dir/],
  ['a sync', NO_SYNC, [], /EINVAL.*cannot sync.*--data-dir.*--ephemeral/],
  ["a cluster's sync", NO_SYNC, CLUSTER, FLAGS],
  ["a member's sync", `if (process.send) ${NO_SYNC}`, CLUSTER, /did not start: .*--data-dir.*--ephemeral/],
  ["a detached broker's sync", `if (process.send) ${NO_SYNC}`, ['--detach'], FLAGS],
  ['a folder that a flag names', NO_FOLDER, ['--data-dir', 'own'], /--ephemeral in place of --data-dir/],
  [
    "a member's threads",
    `if (process.send) ${ABORT}`,
    CLUSTER,
    process.platform === 'win32' ? /did not start: exit code 134/ : /ulimit -u/,
  ],
  ['a rename', NO_RENAME, [], FLAGS],
  ['a folder of log.dirs', NO_FOLDER, ['--override', 'log.dirs=logs'], /another folder with log\.dirs/],
  ['the working directory', NO_DIRECTORY, ['--ephemeral'], /Change to another folder/],
  ['the network interfaces', NO_INTERFACES, ['--tls', '--host', '0.0.0.0'], /one address.*--host/],
  ['a socket', NO_LISTENING, [], /EPERM.*sandbox/],
  ["a cluster's sockets", NO_LISTENING, CLUSTER, /EPERM.*sandbox/],
  ["a cluster's connections", NO_CONNECTING, CLUSTER, /EPERM.*sandbox/],
  ['the loopback interface', NO_CONNECTING.replaceAll('EPERM', 'ETIMEDOUT'), CLUSTER, /loopback interface is up/],
  ["a cluster's processes", NO_PROCESS, CLUSTER, /refused a new process/],
  ['a detached process', NO_PROCESS, ['--detach'], /refused a new process/],
])('the command names the way out if the system refuses %s', async (_, preload, args, advice) => {
  const { exitCode, stderr } = await refused(preload, [cli, '--port', '0', ...args]);
  expect(stderr).toMatch(advice);
  expect(exitCode).toBe(1);
});

test.each([
  ['--allow-net', []],
  ['--allow-fs-write', ['--allow-net']],
])("the command names %s if Node's permission model lacks it", async (flag, allowed) => {
  const { exitCode, stderr } = await refused('', ['--permission', '--allow-fs-read=*', ...allowed, cli, '--port', '0']);
  expect(stderr).toMatch(new RegExp(`permission model.*${flag}`));
  expect(exitCode).toBe(1);
});

test('ottla run names the way out for its broker and for its command', async () => {
  const args = [cli, 'run', '--', process.execPath, '--version'];
  expect(await refused(NO_DIRECTORY, args)).toMatchObject({ exitCode: 1, stderr: expect.stringMatching(/Change to/) });
  expect(await refused(NO_PROCESS, args)).toMatchObject({ exitCode: 126, stderr: expect.stringMatching(/sandbox/) });
});

test("a launcher's line names the way out", async () => {
  const { stdout } = await refused(NO_SYNC, [cli, '--managed', '--port', '0']);
  expect(JSON.parse(stdout)).toMatchObject({ code: 'OTTLA_START_FAILED', message: expect.stringMatching(FLAGS) });
});

async function rejectionOf(preload: string, options: object): Promise<Record<string, string>> {
  const program = `require(${JSON.stringify(join(bundle, 'index.cjs'))}).Broker.start(${JSON.stringify(options)}).then(
    (broker) => broker.stop(),
    ({ name, code, message, stack }) => console.log(JSON.stringify({ name, code, message, head: stack.split('\\n')[0] })),
  )`;
  return JSON.parse((await refused(preload, ['--eval', program])).stdout);
}

test.each([
  ['StartError', NO_FOLDER, {}],
  ['ClusterError', NO_FOLDER, { brokers: 2 }],
  ['StartError', NO_SYNC, { brokers: 2 }],
])('Broker.start rejects with a %s that names options and no flags (%#)', async (name, preload, options) => {
  const rejection = await rejectionOf(preload, { port: 0, ...options });
  expect(rejection).toMatchObject({ name, code: 'OTTLA_START_FAILED' });
  expect(rejection['message']).toMatch(/'dataDir'.*'ephemeral'/);
  expect(rejection['message']).not.toContain('--');
  expect(rejection['head']).toContain(rejection['message']);
});

test('a cluster of one starts without connecting', async () => {
  const program = `require(${JSON.stringify(join(bundle, 'index.cjs'))}).Broker.start({ brokers: 1, port: 0, ephemeral: true }).then((cluster) => cluster.stop())`;
  expect(await refused(NO_CONNECTING, ['--eval', program])).toMatchObject({ exitCode: 0 });
});

test('Broker.start names the option for an address that this machine lacks', async () => {
  const preload = emitting("require('net').Server.prototype.listen", 'EADDRNOTAVAIL', 'listen');
  const { message } = await rejectionOf(preload, { port: 0, ephemeral: true });
  expect(message).toContain("host: '127.0.0.1'");
  expect(message).not.toContain('--');
});

/** Outside Linux, Ottla itself refuses a port that is served, so the error is not the kernel's. */
describe.each([
  ['this system', ''],
  [
    'a system other than Linux',
    "if (process.platform === 'linux') Object.defineProperty(process, 'platform', { value: 'darwin' });",
  ],
])('on %s, a port that another program has', (_, preload) => {
  async function takenPort(): Promise<number> {
    const server = createServer((socket) => socket.destroy());
    const port = await freePortRow(2);
    await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
    onTestFinished(() => void server.close());
    return port;
  }

  test.each([{}, { brokers: 2 }])('keeps its code, and gets a way out with %j', async (options) => {
    expect(await rejectionOf(preload, { port: await takenPort(), ephemeral: true, ...options })).toMatchObject({
      code: 'OTTLA_PORT_IN_USE',
      message: expect.stringContaining('choose another port'),
    });
  });

  test.each(['--port', '--brokers 2 --port', '--detach --port', '--port 0 --registry-port', '--port 0 --metrics-port'])(
    'gets a way out with %s',
    async (flags) => {
      const args = [cli, '--ephemeral', ...flags.split(' '), String(await takenPort())];
      const { exitCode, stderr } = await refused(preload, args);
      expect(stderr).toContain('Port 0 picks a free one');
      expect(exitCode).toBe(1);
    },
  );
});
