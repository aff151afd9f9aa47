// Installs the packed tarball in copies of shop/, and runs small projects that use `ottla/global-setup` inside them.
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { runOnLoopback } from '../../support/loopback.ts';
import { repositoryPath, run, runOrThrow, startProcess, temporaryFolder } from '../../support/processes.ts';
import { prepareNamespaces } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

type Runner = keyof typeof RUNNERS;

const TIMEOUT_MS = 300_000;
const RUNNERS = { jest: '../node_modules/jest/bin/jest.js', vitest: '../node_modules/vitest/vitest.mjs' };
const INSTALLS = { npm: 'npm install --no-audit --no-fund', pnpm: 'npx --yes pnpm@10 install' };
const OTTLA = '../node_modules/ottla/dist/bundle/main.cjs';
const BARE = 'ottla/global-setup';
const inherited = Object.entries(process.env).filter(
  ([name]) => !/^(npm_config_local_prefix$|VITEST|OTTLA_|KAFKA_)/.test(name),
);
const env = { ...Object.fromEntries(inherited), NO_COLOR: '1' };
const namespaces = await prepareNamespaces();
let folder: ReturnType<typeof temporaryFolder>;

const testOf = (body: string) => `test('it', async () => { ${body} }, 60000);`;
const setupOf = (options: string) =>
  `import { createGlobalSetup } from '${BARE}'; export default createGlobalSetup(${options});`;
/** Appends a record, and notes how many its broker has. */
const COUNTING = testOf(`const kafka = await require('ottla').connect();
  await kafka.produce('t', [{ value: 'a' }]);
  require('fs').appendFileSync('seen', process.env.KAFKA_BROKERS + '=' + (await kafka.records('t')).length + ' ');`);

function project(runner: Runner, files: Record<string, string>, config: object = {}, manager = 'npm') {
  const cwd = mkdtempSync(join(folder.path, manager, 'project-'));
  const common = { globalSetup: 'setup.mjs' in files ? './setup.mjs' : BARE, ...config };
  const whole = runner === 'jest' ? { transform: {}, ...common } : { test: { globals: true, ...common } };
  const all = { 'package.json': '{}', [`${runner}.config.mjs`]: `export default ${JSON.stringify(whole)}`, ...files };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  return {
    cwd,
    seen: () => readFileSync(join(cwd, 'seen'), { encoding: 'utf8', flag: 'a+' }),
    // This also waits for the broker, which holds the pipe.
    sh: (command = `node ${RUNNERS[runner]}`) => runOrThrow('sh', ['-c', `exec 2>&1; ${command}`], { cwd, env }),
  };
}

beforeAll(async () => {
  folder = temporaryFolder('global-setup');
  await runOrThrow('npm', ['pack', '--ignore-scripts', '--pack-destination', folder.path]);
  renameSync(join(folder.path, readdirSync(folder.path)[0]!), join(folder.path, 'ottla.tgz'));
  await Promise.all(
    Object.entries(INSTALLS).map(([manager, command]) => {
      const cwd = join(folder.path, manager);
      cpSync(join(import.meta.dirname, 'shop'), cwd, { recursive: true });
      return runOrThrow('sh', ['-c', `${command} --ignore-scripts --prefer-offline`], {
        cwd,
        env,
        timeoutMs: TIMEOUT_MS,
      });
    }),
  );
}, TIMEOUT_MS);
afterAll(() => folder.remove(), TIMEOUT_MS);

