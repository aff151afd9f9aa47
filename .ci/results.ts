// Keeps the result of each part in .cache/test-results/, under the hash of the files that it ran on.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Part } from './parts.ts';

export interface Result {
  /** A part is `incomplete` if it skipped tests. */
  readonly state: 'passed' | 'failed' | 'incomplete';
  readonly passed: number;
  readonly failed: number;
  readonly seconds: number;
  readonly cpuSeconds: number;
}

/**
 * Returns the hash of the git tree that committing every change would give, so that results stay valid after that commit.
 * Outside a git repository it returns undefined.
 */
export function currentTree(): string | undefined {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-index-'));
  const env = { ...process.env, GIT_INDEX_FILE: join(folder, 'index') };
  const git = (args: string[], options?: object): string =>
    execFileSync('git', args, { encoding: 'utf8', stdio: 'pipe', ...options }).trim();
  try {
    // With a copy of the real index, git hashes only the files that have changed.
    const index = git(['rev-parse', '--git-path', 'index']);
    if (existsSync(index)) cpSync(index, env.GIT_INDEX_FILE, { preserveTimestamps: true });
    git(['add', '--all'], { env });
    return git(['write-tree'], { env });
  } catch {
    return undefined;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const pathOf = (tree: string, part: Part): string => join('.cache', 'test-results', tree, `${part.name}.json`);

export function savedResult(tree: string | undefined, part: Part): Result | undefined {
  if (tree === undefined || !existsSync(pathOf(tree, part))) return undefined;
  return JSON.parse(readFileSync(pathOf(tree, part), 'utf8'));
}

export function saveResult(tree: string, part: Part, { state, passed, failed, seconds, cpuSeconds }: Result): void {
  const path = pathOf(tree, part);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, JSON.stringify({ state, passed, failed, seconds, cpuSeconds }));
  renameSync(`${path}.new`, path);
}

export function tableOf(parts: readonly Part[], resultOf: (part: Part) => Result | undefined): string {
  const row = (name: string, state: string, ...times: string[]): string =>
    `${name.padEnd(18)}${state.padEnd(10)}${times.map((time) => time.padStart(9)).join('')}`.trimEnd();
  const rows = parts.map((part) => {
    const result = resultOf(part);
    if (result === undefined) return row(part.name, 'not run');
    const times = [result.seconds, result.cpuSeconds];
    return row(part.name, result.state, ...times.map((seconds) => `${Math.round(seconds)} s`));
  });
  return [row('Part', 'State', 'Wall', 'CPU'), ...rows].join('\n');
}
