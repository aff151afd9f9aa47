// The package that `npm pack` makes, as those who install it see it: its types, its links and its Node.js versions.
import { execSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { repositoryPath } from '../support/processes.ts';

const compiler = join(repositoryPath, 'node_modules', 'typescript', 'bin', 'tsc');
const program = `import { Broker, type BrokerOptions, type Cluster } from 'ottla';
  const options: BrokerOptions = { port: 0, ephemeral: true, logger: console, topics: ['orders', { name: 'paid' }] };
  export async function run(): Promise<string> {
    const cluster: Cluster = await Broker.start({ ...options, brokers: 3 });
    await cluster.stop();
    const broker: Broker = await Broker.start(options);
    return broker.bootstrapServers;
  }
  import { connect, type RemoteBroker, TestkitError } from 'ottla';
  export async function remote(): Promise<string | null> {
    const kafka: RemoteBroker = await connect('localhost:9092', { ca: null, username: 'a', password: 'b' });
    return kafka.topics().then(() => kafka.bootstrapServers, (error) => (error instanceof TestkitError ? error.kafkaError : null));
  }
  import { ClusterError, ConfigError, OttlaError, type OttlaErrorCode, StartError, WantedTopicError } from 'ottla';
  export function describe(error: unknown): OttlaErrorCode | { topic: string } | null {
    if (error instanceof WantedTopicError) return { topic: error.topic };
    if (error instanceof ConfigError || error instanceof StartError || error instanceof ClusterError) return error.code;
    // @ts-expect-error A misspelled code does not compile.
    if (error instanceof OttlaError && error.code === 'OTTLA_PORT_INUSE') return null;
    return error instanceof OttlaError ? error.code : null;
  }`;
let folder: string;
let paths: string[];

beforeAll(() => {
  // Not inside the repository, whose own dependencies would be found.
  folder = mkdtempSync(join(tmpdir(), 'ottla-package-'));
  // On Windows, npm is a batch file, which only a shell can run. Wine's shell echoes that file's first comment.
  const command = 'npm pack --dry-run --json --ignore-scripts';
  const output = execSync(command, { cwd: repositoryPath, encoding: 'utf8' });
  const [packed] = JSON.parse(output.slice(output.search(/^\[/m))) as [
    { readonly files: readonly { readonly path: string }[] },
  ];
  paths = packed.files.map(({ path }) => path);
  for (const path of paths) {
    cpSync(join(repositoryPath, path), join(folder, 'node_modules', 'ottla', path));
  }
  for (const name of ['module.mts', 'commonjs.cts']) writeFileSync(join(folder, name), program);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each([
  ['module.mts', 'node16'],
  ['commonjs.cts', 'node16'],
  ['commonjs.cts', 'nodenext'],
  ['module.mts', 'esnext'],
  ['commonjs.cts', 'commonjs'],
])('%s with module=%s compiles without the types of Node.js', (file, module) => {
  const settings = ['--module', module, '--target', 'es2022', '--lib', 'es2022,dom', '--strict', '--noEmit'];
  const { status, stdout } = spawnSync(process.execPath, [compiler, ...settings, file], {
    cwd: folder,
    encoding: 'utf8',
  });
  expect([status, stdout]).toEqual([0, '']);
});

test('every relative link in its pages leads to a file of the package', () => {
  const root = join(folder, 'node_modules', 'ottla');
  const pages = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.md'));
  const links = pages.flatMap((page) =>
    [
      ...readFileSync(join(root, page), 'utf8')
        .replace(/^```.*?^```/gms, '')
        .matchAll(/\]\((?!\w+:)([^)#\s]+)[^)]*\)/g),
    ].map(([, target]) => join(dirname(page), target!)),
  );
  expect(links.length).toBeGreaterThan(30);
  expect([...new Set(links)].filter((path) => !existsSync(join(root, path)))).toEqual([]);
});

test('it has no code caches, which would be valid for only one release of Node.js', () => {
  expect(paths.filter((path) => path.includes('.cache'))).toEqual([]);
});

function runAs(version: string, args: string[]) {
  const preload = join(folder, 'version.cjs');
  writeFileSync(preload, `Object.defineProperty(process.versions, 'node', { value: '${version}' });`);
  return spawnSync(process.execPath, ['--require', preload, ...args], { cwd: folder, encoding: 'utf8' });
}

const command = 'node_modules/ottla/dist/bundle/main.cjs';

test.each(['20.19.0', '25.9.0'])('Node.js %s is refused in one line', (version) => {
  const { status, stdout, stderr } = runAs(version, [command, '--version']);
  expect([status, stdout]).toEqual([1, '']);
  expect(stderr).toMatch(new RegExp(`^ottla: Node.js ${version} is not supported. Use .*\n$`));
});

test('the library throws on an unsupported version of Node.js', () => {
  const program = "try { require('ottla') } catch (error) { console.log(error.message) }";
  expect(runAs('22.2.0', ['--eval', program]).stdout).toContain('Node.js 22.2.0 is not supported');
});

test('the oldest version that `engines` names is accepted', () => {
  const { engines } = JSON.parse(readFileSync(join(repositoryPath, 'package.json'), 'utf8'));
  expect(runAs(engines.node.replace('>=', ''), [command, '--version']).status).toBe(0);
});
