/** Suggests what the user probably meant when a command line would fail obscurely or do the wrong thing. */

import { statSync } from 'node:fs';
import type { Command } from 'commander';
import { closestName } from '../base/closest-name.ts';
import { printable } from '../base/printable.ts';
import { flagWith, ottla, type Wording, wording } from '../base/suggestion.ts';
import { CLIENT_COMMANDS, isClientCommand, spelled } from './client/command-names.ts';
import { usageText } from './client/connection/connection-flags.ts';
import { acceptedOptions, clientFlagAdvice } from './client/flags/flag-hints.ts';
import { hasSecrets, maskedArguments, maskedValue, SECRET_NAME } from './secret-arguments.ts';

const BROKER_COMMANDS = ['start', 'status', 'stop', 'run', 'check', 'format'];
export const COMMAND_NAMES = [...BROKER_COMMANDS, ...Object.keys(CLIENT_COMMANDS), 'help'];

/** Windows PowerShell has neither `&&` nor a trailing `&`. */
const IS_WINDOWS = process.platform === 'win32';

const either = (first: Wording, second: Wording): Wording => wording`${first}   or   ${second}`;

/** What other tools call these commands. */
function synonyms(): (readonly [word: string, meant: Wording])[] {
  const [start, stop] = [ottla('start'), ottla('stop')];
  const rows = [
    ['up serve server', start],
    ['down kill shutdown quit', stop],
    ['ps ls list info', ottla('status')],
    ['send producer', spelled('produce')],
    ['read tail', spelled('consume')],
    ['lag consumer-groups', spelled('groups')],
    ['restart', IS_WINDOWS ? wording`"${stop}" and then "${start}"` : wording`${stop} && ${start}`],
    ...['pause', 'isolate', 'heal'].map((word) => [word, wording`${spelled(`broker ${word}`)} <id>`] as const),
    ['replay mirror cp', spelled('copy')],
    ['security', either(spelled('acls'), spelled('users'))],
    ['settings', spelled('configs')],
    ['txn', spelled('transactions')],
    ['generate', ottla('completion')],
    ['version', ottla('--version')],
  ] as const;
  return rows.flatMap(([words, meant]) => words.split(' ').map((word) => [word, meant] as const));
}

export interface Flag {
  /** Without the leading dashes. */
  readonly name: string;
  readonly takesValue: boolean;
}

/**
 * Returns advice that does not repeat `word`, if it is given in place of the properties file but may hold a secret.
 * Returns null for any other word.
 */
export function adviceForStraySecret(word: string, args: readonly string[]): Wording | null {
  if (kindOfPath(word) !== 'missing' || COMMAND_NAMES.includes(word) || /^[a-z]:[\\/]/i.test(word)) return null;
  const isBesideSecret = hasSecrets(args);
  // A second user is often given without repeating --user. Digits are otherwise taken for a port.
  if (/^[\w.@+-]+:/.test(word) && (isBesideSecret || !/^[^:]+:\d+$/.test(word))) {
    return 'an argument of the form name:value needs an option before it, such as --user or --topic.';
  }
  const name = /^([\w.-]+)=/.exec(word)?.[1];
  if (
    name !== undefined &&
    (SECRET_NAME.test(name) || isBesideSecret || (name.includes('.') && maskedValue('--override', word) !== word))
  ) {
    const meant = name === 'user' ? ottla('--user', 'name:password') : [ottla('--override', `${name}=`), '<value>'];
    return wording`'${name}=…' is neither a command nor a properties file. Did you mean: ${meant}`;
  }
  if (!isBesideSecret || /\.(properties|conf|config|cfg)$/.test(word)) return null;
  return (
    `argument ${args.lastIndexOf(word) + 1} is neither an option nor a properties file. It is not shown, because it may ` +
    'be part of a password. Put quotes around a value that contains spaces.'
  );
}

/**
 * Returns advice for a first argument that is not a command, and would therefore be read as the path of a properties
 * file. Returns null if the argument is a file or looks like a file name, because any problem with the file is reported
 * when it is read.
 */
export function adviceForArgument(word: string, flags: readonly Flag[]): Wording | null {
  if (COMMAND_NAMES.includes(word)) {
    return wording`the command must come before its options: ${spelled(word)} [options]. To read a file of that name, use: ${ottla('start', word)}`;
  }
  const kind = kindOfPath(word);
  if (kind === 'file') return null;
  const meant = intentionOf(word, flags) ?? (kind === 'directory' ? ottla(...flagWith('--data-dir', word)) : null);
  if (meant === null && /[./\\]/.test(word)) return null;
  const advice = meant === null ? `The commands are ${COMMAND_NAMES.join(', ')}.` : wording`Did you mean: ${meant}`;
  return wording`'${printable(word)}' is neither a command nor a properties file. ${advice}`;
}

