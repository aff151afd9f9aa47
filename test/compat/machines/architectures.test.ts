// These tests prove that Ottla and its native addons run on arm64 and with musl. The features are tested elsewhere.
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from 'vitest';
import { buildArchives } from '../../../scripts/packaging/archives.ts';
import { manifest } from '../../../scripts/packaging/checkout.ts';
import { buildNodeRuntime } from '../../../scripts/packaging/node-runtime.ts';
import { sendSignal } from '../../../src/io/process-records.ts';
import { builtPackages } from '../../support/packages.ts';
import { freePort, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { prepareKcat, prepareNamespaces, suiteTitle } from '../../support/toolchain.ts';
import { debian } from '../platforms/debian-packages.ts';
import { LINE, outputOf, type Platform, serve, storageTests } from '../platforms/smoke.ts';
import { startArm64, startMusl } from './architectures.ts';
import type { Machine } from './machine.ts';

const toolchain = [await prepareKcat(), await prepareNamespaces()].find(({ kind }) => kind === 'missing') ?? debian;

const tarball = (flag: string) => async (cwd: string) => {
  const packed = await runOrThrow('npm', ['pack', '--ignore-scripts', '--json', '--pack-destination', cwd]);
  writeFileSync(join(cwd, 'package.json'), '{}');
  const flags = ['--prefix', cwd, '--prefer-offline', '--no-audit', '--no-fund', flag];
  await runOrThrow('npm', ['install', ...flags, `./${JSON.parse(packed)[0].filename}`], { cwd, timeoutMs: 600_000 });
  return 'node_modules/.bin/ottla';
};

async function archive(cwd: string): Promise<string> {
  const [node, out, name] = [join(cwd, 'node'), join(cwd, 'archives'), `ottla-${manifest.version}-linux-arm64`];
  const runtime = join(await builtPackages('runtime'), 'runtime/ottla');
  buildNodeRuntime('linux-arm64', node);
  buildArchives({ runtime, nodeRuntimes: { 'linux-arm64': node }, out });
  await runOrThrow('tar', ['-xzf', join(out, `${name}.tar.gz`)], { cwd });
  return `${name}/bin/ottla`;
}

describe.skipIf(toolchain.kind === 'missing').each([
  { name: 'the tarball on arm64', start: startArm64, install: tarball('--cpu=arm64'), addons: 'arm64-gnu' },
  { name: 'the archive on arm64', start: startArm64, install: archive, addons: 'arm64-gnu' },
  { name: 'the tarball with musl', start: startMusl, install: tarball('--libc=musl'), addons: 'x64-musl' },
])(suiteTitle('$name', toolchain), ({ start, install, addons }) => {
  const project = temporaryFolder('architecture');
  let machine: Machine;
  let command: string;
  const platform: Platform = {
    folder: () => project.path,
    // Parsing the host's extra certificates would take seconds under emulation.
    ottla: (args) => machine.start([command, ...args], project.path, { NODE_EXTRA_CA_CERTS: undefined }),
    kill: (broker) => broker.stop('SIGKILL'),
  };

  beforeAll(async () => {
    machine = await start(project.path);
    command = await install(project.path);
  }, 900_000);
  afterAll(async () => {
    await machine?.stop();
    project.remove();
  });

  storageTests(platform);

  test("a detached broker loads this platform's addons, and other commands recognize its process", async () => {
    const port = String(await freePort());
    const banner = await outputOf(platform.ottla(['start', '--detach', '--port', port]));
    const pid = Number(/process id +(\d+)/.exec(banner)![1]);
    onTestFailed(() => void sendSignal(pid, 'SIGKILL'));
    await runOrThrow('kcat', ['-b', `127.0.0.1:${port}`, '-P', '-t', 'orders', '-z', 'snappy'], { input: LINE });
    expect(readFileSync(`/proc/${pid}/maps`, 'utf8')).toContain(`linux-${addons}.node`);
    expect(await outputOf(platform.ottla(['status']))).toContain(String(pid));

    // Without its socket, the lock depends on the start time that the broker recorded.
    const data = join(project.path, 'data');
    rmSync(
      join(
        data,
        readdirSync(data).find((name) => name.endsWith('.sock')),
      ),
    );
    expect(await outputOf(platform.ottla(['--port', '0']), 1)).toContain('is in use by Ottla');

    expect(await outputOf(platform.ottla(['stop']))).toContain('Stopped Ottla');
    expect(readdirSync(data)).toContain('.kafka_cleanshutdown');
  });

  if (install === archive) return;
  test('a cluster replicates over TLS', async () => {
    const cluster = await serve(platform, [
      '--brokers',
      '3',
      '--tls',
      '--data-dir',
      'cluster',
      '--topic',
      'orders:1:3:min.insync.replicas=3',
    ]);
    const ca = join(project.path, 'cluster/ottla-ca.pem');
    await cluster.produce('orders', LINE, '-X', 'security.protocol=SSL', '-X', `ssl.ca.location=${ca}`);
    expect(await cluster.cli('consume', 'orders', '--until-end', '--tls', '--ca', ca)).toBe(LINE);
  });
});
