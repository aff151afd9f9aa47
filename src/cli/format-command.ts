/** `ottla format`, the equivalent of `kafka-storage.sh format`. It takes the same arguments. */

import { printable } from '../base/printable.ts';
import type { Random } from '../base/random.ts';
import { isUuid, type Uuid } from '../base/uuid.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { FileSystem } from '../io/file-system.ts';
import { trustNamedDirectories } from '../io/link-ownership.ts';
import { META_PROPERTIES } from '../log/directory/directory-files.ts';
import { refuseLostIdentity } from '../quorum/damaged-directory.ts';
import { foreignEntries, NON_EMPTY_WARNING } from '../quorum/directory-contents.ts';
import { FormatError, type FormatOptions, formatStorage } from '../quorum/format.ts';
import { ignoreBrokerFiles } from '../quorum/ignored-files.ts';
import { refuseNewerRelease, releaseMismatch } from '../quorum/release-check.ts';
import { SUPPORTED_KRAFT_VERSIONS, type Voter, type VoterEndpoint } from '../raft/voter-set.ts';
import { parseScramArgument } from './scram-argument.ts';

const VOTER_SYNTAX = 'id@host:port:directoryId';

export interface FormatArguments {
  readonly clusterId: string;
  readonly standalone: boolean;
  /** `id@host:port:directoryId,…` */
  readonly initialControllers: string | null;
  readonly noInitialControllers: boolean;
  readonly releaseVersion: string | null;
  /** `name=level` */
  readonly features: readonly string[];
  readonly ignoreFormatted: boolean;
  /** `SCRAM-SHA-256=[name=alice,password=secret]` */
  readonly scram: readonly string[];
}

/** Formats the node's directories, and returns one line of output for each. Throws FormatError. */
export function formatNode(
  command: FormatArguments,
  options: {
    readonly config: NodeConfig;
    readonly fileSystem: FileSystem;
    readonly random: Random;
    readonly nowMs: number;
    /** Receives warnings, which are kept apart from the returned lines. */
    readonly warn?: (line: string) => void;
  },
): string[] {
  const { config, fileSystem, random, nowMs } = options;
  const lines: string[] = [];
  const directories = [...new Set([...config.logDirs, config.metadataLogDir])];
  const unformatted = directories.filter((path) => !fileSystem.exists(`${path}/${META_PROPERTIES}`));
  const nonEmpty = unformatted.filter((path) => foreignEntries(fileSystem, path, directories).length > 0);

  // The user's file names the directories, and the process ends with this command.
  trustNamedDirectories(directories);
  const stored = refuseNewerRelease(fileSystem, [config.metadataLogDir]);

  const quorum = quorumOf(command, config);
  // The initial controllers include this node's directory id, so they restore its identity.
  if (quorum.kind !== 'initialControllers') {
    const isStandalone = quorum.kind === 'standalone';
    refuseLostIdentity({
      fileSystem,
      path: config.metadataLogDir,
      dataPaths: directories,
      nodeId: config.nodeId,
      clusterId: command.clusterId,
      isIrreplaceable: isStandalone,
      isStandalone,
      random,
    });
  }

  const formatted = formatStorage({
    fileSystem,
    nodeId: config.nodeId,
    directories,
    metadataDirectory: config.metadataLogDir,
    clusterId: command.clusterId,
    quorum,
    ...(command.releaseVersion === null ? {} : { releaseVersion: command.releaseVersion }),
    features: new Map(command.features.map(parseFeature)),
    ignoreFormatted: command.ignoreFormatted,
    scramCredentials: command.scram.map((argument) => parseScramArgument(argument, random)),
    random,
    nowMs,
    onFormatting: (line) => lines.push(line),
  });
  for (const path of unformatted) ignoreBrokerFiles(fileSystem, path);

  // This is no error, because launch scripts repeat the same command with --ignore-formatted at every start.
  const mismatch = releaseMismatch(printable(config.metadataLogDir), stored, command.releaseVersion ?? undefined);
  if (mismatch !== null) options.warn?.(`ottla: ${mismatch}`);
  for (const path of nonEmpty) options.warn?.(`ottla: ${printable(path)}: ${NON_EMPTY_WARNING}`);

  if (lines.length === 0 && formatted.directoryIds.size > 0) {
    // The launch scripts of the apache/kafka and Confluent images search the output for "already formatted".
    lines.push('Nothing to do: every log directory is already formatted.');
  }
  return lines;
}

