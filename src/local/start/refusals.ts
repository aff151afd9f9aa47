/** Words what the system refuses at a start. Every front end passes its errors through here. */

import { tmpdir } from 'node:os';
import { join, resolve, sep } from 'node:path';
import { errorMessage } from '../../base/error-text.ts';
import { OttlaError } from '../../base/ottla-error.ts';
import { printable } from '../../base/printable.ts';
import { hasRemedy, withRemedy } from '../../log/storage-error.ts';
import { StartError } from '../../node/public-errors.ts';
import type { FrontEnd } from './front-ends.ts';
import type { GivenOptions } from './given-options.ts';
import { flagOf } from './option-table.ts';

interface Refusal extends NodeJS.ErrnoException {
  /** Node's permission model sets these two. */
  readonly permission?: string;
  readonly resource?: string;
}

export type RefusedStart = Pick<FrontEnd, 'syntax'> &
  Pick<GivenOptions, 'ephemeral' | 'dataDir' | 'propertiesFile' | 'config'>;

export const PROCESS_LIMIT_ADVICE =
  'Free some memory, or raise the limit on processes with "ulimit -u", or "--pids-limit" in Docker.';
const SOCKET_CALL = /^(listen|bind|connect|accept|address|getaddrinfo)/;
/** Node's permission model names no system call, and a replaced resolver may not either. */
const CODES_WITHOUT_CALL = ['ERR_ACCESS_DENIED', 'ENOTFOUND'];
const UNADVISED_CODES = ['OTTLA_START_FAILED', 'OTTLA_PORT_IN_USE'];
const DIRECTORY_SETTINGS = ['log.dirs', 'log.dir', 'metadata.log.dir'];
const PERMISSION_FLAGS: Readonly<Record<string, string>> = {
  FileSystemRead: '--allow-fs-read',
  FileSystemWrite: '--allow-fs-write',
  ChildProcess: '--allow-child-process',
  WorkerThreads: '--allow-worker',
  Net: '--allow-net',
};

/** Returns the error or the cause with which the kernel or Node's permission model has refused a call. */
export function refusalBehind(error: unknown): Refusal | null {
  if (!(error instanceof Error)) return null;
  return 'syscall' in error || CODES_WITHOUT_CALL.includes((error as Refusal).code ?? '')
    ? (error as Refusal)
    : refusalBehind(error.cause);
}

/** Returns an OttlaError that ends with the way out if a refusal has caused `error`, and otherwise `error` itself. */
export function withWayOut(error: unknown, start: RefusedStart): unknown {
  const refusal = refusalBehind(error);
  if (refusal === null) return error;
  const isWorded = error instanceof OttlaError;
  // The errors with other codes have their own advice.
  if (isWorded && !UNADVISED_CODES.includes(error.code)) return error;

  const failure = isWorded ? error : new StartError(printable(withRemedy(error as Error)), { cause: error });
  // The error for the clients' temporary folder already names TMPDIR.
  if (hasRemedy(refusal) || (isWorded && refusal.syscall === 'mkdtemp')) return failure;

  const { message, stack } = failure;
  const advice = printable(wayOut(refusal, start, isWorded));
  failure.message = `${message}${/[.?]$/.test(message) ? '' : '.'} ${advice}`;
  // Test runners print the stack, which starts with a copy of the message.
  if (stack !== undefined) failure.stack = stack.replace(message, () => failure.message);
  return failure;
}

/** Without this permission, `listen` throws from a later tick, where no caller can catch the error. */
export function checkNetPermission(): void {
  if (process.permission?.has('net') !== false) return;
  throw Object.assign(new Error('Ottla cannot listen on a port.'), { code: 'ERR_ACCESS_DENIED', permission: 'Net' });
}

/** Words a refusal outside the data directory, with its way out. Returns null for any other error. */
export function refusalText(error: unknown): string | null {
  return refusalBehind(error) && errorMessage(withWayOut(error, { syntax: 'flags', ephemeral: true }));
}

/** `isOfNode` is true if a node or a cluster has worded the error. The only files that they use are their data. */
function wayOut(refusal: Refusal, start: RefusedStart, isOfNode: boolean): string {
  const { code, syscall = '', path } = refusal;
  if (code === 'ERR_ACCESS_DENIED') return permissionAdvice(refusal, start);
  if (syscall === 'uv_cwd') return 'The working directory was deleted or cannot be read. Change to another folder.';
  if (syscall === 'uv_interface_addresses')
    return `The system does not list its network interfaces. Listen on one address, such as 127.0.0.1, with ${nameOf('host', start)}.`;
  if (syscall.startsWith('spawn')) return spawnAdvice(refusal);
  if (SOCKET_CALL.test(syscall) || code === 'ENOTFOUND') return socketAdvice(refusal, start);
  if (syscall.startsWith('uv_'))
    return 'The system refused this call. Allow it in the sandbox, or start Ottla outside it.';

  const isData = start.ephemeral !== true && (isOfNode || path === undefined || isOfDataDirectory(path, start));
  if (isData) return `${dataProblem(refusal)} ${otherStorage(start)}`;
  if (path?.startsWith(join(tmpdir(), 'ottla-'))) return 'Set TMPDIR to a writable directory.';
  return 'Check that the file exists, and that this user and any sandbox may use it.';
}

