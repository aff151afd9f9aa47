/** `ottla format`, the equivalent of `kafka-storage.sh format`. It takes the same arguments. */

import { printable } from '../base/printable.ts';
import type { Random } from '../base/random.ts';
import { isUuid, type Uuid } from '../base/uuid.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { FileSystem } from '../io/file-system.ts';
import { META_PROPERTIES } from '../log/directory/directory-files.ts';
import { foreignEntries, NON_EMPTY_WARNING } from '../quorum/directory-contents.ts';
import { FormatError, type FormatOptions, formatStorage } from '../quorum/format.ts';
import { SUPPORTED_KRAFT_VERSIONS, type Voter, type VoterEndpoint } from '../raft/voter-set.ts';
import { parseScramArgument } from './scram-argument.ts';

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
  const nonEmpty = directories.filter(
    (path) =>
      !fileSystem.exists(`${path}/${META_PROPERTIES}`) && foreignEntries(fileSystem, path, directories).length > 0,
  );
  const formatted = formatStorage({
    fileSystem,
    nodeId: config.nodeId,
    directories,
    metadataDirectory: config.metadataLogDir,
    clusterId: command.clusterId,
    quorum: quorumOf(command, config),
    ...(command.releaseVersion === null ? {} : { releaseVersion: command.releaseVersion }),
    features: new Map(command.features.map(parseFeature)),
    ignoreFormatted: command.ignoreFormatted,
    scramCredentials: command.scram.map((argument) => parseScramArgument(argument, random)),
    random,
    nowMs,
    onFormatting: (line) => lines.push(line),
  });
  for (const path of nonEmpty) options.warn?.(`ottla: ${printable(path)}: ${NON_EMPTY_WARNING}`);
  if (lines.length === 0 && formatted.directoryIds.size > 0) {
    lines.push('All of the log directories are already formatted.');
  }
  return lines;
}

function quorumOf(command: FormatArguments, config: NodeConfig): FormatOptions['quorum'] {
  const listenerName = config.controllerListenerNames[0] ?? 'CONTROLLER';
  const hasConfiguredVoters = config.quorumVoters.length > 0;
  if (hasConfiguredVoters && (command.standalone || command.initialControllers !== null)) {
    throw new FormatError(
      'You cannot specify controller.quorum.voters and format the node with --initial-controllers or --standalone. If you ' +
        'want to use dynamic quorum, please remove controller.quorum.voters and specify controller.quorum.bootstrap.servers ' +
        'instead.',
    );
  }
  if (command.initialControllers !== null) {
    return { kind: 'initialControllers', voters: parseInitialControllers(command.initialControllers, listenerName) };
  }
  if (command.standalone) return { kind: 'standalone', endpoints: standaloneEndpoints(config) };
  if (hasConfiguredVoters) return { kind: 'static' };
  if (config.isController && !command.noInitialControllers) {
    throw new FormatError(
      'Because controller.quorum.voters is not set on this controller, you must specify one of the following: ' +
        '--standalone, --initial-controllers, or --no-initial-controllers.',
    );
  }
  return { kind: 'joining' };
}

function standaloneEndpoints(config: NodeConfig): VoterEndpoint[] {
  const [listener] = config.advertisedControllerListeners;
  if (!config.isController || listener === undefined) {
    throw new FormatError('You can only use --standalone on a controller.');
  }
  return [{ name: listener.name, host: listener.host === '' ? 'localhost' : listener.host, port: listener.port }];
}

/** Parses a comma-separated list of `id@host:port:directoryId`. Throws FormatError. */
export function parseInitialControllers(text: string, listenerName: string): Voter[] {
  const voters = text
    .split(',')
    .filter((entry) => entry.trim() !== '')
    .map((entry) => parseVoter(entry.trim(), listenerName));
  if (voters.length === 0) throw new FormatError('No voters given.');
  const ids = new Set<number>();
  const directoryIds = new Set<Uuid>();
  const addresses = new Set<string>();
  for (const { voterId, directoryId, endpoints } of voters) {
    const address = `${endpoints[0]!.host}:${endpoints[0]!.port}`;
    if (ids.has(voterId)) throw new FormatError(`Node id ${voterId} was specified more than once.`);
    if (directoryIds.has(directoryId))
      throw new FormatError(`Directory id ${directoryId} was specified more than once.`);
    if (addresses.has(address)) throw new FormatError(`The address ${address} was specified more than once.`);
    ids.add(voterId);
    directoryIds.add(directoryId);
    addresses.add(address);
  }
  return voters;
}

function parseVoter(entry: string, name: string): Voter {
  const at = entry.indexOf('@');
  if (at < 0) throw new FormatError('No @ found in dynamic voter string.');
  if (at === 0) throw new FormatError('Invalid @ at beginning of dynamic voter string.');
  if (!/^-?[0-9]+$/.test(entry.slice(0, at))) throw new FormatError('Failed to parse node id in dynamic voter string.');
  const voterId = Number(entry.slice(0, at));
  if (voterId < 0) throw new FormatError(`Invalid negative node id ${voterId} in dynamic voter string.`);
  const rest = entry.slice(at + 1);
  if (rest === '') throw new FormatError('No hostname found after node id.');
  const match = /^(?:\[([^\]]*)\]|([^:[]*)):([^:]*):(.*)$/.exec(rest);
  if (match === null) {
    throw new FormatError(
      rest.includes(':') ? 'No colon following port could be found.' : 'No colon following hostname could be found.',
    );
  }
  const [, bracketed, plain, portText, directoryId] = match;
  if (!/^-?[0-9]+$/.test(portText!)) throw new FormatError('Failed to parse port in dynamic voter string.');
  const port = Number(portText);
  if (port < 0 || port > 65_535) throw new FormatError(`Invalid port ${port} in dynamic voter string.`);
  if (!isUuid(directoryId!)) throw new FormatError('Failed to parse directory ID in dynamic voter string.');
  const endpoints = [{ name, host: bracketed ?? plain!, port }];
  return { voterId, directoryId: directoryId!, endpoints, kraftVersions: SUPPORTED_KRAFT_VERSIONS };
}

function parseFeature(text: string): [string, number] {
  const problem = (what: string) => new FormatError(`Can't parse feature=level string ${text}: ${what}`);
  const equals = text.indexOf('=');
  if (equals < 0) throw problem('equals sign not found.');
  const level = text.slice(equals + 1).trim();
  if (!/^[+-]?[0-9]{1,5}$/.test(level)) throw problem(`unable to parse ${level} as a short.`);
  return [text.slice(0, equals).trim(), Number(level)];
}
