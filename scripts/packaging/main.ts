// The command line of `npm run package`.
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildArchives } from './archives.ts';
import { root } from './checkout.ts';
import { buildJava } from './java.ts';
import { buildNodeRuntime, PLATFORMS, type Platform, thisPlatform } from './node-runtime.ts';
import { buildPython } from './python.ts';
import { buildRuntime } from './runtime.ts';

const STEPS = ['runtime', 'node', 'python', 'java', 'archives'];

const USAGE = `Usage: npm run package -- [step ...] [--platform NAME]

Without a step, all of them run. The last three run the first two if their results are missing or stale.
  runtime   Ottla with its dependencies; --out DIR chooses another folder
  node      Node.js
  python    the wheel; needs Python
  java      the Maven repository; needs a JDK and Maven
  archives  the archives

--platform is ${PLATFORMS.join(', ')} or all. It can be repeated, and defaults to this machine.`;

const packages = join(root, 'dist', 'packages');

function choosePlatforms(names: readonly string[]): Platform[] {
  const unknown = names.find((name) => name !== 'all' && !PLATFORMS.includes(name as Platform));
  if (unknown !== undefined) {
    throw new Error(`There is no Node.js for "${unknown}". Use --platform with ${PLATFORMS.join(', ')} or all.`);
  }
  return PLATFORMS.filter((platform) => names.includes('all') || names.includes(platform));
}

async function runStep(out: string, build: (out: string) => void | Promise<void>): Promise<void> {
  const startMs = performance.now();
  await build(out);
  console.log(`Built ${relative('.', out)} in ${((performance.now() - startMs) / 1000).toFixed(1)} s`);
}

/** Builds a folder that other steps read, if `isForced` or if it is incomplete or belongs to another build of dist/. */
async function provide(name: string, isForced: boolean, build: (out: string) => void): Promise<string> {
  const out = join(packages, 'runtime', name);
  const stampPath = join(packages, 'runtime', `.built-${name}`);
  const stamp = String(statSync(join(root, 'dist', '.built')).mtimeMs);
  if (!isForced && existsSync(out) && existsSync(stampPath) && readFileSync(stampPath, 'utf8') === stamp) return out;
  rmSync(stampPath, { force: true });
  await runStep(out, build);
  writeFileSync(stampPath, stamp);
  return out;
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    options: { platform: { type: 'string', multiple: true }, out: { type: 'string' }, help: { type: 'boolean' } },
    allowPositionals: true,
  });
  if (values.help === true) return console.log(USAGE);
  const unknown = positionals.find((name) => !STEPS.includes(name));
  if (unknown !== undefined) throw new Error(`There is no step "${unknown}".\n\n${USAGE}`);
  if (values.out !== undefined) {
    if (positionals.join() === 'runtime') return runStep(resolve(values.out), buildRuntime);
    throw new Error('--out applies only to the step "runtime". Run that step alone.');
  }
  const wants = (...steps: string[]): boolean =>
    positionals.length === 0 || steps.some((step) => positionals.includes(step));

  // The runtime and the wheel can be built on a machine for which there is no archive.
  const platforms = wants('node', 'java', 'archives') ? choosePlatforms(values.platform ?? [thisPlatform]) : [];
  const nodeRuntimes: Record<string, string> = {};
  for (const platform of platforms) {
    nodeRuntimes[platform] = await provide(`node-${platform}`, wants('node'), (out) => buildNodeRuntime(platform, out));
  }
  if (!wants('runtime', 'python', 'java', 'archives')) return;
  const runtime = await provide('ottla', wants('runtime'), buildRuntime);

  const folders = { runtime, nodeRuntimes };
  if (wants('python')) await runStep(join(packages, 'python'), (out) => buildPython({ runtime, out }));
  if (wants('java')) await runStep(join(packages, 'maven'), (out) => buildJava({ ...folders, out }));
  if (wants('archives')) await runStep(join(packages, 'archives'), (out) => buildArchives({ ...folders, out }));
}

try {
  await main();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
