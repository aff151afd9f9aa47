// Installs the locked dependencies in a fresh clone. It runs before anything is installed, so it imports no package.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const root = dirname(import.meta.dirname);

/**
 * @param {'dependencies' | 'devDependencies'} kind
 * @returns {boolean}
 */
export function areInstalled(kind) {
  const names = Object.keys(JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))[kind]);
  return names.every((name) => existsSync(join(root, 'node_modules', name, 'package.json')));
}

/**
 * Exits if npm fails. Standard output is left to the outer npm, whose caller may be reading JSON from it.
 * @returns {void}
 */
export function installDependencies() {
  console.error('Installing the locked dependencies with "npm ci", because some are missing.');
  // The outer npm passes its own flags on as variables, and NODE_ENV=production would omit the tools.
  const flags = '--global=false --location=project --dry-run=false --include=dev --include=optional';
  const command = `npm ci ${flags} --ignore-scripts --no-audit --no-fund`;
  if (spawnSync(command, { cwd: root, stdio: ['ignore', 2, 2], shell: true }).status === 0) return;
  console.error('The dependencies could not be installed. Fix the problem that npm reported, and try again.');
  process.exit(1);
}
