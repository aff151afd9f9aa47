/** Fetches the names of topics, groups or subjects from the broker or registry that an unfinished command line names. */

import { Command, CommanderError } from 'commander';
import { printable } from '../../base/printable.ts';
import { systemTimer } from '../../base/system.ts';
import { RegistryApi } from '../../toolkit/client/schemas/registry-api.ts';
import { subjectNames } from '../../toolkit/client/schemas/registry-entries.ts';
import { addRegistryFlag, clientCommandOf } from '../client/client-command.ts';
import { addConnectionFlags, type ConnectionFlags } from '../client/connection/connection-flags.ts';
import type { Context } from '../client/context.ts';
import { runClientCommand } from '../client/run-client-command.ts';
import type { NameKind, Position } from './expectation.ts';

/** The shell does not respond while it waits. */
const TIMEOUT_MS = 3000;

/** Resolves with no names after any failure. */
export async function brokerNames(kind: NameKind, position: Position): Promise<string[]> {
  const flags = connectionFlagsAt(position);
  if (flags === null) return [];
  let names: string[] = [];
  const run = async (context: Context): Promise<void> => {
    names = await new Promise((resolve) => {
      const deadline = systemTimer.schedule(TIMEOUT_MS, () => resolve([]));
      void list(kind, context)
        .then(resolve, () => resolve([]))
        .finally(() => deadline.cancel());
    });
  };
  const { Readable, Writable } = process.getBuiltinModule('node:stream');
  const discarded = new Writable({ write: (_chunk, _encoding, done) => done() });
  const streams = { stdin: Readable.from([]), stdout: discarded, stderr: discarded, env: process.env };
  await runClientCommand(clientCommandOf({ words: ['completion'], args: [], flags }, run), streams);
  // Any client can choose a name, which must neither act on the terminal nor pass for a flag.
  return names.filter((name) => /^[^-]/.test(name) && printable(name) === name);
}

async function list(kind: NameKind, { kafka, session }: Context): Promise<string[]> {
  if (kind === 'subject') return subjectNames(new RegistryApi(session));
  if (kind === 'group') return (await kafka('listGroups', {})).map(({ id }) => id);
  return (await kafka('listTopics', {})).map(({ name }) => name);
}

/** Returns null if a value is invalid, or if only the shell could expand it. */
function connectionFlagsAt({ flags }: Position): ConnectionFlags | null {
  const parser = new Command().exitOverride().configureOutput({ outputError: () => undefined });
  addConnectionFlags(parser);
  addRegistryFlag(parser);
  const home = () => process.getBuiltinModule('node:os').homedir();
  const args = [...flags]
    .filter(([{ long }]) => parser.options.some((option) => option.long === long))
    .map(([{ long }, value]) => (value === null ? long! : `${long}=${value.replace(/^~(?=\/)/, home)}`));
  if (args.some((argument) => /[$`]/.test(argument))) return null;
  try {
    return parser.parse(args, { from: 'user' }).opts();
  } catch (error) {
    if (error instanceof CommanderError) return null;
    throw error;
  }
}
