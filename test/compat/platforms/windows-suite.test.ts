// Runs the test commands of the workflow's Windows job under Wine. OTTLA_TEST_WINE_FILES narrows them to some files or folders,
// separated by spaces. `tail /tmp/ottla-wine-*/*.log` shows the progress of a run.
// It uses the host's build, so it does not cover that job's `npm ci`. Only suites.test.ts is left out, because listing the gate's tests
// takes minutes under Wine. A test that is skipped there names what it needs, such as `sh` or /proc.
import { cpSync, existsSync, mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { repositoryPath, runOrThrow } from '../../support/processes.ts';
import { cached, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { startWindows, type Windows } from './windows-node.ts';
import { prepareWine } from './wine.ts';

/** This file checks only the gate's lists of tests. Under Wine, listing them takes minutes, which is close to its time limits. */
const LEFT_OUT = 'test/integration/suites.test.ts';
const MANIFESTS = ['package.json', 'package-lock.json'];
const read = (path: string): string => readFileSync(join(repositoryPath, path), 'utf8');
const { steps } = parse(read('.github/workflows/test.yml')).jobs.test;
const commands: string[] = steps.flatMap(({ run = '' }) => /\bnpm (?:test|run)\b.*/.exec(run) ?? []);
const toolchain = await prepareWine();

function windowsModules(): Promise<string> {
  return cached('windows-modules', [read('package-lock.json')], async (cwd) => {
    for (const name of MANIFESTS) cpSync(join(repositoryPath, name), join(cwd, name));
    const flags = ['--os=win32', '--cpu=x64', '--ignore-scripts', '--no-bin-links', '--no-audit', '--no-fund'];
    await runOrThrow('npm', ['ci', ...flags], { cwd, timeoutMs: 600_000 });
  });
}

/** Leaves what `npm ci` would, including uncommitted files, but with the host's build. */
async function copyCheckout(target: string): Promise<void> {
  const listing = await runOrThrow('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard']);
  const paths = listing.split('\0').filter((path) => path !== '' && existsSync(join(repositoryPath, path)));
  for (const path of [...paths, 'dist']) cpSync(join(repositoryPath, path), join(target, path), { recursive: true });
  cpSync(join(await windowsModules(), 'node_modules'), join(target, 'node_modules'), { recursive: true });
  mkdirSync(join(target, 'node_modules/.bin'));
  writeFileSync(join(target, 'node_modules/.bin/vitest.cmd'), '@node "%~dp0..\\vitest\\vitest.mjs" %*\r\n');
  // The copies have new times, which would make the build look stale.
  utimesSync(join(target, 'dist/.built'), new Date(), new Date());
}

/** Returns the number of tests that passed, and the names of those that failed. */
async function runCommand(windows: Windows, checkout: string, command: string) {
  const files = process.env['OTTLA_TEST_WINE_FILES'] ?? '';
  const summaryName = `${command.replace(/\W/g, '-')}.json`;
  // The chosen files may all belong to the other command.
  const running = windows.cmd(`${command} -- ${files} --passWithNoTests --exclude ${LEFT_OUT}`, checkout, {
    NODE_OPTIONS: '',
    NO_COLOR: '1',
    OTTLA_TEST_SUMMARY: `C:\\${summaryName}`,
  });
  const exitCode = await running.exited;
  console.log(running.output());

  const summaryPath = join(windows.drive, summaryName);
  if (!existsSync(summaryPath)) return { passed: 0, failures: [`${command} ended without results`] };
  const summary = JSON.parse(readFileSync(summaryPath, 'utf8'));
  const failures: string[] = summary.files.flatMap(({ file, brokenSuites, failedTests }) =>
    [...brokenSuites, ...failedTests].map((name) => (name === '' ? file : `${file} > ${name}`)),
  );
  const isExplained = failures.length > 0 || (exitCode === 0 && summary.failed === 0);
  return { passed: summary.passed, failures: isExplained ? failures : [`${command} failed outside its tests`] };
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle("the workflow's Windows job", toolchain), () => {
  test('passes under Wine', { timeout: 3_600_000 }, async () => {
    const windows = await startWindows(toolsOf(toolchain));
    onTestFinished(windows.stop);
    const checkout = join(windows.drive, 'ottla');
    await copyCheckout(checkout);

    const results = [];
    for (const command of commands) results.push(await runCommand(windows, checkout, command));

    // The gate repeats only the beginning of an error, so the message has the names and no output.
    const failures = results.flatMap((result) => result.failures);
    if (failures.length > 0) expect.fail(`These failed under Wine:\n${failures.join('\n')}`);
    expect(
      results.some(({ passed }) => passed > 0),
      'No test ran.',
    ).toBe(true);
  });
});
