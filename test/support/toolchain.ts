// Official clients and tools in other languages. Each is fetched once with its package manager (mvn, pip, go) and kept in .cache/ under a
// name derived from its inputs. If a language is not installed, the result is `missing`, with a name that the skipped suite shows. With
// CI=true a skip counts as a failure (summary-reporter.ts).

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cachePath, repositoryPath, run, runOrThrow } from './processes.ts';

export type Toolchain<Ready> = { readonly kind: 'ready'; readonly tools: Ready } | Missing;
export interface Missing {
  readonly kind: 'missing';
  /** What a developer would have to install, in a few words. */
  readonly what: string;
}

const ci = process.env['CI'] === 'true';

/** The title of a suite, with the reason when it will be skipped. */
export function suiteTitle(title: string, toolchain: Toolchain<unknown>): string {
  return toolchain.kind === 'ready' ? title : `${title} (skipped: ${toolchain.what} missing)`;
}

/** Call this only in a suite that is not skipped. */
export function toolsOf<Ready>(toolchain: Toolchain<Ready>): Ready {
  if (toolchain.kind === 'missing') throw new Error(`${toolchain.what} missing`);
  return toolchain.tools;
}

async function succeeds(command: string, args: readonly string[]): Promise<boolean> {
  return (await run(command, args)).exitCode === 0;
}

/** Returns the first requirement whose command does not run. With CI=true, missing ones are installed first. */
export async function firstMissing(
  requirements: readonly { what: string; command: string; args: readonly string[] }[],
): Promise<string | null> {
  if (process.env['OTTLA_TEST_NODE_ONLY'] === '1' && process.env['OTTLA_COMPAT_SELFTEST'] === undefined) {
    throw new Error(
      `This test needs ${requirements[0]?.what}, but npm test may need only Node.js. So may test:integration. Move its file to test/compat/.`,
    );
  }
  for (const { what, command, args } of requirements) {
    if (await succeeds(command, args)) continue;
    if (ci)
      await run(process.execPath, [join(repositoryPath, 'scripts', 'ci-install.ts'), what], { timeoutMs: 300_000 });
    if (!(await succeeds(command, args))) return what;
  }
  return null;
}

/** Runs `action` while no other test file holds this lock. A dead lock holder is detected by its process id. */
export async function withLock(lockPath: string, action: () => Promise<void>): Promise<void> {
  for (;;) {
    try {
      writeFileSync(lockPath, String(process.pid), { flag: 'wx' });
      break;
    } catch {
      if (!isHeld(lockPath)) rmSync(lockPath, { force: true });
      await sleep(100);
    }
  }
  try {
    await action();
  } finally {
    rmSync(lockPath, { force: true });
  }
}

/**
 * Returns a cache folder, and calls `fill` if it does not exist yet. Test files run concurrently, so the first one fills it while the
 * others wait.
 */
export async function cached(
  name: string,
  inputs: readonly string[],
  fill: (path: string) => Promise<void>,
): Promise<string> {
  const hash = createHash('sha256');
  for (const input of inputs) hash.update(input).update('\0');
  const path = join(cachePath, `${name}-${hash.digest('hex').slice(0, 12)}`);
  const stampPath = join(path, '.complete');
  if (existsSync(stampPath)) return path;
  mkdirSync(cachePath, { recursive: true });
  await withLock(`${path}.lock`, async () => {
    if (existsSync(stampPath)) return;
    rmSync(path, { recursive: true, force: true });
    mkdirSync(path, { recursive: true });
    await fill(path);
    writeFileSync(stampPath, '');
  });
  return path;
}

function isHeld(lockPath: string): boolean {
  try {
    const holder = Number(readFileSync(lockPath, 'utf8'));
    // An empty file means that the holder has created it and is about to write its process id.
    if (holder === 0) return true;
    process.kill(holder, 0);
    return true;
  } catch {
    return false;
  }
}

export const MICROMAMBA = { what: 'micromamba', command: 'micromamba', args: ['--version'] };

/** Returns the path of a program in a package of conda-forge, which is installed without its dependencies. */
export async function condaProgram(spec: string, program: string): Promise<string> {
  const installed = await cached(program, [spec], async (path) => {
    const args = ['create', '-y', '-p', join(path, 'env'), '-c', 'conda-forge', '--no-deps', spec];
    await runOrThrow('micromamba', args, { timeoutMs: 900_000 });
  });
  return join(installed, 'env', 'bin', program);
}

// ---- Java: Apache Kafka's server and tools -------------------------------------------------------------------------------------

export const javaFolder = join(repositoryPath, 'test', 'compat', 'java');

export interface JavaToolchain {
  /** The jars in a fixed order, joined with ':'. */
  readonly classPath: string;
  /** The compiled tool host. */
  readonly hostClassPath: string;
  /** Our compiled client programs. */
  readonly programClassPath: string;
}

/** The `java` arguments for one of our own client programs. */
export function programArguments(
  java: JavaToolchain,
  heap: string | readonly string[],
  program: string,
  args: readonly string[],
): string[] {
  return javaArguments(java, heap, program, args, `${java.programClassPath}:`);
}

