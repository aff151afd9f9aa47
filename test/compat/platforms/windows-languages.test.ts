// Starts a broker from Python, Java and Go under Wine. Python and the JDK are conda-forge's builds, and Go cross-compiles.
import { cpSync, globSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { buildArchives } from '../../../scripts/packaging/archives.ts';
import { buildJava } from '../../../scripts/packaging/java.ts';
import { builtPackages } from '../../support/packages.ts';
import { repositoryPath, runOrThrow } from '../../support/processes.ts';
import { cached, firstMissing, JAVA_REQUIREMENTS, MICROMAMBA, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { pageText } from '../readme/clone.ts';
import { outputOf } from './smoke.ts';
import { startWindows, type Windows } from './windows-node.ts';
import { prepareWine } from './wine.ts';

const TIMEOUT_MS = 900_000;
const what = await firstMissing([
  ...JAVA_REQUIREMENTS,
  { what: 'go', command: 'go', args: ['version'] },
  { what: 'python3-venv', command: 'python3', args: ['-c', 'import venv, ensurepip'] },
  MICROMAMBA,
]);
const toolchain = what === null ? await prepareWine() : ({ kind: 'missing', what } as const);

const JAVA_PROGRAM = `
  import dev.ottla.*;
  public class Main {
    public static void main(String[] args) throws Exception {
      for (int round = 0; round < 2; round++) {
        try (Ottla kafka = Ottla.builder().dataDir(java.nio.file.Path.of("data")).start()) {
          kafka.produce("orders", NewRecord.of("hello"));
          System.out.println(kafka.records("orders").size());
        }
      }
    }
  }`;

/**
 * When a program starts a .cmd file, Wine ignores the list of handles to inherit. The child then has both ends of its
 * standard input, which therefore never closes. This program has only the one end to pass on.
 */
const GO_WRAPPER = `package main
import ("os"; "os/exec")
func main() {
  command := exec.Command(os.Getenv("INSTALLED"), os.Args[1:]...)
  command.Stdin, command.Stdout, command.Stderr = os.Stdin, os.Stdout, os.Stderr
  command.Run()
  os.Exit(command.ProcessState.ExitCode())
}`;

const firstBlock = (page: string, language: string): string =>
  new RegExp(`^\`{3}${language}\n(.*?)^\`{3}`, 'ms').exec(pageText(page))![1]!;

describe.skipIf(toolchain.kind === 'missing')(
  suiteTitle('the languages under Wine', toolchain),
  { timeout: TIMEOUT_MS },
  () => {
    let windows: Windows;
    let packaged: { runtime: string; nodeRuntimes: { 'win-x64': string } };

    /** Node.js is not on the PATH of its commands. */
    function project(name: string, variables = {}) {
      const cwd = join(windows.drive, 'my projects', name);
      mkdirSync(cwd, { recursive: true });
      return { cwd, run: (line: string) => outputOf(windows.cmd(line, cwd, { WINEPATH: '', ...variables })) };
    }

    async function install(spec: string, folder: string): Promise<void> {
      const cache = await cached('windows-conda', [spec], async (path) => {
        const args = ['create', '-qy', '-p', join(path, 'env'), '-c', 'conda-forge', '--platform', 'win-64', spec];
        await runOrThrow('micromamba', args, { timeoutMs: TIMEOUT_MS });
      });
      // The host's file system tells `lib` from `Lib`, and only the latter has files for Windows.
      cpSync(join(cache, 'env'), join(windows.drive, folder), {
        recursive: true,
        filter: (path) => path !== join(cache, 'env/lib'),
      });
    }

    beforeAll(async () => {
      windows = await startWindows(toolsOf(toolchain));
      const runtime = join(await builtPackages('runtime'), 'runtime/ottla');
      const node = join(windows.drive, 'node-runtime');
      for (const name of ['node.exe', 'LICENSE']) cpSync(join(windows.drive, 'node', name), join(node, name));
      packaged = { runtime, nodeRuntimes: { 'win-x64': node } };
    }, TIMEOUT_MS);
    afterAll(() => windows?.stop());

    test("pytest passes the manual's example, and the wheel has the command", async () => {
      // This and the JDK below are conda-forge's latest builds for Windows, which are older than the packages require.
      await install('python=3.14', 'python');
      // Without this module, Python does not query WMI, which does not return under Wine.
      rmSync(join(windows.drive, 'python/DLLs/_wmi.pyd'));
      const { cwd, run } = project('python', {
        PIP_CERT: windows.variables.npm_config_cafile,
        PIP_INDEX_URL: process.env['PIP_INDEX_URL'],
      });
      const wheels = join(await builtPackages('python'), 'python');
      cpSync(wheels, cwd, { recursive: true });
      writeFileSync(join(cwd, 'test_retry.py'), firstBlock('docs/start/python.md', 'python'));
      await run('C:\\python\\python -m venv venv');
      await run(
        `venv\\Scripts\\pip install --ignore-requires-python --no-compile ${readdirSync(wheels).find((name) => name.endsWith('.whl'))} pytest confluent-kafka`,
      );
      // Python 3.14 has no lazy imports, which change only when a module loads.
      for (const path of globSync(join(cwd, 'venv/Lib/site-packages/ottla/**/*.py')))
        writeFileSync(path, readFileSync(path, 'utf8').replace(/^lazy /gm, ''));
      expect(await run('venv\\Scripts\\pytest')).toContain('= 1 passed');
      expect(await run('venv\\Scripts\\ottla run --topic orders -- venv\\Scripts\\ottla topics')).toContain(
        'orders\t1\t1',
      );
    });

    test('Java unpacks a broker, which stops cleanly and keeps its records', async () => {
      await install('openjdk=24', 'jdk');
      vi.stubEnv('MAVEN_ARGS', '-Dmaven.compiler.release=24');
      const { cwd, run } = project('java');
      const out = join(cwd, 'maven');
      await buildJava({ ...packaged, out });
      const jars = readdirSync(out, { recursive: true, encoding: 'utf8' }).filter((name) =>
        /(?<!sources|javadoc)\.jar$/.test(name),
      );
      writeFileSync(join(cwd, 'Main.java'), JAVA_PROGRAM);
      const classPath = jars.map((name) => `maven/${name}`).join(';');
      // Wine lacks the call that reads a process's group affinity, and the JVM would warn of that between the lines.
      const java = 'C:\\jdk\\Library\\lib\\jvm\\bin\\java -XX:-PrintWarnings';
      expect(await run(`${java} -cp "${classPath}" Main.java`)).toMatch(/^1\r\n2\r\n/m);
      expect(readdirSync(join(cwd, 'data'))).toContain('.kafka_cleanshutdown');
    });

    test("Go installs the archive, and passes the manual's example", async () => {
      const { cwd, run } = project('go');
      buildArchives({ ...packaged, out: join(cwd, 'archives') });
      writeFileSync(join(cwd, 'orders_test.go'), firstBlock('docs/start/go.md', 'go'));
      const module = /^module (\S+)/m.exec(readFileSync(join(repositoryPath, 'packages/go/go.mod'), 'utf8'))![1];
      const required = `require ${module} v0.0.0\nreplace ${module} => ${JSON.stringify(join(repositoryPath, 'packages/go'))}`;
      writeFileSync(join(cwd, 'go.mod'), `module shop\ngo 1.27\n${required}\n`);
      const options = { cwd, env: { ...process.env, GOOS: 'windows', GOARCH: 'amd64' }, timeoutMs: TIMEOUT_MS };
      await runOrThrow('go', ['build', '-o', 'setup-ottla.exe', `${module}/cmd/install`], options);
      await runOrThrow('go', ['test', '-c', '-o', 'shop.exe'], options);
      writeFileSync(join(cwd, 'wrapper.go'), GO_WRAPPER);
      await runOrThrow('go', ['build', 'wrapper.go'], options);
      const INSTALLED = /^Installed (.*\.cmd)/m.exec(await run('setup-ottla archives'))![1];
      const tests = project('go', { INSTALLED, OTTLA_BINARY: 'C:\\my projects\\go\\wrapper.exe' });
      expect(await tests.run('shop -test.v')).toContain('--- PASS: TestOrders');
    });
  },
);
