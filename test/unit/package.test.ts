// The types in the package that `npm pack` makes, as the compilers of those who install it see them.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { repositoryPath } from '../support/processes.ts';

const compiler = join(repositoryPath, 'node_modules', 'typescript', 'bin', 'tsc');
const program = `import { Broker, type BrokerOptions, type Cluster } from 'ottla';
  const options: BrokerOptions = { port: 0, ephemeral: true, logger: console };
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

beforeAll(() => {
  // Not inside the repository, whose own dependencies would be found.
  folder = mkdtempSync(join(tmpdir(), 'ottla-package-'));
  const args = ['pack', '--dry-run', '--json', '--ignore-scripts'];
  const [packed] = JSON.parse(execFileSync('npm', args, { cwd: repositoryPath, encoding: 'utf8' })) as [
    { readonly files: readonly { readonly path: string }[] },
  ];
  for (const { path } of packed.files) {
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
  const { stdout } = spawnSync(process.execPath, [compiler, ...settings, file], { cwd: folder, encoding: 'utf8' });
  expect(stdout).toBe('');
});
