// The test phase of .ci/run. It runs `npm test` and `npm run test:compat`, reruns what test/support/gate/reruns.ts allows, lists the flaky
// tests and prints `N passed, N failed`. Its two arguments are the numbers of earlier steps that passed and failed.
//
// The unit of a rerun is the file, because the tests of a file share a broker and often do their work in `beforeAll`. A file is rerun
// only if every failure in it qualifies, and then all of its tests must pass.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** More failed files than this point to a real fault, and rerunning them would exceed the gate's time limit. */
const RERUNS_MAX = 3;

/** Runs an npm script and returns what test/support/gate/summary-reporter.ts wrote. */
function runScript(script, ...files) {
  const args = ['run', script, ...(files.length > 0 ? ['--', ...files] : [])];
  console.log(`\n== npm ${args.join(' ')}`);
  const folder = mkdtempSync(join(tmpdir(), 'ottla-summary-'));
  try {
    const path = join(folder, 'summary.json');
    const { status } = spawnSync('npm', args, { stdio: 'inherit', env: { ...process.env, OTTLA_TEST_SUMMARY: path } });
    if (!existsSync(path)) {
      console.log(`npm run ${script} ended without a summary`);
      return { passed: 0, failed: 1, failedFiles: [] };
    }
    const summary = JSON.parse(readFileSync(path, 'utf8'));
    // An exit code that no counted failure explains is a failure too.
    return status !== 0 && summary.failed === 0 ? { ...summary, failed: 1 } : summary;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const failuresOf = ({ file, brokenSuites, failedTests }) =>
  [...brokenSuites, ...failedTests].map((name) => (name === '' ? file : `${file} > ${name}`));

function list(title, names) {
  if (names.length > 0) console.log(`\n${title}\n${names.map((name) => `  ${name}`).join('\n')}`);
}

let passed = Number(process.argv[2] ?? 0);
let failed = Number(process.argv[3] ?? 0);
const failedFiles = [];
for (const script of ['test', 'test:compat']) {
  const summary = runScript(script);
  passed += summary.passed;
  failed += summary.failed;
  failedFiles.push(...summary.failedFiles.map((result) => ({ ...result, script })));
}

const candidates = failedFiles.filter((result) => result.mayRerun);
const flakyFiles = [];
if (candidates.length > RERUNS_MAX) {
  console.log(`\nNothing is rerun, because more than ${RERUNS_MAX} files would need it.`);
} else {
  for (const first of candidates) {
    const second = runScript(first.script, first.file);
    // A test that was skipped the second time has not passed.
    if (second.failed > 0 || second.passed < Math.max(1, first.passed + first.failedTests.length)) continue;
    passed += second.passed - first.passed;
    failed -= first.failed;
    flakyFiles.push(first);
  }
}

list('Failed:', failedFiles.filter((result) => !flakyFiles.includes(result)).flatMap(failuresOf));
list('Flaky (failed once, then passed):', flakyFiles.flatMap(failuresOf));
console.log(`\n${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
