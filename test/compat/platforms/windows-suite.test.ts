// Runs unit and integration tests with Node.js for Windows under Wine. OTTLA_TEST_WINE_FILES names other files or folders, separated by spaces.
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { repositoryPath, runOrThrow } from '../../support/processes.ts';
import { cached, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { outputOf } from './smoke.ts';
import { startWindows } from './windows-node.ts';
import { prepareWine } from './wine.ts';

const PLATFORM_DEPENDENT = [
  'test/unit/io/',
  'test/integration/io/',
  'test/integration/cli/found-project.test.ts',
  'test/unit/cli/check/address.test.ts',
  'test/unit/cli/other-systems.test.ts',
  'test/unit/config/node-config.test.ts',
  'test/integration/config/config-providers.test.ts',
  'test/integration/local/client-files.test.ts',
  'test/integration/net/connection.test.ts',
  'test/integration/net/server-memory.test.ts',
  'test/integration/cli/client/administration.test.ts',
  'test/integration/cli/client/explain-terminal.test.ts',
  'test/integration/cli/client/logins.test.ts',
  'test/integration/cli/suggested-commands.test.ts',
  'test/integration/code-caches.test.ts',
  'test/integration/control-api/http/connections.test.ts',
  'test/integration/local/kerberos.test.ts',
  'test/integration/local/shared-process.test.ts',
  'test/integration/replication/diverged-logs.test.ts',
  'test/integration/replication/holes-in-transactions.test.ts',
  'test/integration/package.test.ts',
  'test/integration/plain-start.test.ts',
  'test/integration/security/mistakes.test.ts',
];
const MANIFESTS = ['package.json', 'package-lock.json'];
const toolchain = await prepareWine();

function windowsModules(): Promise<string> {
  return cached('windows-modules', [readFileSync(join(repositoryPath, 'package-lock.json'), 'utf8')], async (cwd) => {
    for (const name of MANIFESTS) cpSync(join(repositoryPath, name), join(cwd, name));
    const flags = ['--os=win32', '--cpu=x64', '--ignore-scripts', '--no-bin-links', '--no-audit', '--no-fund'];
    await runOrThrow('npm', ['ci', ...flags], { cwd, timeoutMs: 600_000 });
  });
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('the quick tests under Wine', toolchain), () => {
  test('those that depend on the platform pass', { timeout: 3_600_000 }, async () => {
    const wine = await startWindows(toolsOf(toolchain));
    onTestFinished(wine.stop);
    const tracked = (await runOrThrow('git', ['ls-files', '-z'])).split('\0').filter(Boolean);
    for (const path of [...tracked, 'dist'])
      cpSync(join(repositoryPath, path), join(wine.drive, 'ottla', path), { recursive: true });
    cpSync(join(await windowsModules(), 'node_modules'), join(wine.drive, 'ottla/node_modules'), { recursive: true });
    const files = process.env['OTTLA_TEST_WINE_FILES']?.split(' ') ?? PLATFORM_DEPENDENT;
    const vitest = ['node_modules\\vitest\\vitest.mjs', 'run', '--project=!compat*', ...files];
    const running = wine.start(['cmd', '/c', 'cd', 'ottla', '&&', 'node', ...vitest], {
      ...wine.variables,
      NODE_OPTIONS: '',
      NO_COLOR: '1',
    });
    expect(await outputOf(running)).toMatch(/^[1-9]\d* passed, 0 failed/m);
  });
});
