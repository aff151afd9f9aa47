// A record is found only while the process that wrote it runs, with /proc and without it.
import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { build } from 'rolldown';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { systemRandom } from '../../../src/base/system.ts';
import { pidNamespace, startTimeOf } from '../../../src/io/process-identity.ts';
import { findRecords, type RecordPlace, requestStop } from '../../../src/io/process-records.ts';
import { contact, listenForStop } from '../../../src/io/record-socket.ts';
import { type RunningProcess, repositoryPath, startProcess, temporaryFolder } from '../../support/processes.ts';

const isWindows = process.platform === 'win32';
const code = temporaryFolder('records-code');
const shared = temporaryFolder('records');
const modulePath = join(code.path, 'records.cjs');
const inDirectory: RecordPlace = {
  kind: 'directory',
  paths: [join(shared.path, 'missing'), shared.path].slice(isWindows ? 1 : 0),
};
const places: RecordPlace[] = existsSync('/proc/self/fd') ? [{ kind: 'proc' }, inDirectory] : [inDirectory];
const UNSHARE = ['unshare', '--user', '--map-root-user', '--pid', '--fork', '--kill-child', '--mount-proc'];
const canUnshare = spawnSync(UNSHARE[0]!, [...UNSHARE.slice(1), 'true']).status === 0;
const children: RunningProcess[] = [];

/** Publishes a long record, replaces it with a short one, and exits when its input ends. */
async function publisher(place: RecordPlace, prefix: readonly string[] = []): Promise<RunningProcess> {
  const script = `require(${JSON.stringify(modulePath)}).publishRecord('x'.repeat(500), { bytes: require('node:crypto').randomBytes }, ${JSON.stringify(place)})
    .update(${JSON.stringify(shared.path)}); process.on('SIGTERM', () => process.exit(7)); console.log('ready'); process.stdin.resume();`;
  const [command, ...args] = [...prefix, process.execPath, '-e', script];
  const { promise, resolve } = deferred();
  const child = startProcess(command!, args, { stdin: true, onStdoutLine: resolve });
  children.push(child);
  await Promise.race([promise, child.exited]);
  expect(child.output()).toBe('ready\n');
  return child;
}

function deferred(): { promise: Promise<unknown>; resolve: (value: unknown) => void } {
  let resolve: (value: unknown) => void = () => {};
  const promise = new Promise((settle) => {
    resolve = settle;
  });
  return { promise, resolve };
}

const found = (place: RecordPlace) => findRecords({ matches: ({ content }) => content === shared.path }, place);
const foundPids = async (place: RecordPlace): Promise<number[]> => (await found(place)).map(({ pid }) => pid);
const recordPath = (): string => join(shared.path, readdirSync(shared.path).find((name) => name.endsWith('.process'))!);
const recordOf = (pid: number): string =>
  JSON.stringify({ pid, startTime: startTimeOf(pid), pidNamespace: pidNamespace(), content: shared.path });

beforeAll(async () => {
  const input = join(repositoryPath, 'src/io/process-records.ts');
  await build({ input, platform: 'node', output: { file: modulePath, format: 'cjs' } });
});

afterEach(async () => {
  await Promise.all(children.splice(0).map((child) => child.stop('SIGKILL')));
  for (const name of readdirSync(shared.path)) rmSync(join(shared.path, name));
});

afterAll(() => {
  code.remove();
  shared.remove();
});

