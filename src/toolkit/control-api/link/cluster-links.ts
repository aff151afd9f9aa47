/** How the control API reaches the brokers of its cluster: by function calls in one process, or else by connections. */

import type { ClientHabits } from '../../../apis/evidence/client-habits.ts';
import type { ApiTable } from '../../../apis/pipeline/dispatch.ts';
import type { Interception } from '../../../apis/pipeline/interception.ts';
import type { QuorumReplica } from '../../../apis/shared/quorum-replica.ts';
import type { Ages } from '../../../base/ages.ts';
import type { Clock, Timer } from '../../../base/clock.ts';
import type { EventLog } from '../../../base/event-log.ts';
import type { Logger } from '../../../base/logger.ts';
import type { Random } from '../../../base/random.ts';
import type { TimeBudget } from '../../../base/time-budget.ts';
import type { DynamicBrokerConfig } from '../../../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../../../config/node-config.ts';
import type { Controller } from '../../../controller/controller.ts';
import type { GroupCoordinatorService } from '../../../coordinator/group/group-coordinator-service.ts';
import type { ShareGroupService } from '../../../coordinator/group/share/share-group-service.ts';
import type { TransactionCoordinatorService } from '../../../coordinator/transaction/transaction-coordinator-service.ts';
import type { LogDirectories } from '../../../log/directory/log-directories.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { OpenConnection } from '../../../net/socket-server.ts';
import type { FetchSessionCache } from '../../../replication/fetch-session-cache.ts';
import type { HostedPartitions } from '../../../replication/hosted-partitions.ts';
import type { Authorizer, Permissions } from '../../../security/authorization/permissions.ts';
import type { ShareDelivery } from '../../../share-delivery/share-delivery.ts';
import type { ConnectionContext, Reply } from '../../../wire/connection-context.ts';
import type { VersionRange } from '../../../wire/versions.ts';
import type { Brokers } from '../../client/cluster-client.ts';
import { unlessUnreachable } from '../../client/request-errors.ts';
import type { BrokerControl } from '../brokers/broker-control.ts';
import type { KdcControl } from '../kdc/kdc-control.ts';
import type { BrokerStartup } from '../reset/startup-state.ts';

/**
 * On whose behalf an operation runs. The `owner` is the program that embeds the broker, or the broker itself, and is
 * never denied. Any other caller is an HTTP client, whom the authorizer checks like a Kafka client.
 */
export type Caller =
  | 'owner'
  | Pick<
      ConnectionContext,
      'principal' | 'clientAddress' | 'listenerName' | 'securityProtocol' | 'localHost' | 'isTokenAuthenticated'
    >;

export interface ClusterLinks {
  /** The broker that serves the call. In an embedded cluster it is a running broker, and can differ between calls. */
  readonly home: TestkitNode;
  /** Aborts when the home broker or the embedded cluster stops. The reason is a TestkitError. */
  readonly stopped: AbortSignal;
  /** Null unless the brokers form a local cluster. It works even if no broker is running. */
  readonly control: BrokerControl | null;
  /** Null unless the cluster has a test KDC. It works even if no broker is running. */
  readonly kdc: KdcControl | null;
  /** What a call uses for its own waits. It works even if no broker is running. */
  readonly platform: Pick<TestkitNode, 'clock' | 'timer' | 'random'>;
  /** The IDs of the running brokers, in ascending order. */
  brokerIds(): readonly number[];
  /** The IDs of all brokers, including those that are down, in ascending order. */
  memberIds(): readonly number[];
  /** Rejects with OTTLA_UNREACHABLE if the broker is down. The time limit applies only to a broker in another process. */
  call<Args, Result>(
    nodeId: number,
    operation: NodeOperation<Args, Result>,
    args: Args,
    timeoutMs?: number,
  ): Promise<Result>;
  /** Returns senders whose Kafka requests carry the caller's identity, and are exempt from faults and resets. */
  brokersFor(caller: Caller): Brokers;
}

/** Runs an operation on every running broker, and returns the results in the order of `brokerIds`. */
export function callAll<Args, Result>(
  cluster: ClusterLinks,
  operation: NodeOperation<Args, Result>,
  args: Args,
  timeoutMs?: number,
): Promise<Result[]> {
  return Promise.all(cluster.brokerIds().map((nodeId) => cluster.call(nodeId, operation, args, timeoutMs)));
}

