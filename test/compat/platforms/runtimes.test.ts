// Runs the installed tarball on Bun and Deno, without Node.js on the PATH.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { environmentWithoutNode } from '../../support/packages.ts';
import { runOrThrow, startProcess, temporaryFolder } from '../../support/processes.ts';
import { cached, prepareKcat, suiteTitle } from '../../support/toolchain.ts';
import { outputOf, type Platform, serve, smokeTests } from './smoke.ts';

/** `cli` and `program` are the arguments that the manual gives. */
const RUNTIMES = [
  { name: 'bun', version: '1.5.0', binary: 'bun/bin/bun.exe', cli: ['--bun', 'ottla'], program: [] },
  { name: 'deno', version: '2.9.6', binary: 'deno/deno', cli: ['run', '-A', 'npm:ottla'], program: ['run', '-A'] },
];

const PROGRAM = `
  import { Broker } from 'ottla';
  const users = [{ username: 'alice', password: 'secret' }];
  for (const options of [{ dataDir: 'embedded' }, { ephemeral: true, brokers: 3 }, { ephemeral: true, tls: true, users }]) {
    const broker = await Broker.start({ port: 0, topics: [{ name: 'orders' }], ...options });
    await broker.produce('orders', [{ value: 'hello' }]);
    console.log(String((await broker.records('orders'))[0].value));
    await broker.stop();
  }`;

const SETUP_TEST = `
  import { connect } from 'ottla';
  import { expect, test } from 'vitest';
  test('it has a broker', async () => expect(await (await connect()).topics()).toEqual([]), 60_000);`;

const kcat = await prepareKcat();
const packed = temporaryFolder('tarball');
let tarball: string;

function npmInstall(cwd: string, ...specs: string[]): Promise<string> {
  writeFileSync(join(cwd, 'package.json'), '{}');
  const flags = ['--prefix', cwd, '--prefer-offline', '--no-audit', '--no-fund'];
  return runOrThrow('npm', ['install', ...flags, ...specs], { cwd, timeoutMs: 600_000 });
}

beforeAll(async () => {
  const output = await runOrThrow('npm', ['pack', '--ignore-scripts', '--json', '--pack-destination', packed.path]);
  tarball = join(packed.path, JSON.parse(output)[0].filename);
});
afterAll(() => packed.remove());

describe.skipIf(kcat.kind === 'missing').each(RUNTIMES)(suiteTitle('$name', kcat), (runtime) => {
  const project = temporaryFolder(runtime.name);
  const env = { ...environmentWithoutNode(), HOME: project.path, DENO_NO_UPDATE_CHECK: '1', DO_NOT_TRACK: '1' };
  let binary: string;
  const start = (args: readonly string[]) => startProcess(binary, args, { cwd: project.path, env });
  const platform: Platform = {
    folder: () => project.path,
    ottla: (args) => start([...runtime.cli, ...args]),
    // Bun runs the CLI in a child process, whose id is in the banner.
    kill: async (broker) =>
      process.kill(Number(/process id +(\d+)/.exec(broker.output())?.[1] ?? broker.pid), 'SIGKILL'),
  };

  beforeAll(async () => {
    const spec = `${runtime.name}@${runtime.version}`;
    const folder = await cached(runtime.name, [spec], async (path) => void (await npmInstall(path, spec)));
    binary = join(folder, 'node_modules', runtime.binary);
    await npmInstall(project.path, tarball, 'vitest@5');
  }, 900_000);
  afterAll(() => project.remove());

  smokeTests(platform);

  test('"ottla stop" finds and stops a broker', async () => {
    const broker = await serve(platform, ['--data-dir', 'stopped']);
    await outputOf(platform.ottla(['stop', '--data-dir', 'stopped']));
    expect(await broker.exited).toBe(0);
  });

  test('a cluster stops without waiting for its time limit', async () => {
    for (let round = 0; round < 3; round++) {
      const cluster = await serve(platform, ['--brokers', '3', '--data-dir', 'stopped-cluster']);
      await outputOf(platform.ottla(['stop', '--data-dir', 'stopped-cluster']));
      const output = await outputOf(cluster);
      expect(output).not.toContain('shutdown timed out');
      expect(output.trimEnd().split('\n').at(-1)).toContain('"msg":"stopped"');
    }
  });

  test("Vitest's global set-up starts a broker", async () => {
    const config = { test: { globalSetup: 'ottla/global-setup', include: ['setup.test.mjs'] } };
    writeFileSync(join(project.path, 'vitest.config.mjs'), `export default ${JSON.stringify(config)}`);
    writeFileSync(join(project.path, 'setup.test.mjs'), SETUP_TEST);
    const vitest = [...runtime.cli.map((word) => word.replace('ottla', 'vitest')), 'run', '--no-color'];
    expect(await outputOf(start(vitest))).toMatch(/Tests +1 passed/);
  });

  test('the library runs a broker, a cluster and a secured broker, and lets the program exit', async () => {
    writeFileSync(join(project.path, 'program.mjs'), PROGRAM);
    expect(await outputOf(start([...runtime.program, 'program.mjs']))).toBe('hello\n'.repeat(3));
  });
});
