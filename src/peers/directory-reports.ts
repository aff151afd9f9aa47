/**
 * Reports a broker's log directories to the controller (KIP-858, KIP-1066). The reports cover replica assignments,
 * failed directories and cordoned directories, and are kept until the controller accepts them. One request is in flight
 * at a time, and only the latest assignment of each replica is sent. Failed directories are reported first, because
 * they can trigger leader elections.
 */
import type { Timer, TimerHandle } from '../base/clock.ts';
import { errorMessage } from '../base/error-text.ts';
import type { Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import { type Uuid, ZERO_UUID } from '../base/uuid.ts';
import type { BrokerOfEpoch } from '../controller/commands.ts';
import type { Controller } from '../controller/controller.ts';
import { allows } from '../metadata/features.ts';
import type { BrokerImage } from '../metadata/metadata-image.ts';
import { errorName } from '../wire/errors.ts';

/** One replica of this broker, and the directory that it is in or is moving to. */
export interface DirectoryAssignment {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly directoryId: Uuid;
}

export interface DirectoryReportsOptions {
  readonly controller: Pick<Controller, 'assignReplicasToDirs' | 'brokerHeartbeat'>;
  readonly self: () => BrokerOfEpoch;
  /**
   * Whether a controlled shutdown has begun. The heartbeats that carry directory reports must include this flag, or the
   * controller would unfence the stopping broker again.
   */
  readonly isStopping: () => boolean;
  /** The offset of the last record in the broker's metadata image. */
  readonly metadataOffset: () => Offset;
  /** Whether the broker's registration in the metadata lists its directories. */
  readonly isSupported: () => boolean;
  /** Registers the broker again, so that the registration lists its directories. */
  readonly registerAgain: () => void;
  /** Ids of the directories that are cordoned now. */
  readonly cordonedIds: () => readonly Uuid[];
  /**
   * `log.dir.failure.timeout.ms`: the time limit for reporting a failed directory. Until the controller knows of the
   * failure, clients are still directed to the offline replicas.
   */
  readonly failureTimeoutMs: number;
  readonly onFailureUnreported: (directoryId: Uuid) => void;
  readonly timer: Timer;
  readonly logger: Logger;
}

interface PendingAssignment extends DirectoryAssignment {
  readonly settle: (accepted: boolean) => void;
}

const RETRY_MS = 1000;
/** The maximum number of assignments in one AssignReplicasToDirs request. Apache Kafka uses the same limit. */
export const ASSIGNMENTS_PER_REQUEST_MAX = 2250;

export class DirectoryReports {
  readonly #options: DirectoryReportsOptions;
  readonly #assignments = new Map<string, PendingAssignment>();
  /** Failed directories that are not reported yet, each with its timeout. */
  readonly #offline = new Map<Uuid, TimerHandle>();
  /** The cordoned directories to report, or null if the controller is up to date. */
  #cordoned: readonly Uuid[] | null = null;
  #isOpen = false;
  #isSending = false;
  #retry: TimerHandle | null = null;

  constructor(options: DirectoryReportsOptions) {
    this.#options = options;
  }

  /** Starts sending reports. Call this once the broker is registered and unfenced. */
  open(): void {
    this.#isOpen = true;
    this.#send();
  }

  close(): void {
    this.#isOpen = false;
    this.#retry?.cancel();
    for (const deadline of this.#offline.values()) deadline.cancel();
    for (const { settle } of this.#assignments.values()) settle(false);
    this.#assignments.clear();
  }

  /**
   * Call this when the broker's registration or metadata.version changes. After an upgrade, it sends the information
   * that the older metadata.version could not store. The broker's directories are stored from 3.7-IV2 on, and the
   * cordoned directories from 4.3-IV0 on.
   */
  update({ logDirs, cordonedLogDirs }: BrokerImage, metadataVersion: number): void {
    if (allows.directoryAssignment(metadataVersion) && logDirs.length === 0) this.#options.registerAgain();
    if (allows.cordonedLogDirs(metadataVersion) && cordonedLogDirs === null) {
      this.#cordoned = this.#options.cordonedIds();
    }
    this.#send();
  }

  /**
   * Reports a replica's directory. Resolves with true if the controller accepted the assignment. Resolves with false if
   * the controller rejected it or a newer assignment superseded it.
   */
  assign(assignment: DirectoryAssignment): Promise<boolean> {
    const key = `${assignment.topicId}:${assignment.partition}`;
    return new Promise((resolve) => {
      const earlier = this.#assignments.get(key);
      let settle: (accepted: boolean) => void = resolve;
      if (earlier?.directoryId === assignment.directoryId) {
        settle = (accepted) => {
          earlier.settle(accepted);
          resolve(accepted);
        };
      } else earlier?.settle(false);
      this.#assignments.set(key, { ...assignment, settle });
      this.#send();
    });
  }

  failed(directoryId: Uuid): void {
    // If a directory failed before its id could be read, it was never registered, so there is nothing to report.
    if (directoryId === ZERO_UUID) return;
    const { timer, failureTimeoutMs, onFailureUnreported } = this.#options;
    const deadline = timer.schedule(failureTimeoutMs, () => onFailureUnreported(directoryId));
    this.#offline.set(directoryId, deadline);
    this.#send();
  }

  cordoned(directoryIds: readonly Uuid[]): void {
    this.#cordoned = directoryIds;
    this.#send();
  }

  #send(): void {
    if (!this.#isOpen || this.#isSending || this.#retry !== null) return;
    if (this.#assignments.size === 0 && this.#offline.size === 0 && this.#cordoned === null) return;
    if (!this.#options.isSupported()) return;
    this.#isSending = true;
    this.#sendAll().then(
      () => {
        this.#isSending = false;
        this.#send();
      },
      (error: unknown) => {
        this.#isSending = false;
        this.#options.logger.warn('failed to report log directory changes to the controller; retrying', {
          reason: errorMessage(error),
        });
        this.#sendLater();
      },
    );
  }

  #sendLater(): void {
    if (!this.#isOpen) return;
    this.#retry = this.#options.timer.schedule(RETRY_MS, () => {
      this.#retry = null;
      this.#send();
    });
  }

  async #sendAll(): Promise<void> {
    const { controller, self, isStopping, metadataOffset } = this.#options;
    const cordonedLogDirs = this.#cordoned;
    const offlineLogDirs = [...this.#offline.keys()];
    if (offlineLogDirs.length > 0 || cordonedLogDirs !== null) {
      const reply = await controller.brokerHeartbeat({
        ...self(),
        currentMetadataOffset: metadataOffset(),
        wantFence: false,
        wantShutDown: isStopping(),
        offlineLogDirs,
        cordonedLogDirs,
      });
      if ('error' in reply) throw new Error(`${reply.error}: ${reply.message}`);
      for (const directoryId of offlineLogDirs) {
        this.#offline.get(directoryId)?.cancel();
        this.#offline.delete(directoryId);
      }
      if (this.#cordoned === cordonedLogDirs) this.#cordoned = null;
    }

    const sent = [...this.#assignments].slice(0, ASSIGNMENTS_PER_REQUEST_MAX);
    if (sent.length === 0) return;
    const response = await controller.assignReplicasToDirs({
      ...self(),
      directories: groupByDirectory(sent.map(([, one]) => one)),
    });
    if ('error' in response) throw new Error(`${response.error}: ${response.message}`);

    const accepted = new Set<string>();
    for (const { topics } of response) {
      for (const { topicId, partitions } of topics ?? []) {
        for (const { partitionIndex, errorCode } of partitions ?? []) {
          if (errorName(errorCode ?? 0) === 'NONE') accepted.add(`${topicId}:${partitionIndex}`);
        }
      }
    }

    for (const [key, assignment] of sent) {
      if (this.#assignments.get(key) === assignment) this.#assignments.delete(key);
      // A rejected assignment is not retried, because the replica no longer exists.
      assignment.settle(accepted.has(key));
    }
  }
}

/** Groups assignments by directory and topic for the AssignReplicasToDirs request. */
export function groupByDirectory(assignments: readonly DirectoryAssignment[]) {
  const directories = new Map<Uuid, Map<Uuid, { partitionIndex: number }[]>>();
  for (const { directoryId, topicId, partition } of assignments) {
    const topics = directories.getOrInsertComputed(directoryId, () => new Map());
    const partitions = topics.getOrInsertComputed(topicId, () => []);
    partitions.push({ partitionIndex: partition });
  }
  return [...directories].map(([id, topics]) => ({
    id,
    topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
  }));
}
