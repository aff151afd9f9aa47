import type { Clock, Timer } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import type { Permissions } from '../../security/authorization/permissions.ts';
import type { ClusterClient } from './cluster-client.ts';
import type { IdleProducers } from './records/idle-producers.ts';
import type { RegistryTransport } from './schemas/registry-transport.ts';

/** The partitions that a call is about to create. */
export interface Placement {
  /** If this is set, the call creates only those of these topics that do not exist. */
  readonly newTopics?: readonly string[];
  /** Defaults to `default.replication.factor`. */
  readonly replicas?: number | undefined;
}

/** The context of an operation that uses only the Kafka protocol, and therefore also works against Apache Kafka. */
export interface ClientSession {
  readonly client: ClusterClient;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  /** Aborts when the caller has gone or the broker stops. The reason is a TestkitError. */
  readonly signal: AbortSignal;
  /** Returns the caller's permissions, which only a client inside a broker knows. */
  readonly permissions?: () => Permissions;
  /** Resolves when the running brokers have all committed metadata. Only a client inside a broker can wait for that. */
  readonly metadataPropagated?: () => Promise<void>;
  /** Waits, for a limited time, while all replicas of a new partition could go to brokers that are known to have failed. */
  readonly waitForSafePlacement?: (placement: Placement) => Promise<void>;
  /** Whether the brokers are known to run without shortcuts. */
  readonly lacksShortcuts?: () => boolean;
  /** Returns the producer IDs that sessions share. */
  readonly idleProducers?: () => IdleProducers;
  /** Calls the schema registry with the caller's permissions. */
  readonly registry?: RegistryTransport;
  /** Whether to call the registry for a lookup that the operation does not depend on. */
  readonly mayHaveSubjects?: () => Promise<boolean>;
  /** Reports to the caller that a result may be incomplete. */
  readonly warn?: ((message: string) => void) | undefined;
  /** Receives the size of a large result whenever it changes, and throws a TestkitError if memory is short. */
  readonly onResultBytes?: ((bytes: number) => void) | undefined;
}