describe.each(places)('a record kept in $kind', (place) => {
  test('is found with its latest content, and leaves nothing when its process exits', async () => {
    const child = await publisher(place);
    expect(await foundPids(place)).toEqual([child.pid]);
    child.child.stdin?.end();
    await child.exited;
    expect(readdirSync(shared.path)).toEqual([]);
    expect(await foundPids(place)).toEqual([]);
  });

  test('lets its process be asked to stop', async () => {
    const child = await publisher(place);
    const [record] = await found(place);
    expect(await requestStop(record)).toBeNull();
    expect(await child.exited).toBe(7);
    expect(readdirSync(shared.path)).toEqual([]);
  });

  test('is not found after kill -9', async () => {
    await (await publisher(place)).stop('SIGKILL');
    expect(await foundPids(place)).toEqual([]);
    expect(readdirSync(shared.path)).toEqual([]);
  });

  test.skipIf(isWindows)('is not found by another user (needs user IDs)', async () => {
    const child = await publisher(place);
    const otherUser = process.geteuid!() + 1;
    const geteuid = vi.spyOn(process as { geteuid: () => number }, 'geteuid').mockReturnValue(otherUser);
    const byOther = await foundPids(place);
    geteuid.mockRestore();
    expect([byOther, await foundPids(place)]).toEqual([[], [child.pid]]);
  });

  test.runIf(canUnshare)('is not found from another PID namespace (needs unshare)', async () => {
    await publisher(place, UNSHARE);
    expect(await foundPids(place)).toEqual([]);
  });
});

test.skipIf(isWindows)(
  'a stale record does not count when another process has its process id (needs Unix sockets)',
  async () => {
    await (await publisher(inDirectory)).stop('SIGKILL');
    writeFileSync(recordPath(), recordOf(process.pid));
    expect(await foundPids(inDirectory)).toEqual([]);
  },
);

test.skipIf(isWindows).each([/process$/, /sock$/, /ottla/])(
  'a record returns after the system has deleted the temporary files %s (needs Unix sockets)',
  async (pattern) => {
    const child = await publisher(inDirectory);
    for (let cleaning = 0; cleaning < 2; cleaning++) {
      for (const name of readdirSync(shared.path)) if (pattern.test(name)) rmSync(join(shared.path, name));
      await expect.poll(() => foundPids(inDirectory), { timeout: 10_000 }).toEqual([child.pid]);
    }
    child.child.stdin?.end();
    await child.exited;
    expect(readdirSync(shared.path)).toEqual([]);
  },
);

test.runIf(places.length > 1)('a process cannot publish a record for another one (needs /proc)', async () => {
  const path = join(shared.path, `ottla-${process.ppid}-0.process`);
  writeFileSync(path, recordOf(process.ppid));
  const file = openSync(path, 'r');
  rmSync(path);
  try {
    expect(await foundPids({ kind: 'proc' })).toEqual([]);
  } finally {
    closeSync(file);
  }
});

test.runIf(places.length > 1)('a process that sees another start time for itself is found (needs /proc)', async () => {
  const path = join(shared.path, `ottla-${process.pid}-0.process`);
  writeFileSync(path, JSON.stringify({ ...JSON.parse(recordOf(process.pid)), startTime: 'emulated' }));
  const file = openSync(path, 'r');
  onTestFinished(() => closeSync(file));
  rmSync(path);
  expect(await found({ kind: 'proc' })).toMatchObject([{ pid: process.pid, startTime: startTimeOf(process.pid) }]);
});

test.skipIf(isWindows)('only the records that matter are probed (needs Unix sockets)', async () => {
  const path = join(shared.path, `ottla-${process.pid}-0.process`);
  writeFileSync(path, recordOf(process.pid));
  const onConnection = vi.fn((socket) => socket.destroy());
  const server = createServer(onConnection).listen(`${path}.sock`);
  onTestFinished(() => void server.close());
  expect(await findRecords({ matches: () => false }, inDirectory)).toEqual([]);
  expect(await foundPids(inDirectory)).toEqual([process.pid]);
  await expect.poll(() => onConnection.mock.calls.length).toBe(1);
});

test('a pipe ignores a request to stop that lacks its secret', async () => {
  const onStop = vi.fn();
  const { path, secret } = listenForStop(systemRandom, onStop, isWindows ? undefined : join(code.path, 'pipe'));
  for (const request of ['stop', '0'.repeat(secret.length), secret.slice(1), secret.repeat(9999)]) {
    const socket = connect(path).on('error', () => {});
    socket.resume().write(request);
    await new Promise((resolve) => socket.on('close', resolve));
  }
  expect(await contact(path)).toBeNull();
  expect(onStop).not.toHaveBeenCalled();
  await contact(path, secret);
  await expect.poll(() => onStop.mock.calls).toHaveLength(1);
});
