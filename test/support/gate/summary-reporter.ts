// Ends a test run with one line, `N passed, N failed`, over everything that ran. A suite or file that breaks outside of its tests counts
// as a failure, and with CI=true so does a test that was skipped: there, everything has to run.
// If OTTLA_TEST_SUMMARY names a file, the counts and each file's result are written there as JSON for .ci/run-part.ts.

import { writeFileSync } from 'node:fs';
import type { Reporter, SerializedError, TestModule } from 'vitest/node';
import { mayRerun } from './reruns.ts';

const ci = process.env['CI'] === 'true';
const PROGRESS_LINES = 10;
const LARGER_SUITES = `These were the quick tests. docs/internals/testing.md describes the larger suites:
  npm run test:integration  whole brokers and processes, with only Node.js
  npm run test:compat       Apache Kafka, other clients, crashes and the simulation`;

export interface FileResult {
  readonly file: string;
  readonly passed: number;
  /** The number of failures, which with CI=true includes skipped tests. */
  readonly failed: number;
  readonly failedTests: readonly string[];
  /** Suites whose hooks failed; the file itself has an empty name. */
  readonly brokenSuites: readonly string[];
  readonly skippedTests: readonly string[];
  readonly mayRerun: boolean;
  /** The time of the file's imports, hooks and tests. */
  readonly durationMs: number;
  /** The beginning of the first error, or an empty string. */
  readonly firstError: string;
}

function resultOf(module: TestModule): FileResult {
  const file = module.relativeModuleId;
  const brokenSuites = [...module.children.allSuites()]
    .filter((suite) => suite.errors().length > 0)
    .map((suite) => suite.fullName);
  if (module.errors().length > 0) brokenSuites.unshift('');
  let passed = 0;
  const failedTests: string[] = [];
  const skippedTests: string[] = [];
  for (const test of module.children.allTests()) {
    const { state } = test.result();
    if (state === 'passed') passed++;
    else (state === 'failed' ? failedTests : skippedTests).push(test.fullName);
  }
  const failures = [...brokenSuites, ...failedTests];
  const [error] = [
    ...[module, ...module.children.allSuites()].flatMap((suite) => suite.errors()),
    ...[...module.children.allTests()].flatMap((test) => test.result().errors ?? []),
  ];
  const { collectDuration, duration } = module.diagnostic();
  return {
    file,
    durationMs: collectDuration + duration,
    firstError: [error?.message, error?.['diff']].join('\n').trim().slice(0, 3000).split('\n', 40).join('\n'),
    passed,
    failed: failures.length + (ci ? skippedTests.length : 0),
    failedTests,
    brokenSuites,
    skippedTests,
    mayRerun: failures.length > 0 && failures.every((name) => mayRerun(file, name)),
  };
}

export default class SummaryReporter implements Reporter {
  #fileCount = 0;
  #endedCount = 0;

  onTestRunStart(files: readonly unknown[]): void {
    this.#fileCount = files.length;
    this.#endedCount = 0;
  }

  onTestModuleEnd(): void {
    const endedCount = ++this.#endedCount;
    if (endedCount % Math.ceil(this.#fileCount / PROGRESS_LINES) === 0)
      console.log(`${endedCount} of ${this.#fileCount} files`);
  }

  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly SerializedError[]): void {
    const results = modules.map(resultOf);
    const passed = results.reduce((sum, result) => sum + result.passed, 0);
    const failed = results.reduce((sum, result) => sum + result.failed, unhandledErrors.length);
    const skipped = results.flatMap(({ file, skippedTests }) => skippedTests.map((name) => `${file} > ${name}`));
    if (skipped.length > 0) {
      console.log(`${skipped.length} tests were skipped${ci ? ', which counts as a failure here' : ''}:`);
      for (const name of skipped) console.log(`  ${name}`);
    }
    if (process.env['npm_lifecycle_event'] === 'test') console.log(LARGER_SUITES);
    const path = process.env['OTTLA_TEST_SUMMARY'];
    const strayErrors = unhandledErrors.map((error) =>
      [error['VITEST_TEST_PATH'], error.stack ?? error.message, error.cause?.message].filter(Boolean).join('\n'),
    );
    if (path !== undefined) writeFileSync(path, JSON.stringify({ passed, failed, files: results, strayErrors }));
    if (failed > 0) process.exitCode = 1;
    // The line must follow the output of the other reporters and of Vitest itself.
    process.once('exit', () => process.stdout.write(`${passed} passed, ${failed} failed\n`));
  }
}