/** Returns the `java` arguments for one of Kafka's main classes, with either a heap size tuned for short-lived programs or custom options. */
export function javaArguments(
  java: Pick<JavaToolchain, 'classPath'>,
  heap: string | readonly string[],
  mainClass: string,
  args: readonly string[],
  extraClassPath = '',
): string[] {
  return [
    ...(typeof heap === 'string'
      ? ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xshare:auto', `-Xmx${heap}`]
      : heap),
    `-Dlog4j2.configurationFile=${join(javaFolder, 'host', 'tools-log4j2.xml')}`,
    ...['-cp', `${extraClassPath}${java.classPath}`, mainClass, ...args],
  ];
}

/** Returns the class path of a Maven project's dependencies. `properties` supplies the placeholders of the POM. */
export async function downloadJars(
  name: string,
  pomName: string,
  folder = javaFolder,
  properties: Readonly<Record<string, string>> = {},
): Promise<string> {
  const pomPath = join(folder, pomName);
  const defined = Object.entries(properties).map(([key, value]) => `-D${key}=${value}`);
  const jars = await cached(name, [readFileSync(pomPath, 'utf8'), ...defined], async (path) => {
    const goal = ['dependency:copy-dependencies', `-DoutputDirectory=${path}`];
    await runOrThrow('mvn', ['-q', '-B', '-f', pomPath, ...defined, ...goal], { timeoutMs: 300_000 });
  });
  return readdirSync(jars)
    .filter((file) => file.endsWith('.jar'))
    .sort()
    .map((file) => join(jars, file))
    .join(':');
}

/** The compiler is the linter of our Java programs. They call deprecated APIs on purpose, and Kafka's jars name missing ones. */
export const JAVA_LINT = [
  '-proc:none',
  '-Werror',
  '-Xlint:all,-deprecation,-removal,-path,-classfile,-serial,-try,-varargs',
];

export const JAVA_REQUIREMENTS = [
  { what: 'java', command: 'javac', args: ['-version'] },
  { what: 'maven', command: 'mvn', args: ['-v'] },
];

/** Compiles a program of one file against Apache Kafka's jars. Its tools are the command that runs it. */
export async function prepareJavaProgram(source: string, heap: string): Promise<Toolchain<[string, ...string[]]>> {
  const what = await firstMissing(JAVA_REQUIREMENTS);
  if (what !== null) return { kind: 'missing', what };
  const classPath = await downloadJars('kafka-jars', 'pom.xml');
  const name = basename(source, '.java');
  const classes = await cached(name, [readFileSync(source, 'utf8')], async (path) => {
    await runOrThrow('javac', [...JAVA_LINT, '-d', path, '-cp', classPath, source]);
  });
  return { kind: 'ready', tools: ['java', ...javaArguments({ classPath }, heap, name, [], `${classes}:`)] };
}

/** Apache Kafka 4.4.0, the reference, with the tool host and our programs compiled against it. */
export async function prepareJava(): Promise<Toolchain<JavaToolchain>> {
  const what = await firstMissing(JAVA_REQUIREMENTS);
  if (what !== null) return { kind: 'missing', what };
  const pom = readFileSync(join(javaFolder, 'pom.xml'), 'utf8');
  const classPath = await downloadJars('kafka-jars', 'pom.xml');
  const source = join(javaFolder, 'host', 'ToolHost.java');
  const hostClassPath = await cached('kafka-tool-host', [pom, readFileSync(source, 'utf8')], async (path) => {
    await runOrThrow('javac', [...JAVA_LINT, '-d', path, '-cp', classPath, source], { timeoutMs: 300_000 });
  });
  const sources = readdirSync(join(javaFolder, 'programs'))
    .sort()
    .map((name) => join(javaFolder, 'programs', name));
  const inputs = [pom, ...sources.map((path) => readFileSync(path, 'utf8'))];
  const programClassPath = await cached('kafka-programs', inputs, async (path) => {
    await runOrThrow('javac', [...JAVA_LINT, '-d', path, '-cp', classPath, ...sources], { timeoutMs: 300_000 });
  });
  return { kind: 'ready', tools: { classPath, hostClassPath, programClassPath } };
}

/**
 * The same toolchain with the jars of Apache Kafka 4.3.1, which are downloaded on first use. Pass the result to `startApacheKafka`,
 * `javaArguments` or `runWrapper`. The tool host runs only on the reference release.
 */
export async function previousRelease(java: JavaToolchain): Promise<JavaToolchain> {
  return { ...java, classPath: await downloadJars('kafka-previous-jars', 'pom-previous.xml') };
}

export interface KafkaTestsToolchain {
  /** Apache Kafka's published tests, their dependencies and our runner. The tests start Apache Kafka. */
  readonly classPath: string;
  /** The server classes that make the tests start Ottla, if they come first on the class path. */
  readonly patchedClassPath: string;
}

