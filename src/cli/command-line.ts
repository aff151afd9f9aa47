// Parses the command line into a command object, which main.ts runs.

import { existsSync } from 'node:fs';
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import { CHAOS_SEED_MAX } from '../base/chaos-seed.ts';
import { errorMessage } from '../base/error-text.ts';
import { KAFKA_RELEASE } from '../base/version.ts';
import { type Endpoint, isWildcardAddress, parseEndpoint } from '../config/listeners.ts';
import { REGISTRY_ENABLE, REGISTRY_PORT } from '../config/registry-settings.ts';
import { parseTopicSpec, type TopicSpec } from '../config/sources/topic-spec.ts';
import { BROKERS_MAX } from '../local/cluster-layout.ts';
import type { SecurityOptions } from '../local/local-security.ts';
import type { Project } from '../local/project/project.ts';
import type { SeedArgument } from '../local/seed-files.ts';
import { DEFAULT_METADATA_VERSION, metadataVersionLevel, releaseChoices, releaseOf } from '../metadata/features.ts';
import { EMULATE_RELEASE, expectedRelease, parseRelease } from '../releases/emulation/emulated-release.ts';
import type { Partitioner } from '../toolkit/public/schemas.ts';
import { type CheckArguments, defineCheck } from './check/check-arguments.ts';
import type { ClientCommand } from './client/client-command.ts';
import { isClientCommand } from './client/command-names.ts';
import { addClientCommand } from './client/commands.ts';
import type { WaitCommand } from './client/wait.ts';
import type { StatusCommand, StopCommand } from './control-commands.ts';
import type { FormatArguments } from './format-command.ts';
import { configureHelp } from './help-text.ts';
import { addManagedOptions, type ManagedArguments, managedArguments } from './managed/managed-arguments.ts';
import { addRunCommand, type RunArguments } from './run/run-arguments.ts';
import type { Selector } from './running-brokers.ts';
import { collectSchema, oneSchemaDir, type SchemaArgument } from './schema-arguments.ts';
import { parseSecurityArguments, type SecurityArguments } from './security-arguments.ts';
import { collectSeed, parsePartitioner } from './seed-arguments.ts';
import type { StartupChaos } from './startup-chaos.ts';
import {
  adviceForArgument,
  adviceForStraySecret,
  COMMAND_NAMES,
  type Flag,
  flagsSwallowedByNpm,
  SECRET_NAME,
  withAdvice,
} from './usage-hints.ts';