/** A start also creates the folders above its data directory. */
function isOfDataDirectory(path: string, { dataDir = 'data' }: RefusedStart): boolean {
  const [file, directory] = [path, dataDir].map((each) => resolve(each) + sep);
  return file!.startsWith(directory!) || directory!.startsWith(file!);
}

function dataProblem({ code, syscall }: Refusal): string {
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return "The data directory's disk has no space left for this user. To keep its records, free some space.";
  if (code === 'EROFS') return 'The data directory is on a read-only file system.';
  if (code === 'EIO') return "The data directory's disk has failed.";
  if (syscall === 'fsync' || syscall === 'fdatasync')
    return "The data directory's file system cannot sync, as on some shared folders, so records would not be safe there.";
  if (code === 'EACCES' || code === 'EPERM')
    return 'This user lacks a permission in the data directory, or its file system forbids the operation. To keep its records, correct its owner or permissions.';
  if (code === 'ENOTDIR' || code === 'EEXIST' || code === 'EISDIR')
    return 'A file or a broken link stands where a folder must be, or the reverse.';
  if (code === 'ELOOP') return "The data directory's path has a loop of symbolic links.";
  if (code === 'ENAMETOOLONG') return "The data directory's path is too long.";
  return 'The system refused an operation that the data directory needs.';
}

function otherStorage(start: RefusedStart): string {
  const set = DIRECTORY_SETTINGS.filter((name) => start.config?.[name] !== undefined);
  const names = set.length > 0 ? set : [nameOf('dataDir', start), ...(start.propertiesFile ? ['log.dirs'] : [])];
  return `Choose another folder with ${names.join(' or ')}, or ${inMemory(start)}.`;
}

/** A start refuses the two options together. */
function inMemory(start: RefusedStart): string {
  const instead = start.dataDir === undefined ? '' : ` in place of ${nameOf('dataDir', start)}`;
  return `keep the data in memory with ${nameOf('ephemeral', start)}${instead}`;
}

function permissionAdvice({ permission = '', resource }: Refusal, start: RefusedStart): string {
  const flag = PERMISSION_FLAGS[permission];
  const lift = flag === undefined ? 'Start Node.js without that model' : `Start Node.js with ${flag}`;
  const what = permission.startsWith('FileSystem') && resource ? `access to ${resource}` : 'this';
  // Some releases of Node.js refuse fsync and links whatever the flags allow, and then name no permission.
  const mayBeData = start.ephemeral !== true && (flag === undefined || permission.startsWith('FileSystem'));
  const alternative = mayBeData ? `, or ${inMemory(start)}` : '';
  return `Node's permission model has refused ${what}. ${lift}${alternative}.`;
}

function socketAdvice({ code, syscall }: Refusal, start: RefusedStart): string {
  if (code === 'EADDRINUSE') return 'To run beside that program, choose another port. Port 0 picks a free one.';
  if (code === 'EADDRNOTAVAIL' || code === 'ENOTFOUND' || syscall === 'getaddrinfo') {
    const local = start.syntax === 'flags' ? '--host 127.0.0.1' : "host: '127.0.0.1'";
    return `A single node or a local cluster can also run with ${local}, if the loopback interface is up.`;
  }
  const sandbox = 'If a sandbox or a firewall is in use, it must allow listening and connecting on this machine.';
  if (code === 'EACCES' && syscall === 'listen') return `Choose another port, above 1023. ${sandbox}`;
  if (code === 'ENETUNREACH' || code === 'ETIMEDOUT') return `Check that the loopback interface is up. ${sandbox}`;
  return `The system refused a socket. ${sandbox}`;
}

function spawnAdvice({ code }: Refusal): string {
  return code === 'EAGAIN' || code === 'ENOMEM'
    ? `The system refused a new process. ${PROCESS_LIMIT_ADVICE}`
    : 'The system refused a new process. Let this user, and any sandbox, start child processes.';
}

/** This ignores where the user gave an option, because a flag also wins over a project file. */
function nameOf(option: 'dataDir' | 'ephemeral' | 'host', { syntax }: RefusedStart): string {
  return syntax === 'flags' ? flagOf(option)! : `'${option}'`;
}