/** Apache Kafka's own integration tests. They run only in a network namespace, so that is required too. */
export async function prepareKafkaTests(): Promise<Toolchain<KafkaTestsToolchain>> {
  const what = await firstMissing(JAVA_REQUIREMENTS);
  if (what !== null) return { kind: 'missing', what };
  const namespaces = await prepareNamespaces();
  if (namespaces.kind === 'missing') return namespaces;
  const folder = join(repositoryPath, 'test', 'kafka');
  const jars = await downloadJars('kafka-test-jars', 'pom.xml', folder);
  const sources = readdirSync(join(folder, 'java'))
    .sort()
    .map((name) => join(folder, 'java', name));
  const inputs = [join(folder, 'pom.xml'), ...sources].map((path) => readFileSync(path, 'utf8'));
  const built = await cached('kafka-test-runner', inputs, async (path) => {
    const classes = join(path, 'classes');
    await runOrThrow('javac', [...JAVA_LINT, '-d', classes, '-cp', jars, ...sources], { timeoutMs: 300_000 });
    await runOrThrow('java', ['-cp', `${classes}:${jars}`, 'RelinkTests', classes]);
    await runOrThrow('java', ['-cp', `${classes}:${jars}`, 'PatchServer', join(path, 'patched')]);
  });
  const tools = { classPath: `${join(built, 'classes')}:${jars}`, patchedClassPath: join(built, 'patched') };
  return { kind: 'ready', tools };
}

// ---- Python: kafka-python and confluent-kafka ----------------------------------------------------------------------------------

export async function preparePython(
  requirementsPath = join(repositoryPath, 'test', 'compat', 'clients', 'python', 'requirements.txt'),
): Promise<Toolchain<{ python: string }>> {
  const what = await firstMissing([
    { what: 'python3-venv', command: 'python3', args: ['-c', 'import venv, ensurepip'] },
  ]);
  if (what !== null) return { kind: 'missing', what };
  const path = await cached('python', [readFileSync(requirementsPath, 'utf8')], async (folder) => {
    await runOrThrow('python3', ['-m', 'venv', folder]);
    await runOrThrow(join(folder, 'bin', 'pip'), ['install', '-q', '-r', requirementsPath], { timeoutMs: 300_000 });
  });
  return { kind: 'ready', tools: { python: join(path, 'bin', 'python') } };
}

// ---- Go: franz-go --------------------------------------------------------------------------------------------------------------

export async function prepareGo(
  folder: string = join(repositoryPath, 'test', 'compat', 'clients', 'go'),
): Promise<Toolchain<{ program: string }>> {
  const what = await firstMissing([{ what: 'go', command: 'go', args: ['version'] }]);
  if (what !== null) return { kind: 'missing', what };
  const inputs = readdirSync(folder)
    .sort()
    .map((name) => readFileSync(join(folder, name), 'utf8'));
  const path = await cached('go', inputs, async (target) => {
    const building = join(target, 'building');
    await runOrThrow('go', ['build', '-mod=readonly', '-o', building, '.'], { cwd: folder, timeoutMs: 400_000 });
    renameSync(building, join(target, 'client'));
  });
  return { kind: 'ready', tools: { program: join(path, 'client') } };
}

// ---- kcat ----------------------------------------------------------------------------------------------------------------------

export async function prepareKcat(): Promise<Toolchain<{ kcat: string }>> {
  const what = await firstMissing([{ what: 'kcat', command: 'kcat', args: ['-V'] }]);
  return what !== null ? { kind: 'missing', what } : { kind: 'ready', tools: { kcat: 'kcat' } };
}

export async function prepareZsh(): Promise<Toolchain<{ zsh: string }>> {
  const what = await firstMissing([{ what: 'zsh', command: 'zsh', args: ['--version'] }]);
  return what !== null ? { kind: 'missing', what } : { kind: 'ready', tools: { zsh: 'zsh' } };
}

/** The browser is `chromium` on the PATH, unless OTTLA_CHROMIUM names another build of Chromium or Chrome. */
export async function prepareChromium(): Promise<Toolchain<{ chromium: string }>> {
  const command = process.env['OTTLA_CHROMIUM'] ?? 'chromium';
  const what = await firstMissing([{ what: 'chromium', command, args: ['--version'] }]);
  if (what !== null) return { kind: 'missing', what };
  // Playwright needs the full path.
  const { stdout } = await run('sh', ['-c', 'command -v "$0"', command]);
  return { kind: 'ready', tools: { chromium: stdout.trim() } };
}

// ---- Linux namespaces ----------------------------------------------------------------------------------------------------------

export async function prepareNamespaces(): Promise<Toolchain<null>> {
  const what = await firstMissing([{ what: 'iproute2', command: 'ip', args: ['-V'] }]);
  if (what !== null) return { kind: 'missing', what };
  const isAllowed = await succeeds('unshare', ['--map-root-user', '--net', '--pid', '--fork', '--mount-proc', 'true']);
  return isAllowed ? { kind: 'ready', tools: null } : { kind: 'missing', what: 'permission to create user namespaces' };
}
