/**
 * Holds the registrations of brokers and controllers, and tracks whether each broker is fenced, unfenced or in
 * controlled shutdown.
 */

import type { Offset } from '../base/flavor.ts';
import { type SnapshotRegistry, TimelineMap } from '../base/timeline-map.ts';
import type { Uuid } from '../base/uuid.ts';
import { LOST_DIRECTORY, MIGRATING_DIRECTORY, UNASSIGNED_DIRECTORY } from '../metadata/directory-id.ts';
import { allows, METADATA_VERSION, registerBrokerRecordVersion } from '../metadata/features.ts';
import type { BrokerImage, ControllerImage, ListenerImage, SupportedVersions } from '../metadata/metadata-image.ts';
import {
  changedBroker,
  controlledShutdownChange,
  fencingChange,
  newBrokerImage,
  newControllerImage,
} from '../metadata/registration-records.ts';
import {
  type BrokerRegistrationChangeRecord,
  brokerRegistrationChangeRecord,
} from '../wire/schema/broker-registration-change-record.ts';
import { type RegisterBrokerRecord, registerBrokerRecord } from '../wire/schema/register-broker-record.ts';
import { type RegisterControllerRecord, registerControllerRecord } from '../wire/schema/register-controller-record.ts';
import { unregisterBrokerRecord } from '../wire/schema/unregister-broker-record.ts';
import { type ControlFailure, type ControlRecord, failure, newControlRecord } from './control-record.ts';
import type { FeatureControl } from './feature-control.ts';

export interface BrokerRegistration {
  readonly brokerId: number;
  readonly clusterId: string;
  /** A random id that changes every time the broker starts. */
  readonly incarnationId: Uuid;
  readonly listeners: readonly ListenerImage[];
  readonly supportedFeatures: Readonly<Record<string, SupportedVersions>>;
  readonly rack: string | null;
  readonly logDirs: readonly Uuid[];
  /** The broker epoch saved by the last clean shutdown, or -1 after a crash or on the first start. */
  readonly previousBrokerEpoch: number;
}

export interface ControllerRegistration {
  readonly controllerId: number;
  readonly incarnationId: Uuid;
  readonly listeners: readonly ListenerImage[];
  readonly supportedFeatures: Readonly<Record<string, SupportedVersions>>;
}

/** Directory ids with a special meaning, which a broker cannot register (KIP-858). */
const reservedDirectories: readonly Uuid[] = [UNASSIGNED_DIRECTORY, LOST_DIRECTORY, MIGRATING_DIRECTORY];

const SECURITY_PROTOCOL_COUNT = 4;

/**
 * Rejects a listener with an unknown security protocol. Apache Kafka does not check this, and its controllers and
 * brokers fail when they replay such a record.
 */
export function listenerProblem({
  listeners,
}: {
  readonly listeners: readonly Pick<ListenerImage, 'name' | 'securityProtocol'>[];
}): ControlFailure | null {
  const unknown = listeners.find(
    ({ securityProtocol }) => securityProtocol < 0 || securityProtocol >= SECURITY_PROTOCOL_COUNT,
  );
  if (unknown === undefined) return null;
  const message =
    `Listener ${unknown.name} has the unknown security protocol ${unknown.securityProtocol}. ` +
    'Use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.';
  return failure('INVALID_REGISTRATION', message);
}

export class BrokerControl {
  readonly #clusterId: string;
  readonly #features: FeatureControl;
  readonly #brokers: TimelineMap<number, BrokerImage>;
  readonly #controllers: TimelineMap<number, ControllerImage>;
  /** The metadata log offset of each broker's registration. A broker may serve once it has replayed that offset. */
  readonly #registrationOffsets: TimelineMap<number, Offset>;

  constructor(options: {
    readonly registry: SnapshotRegistry;
    readonly clusterId: string;
    readonly features: FeatureControl;
  }) {
    this.#clusterId = options.clusterId;
    this.#features = options.features;
    this.#brokers = new TimelineMap(options.registry);
    this.#controllers = new TimelineMap(options.registry);
    this.#registrationOffsets = new TimelineMap(options.registry);
  }

  broker(brokerId: number): BrokerImage | undefined {
    return this.#brokers.get(brokerId);
  }

  controller(controllerId: number): ControllerImage | undefined {
    return this.#controllers.get(controllerId);
  }

  controllers(): IterableIterator<ControllerImage> {
    return this.#controllers.values();
  }

  registrationOffset(brokerId: number): Offset {
    return this.#registrationOffsets.get(brokerId) ?? -1;
  }

  brokers(): IterableIterator<BrokerImage> {
    return this.#brokers.values();
  }

