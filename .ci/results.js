// Keeps the result of each part in .cache/test-results/, under the hash of the files that it ran on.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** @typedef {import('./parts.js').Part} Part */
/**
 * A part is `incomplete` if it skipped tests.
 * @typedef {object} Result
 * @property {'passed' | 'failed' | 'incomplete'} state
 * @property {number} passed
 * @property {number} failed
 * @property {number} seconds
 * @property {number} cpuSeconds
 */

/**
 * Returns the hash of the git tree that committing every change would give, so that results stay valid after that commit.
 * Outside a git repository it returns undefined.
 * @returns {string | undefined}
 */
export function currentTree() {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-index-'));
  const env = { ...process.env, GIT_INDEX_FILE: join(folder, 'index') };
  /** @type {(args: string[], options?: object) => string} */
  const git = (args, options) => execFileSync('git', args, { encoding: 'utf8', stdio: 'pipe', ...options }).trim();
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

/** @type {(tree: string, part: Part) => string} */
const pathOf = (tree, part) => join('.cache', 'test-results', tree, `${part.name}.json`);

/** @type {(tree: string | undefined, part: Part) => Result | undefined} */
export function savedResult(tree, part) {
  if (tree === undefined || !existsSync(pathOf(tree, part))) return undefined;
  return JSON.parse(readFileSync(pathOf(tree, part), 'utf8'));
}

/** @type {(tree: string, part: Part, result: Result) => void} */
export function saveResult(tree, part, { state, passed, failed, seconds, cpuSeconds }) {
  const path = pathOf(tree, part);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, JSON.stringify({ state, passed, failed, seconds, cpuSeconds }));
  renameSync(`${path}.new`, path);
}

/** @type {(parts: readonly Part[], resultOf: (part: Part) => Result | undefined) => string} */
export function tableOf(parts, resultOf) {
  /** @type {(...cells: string[]) => string} */
  const row = (name, state, ...times) =>
    `${name.padEnd(18)}${state.padEnd(10)}${times.map((time) => time.padStart(9)).join('')}`.trimEnd();
  const rows = parts.map((part) => {
    const result = resultOf(part);
    if (result === undefined) return row(part.name, 'not run');
    const times = [result.seconds, result.cpuSeconds];
    return row(part.name, result.state, ...times.map((seconds) => `${Math.round(seconds)} s`));
  });
  return [row('Part', 'State', 'Wall', 'CPU'), ...rows].join('\n');
}
