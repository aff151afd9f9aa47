/** `ottla users` */
import type { Command } from 'commander';
import { quoted } from '../../base/phrases.ts';
import { scramMechanisms } from '../../metadata/scram-credential.ts';
import { invalid, TestkitError } from '../../toolkit/public/errors.ts';
import type { ScramMechanism } from '../../toolkit/public/security.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import { inBrokerIfServed } from './connection/in-broker.ts';
import type { Context } from './context.ts';
import { given, oneOf, wholeNumber } from './flags/flag-values.ts';
import { addYesFlag, type ConfirmationFlags, confirm } from './input/confirmation.ts';
import { readNewPassword } from './input/users-password.ts';

interface SetFlags {
  newPassword?: string;
  mechanism?: ScramMechanism;
  iterations?: number;
}

interface DeleteFlags extends ConfirmationFlags {
  ifExists?: boolean;
}

export function defineUsers(users: Command, select: Select): void {
  const mechanisms = scramMechanisms.map(({ name }) => name);
  const { iterationsMin, iterationsMax } = scramMechanisms[0]!;
  defaultSubcommand(users, 'list')
    .description('list the stored SCRAM users (the default)')
    .action(() => select(list));
  users
    .command('set <name>')
    .description('add a SCRAM user, or change its password')
    .option('--new-password <password>', 'the password (default: ask on a terminal, or read standard input)')
    .option('--mechanism <name>', `set only ${mechanisms.join(' or ')} (default: both)`, (text) =>
      oneOf(mechanisms)(text.toUpperCase()),
    )
    .option(
      '--iterations <count>',
      `the iterations of the hash (default ${iterationsMin})`,
      wholeNumber(iterationsMin, iterationsMax),
    )
    // The parser's error would quote a second argument, which is likely to be the password.
    .allowExcessArguments()
    .action((_name: string, flags: SetFlags, { args }: Command) => select((context) => set(context, args, flags)));
  addYesFlag(users.command('delete <name...>'))
    .description('delete SCRAM users; their ACLs and open connections remain')
    .option('--if-exists', 'succeed if there is no such user')
    .action((names: string[], flags: DeleteFlags) => select((context) => remove(context, [...new Set(names)], flags)));
  addExamples(users, [
    ['ottla users set carol', 'asks for the password'],
    ['ottla users set carol < password.txt', ''],
    ['ottla users delete carol', ''],
  ]);
}

async function list({ kafka, output }: Context): Promise<void> {
  const users = await kafka('listUsers', {});
  const rows = users.map(({ name, credentials }) => [
    name,
    credentials.map(({ mechanism }) => mechanism).join(','),
    credentials.map(({ iterations }) => iterations).join(','),
  ]);
  const columns = ['USER', 'MECHANISMS', 'ITERATIONS'];
  await output.result(users, output.table({ columns, rows }, 'There are no stored SCRAM users.'));
  output.hint("The users of the broker's --user flags and login modules are not stored, so they are not listed.");
}

async function set(context: Context, [user = '', extra]: readonly string[], flags: SetFlags): Promise<void> {
  // NAME:PASSWORD is the form of --user, and would store the password as a part of the name.
  if (extra !== undefined || user.includes(':')) {
    throw invalid(
      'Give only the name, without a colon. The password comes from a prompt, standard input or --new-password.',
    );
  }
  const { newPassword, mechanism, iterations } = flags;
  const run = await inBrokerIfServed(context);
  const password = newPassword ?? (await readNewPassword(context, user));
  await run('setUser', { user, password, ...given({ mechanism, iterations }) });
  const mechanisms = mechanism === undefined ? scramMechanisms.map(({ name }) => name) : [mechanism];
  await context.output.done(
    { user, mechanisms },
    `Set the password of ${quoted(user)} for ${mechanisms.join(' and ')}.`,
  );
}

/** A name that is wrong does not stop the others from being deleted. */
async function remove(context: Context, names: readonly string[], flags: DeleteFlags): Promise<void> {
  const { output } = context;
  const run = await inBrokerIfServed(context);
  await confirm(context, flags, () => `Delete the credentials of ${names.map(quoted).join(', ')}?`);
  const failures: TestkitError[] = [];
  const results: { user: string; deleted: boolean }[] = [];
  for (const user of names) {
    try {
      await run('deleteUser', { user });
      results.push({ user, deleted: true });
    } catch (error) {
      if (!(error instanceof TestkitError)) throw error;
      if (flags.ifExists === true && error.code === 'OTTLA_NOT_FOUND') results.push({ user, deleted: false });
      else failures.push(error);
    }
  }
  for (const result of results) {
    await output.done(result, `${result.deleted ? 'Deleted' : 'There is no'} user ${quoted(result.user)}.`);
  }
  const last = failures.pop();
  for (const failure of failures) output.error(failure);
  if (last !== undefined) throw last;
}
