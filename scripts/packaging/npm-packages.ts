// Fetches packages with npm, so that the user's registry, proxy and credentials apply. Tarballs are kept in .cache/,
// and their hashes are verified on every use.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { readTar } from './archive-formats.ts';
import { root } from './checkout.ts';
import type { TreeFile } from './file-tree.ts';

export interface PinnedPackage {
  readonly name: string;
  readonly version: string;
  /** The tarball's SHA-512, in the form of package-lock.json. */
  readonly integrity: string;
}

const cache = join(root, '.cache', 'npm-packages');

/** The name that `npm pack` gives the tarball. */
const fileNameOf = ({ name, version }: PinnedPackage): string =>
  `${name.replace('@', '').replace('/', '-')}-${version}.tgz`;

function isIntact(folder: string, pinned: PinnedPackage): boolean {
  const path = join(folder, fileNameOf(pinned));
  if (!existsSync(path)) return false;
  return `sha512-${createHash('sha512').update(readFileSync(path)).digest('base64')}` === pinned.integrity;
}

/** Prefers the npm that belongs to this Node.js, because a Python build has neither of them on the PATH. */
function npmCommand(): [string, ...string[]] {
  const script = ['../lib', 'lib', '.']
    .map((folder) => join(dirname(process.execPath), folder, 'node_modules/npm/bin/npm-cli.js'))
    .find((path) => existsSync(path));
  if (script !== undefined) return [process.execPath, script];
  return process.platform === 'win32' ? ['cmd.exe', '/c', 'npm'] : ['npm'];
}

function download(packages: readonly PinnedPackage[]): void {
  mkdirSync(cache, { recursive: true });
  // Another build may use the cache at the same time, so only complete files are renamed into it.
  const folder = mkdtempSync(join(cache, 'download-'));
  try {
    const specs = packages.map(({ name, version }) => `${name}@${version}`);
    const [command, ...args] = npmCommand();
    const options = ['--ignore-scripts', '--prefer-offline', '--dry-run=false', '--loglevel=error'];
    const { status, error, stderr } = spawnSync(command, [...args, 'pack', ...options, ...specs], {
      cwd: folder,
      encoding: 'utf8',
    });
    if (status !== 0) throw new Error(`npm could not fetch ${specs.join(', ')}:\n${error?.message ?? stderr}`);
    for (const pinned of packages) {
      if (!isIntact(folder, pinned)) {
        throw new Error(
          `${pinned.name}@${pinned.version} does not have the pinned hash ${pinned.integrity}. Check npm's registry setting.`,
        );
      }
      renameSync(join(folder, fileNameOf(pinned)), join(cache, fileNameOf(pinned)));
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns the files of each package, with paths relative to the package's folder. */
export function fetchPackages(packages: readonly PinnedPackage[]): TreeFile[][] {
  const missing = packages.filter((pinned) => !isIntact(cache, pinned));
  if (missing.length > 0) download(missing);
  return packages.map((pinned) =>
    readTar(gunzipSync(readFileSync(join(cache, fileNameOf(pinned))))).map((file) => ({
      ...file,
      path: file.path.slice(file.path.indexOf('/') + 1),
    })),
  );
}

export function fetchFile(pinned: PinnedPackage, path: string): Buffer {
  const file = fetchPackages([pinned])[0]!.find((candidate) => candidate.path === path);
  if (file === undefined) throw new Error(`${pinned.name}@${pinned.version} has no file ${path}.`);
  return file.content;
}