  /** Whether the broker may lead partitions and join an ISR. */
  isActive(brokerId: number): boolean {
    const broker = this.#brokers.get(brokerId);
    return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
  }

  /**
   * Returns an error if a request has a stale broker epoch. The check prevents an earlier incarnation of the broker
   * from acting on behalf of the current incarnation.
   */
  epochProblem(brokerId: number, brokerEpoch: number): ControlFailure | null {
    const broker = this.#brokers.get(brokerId);
    if (broker === undefined) {
      return failure('STALE_BROKER_EPOCH', `Broker ${brokerId} is not registered. It must register first.`);
    }
    if (broker.brokerEpoch === brokerEpoch) return null;
    const message =
      `Broker ${brokerId} is registered with epoch ${broker.brokerEpoch}, ` +
      `but the request has epoch ${brokerEpoch}.`;
    return failure('STALE_BROKER_EPOCH', message);
  }

  /**
   * Returns the log directory to record for a new replica on this broker. If the broker has several directories, the
   * result is `UNASSIGNED_DIRECTORY`, because the broker chooses the directory itself.
   */
  defaultDirectory(brokerId: number): Uuid {
    const logDirs = this.#brokers.get(brokerId)?.logDirs;
    // Before metadata.version 3.7-IV2, brokers register no directories.
    if (logDirs?.length === 0) return MIGRATING_DIRECTORY;
    return logDirs?.length === 1 ? logDirs[0]! : UNASSIGNED_DIRECTORY;
  }

  /** Whether the broker has a log directory that accepts new replicas. */
  hasUncordonedDirectory({ logDirs, cordonedLogDirs }: BrokerImage): boolean {
    return logDirs.length === 0 || logDirs.some((directoryId) => cordonedLogDirs?.includes(directoryId) !== true);
  }

  /**
   * Returns the reason to reject a registration, or null. `hasValidSession` is true if the session of the currently
   * registered incarnation has not expired.
   */
  registrationProblem(registration: BrokerRegistration, hasValidSession: boolean): ControlFailure | null {
    if (registration.clusterId !== this.#clusterId) {
      const message =
        `The broker was formatted for cluster ${registration.clusterId}, but this controller belongs to cluster ` +
        `${this.#clusterId}. Check the broker's log.dirs and controller addresses.`;
      return failure('INCONSISTENT_CLUSTER_ID', message);
    }
    const existing = this.#brokers.get(registration.brokerId);
    if (hasValidSession && existing !== undefined && existing.incarnationId !== registration.incarnationId) {
      const message =
        `Broker id ${registration.brokerId} is in use by another process. Give each broker its own node.id. ` +
        'After a restart, the id becomes free when the previous session expires.';
      return failure('DUPLICATE_BROKER_REGISTRATION', message);
    }
    return this.#directoryProblem(registration) ?? this.#featureProblem(registration) ?? listenerProblem(registration);
  }

  #directoryProblem({ brokerId, logDirs }: BrokerRegistration): ControlFailure | null {
    if (!allows.directoryAssignment(this.#features.metadataVersion)) return null;
    const invalid = (message: string): ControlFailure => failure('INVALID_REGISTRATION', message);
    if (logDirs.length === 0) return invalid('A broker must register at least one log directory.');
    if (logDirs.some((directory) => reservedDirectories.includes(directory))) {
      return invalid('A log directory has a reserved directory.id. Check its meta.properties.');
    }
    if (new Set(logDirs).size !== logDirs.length) {
      return invalid('Two log directories have the same directory.id. Check their meta.properties.');
    }
    for (const broker of this.#brokers.values()) {
      const shared = broker.brokerId === brokerId ? undefined : broker.logDirs.find((id) => logDirs.includes(id));
      if (shared !== undefined) {
        return invalid(
          `Log directory ${shared} belongs to broker ${broker.brokerId}. Format a separate directory for each broker.`,
        );
      }
    }
    return null;
  }

  #featureProblem({ supportedFeatures }: BrokerRegistration): ControlFailure | null {
    if (supportedFeatures[METADATA_VERSION] === undefined) {
      return failure(
        'INVALID_REGISTRATION',
        "The broker did not report which levels of 'metadata.version' it supports.",
      );
    }
    for (const [name, level] of this.#features.levels) {
      const range = supportedFeatures[name] ?? { min: 0, max: 0 };
      if (level >= range.min && level <= range.max) continue;
      const message =
        `The cluster uses ${name} level ${level}, but the broker supports only levels ${range.min} to ${range.max}. ` +
        'Run a release that supports this level.';
      return failure('UNSUPPORTED_VERSION', message);
    }
    return null;
  }

