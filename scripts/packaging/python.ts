// Builds the wheel of packages/python around an assembled runtime.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { root } from './checkout.ts';

const isWindows = process.platform === 'win32';

function run(command: string, args: readonly string[], env: NodeJS.ProcessEnv): void {
  const { status, error, stdout, stderr } = spawnSync(command, args, { env, encoding: 'utf8' });
  if (status === 0) return;
  const cause = error?.message ?? `${stdout}${stderr}`;
  throw new Error(
    `Building the wheel needs Python 3.15 or later with venv. "${command} ${args.join(' ')}" failed:\n${cause}`,
  );
}

export async function buildPython(folders: { runtime: string; out: string; project?: string }): Promise<void> {
  const { runtime, out, project = join(root, 'packages', 'python') } = folders;
  const env = { ...process.env, OTTLA_RUNTIME_DIR: resolve(runtime), PYTHONDONTWRITEBYTECODE: '1' };
  // A system's Python may come without pip, but a virtual environment has it.
  const environment = mkdtempSync(join(tmpdir(), 'ottla-wheel-'));
  try {
    run(isWindows ? 'python' : 'python3', ['-m', 'venv', environment], env);
    rmSync(out, { recursive: true, force: true });
    const python = join(environment, isWindows ? 'Scripts' : 'bin', 'python');
    run(python, ['-m', 'pip', 'wheel', '--no-deps', '--wheel-dir', out, project], env);
  } finally {
    rmSync(environment, { recursive: true, force: true });
  }
}
