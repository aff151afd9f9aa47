// Installs Ottla with npm outside the checkout, as a user would, and runs what was installed. The checkout is only read.
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { expectMakefileToWork } from '../../support/detached-makefile.ts';
import {
  freePort,
  repositoryPath,
  run,
  runOrThrow,
  startProcess,
  temporaryFolder,
  waitUntilServing,
} from '../../support/processes.ts';

const folder = temporaryFolder('install');
const sources = { tarball: '', 'git URL': '' };

// `npm test` exports the checkout's paths and tools, which a user's shell does not have.
const env = Object.fromEntries(
  Object.entries(process.env).filter(
    ([name]) => !/^(npm_(?!config_)|npm_config_local_prefix|INIT_CWD|GIT_)/.test(name),
  ),
);
env['PATH'] = env['PATH']
  ?.split(delimiter)
  .filter((path) => !path.startsWith(repositoryPath))
  .join(delimiter);

/** It also loads every dependency from where the package is, because the broker loads them only when it needs them. */
const program = `
  import { createRequire } from 'node:module';
  import { Broker } from 'ottla';
  const require = createRequire(import.meta.resolve('ottla'));
  for (const name of Object.keys(require('ottla/package.json').dependencies)) require(name);
  if (require('ottla').Broker !== Broker) throw new Error('require and import give different classes');
  const broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders' }] });
  console.log(broker.bootstrapServers);
  await broker.stop();`;

beforeAll(async () => {
  // The repository has the files of the working tree, committed or not, and nothing that was built.
  const cwd = join(folder.path, 'repository');
  const files = await runOrThrow('git', ['ls-files', '-z', '-co', '--exclude-standard']);
  for (const file of files.split('\0')) {
    const path = join(repositoryPath, file);
    if (file !== '' && existsSync(path)) cpSync(path, join(cwd, file), { recursive: true });
  }
  const author = ['-c', 'user.name=Test', '-c', 'user.email=test@example.invalid', '-c', 'commit.gpgsign=false'];
  for (const args of [['init'], ['add', '.'], [...author, 'commit', '-m', 'Test']]) {
    await runOrThrow('git', args, { cwd, env });
  }
  sources['git URL'] = `git+${pathToFileURL(cwd)}`;

  // The tarball has the build that the other tests run. It is packed in the copy, because packing edits package.json.
  const filter = (path) => !path.includes('.cache', repositoryPath.length);
  cpSync(join(repositoryPath, 'dist/bundle'), join(cwd, 'dist/bundle'), { recursive: true, filter });
  writeFileSync(join(cwd, 'dist/.built'), '');
  symlinkSync(join(repositoryPath, 'node_modules'), join(cwd, 'node_modules'), 'junction');
  const packed = await runOrThrow('npm', ['pack', '--silent', '--pack-destination', folder.path], { cwd, env });
  sources.tarball = join(folder.path, packed.trim());
}, 300_000);
afterAll(() => folder.remove());

test('packing a tarball leaves the checkout unchanged', async () => {
  expect(await runOrThrow('git', ['diff'], { cwd: join(folder.path, 'repository'), env })).toBe('');
});

test.concurrent.each([
  ['git URL', 'local'],
  ['git URL', 'global'],
  ['tarball', 'local'],
  ['tarball', 'global'],
] as const)(
  'from a %s, the CLI and the library of a %s install run a broker',
  { timeout: 600_000 },
  async (source, scope) => {
    const prefix = join(folder.path, `${source} ${scope}`);
    const cwd = scope === 'global' ? join(prefix, 'lib') : prefix;
    mkdirSync(cwd, { recursive: true });
    if (scope === 'local') writeFileSync(join(cwd, 'package.json'), '{}');
    const flags = ['--allow-git=all', ...(scope === 'global' ? ['--global', '--prefix', prefix] : [])];
    const install = ['install', '--prefer-offline', '--no-audit', '--no-fund', ...flags, sources[source]];
    const { exitCode, stderr } = await run('npm', [...install, '--loglevel=warn'], { cwd, env, timeoutMs: 540_000 });
    expect(exitCode, stderr).toBe(0);
    // Unknown settings come from the environment, or from a flag that an older npm lacks.
    if (source === 'tarball') expect(stderr).not.toMatch(/npm warn (?!Unknown)/i);

    writeFileSync(join(cwd, 'program.mjs'), program);
    expect(await runOrThrow(process.execPath, ['program.mjs'], { cwd, env })).toMatch(/^127\.0\.0\.1:\d+\n$/);

    const command = join(prefix, scope === 'global' ? 'bin' : 'node_modules/.bin', 'ottla');
    const address = { host: '127.0.0.1', port: await freePort() };
    const broker = startProcess(command, ['--host', address.host, '--port', String(address.port)], { cwd, env });
    await waitUntilServing(broker, address, 60_000);
    await broker.stop();
    expect(await broker.exited, broker.output()).toBe(0);

    if (source === 'tarball') await expectMakefileToWork(command, env);
  },
);

test('a fresh clone installs at npm start, starts without installing once pruned, and installs again at npm test', {
  timeout: 900_000,
}, async () => {
  const cwd = join(folder.path, 'clone');
  const options = { cwd, env: { ...env, npm_config_prefer_offline: 'true' }, timeoutMs: 300_000 };
  await runOrThrow('git', ['clone', join(folder.path, 'repository'), cwd], { env });
  const start = async () => {
    const address = { host: '127.0.0.1', port: await freePort() };
    const broker = startProcess('npm', ['start', '--', '--ephemeral', '--port', String(address.port)], options);
    await waitUntilServing(broker, address, options.timeoutMs).finally(() => broker.stop());
    return broker.output();
  };
  const first = await start();
  expect(first).toContain('Installing the locked dependencies');
  expect(first).toContain('Building Ottla');
  expect(first).not.toMatch(/npm warn (?!Unknown)/i);

  await runOrThrow('npm', ['prune', '--omit=dev', '--no-audit'], options);
  await start();
  expect(existsSync(join(cwd, 'node_modules/typescript'))).toBe(false);

  expect(await run('npm', ['test', '--', 'test/unit/log/transaction-index.test.ts'], options)).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('Installing the locked dependencies'),
  });

  // This command runs a compiled copy of a file in test/, which must not be stale either.
  writeFileSync(join(cwd, 'test/kafka/main.ts'), "console.info('edited');\n", { flag: 'a' });
  expect(await runOrThrow('npm', ['run', 'test:kafka', '--', '--help'], options)).toContain('edited');
});
