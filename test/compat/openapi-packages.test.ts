// Each language package's comparison with the OpenAPI description. Any change to the control API can break these tests, so the
// core of the gate runs them. Building the packages takes minutes, so their sources run here with this checkout's broker. A shard
// runs these tests and the others on the built packages.
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { describe, expect, onTestFinished, test } from 'vitest';
import { repositoryPath, runOrThrow, temporaryFolder } from '../support/processes.ts';
import {
  cached,
  downloadJars,
  firstMissing,
  JAVA_REQUIREMENTS,
  preparePython,
  suiteTitle,
  toolsOf,
} from '../support/toolchain.ts';

const MAIN = 'dist/bundle/main.cjs';
const JUNIT = 'org.junit.platform:junit-platform-console-standalone:1.11.4';
const timeoutMs = 900_000;
const what = await firstMissing([
  ...JAVA_REQUIREMENTS,
  { what: 'python3-venv', command: 'python3', args: ['-c', 'import venv, ensurepip'] },
  { what: 'go', command: 'go', args: ['version'] },
]);
const title = 'the OpenAPI description';

/** Returns the options of a command that runs in a new folder, and starts brokers with this Node.js. */
function inNewFolder() {
  const { path, remove } = temporaryFolder('openapi');
  onTestFinished(remove);
  const env = { ...process.env, OTTLA_NODE: process.execPath, OTTLA_CACHE_DIR: join(path, 'cache'), NO_COLOR: '1' };
  return { cwd: path, env, timeoutMs };
}

/** Writes the resources that PackedFolder.java reads, with one file that runs this checkout's broker. */
function packBroker(classes: string): void {
  const packed = join(classes, 'dev/ottla/packed');
  const script = Buffer.from(`require(${JSON.stringify(join(repositoryPath, MAIN))});`);
  mkdirSync(dirname(join(packed, 'ottla', MAIN)), { recursive: true });
  writeFileSync(join(packed, 'ottla', MAIN), script);
  writeFileSync(join(packed, 'ottla.index'), `checkout\n${crc32(script)} ${script.length} - ${MAIN}`);
}

describe.skipIf(what !== null)(
  what === null ? title : suiteTitle(title, { kind: 'missing', what }),
  { timeout: timeoutMs },
  () => {
    test('matches the Python package', async () => {
      const project = join(repositoryPath, 'packages/python');
      const { python } = toolsOf(await preparePython(join(project, 'tests/requirements.txt')));
      const options = inNewFolder();
      for (const path of ['src', 'pyproject.toml', 'tests/test_openapi.py'])
        cpSync(join(project, path), join(options.cwd, path), { recursive: true });
      symlinkSync(repositoryPath, join(options.cwd, 'src/ottla/_runtime'));
      const args = ['-m', 'pytest', '-p', 'ottla.pytest_plugin', 'tests/test_openapi.py'];
      const printed = await runOrThrow(python, args, { ...options, env: { ...options.env, PYTHONPATH: 'src' } });
      expect(printed).toMatch(/= \d+ passed in /);
    });

    test('matches the Java package', async () => {
      const jars = await cached('junit-console', [JUNIT], async (path) => {
        const goal = ['dependency:copy', `-Dartifact=${JUNIT}`, `-DoutputDirectory=${path}`];
        await runOrThrow('mvn', ['-q', '-B', ...goal], { cwd: path, timeoutMs });
      });
      const junit = join(jars, readdirSync(jars).find((name) => name.endsWith('.jar'))!);
      const sources = join(repositoryPath, 'packages/java/ottla/src/main/java');
      const source = join(repositoryPath, 'packages/java/tests/src/test/java/dev/ottla/OpenApiTest.java');
      const options = inNewFolder();
      const libraries = await downloadJars('ottla-libraries', 'pom.xml', join(repositoryPath, 'packages/java/ottla'));
      const paths = ['-d', 'classes', '-cp', `${junit}:${libraries}`, '-sourcepath', sources];
      await runOrThrow('javac', ['-J-XX:TieredStopAtLevel=1', '-encoding', 'UTF-8', ...paths, source], options);
      packBroker(join(options.cwd, 'classes'));
      const args = ['execute', '--class-path=classes', '--select-class=dev.ottla.OpenApiTest'];
      const printed = await runOrThrow('java', ['-XX:TieredStopAtLevel=1', '-jar', junit, ...args], options);
      expect(printed).toMatch(/ ([1-9]\d*) tests found .* \1 tests successful /s);
    });

    test('matches the Go module', async () => {
      const cwd = join(repositoryPath, 'packages/go/ottlatest');
      const names = readFileSync(join(cwd, 'openapi_test.go'), 'utf8').match(/(?<=^func )Test\w+/gm)!;
      const env = { ...process.env, OTTLA_BINARY: join(repositoryPath, MAIN) };
      const printed = await runOrThrow('go', ['test', '-v', '-count=1', '-run', names.join('|')], {
        cwd,
        env,
        timeoutMs,
      });
      for (const name of names) expect(printed).toContain(`--- PASS: ${name} `);
    });
  },
);
