// Parses the command line into a command object, which main.ts runs.

import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import type { Endpoint } from '../config/listeners.ts';
import type { GivenOptions } from '../local/start/given-options.ts';
import { DEFAULT_METADATA_VERSION, releaseOf } from '../metadata/features.ts';
import { type CheckArguments, defineCheck } from './check/check-arguments.ts';
import type { ClientCommand } from './client/client-command.ts';
import { isClientCommand } from './client/command-names.ts';
import { addClientCommand } from './client/commands.ts';
import { usageText } from './client/connection/connection-flags.ts';
import type { WaitCommand } from './client/wait.ts';
import type { StatusCommand, StopCommand } from './control-commands.ts';
import type { FormatArguments } from './format-command.ts';
import { configureHelp } from './help-text.ts';
import { addManagedOptions, type ManagedArguments, managedArguments } from './managed/managed-arguments.ts';
import { addRunCommand, type RunArguments } from './run/run-arguments.ts';
import type { Selector } from './running-brokers.ts';
import { addStartFlags } from './start-flags.ts';
import { collectText, parsePort } from './start-values.ts';
import { flagsSwallowedByNpm } from './swallowed-flags.ts';
import { adviceForArgument, adviceForStraySecret, COMMAND_NAMES, type Flag, withAdvice } from './usage-hints.ts';

export interface StartCommand extends GivenOptions {
  readonly kind: 'start';
  /** Null without `--managed`. */
  readonly managed: ManagedArguments | null;
  readonly detach?: true;
}

export interface CheckCommand extends CheckArguments {
  readonly start: StartCommand;
}

export interface RunCommand extends RunArguments {
  readonly start: StartCommand;
}

/** The arguments of `kafka-storage.sh format`. */
export interface FormatCommand extends FormatArguments {
  readonly kind: 'format';
  readonly propertiesFile: string;
}

/** Runs one broker of a cluster, as a child process of the supervisor. */
export interface MemberCommandLine {
  readonly kind: 'member';
}

/** `exit` means that the parser has already printed the help, the version or a usage error. */
export type CommandLine =
  | StartCommand
  | RunCommand
  | CheckCommand
  | StatusCommand
  | StopCommand
  | WaitCommand
  | ClientCommand
  | FormatCommand
  | MemberCommandLine
  | {
      readonly kind: 'exit';
      readonly code: number;
      /** The usage error, if a launcher waits for it on standard output. */
      readonly managedError?: string;
    };

interface SelectionFlags {
  dataDir?: string;
  port?: number;
  bootstrap?: Endpoint;
  json?: boolean;
}

interface FormatFlags {
  config: string;
  clusterId: string;
  standalone?: boolean;
  /** False with `--no-initial-controllers`. */
  initialControllers?: string | boolean;
  releaseVersion?: string;
  feature: string[];
  ignoreFormatted?: boolean;
  addScram: string[];
}

const DEFAULT_RELEASE = releaseOf(DEFAULT_METADATA_VERSION);
const USAGE_EXIT_CODE = 2;
/** The exit code of `format` for any error, including a usage error, as in `kafka-storage.sh format`. */
const FORMAT_EXIT_CODE = 1;
/** The hidden command that runs each child process of `--brokers`. */
export const MEMBER_COMMAND = 'cluster-member';