  /** A new incarnation gets `newBrokerEpoch`. An incarnation that registers again keeps its epoch and its state. */
  registerRecord(registration: BrokerRegistration, newBrokerEpoch: number): ControlRecord {
    const { metadataVersion } = this.#features;
    const existing = this.#brokers.get(registration.brokerId);
    const amended = existing?.incarnationId === registration.incarnationId ? existing : null;
    return newControlRecord(registerBrokerRecord, registerBrokerRecordVersion(metadataVersion), {
      brokerId: registration.brokerId,
      incarnationId: registration.incarnationId,
      brokerEpoch: amended?.brokerEpoch ?? newBrokerEpoch,
      endPoints: registration.listeners,
      features: featureRanges(registration.supportedFeatures),
      rack: registration.rack,
      fenced: amended?.fenced ?? true,
      ...(amended?.inControlledShutdown ? { inControlledShutdown: true } : {}),
      ...(allows.directoryAssignment(metadataVersion) ? { logDirs: registration.logDirs } : {}),
    });
  }

  registerControllerRecord(registration: ControllerRegistration): ControlRecord {
    return newControlRecord(registerControllerRecord, 0, {
      controllerId: registration.controllerId,
      incarnationId: registration.incarnationId,
      zkMigrationReady: false,
      endPoints: registration.listeners,
      features: featureRanges(registration.supportedFeatures),
    });
  }

  fenceRecord(broker: BrokerImage): ControlRecord {
    return this.#changeRecord(broker, 0, { fenced: fencingChange.fence });
  }

  unfenceRecord(broker: BrokerImage): ControlRecord {
    return this.#changeRecord(broker, 0, { fenced: fencingChange.unfence });
  }

  controlledShutdownRecord(broker: BrokerImage): ControlRecord {
    return this.#changeRecord(broker, 1, { inControlledShutdown: controlledShutdownChange.inControlledShutdown });
  }

  /**
   * Returns the record that stores the cordoned directories from a broker's heartbeat, or null if they have not
   * changed. A broker reports these directories starting with its first heartbeat.
   */
  cordonedLogDirsRecord(broker: BrokerImage, cordonedLogDirs: readonly Uuid[]): ControlRecord | null {
    if (!allows.cordonedLogDirs(this.#features.metadataVersion)) return null;
    const known = broker.cordonedLogDirs;
    if (
      known !== null &&
      known.length === cordonedLogDirs.length &&
      known.every((id, i) => id === cordonedLogDirs[i])
    ) {
      return null;
    }
    return this.#changeRecord(broker, 3, { cordonedLogDirs });
  }

  onlineLogDirsRecord(broker: BrokerImage, logDirs: readonly Uuid[]): ControlRecord {
    return this.#changeRecord(broker, 2, { logDirs });
  }

  unregisterRecord({ brokerId, brokerEpoch }: BrokerImage): ControlRecord {
    return newControlRecord(unregisterBrokerRecord, 0, { brokerId, brokerEpoch });
  }

  #changeRecord(
    { brokerId, brokerEpoch }: BrokerImage,
    version: number,
    change: {
      fenced?: number;
      inControlledShutdown?: number;
      logDirs?: readonly Uuid[];
      cordonedLogDirs?: readonly Uuid[];
    },
  ): ControlRecord {
    return newControlRecord(brokerRegistrationChangeRecord, version, { brokerId, brokerEpoch, ...change });
  }

  replayRegisterBroker(record: RegisterBrokerRecord, offset: Offset): void {
    this.#brokers.set(record.brokerId, newBrokerImage(record));
    this.#registrationOffsets.set(record.brokerId, offset);
  }

  replayUnregisterBroker(brokerId: number): void {
    this.#brokers.delete(brokerId);
    this.#registrationOffsets.delete(brokerId);
  }

  replayFencing(brokerId: number, fenced: boolean): void {
    const broker = this.#brokers.get(brokerId);
    if (broker !== undefined) this.#brokers.set(brokerId, { ...broker, fenced });
  }

  replayRegistrationChange(record: BrokerRegistrationChangeRecord): void {
    const broker = this.#brokers.get(record.brokerId);
    if (broker !== undefined) this.#brokers.set(record.brokerId, changedBroker(broker, record));
  }

  replayRegisterController(record: RegisterControllerRecord): void {
    this.#controllers.set(record.controllerId, newControllerImage(record));
  }

  replayUnregisterController(controllerId: number): void {
    this.#controllers.delete(controllerId);
  }
}

function featureRanges(features: Readonly<Record<string, SupportedVersions>>) {
  return Object.entries(features).map(([name, { min, max }]) => ({
    name,
    minSupportedVersion: min,
    maxSupportedVersion: max,
  }));
}
