/** How the user runs this CLI, so that the commands it suggests can be pasted into the same shell. */

import { existsSync, realpathSync } from 'node:fs';
import { basename, delimiter, isAbsolute, join, relative, sep } from 'node:path';
import { isSamePath } from '../base/same-path.ts';
import { quotedWord } from '../base/shell-word.ts';
import { render, type Shell, type Wording } from '../base/suggestion.ts';

const isWindows = (): boolean => process.platform === 'win32';

/** `shown` chooses the form of a path. By default, it is relative if the working directory contains it. */
export function invocation(
  script: string = process.argv[1] ?? 'ottla',
  environment = process.env,
  shown = shortPath,
): string {
  const { OTTLA_LAUNCHER: launcher, PATH: searchPath, npm_execpath: packageManager } = environment;
  if (launcher) {
    const [program = '', ...args] = launcher.split('\n');
    // uv adds the program's folder to the PATH of this process only.
    return [programWord(program, environment['UV'] ? '' : (searchPath ?? ''), shown), ...args.map(shellWord)].join(' ');
  }
  const { bun, deno } = process.versions;
  // Without a PATH, nothing is known about the user's shell, and the usual names are the best guess.
  const isFound = (name: string): boolean => searchPath === undefined || lookUp(name, searchPath) !== undefined;
  if (bun === undefined && deno === undefined && isFound('node')) {
    const project = /^(.*)node_modules[\\/]\.bin[\\/]/.exec(script)?.[1];
    // Outside the project, npx would download another copy.
    const isLocalInstall =
      (project !== undefined && (searchPath === undefined || /^[.\\/]*$/.test(relativePath(project)))) ||
      (packageManager !== undefined && script.includes('node_modules'));
    // In a clone, npx runs the clone's own command.
    const isStartedInClone =
      environment['npm_package_name'] === 'ottla' && environment['npm_lifecycle_event'] === 'start';
    if ((isLocalInstall || isStartedInClone) && isFound('npx')) return 'npx ottla';
    if (basename(script) === 'ottla') return programWord(script, searchPath, shown);
    // Version managers put a shim on the PATH, so `node` need not be this executable itself.
    return `node ${shellWord(shown(script))}`;
  }
  const runtime = programWord(process.execPath, searchPath ?? '', shown);
  return `${runtime}${deno === undefined ? '' : ' run -A'} ${shellWord(shown(script))}`;
}

/** Returns the program's name if the shell finds it under that name, and otherwise its path. */
function programWord(path: string, searchPath: string | undefined, shown: typeof shortPath): string {
  const name = basename(path).replace(/\.(exe|cmd)$/i, '');
  if (searchPath === undefined || isSameProgram(lookUp(name, searchPath), path)) return shellWord(name);
  const short = shown(path);
  const word = isAbsolute(short) ? short : `.${sep}${short}`;
  // PowerShell reads a command that starts with a quote as a string.
  return isWindows() ? word.replace(/[^\\/]+/g, shellWord) : shellWord(word);
}

function lookUp(name: string, searchPath: string): string | undefined {
  const files = isWindows() ? [`${name}.exe`, `${name}.cmd`] : [name];
  const folders = searchPath.split(delimiter).filter((folder) => folder !== '');
  return folders.flatMap((folder) => files.map((file) => join(folder, file))).find((path) => existsSync(path));
}

/** A link to the program counts, but not the target of a link: the Python of a virtual environment is such a link. */
function isSameProgram(found: string | undefined, path: string): boolean {
  return found !== undefined && (isSamePath(found, path) || isSamePath(realpathSync(found), path));
}

function shortPath(path: string): string {
  const short = relativePath(path);
  return short.startsWith('..') ? path : short;
}

function relativePath(path: string): string {
  try {
    return relative('.', path);
  } catch {
    // The working directory was deleted.
    return path;
  }
}

export function shellWord(text: string): string {
  return quotedWord(text, { isWindows: isWindows() });
}

export function killCommand(pid: number, { force = false } = {}): string {
  // Git Bash would turn a flag that begins with a slash into a path.
  return isWindows() ? `taskkill -F -T -PID ${pid}` : `kill ${force ? '-9 ' : ''}${pid}`;
}

/** Returns a line for each of the platform's shells. A process cannot tell cmd from PowerShell behind a .cmd file. */
export function setVariableCommands(name: string, value: string): string[] {
  if (!isWindows()) return [`export ${name}=${shellWord(value)}`];
  return [`set "${name}=${value}"   & rem cmd`, `$env:${name} = '${value.replaceAll("'", "''")}'   # PowerShell`];
}

/** Words a message for this CLI's user. `connection` has the flags with which a client command reaches the same broker. */
export function forUser(text: Wording, connection: Shell['connection'] = []): string {
  if (typeof text === 'string') return text;
  // Any other script is a program that embeds the CLI.
  const isCli = ['ottla', 'main.cjs'].includes(basename(process.argv[1] ?? ''));
  return render(text, { program: isCli ? invocation() : 'ottla', connection, isWindows: isWindows() });
}
