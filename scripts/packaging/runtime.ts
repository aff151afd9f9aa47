// Assembles Ottla's folder, which the wheel, the jar and the archives contain. It has the addons of every supported
// platform, so one copy runs everywhere as `node FOLDER/dist/bundle/main.cjs`.
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { manifest, root } from './checkout.ts';
import { moveInto, readTree, writeTree } from './file-tree.ts';
import { LICENSES_FILE, thirdPartyLicenses } from './licenses.ts';
import { fetchPackages, type PinnedPackage } from './npm-packages.ts';

interface LockedPackage extends Omit<PinnedPackage, 'name'> {
  readonly dev?: boolean;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly os?: readonly string[];
  readonly cpu?: readonly string[];
}

const SYSTEMS = ['linux', 'darwin', 'win32'];
const PROCESSORS = ['x64', 'arm64'];

/** Types, source maps, documentation, and V8's code caches, which are valid only for one binary of Node.js. */
export const UNUSED_FILE = /\.([cm]?ts|map|cache)$|(^|\/)(readme|changelog)\.md$/i;

function productionPackages(): (LockedPackage & { name: string; path: string })[] {
  const lock = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  return Object.entries<LockedPackage>(lock.packages)
    .filter(([path, { dev }]) => path !== '' && dev !== true)
    .filter(([, { os = SYSTEMS }]) => os.some((system) => SYSTEMS.includes(system)))
    .filter(([, { cpu = PROCESSORS }]) => cpu.some((processor) => PROCESSORS.includes(processor)))
    .map(([path, locked]) => ({ ...locked, path, name: path.split('node_modules/').at(-1)! }));
}

function runtimeManifest(): string {
  const fields = ['name', 'version', 'description', 'license', 'type', 'engines', 'bin', 'main', 'dependencies'];
  return `${JSON.stringify(Object.fromEntries(fields.map((field) => [field, manifest[field]])), null, 2)}\n`;
}

/** The user chooses `out`, so it is deleted only if it is the result of an earlier run. */
function checkReplaceable(out: string): void {
  const entries = existsSync(out) ? readdirSync(out) : [];
  const own = [LICENSES_FILE, 'LICENSE', 'package.json', 'dist', 'node_modules'];
  if (entries.length === 0 || (entries.includes(LICENSES_FILE) && entries.every((name) => own.includes(name)))) return;
  throw new Error(`${out} contains other files. Pass a new or empty folder to --out.`);
}

export function buildRuntime(out: string): void {
  checkReplaceable(out);
  const locked = productionPackages();
  const packages = fetchPackages(locked).map((files, index) => ({ ...locked[index]!, files }));
  const bundled = readFileSync(join(root, 'dist/bundle', LICENSES_FILE), 'utf8');
  const files = [
    { path: LICENSES_FILE, content: Buffer.from(thirdPartyLicenses(bundled, packages)) },
    { path: 'LICENSE', content: readFileSync(join(root, 'LICENSE')) },
    { path: 'package.json', content: Buffer.from(runtimeManifest()) },
    ...moveInto('dist/bundle', readTree(join(root, 'dist/bundle'))),
    ...packages.flatMap((installed) => moveInto(installed.path, installed.files)),
  ];
  rmSync(out, { recursive: true, force: true });
  writeTree(
    out,
    files.filter(({ path }) => !UNUSED_FILE.test(path)),
  );
}
