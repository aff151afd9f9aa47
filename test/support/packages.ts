// The built packages for other languages, and an environment like that of their users.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, join } from 'node:path';
import { thisPlatform } from '../../scripts/packaging/node-runtime.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from './processes.ts';
import { withLock } from './toolchain.ts';

/** Steps of scripts/packaging/main.ts. `runtime` stands for Ottla's folder and Node.js, which every other step needs. */
export type PackageKind = 'runtime' | 'python' | 'java' | 'archives';

const packagesPath = join(repositoryPath, 'dist', 'packages');

/** The folder in dist/packages that each step writes. */
const RESULTS = {
  runtime: 'runtime/ottla',
  node: `runtime/node-${thisPlatform}`,
  python: 'python',
  java: 'maven',
  archives: 'archives',
};
type Step = keyof typeof RESULTS;

/** Returns the names and modification times of the files below `folder`, except what tools cache there. */
function listFiles(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (/^(\..*|.*\.cache|target|__pycache__)$/.test(entry.name)) return [];
    return entry.isDirectory() ? listFiles(path) : [`${path} ${statSync(path).mtimeMs}`];
  });
}

async function runStepIfStale(step: Step): Promise<void> {
  const stampPath = join(packagesPath, `.built-${step}`);
  // The results count too, because a developer may have replaced them with those of another platform.
  const state = (): string =>
    [
      statSync(join(repositoryPath, 'dist', '.built')).mtimeMs,
      ...listFiles(join(repositoryPath, 'packages', step)),
      ...listFiles(join(packagesPath, RESULTS[step])),
    ].join('\n');
  if (existsSync(stampPath) && readFileSync(stampPath, 'utf8') === state()) return;
  rmSync(stampPath, { force: true });
  await runOrThrow(process.execPath, ['scripts/packaging/main.ts', step], { timeoutMs: 900_000 });
  writeFileSync(stampPath, state());
}

/**
 * Builds these kinds of package for this platform, or all of them, and returns the path of dist/packages. A step runs
 * only if its sources have changed, so test files can share the results.
 */
export async function builtPackages(...kinds: PackageKind[]): Promise<string> {
  mkdirSync(packagesPath, { recursive: true });
  const runSteps = (lock: string, steps: readonly Step[]): Promise<void> =>
    withLock(join(packagesPath, `.${lock}.lock`), async () => {
      for (const step of steps) await runStepIfStale(step);
    });
  await runSteps('runtime', ['runtime', 'node']);
  const chosen: PackageKind[] = kinds.length > 0 ? kinds : ['python', 'java', 'archives'];
  for (const kind of chosen) await runSteps(kind, [kind]);
  return packagesPath;
}

const NODE_COMMANDS = ['node', 'nodejs', 'npm', 'npx', 'corepack', 'ottla'];
let pathWithoutNode: string | undefined;

/** A folder such as /usr/bin also holds commands that the tests need, so it is replaced by links to those. */
function withoutNode(folder: string): string {
  if (!NODE_COMMANDS.some((name) => existsSync(join(folder, name)))) return folder;
  const links = temporaryFolder('path').path;
  for (const name of readdirSync(folder)) {
    if (!NODE_COMMANDS.includes(name)) symlinkSync(join(folder, name), join(links, name));
  }
  return links;
}

/** This process's environment without Node.js, npm and `ottla` on the PATH, and without their variables. */
export function environmentWithoutNode(): NodeJS.ProcessEnv {
  pathWithoutNode ??= (process.env['PATH'] ?? '').split(delimiter).map(withoutNode).join(delimiter);
  // npm's registry settings and certificates stay, because building the wheel from source needs them.
  const isRemoved = (name: string): boolean =>
    /^(NODE$|NODE_(?!EXTRA_CA_CERTS)|OTTLA_|INIT_CWD$|npm_(?!config_(registry|cafile|.*proxy)$))/.test(name);
  const kept = Object.entries(process.env).filter(([name]) => !isRemoved(name));
  return { ...Object.fromEntries(kept), PATH: pathWithoutNode };
}
