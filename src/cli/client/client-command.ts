/** What the definitions of all client commands share: the connection flags, subcommands and examples. */

import type { Command } from 'commander';
import { LOOKUP_CLIENT_ID } from '../../base/client-traits.ts';
import { OUTAGE_MAX_MS, RETRY_MS } from '../../toolkit/client/retry-times.ts';
import { type Examples, examplesText } from '../help-text.ts';
import { type ConnectionArguments, DEFAULT_ADDRESS } from './connection/client-properties.ts';
import { type ConnectionFlags, connectionOf } from './connection/connection-flags.ts';
import type { Context } from './context.ts';
import { EXIT_CODES_HELP } from './exit-codes.ts';
import { refuseUnknownSubcommand } from './flags/subcommand-hints.ts';

export interface ClientCommand extends ConnectionArguments {
  readonly kind: 'client';
  /** Whether the command also tries the other brokers of the local cluster that an address belongs to. */
  readonly findsCluster: boolean;
  /** Whether the command can only be meant for a running cluster, and so not for the stopped broker of ./data. */
  readonly controlsCluster: boolean;
  /** Whether the command deletes data or moves offsets. */
  readonly isDestructive: boolean;
  readonly isDryRun: boolean;
  /** How long a request is retried after its first failure. */
  readonly retryMs: number;
  /** False if the command works without a broker. */
  readonly usesBroker: boolean;
  /** The value of `--registry`, which may hold a password. */
  readonly registryUrl: string | null;
  readonly clientId: string;
  readonly json: boolean;
  /** Rejects with a TestkitError. */
  run(context: Context): Promise<void>;
}

/** A command's action calls this with the work to do once parsing has finished. */
export type Select = (run: ClientCommand['run']) => void;

export { DEFAULT_ADDRESS };

export function addRegistryFlag(command: Command): void {
  command.option('--registry <url>', "another schema registry than the broker's, such as http://localhost:8081");
}

const DESTRUCTIVE_COMMANDS: ReadonlySet<string> = new Set([
  'reset',
  'advance',
  'topics delete',
  'topics empty',
  'topics trim',
  'groups delete',
  'groups seek',
  'schemas delete',
  'snapshot delete',
  'transactions abort',
  'acls remove',
  'quotas remove',
  'users delete',
]);
const DELETING_SETTING = /^[^=]*(retention\.(ms|bytes)|cleanup\.policy)(=|$)/;

export interface TypedCommand {
  /** The names of the command and of its subcommand. */
  readonly words: readonly string[];
  /** The subcommand's positional arguments. */
  readonly args: readonly string[];
  readonly flags: ConnectionFlags & {
    readonly group?: unknown;
    readonly tombstone?: boolean;
    readonly dryRun?: boolean;
    readonly timeout?: number;
  };
}

function isDestructive({ words, args, flags }: TypedCommand): boolean {
  const [name, action] = words;
  if (name === 'consume') return flags.group !== undefined;
  if (name === 'produce') return flags.tombstone === true;
  if (name === 'configs') return action !== 'show' && args.some((arg) => DELETING_SETTING.test(arg));
  return DESTRUCTIVE_COMMANDS.has(words.join(' '));
}

const RECORD_COMMANDS = ['produce', 'consume', 'copy'];
const ADMIN_COMMANDS = ['topics', 'groups', 'configs', 'acls', 'users', 'quotas', 'transactions'];
const READING_ACTIONS = ['list', 'describe', 'show', 'check'];

/** Whether the command's Kafka requests only gather information, and so must not use up a fault of the application. */
function isLookup({ words: [name = '', action = ''], flags }: TypedCommand): boolean {
  if (flags.dryRun === true) return true;
  return ADMIN_COMMANDS.includes(name) ? READING_ACTIONS.includes(action) : !RECORD_COMMANDS.includes(name);
}

/** A command that reads records or events, or writes records, outlasts a broker's restart, unless its own timeout is shorter. */
function retryMsOf({ words: [name = ''], flags: { timeout = OUTAGE_MAX_MS } }: TypedCommand): number {
  const isLongRunning = RECORD_COMMANDS.includes(name) || name === 'verify' || name === 'events';
  return isLongRunning ? Math.max(RETRY_MS, Math.min(timeout, OUTAGE_MAX_MS)) : RETRY_MS;
}

export function clientCommandOf(typed: TypedCommand, run: ClientCommand['run']): ClientCommand {
  const { words, flags } = typed;
  const [name] = words;
  return {
    kind: 'client',
    ...connectionOf(flags),
    // A health check must fail for an address that is down.
    findsCluster: name !== 'wait',
    controlsCluster: name === 'broker',
    isDestructive: isDestructive(typed),
    isDryRun: flags.dryRun === true,
    retryMs: retryMsOf(typed),
    usesBroker: name !== 'completion' && !(name === 'schemas' && flags.registry !== undefined),
    registryUrl: flags.registry ?? null,
    clientId: isLookup(typed) ? LOOKUP_CLIENT_ID : `ottla-${name}`,
    json: flags.json ?? false,
    run,
  };
}

/** Commander does not reveal which subcommand is the default. */
type MarkedCommand = Command & { readonly isDefault?: true };

/** Adds the subcommand that runs if none is named. Any other word is reported as a mistyped subcommand. */
export function defaultSubcommand(parent: Command, name: string): Command {
  const command = Object.assign(parent.command(name, { isDefault: true }), { isDefault: true });
  parent.hook('preSubcommand', (_, chosen) => {
    if (chosen !== command || parent.args[0] === command.name()) return;
    refuseUnknownSubcommand(parent, parent.args, command.registeredArguments.length > 0);
  });
  return command;
}

export function defaultSubcommandOf(parent: Command): Command | undefined {
  return parent.commands.find((command: MarkedCommand) => command.isDefault);
}

/** The examples of a command also appear in the help of its subcommands. */
export function addExamples(command: Command, examples: Examples, note?: string): void {
  const paragraphs = [examplesText(examples), ...(note === undefined ? [] : [note]), EXIT_CODES_HELP];
  command.addHelpText('afterAll', `\n${paragraphs.join('\n\n')}`);
}
