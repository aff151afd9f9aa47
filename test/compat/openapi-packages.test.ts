// Each language package's comparison with the OpenAPI description. Any change to the control API can break these tests, so the
// core of the gate runs them. The packages' other tests are in a shard.
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { builtMaven } from '../support/maven.ts';
import { builtPackages } from '../support/packages.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../support/processes.ts';
import { firstMissing, JAVA_REQUIREMENTS, suiteTitle } from '../support/toolchain.ts';

const timeoutMs = 900_000;
const what = await firstMissing([
  ...JAVA_REQUIREMENTS,
  { what: 'python3-venv', command: 'python3', args: ['-c', 'import venv, ensurepip'] },
  { what: 'go', command: 'go', args: ['version'] },
]);
const title = 'the OpenAPI description';

function copyOf(project: string): string {
  const { path, remove } = temporaryFolder('openapi');
  onTestFinished(remove);
  cpSync(join(repositoryPath, project), path, { recursive: true, filter: (file) => basename(file) !== 'target' });
  return path;
}

describe.skipIf(what !== null)(
  what === null ? title : suiteTitle(title, { kind: 'missing', what }),
  { timeout: timeoutMs },
  () => {
    test('matches the Python package', async () => {
      const cwd = copyOf('packages/python');
      const wheels = join(await builtPackages('python'), 'python');
      const wheel = join(wheels, readdirSync(wheels).find((name) => name.endsWith('.whl'))!);
      const options = { cwd, timeoutMs, env: { ...process.env, OTTLA_CACHE_DIR: join(cwd, 'cache'), NO_COLOR: '1' } };
      await runOrThrow('python3', ['-m', 'venv', 'venv'], options);
      const packages = [wheel, 'pytest-asyncio', '-c', 'tests/requirements.txt'];
      await runOrThrow(join(cwd, 'venv/bin/pip'), ['install', '--quiet', '--no-compile', ...packages], options);
      const printed = await runOrThrow(join(cwd, 'venv/bin/pytest'), ['tests/test_openapi.py'], options);
      expect(printed).toMatch(/= \d+ passed in /);
    });

    test('matches the Java package', async () => {
      const maven = await builtMaven();
      const printed = await maven(copyOf('packages/java/tests'), ['test', '-Dtest=OpenApiTest']);
      expect(printed).toMatch(/Tests run: [1-9]\d*, Failures: 0, Errors: 0, Skipped: 0$/m);
    });

    test('matches the Go module', async () => {
      const cwd = join(repositoryPath, 'packages/go/ottlatest');
      const names = readFileSync(join(cwd, 'openapi_test.go'), 'utf8').match(/(?<=^func )Test\w+/gm)!;
      const env = { ...process.env, OTTLA_BINARY: join(repositoryPath, 'dist/bundle/main.cjs') };
      const printed = await runOrThrow('go', ['test', '-v', '-count=1', '-run', names.join('|')], {
        cwd,
        env,
        timeoutMs,
      });
      for (const name of names) expect(printed).toContain(`--- PASS: ${name} `);
    });
  },
);
