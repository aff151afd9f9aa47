// The script of npm's lifecycle events. It builds dist/ when the package is packed, installed from a git URL, or set up
// in a checkout. Plain JavaScript without dependencies: it runs before anything has been installed or compiled.
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  statSync,
  unlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { areInstalled } from './dependencies.js';

const root = dirname(import.meta.dirname);
const { env } = process;
const isGlobal = env.npm_config_global === 'true' || env.npm_config_location === 'global';

/**
 * Standard output is left to npm, whose caller may be reading JSON from it.
 * @type {(command: string, args: string[]) => void}
 */
function run(command, args) {
  const { status, error } = spawnSync(command, args, { cwd: root, stdio: ['ignore', 2, 2] });
  if (error !== undefined) throw error;
  if (status !== 0) process.exit(status ?? 1);
}

/**
 * For `npm install --global <git URL>`, npm 10 and 11 prepare their temporary clone with a second `npm install`, which
 * inherits `--global` by mistake. It replaces the package's folder, and the dependencies in it, with a link to the
 * clone. The first npm then deletes the clone and reports success. Returns the path of that link, or null in every
 * other case.
 */
function linkToTemporaryClone() {
  if (!isGlobal || env._PACOTE_NO_PREPARE_ === undefined || env.npm_config_global_prefix === undefined) return null;
  const path = join(env.npm_config_global_prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules', 'ottla');
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink && realpathSync(path) === realpathSync(root) ? path : null;
}

/** @param {string} target */
function copyRuntimeDependencies(target) {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  for (const [path, { dev }] of Object.entries(packages)) {
    // The native packages of other platforms are not installed.
    if (path === '' || dev === true || !existsSync(join(root, path))) continue;
    cpSync(join(root, path), join(target, path), { recursive: true });
  }
}

function prepare() {
  // npm 10 runs `prepare` even for `npm pack --ignore-scripts`.
  if (env.npm_config_ignore_scripts === 'true') return;
  const installed = linkToTemporaryClone();
  if (installed !== null) {
    unlinkSync(installed);
    mkdirSync(installed);
  }
  const isInstall = !isGlobal && env.INIT_CWD === root && ['ci', 'install'].includes(env.npm_command ?? '');
  if (isInstall && !areInstalled('devDependencies')) {
    console.error(
      'Ottla was not built, because its development dependencies were omitted. Run "npm ci --include=dev".',
    );
    return;
  }
  run(process.execPath, [join(root, 'scripts', 'build.js'), '--if-stale']);
  if (installed !== null) copyRuntimeDependencies(installed);
}

/**
 * Keeps the manifest's modification time, so that the build does not become stale.
 * @param {{ from: string, to: string }} names
 */
function renameScript({ from, to }) {
  const path = join(root, 'package.json');
  const { atime, mtime } = statSync(path);
  writeFileSync(path, readFileSync(path, 'utf8').replace(`"${from}":`, `"${to}":`));
  utimesSync(path, atime, mtime);
}

// npm 11 warns when it installs a tarball that has a `prepare` script, but a global install from a git URL runs no other.
// The script is therefore packed as `postprepare`. If packing fails, `npm ci` still runs it, and that restores its name.
const event = env.npm_lifecycle_event;
if (event === 'postpack' || event === 'postprepare') renameScript({ from: 'postprepare', to: 'prepare' });
if (event !== 'postpack') prepare();
if (event === 'prepack') renameScript({ from: 'prepare', to: 'postprepare' });
