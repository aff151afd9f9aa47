// Builds dist/. With --if-stale it builds only if a source is newer than the last build, so that `npm start` on an
// unchanged tree is immediate. tsc checks and emits every module with its types. rolldown then bundles the entry
// points, because loading three hundred files takes longer than the rest of startup. This file and its imports are
// JavaScript, because an installation from git may run them below node_modules, where Node.js strips no types.
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buildConsole } from './build-console.js';
import { areInstalled, installDependencies } from './dependencies.js';

const root = dirname(import.meta.dirname);
const stamp = join(root, 'dist', '.built');

/** @type {(path: string) => number} */
function newestMtimeMs(path) {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return 0;
  if (!stat.isDirectory()) return stat.mtimeMs;
  let newest = stat.mtimeMs;
  for (const name of readdirSync(path)) newest = Math.max(newest, newestMtimeMs(join(path, name)));
  return newest;
}

function isStale() {
  const sources = ['src', 'scripts', 'tsconfig.json', 'tsconfig.build.json', 'package.json', 'package-lock.json'];
  return Math.max(...sources.map((source) => newestMtimeMs(join(root, source)))) > newestMtimeMs(stamp);
}

/**
 * Creates V8's code cache and checks that the bundle starts. Without this, the first process to exit would write the
 * cache.
 * @param {string} bundles
 */
function warmCodeCache(bundles) {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-build-'));
  try {
    const script = join(root, 'scripts', 'warm-code-cache.cjs');
    // The builder's own variables must neither configure these brokers nor move their caches.
    const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(KAFKA|OTTLA)_/.test(name)));
    for (const stage of ['plain', 'features']) {
      const { status, stderr } = spawnSync(process.execPath, [script, bundles, directory, stage], {
        env,
        stdio: ['ignore', 'ignore', 'pipe'],
      });
      if (status !== 0) throw new Error(`the built bundle failed to start: exit code ${status}\n${stderr}`);
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function build() {
  const startMs = Date.now();
  // Standard output is left to npm, whose caller may be reading JSON from it.
  if (!existsSync(stamp)) console.error('Building Ottla. This can take a minute.');
  const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  const compiled = spawnSync(process.execPath, [tsc, '-p', join(root, 'tsconfig.build.json')], { stdio: 'inherit' });
  if (compiled.status !== 0) return compiled.status ?? 1;
  const bundles = join(root, 'dist/bundle');
  rmSync(bundles, { recursive: true, force: true });
  // An unchanged tree does not pay for loading the bundler.
  const { buildBundle, buildWorkers } = await import('./build-bundle.js');
  await buildWorkers(root, bundles);
  const { manifest, moduleIds, exports } = await buildBundle(root, bundles);
  // Node.js prints a whole source line with an uncaught error, so each part gets its own.
  const manifestText = JSON.stringify(manifest).replaceAll('],', '],\n');
  const load = readFileSync(join(root, 'scripts/load.cjs'), 'utf8').replace('MANIFEST', manifestText);
  writeFileSync(join(bundles, 'load.cjs'), load);
  // main.cjs repeats the loader instead of requiring it, because resolving another file takes a millisecond.
  const command = `#!/usr/bin/env node\n${load}\nexports.runCommandLine();\n`;
  writeFileSync(join(bundles, 'main.cjs'), command, { mode: 0o755 });
  const library = `{ ${exports.join(', ')} }`;
  writeFileSync(join(bundles, 'index.js'), `import bundle from './load.cjs';\n\nexport const ${library} = bundle;\n`);
  // A CommonJS entry point, for callers such as Jest that cannot `require` an ES module.
  writeFileSync(
    join(bundles, 'index.cjs'),
    `const ${library} = require('./load.cjs');\n\nmodule.exports = ${library};\n`,
  );
  const entries = join(root, 'scripts/entries');
  for (const name of readdirSync(entries)) copyFileSync(join(entries, name), join(bundles, name));
  /** @type {typeof import('./packaging/notices.ts')} */
  const { bundledNotices } = await import(new URL('../dist/scripts/packaging/notices.js', import.meta.url).href);
  writeFileSync(join(bundles, 'THIRD_PARTY_LICENSES'), bundledNotices([...moduleIds, ...(await buildConsole())]));
  warmCodeCache(bundles);
  // The stamp gets the build's start time, so that a file edited during the build makes it stale.
  writeFileSync(stamp, '');
  utimesSync(stamp, startMs / 1000, startMs / 1000);
  return 0;
}

const canRun = areInstalled('dependencies');
const canBuild = canRun && areInstalled('devDependencies');
const wantsBuild = !process.argv.includes('--if-stale') || isStale();
// A built tree whose tools were pruned is a deployment, which may have no network. Copying or pruning it changes file times.
if (process.argv.includes('--to-start') && canRun && !canBuild && newestMtimeMs(stamp) > 0) {
  if (wantsBuild) console.error('Starting the existing build, although some files are newer. "npm ci" rebuilds it.');
} else {
  if (!canBuild) installDependencies();
  if (wantsBuild) process.exitCode = await build();
}