function intentionOf(word: string, flags: readonly Flag[]): Wording | null {
  if (/^\d+$/.test(word)) return ottla(Number(word) > 0 && Number(word) < 10 ? '--brokers' : '--port', word);
  const [, host, port] = /^([\w.-]+):(\d+)$/.exec(word) ?? [];
  if (host !== undefined && port !== undefined) return ottla('--host', host, '--port', port);
  const [, name, value] = /^([\w.-]+)=(.*)$/.exec(word) ?? [];
  if (name !== undefined && value !== undefined) {
    return flags.some((flag) => flag.name === name) ? ottla(`--${name}`, value) : ottla('--override', word);
  }
  if (/[./\\]/.test(word)) return null;
  const withValue = (flag: string): Wording => [ottla(`--${flag}`), ' <value>'];
  const meanings = new Map<string, Wording>([
    ...COMMAND_NAMES.map((command) => [command, spelled(command)] as const),
    ...synonyms(),
    ...flags.map((flag) => [flag.name, flag.takesValue ? withValue(flag.name) : ottla(`--${flag.name}`)] as const),
    ...['topic', 'user', 'schema'].map((noun) => [noun, either(spelled(`${noun}s`), withValue(noun))] as const),
    ['chaos', either(spelled('chaos'), ottla('--chaos'))],
    ['acl', either(spelled('acls'), ottla('--acl'))],
    ['registry', either(spelled('schemas'), ottla('--registry'))],
  ]);
  return meanings.get(closestName(word, meanings.keys()) ?? '') ?? null;
}

/** Returns what to type in place of another tool's flag. */
function foreignFlagAdvice(typed = ''): Wording | undefined {
  const rows = [
    ['-p', '--port'],
    ['-V', '--version'],
    ['--ssl', '--tls'],
    ['-u --sasl --users --username --password', '--user name:password'],
    ['-b --bootstrap-server --bootstrap-servers', '--bootstrap (with a command such as topics, wait or stop)'],
    ['-c --config', ottla('start', 'FILE')],
    ['--data --dir --log-dir --log-dirs', '--data-dir'],
    ['--memory --in-memory', '--ephemeral'],
    ['--verbose --debug', '--log-level debug'],
    ['-d --detach -daemon --daemon', ottla('start', '--detach')],
    ...[...BROKER_COMMANDS, 'wait', 'help'].map((name) => [`--${name}`, ottla(name)] as const),
  ] as const;
  return rows.find(([flags]) => flags.split(' ').includes(typed))?.[1];
}

/** Adds advice to an error message of the option parser, and makes it safe for a terminal. */
export function withAdvice(message: string, args: readonly string[], program: Command): string {
  // Excess arguments, and the value of an unknown option or of --override, are removed, because they may be a password.
  const withoutValue = withoutSecrets(message, args)
    .replace(/^(error: too many arguments.*? but got \d+):.*/s, '$1.')
    .replace(/^(error: unknown option '-[uS])(?!ser)\w*[:=].*'/s, "$1'")
    .replace(/^(error: unknown option '-p)(?!ort'|artitions?').+'/s, "$1'")
    .replace(/^(error: unknown option '[\w.-]*)=.*'/s, "$1'")
    .replace(/^(error: unknown option '[\w.-]*)[:\s].*'/s, "$1 …'")
    .replace(/^(error: option '--override [^']*' argument) '.*' (is invalid)/s, '$1 $2');
  const [first = '', ...rest] = withoutValue.trimEnd().split('\n');
  const unknownFlag = /^error: unknown option '([^'=]*)/.exec(first)?.[1];
  const [command = '', operand] = args;
  let meant = isClientCommand(command)
    ? clientFlagAdvice(program, command, unknownFlag)
    : foreignFlagAdvice(unknownFlag);
  const isExcess = first.startsWith('error: too many arguments');
  if (isExcess && operand !== undefined && !operand.startsWith('-')) {
    const flag = /^\d+$/.test(operand) ? '--port' : /:\d+$/.test(operand) ? '--bootstrap' : '--data-dir';
    const takesFlag = ['status', 'stop'].includes(command) || (command === 'wait' && flag !== '--data-dir');
    if (takesFlag) meant = ottla(command, flag, operand);
  }
  const misplaced = unknownFlag !== undefined || isExcess ? commandAfterOptions(args) : undefined;
  if (misplaced !== undefined) meant = [spelled(misplaced), ' [options]'];

  const needlessValue = needlessValueError(message, program);
  const parserAdvice = needlessValue === undefined ? rest : [];
  const advice = meant === undefined ? parserAdvice : [usageText(args, ['Did you mean: ', meant])];
  return `${[needlessValue ?? first, ...advice].map(printable).join('\n')}\n`;
}

/** The parser calls `--tls=yes` an unknown option, and suggests `--tls`. */
function needlessValueError(message: string, program: Command): string | undefined {
  const option = acceptedOptions(program).find(({ long }) => message.startsWith(`error: unknown option '${long}=`));
  if (option === undefined || option.required || option.optional) return undefined;
  return `error: option '${option.long}' takes no value. Give it without "=", or leave it out.`;
}

/** Other tools accept the connection flags before the command. A topic or a folder may have a command's name. */
function commandAfterOptions(args: readonly string[]): string | undefined {
  if (!args[0]?.startsWith('-')) return undefined;
  return args.find((word, index) => isClientCommand(word) && !/^-(?!-(tls|json)$)[^=]*$/.test(args[index - 1]!));
}

/** The parser quotes an invalid value, which may be a whole `--user=…` after a missing value, or an address with a login. */
function withoutSecrets(message: string, args: readonly string[]): string {
  return args.reduce((text, argument) => {
    const masked = maskedArguments([argument])[0]!.replace(/^((?:\w+:\/\/)?[\w.+-]+):[^/].*@/s, '$1:*@');
    return text.replaceAll(argument, () => masked);
  }, message);
}

/** A pipe, as in `ottla <(…)`, counts as a file, and so does a path that cannot be examined. */
function kindOfPath(path: string): 'file' | 'directory' | 'missing' {
  try {
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat === undefined) return 'missing';
    return stat.isDirectory() ? 'directory' : 'file';
  } catch {
    return 'file';
  }
}
