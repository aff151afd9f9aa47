// Adds V8's code caches to the packages that bring their own Node.js, so that their first start is as quick as later ones.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from './checkout.ts';
import { readTree, type TreeFile, writeTree } from './file-tree.ts';
import { isWindows, thisPlatform } from './node-runtime.ts';
import { UNUSED_FILE } from './runtime.ts';

/**
 * Returns the files of Ottla's folder. Only a binary itself can create its caches, so they are included if `nodeRuntimes`
 * has one that runs on this machine.
 */
export function runtimeWithCaches(runtime: string, nodeRuntimes: Readonly<Record<string, string>>): TreeFile[] {
  // The folder has other caches if Ottla was started from it.
  const files = readTree(runtime).filter(({ path }) => !UNUSED_FILE.test(path));
  const nodeFolder = nodeRuntimes[thisPlatform];
  if (nodeFolder === undefined) return files;
  const node = join(nodeFolder, isWindows(thisPlatform) ? 'node.exe' : 'node');
  // The builder's variables must not configure the brokers, move the caches or change V8's flags.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(KAFKA|OTTLA|NODE)_/.test(name)));
  // The binary needs glibc, which the builder may lack.
  if (spawnSync(node, ['--version'], { env }).status !== 0) return files;
  const scratch = mkdtempSync(join(tmpdir(), 'ottla-caches-'));
  try {
    const copy = join(scratch, 'ottla');
    writeTree(copy, files);
    const args = [join(root, 'scripts/warm-code-cache.cjs'), join(copy, 'dist/bundle'), join(scratch, 'data')];
    for (const stage of ['plain', 'features']) {
      execFileSync(node, [...args, stage], { env, stdio: ['ignore', 'ignore', 'pipe'] });
    }
    return readTree(copy);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
