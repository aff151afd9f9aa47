/** What a node is started with, and how a start fails that its user can do something about. */

import type { Logger } from '../base/logger.ts';
import type { OttlaErrorCode } from '../base/ottla-error.ts';
import { PackageLoadError } from '../base/packages.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { TopicSpec } from '../config/topic-spec.ts';
import type { Policies } from '../controller/policies.ts';
import { RegistrationError } from '../controller/registration-error.ts';
import type { FileSystem } from '../io/file-system.ts';
import { DuplicateLogError } from '../log/directory/log-directories.ts';
import { LogDirectoryLockedError } from '../log/directory/log-directory.ts';
import { CorruptFileError, isDiskError, isShortage, StorageError } from '../log/storage-error.ts';
import { BindError } from '../net/socket-server.ts';
import { FormatError, type FormatOptions } from '../quorum/format.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import { QuorumStorageError } from '../quorum/quorum-storage.ts';
import type { BrokerParts } from './broker.ts';
import { MonitoringPortError } from './monitoring.ts';
import type { Platform } from './platform.ts';
import { StartError, WantedTopicError } from './public-errors.ts';

export interface NodeObserver {
  quorumOpened(quorum: MetadataQuorum): void;
  brokerMade(broker: BrokerParts): void;
}

export interface NodeOptions {
  readonly config: NodeConfig;
  /** Everything in memory, nothing left behind. */
  readonly ephemeral: boolean;
  /** False: an unformatted directory is refused, as Kafka does. */
  readonly format: boolean;
  /** For a directory that is formatted now; a new one when absent. */
  readonly clusterId?: string | undefined;
  /** How a directory is formatted now that is not yet; by the settings when absent. */
  readonly quorum?: FormatOptions['quorum'];
  /** Created at start unless they exist. */
  readonly topics: readonly TopicSpec[];
  /** Of an embedded broker. */
  readonly policies?: Policies;
  readonly logger: Logger;
  /** Disks that fail where a test wants it; the machine's own, or memory, when absent. */
  readonly fileSystem?: FileSystem;
  /** The machine's own when absent. */
  readonly platform?: Platform;
  /** Shown the parts as soon as they are made, before the start is over, to whoever watches them. */
  readonly observer?: NodeObserver;
  /** Nodes that are started with this one cannot: where it waits for a quorum, it need not wait any longer. */
  readonly othersFailed?: AbortSignal;
  /** The node can no longer do its work and is stopping. */
  readonly onFatal?: (error: Error) => void;
}

export { StartError };

/** Failures that a user can act on become StartError; anything else stays what it is. */
export function startError(error: unknown): unknown {
  if (isShortage(error) && error instanceof Error) {
    return new StartError(`The disk is full, or there are no more file handles: ${error.message}`, { cause: error });
  }
  if (!(error instanceof Error)) return error;
  const isForUser =
    error instanceof BindError ||
    error instanceof MonitoringPortError ||
    error instanceof PackageLoadError ||
    error instanceof LogDirectoryLockedError ||
    error instanceof FormatError ||
    error instanceof StorageError ||
    error instanceof QuorumStorageError ||
    error instanceof CorruptFileError ||
    isDiskError(error) ||
    error instanceof DuplicateLogError ||
    error instanceof RegistrationError ||
    error instanceof WantedTopicError;
  return isForUser ? new StartError(error.message, { code: codeOf(error), cause: error }) : error;
}

function codeOf(error: Error): OttlaErrorCode {
  if (error instanceof LogDirectoryLockedError) return 'OTTLA_DIRECTORY_LOCKED';
  if (error instanceof WantedTopicError) return error.code;
  const isBindFailure = error instanceof BindError || error instanceof MonitoringPortError;
  const isInUse = isBindFailure && (error.cause as NodeJS.ErrnoException | undefined)?.code === 'EADDRINUSE';
  return isInUse ? 'OTTLA_PORT_IN_USE' : 'OTTLA_START_FAILED';
}