export interface StartCommand {
  readonly kind: 'start';
  /** The path of the properties file, or null if none was given. */
  readonly propertiesFile: string | null;
  readonly overrides: ReadonlyMap<string, string>;
  readonly port: number | null;
  readonly host: string | null;
  /** The address to advertise to clients. It does not change the listening address. */
  readonly advertise: Endpoint | null;
  readonly logLevel: string | null;
  readonly dataDir: string | null;
  /** If null, metrics are served only if `ottla.metrics.port` is set. */
  readonly metricsPort: number | null;
  readonly ephemeral: boolean;
  /** False with `--no-format`, which makes an unformatted directory an error. */
  readonly format: boolean;
  /** The release whose feature levels a new directory gets. */
  readonly releaseVersion?: string | undefined;
  readonly topics: readonly TopicSpec[];
  readonly schemas: readonly SchemaArgument[];
  readonly schemaExport?: string | undefined;
  readonly schemaDir?: string | undefined;
  readonly seeds: readonly SeedArgument[];
  readonly partitioner?: Partitioner | undefined;
  /** The path of an exported snapshot to start from, or null if none was given. */
  readonly from: string | null;
  /** With 1, a single broker runs in this process, without a supervisor. */
  readonly brokers: number;
  readonly security: SecurityOptions;
  readonly aclFiles?: readonly string[] | undefined;
  readonly chaos?: StartupChaos | undefined;
  /** Present if a project file was named or found. `hasBrokers` says whether `--brokers` was given. */
  readonly projectFlags?: {
    readonly paths: readonly string[];
    readonly isNamed: boolean;
    readonly hasBrokers: boolean;
  };
  /** The project file, once `withProject` has merged it. */
  readonly project?: Project;
  /** Null without `--managed`. */
  readonly managed: ManagedArguments | null;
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

interface StartFlags extends SecurityArguments {
  override?: Map<string, string>;
  port?: number;
  host?: string;
  advertise?: Endpoint;
  logLevel?: string;
  dataDir?: string;
  metricsPort?: number;
  ephemeral?: boolean;
  http?: boolean;
  registry?: boolean;
  registryPort?: number;
  format: boolean;
  releaseVersion?: string;
  emulate?: string;
  topic?: TopicSpec[];
  schema?: SchemaArgument[];
  schemaExport?: string;
  schemaDir?: string;
  seed?: SeedArgument[];
  partitioner?: Partitioner;
  from?: string;
  project?: string | false;
  managed?: boolean;
  aclFile?: string[];
  chaos?: StartupChaos | true;
  brokers: number;
}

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

const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error'];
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
    .description('A Kafka broker in Node.js.')
    .version(version, '-v, --version', 'print the version')
    .exitOverride()
    .configureOutput({
      outputError: (message, write) => {
        usageError = withAdvice(message, args);
        write(usageError);
      },
    });
  const startCommand: Command = program
    .command('start', { isDefault: true })
    .description('start a broker (the default)')
    .argument('[server.properties]', 'a Kafka broker configuration file')
    .option('--override <name=value>', 'set a Kafka broker setting; repeatable', collectOverride)
    .option('--port <port>', 'port to listen on; 0 picks a free port (default 9092)', parsePort)
    .option('--host <address>', 'address to listen on (default 127.0.0.1 and ::1)', parseHost)
    .option(
      '--advertise <host:port>',
      'address to advertise to clients, for use behind a port mapping',
      parseAdvertised,
    )
    .option('--log-level <level>', `${LOG_LEVELS.join(', ')} (default info)`, parseLogLevel)
    .option('--brokers <count>', 'start a cluster of this many brokers, one process each', parseBrokers, 1)
    .option('--data-dir <folder>', 'data directory (default ./data)')
    .option(
      '--metrics-port <port>',
      'serve /metrics, /healthz and /readyz on this port; 0 picks a free port',
      parsePort,
    )
    .addOption(new Option('--ephemeral', 'keep all data in memory and write no files').conflicts('dataDir'))
    .option('--no-format', 'fail instead of formatting an unformatted data directory')
    .option(
      '--release-version <version>',
      `Kafka feature levels of new data (default ${DEFAULT_RELEASE}; ${KAFKA_RELEASE} if ephemeral)`,
      parseReleaseVersion,
    )
    .option(
      '--topic <name:partitions[:rf[:k=v,…]]>',
      'create this topic if it does not exist; repeatable',
      collectTopic,
    );
  // The bundle has one line for each statement, and Node prints the whole line above an uncaught error.
  startCommand
    .option('--project <file>', 'read options from this file (default ./ottla.yaml, if it exists)')
    .option('--no-project', 'ignore ./ottla.yaml')
    .option('--emulate <release>', 'behave like this Kafka release towards clients, such as 3.9', parseEmulated)
    .option('--chaos [seed]', 'inject occasional faults that a correct application survives', parseChaos)
    .option('--http', 'serve the HTTP API on every broker listener (default: only on loopback)')
    .option('--registry', 'serve the schema registry on every broker listener (default: with the HTTP API)')
    .option('--no-registry', 'turn the schema registry off')
    .option('--registry-port <port>', 'also serve the schema registry on this port; 0 picks a free port', parsePort)
    .option('--schema <subject=file>', 'register an .avsc, .proto or .json file; repeatable', collectSchema)
    .option('--schema-export <file>', 'load the subjects, IDs and settings that "schemas export" wrote')
    .option('--schema-dir <dir>', 'register the schema files of a folder, with their imports', oneSchemaDir)
    .option('--seed <topic=file>', 'load a JSON Lines file into this topic if it is new; repeatable', collectSeed)
    .option(
      '--partitioner <name>',
      'hash the keys of --seed like java (the default), librdkafka or sarama',
      parsePartitioner,
    )
    .option('--from <file>', 'start as a copy of a snapshot that "ottla snapshot export" wrote');
  startCommand
    .option('--tls', 'encrypt all connections, with certificates from a generated CA')
    .option(
      '--user <name:password>',
      'require a SASL login (PLAIN or SCRAM), and add this user; repeatable',
      collectText,
    )
    .option('--kerberos', 'start a test KDC, so that each --user can also log in with GSSAPI')
    .option('--aws-iam', "accept Amazon MSK's IAM logins, with each --user as an access key")
    .option('--oidc', 'serve test tokens at /oauth/token, with each --user as a client')
    .option('--acl', 'enforce ACLs, with the first --user as a super user')
    .option('--acl-file <file>', 'add the ACLs in this JSON file; repeatable', collectText)
    .action((propertiesFile: string | undefined, flags: StartFlags) => {
      const paths = projectPaths(flags, propertiesFile);
      const security = parseSecurityArguments(flags, paths.length > 0);
      if (typeof security === 'string') return program.error(`error: ${security}`);
      if (flags.registry === false && flags.registryPort !== undefined) {
        return program.error('error: --registry-port cannot be used with --no-registry');
      }
      if (flags.partitioner !== undefined && flags.seed === undefined) {
        return program.error('error: --partitioner needs --seed, because clients choose their own partitions');
      }
      if (/(^|[\\/])ottla\.ya?ml$/.test(propertiesFile ?? ''))
        program.error('error: name a project file with --project');
      if (propertiesFile !== undefined) refuseMistypedArgument(propertiesFile);
      command = {
        kind: 'start',
        propertiesFile: propertiesFile ?? null,
        // As overrides, these flags also reach the brokers of a cluster. An explicit --override takes precedence.
        overrides: new Map([
          ...(flags.http ? [['ottla.http.enable', 'true'] as const] : []),
          ...(flags.registry === undefined ? [] : [[REGISTRY_ENABLE, String(flags.registry)] as const]),
          ...(flags.registryPort === undefined ? [] : [[REGISTRY_PORT, String(flags.registryPort)] as const]),
          ...(flags.emulate === undefined ? [] : [[EMULATE_RELEASE, flags.emulate] as const]),
          ...(flags.override ?? []),
        ]),
        port: flags.port ?? null,
        host: flags.host ?? null,
        advertise: flags.advertise ?? null,
        logLevel: flags.logLevel ?? null,
        dataDir: flags.dataDir ?? null,
        metricsPort: flags.metricsPort ?? null,
        ephemeral: flags.ephemeral ?? false,
        format: flags.format,
        releaseVersion: flags.releaseVersion,
        topics: flags.topic ?? [],
        schemas: flags.schema ?? [],
        schemaExport: flags.schemaExport,
        schemaDir: flags.schemaDir,
        seeds: flags.seed ?? [],
        partitioner: flags.partitioner,
        from: flags.from ?? null,
        brokers: flags.brokers,
        security,
        ...(paths.length > 0 && {
          projectFlags: {
            paths,
            isNamed: typeof flags.project === 'string',
            hasBrokers: startCommand.getOptionValueSource('brokers') === 'cli',
          },
        }),
        aclFiles: flags.aclFile,
        chaos: flags.chaos === true ? {} : flags.chaos,
        managed: managedArguments(startCommand),
      };
    });
  addManagedOptions(startCommand);
  const refuseMistypedArgument = (word: string): void => {
    const advice =
      adviceForStraySecret(word, args) ?? (args[0] === 'start' ? null : adviceForArgument(word, flagsOf(startCommand)));
    if (advice !== null) program.error(`error: ${advice}`);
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
    configureHelp(program, startCommand);
  }
  try {
    const [first = '-'] = args;
    const target = program.commands.find((each) => each.name() === first) ?? startCommand;
    const swallowed = flagsSwallowedByNpm(args, flagsOf(target), environment);
    if (swallowed?.isCertain === true) program.error(`error: ${swallowed.message}`);
    else if (swallowed !== null) process.stderr.write(`warning: ${swallowed.message}\n`);
    // A mistyped command is detected before parsing, because the parser would report its options as unknown instead.
    if (!first.startsWith('-') && ![...COMMAND_NAMES, MEMBER_COMMAND].includes(first)) refuseMistypedArgument(first);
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

/** A launcher's options and a properties file each describe a whole broker, so no file is looked for beside them. */
function projectPaths({ project, managed }: StartFlags, propertiesFile: string | undefined): string[] {
  if (typeof project === 'string') return [project];
  if (project === false || managed || propertiesFile !== undefined) return [];
  return ['ottla.yaml', 'ottla.yml'].filter((path) => existsSync(path));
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

function collectOverride(text: string, overrides = new Map<string, string>()): Map<string, string> {
  const equals = text.indexOf('=');
  // If the user types a colon instead of `=`, as in `ssl.key.password:c2VjcmV0==`, the secret becomes part of the name.
  // Such an argument is rejected, because unknown names are logged.
  const name = text.slice(0, equals).trim();
  const hasSecretInName = (SECRET_NAME.exec(name)?.[0] ?? name) !== name;
  if (equals <= 0 || hasSecretInName) throw new InvalidArgumentError('It must be of the form name=value.');
  return overrides.set(name, text.slice(equals + 1).trim());
}

function collectTopic(text: string, topics: TopicSpec[] = []): TopicSpec[] {
  try {
    return [...topics, parseTopicSpec(text)];
  } catch (error) {
    throw new InvalidArgumentError(errorMessage(error));
  }
}

function collectText(text: string, texts: string[] = []): string[] {
  return [...texts, text];
}

function parseBrokers(text: string): number {
  const brokers = Number(text);
  if (!/^\d+$/.test(text) || brokers < 1 || brokers > BROKERS_MAX) {
    throw new InvalidArgumentError(`It must be a number from 1 to ${BROKERS_MAX}.`);
  }
  return brokers;
}

function parsePort(text: string): number {
  const port = Number(text);
  if (!/^\d+$/.test(text) || port > 65_535) throw new InvalidArgumentError('It must be a number from 0 to 65535.');
  return port;
}

function parseHost(text: string): string {
  if (parseEndpoint(text) !== null) throw new InvalidArgumentError('Give the address alone, and the port with --port.');
  return text.replace(/^\[(.*)\]$/, '$1');
}

function parseAdvertised(text: string): Endpoint {
  const endpoint = parseEndpoint(text);
  if (endpoint === null) throw new InvalidArgumentError('It must be of the form host:port, such as localhost:29092.');
  if (isWildcardAddress(endpoint.host))
    throw new InvalidArgumentError('Clients cannot connect to a wildcard address; to listen on it, use --host.');
  return endpoint;
}

function parseLogLevel(text: string): string {
  if (!LOG_LEVELS.includes(text.toLowerCase()))
    throw new InvalidArgumentError(`It must be one of ${LOG_LEVELS.join(', ')}.`);
  return text.toLowerCase();
}

function parseReleaseVersion(text: string): string {
  if (metadataVersionLevel(text) === null) throw new InvalidArgumentError(`It must be ${releaseChoices()}.`);
  return text;
}

function parseEmulated(text: string): string {
  const release = parseRelease(text);
  if (release === null) throw new InvalidArgumentError(`It must be ${expectedRelease(text)}.`);
  return release;
}

function parseChaos(text: string): StartupChaos {
  if (/^\d+$/.test(text) && Number(text) <= CHAOS_SEED_MAX) return { seed: Number(text) };
  throw new InvalidArgumentError(
    `The seed must be a number from 0 to ${CHAOS_SEED_MAX}. Put a properties file before --chaos, and use "ottla chaos" for a running broker.`,
  );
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
