// Runs the command and environment of the Dockerfile and compose.yaml as a container engine would: as process 1 of its own
// namespaces, without root, behind a port mapping. The image is not built; the checkout's build stands in for it.
//
//   client ──> host port ──> Unix socket ──> container's address and port ──> broker
//   └─ the "host" namespace ─┘           └──────── the container's namespace ───────┘
//
// Neither namespace has a route to anything else, so a client that is sent to the container's own address fails.
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { repositoryPath, runOrThrow, startProcess, temporaryFolder } from '../../support/processes.ts';
import { prepareNamespaces, suiteTitle } from '../../support/toolchain.ts';
import { readImage, readService } from './container-files.ts';

const CONTAINER_ADDRESS = '192.0.2.2';
const HOST_PORT = 29_092;
const patience = { timeout: 60_000, interval: 100 };

const namespaces = await prepareNamespaces();
const image = readImage();
const service = readService({ OTTLA_PORT: String(HOST_PORT) });
const folder = temporaryFolder('container');
afterAll(() => folder.remove());

const peer = (task: object): string[] => [
  process.execPath,
  join(import.meta.dirname, 'peer.mjs'),
  JSON.stringify(task),
];

interface ContainerOptions {
  /** Containers of the same name share their volume. */
  readonly name: string;
  readonly args?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly mapping: typeof service.mapping;
}

async function startContainer({ name, args = [], environment = {}, mapping }: ContainerOptions) {
  const own = temporaryFolder('container');
  onTestFinished(() => own.remove());
  const cwd = join(folder.path, name, image.workingDirectory);
  mkdirSync(cwd, { recursive: true });
  symlinkSync(join(repositoryPath, image.command), join(own.path, 'ottla'));
  writeFileSync(join(own.path, 'hosts'), `127.0.0.1 localhost\n${CONTAINER_ADDRESS} ${service.name}\n`);
  const env = {
    ...environment,
    PATH: `${own.path}:${dirname(process.execPath)}:${process.env['PATH']}:/usr/sbin:/sbin`,
  };

  const setUp = `ip link set lo up && ip address add ${CONTAINER_ADDRESS}/32 dev lo && mount --bind "$0" /etc/hosts &&
    exec unshare --map-user=${image.userId} --map-group=${image.userId} "$@"`;
  const isolation = ['--map-root-user', '--net', '--pid', '--mount-proc', '--kill-child'];
  const command = ['sh', '-c', setUp, join(own.path, 'hosts'), ...image.entrypoint, ...args];
  const container = startProcess('unshare', [...isolation, ...command], { cwd, env });
  onTestFinished(() => container.stop('SIGKILL'));
  await vi.waitFor(() => expect(container.output()).toContain('bootstrapServers'), patience);

  const enter = `--target=${container.pid} --user --preserve-credentials --net --mount --pid=/proc/${container.pid}/ns/pid_for_children`;
  const exec = (program: readonly string[]) => runOrThrow('nsenter', [...enter.split(' '), ...program], { env });
  const path = join(own.path, 'mapping');
  const inward = peer({ forward: [{ path }, { host: CONTAINER_ADDRESS, port: mapping.port }] });
  const relay = startProcess('nsenter', [...enter.split(' '), ...inward], { env });
  await vi.waitFor(() => expect(relay.output()).toContain('forwarding'), patience);

  return {
    exec,
    /** Produces the value from the host, and returns what a consumer then reads. */
    fromHost(value: string) {
      const forward = [{ host: mapping.host, port: mapping.hostPort }, { path }];
      const client = peer({ forward, bootstrap: `${mapping.host}:${mapping.hostPort}`, value });
      const host = ['--map-root-user', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
      return runOrThrow('unshare', [...host, ...client], { env });
    },
    /** The kernel drops a signal to process 1 unless it has a handler, and then the container would not end. */
    async stop() {
      const pid = Number.parseInt(readFileSync(`/proc/${container.pid}/task/${container.pid}/children`, 'utf8'), 10);
      expect(readFileSync(`/proc/${pid}/status`, 'utf8')).toMatch(/^NSpid:.*\t1$/m);
      process.kill(pid, 'SIGTERM');
      expect(await container.exited, container.output()).toBe(0);
      // The image listens on every address, which deserves this one warning.
      const complaints = container.output().match(/^.*"level":"(warn|error)".*$/gm);
      expect(complaints).toEqual([expect.stringContaining('beyond loopback without authentication')]);
    },
  };
}

test('the image does not run as root, and compose.yaml mounts its volume and maps its port', () => {
  expect(image.userId).toBeGreaterThan(0);
  expect(service.volume).toBe(image.volume);
  expect(service.mapping).toEqual({ host: '127.0.0.1', hostPort: HOST_PORT, port: image.port });
  expect(readService({}).mapping.hostPort).toBe(9092);
});

describe.skipIf(namespaces.kind === 'missing')(suiteTitle('a container', namespaces), () => {
  test('of compose.yaml serves the host and other services, and keeps its data in the volume', async () => {
    const options = { name: 'compose', environment: service.environment, mapping: service.mapping };
    const first = await startContainer(options);
    await first.exec(image.healthCheck);
    expect(await first.fromHost('one')).toBe('one\n');
    expect(await first.exec(peer({ bootstrap: `${service.name}:19092`, value: 'two' }))).toBe('one\ntwo\n');
    await first.stop();
    expect(readdirSync(join(folder.path, 'compose', image.volume, 'data'))).toContain('orders-0');

    const second = await startContainer(options);
    expect(await second.fromHost('three')).toBe('one\ntwo\nthree\n');
    await second.stop();
  });

  test('of the Dockerfile alone serves through another port with --advertise', async () => {
    const args = ['--advertise', `localhost:${HOST_PORT}`];
    const mapping = { host: '127.0.0.1', hostPort: HOST_PORT, port: image.port };
    const container = await startContainer({ name: 'run', args, mapping });
    await container.exec(image.healthCheck);
    expect(await container.fromHost('one')).toBe('one\n');
    await container.stop();
  });
});