describe.each(['jest', 'vitest'] as const)('the global set-up under %s', { timeout: TIMEOUT_MS }, (runner) => {
  const command = `node ${RUNNERS[runner]}`;

  test.each([
    ['npm', 'commonjs'],
    ['npm', 'module'],
    ['pnpm', 'commonjs'],
    ['pnpm', 'module'],
  ])('serves a NestJS application that starts once (%s, %s)', async (manager, type) => {
    const imports =
      type === 'module'
        ? "import app from '../app.cjs'; import { connect } from 'ottla';"
        : "const app = require('../app.cjs'); const { connect } = require('ottla');";
    const files = {
      'package.json': JSON.stringify({ type }),
      'ottla.yaml': readFileSync(join(import.meta.dirname, 'shop/ottla.yaml'), 'utf8'),
      'a.test.js': `${imports} let shop;
        beforeAll(async () => { shop = await app.start(); }, 60000);
        afterAll(() => shop.close(), 60000);
        ${testOf('expect(await shop.price(1)).toEqual({ total: 3 });')}
        ${testOf("await shop.price(2); expect(await (await connect()).records('prices')).toHaveLength(2);")}`,
    };
    // NestJS consists of ES modules, which Jest loads only with this flag.
    const flag = '--experimental-vm-modules';
    expect(await project(runner, files, {}, manager).sh(`node ${flag} ${RUNNERS[runner]}`)).toMatch(
      /Tests:? +2 passed/,
    );
  });

  test('a killed runner leaves no process and no files', async () => {
    const { cwd, seen } = project(
      runner,
      {
        'setup.mjs': setupOf("{ tls: true, env: { CA: '{caFile}' } }"),
        'a.test.js': testOf("require('fs').writeFileSync('seen', process.env.CA); await new Promise(() => {});"),
      },
      runner === 'vitest' ? { pool: 'threads' } : {},
    );
    const running = startProcess('node', [RUNNERS[runner]], { cwd, env });
    onTestFinished(() => running.stop());
    const caFile = await until(seen);
    expect(readFileSync(caFile, 'utf8')).toContain('CERTIFICATE');
    // This resolves only when the broker has closed the runner's standard error too.
    await running.stop('SIGKILL');
    expect(() => readFileSync(caFile)).toThrow('ENOENT');
  });

  test.skipIf(namespaces.kind === 'missing')('a rerun in watch mode has the same fixed port', async () => {
    const { cwd, seen } = project(runner, {
      'setup.mjs': setupOf("{ port: 9092, topics: ['t'] }"),
      'a.test.js': COUNTING,
    });
    const { stdout } = await runOnLoopback(
      ['node', '../watch.cjs', RUNNERS[runner], runner === 'jest' ? '--watchAll' : '--watch'],
      cwd,
    );
    expect(seen(), stdout).toBe(`127.0.0.1:9092=1 127.0.0.1:9092=${runner === 'jest' ? 1 : 2} `);
  });

  test.each([
    ['setup.mjs', setupOf('{ prot: 0 }'), "no option 'prot'"],
    ['ottla.yaml', 'tls: false\ntopcis: []', /ottla\.yaml\D+2.*topcis/],
  ])('a mistake in %s stops the run', async (name, text, message) => {
    const { sh } = project(runner, { [name]: text, 'a.test.js': testOf('') });
    expect(await sh(`${command}; test $? = 1`)).toMatch(message);
  });

  const twoProjects = (options: string) => {
    const projects = Object.entries({ a: BARE, b: './setup.mjs' }).map(([name, globalSetup]) =>
      runner === 'jest'
        ? { globalSetup, testMatch: [`**/${name}.test.js`], transform: {} }
        : { test: { globalSetup, include: [`${name}.test.js`], name, globals: true } },
    );
    const files = { 'setup.mjs': setupOf(options), 'a.test.js': COUNTING, 'b.test.js': COUNTING };
    return project(runner, files, { projects, globalSetup: undefined });
  };

  test('projects and workers share one broker', async () => {
    const { sh, seen } = twoProjects('');
    await sh(`${command} --maxWorkers=2`);
    expect(seen()).toMatch(/^(\S+)=\d \1=\d $/);
  });

  test('projects with different options are refused', async () => {
    expect(await twoProjects('{ brokers: 3 }').sh(`${command}; test $? = 1`)).toContain('share one broker');
  });

  if (runner === 'jest') {
    test("the only project's ottla.yaml applies, whichever projects are selected", async () => {
      const found = testOf("expect(process.env.FOUND).toBe('found');");
      const files = { 'a/a.test.js': found, 'b/b.test.js': found, 'b/ottla.yaml': 'env: { FOUND: found }' };
      const projects = ['a', 'b'].map((name) => ({ displayName: name, rootDir: name, transform: {} }));
      const { sh } = project(runner, files, { projects });
      expect(await sh(`${command} --selectProjects b && ${command}`)).not.toContain('ignoring');
    });
  }

  test('a single test that is run from another folder finds ottla.yaml', async () => {
    const { sh } = project(
      runner,
      {
        'ottla.yaml': 'env: { FOUND: found }',
        'src/a.test.js': testOf("expect(process.env.FOUND).toBe('found');"),
      },
      runner === 'jest' ? { rootDir: 'src' } : {},
    );
    await sh(`cd src; node ../${RUNNERS[runner]} ${runner === 'jest' ? '' : '--root ..'} a.test.js -t it`);
  });

  test('warns once of a call that fails on Kafka, which then fails without shortcuts', async () => {
    // Under another host name, kafkajs uses a second connection, so a cluster can decide only at the end.
    const { sh } = project(runner, {
      'setup.mjs': setupOf('{ brokers: 3 }'),
      'a.test.js': testOf(`const brokers = process.env.KAFKA_BROKERS.replaceAll('127.0.0.1', 'LOCALHOST').split(',');
        const consumer = new (require('kafkajs').Kafka)({ brokers }).consumer({ groupId: 'g' });
        await consumer.subscribe({ topics: ['a', 'b'] }).then(() => consumer.run({})).finally(() => consumer.disconnect());`),
    });
    expect((await sh()).match(/WARN.*On Apache Kafka/g)).toHaveLength(1);
    expect(await sh(`OTTLA_SHORTCUTS=false ${command}; test $? = 1`)).toContain('does not host this topic');
  });
});