export function parseCommandLine(
  args: readonly string[],
  version: string,
  environment: NodeJS.ProcessEnv = {},
  // The manual's generator replaces this to read the definitions.
  parse = (program: Command): unknown => program.parse(args, { from: 'user' }),
): CommandLine {
  let command: CommandLine = { kind: 'exit', code: 0 };
  let usageError = '';

  const program = new Command('ottla')
    .description('Ottla is a Kafka broker for development and tests.')
    .version(version, '-v, --version', 'print the version')
    .exitOverride()
    .configureOutput({
      outputError: (message, write) => {
        usageError = withAdvice(message, args, program);
        write(usageError);
      },
    });

  const startCommand: Command = program
    .command('start', { isDefault: true })
    .description('start a broker (the default)')
    .argument('[server.properties]', 'a Kafka broker configuration file');
  const readFlags = addStartFlags(startCommand);
  startCommand.action((propertiesFile: string | undefined, { detach }: Pick<StartCommand, 'detach'>) => {
    const given = readFlags(propertiesFile);
    if (/(^|[\\/])ottla\.ya?ml$/.test(propertiesFile ?? '')) program.error('error: name a project file with --project');
    if (propertiesFile !== undefined) refuseMistypedArgument(propertiesFile);
    command = { kind: 'start', ...given, ...(detach && { detach }), managed: managedArguments(startCommand) };
  });
  startCommand.addOption(
    new Option('--detach', 'run in the background, and return when the broker serves').conflicts('managed'),
  );
  addManagedOptions(startCommand);

  const refuseMistypedArgument = (word: string): void => {
    const advice =
      adviceForStraySecret(word, args) ?? (args[0] === 'start' ? null : adviceForArgument(word, flagsOf(startCommand)));
    if (advice !== null) program.error(`error: ${usageText(args, advice)}`);
  };

  // A start that has only flags does not pay for defining the other commands.
  if (!isPlainStart(args)) {
    program.enablePositionalOptions(args[0] === 'run' || args[0] === 'check');
    addRunCommand(program, startCommand, (run) => {
      if (command.kind === 'start') command = { ...run, start: command };
    });
    const check = program.command('check').description('find out whether a service loses records');
    if (args.slice(0, 2).includes('check')) {
      defineCheck(check, { start: startCommand, args }, (parsed) => {
        if (command.kind === 'start') command = { ...parsed, start: command };
      });
    }
    addOtherCommands(program, args, (parsed) => {
      command = parsed;
    });
    configureHelp(program);
  }

  try {
    const [first = '-'] = args;
    const target = program.commands.find((each) => each.name() === first) ?? startCommand;
    const swallowed = flagsSwallowedByNpm(args, flagsOf(target), environment);
    if (swallowed?.isCertain === true) program.error(`error: ${swallowed.message}`);
    else if (swallowed !== null) process.stderr.write(`warning: ${swallowed.message}\n`);

    // A mistyped command is detected before parsing, because the parser would report its options as unknown instead.
    if (!first.startsWith('-') && ![...COMMAND_NAMES, MEMBER_COMMAND].includes(first)) refuseMistypedArgument(first);
    // The parser would show the general help, which does not list the flag.
    const wantsHelp = args.includes('--help') || args.includes('-h');
    if (wantsHelp && flagsOf(startCommand).some(({ name }) => first.split('=')[0] === `--${name}`)) startCommand.help();
    parse(program);
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return { kind: 'exit', code: 0 };
    if (args[0] !== 'run' && args[0] !== 'check' && args.includes('--managed'))
      return { kind: 'exit', code: USAGE_EXIT_CODE, managedError: usageError };
    return { kind: 'exit', code: args[0] === 'format' ? FORMAT_EXIT_CODE : USAGE_EXIT_CODE };
  }
  return command;
}

function isPlainStart(args: readonly string[]): boolean {
  return (args[0]?.startsWith('--') ?? true) && !args.some((word) => ['--', '--help', '-h'].includes(word));
}

