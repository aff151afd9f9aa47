/** Asks a person before a command destroys data. A script is not asked, because it has no terminal. */
import type { Command } from 'commander';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { Context } from '../context.ts';

export interface ConfirmationFlags {
  yes?: boolean;
}

export function addYesFlag(command: Command): Command {
  return command.option('-y, --yes', 'do not ask for confirmation on a terminal');
}

/** Rejects unless the person agrees. `question` is called only if there is someone to ask. */
export async function confirm(
  { input, output }: Context,
  { yes }: ConfirmationFlags,
  question: () => string | Promise<string>,
): Promise<void> {
  if (yes === true || input().isTTY !== true) return;
  output.prompt(`${await question()} [y/N] `);
  let answer = '';
  for await (const chunk of input()) {
    answer += chunk;
    if (/[\r\n]/.test(answer)) break;
  }
  if (!/^y(es)?$/i.test(answer.trim()))
    throw new TestkitError('OTTLA_REQUEST_FAILED', 'Cancelled. Nothing was changed.');
}
