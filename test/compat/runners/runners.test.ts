// Installs the packed tarball in copies of the Node.js examples, and runs them and the files in cases/ with their runners.
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { useOwnBuild } from '../../../.ci/own-build.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { expectSameReport } from '../../support/same-report.ts';
import { checkOutLastRelease } from '../released/history.ts';

const TIMEOUT_MS = 300_000;
const INSTALL = 'npm install --ignore-scripts --prefer-offline --no-audit --no-fund';
const inherited = Object.entries(process.env).filter(
  ([name]) => !/^(npm_config_local_prefix$|VITEST|OTTLA_|KAFKA_)/.test(name),
);
const released = await checkOutLastRelease();
let folder: ReturnType<typeof temporaryFolder>;

const pathOf = (runner: string) => join(folder.path, 'examples', `${runner}-kafkajs`);
const runIn = (runner: string, command: string) =>
  runOrThrow('sh', ['-c', `exec 2>&1; ${command}`], {
    cwd: pathOf(runner),
    env: { ...Object.fromEntries(inherited), NO_COLOR: '1', TMPDIR: join(folder.path, 'tmp') },
  });

beforeAll(async () => {
  folder = temporaryFolder('runners');
  mkdirSync(join(folder.path, 'tmp'));
  await runOrThrow('npm', ['pack', '--ignore-scripts', '--pack-destination', folder.path]);
  for (const runner of ['vitest', 'jest']) {
    const filter = (source: string) => !['node_modules', 'package-lock.json'].includes(basename(source));
    cpSync(join(repositoryPath, 'examples', `${runner}-kafkajs`), pathOf(runner), { recursive: true, filter });
    useOwnBuild(pathOf(runner));
    // Only the copies are named like tests, because some of them must fail.
    for (const name of readdirSync(join(import.meta.dirname, 'cases'))) {
      cpSync(join(import.meta.dirname, 'cases', name), join(pathOf(runner), 'cases', name.replace('.case.', '.spec.')));
    }
    await runIn(runner, INSTALL);
  }
  for (const major of [3, 4]) {
    cpSync(pathOf('vitest'), pathOf(`vitest-${major}`), { recursive: true, verbatimSymlinks: true });
    await runIn(`vitest-${major}`, `${INSTALL} vitest@${major}`);
  }
}, TIMEOUT_MS);
afterAll(() => folder.remove());

describe('the fixtures in the packed package', { timeout: TIMEOUT_MS }, () => {
  test.each([
    ['vitest', 'jest', /Tests +3 passed \(3\)/],
    ['jest', 'vitest', /Tests: +2 passed, 2 total/],
  ])('the example for %s passes without %s', async (runner, other, summary) => {
    expect(await runIn(runner, `npm test -- ${runner === 'jest' ? 'publisher' : 'billing'}.test`)).toMatch(summary);
    expect(readdirSync(join(pathOf(runner), 'node_modules'))).not.toContain(other);
  });

  test("the last release's example for Vitest passes", async () => {
    cpSync(join(released, 'examples/vitest-kafkajs'), pathOf('released'), { recursive: true });
    expect(await runIn('released', `${INSTALL} && npm test`)).toMatch(/Tests +3 passed \(3\)/);
  });

  test('a signed token logs in under Jest without flags, which cannot load an ES module', async () => {
    expect(await runIn('jest', 'npm test -- signed-token.spec --testTimeout=60000')).toMatch(
      /Tests: +1 passed, 1 total/,
    );
  });

  test('the application and the test share a broker on Vitest 3', async () => {
    expect(await runIn('vitest-3', 'npx vitest run shared.spec --testTimeout=60000')).toMatch(/Tests +1 passed \(1\)/);
  });

  const vitest = 'node_modules/vitest/vitest.mjs run vitest.spec --reporter=default --reporter=json';
  const jest = '--experimental-vm-modules node_modules/jest/bin/jest.js cases/jest --json --testTimeout=60000';
  test.each([
    ['vitest', '--pool=forks', 15],
    ['vitest', '--pool=threads --no-isolate', 15],
    ['vitest', '--pool=vmThreads', 15],
    ['vitest-4', '--pool=forks', 15],
    ['jest', '--detectOpenHandles --injectGlobals=false', 12],
  ])('%s %s resets, recovers, reports and cleans up', async (runner, flags, passed) => {
    const file = join(pathOf(runner), 'results.json');
    rmSync(file, { force: true });
    const output = await runIn(
      runner,
      `node ${runner === 'jest' ? jest : vitest} ${flags} --outputFile=results.json; test $? = 1`,
    );
    const { testResults, numPassedTests } = JSON.parse(readFileSync(file, 'utf8'));
    const failures = testResults
      .flatMap(({ assertionResults }) => assertionResults)
      .filter(({ status }) => status !== 'passed')
      .map(({ title, failureMessages }) => [title, failureMessages.join('\n')]);
    const report =
      /wanted.*Ottla's report:\s+Written since this test began: .*NOT_ENOUGH_REPLICAS[^\n]*was never hit.*topic-created: [^\n]*evidence/s;
    expect(failures, output).toEqual([
      ['fails with a report', expect.stringMatching(report)],
      ['fails with its own events', expect.stringMatching(/Events:\s+\S+ topic-created: .* topic own /)],
      ['is refused', expect.stringContaining('{ reset: false }')],
    ]);
    expect(numPassedTests, output).toBe(passed);
    expect(output).toMatch(report);
    expect(output).toMatch(/Problem: Group "crm"/);
    expect(output).not.toMatch(/open handle|Unhandled|failed to run|Failed Suites/);
    expect(readdirSync(join(folder.path, 'tmp')).filter((name) => name.startsWith('ottla'))).toEqual([]);
  });

  test.each([
    [
      'vitest',
      'report.spec.mjs',
      `import { kafkaTest } from 'ottla/vitest';
      import fail from './cases/report.cjs';
      kafkaTest({ topics: ['orders', 'payments'] })('fails', ({ kafka }) => fail(kafka), 60_000);`,
    ],
    [
      'jest',
      'report.spec.js',
      `const kafka = require('ottla/jest').useKafka({ topics: ['orders', 'payments'] });
      test('fails', () => require('./cases/report.cjs')(kafka), 60_000);`,
    ],
  ])('%s prints the same report as the other frameworks', async (runner, name, code) => {
    writeFileSync(join(pathOf(runner), name), code);
    expectSameReport(await runIn(runner, `! npm test -- ${name}`));
  });

  test('the types tell a broker from a cluster, and fit kafkajs', async () => {
    const compiler = join(repositoryPath, 'node_modules/typescript/bin/tsc');
    await runIn(
      'vitest',
      `node "${compiler}" --ignoreConfig --module node16 --strict --skipLibCheck --noEmit cases/types.mts`,
    );
  });
});