function quorumOf(command: FormatArguments, config: NodeConfig): FormatOptions['quorum'] {
  const listenerName = config.controllerListenerNames[0] ?? 'CONTROLLER';
  const hasConfiguredVoters = config.quorumVoters.length > 0;
  if (hasConfiguredVoters && (command.standalone || command.initialControllers !== null)) {
    throw new FormatError(
      '--standalone and --initial-controllers create a dynamic quorum, but controller.quorum.voters configures a static ' +
        'one. Drop the flag, or replace controller.quorum.voters with controller.quorum.bootstrap.servers.',
    );
  }
  if (command.initialControllers !== null) {
    return { kind: 'initialControllers', voters: parseInitialControllers(command.initialControllers, listenerName) };
  }
  if (command.standalone) return { kind: 'standalone', endpoints: standaloneEndpoints(config) };
  if (hasConfiguredVoters) return { kind: 'static' };
  if (config.isController && !command.noInitialControllers) {
    throw new FormatError(
      'This controller has no controller.quorum.voters, so its initial quorum is unknown. ' +
        'Add --standalone, --initial-controllers or --no-initial-controllers.',
    );
  }
  return { kind: 'joining' };
}

function standaloneEndpoints(config: NodeConfig): VoterEndpoint[] {
  const [listener] = config.advertisedControllerListeners;
  if (!config.isController || listener === undefined) {
    throw new FormatError('--standalone needs a controller. Drop the flag, or add controller to process.roles.');
  }
  return [{ name: listener.name, host: listener.host === '' ? 'localhost' : listener.host, port: listener.port }];
}

/** Parses a comma-separated list of `id@host:port:directoryId`. Throws FormatError. */
export function parseInitialControllers(text: string, listenerName: string): Voter[] {
  const voters = text
    .split(',')
    .filter((entry) => entry.trim() !== '')
    .map((entry) => parseVoter(entry.trim(), listenerName));
  if (voters.length === 0)
    throw new FormatError(`--initial-controllers is empty. List each controller as ${VOTER_SYNTAX}.`);
  const duplicate = (what: string) =>
    new FormatError(`--initial-controllers lists ${what} twice. Each controller needs its own.`);
  const ids = new Set<number>();
  const directoryIds = new Set<Uuid>();
  const addresses = new Set<string>();
  for (const { voterId, directoryId, endpoints } of voters) {
    const address = `${endpoints[0]!.host}:${endpoints[0]!.port}`;
    if (ids.has(voterId)) throw duplicate(`node ID ${voterId}`);
    if (directoryIds.has(directoryId)) throw duplicate(`directory ID ${directoryId}`);
    if (addresses.has(address)) throw duplicate(`the address ${address}`);
    ids.add(voterId);
    directoryIds.add(directoryId);
    addresses.add(address);
  }
  return voters;
}

function parseVoter(entry: string, name: string): Voter {
  const problem = (what: string) =>
    new FormatError(`--initial-controllers entry "${entry}" ${what}. Write ${VOTER_SYNTAX}.`);
  const at = entry.indexOf('@');
  if (at < 0) throw problem('has no @');
  if (at === 0) throw problem('has no node ID');
  if (!/^-?[0-9]+$/.test(entry.slice(0, at))) throw problem('has a node ID that is not an integer');
  const voterId = Number(entry.slice(0, at));
  if (voterId < 0) throw problem('has a negative node ID');
  const rest = entry.slice(at + 1);
  if (rest === '') throw problem('has no host');
  const match = /^(?:\[([^\]]*)\]|([^:[]*)):([^:]*):(.*)$/.exec(rest);
  if (match === null) throw problem(rest.includes(':') ? 'has no directory ID' : 'has no port');
  const [, bracketed, plain, portText, directoryId] = match;
  if (!/^-?[0-9]+$/.test(portText!)) throw problem('has a port that is not an integer');
  const port = Number(portText);
  if (port < 0 || port > 65_535) throw problem('has a port outside 0 to 65535');
  if (!isUuid(directoryId!)) throw problem('has a directory ID that is not a base64 UUID');
  const endpoints = [{ name, host: bracketed ?? plain!, port }];
  return { voterId, directoryId: directoryId!, endpoints, kraftVersions: SUPPORTED_KRAFT_VERSIONS };
}

function parseFeature(text: string): [string, number] {
  const problem = (what: string) =>
    new FormatError(`--feature "${text}" ${what}. Write name=level, such as group.version=1.`);
  const equals = text.indexOf('=');
  if (equals < 0) throw problem('has no level');
  const level = text.slice(equals + 1).trim();
  if (!/^[+-]?[0-9]{1,5}$/.test(level)) throw problem('has a level that is not a 16-bit integer');
  return [text.slice(0, equals).trim(), Number(level)];
}
