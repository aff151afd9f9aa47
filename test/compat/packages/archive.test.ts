// Unpacks this platform's archive outside the checkout, and runs it without Node.js on the PATH.
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { manifest } from '../../../scripts/packaging/checkout.ts';
import { nodeVersionOf, type Platform, thisPlatform } from '../../../scripts/packaging/node-runtime.ts';
import { expectMakefileToWork } from '../../support/detached-makefile.ts';
import { builtPackages, environmentWithoutNode } from '../../support/packages.ts';
import { freePort, run, runOrThrow, startProcess, temporaryFolder, waitUntilServing } from '../../support/processes.ts';
import { prepareNamespaces } from '../../support/toolchain.ts';

const folder = temporaryFolder('archive');
const name = `ottla-${manifest.version}-${thisPlatform}`;
const installation = join(folder.path, 'my tools', name);
const ottla = join(installation, 'bin', 'ottla');
const env = environmentWithoutNode();
const options = { cwd: folder.path, env };
const namespaces = await prepareNamespaces();
let archives: string;

beforeAll(async () => {
  archives = join(await builtPackages('archives'), 'archives');
  mkdirSync(dirname(installation));
  await runOrThrow('tar', ['-xzf', join(archives, `${name}.tar.gz`), '-C', dirname(installation)]);
}, 900_000);
afterAll(() => folder.remove());

/** Returns the launcher of a copy that has Ottla's bundle, but no dependencies and no Node.js. */
function partialCopy(copyName: string): string {
  for (const path of ['bin', 'lib/ottla/dist']) {
    const filter = (source: string) => !source.endsWith('.cache');
    cpSync(join(installation, path), join(folder.path, copyName, path), { recursive: true, filter });
  }
  return join(folder.path, copyName, 'bin', 'ottla');
}

test('it has its checksum, the pinned Node.js and the licences', async () => {
  const hash = createHash('sha256').update(readFileSync(join(archives, `${name}.tar.gz`)));
  expect(readFileSync(join(archives, 'SHA256SUMS'), 'utf8')).toContain(`${hash.digest('hex')}  ${name}.tar.gz\n`);
  expect(await runOrThrow(join(installation, 'lib/node/node'), ['--version'])).toBe(
    `v${nodeVersionOf(thisPlatform as Platform)}\n`,
  );
  const read = (path: string) => readFileSync(join(installation, path), 'utf8');
  expect(read('LICENSE')).toContain('Apache License');
  expect(read('lib/node/LICENSE')).toContain('Copyright Node.js contributors');
  expect(read('lib/ottla/THIRD_PARTY_LICENSES')).toContain('libzstd');
});

test('its first start accepts the code caches that it ships, so it writes none', async () => {
  const OTTLA_CACHE_DIR = join(folder.path, 'unused cache');
  const load = JSON.stringify(join(installation, 'lib/ottla/dist/bundle/load.cjs'));
  const program = `const { parts } = require(${load}); parts.names.forEach(parts.load);`;
  await runOrThrow(join(installation, 'lib/node/node'), ['--eval', program], { env: { ...env, OTTLA_CACHE_DIR } });
  await runOrThrow(ottla, ['--version'], { env: { ...env, OTTLA_CACHE_DIR } });
  expect(existsSync(OTTLA_CACHE_DIR)).toBe(false);
});

test('a Makefile starts a detached broker twice, uses it and stops it', () => expectMakefileToWork(ottla, env));

test('a broker serves a client with every codec, and a signal reaches it', async () => {
  expect((await run('node', ['--version'], options)).stderr).toContain('ENOENT');
  const codecs = ['gzip', 'snappy', 'lz4', 'zstd'];
  const address = { host: '127.0.0.1', port: await freePort() };
  const flags = ['--host', address.host, '--port', String(address.port)];
  const topics = codecs.flatMap((codec) => ['--topic', `${codec}:1:1:compression.type=${codec}`]);
  const broker = startProcess(ottla, [...flags, ...topics], options);
  await waitUntilServing(broker, address, 120_000);
  await expect.poll(broker.output, { timeout: 120_000 }).toContain('serving');

  const bootstrap = `${address.host}:${address.port}`;
  const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  // The addons handle only large batches.
  const value = Array.from({ length: 2000 }, (_, index) => index * 7919).join();
  await producer.connect();
  for (const topic of codecs) await producer.send({ topic, messages: [{ value }] });
  await producer.disconnect();
  for (const topic of codecs) {
    const consumed = await runOrThrow(ottla, ['consume', topic, '--until-end', '--bootstrap', bootstrap], options);
    expect(consumed).toBe(`${value}\n`);
  }
  const page = await fetch(`http://${bootstrap}/`, { headers: { accept: 'text/html' } });
  expect(await page.text()).toMatch(/<script/);

  await broker.stop();
  expect(await broker.exited, broker.output()).toBe(0);
  // A missing addon would cause a warning. So does a busy disk, on which the controlled shutdown takes over 500 ms.
  expect(broker.output()).not.toMatch(/"level":("warn"|40)(?!.*controlled shutdown timed out)/);
  expect(readdirSync(join(folder.path, 'data'))).toContain('zstd-0');
});

