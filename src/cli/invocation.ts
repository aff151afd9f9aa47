/** How the user runs this CLI, so that the commands it suggests can be pasted into the same shell. */
import { existsSync, realpathSync } from 'node:fs';
import { basename, delimiter, isAbsolute, join, relative, sep } from 'node:path';
import { isClientCommand } from './client/command-names.ts';

const isWindows = (): boolean => process.platform === 'win32';

export function invocation(script: string = process.argv[1] ?? 'ottla', environment = process.env): string {
  const { OTTLA_LAUNCHER: launcher, PATH: searchPath, npm_execpath: packageManager } = environment;
  if (launcher) {
    const [program = '', ...args] = launcher.split('\n');
    // uv adds the program's folder to the PATH of this process only.
    return [programWord(program, environment['UV'] ? '' : (searchPath ?? '')), ...args.map(shellWord)].join(' ');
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
    if (isLocalInstall && isFound('npx')) return 'npx ottla';
    if (basename(script) === 'ottla') return programWord(script, searchPath);
    // Version managers put a shim on the PATH, so `node` need not be this executable itself.
    return `node ${shellWord(shortPath(script))}`;
  }
  const runtime = programWord(process.execPath, searchPath ?? '');
  return `${runtime}${deno === undefined ? '' : ' run -A'} ${shellWord(shortPath(script))}`;
}

/** Returns the program's name if the shell finds it under that name, and otherwise its path. */
function programWord(path: string, searchPath: string | undefined): string {
  const name = basename(path).replace(/\.(exe|cmd)$/i, '');
  if (searchPath === undefined || isSameProgram(lookUp(name, searchPath), path)) return shellWord(name);
  const short = shortPath(path);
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
  return found !== undefined && (found === path || realpathSync(found) === path);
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

/** On Windows, only double quotes work in both cmd and PowerShell. zsh expands a word that starts with `=`. */
export function shellWord(text: string): string {
  if (isWindows()) return /^[\w+=:./\\-]+$/.test(text) ? text : `"${text.replaceAll('"', '""')}"`;
  return /^(?!=)[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

export function killCommand(pid: number, { force = false } = {}): string {
  return isWindows() ? `taskkill /F /T /PID ${pid}` : `kill ${force ? '-9 ' : ''}${pid}`;
}

/** Returns a line for each of the platform's shells. A process cannot tell cmd from PowerShell behind a .cmd file. */
export function setVariableCommands(name: string, value: string): string[] {
  if (!isWindows()) return [`export ${name}=${shellWord(value)}`];
  return [`set "${name}=${value}"   & rem cmd`, `$env:${name} = '${value.replaceAll("'", "''")}'   # PowerShell`];
}

/** A suggestion follows a quote or a lead-in, and ends with its quote, sentence or line. */
const SUGGESTION = /(?<=["`]|: |run |&& |or {3})ottla ([\w>-]+)((?:'[^']*'|.)*?)(?=["`]|\. | && | {3}or|\.?$)/gm;

/**
 * Messages suggest commands as `ottla …`. This rewrites them for the way in which the CLI was started, and directs
 * client commands to the broker that the command line names.
 */
export function withRunnableCommands(message: string, argv = process.argv, environment = process.env): string {
  const [, script = '', ...args] = argv;
  if (!['ottla', 'main.cjs'].includes(basename(script))) return message;
  return message.replace(SUGGESTION, (text, name: string, rest: string) => {
    if (!isClientCommand(name) && !/^(start|status|stop|format|help|>|--.+)$/.test(name)) return text;
    const needsAddress = isClientCommand(name) && isClientCommand(args[0] ?? '') && !/--(bootstrap|port) /.test(rest);
    return [invocation(script, environment), name + rest, ...(needsAddress ? connectionFlags(args) : [])].join(' ');
  });
}

/** A password is never repeated, whether it is in `--user` or in an address. */
function connectionFlags(args: readonly string[]): string[] {
  return args.slice(0, args.includes('--') ? args.indexOf('--') : undefined).flatMap((argument, index) => {
    if (argument === '--tls') return [argument];
    if (/^--user(=|$)/.test(argument)) return ['--user NAME:PASSWORD'];
    const [, flag, value = args[index + 1]] =
      /^(-b|--(?:bootstrap|bootstrap-server|port|command-config|ca|sasl-mechanism))(?:=(.*))?$/.exec(argument) ?? [];
    return flag === undefined || value === undefined || /^-|:.*@/s.test(value) ? [] : [flag, shellWord(value)];
  });
}
