// Installs the tools that the compatibility tests need on Debian: `node scripts/ci-install.ts [name ...]`. Without
// names it installs all of them. Tools that are already present are left alone. Only CI runs this; on a developer's
// machine, tests that lack a tool are skipped. It runs before anything is installed, so it imports no package.
import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

const unpackedPath = join(import.meta.dirname, '..', '.cache', 'debian');

/** For each tool, a command that detects it, the packages to install, and the packages to unpack into `unpackedPath`. */
const tools: Readonly<Record<string, { check: string[]; packages: string[]; unpacked?: string[] }>> = {
  // The tests need Java 25, Maven 3.10, Python 3.15 and Go 1.27. Debian's are too old, so these are only checked.
  java: { check: ['javac', '-version'], packages: [] },
  maven: { check: ['mvn', '-v'], packages: [] },
  'python3-venv': { check: ['python3', '-c', 'import venv, ensurepip'], packages: [] },
  go: { check: ['go', 'version'], packages: [] },
  'g++': { check: ['g++', '--version'], packages: ['g++'] },
  git: { check: ['git', '--version'], packages: ['git'] },
  make: { check: ['make', '--version'], packages: ['make'] },
  // Debian's Rust has neither `cargo info` nor the copyright list that the licence notices need.
  rust: { check: ['cargo', '--version'], packages: [] },
  gnupg: { check: ['gpg-agent', '--version'], packages: ['gnupg'] },
  kcat: { check: ['kcat', '-V'], packages: ['kcat'] },
  openssl: { check: ['openssl', 'version'], packages: ['openssl'] },
  zsh: { check: ['zsh', '--version'], packages: ['zsh'] },
  valgrind: { check: ['valgrind', '--version'], packages: ['valgrind'] },
  chromium: { check: ['chromium', '--version'], packages: ['chromium', 'fonts-liberation'] },
  iproute2: { check: ['ip', '-V'], packages: ['iproute2'] },
  curl: { check: ['curl', '--version'], packages: ['curl'] },
  postgresql: { check: ['sh', '-c', 'ls /usr/lib/postgresql/*/bin/initdb'], packages: ['postgresql'] },
  // Installing the server would start it. Its program is a link into redis-tools.
  redis: {
    check: [join(unpackedPath, 'usr', 'bin', 'redis-server'), '--version'],
    packages: ['redis-tools'],
    unpacked: ['redis-server', 'redis-tools'],
  },
  'sasl-gssapi': {
    check: ['sh', '-c', 'ls /usr/lib/*/sasl2/libgssapiv2.so'],
    packages: ['libsasl2-modules-gssapi-mit'],
  },
  // Installing the programs would start two services, search DNS for a realm and write /etc/krb5.conf.
  'mit-kerberos': {
    check: [join(unpackedPath, 'usr', 'bin', 'ktutil')],
    packages: ['libkadm5srv-mit12', 'libverto1', 'libverto-libev1', 'libss2'],
    unpacked: ['krb5-kdc', 'krb5-admin-server', 'krb5-user'],
  },
  // This is the Kerberos of macOS. Installing its programs would write /etc/krb5.conf too.
  heimdal: {
    check: [join(unpackedPath, 'usr', 'bin', 'kgetcred'), '--version'],
    packages: ['libgssapi3-heimdal', 'libkafs0-heimdal'],
    unpacked: ['heimdal-clients'],
  },
};

const runs = ([command, ...args]: readonly string[]): boolean =>
  spawnSync(command!, args, { stdio: 'ignore' }).status === 0;

function asRoot(...command: string[]): boolean {
  if (process.getuid?.() !== 0) command.unshift('sudo', '-n');
  const [program, ...rest] = command;
  const environment = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  return spawnSync(program!, rest, { stdio: ['ignore', 'inherit', 'inherit'], env: environment }).status === 0;
}

const aptGet = (...args: string[]): boolean => asRoot('apt-get', '-o', 'DPkg::Lock::Timeout=120', ...args);

/** Nothing is compiled with this toolchain, so its dependencies are left out. */
function installRust(): void {
  const prefix = join(homedir(), '.cache', 'ottla-rust');
  const args = ['create', '-qy', '-p', prefix, '-c', 'conda-forge', '--no-deps', 'rust'];
  if (spawnSync('micromamba', args, { stdio: 'inherit' }).status === 0) {
    asRoot('ln', '-sf', join(prefix, 'bin', 'cargo'), join(prefix, 'bin', 'rustc'), '/usr/local/bin');
  } else console.error('Rust comes from conda-forge. Install micromamba, or install Rust with rustup.');
}

function unpack(packages: readonly string[]): void {
  mkdirSync(unpackedPath, { recursive: true });
  const options: SpawnSyncOptions = { cwd: unpackedPath, stdio: ['ignore', 'inherit', 'inherit'] };
  spawnSync('apt-get', ['download', ...packages], options);
  for (const file of readdirSync(unpackedPath).filter((name) => name.endsWith('.deb'))) {
    spawnSync('dpkg-deb', ['--extract', file, '.'], options);
    rmSync(join(unpackedPath, file));
  }
}

const asked = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(tools);
const unknown = asked.filter((name) => !(name in tools));
if (unknown.length > 0) {
  console.error(`unknown: ${unknown.join(', ')}; known: ${Object.keys(tools).join(', ')}`);
  process.exit(2);
}
const missing = asked.filter((name) => !runs(tools[name]!.check));
if (missing.length > 0) {
  console.log(`installing ${missing.join(', ')}`);
  if (!aptGet('update')) console.error('apt-get update failed; trying with the lists there are');
  aptGet('install', '-y', '--no-install-recommends', ...missing.flatMap((name) => tools[name]!.packages));
  const unpacked = missing.flatMap((name) => tools[name]!.unpacked ?? []);
  if (unpacked.length > 0) unpack(unpacked);
  if (missing.includes('rust')) installRust();
}
const still = asked.filter((name) => !runs(tools[name]!.check));
if (still.length > 0) console.error(`could not be installed: ${still.join(', ')}`);
process.exitCode = still.length > 0 ? 1 : 0;