/** Runs a step on every broker on which it works. Leaves out those that cannot be reached, and results that are null. */
export async function callReachable<Args, Result>(
  cluster: ClusterLinks,
  operation: NodeOperation<Args, Result>,
  args: Args,
  timeoutMs?: number,
): Promise<NonNullable<Result>[]> {
  const calls = (operation.worksWhileDown ? cluster.memberIds() : cluster.brokerIds()).map((nodeId) =>
    cluster.call(nodeId, operation, args, timeoutMs).catch(unlessUnreachable),
  );
  return (await Promise.all(calls)).filter((result) => result !== undefined && result !== null);
}

/**
 * A step that runs inside one broker, on behalf of an operation that any broker may have started. Arguments and results
 * may cross a process boundary, so they must be plain JSON. A thrown TestkitError reaches the caller.
 */
export interface NodeOperation<Args, Result> {
  readonly name: string;
  /** The step only touches the control API's own state, so an embedded cluster also runs it in a paused broker. */
  readonly worksWhilePaused?: true;
  /**
   * The step only touches lasting state, so a local cluster also runs it for a broker that is paused, isolated or down.
   * In the last case `node` is the incarnation that has stopped, which has no services.
   */
  readonly worksWhileDown?: true;
  run(node: TestkitNode, args: Args): Result | Promise<Result>;
}

export type NodeOperations = readonly NodeOperation<never, unknown>[];

/** A feature's state in one broker. It is created on first use, and closed when the broker stops. */
export type NodeService<Service extends { close(): void }> = new (node: TestkitNode) => Service;

/**
 * A feature's state in one broker that outlives the broker's restarts in a local cluster. It is created on first use, and
 * must hold no timer or component of a node. `resume` runs in each later incarnation, before clients are served.
 */
export type LastingState = object & { resume?(node: TestkitNode): void };

/** The components of one broker that the control API uses. `node/broker-testkit.ts` supplies them. */
export interface TestkitNode {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly ephemeral: boolean;
  readonly config: NodeConfig;
  readonly brokerConfig: DynamicBrokerConfig;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  readonly logger: Logger;
  readonly events: EventLog;
  readonly ages: Ages;
  readonly timeBudget: TimeBudget;
  readonly controller: Controller;
  readonly quorum: Pick<QuorumReplica, 'voters' | 'isJoining' | 'leaderId'>;
  readonly logDirectories: LogDirectories;
  readonly partitions: HostedPartitions;
  readonly groups: GroupCoordinatorService;
  readonly shareGroups: ShareGroupService;
  readonly shares: ShareDelivery;
  readonly transactions: TransactionCoordinatorService;
  readonly fetchSessions: FetchSessionCache;
  readonly apis: ApiTable;
  /** The `host:port` for a client on this machine. */
  bootstrapServers(): string;
  readonly habits: Pick<ClientHabits, 'notes' | 'hasDropped' | 'clear' | 'habitOf'>;
  readonly authorizer: Pick<Authorizer, 'acls' | 'explain'>;
  /** The interception point for requests that arrive on the listeners. Use it through `faults/client-gate.ts`. */
  readonly interception: Interception;
  /** The links from this broker to all brokers of the cluster. */
  readonly cluster: ClusterLinks;
  /** Aborts when this broker stops. The reason is a TestkitError. */
  readonly stopped: AbortSignal;
  image(): MetadataImage;
  startup(): BrokerStartup;
  /** Writes `ages.boundaries` to the data directory, if there is one. */
  saveBoundaries(): void;
  /** Returns the open connections of the broker's listeners. */
  connections(): readonly OpenConnection[];
  /** A denial is reported with `clientId`, which defaults to that of the control API. */
  permissionsOf(caller: Caller, clientId?: string | null): Permissions;
  /** Whether a listener's login modules give this user a password for both PLAIN and SCRAM, as `--user` does. */
  isStartupUser(userName: string): boolean;
  /** Returns the versions of an API that the broker serves. */
  versionsOf(apiKey: number): VersionRange | undefined;
  /** Serves a request frame, without its length prefix, as if the caller had sent it. */
  dispatch(frame: Buffer, caller: Caller): Reply | Promise<Reply>;
  service<Service extends { close(): void }>(type: NodeService<Service>): Service;
  lasting<State extends LastingState>(type: new () => State): State;
}
