// The test phase of the gate (.ci/tests.ts), run with the real Vitest and reporter on a small project whose tests fail on purpose.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { mayRerun } from '../support/gate/reruns.ts';
import { repositoryPath, run, temporaryFolder } from '../support/processes.ts';

const TOOLS = 'test/compat/tools/tools.test.ts';
const shard = (name: string) => ({ name, seconds: 10, cpuSeconds: 1 });
const PASSING = "test('passes', () => {});";
const failsOnce = (name: string) => `test('${name}', () => expect(attempt).toBeGreaterThan(1));`;

/** Creates a project with these test files. Each can read its number of runs so far as `attempt`. */
function project(files: Record<string, string>, shards: object[] = []) {
  const folder = temporaryFolder('gate');
  onTestFinished(() => folder.remove());
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(folder.path, path)), { recursive: true });
    writeFileSync(join(folder.path, path), text);
  };
  write('empty.json', '{}');
  const scripts = {
    test: 'vitest run --project quick',
    'test:integration': 'cp empty.json "$OTTLA_TEST_SUMMARY"',
    'test:compat': 'vitest run --project compat',
  };
  write('package.json', JSON.stringify({ type: 'module', scripts }));
  write('test/support/gate/shards.json', JSON.stringify(shards));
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
  const node = async (...args: string[]) => {
    const env = { ...process.env, CI: 'true' };
    const { exitCode, stdout } = await run(process.execPath, args, { cwd: folder.path, env });
    return { exitCode, stdout, lines: stdout.split('\n').filter(Boolean) };
  };
  return { path: folder.path, write, node };
}

const script = (name: string) => join(repositoryPath, '.ci', name);

/** Runs the gate on these files, after three steps that passed. */
async function runGate(files: Record<string, string>, ...flags: string[]) {
  const { path, node } = project(files, flags.length > 0 ? [shard('tools')] : []);
  const result = await node(script('tests.ts'), '--passed', '3', ...flags);
  return { ...result, runs: Object.keys(files).map((file) => readFileSync(join(path, `${file}.runs`)).length) };
}

/** A repository with the shards `a` and `b`, whose parts only report one test. The files in .cache/ make a part fail or skip. */
function fakeRepository() {
  const { path, write, node } = project({}, [shard('a'), shard('b')]);
  const scripts = { test: 'node part.cjs', 'test:integration': 'node part.cjs', 'test:compat': 'node part.cjs' };
  write('package.json', JSON.stringify({ scripts }));
  write(
    'part.cjs',
    `const { existsSync, writeFileSync } = require('node:fs');
    const { OTTLA_SHARD: name, OTTLA_TEST_SUMMARY: summary } = process.env;
    const has = (file) => existsSync('.cache/' + file + '-' + name);
    const failed = has('fail') ? 1 : 0;
    const files = [{ file: name, durationMs: 1, failed: 0, skippedTests: has('skip') ? ['test'] : [] }];
    if (has('edit')) writeFileSync('edited', '');
    console.log('start of ' + name);
    writeFileSync(summary, JSON.stringify({ passed: 1 - failed, failed, files }));
    setTimeout(() => console.log('end of ' + name), 50);`,
  );
  write('.gitignore', '.cache/');
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  const git = (...args: string[]) => execFileSync('git', [...identity, ...args], { cwd: path, stdio: 'pipe' });
  const commit = () => [git('add', '.'), git('commit', '-m', 'commit')];
  git('init');
  commit();
  const gate = async (...flags: string[]) => {
    const result = await node(script('tests.ts'), ...flags);
    return {
      ...result,
      ran: [...result.stdout.matchAll(/^start of (\w+)\nend of \1$/gm)].map(([, name]) => name).sort(),
    };
  };
  const hasCompletePass = async () => (await node(script('status.ts'))).exitCode === 0;
  return { path, write, commit, gate, hasCompletePass };
}

test('a resumed run repeats only what has not passed on the same files, whether or not they are committed', async () => {
  const { path, write, commit, gate, hasCompletePass } = fakeRepository();
  write('new-file', '');
  await gate('--shard', 'core');
  write('.cache/fail-a', '');
  write('.cache/skip-b', '');
  const first = await gate('--resume');
  expect([first.ran, first.lines.at(-1), first.exitCode]).toEqual([['a', 'b'], '4 passed, 1 failed', 1]);
  expect(first.stdout).toMatch(/^core-compat +passed +\d+ s +\d+ s\na +failed .*\nb +incomplete /m);
  expect(await hasCompletePass()).toBe(false);

  for (const name of ['fail-a', 'skip-b']) rmSync(join(path, '.cache', name));
  const second = await gate('--resume');
  expect([second.ran, second.lines.at(-1)]).toEqual([['a', 'b'], '5 passed, 0 failed']);
  commit();
  expect(await hasCompletePass()).toBe(true);
  write('new-file', 'edited');
  expect(await hasCompletePass()).toBe(false);
});

test('a result is not saved if a file changes during the run', async () => {
  const { path, write, gate } = fakeRepository();
  write('.cache/edit-a', '');
  expect((await gate('--shard', 'a', '--without-core')).stdout).toContain('This result is not saved');
  expect(existsSync(join(path, '.cache/test-results'))).toBe(false);
});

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
  const { exitCode, stdout, lines } = await runGate({
    [TOOLS]: failsOnce('topics-life'),
    'test/unit/leak.test.ts': `test('leaks', async () => {
      Promise.reject(new Error('unhandled'));
      await new Promise((resolve) => setTimeout(resolve, 10));
    });`,
  });
  expect(stdout.split('Errors outside any test:')[1]).toMatch(/leak\.test\.ts\s+Error: unhandled/);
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
