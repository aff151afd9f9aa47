// The command line of scripts/package.js.
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildArchives } from './archives.ts';
import { root } from './checkout.ts';
import { buildNodeRuntime, PLATFORMS, type Platform, thisPlatform } from './node-runtime.ts';
import { buildRuntime } from './runtime.ts';

const USAGE = `Usage: npm run package -- [step ...] [--platform NAME]

Without a step, all of them run in this order. The last three use the results of the first two.
  runtime   Ottla with its dependencies; --out DIR chooses another folder
  node      Node.js
  python    the wheel; needs Python
  java      the Maven repository; needs a JDK and Maven
  archives  the archives

--platform can be repeated, and defaults to this machine: ${PLATFORMS.join(', ')} or all.`;

const packages = join(root, 'dist', 'packages');
const runtime = join(packages, 'runtime', 'ottla');
const nodeFolderOf = (platform: Platform): string => join(packages, 'runtime', `node-${platform}`);

function choosePlatforms(names: readonly string[]): Platform[] {
  const unknown = names.find((name) => name !== 'all' && !PLATFORMS.includes(name as Platform));
  if (unknown !== undefined) {
    throw new Error(`There is no Node.js for "${unknown}". Use --platform with ${PLATFORMS.join(', ')} or all.`);
  }
  return PLATFORMS.filter((platform) => names.includes('all') || names.includes(platform));
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    options: { platform: { type: 'string', multiple: true }, out: { type: 'string' }, help: { type: 'boolean' } },
    allowPositionals: true,
  });
  if (values.help === true) return console.log(USAGE);
  // The runtime and the wheel can be built on any platform, so only the other steps check it.
  const platforms = (): Platform[] => choosePlatforms(values.platform ?? [thisPlatform]);
  const nodeRuntimes = () => Object.fromEntries(platforms().map((platform) => [platform, nodeFolderOf(platform)]));
  const load = (name: string) => import(`./${name}.js`);
  const steps: Record<string, { out: string; build(out: string): void | Promise<void> }> = {
    runtime: { out: resolve(values.out ?? runtime), build: buildRuntime },
    node: {
      out: join(packages, 'runtime'),
      build() {
        for (const platform of platforms()) buildNodeRuntime(platform, nodeFolderOf(platform));
      },
    },
    python: {
      out: join(packages, 'python'),
      build: async (out) => (await load('python')).buildPython({ runtime, out }),
    },
    java: {
      out: join(packages, 'maven'),
      build: async (out) => (await load('java')).buildJava({ runtime, nodeRuntimes: nodeRuntimes(), out }),
    },
    archives: {
      out: join(packages, 'archives'),
      build: (out) => buildArchives({ runtime, nodeRuntimes: nodeRuntimes(), out }),
    },
  };
  const unknown = positionals.find((name) => !Object.hasOwn(steps, name));
  if (unknown !== undefined) throw new Error(`There is no step "${unknown}".\n\n${USAGE}`);
  if (values.out !== undefined && positionals.join() !== 'runtime') {
    throw new Error('--out applies only to the step "runtime". Run that step alone.');
  }
  for (const [name, { out, build }] of Object.entries(steps)) {
    if (positionals.length > 0 && !positionals.includes(name)) continue;
    const startMs = performance.now();
    await build(out);
    console.log(`${name}: ${relative('.', out)} (${((performance.now() - startMs) / 1000).toFixed(1)} s)`);
  }
}

try {
  await main();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
