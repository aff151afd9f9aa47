/**
 * Makes a file system refuse what Windows refuses. Node.js opens every file with FILE_SHARE_DELETE, so an open file can
 * be renamed and removed. However:
 *
 * - A folder cannot be renamed while a file below it is open.
 * - A rename can replace neither an open file nor a folder.
 * - A file that is removed while it is open occupies its name until it is closed, as on FAT, on network shares and with
 *   older releases of Node.js. The name cannot be used again until then.
 * - A file that another program has open without FILE_SHARE_DELETE (`hold`) cannot be renamed, replaced or removed.
 */
import type { FileSystem } from '../../../src/io/file-system.ts';

interface OpenFile {
  path: string;
}

const openFiles = new WeakMap<FileSystem, Set<OpenFile>>();

function openFilesOf(fileSystem: FileSystem): Set<OpenFile> {
  if (!openFiles.has(fileSystem)) openFiles.set(fileSystem, new Set());
  return openFiles.get(fileSystem)!;
}

function refuse(syscall: string, path: string, code = 'EPERM'): never {
  throw Object.assign(new Error(`${code}: operation not permitted, ${syscall} '${path}'`), { code, syscall });
}

export interface Holder {
  /** The operations that were refused. A rename that would have blocked the event loop for a second is a `wait`. */
  readonly refusals: ('rename' | 'wait' | 'unlink')[];
  release(): void;
}

const holders = new WeakMap<FileSystem, { pattern: RegExp; refusals: Holder['refusals'] }>();

/** Another program opens every file whose path matches, as soon as it exists. */
export function hold(fileSystem: FileSystem, pattern: RegExp): Holder {
  const refusals = [];
  holders.set(fileSystem, { pattern, refusals });
  return { refusals, release: () => void holders.delete(fileSystem) };
}

function refuseIfHeld(fileSystem: FileSystem, operation: Holder['refusals'][0], path: string): void {
  const holder = holders.get(fileSystem);
  if (holder === undefined || !fileSystem.exists(path)) return;
  const isDirectory = fileSystem.stat(path).isDirectory;
  const paths = isDirectory ? fileSystem.list(path).map((name) => `${path}/${name}`) : [path];
  if (!paths.some((each) => holder.pattern.test(each))) return;
  holder.refusals.push(isDirectory && operation === 'wait' ? 'rename' : operation);
  refuse(operation === 'unlink' ? 'unlink' : 'rename', path, 'EBUSY');
}

/** `target` is a file system, or the prototype of a class of file systems. */
export function followWindowsRules<Target extends FileSystem>(target: Target): Target {
  if (target.protectsOpenFiles === true) return target;
  const { open, rename, remove, removeAsync, removeDirectory } = target;
  const rules: Pick<FileSystem, 'open' | 'rename' | `remove${'' | 'Async' | 'Directory'}` | 'protectsOpenFiles'> = {
    protectsOpenFiles: true,
    open(this: FileSystem, path, mode) {
      const files = openFilesOf(this);
      if (!this.exists(path) && [...files].some((file) => file.path === path)) refuse('open', path);
      const handle = open.call(this, path, mode);
      const file = { path };
      files.add(file);
      const close = handle.close.bind(handle);
      handle.close = () => {
        files.delete(file);
        close();
      };
      return handle;
    },
    rename(this: FileSystem, from, to, mode) {
      for (const path of [from, to]) refuseIfHeld(this, (mode ?? 'now') === 'now' ? 'wait' : 'rename', path);
      const files = [...openFilesOf(this)];
      if (files.some(({ path }) => path === to || path.startsWith(`${from}/`))) refuse('rename', from);
      if (this.exists(to) && this.stat(to).isDirectory) refuse('rename', from);
      rename.call(this, from, to, mode);
      for (const file of files) if (file.path === from) file.path = to;
    },
    remove(this: FileSystem, path) {
      refuseIfHeld(this, 'unlink', path);
      remove.call(this, path);
    },
    async removeAsync(this: FileSystem, path) {
      refuseIfHeld(this, 'unlink', path);
      await removeAsync.call(this, path);
    },
    removeDirectory(this: FileSystem, path) {
      refuseIfHeld(this, 'unlink', path);
      removeDirectory.call(this, path);
    },
  };
  return Object.assign(target, rules);
}
