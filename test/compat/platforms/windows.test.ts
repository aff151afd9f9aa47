// Runs the Windows archive under Wine, through its own .cmd and .bat files.
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unzipSync } from 'fflate';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { buildArchives } from '../../../scripts/packaging/archives.ts';
import { manifest } from '../../../scripts/packaging/checkout.ts';
import { writeTree } from '../../../scripts/packaging/file-tree.ts';
import { buildNodeRuntime } from '../../../scripts/packaging/node-runtime.ts';
import { isFree } from '../../../src/net/free-ports.ts';
import { builtPackages } from '../../support/packages.ts';
import { freePortRow, temporaryFolder } from '../../support/processes.ts';
import { prepareKcat, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { LINE, outputOf, type Platform, serve, smokeTests } from './smoke.ts';
import { prepareWine, startWine } from './wine.ts';

const name = `ottla-${manifest.version}-win-x64`;
const installation = `C:\\my tools\\${name}`;
const kcat = await prepareKcat();
const toolchain = kcat.kind === 'missing' ? kcat : await prepareWine();

/** The archive is built outside dist/packages, where other tests expect this platform's. */
async function unpackArchive(target: string): Promise<void> {
  const { path, remove } = temporaryFolder('windows-archive');
  const [node, out] = [join(path, 'node'), join(path, 'archives')];
  const runtime = join(await builtPackages('runtime'), 'runtime/ottla');
  buildNodeRuntime('win-x64', node);
  buildArchives({ runtime, nodeRuntimes: { 'win-x64': node }, out });
  const files = Object.entries(unzipSync(readFileSync(join(out, `${name}.zip`))));
  writeTree(
    target,
    files.map(([path, content]) => ({ path, content: Buffer.from(content) })),
  );
  remove();
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('the Windows archive under Wine', toolchain), () => {
  let wine: Awaited<ReturnType<typeof startWine>>;
  const WINEPATH = `${installation}\\bin;${installation}\\kafka-bin`;
  const cmd = (args: readonly string[], env = {}) => wine.start(['cmd', '/c', ...args], { WINEPATH, ...env });
  const windows: Platform = {
    folder: () => wine.drive,
    ottla: (args) => cmd(['ottla', ...args]),
    kill: (broker) => cmd(['taskkill', '-f', '-pid', /process id +(\d+)/.exec(broker.output())![1]!]).exited,
  };

  beforeAll(async () => {
    wine = await startWine(toolsOf(toolchain));
    await unpackArchive(join(wine.drive, 'my tools'));
  }, 900_000);
  afterAll(() => wine?.stop());

  smokeTests(windows);

  test.each([{ NODE_OPTIONS: '--require=missing' }, {}])(
    '"ottla run" gives a .cmd file a broker and the variables %j, and returns its exit code',
    async (env) => {
      const script = [
        '@call kafka-topics --bootstrap-server %KAFKA_BOOTSTRAP_SERVERS% --list',
        '@echo %1 [%NODE_OPTIONS%]',
        '@exit /b 7',
      ];
      writeFileSync(join(wine.drive, 'tests.cmd'), script.join('\r\n'));
      const args = ['ottla', 'run', '--topic', 'orders', '--', 'tests', 'two words'];
      const output = await outputOf(cmd(args, { ...env, OTTLA_NODE_OPTIONS: '--no-deprecation' }), 7);
      expect(output.split(/\r?\n/)).toEqual([
        'orders',
        `"two words" [${env.NODE_OPTIONS ?? ''}]`,
        'ottla: the command failed, and the broker saw this:',
        '  Written since the command began: orders +0',
        '  Events: none',
        expect.stringContaining('OTTLA_SHORTCUTS=minimal'),
        '',
      ]);
    },
  );

  test('a managed broker, as the language packages start it, stops cleanly when its standard input closes', async () => {
    const launcher = `
      const child = require('child_process').exec('ottla --managed --port 0 --data-dir managed');
      child.stdout.once('data', (line) => { console.log(JSON.parse(line).event); child.stdin.end(); });
      child.on('close', (code) => console.log(code));`;
    const node = wine.start([`${installation}\\lib\\node\\node.exe`, '--eval', launcher], { WINEPATH });
    expect(await outputOf(node)).toBe('ready\n0\n');
    expect(readdirSync(join(wine.drive, 'managed'))).toContain('.kafka_cleanshutdown');
  });

  test.each([1, 3])('a detached start of %i brokers can be repeated, and its stop command works', async (count) => {
    const port = await freePortRow(count);
    const address = `127.0.0.1:${port}`;
    const start = `ottla start --detach --host 127.0.0.1 --port ${port} --brokers ${count} --data-dir detached-${count}`;
    // This launcher returns only when no process holds its pipes.
    const launcher = `require('child_process').execSync('${start}')`;
    const detach = () =>
      outputOf(wine.start([`${installation}\\lib\\node\\node.exe`, '--eval', launcher], { WINEPATH }));
    async function stop(banner: string): Promise<void> {
      expect(await outputOf(cmd(/ottla stop .*\d/.exec(banner)![0].split(' ')))).toContain('Stopped');
      for (let index = 0; index < count; index++) {
        expect(await isFree(port + index)).toBe(true);
        const member = count === 1 ? '' : `broker-${index + 1}`;
        expect(readdirSync(join(wine.drive, `detached-${count}`, member))).toContain('.kafka_cleanshutdown');
      }
    }

    const banner = await detach();
    expect(await detach()).toContain(`already serves port ${port}`);
    expect(await outputOf(windows.ottla(['status']))).toContain('Ottla is serving');
    await outputOf(windows.ottla(['produce', 'orders', 'hello', '--bootstrap', address]));
    expect(readFileSync(join(wine.drive, `.ottla/ottla-${port}.log`), 'utf8')).toContain('topic created');
    await stop(banner);

    const restarted = await detach();
    expect(await outputOf(windows.ottla(['consume', 'orders', '--until-end', '--bootstrap', address]))).toBe('hello\n');
    await stop(restarted);
  });

  test("commands find a cluster's CA and its other brokers, and nothing after a kill", async () => {
    const cluster = await serve(windows, ['--brokers', '3', '--data-dir', 'Found', '--tls', '--topic', 'orders:1:3']);
    await cluster.cli('broker', 'kill', '1', '--tls');
    expect(await cluster.cli('topics', '--tls')).toContain('orders');
    expect(await outputOf(windows.ottla(['status', '--data-dir', 'c:\\FOUND']), 1)).toContain('1 (down)');
    await cluster.kill();
    await until(async () => (await windows.ottla(['status', '--data-dir', 'Found']).exited) === 3);
  });

  test("Kafka's and ZooKeeper's stop scripts end their processes cleanly", async () => {
    const standIn = cmd(['ottla', 'zookeeper-server-start', '--override', `clientPort=${await freePortRow(1)}`]);
    await until(() => standIn.output().includes('listens on'));
    const broker = await serve(windows, ['--data-dir', 'scripts']);
    await outputOf(cmd(['kafka-server-stop']));
    expect(await outputOf(broker)).toContain('"msg":"stopped"');
    await outputOf(cmd(['ottla', 'zookeeper-server-stop']));
    await outputOf(standIn);
    await outputOf(cmd(['kafka-server-stop']), 1);
  });

  test('without VCRUNTIME140.dll, every codec works, and the warnings say what to install', async () => {
    const library = join(wine.drive, 'windows/system32/vcruntime140.dll');
    renameSync(library, `${library}.hidden`);
    onTestFinished(() => renameSync(`${library}.hidden`, library));
    const broker = await serve(windows, ['--ephemeral', '--topic', 'orders']);
    for (const codec of ['gzip', 'snappy', 'lz4', 'zstd']) await broker.produce('orders', LINE, '-z', codec);
    expect(await broker.consume('orders')).toBe(LINE.repeat(4));
    await until(broker.output, (output) => output.includes('crc32') && output.includes('node-zstd'));
    const advice = expect.stringMatching(
      /"warn".*VCRUNTIME140\.dll.*Install the Microsoft Visual C\+\+ Redistributable/,
    );
    expect(broker.output().match(/.*cannot be loaded.*/g)).toEqual([advice, advice]);
    expect(broker.output()).not.toMatch(/\bnpm /);
  });
});
