/**
 * Explains a word that stands where a subcommand belongs. The check runs before the flags are parsed, because the
 * parser would blame the flags of the intended subcommand instead.
 */

import type { Command } from 'commander';
import { closestName } from '../../../base/closest-name.ts';
import { type Wording, wording } from '../../../base/suggestion.ts';
import { hasSecrets } from '../../secret-arguments.ts';
import { spelled } from '../command-names.ts';
import { usageText } from '../connection/connection-flags.ts';

/** A word of a row stands for the first word of that row which the command has. */
const SYNONYMS = [
  'list show ls',
  'describe get show list info status inspect',
  'create add register set new save grant allow',
  'set update alter edit',
  'delete remove abort rm del drop destroy unset clear revoke',
];

/** The verbs of rpk, of Kafka's scripts and of habit that need more than another word. */
export const FOREIGN_VERBS: readonly (readonly [command: string, verbs: string, meant: string])[] = [
  ['topics', 'produce', 'produce TOPIC'],
  ['topics', 'consume', 'consume TOPIC'],
  ['topics', 'alter-config config configs set update edit', 'configs set NAME=VALUE --topic TOPIC'],
  ['topics', 'alter grow partitions', 'topics add-partitions'],
  ['topics', 'trim-prefix delete-records', 'topics trim'],
  ['topics', 'purge truncate clear', 'topics empty'],
  ['groups', 'reset reset-offsets rewind set alter', 'groups seek'],
  ['groups', 'lag members offsets', 'groups describe'],
  ['configs', 'add-config', 'configs set'],
  ['configs', 'delete-config reset', 'configs remove'],
  ['acls', 'user users', 'users'],
  ['acls', 'deny', 'acls add --deny'],
  ['acls', 'test', 'acls check'],
  ['cluster', 'config configs', 'configs --broker all'],
  ['cluster', 'quotas', 'quotas'],
  ['cluster', 'txn transactions', 'transactions'],
  ['cluster', 'connections', 'clients'],
  ['cluster', 'start create up', '--brokers 3'],
  ['cluster', 'stop down', 'stop'],
  ['transactions', 'find-hanging', 'transactions list'],
  ['transactions', 'forceTerminateTransaction', 'transactions abort'],
  ['schemas', 'subject subjects', 'schemas list'],
  ['schemas', 'check-compatibility', 'schemas check'],
  ['schemas', 'compatibility-level', 'schemas compatibility'],
  ['broker', 'stop', 'broker kill'],
  ['broker', 'start', 'broker restart'],
  ['broker', 'resume unpause', 'broker heal'],
  ['snapshot', 'restore load', 'reset'],
  ['snapshot', 'import', '--from FILE'],
  ['events', 'follow tail watch', 'events --follow'],
];

/**
 * `args` follow the command's name, and do not begin with a subcommand. With `takesNames`, a word with a dot is the
 * name of a setting. Throws CommanderError.
 */
export function refuseUnknownSubcommand(command: Command, args: readonly string[], takesNames = false): void {
  const word = firstNonFlag(command, args);
  if (word === undefined || (takesNames && word.includes('.'))) return;
  const usage = `ottla ${command.name()}`;
  const names = command.commands.map((each) => each.name());
  if (word.startsWith('-')) {
    refuseVerbFlags(command, args.slice(args.indexOf(word)));
    return;
  }
  const refuse = (text: Wording): never => command.error(usageText(command.parent!.args, text));
  const own = (name: string): Wording => spelled(`${command.name()} ${name}`);
  if (names.includes(word)) refuse(wording`error: the command must come before its options: ${own(word)} [options]`);
  const closest = closestName(word, names);
  const meant = translation(command, word) ?? (closest === null ? null : own(closest));
  if (meant !== null) refuse(wording`error: '${usage}' has no command '${word}'. Did you mean: ${meant}`);
  const advice =
    names.length === 0 ? wording`Did you mean: ${spelled(command.name())}` : `The commands are ${names.join(', ')}.`;
  const line = command.parent?.args ?? [];
  const before = line.slice(0, line.lastIndexOf(word));
  const maybeSecret =
    word.includes(':') || word.includes('=') || hasSecrets(before) || before.some((each) => each.startsWith('--user'));
  refuse(
    maybeSecret
      ? wording`error: '${usage}' got a word that is not a command. It is not shown, because it may hold a password. ${advice}`
      : wording`error: '${usage}' has no command '${word}'. ${advice}`,
  );
}

/** Kafka's scripts take the verb as a flag, in any position. The parser reports any other unknown flag. */
function refuseVerbFlags(command: Command, args: readonly string[]): void {
  const usage = `ottla ${command.name()}`;
  for (const flag of args.filter((word) => word.startsWith('--') && firstNonFlag(command, [word]) !== undefined)) {
    const verb = flag.slice(2);
    const meant = command.commands.some((each) => each.name() === verb)
      ? spelled(`${command.name()} ${verb}`)
      : translation(command, verb);
    if (meant !== null)
      command.error(
        usageText(command.parent!.args, wording`error: '${usage}' has no option '${flag}'. Did you mean: ${meant}`),
      );
  }
}

/** Returns the first word that is neither a flag of the command or its subcommands, nor the value of such a flag. */
function firstNonFlag(command: Command, args: readonly string[]): string | undefined {
  const options = [command, ...command.commands].flatMap((each) => each.options);
  for (let index = 0; index < args.length; index++) {
    const [name, value] = args[index]!.split('=');
    const option = options.find(({ long, short }) => name === long || name === short);
    if (option === undefined) return args[index];
    // The parser stops at `--json=1`, so the words after it only seem to be misplaced.
    const hasNeedlessValue = value !== undefined && name === option.long && option.isBoolean();
    if (hasNeedlessValue && command.options.includes(option)) return args[index];
    if (!option.isBoolean() && !option.negate && value === undefined) index++;
  }
  return undefined;
}

function translation(command: Command, verb: string): Wording | null {
  const foreign = FOREIGN_VERBS.find(([name, verbs]) => name === command.name() && verbs.split(' ').includes(verb));
  if (foreign !== undefined) return spelled(foreign[2]);
  const synonym = SYNONYMS.map((row) => row.split(' '))
    .findLast((row) => row.includes(verb))
    ?.find((name) => command.commands.some((each) => each.name() === name));
  return synonym === undefined ? null : spelled(`${command.name()} ${synonym}`);
}
