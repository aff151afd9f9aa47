// The test phase of .ci/run. It runs the core (`npm test` and most of `npm run test:compat`) and the chosen shards, reruns what
// test/support/gate/reruns.ts allows, and prints each file's time, the failures and `N passed, N failed`.
// --passed and --failed count the earlier steps of the gate, and --without-core leaves the core to another job.
//
// The unit of a rerun is the file, because the tests of a file share a broker and often do their work in `beforeAll`. A file is rerun
// only if every failure in it qualifies, and then all of its tests must pass.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { changedFiles } from './changed-files.js';
import { pathWithNode } from './node-release.js';
import { partsOf, partsOfChange } from './parts.js';

/** More failed files than this point to a real fault, and rerunning them would exceed the gate's time limit. */
const RERUNS_MAX = 3;

/**
 * Runs a part of the gate, or some of its files, and returns what test/support/gate/summary-reporter.ts wrote.
 * @param {import('./parts.js').Part} part
 * @param {string[]} files
 */
function runPart({ title, script, shard, node }, ...files) {
  const args = ['run', script, ...(files.length > 0 ? ['--', ...files] : [])];
  console.log(`\n== ${title}: OTTLA_SHARD=${shard} npm ${args.join(' ')}`);
  const folder = mkdtempSync(join(tmpdir(), 'ottla-summary-'));
  try {
    const path = join(folder, 'summary.json');
    const env = { ...process.env, OTTLA_SHARD: shard, OTTLA_TEST_SUMMARY: path };
    if (node !== undefined) env.PATH = pathWithNode(node);
    const { status } = spawnSync('npm', args, { stdio: 'inherit', env });
    if (!existsSync(path)) throw new Error(`npm run ${script} ended without a summary.`);
    const summary = JSON.parse(readFileSync(path, 'utf8'));
    // An exit code that the counted failures do not explain is one more failure, which no rerun can excuse.
    const isExplained = status === 0 || (status === 1 && summary.failed > 0);
    return isExplained ? summary : { ...summary, failed: summary.failed + 1 };
  } catch (error) {
    console.log(error.message);
    return { passed: 0, failed: 1, files: [] };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const failuresOf = ({ file, brokenSuites, failedTests }) =>
  [...brokenSuites, ...failedTests].map((name) => (name === '' ? file : `${file} > ${name}`));
const seconds = (ms) => `${(ms / 1000).toFixed(1).padStart(7)} s`;

function list(title, lines) {
  if (lines.length > 0) console.log(`\n${title}\n${lines.map((line) => `  ${line}`).join('\n')}`);
}

const options = { shard: { type: 'string', default: 'all' }, passed: { type: 'string' }, failed: { type: 'string' } };
const { values } = parseArgs({ options: { ...options, 'without-core': { type: 'boolean' } } });
let passed = Number(values.passed ?? 0);
let failed = Number(values.failed ?? 0);

/** @returns {ReturnType<typeof partsOfChange>} */
function chooseParts() {
  const shards = JSON.parse(readFileSync('test/support/gate/shards.json', 'utf8'));
  try {
    if (values.shard === 'changed') return partsOfChange(changedFiles('.', process.env.OTTLA_BASE), shards);
    return { parts: partsOf(values.shard, shards), leftOut: [] };
  } catch (error) {
    console.log(`${error.message}\n${passed} passed, ${failed + 1} failed`);
    process.exit(1);
  }
}

const { parts: chosen, leftOut } = chooseParts();
const parts = chosen.filter(({ shard }) => shard !== 'core' || !values['without-core']);
list(
  'Parts of this run:',
  parts.map(({ title }) => title),
);

const failedFiles = [];
const partTimes = [];
for (const part of parts) {
  const startMs = performance.now();
  const summary = runPart(part);
  passed += summary.passed;
  failed += summary.failed;
  failedFiles.push(...summary.files.filter((result) => result.failed > 0).map((result) => ({ ...result, part })));
  partTimes.push(`${seconds(performance.now() - startMs)}  ${part.title} (${summary.failed} failed)`);
  const slowestFirst = summary.files.toSorted((a, b) => b.durationMs - a.durationMs);
  list(
    'Time of each file:',
    slowestFirst.map(({ file, durationMs }) => `${seconds(durationMs)}  ${file}`),
  );
}

const candidates = failedFiles.filter((result) => result.mayRerun);
const flakyFiles = [];
if (candidates.length > RERUNS_MAX) {
  console.log(`\nNothing is rerun, because more than ${RERUNS_MAX} files would need it.`);
} else {
  for (const first of candidates) {
    const second = runPart(first.part, first.file);
    // A test that was skipped the second time has not passed.
    if (second.failed > 0 || second.passed < Math.max(1, first.passed + first.failedTests.length)) continue;
    passed += second.passed - first.passed;
    failed -= first.failed;
    flakyFiles.push(first);
  }
}

list('Time of each part:', partTimes);
list(
  'Left out for lack of time:',
  leftOut.map(({ title, shard }) => `${title}: OTTLA_SHARD=${shard} bash .ci/run`),
);
// CI may keep only the end of the output, so the errors are repeated there.
list(
  'First error of each file:',
  failedFiles.flatMap(({ file, firstError }) => [file, ...firstError.split('\n').map((line) => `  ${line}`)]),
);
list('Failed:', failedFiles.filter((result) => !flakyFiles.includes(result)).flatMap(failuresOf));
list('Flaky (failed once, then passed):', flakyFiles.flatMap(failuresOf));
console.log(`\n${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
