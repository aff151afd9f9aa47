// Calls the built set-up as the runners do. test/compat/runners has the real runners.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { repositoryPath, run, temporaryFolder } from '../../support/processes.ts';

const OTTLA_RUN = [join(repositoryPath, 'dist/bundle/main.cjs'), 'run', '--', process.execPath];
const PRELUDE = `const load = require('module').createRequire(${JSON.stringify(join(repositoryPath, 'package.json'))});
  const { createGlobalSetup } = load('ottla/global-setup');
  const client = () => new (load('kafkajs').Kafka)({ brokers: process.env.KAFKA_BROKERS.split(','), logLevel: 0, connectionTimeout: 30000 });
  const subscribe = (topic, consumer = client().consumer({ groupId: 'g' })) =>
    consumer.subscribe({ topic }).finally(() => consumer.disconnect());`;

function runScript(body: string, { files = {}, env = {}, before = [] as string[] } = {}) {
  const folder = temporaryFolder('global-setup');
  onTestFinished(() => folder.remove());
  for (const [name, text] of Object.entries({ ...files, 'main.cjs': `${PRELUDE} (async () => { ${body} })();` })) {
    mkdirSync(dirname(join(folder.path, name)), { recursive: true });
    writeFileSync(join(folder.path, name), text);
  }
  return run(process.execPath, [...before, 'main.cjs'], { cwd: folder.path, env: { ...process.env, ...env } });
}

describe('the global set-up', { timeout: 120_000 }, () => {
  test('prints the mode, and each kind of call that is not retried once, even after a reset', async () => {
    const { stderr } = await runScript(
      `await createGlobalSetup()();
      const producer = client().producer();
      await producer.connect();
      await producer.send({ topic: 'written', messages: [{ value: 'a' }] }).finally(() => producer.disconnect());
      for (const topic of ['first', 'second']) await subscribe(topic).catch(() => {});
      await (await load('ottla').connect()).reset();`,
      { env: { OTTLA_SHORTCUTS: 'minimal' } },
    );
    expect(stderr.match(/^ottla: .*/gm)).toEqual([
      expect.stringContaining('Shortcuts are off (minimal)'),
      expect.stringMatching(/on purpose.*"first".*subscribe\(\)/),
    ]);
    expect(stderr).not.toContain('written');
  });

  test.each([
    ['the set-up', []],
    ['an enclosing ottla run', OTTLA_RUN],
  ])('%s prints the initial rebalance delay once', async (_, before) => {
    const { stderr } = await runScript(
      `await createGlobalSetup()();
      await (await load('ottla').connect()).createTopic('orders');
      const consumer = client().consumer({ groupId: 'crm' });
      await consumer.subscribe({ topic: 'orders' });
      await consumer.run({ eachMessage: async () => {} });
      process.exit(1);`,
      { env: { OTTLA_SHORTCUTS: 'minimal' }, before },
    );
    expect(stderr.match(/"crm".*group.initial.rebalance.delay.ms=0/g)).toHaveLength(1);
  });

  test('leaves the mode and the report to an enclosing ottla run', async () => {
    const { stderr } = await runScript("await createGlobalSetup()(); await subscribe('auto');", {
      env: { OTTLA_SHORTCUTS: 'false' },
      before: OTTLA_RUN,
    });
    expect(stderr.match(/^ottla: .*/gm)).toEqual([
      expect.stringContaining('Shortcuts are off'),
      expect.stringContaining('the broker saw this'),
    ]);
    expect(stderr.match(/on purpose.*"auto"/g)).toHaveLength(1);
  });

  test('warns if OTTLA_SHORTCUTS is set after ottla run', async () => {
    const body = "process.env.OTTLA_SHORTCUTS = 'false'; await createGlobalSetup()();";
    expect((await runScript(body, { before: OTTLA_RUN })).stderr).toContain('Set the variable before "ottla run"');
  });

  test.each(['a', 'b'])("uses the root's ottla.yaml if Jest sorts project %s first", async (first) => {
    const { stdout, stderr } = await runScript(
      `process.chdir('a');
      const root = { rootDir: __dirname, globalSetup: 'setup', projects: [__dirname + '/a', { rootDir: '<rootDir>/b' }] };
      await createGlobalSetup()(root, { rootDir: __dirname + '/${first}' });
      console.log(process.env.FOUND);`,
      { files: { 'ottla.yaml': 'env: { FOUND: root }', 'a/package.json': '{}', 'b/ottla.yaml': 'env: { FOUND: b }' } },
    );
    expect(stdout).toBe('root\n');
    expect(stderr).toMatch(/ignoring \.\..b.ottla\.yaml, because/);
    expect(stderr).not.toContain('order of their tests');
  });

  test.each([
    ['a', ['b'], 'b'],
    ['b', ['b'], 'b'],
    ['a', ['a', 'b'], undefined],
    // Only the first project's rootDir is known, if a config file sets it.
    ['elsewhere', ['elsewhere'], undefined],
  ])('if Jest sorts %s first, and only %j have an ottla.yaml, that of %s applies', async (first, folders, found) => {
    const { stdout, stderr } = await runScript(
      `const root = { rootDir: __dirname, globalSetup: 'setup', projects: [__dirname + '/a', { rootDir: '<rootDir>/b' }] };
      await createGlobalSetup()(root, { rootDir: __dirname + '/${first}' });
      console.log(process.env.FOUND);`,
      { files: Object.fromEntries(folders.map((name) => [`${name}/ottla.yaml`, `env: { FOUND: ${name} }`])) },
    );
    expect(stdout).toBe(`${found}\n`);
    expect(stderr.includes('ignoring')).toBe(found === undefined);
  });

  test.each([
    ['a/ottla.yaml', true],
    ['ottla.yaml', false],
  ])("a project's own set-up that uses %s warns of the order of tests: %s", async (file, warns) => {
    const { stdout, stderr } = await runScript(
      `const root = { rootDir: __dirname, projects: [__dirname + '/a', __dirname + '/b'] };
      await createGlobalSetup()(root, { rootDir: __dirname + '/a', globalSetup: 'setup' });
      console.log(process.env.FOUND);`,
      { files: { [file]: 'env: { FOUND: found }', 'b/ottla.yaml': 'env: { FOUND: b }' } },
    );
    expect(stdout).toBe('found\n');
    expect(stderr.includes('order of their tests')).toBe(warns);
  });

  test.each([{}, { 'ottla.yaml': 'topics: [{ name: t }]' }])('honours toJSON in a seed (%o)', async (files) => {
    const { stdout, stderr } = await runScript(
      `class Id { #id = 'x'; toJSON() { return this.#id; } }
      const records = [{ key: new Id(), value: { id: new Id(), own: { toJSON: () => 1 } }, headers: { h: new Id() } }];
      await createGlobalSetup({ topics: [{ name: 't', records }] })();
      const [{ key, value, headers }] = await (await load('ottla').connect()).records('t');
      console.log([key, value, headers.h].join(' '));`,
      { files },
    );
    expect(stdout, stderr).toBe('"x" {"id":"x","own":1} "x"\n');
  });

  test('starts with the variable that node --watch sets', async () => {
    const { stdout, stderr } = await runScript("await createGlobalSetup()(); console.log('ready');", {
      env: { WATCH_REPORT_DEPENDENCIES: '1' },
    });
    expect(stdout, stderr).toBe('ready\n');
  });
});
