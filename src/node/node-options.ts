/** The options for starting a node, and the mapping of startup failures to StartError. */

import type { Ages } from '../base/ages.ts';
import type { Logger } from '../base/logger.ts';
import type { OttlaErrorCode } from '../base/ottla-error.ts';
import { PackageLoadError } from '../base/packages.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { TopicSpec } from '../config/sources/topic-spec.ts';
import type { Policies } from '../controller/policies.ts';
import { RegistrationError } from '../controller/registration-error.ts';
import type { FileSystem } from '../io/file-system.ts';
import { DuplicateLogError } from '../log/directory/log-directories.ts';
import { LogDirectoryLockedError } from '../log/directory/log-directory.ts';
import {
  CorruptFileError,
  isDiskError,
  isShortage,
  StorageError,
  UnsupportedFormatError,
  withRemedy,
} from '../log/storage-error.ts';
import { BindError } from '../net/socket-server.ts';
import { FormatError, type FormatOptions } from '../quorum/format.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import { QuorumStorageError } from '../quorum/quorum-storage.ts';
import type { BrokerControl } from '../toolkit/control-api/brokers/broker-control.ts';
import type { KdcControl } from '../toolkit/control-api/kdc/kdc-control.ts';
import type { ClusterLinks } from '../toolkit/control-api/link/cluster-links.ts';
import type { StartupState } from '../toolkit/control-api/reset/startup-state.ts';
import type { Acl } from '../toolkit/public/security.ts';
import type { BrokerParts } from './broker.ts';
import type { LastingStates } from './lasting-states.ts';
import { MonitoringPortError } from './monitoring.ts';
import type { Platform } from './platform.ts';
import { StartError, WantedTopicError } from './public-errors.ts';
import type { EmbeddedAuthorizer } from './security/authorization.ts';

export interface NodeObserver {
  quorumOpened(quorum: MetadataQuorum): void;
  brokerCreated(broker: BrokerParts): void;
}

export interface NodeOptions {
  readonly config: NodeConfig;
  /** If true, all data is kept in memory and nothing is written to disk. */
  readonly ephemeral: boolean;
  /** If false, an unformatted directory is an error, as in Kafka. */
  readonly format: boolean;
  /** The cluster id for formatting a new directory. Defaults to a random id. */
  readonly clusterId?: string | undefined;
  /**
   * The release whose feature levels a new directory gets, such as '4.4'. An ephemeral node defaults to the newest, and
   * any other node to DEFAULT_METADATA_VERSION. A formatted directory must already have this release's metadata.version.
   */
  readonly releaseVersion?: string | undefined;
  /** The initial quorum for formatting a new directory. By default it is derived from the config. */
  readonly quorum?: FormatOptions['quorum'];
  /** Topics to create at startup unless they exist. */
  readonly topics: readonly TopicSpec[];
  /** ACLs to add unless they exist, before the broker serves clients. */
  readonly acls?: readonly Acl[] | undefined;
  /** Schemas to register at startup, before the seeds are loaded. */
  readonly schemas?: StartupState['schemas'];
  readonly schemaExport?: StartupState['schemaExport'];
  /** Records to write to some of these topics at startup, unless a topic has been written to before. */
  readonly seeds?: StartupState['seeds'];
  /** A snapshot to copy into this broker before it serves clients. `topics` must include its topics. */
  readonly from?: StartupState['from'];
  /** The state that the control API's `reset` returns to. Defaults to `topics`. */
  readonly startup?: StartupState;
  /** The policy callbacks of an embedded broker. */
  readonly policies?: Policies;
  /** The authorizer function of an embedded broker. */
  readonly authorizer?: EmbeddedAuthorizer | undefined;
  /** Returns the links through which the control API reaches the brokers of an embedded cluster. */
  readonly embeddedCluster?: () => ClusterLinks;
  /** The IDs of all brokers of the local cluster that runs this node. */
  readonly localNodeIds?: readonly number[];
  /** Kills and restarts the brokers of a local cluster in which each broker is a process. */
  readonly brokerControl?: BrokerControl;
  /** The test KDC that the control API changes. The node neither starts nor stops it. */
  readonly kdc?: KdcControl | null;
  /** The brokers of an embedded cluster share their ages, so that a restart does not lose them. */
  readonly ages?: Ages;
  /** A local cluster passes the same object to every incarnation of a broker. */
  readonly lasting?: LastingStates;
  readonly logger: Logger;
  /** Prints a notice about a found data directory. By default, it is logged as a warning. */
  readonly notify?: ((line: string) => void) | undefined;
  /** Lets a test inject disk faults. Defaults to the platform's file system, or to memory for an ephemeral node. */
  readonly fileSystem?: FileSystem;
  /** Defaults to the real clock, network and disk. */
  readonly platform?: Platform;
  /** Receives the node's components as soon as they are created, before startup has finished. */
  readonly observer?: NodeObserver;
  /** Called once the data directories are locked, and before new ones are formatted. */
  readonly beforeFormatting?: () => void;
  /** Called once the data directories are locked and formatted. If it throws, startup fails. */
  readonly onDirectoriesLocked?: () => void;
  /** Delays the broker's start, while the controller already serves. */
  readonly beforeBroker?: () => Promise<unknown>;
  /** Called as the last step of stopping, whatever the reason for the stop. */
  readonly onStopped?: () => Promise<void>;
  /**
   * This signal aborts if nodes that were started together with this node have failed. This node then stops waiting for
   * a quorum.
   */
  readonly othersFailed?: AbortSignal;
  /** Called after a fatal error has stopped the node. */
  readonly onFatal?: (error: Error) => void;
}

export { StartError };

/** Wraps a failure that the user can fix in a StartError, and returns any other error unchanged. */
export function startError(error: unknown): unknown {
  if (isShortage(error) && error instanceof Error) {
    return new StartError(`The disk is full, or the process has run out of file descriptors: ${withRemedy(error)}`, {
      cause: error,
    });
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
    error instanceof UnsupportedFormatError ||
    isDiskError(error) ||
    error instanceof DuplicateLogError ||
    error instanceof RegistrationError ||
    error instanceof WantedTopicError;
  return isForUser ? new StartError(withRemedy(error), { code: codeOf(error), cause: error }) : error;
}

function codeOf(error: Error): OttlaErrorCode {
  if (error instanceof LogDirectoryLockedError) return 'OTTLA_DIRECTORY_LOCKED';
  if (error instanceof WantedTopicError) return error.code;
  const isBindFailure = error instanceof BindError || error instanceof MonitoringPortError;
  const isInUse = isBindFailure && (error.cause as NodeJS.ErrnoException | undefined)?.code === 'EADDRINUSE';
  return isInUse ? 'OTTLA_PORT_IN_USE' : 'OTTLA_START_FAILED';
}
