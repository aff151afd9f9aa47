/** The traffic of clients since the broker started. Replication is not included. */
export interface BrokerTraffic {
  readonly recordsIn: number;
  readonly bytesIn: number;
  readonly bytesOut: number;
}

/** What has been done to a broker of a local cluster. */
export type LocalState = 'running' | 'down' | 'paused' | 'isolated';

/** The address and the state of a broker. */
export interface BrokerStatus {
  readonly nodeId: number;
  /** The address on the caller's listener. Both parts are `null` if the broker does not have that listener. */
  readonly host: string | null;
  readonly port: number | null;
  readonly rack: string | null;
  /** An `unreachable` broker does not respond, but the controller has not fenced it. */
  readonly state: 'running' | 'unreachable' | 'down';
  /** `null` unless the broker belongs to a local cluster, whose brokers can be killed, paused and isolated. */
  readonly localState: LocalState | null;
  /** `null` unless the broker is running and serves the HTTP API. */
  readonly traffic: BrokerTraffic | null;
}

/** The brokers, controllers and features of a cluster. */
export interface ClusterStatus {
  /** All registered brokers, in ascending order of ID. */
  readonly brokers: readonly BrokerStatus[];
  /** The voters of the metadata quorum. A node that is also in `brokers` has both roles. */
  readonly controllers: readonly number[];
  /** The leader of the metadata quorum, or `null` if there is none. */
  readonly activeController: number | null;
  /** `advance` works only in an ephemeral cluster. */
  readonly ephemeral: boolean;
  readonly resetEnabled: boolean;
  /** Whether the cluster has a test KDC, which may be stopped. */
  readonly kdcEnabled: boolean;
  /** Whether the caller has Alter on the cluster, which faults, `advance`, snapshots and `reset` need. */
  readonly mayAlter: boolean;
  /** The release of Apache Kafka that the brokers emulate, such as `3.9`, or `null` if there is none. */
  readonly emulatedRelease: string | null;
}

/** The leader, replicas and ISR of a partition. */
export interface PartitionState {
  readonly topic: string;
  readonly partition: number;
  readonly internal: boolean;
  readonly leader: number | null;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

/** The names that a fault rule accepts. */
export interface FaultChoices {
  /** Each API comes with the matchers that its requests support, apart from `clientId` and `nodeId`. */
  readonly apis: readonly FaultApiChoice[];
  readonly errors: readonly string[];
}

/** A Kafka API with the matchers that its requests support. */
export interface FaultApiChoice {
  readonly name: string;
  readonly matchers: readonly string[];
}
