import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { killCommand, setVariableCommands, shellWord } from '../../../src/cli/invocation.ts';
import { repositoryPath, temporaryFolder } from '../../support/processes.ts';

test.skipIf(process.platform === 'win32').each([
  ['an archive', "'my archive/bin/ottla'", '/missing', /^'\.\/my archive\/bin\/ottla' /],
  ['an archive on the PATH', 'ottla', 'my archive/bin', /^ottla /],
  ['the bundle', `"$OTTLA_NODE" 'my archive/lib/ottla/dist/bundle/main.cjs'`, '/missing', /main\.cjs/],
])(
  'what %s suggests runs without Node.js on the PATH (needs sh)',
  { timeout: 60_000 },
  (_, command, PATH, expected) => {
    const folder = temporaryFolder('invocation');
    onTestFinished(() => folder.remove());
    const archive = join(folder.path, 'my archive');
    for (const name of ['bin', 'lib']) mkdirSync(join(archive, name), { recursive: true });
    symlinkSync(repositoryPath, join(archive, 'lib/ottla'));
    const launcher = readFileSync(join(repositoryPath, 'packages/archives/ottla'));
    writeFileSync(join(archive, 'bin/ottla'), launcher, { mode: 0o755 });
    const env = { PATH, OTTLA_NODE: process.execPath };
    const run = (line: string) => spawnSync('/bin/sh', ['-c', line], { cwd: folder.path, env, encoding: 'utf8' });
    const suggested = /Did you mean: (.*)/.exec(run(`${command} version`).stderr)![1]!;
    expect(suggested).toMatch(expected);
    expect(run(suggested).stdout).toMatch(/\d+\.\d+\.\d+/);
  },
);

test('Windows gets the syntax of its own shells', () => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  const lines = [shellWord('C:\\a'), shellWord('C:\\a b'), killCommand(7), ...setVariableCommands('A', 'b c')];
  platform.mockRestore();
  expect(lines).toEqual([
    'C:\\a',
    '"C:\\a b"',
    'taskkill -F -T -PID 7',
    'set "A=b c"   & rem cmd',
    "$env:A = 'b c'   # PowerShell",
  ]);
});