describe('the global set-up', { timeout: TIMEOUT_MS }, () => {
  test("responds while a test blocks Jest's only process, and leaves no open handle", async () => {
    const { sh } = project(
      'jest',
      {
        'setup.js': `module.exports = require('${BARE}').createGlobalSetup({ topics: ['orders'] });`,
        'a.test.js': testOf(`const { stdout } = require('child_process').spawnSync('node', ['${OTTLA}', 'topics']);
        expect(String(stdout)).toContain('orders');`),
      },
      { globalSetup: './setup.js' },
    );
    expect(await sh(`node ${RUNNERS.jest} --runInBand --detectOpenHandles`)).not.toContain('open handle');
  });

  test.each([
    ['', true],
    ["{ topics: ['t'] }", false],
  ])('inside ottla run, createGlobalSetup(%s) shares its broker: %s', async (options, isShared) => {
    const { sh } = project('jest', {
      'setup.mjs': setupOf(options),
      'a.test.js': testOf(`expect(process.env.KAFKA_BROKERS === process.env.OUTER).toBe(${isShared});`),
    });
    const output = await sh(`node ${OTTLA} run --env OUTER -- node ${RUNNERS.jest}`);
    expect(output.includes('has its own options')).toBe(!isShared);
  });

  test.each([
    ["{ dataDir: 'data' }", 'always in memory'],
    ['{ logger: console }', "'logger' takes functions"],
    ["{ env: ['A'] }", "'env' must map"],
    ["{ env: { A: '{hots}' } }", 'unknown placeholder {hots}'],
    ["{ config: { 'num.partition': 1 } }", "did you mean 'num.partitions'"],
  ])('refuses %s', async (options, message) => {
    const script = `require('${BARE}').createGlobalSetup(${options})().catch((error) => console.log(error.message))`;
    expect((await run('node', ['-e', script], { cwd: project('jest', {}).cwd, env })).stdout).toContain(message);
  });

  test('has types in both module formats', async () => {
    const text = `import setup, { createGlobalSetup, type GlobalSetupOptions } from '${BARE}';
      const options: GlobalSetupOptions = { brokers: 3, topics: ['a'], env: { A: '{port}' } };
      export default createGlobalSetup(options);
      setup().then((stop) => stop());
      // @ts-expect-error
      createGlobalSetup({ dataDir: 'data' });`;
    const compiler = join(repositoryPath, 'node_modules/typescript/bin/tsc');
    await project('jest', { 'a.cts': text, 'b.mts': text }).sh(
      `node "${compiler}" --module node16 --strict --types node --noEmit a.cts b.mts`,
    );
  });
});
