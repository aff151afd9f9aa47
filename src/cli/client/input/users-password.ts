/** Reads a new password from a terminal without showing it, or from a pipe. */
import { quoted } from '../../../base/phrases.ts';
import { decodeText } from '../../../base/text-file.ts';
import { PASSWORD_BYTES_MAX } from '../../../toolkit/control-api/security/users.ts';
import { invalid, TestkitError } from '../../../toolkit/public/errors.ts';
import type { Context } from '../context.ts';
import { readInput } from './standard-input.ts';

/** This holds the longest password in any encoding. */
const INPUT_BYTES_MAX = 4 * PASSWORD_BYTES_MAX;

export async function readNewPassword(context: Context, user: string): Promise<string> {
  if (context.input().isTTY === true) return typedPassword(context, user);
  const bytes = await readInput(context.input(), INPUT_BYTES_MAX);
  if (bytes.length > INPUT_BYTES_MAX) throw invalid(`The password must have at most ${PASSWORD_BYTES_MAX} bytes.`);
  // Spaces belong to the password, so only the byte order mark and the line end are removed.
  const [password, ...rest] = decodeText(bytes).split(/[\r\n]/);
  if (password?.includes('\0')) throw invalid('The password has a NUL character. Pass it as UTF-8.');
  if (rest.some((line) => line !== '')) throw invalid('Standard input has several lines. Pass only the password.');
  if (!password) throw invalid('Standard input has no password. Pipe one in, use a terminal, or pass --new-password.');
  return password;
}

async function typedPassword({ input, output }: Context, user: string): Promise<string> {
  // Without an output stream, readline edits the line in raw mode and echoes nothing. Ctrl-C and Ctrl-D close it.
  using terminal = process
    .getBuiltinModule('node:readline')
    .createInterface({ input: input(), terminal: true, historySize: 0 });
  const lines = terminal[Symbol.asyncIterator]();
  const ask = async (question: string): Promise<string> => {
    output.prompt(question);
    const { done, value } = await lines.next();
    output.hint('');
    if (done === true) throw new TestkitError('OTTLA_REQUEST_FAILED', 'Cancelled. Nothing was changed.');
    return value;
  };
  const password = await ask(`New password for ${quoted(user)}: `);
  if (password !== (await ask('Repeat the password: '))) throw invalid('The passwords differ. Nothing was changed.');
  return password;
}
