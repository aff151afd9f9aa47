/**
 * Makes a file system refuse what Windows refuses. Node.js opens every file with FILE_SHARE_DELETE, so an open file can
 * be renamed and removed. However:
 *
 * - A folder cannot be renamed while a file below it is open.
 * - A rename can replace neither an open file nor a folder.
 * - A file that is removed while it is open occupies its name until it is closed, as on FAT, on network shares and with
 *   older releases of Node.js. The name cannot be used again until then.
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

function refuse(syscall: string, path: string): never {
  throw Object.assign(new Error(`EPERM: operation not permitted, ${syscall} '${path}'`), { code: 'EPERM', syscall });
}

/** `target` is a file system, or the prototype of a class of file systems. */
export function followWindowsRules<Target extends FileSystem>(target: Target): Target {
  if (target.protectsOpenFiles === true) return target;
  const { open, rename } = target;
  const rules: Pick<FileSystem, 'open' | 'rename' | 'protectsOpenFiles'> = {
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
    rename(this: FileSystem, from, to, freeing) {
      const files = [...openFilesOf(this)];
      if (files.some(({ path }) => path === to || path.startsWith(`${from}/`))) refuse('rename', from);
      if (this.exists(to) && this.stat(to).isDirectory) refuse('rename', from);
      rename.call(this, from, to, freeing);
      for (const file of files) if (file.path === from) file.path = to;
    },
  };
  return Object.assign(target, rules);
}