test('it runs from the PATH through a chain of links, despite a broken NODE_OPTIONS', async () => {
  const bin = join(folder.path, 'links', 'bin');
  mkdirSync(bin, { recursive: true });
  symlinkSync(dirname(ottla), join(folder.path, 'links', 'current'));
  symlinkSync('../current/ottla', join(bin, 'relative'));
  symlinkSync(join(bin, 'relative'), join(bin, 'ottla'));
  const broken = { ...env, PATH: bin, NODE_OPTIONS: '--require=/missing.js', CDPATH: folder.path };
  const expected = { exitCode: 0, stdout: `${manifest.version}\n`, stderr: '' };
  expect(await run('ottla', ['--version'], { cwd: folder.path, env: broken })).toEqual(expected);
  expect(await run('/bin/sh', ['relative', '--version'], { cwd: bin, env: broken })).toEqual(expected);
});

test("Kafka's commands are in a folder of their own, and run through a link", async () => {
  expect(readdirSync(dirname(ottla))).toEqual(['ottla']);
  const link = join(folder.path, 'topics');
  symlinkSync(join(installation, 'kafka-bin', 'kafka-topics.sh'), link);
  for (const script of [link, join(installation, 'kafka-bin', 'kafka-topics')]) {
    expect(await run(script, ['--help'], options)).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('Usage: kafka-topics '),
    });
  }
});

test('arguments, the exit code and OTTLA_NODE_OPTIONS pass through the launcher', async () => {
  const refused = await run(ottla, ['no such $command'], options);
  expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('no such $command') });
  const preloaded = await run(ottla, ['--version'], { env: { ...env, OTTLA_NODE_OPTIONS: '--require=/missing.js' } });
  expect(preloaded.stderr).toContain("Cannot find module '/missing.js'");
});

test.skipIf(namespaces.kind === 'missing')("on a read-only file system, it uses the user's cache folder", async () => {
  const home = join(folder.path, 'home');
  // The copy has no code caches, like an archive that was built on another platform.
  const copy = dirname(dirname(partialCopy('read-only')));
  symlinkSync(join(installation, 'lib/node'), join(copy, 'lib/node'));
  const script = 'mount --bind "$0" "$0" && mount -o remount,bind,ro "$0" && exec "$0/bin/ottla" --version';
  const result = await run('unshare', ['--map-root-user', '--mount', 'sh', '-c', script, copy], {
    env: { ...env, HOME: home, XDG_CACHE_HOME: '' },
  });
  expect(result).toEqual({ exitCode: 0, stdout: `${manifest.version}\n`, stderr: '' });
  expect(readdirSync(join(home, '.cache', 'ottla'), { recursive: true })).toContainEqual(
    expect.stringMatching(/\.cache$/),
  );
});

describe('if its Node.js does not run', () => {
  let launcher: string;
  beforeAll(() => {
    launcher = partialCopy('foreign');
    // As with a glibc binary on Alpine, the file exists but its interpreter does not.
    mkdirSync(join(folder.path, 'foreign/lib/node'));
    writeFileSync(join(folder.path, 'foreign/lib/node/node'), '#!/missing/ld-linux.so\n', { mode: 0o755 });
  });

  async function errorOf(variables: NodeJS.ProcessEnv): Promise<string> {
    const { exitCode, stderr } = await run(launcher, ['--version'], { env: { ...env, ...variables } });
    expect(exitCode).toBe(1);
    return stderr;
  }

  test('the error names the platform', async () => {
    expect(await errorOf({})).toContain(`which is for ${thisPlatform}, does not run on this system`);
  });

  test('the error on musl says what to install', async () => {
    const bin = join(folder.path, 'musl');
    mkdirSync(bin);
    writeFileSync(join(bin, 'ldd'), '#!/bin/sh\necho "musl libc (x86_64)" >&2\nexit 1\n', { mode: 0o755 });
    expect(await errorOf({ PATH: `${bin}${delimiter}${env.PATH}` })).toMatch(/uses musl.*apk add nodejs.*OTTLA_NODE/);
  });

  test('OTTLA_NODE chooses another one', async () => {
    const version = await runOrThrow(launcher, ['--version'], { env: { ...env, OTTLA_NODE: process.execPath } });
    expect(version).toBe(`${manifest.version}\n`);
    expect(await errorOf({ OTTLA_NODE: '/missing/node' })).toContain('OTTLA_NODE is "/missing/node"');
  });
});

test('a launcher that was copied out of the archive says what to do', async () => {
  copyFileSync(ottla, join(folder.path, 'ottla'));
  const result = await run(join(folder.path, 'ottla'), [], options);
  expect(result).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('link to bin/ottla instead of copying'),
  });
});
