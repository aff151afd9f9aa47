/** Runs the examples of the last release's manual on the current build. The tests of the language packages run the other languages. */
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { cliOf } from '../../release/cli-process.ts';
import { LAST_RELEASE } from '../../support/last-release.ts';
import { plainEnvironment, runOnLoopback, TIMEOUT_MS } from '../../support/loopback.ts';
import { type Step, stepsOf } from '../../support/page-steps.ts';
import { repositoryPath, temporaryFolder } from '../../support/processes.ts';
import { prepareNamespaces, suiteTitle } from '../../support/toolchain.ts';
import { followOpening, openingsOf } from '../readme/openings.ts';
import { Reader } from '../readme/reader.ts';
import { checkOutLastRelease } from './history.ts';

/** These programs show what a failure prints. */
const FAILURES: Record<string, RegExp> = {
  'docs/start/test-frameworks.md, program 2': /for 1 record in topic "orders", but found none.*ordres/s,
};
const LIBRARIES = ['kafkajs', 'vitest'];
const importsOf = (code: string): string[] =>
  [...code.matchAll(/(?:from |require\()'(.*?)'/g)].map(([, name]) => name!);

/** A complete program starts its own broker, and needs no other package than LIBRARIES. */
function programsOf(page: string): string[] {
  const isInstalled = (name: string): boolean => /^node:|^ottla(\/vitest)?$/.test(name) || LIBRARIES.includes(name);
  return [...page.matchAll(/^```[jt]s\n(.*?)^```$/gms)]
    .map(([, code]) => code!)
    .filter(
      (code) => /from 'ottla\/vitest'|from 'ottla'.*Broker\.start/s.test(code) && importsOf(code).every(isInstalled),
    )
    .filter((code) => !code.includes('node:child_process'));
}

/** Returns the commands of the pages that the release's own test followed, up to the first that needs another tool. */
function sessionsOf(root: string) {
  const path = join(root, 'test/compat/readme/readme.test.ts');
  const calls = readFileSync(path, 'utf8').matchAll(/follow\('(.*?)', (?:'ottla'|[A-Z]+_FOLDER)(?:, '(.*?)')?\)/g);
  return [...calls].flatMap(([, page, endHeading]) => {
    const steps = stepsOf(readFileSync(join(root, page), 'utf8').split(endHeading)[0]!).filter(
      ({ text }) => !/^(npm (ci|test|install --save-dev ottla)|mkdir my-app .*)$/.test(text),
    );
    const end = steps.findIndex(({ kind, text }) => kind === 'command' && /^(npm (?!start)|kafka-|kcat )/.test(text));
    if (end >= 0) steps.length = end;
    return steps.some(({ text }) => /^npx ottla /.test(text)) ? [{ page, steps }] : [];
  });
}

function newProject(): string {
  const { path, remove } = temporaryFolder('released-manual');
  onTestFinished(remove);
  mkdirSync(join(path, 'node_modules'));
  symlinkSync(repositoryPath, join(path, 'node_modules/ottla'));
  for (const name of LIBRARIES)
    symlinkSync(join(repositoryPath, 'node_modules', name), join(path, 'node_modules', name));
  const start = `exec node "${cliOf(repositoryPath)}"`;
  writeFileSync(join(path, 'package.json'), JSON.stringify({ type: 'module', scripts: { start } }));
  // Ottla suggests `npx ottla` only if it was started through this link, as npx does.
  const link = join(path, 'node_modules/.bin/ottla');
  mkdirSync(join(path, 'node_modules/.bin'));
  symlinkSync(cliOf(repositoryPath), link);
  writeFileSync(join(path, 'npx'), `#!/bin/sh\n[ "$1" = ottla ] && shift && exec node "${link}" "$@"\n`, {
    mode: 0o755,
  });
  return path;
}

/** The wording of output may change, so a command that today's page also shows must print what that page shows. */
function withCurrentOutput(steps: readonly Step[], current: readonly Step[]): Step[] {
  const unused = current.filter((step) => step.kind === 'command');
  return steps.map((step) => {
    const index = step.kind === 'command' ? unused.findIndex(({ text }) => text === step.text) : -1;
    return index < 0 ? step : unused.splice(index, 1)[0]!;
  });
}

const namespaces = await prepareNamespaces();
const root = await checkOutLastRelease();
const pages = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((path) =>
  /^(README|docs\/.*)\.md$/.test(path),
);
const programs = pages
  .sort()
  .flatMap((page) =>
    programsOf(readFileSync(join(root, page), 'utf8')).map((code, index) => [`${page}, program ${index + 1}`, code]),
  );
const sessions = sessionsOf(root);

describe.skipIf(namespaces.kind === 'missing')(suiteTitle(LAST_RELEASE, namespaces), { timeout: TIMEOUT_MS }, () => {
  test('has programs and commands', () => expect(Math.min(programs.length, sessions.length)).toBeGreaterThan(0));

  test.each(programs)('%s', async (name, code) => {
    const project = newProject();
    writeFileSync(join(project, 'example.test.js'), code);
    const runner = importsOf(code).some((name) => name.endsWith('vitest'))
      ? ['node_modules/vitest/vitest.mjs', 'run', '--testTimeout=120000', '--hookTimeout=120000']
      : [];
    const { exitCode, stdout, stderr } = await runOnLoopback([process.execPath, ...runner, 'example.test.js'], project);
    if (name in FAILURES) expect(stdout + stderr).toMatch(FAILURES[name]!);
    else expect(exitCode, stdout + stderr).toBe(0);
  });

  test.each(sessions)('$page, commands', async ({ steps }) => {
    const project = newProject();
    const env = { ...plainEnvironment, PATH: [project, process.env['PATH']].join(delimiter) };
    await new Reader({ directory: project, scratchPath: project, env }).follow(steps);
  });

  // openings.test.ts runs the pages whose steps have not changed.
  const currentOpenings = openingsOf(repositoryPath);
  for (const [page, released] of openingsOf(root)) {
    const current = currentOpenings.get(page) ?? [];
    const steps = withCurrentOutput(released, current);
    if (!isDeepStrictEqual(steps, current)) test(`the examples of ${page}`, () => followOpening(page, steps));
  }
});
