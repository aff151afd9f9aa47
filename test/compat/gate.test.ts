// The test phase of the gate (.ci/tests.js), run with the real Vitest and reporter on a small project whose tests fail on purpose.
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { mayRerun } from '../support/gate/reruns.ts';
import { repositoryPath, run, temporaryFolder } from '../support/processes.ts';

const TOOLS = 'test/compat/tools/tools.test.ts';
const PASSING = "test('passes', () => {});";
const failsOnce = (name: string) => `test('${name}', () => expect(attempt).toBeGreaterThan(1));`;

/** Runs the gate on these files, after three steps that passed. Each file can read its number of runs so far as `attempt`. */
async function runGate(files: Record<string, string>, ...flags: string[]) {
  const folder = temporaryFolder('gate');
  onTestFinished(() => folder.remove());
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(folder.path, path)), { recursive: true });
    writeFileSync(join(folder.path, path), text);
  };
  const scripts = { test: 'vitest run --project quick', 'test:compat': 'vitest run --project compat' };
  write('package.json', JSON.stringify({ type: 'module', scripts }));
  write('test/support/gate/shards.json', JSON.stringify(flags.length > 0 ? [{ name: 'tools', title: 'Tools' }] : []));
  const projects = [
    { test: { name: 'quick', include: ['test/unit/**/*.test.ts'] } },
    { test: { name: 'compat', include: ['test/{compat,crash,simulation,release}/**/*.test.ts'] } },
  ];
  const reporters = [join(repositoryPath, 'test/support/gate/summary-reporter.ts')];
  const config = { cacheDir: 'cache', test: { projects, reporters, maxWorkers: 1, cache: false } };
  write('vitest.config.js', `export default ${JSON.stringify(config)};`);
  mkdirSync(join(folder.path, 'node_modules'));
  for (const name of ['.bin', 'vitest']) {
    symlinkSync(join(repositoryPath, 'node_modules', name), join(folder.path, 'node_modules', name));
  }
  for (const [path, body] of Object.entries({ 'test/unit/passing.test.ts': PASSING, ...files })) {
    write(
      path,
      `import { appendFileSync, readFileSync } from 'node:fs';
      import { beforeAll, describe, expect, test } from 'vitest';
      appendFileSync('${path}.runs', 'x');
      const attempt = readFileSync('${path}.runs').length;
      ${body}`,
    );
  }
  const { exitCode, stdout } = await run(
    process.execPath,
    [join(repositoryPath, '.ci/tests.js'), '--passed', '3', ...flags],
    {
      cwd: folder.path,
      env: { ...process.env, CI: 'true' },
    },
  );
  const runs = Object.keys(files).map((path) => readFileSync(join(folder.path, `${path}.runs`)).length);
  return { exitCode, stdout, runs, lines: stdout.split('\n').filter(Boolean) };
}

test('a tool test that fails once is rerun, and listed as flaky before the last line', async () => {
  const { exitCode, lines, runs } = await runGate({
    [TOOLS]: `${PASSING} ${failsOnce('topics-life')}`,
    'test/compat/tools/setup.test.ts': `describe('tools', () => { beforeAll(() => expect(attempt).toBe(2)); ${PASSING} });`,
  });
  expect(runs).toEqual([2, 2]);
  expect(lines.at(-4)).toBe('Flaky (failed once, then passed):');
  expect(lines.slice(-3, -1).sort()).toEqual(['  test/compat/tools/setup.test.ts > tools', `  ${TOOLS} > topics-life`]);
  expect(lines.at(-1)).toBe('7 passed, 0 failed');
  expect(exitCode).toBe(0);
});

test('--without-core runs only the named shards', async () => {
  const { lines, runs } = await runGate({ [TOOLS]: PASSING }, '--shard', 'tools', '--without-core');
  expect([runs, lines.at(-1)]).toEqual([[1], '4 passed, 0 failed']);
});

test('a tool test that fails twice, or is skipped the second time, is a failure', async () => {
  const { exitCode, stdout, lines, runs } = await runGate({
    [TOOLS]: "test('topics-life', () => expect(attempt).toBeGreaterThan(2));",
    'test/compat/tools/skipped.test.ts': `${PASSING} test.skipIf(attempt > 1)('lists', () => expect.unreachable());`,
  });
  expect(runs).toEqual([2, 2]);
  expect(stdout).not.toContain('Flaky');
  expect(lines.at(-1)).toBe('5 passed, 2 failed');
  expect(exitCode).toBe(1);
});

test('unit, crash, simulation and data-loss tests are not rerun, even beside a test that could be', async () => {
  const { exitCode, stdout, lines, runs } = await runGate({
    'test/unit/log/log.test.ts': failsOnce('appends'),
    'test/crash/kill-nine.test.ts': failsOnce('survives'),
    'test/simulation/sim.test.ts': failsOnce('seed 1'),
    'test/release/stored-data.test.ts': failsOnce('opens'),
    'test/compat/kafkajs-idempotence.test.ts': failsOnce('loses nothing'),
    'test/compat/clients/go.test.ts': failsOnce('creates a topic') + failsOnce('a group reads every record once'),
  });
  expect(runs).toEqual([1, 1, 1, 1, 1, 1]);
  expect(stdout).not.toContain('Flaky');
  expect(lines).toContain('  test/simulation/sim.test.ts > seed 1');
  expect(stdout).toMatch(/^ +\d+\.\d s {2}test\/simulation\/sim\.test\.ts$/m);
  expect(stdout.split('First error of each file:')[1]).toContain('expected 1 to be greater than 1');
  expect(lines.at(-1)).toBe('4 passed, 7 failed');
  expect(exitCode).toBe(1);
});

test('a rerun does not excuse an unhandled error', async () => {
  const { exitCode, lines } = await runGate({
    [TOOLS]: failsOnce('topics-life'),
    'test/unit/leak.test.ts': `test('leaks', async () => {
      Promise.reject(new Error('unhandled'));
      await new Promise((resolve) => setTimeout(resolve, 10));
    });`,
  });
  expect(lines.at(-1)).toBe('6 passed, 1 failed');
  expect(exitCode).toBe(1);
});

test('nothing is rerun when many files fail', async () => {
  const files = ['a', 'b', 'c', 'd'].map((name) => [`test/compat/tools/${name}.test.ts`, failsOnce('lists')]);
  const { lines, runs } = await runGate(Object.fromEntries(files));
  expect(runs).toEqual([1, 1, 1, 1]);
  expect(lines.at(-1)).toBe('4 passed, 4 failed');
});

test('a command that runs no tests is a failure', async () => {
  const { exitCode, lines } = await runGate({});
  expect(lines.at(-1)).toBe('4 passed, 1 failed');
  expect(exitCode).toBe(1);
});

test.each([
  [TOOLS, 'Official tools beside Apache Kafka > verifiable-consumer'],
  [TOOLS, 'Official tools beside Apache Kafka > running brokers > console-lines'],
  ['test/compat/clients/kcat.test.ts', 'kcat > an idempotent producer'],
  ['test/compat/java/handover.test.ts', 'a data directory changes hands'],
  ['test/compat/java/mixed-cluster.test.ts', 'clusters with Apache Kafka'],
  ['test/compat/java/streams.test.ts', 'Kafka Streams'],
])('%s is not rerun for "%s", which checks records', (file, name) => {
  expect(mayRerun(file, name)).toBe(false);
});