function addOtherCommands(program: Command, args: readonly string[], select: (command: CommandLine) => void): void {
  withSelection(program.command('status').description('report whether a broker or cluster is running')).action(
    (flags: SelectionFlags) => {
      select({ kind: 'status', selector: selectorOf(flags), json: flags.json ?? false });
    },
  );

  withSelection(program.command('stop').description('stop a broker or cluster, and wait for it to exit'))
    .option('--timeout <seconds>', 'stop waiting after this many seconds', parseSeconds, 60)
    .action((flags: SelectionFlags & { timeout: number }) => {
      select({
        kind: 'stop',
        selector: selectorOf(flags),
        json: flags.json ?? false,
        timeoutMs: flags.timeout * 1000,
      });
    });

  const named = (args[0] === 'help' ? args[1] : args[0]) ?? '';
  if (isClientCommand(named)) {
    addClientCommand(program, named, select);
  }

  program.command(MEMBER_COMMAND, { hidden: true }).action(() => {
    select({ kind: 'member' });
  });

  const formatCommand = program
    .command('format')
    .description("format a node's data directories, like kafka-storage.sh format")
    .requiredOption('-c, --config <server.properties>', 'a Kafka broker configuration file')
    .requiredOption('-t, --cluster-id <id>', 'the cluster ID, which must be the same on every node')
    .option('-s, --standalone', 'make this controller the only initial voter of a dynamic quorum')
    .addOption(
      new Option(
        '-I, --initial-controllers <id@host:port:directoryId,…>',
        'the initial voters of a dynamic quorum; use the same list on each',
      ).conflicts('standalone'),
    )
    .addOption(
      new Option(
        '-N, --no-initial-controllers',
        'format a broker, or a controller that joins a quorum later',
      ).conflicts('standalone'),
    )
    .option('-r, --release-version <version>', `use this Kafka release's feature levels (default ${DEFAULT_RELEASE})`)
    .option('-f, --feature <name=level>', 'override the level of one feature; repeatable', collectText, [])
    .option(
      '-S, --add-scram <mechanism=[…]>',
      'add a SCRAM user, as in SCRAM-SHA-256=[name=alice,password=secret]; repeatable',
      collectText,
      [],
    )
    .option('-g, --ignore-formatted', 'skip directories that are already formatted')
    .action((flags: FormatFlags) => {
      select({
        kind: 'format',
        propertiesFile: flags.config,
        clusterId: flags.clusterId,
        standalone: flags.standalone ?? false,
        initialControllers: typeof flags.initialControllers === 'string' ? flags.initialControllers : null,
        noInitialControllers: flags.initialControllers === false,
        releaseVersion: flags.releaseVersion ?? null,
        features: flags.feature,
        ignoreFormatted: flags.ignoreFormatted ?? false,
        scram: flags.addScram,
      });
    });
  refuseBothControllerOptions(formatCommand);
}

function flagsOf(command: Command): Flag[] {
  return command.options.map((option) => ({ name: option.name(), takesValue: option.required }));
}

function withSelection(command: Command): Command {
  return command
    .addOption(new Option('--data-dir <folder>', 'select by data directory').conflicts(['port', 'bootstrap']))
    .addOption(new Option('--port <port>', 'select by listening port').argParser(parsePort).conflicts('bootstrap'))
    .option('--bootstrap <host:port>', 'select by listening address', parseAddress)
    .option('--json', 'print the result as one line of JSON')
    .addHelpText(
      'after',
      '\nBy default, it selects the broker or cluster that was started in this directory or uses ./data.',
    );
}

function selectorOf({ dataDir, port, bootstrap }: SelectionFlags): Selector {
  if (dataDir !== undefined) return { kind: 'dataDir', path: dataDir };
  if (bootstrap !== undefined) return { kind: 'address', ...bootstrap };
  return port === undefined ? { kind: 'default' } : { kind: 'address', host: null, port };
}

/**
 * Rejects `--initial-controllers` together with `--no-initial-controllers`. Commander does not detect this conflict,
 * because it treats the two flags as one option and lets the last one win.
 */
function refuseBothControllerOptions(formatCommand: Command): void {
  let given: string | null = null;
  for (const name of ['initial-controllers', 'no-initial-controllers']) {
    formatCommand.on(`option:${name}`, () => {
      if (given !== null && given !== name)
        formatCommand.error(`error: option --${name} cannot be used with option --${given}`);
      given = name;
    });
  }
}

function parseSeconds(text: string): number {
  const seconds = Number(text);
  if (!(seconds > 0)) throw new InvalidArgumentError('It must be a number of seconds.');
  return seconds;
}

function parseAddress(text: string): { host: string; port: number } {
  const match = /^(?:\[([^\]]+)\]|([^:]+)):(\d+)$/.exec(text);
  if (match === null) throw new InvalidArgumentError('It must be of the form host:port.');
  return { host: match[1] ?? match[2]!, port: parsePort(match[3]!) };
}
