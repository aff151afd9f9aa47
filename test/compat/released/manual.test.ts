/** Runs the examples of each release's manual on the current build. An example that several releases share runs once. */
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { cliOf } from '../../release/cli-process.ts';
import { repositoryPath, temporaryFolder } from '../../support/processes.ts';
import { prepareNamespaces, suiteTitle } from '../../support/toolchain.ts';
import { checkOut, newestFirst } from './history.ts';
import { plainEnvironment, runOnLoopback, TIMEOUT_MS } from './loopback.ts';
import { expectOnlyDifferences } from './verdict.ts';
import { applyEdits } from './vitest-files.ts';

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
async function sessionsOf(root: string) {
  const path = join(root, 'test/compat/readme/readme.test.ts');
  if (!existsSync(path)) return [];
  const { stepsOf } = await import(join(root, 'test/support/page-steps.ts'));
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

const namespaces = await prepareNamespaces();
const seen = new Set<string>();
const isNew = (text: string): boolean => seen.size < seen.add(text).size;

for (const release of newestFirst) {
  const root = await checkOut(release);
  applyEdits(release, root);
  const pages = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /^(README|docs\/.*)\.md$/.test(path),
  );
  const programs = pages.sort().flatMap((page) =>
    programsOf(readFileSync(join(root, page), 'utf8')).map((code, index) => ({
      name: `${page}, program ${index + 1}`,
      code,
    })),
  );
  symlinkSync(join(repositoryPath, 'node_modules'), join(root, 'node_modules'));
  const sessions = await sessionsOf(root);

  describe.skipIf(namespaces.kind === 'missing')(suiteTitle(release, namespaces), { timeout: TIMEOUT_MS }, () => {
    test('has complete programs', () => expect(programs).not.toEqual([]));

    for (const { name, code } of programs.filter(({ code }) => isNew(code))) {
      test(name, async () => {
        const project = newProject();
        writeFileSync(join(project, 'example.test.js'), code);
        const runner = importsOf(code).some((name) => name.endsWith('vitest'))
          ? ['node_modules/vitest/vitest.mjs', 'run', '--testTimeout=120000', '--hookTimeout=120000']
          : [];
        const { exitCode, stdout, stderr } = await runOnLoopback(
          [process.execPath, ...runner, 'example.test.js'],
          project,
        );
        expectOnlyDifferences(release, name, exitCode === 0 ? [] : [{ test: name, error: stdout + stderr }]);
      });
    }

    for (const { page, steps } of sessions.filter(({ steps }) => isNew(JSON.stringify(steps)))) {
      test(`${page}, commands`, async () => {
        const project = newProject();
        const { Reader } = await import(join(root, 'test/compat/readme/reader.ts'));
        const env = { ...plainEnvironment, PATH: [project, process.env['PATH']].join(delimiter) };
        const failures = await new Reader({ directory: project, scratchPath: project, env }).follow(steps).then(
          () => [],
          (error) => [{ test: page, error: String(error) }],
        );
        expectOnlyDifferences(release, page, failures);
      });
    }
  });
}
