// Wine 10 from Debian 13, unpacked into .cache/ with its own C library, so that it also runs on Debian 12. That release's
// Wine 8 cannot start Node.js.
import { existsSync, mkdirSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cachePath, type RunningProcess, runOrThrow, startProcess, temporaryFolder } from '../../support/processes.ts';
import { cached, type Toolchain } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { debian, unpackPackages } from './debian-packages.ts';

/** Console programs need none of Wine's libraries for graphics, sound or devices. */
const PACKAGES = ['wine64', 'libwine', 'libc6', 'libunwind8', 'libz-mingw-w64', 'patchelf'];
/** Without the first two, Wine does not try to download Mono and Gecko. The others use the host's desktop and devices. */
const DISABLED_MODULES = 'mscoree,mshtml,winemenubuilder.exe,winebth.sys,winebus.sys,wineusb.sys';

const [ESCAPE, BELL] = ['\x1b', '\x07'];
const CURSOR_FORWARD = new RegExp(`${ESCAPE}\\[\\d*C`, 'g');
const WINDOW_TITLE = new RegExp(`${ESCAPE}\\][^${BELL}]*${BELL}`, 'g');

async function install(root: string): Promise<void> {
  await unpackPackages(PACKAGES, root);
  const libraries = join(root, 'usr/lib/x86_64-linux-gnu');
  const loader = join(libraries, 'ld-linux-x86-64.so.2');
  await runOrThrow(loader, [
    ...['--library-path', libraries, join(root, 'usr/bin/patchelf')],
    ...['--set-interpreter', loader, '--force-rpath', '--set-rpath', libraries],
    ...['wine64', 'wineserver64'].map((name) => join(root, 'usr/lib/wine', name)),
  ]);
  // Outside /usr, the server looks for its data in share/wine/wine.
  symlinkSync('.', join(root, 'usr/share/wine/wine'));
  // Wine loads a library from its own folder only with this mark, which installing the package would add.
  const zlib = readFileSync(join(root, 'usr/x86_64-w64-mingw32/lib/zlib1.dll'));
  zlib.write('Wine builtin DLL'.padEnd(32, '\0'), 64);
  writeFileSync(join(libraries, 'wine/x86_64-windows/zlib1.dll'), zlib);
}

/** Returns the folder of Wine's programs. */
export async function prepareWine(): Promise<Toolchain<string>> {
  if (debian.kind === 'missing') return debian;
  // The patched programs hold absolute paths, so a cache that has moved is filled again.
  mkdirSync(cachePath, { recursive: true });
  const root = await cached('wine', ['trixie', ...PACKAGES, realpathSync(cachePath)], (path) =>
    install(realpathSync(path)),
  );
  return { kind: 'ready', tools: join(root, 'usr/lib/wine') };
}

/** Starts a new Windows installation. Its only drive is C:, so programs see neither /proc nor the checkout. */
export async function startWine(programs: string) {
  const { path: prefix, remove } = temporaryFolder('wine');
  const drive = join(prefix, 'drive_c');
  mkdirSync(drive);
  mkdirSync(join(prefix, 'dosdevices'));
  symlinkSync(drive, join(prefix, 'dosdevices/c:'));
  // Nothing is inherited. In particular, Debian's Wine aborts if TMPDIR is set.
  const env = {
    HOME: prefix,
    LC_ALL: 'C.UTF-8',
    WINEPREFIX: prefix,
    WINEDEBUG: '-all',
    WINEDLLOVERRIDES: `${DISABLED_MODULES}=`,
  };
  const server = startProcess(join(programs, 'wineserver64'), ['--foreground', '--persistent'], { env });
  await until(() => server.output() !== '' || existsSync(`/proc/${server.pid}/cwd/socket`));
  if (server.output() !== '') throw new Error(`wineserver failed: ${server.output()}`);
  // Without /run/user, Debian's server creates a folder for its socket and never removes it.
  const socketFolder = /^\/tmp\/wine-\w+/.exec(realpathSync(`/proc/${server.pid}/cwd`))?.[0];
  let count = 0;

  /** The output goes to a file, because Node.js for Windows cannot open a Unix pipe. */
  function start(args: readonly string[], variables: NodeJS.ProcessEnv = {}, cwd = drive): RunningProcess {
    const log = join(prefix, `${count++}.log`);
    writeFileSync(log, '');
    const command = ['-c', 'exec "$@" >>"$0" 2>&1', log, join(programs, 'wine64'), ...args];
    const running = startProcess('/bin/sh', command, { cwd, env: { ...env, ...variables }, ownSession: true });
    return { ...running, output: () => readFileSync(log, 'utf8') };
  }

  /** The line is in a batch file, so nothing quotes it again. */
  function batchFile(line: string): string {
    const name = `line-${count++}.cmd`;
    writeFileSync(join(drive, name), `@echo off\r\n${line}\r\n`);
    return `C:\\${name}`;
  }

  /** Returns functions that run a line in cmd.exe. With `console`, it has a console, and its standard input is the keyboard. */
  function shell(variables: NodeJS.ProcessEnv) {
    return {
      cmd: (line: string, cwd = drive, more: NodeJS.ProcessEnv = {}): RunningProcess =>
        start(['cmd', '/c', batchFile(line)], { ...variables, ...more }, cwd),
      console(line: string, cwd = drive, more: NodeJS.ProcessEnv = {}): RunningProcess {
        const command = `stty cols 250 rows 100; exec '${join(programs, 'wine64')}' cmd /c '${batchFile(line)}'`;
        const options = { cwd, env: { ...env, PATH: '/usr/bin:/bin', ...variables, ...more }, stdin: true };
        const running = startProcess('script', ['-qec', command, '/dev/null'], options);
        // The console moves the cursor instead of writing spaces.
        return { ...running, output: () => running.output().replace(CURSOR_FORWARD, ' ').replace(WINDOW_TITLE, '') };
      },
    };
  }

  async function stop(): Promise<void> {
    // On SIGINT, the server ends all of its programs.
    await server.stop('SIGINT');
    if (socketFolder !== undefined) rmSync(socketFolder, { recursive: true, force: true });
    remove();
  }

  await start(['wineboot', '--init']).exited;
  return { drive, start, shell, stop };
}
