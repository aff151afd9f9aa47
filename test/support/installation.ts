// A copy of the built bundle without its code caches, as a user of another Node.js version has it.
import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { canCreateLinks } from './disks/symbolic-links.ts';
import { repositoryPath, temporaryFolder } from './processes.ts';

export const START = `require('./load.cjs').Broker.start({ port: 0, ephemeral: true })`;

/** The copy is removed after the current test. */
export function install() {
  const folder = temporaryFolder('installation');
  onTestFinished(() => folder.remove());
  const bundle = join(folder.path, 'dist', 'bundle');
  const filter = (path: string) => !path.includes('.cache', repositoryPath.length);
  cpSync(join(repositoryPath, 'dist', 'bundle'), bundle, { recursive: true, filter });
  const [modules, cache] = [join(repositoryPath, 'node_modules'), join(folder.path, 'cache')];
  const env: NodeJS.ProcessEnv = { ...process.env, OTTLA_CACHE_DIR: '', XDG_CACHE_HOME: cache, LOCALAPPDATA: cache };
  if (canCreateLinks('junction')) symlinkSync(modules, join(folder.path, 'node_modules'), 'junction');
  else env['NODE_PATH'] = modules;

  /** Runs Node.js in the bundle's folder and returns its output. The program may kill itself. */
  function node(...args: string[]): string {
    const options = { cwd: bundle, env, encoding: 'utf8', timeout: 100_000 } as const;
    const { status, signal, stdout, stderr } = spawnSync(process.execPath, args, options);
    // Windows has no signals, and gives a killed process the exit code 1.
    const isKilled = process.platform === 'win32' ? status === 1 && stderr === '' : signal === 'SIGKILL';
    if (status !== 0 && !isKilled) throw new Error(`Node.js ended with ${status ?? signal}: ${stderr}`);
    return stdout.trim();
  }
  return { bundle, userCache: join(cache, 'ottla', 'code-cache'), node };
}

/** Returns a part's caches in a form that changes when one is written again. */
export function cachesOf(part: string, folder: string): { path: string; size: number; mtimeMs: number }[] {
  return readdirSync(folder)
    .filter((name) => name.includes(`.cjs.${part}.`))
    .map((name) => join(folder, name))
    .map((path) => ({ path, size: statSync(path).size, mtimeMs: statSync(path).mtimeMs }));
}
