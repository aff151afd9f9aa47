/**
 * The commands that the active controller handles, and their responses. The time, new ids and random numbers are passed
 * in with the command, which keeps the state machine deterministic.
 */
import type { BrokerEpoch, Offset } from '../base/flavor.ts';
import type { Steps } from '../base/steps.ts';
import type { Uuid } from '../base/uuid.ts';
import type { AclFilter } from '../metadata/acl-binding.ts';
import type { AlterPartitionRequest } from '../wire/schema/alter-partition.ts';
import type { AlterPartitionReassignmentsRequest } from '../wire/schema/alter-partition-reassignments.ts';
import type { AssignReplicasToDirsRequest } from '../wire/schema/assign-replicas-to-dirs.ts';
import type { ElectLeadersRequest } from '../wire/schema/elect-leaders.ts';
import type { ListPartitionReassignmentsRequest } from '../wire/schema/list-partition-reassignments.ts';
import type { CreateAclsCommand, DeleteAclsResult } from './acl-control.ts';
import type { BrokerRegistration, ControllerRegistration } from './broker-control.ts';
import type { ConfigChange, ConfigResource } from './config-control.ts';
import type { ControlFailure } from './control-record.ts';
import type { DirectoryControl } from './directory-control.ts';
import type { FeatureUpdate } from './feature-control.ts';
import type { IsrControl } from './isr-control.ts';
import type { BestReplicaOf, ElectionKind, ElectionResults, RecoveredLeader } from './leader-control.ts';
import type { KraftVersion } from './metadata-log.ts';
import type { ProducerIdBlock } from './producer-id-control.ts';
import type { AlterClientQuotasResult, ClientQuotaAlteration } from './quota-control.ts';
import type { OngoingReassignments, ReassignmentResults } from './reassignment-control.ts';
import type { ScramAlterations } from './scram-control.ts';
import type { NewToken, TokenExpiryChange, TokenResult } from './token-control.ts';
import type {
  CreatableTopicResult,
  CreatePartitionsCommand,
  CreateTopicsCommand,
  DeleteTopicsCommand,
} from './topic-control.ts';

type ResultOf<S> = S extends Steps<infer Result> ? Result : never;

export interface AlterConfigsResult extends ConfigResource, ControlFailure {}

export interface BrokerOfEpoch {
  readonly brokerId: number;
  readonly brokerEpoch: BrokerEpoch;
}

/** Maps each kind of command to its parameters and its response. */
export interface CommandTable {
  createTopics: {
    readonly command: CreateTopicsCommand;
    readonly response: readonly CreatableTopicResult[];
  };
  deleteTopics: {
    readonly command: DeleteTopicsCommand;
    readonly response: ReadonlyMap<Uuid, ControlFailure>;
  };
  createPartitions: {
    readonly command: CreatePartitionsCommand;
    readonly response: ReadonlyMap<string, ControlFailure>;
  };
  incrementalAlterConfigs: {
    readonly command: {
      readonly resources: readonly (ConfigResource & { readonly configs: readonly ConfigChange[] })[];
      readonly validateOnly: boolean;
    };
    readonly response: readonly AlterConfigsResult[];
  };
  alterConfigs: {
    readonly command: {
      readonly resources: readonly (ConfigResource & {
        readonly configs: readonly { readonly name: string; readonly value: string | null }[];
      })[];
      readonly validateOnly: boolean;
    };
    readonly response: readonly AlterConfigsResult[];
  };
  /** `unknownHosts` holds the names of ip entities that do not resolve to an address. */
  alterClientQuotas: {
    readonly command: {
      readonly entries: readonly ClientQuotaAlteration[];
      readonly unknownHosts: ReadonlySet<string>;
      readonly validateOnly: boolean;
    };
    readonly response: readonly AlterClientQuotasResult[];
  };
  alterScramCredentials: {
    readonly command: ScramAlterations;
    readonly response: ReadonlyMap<string, ControlFailure>;
  };
  createToken: {
    readonly command: NewToken & { readonly tokenId: string; readonly nowMs: number };
    readonly response: TokenResult;
  };
  changeTokenExpiry: {
    readonly command: TokenExpiryChange & { readonly nowMs: number };
    readonly response: TokenResult;
  };
  /** The response is true if more tokens may have expired. */
  removeExpiredTokens: { readonly command: { readonly nowMs: number }; readonly response: boolean };
  ageTokens: { readonly command: { readonly durationMs: number; readonly nowMs: number }; readonly response: null };
  createAcls: { readonly command: CreateAclsCommand; readonly response: readonly ControlFailure[] };
  deleteAcls: {
    readonly command: { readonly filters: readonly AclFilter[] };
    readonly response: readonly DeleteAclsResult[];
  };
  allocateProducerIds: {
    readonly command: BrokerOfEpoch & { readonly producerIdMin?: number };
    readonly response: ProducerIdBlock | ControlFailure;
  };
  /** `newBrokerEpoch` is the offset of the next record in the metadata log. */
  registerBroker: {
    readonly command: {
      readonly registration: BrokerRegistration;
      readonly newBrokerEpoch: BrokerEpoch;
      /** Whether the session of the broker's previous incarnation is still valid. */
      readonly hasValidSession: boolean;
    };
    readonly response: { readonly brokerEpoch: BrokerEpoch } | ControlFailure;
  };
  registerController: {
    readonly command: { readonly registration: ControllerRegistration };
    readonly response: ControlFailure;
  };
  /** Unfences a broker that is ready, which allows it to lead partitions. */
  unfenceBroker: {
    readonly command: BrokerOfEpoch & { readonly cordonedLogDirs: readonly Uuid[] };
    readonly response: ControlFailure;
  };
  /**
   * Begins a controlled shutdown. Each partition that the broker leads gets another leader if possible, and otherwise
   * becomes leaderless.
   */
  controlledShutdown: { readonly command: BrokerOfEpoch; readonly response: ControlFailure };
  fenceBroker: { readonly command: BrokerOfEpoch; readonly response: ControlFailure };
  brokerHeartbeat: {
    readonly command: BrokerOfEpoch & {
      /** The last metadata offset that the broker has applied. */
      readonly currentMetadataOffset: Offset;
      readonly wantFence: boolean;
      readonly wantShutDown: boolean;
      readonly offlineLogDirs: readonly Uuid[];
      /** The broker's cordoned log directories, or null if the heartbeat does not report them. */
      readonly cordonedLogDirs: readonly Uuid[] | null;
      /** Whether every other active broker knows that this broker's partitions have new leaders. */
      readonly othersKnowOfShutdown: boolean;
    };
    readonly response: BrokerHeartbeatReply | ControlFailure;
  };
  unregisterBroker: { readonly command: { readonly brokerId: number }; readonly response: ControlFailure };
  unregisterController: { readonly command: { readonly controllerId: number }; readonly response: ControlFailure };
  alterPartition: {
    readonly command: BrokerOfEpoch & Pick<AlterPartitionRequest, 'topics'>;
    readonly response: ResultOf<ReturnType<IsrControl['alterPartitions']>>['response'] | ControlFailure;
  };
  electLeaders: {
    readonly command: {
      readonly election: ElectionKind;
      /** The partitions for which to hold elections. Null selects every partition. */
      readonly topicPartitions: ElectLeadersRequest['topicPartitions'];
      readonly bestReplicaOf?: BestReplicaOf | undefined;
    };
    readonly response: readonly ElectionResults[];
  };
  /** The response is true if more elections may be needed. */
  balanceLeaders: { readonly command: object; readonly response: boolean };
  electUncleanLeaders: { readonly command: object; readonly response: boolean };
  electRecoveredLeaders: {
    readonly command: { readonly leaders: readonly RecoveredLeader[] };
    readonly response: number;
  };
  writeNoOp: { readonly command: object; readonly response: false };
  alterPartitionReassignments: {
    readonly command: Pick<AlterPartitionReassignmentsRequest, 'topics' | 'allowReplicationFactorChange'>;
    readonly response: readonly ReassignmentResults[];
  };
  listPartitionReassignments: {
    readonly command: Pick<ListPartitionReassignmentsRequest, 'topics'>;
    readonly response: readonly OngoingReassignments[];
  };
  assignReplicasToDirs: {
    readonly command: BrokerOfEpoch & Pick<AssignReplicasToDirsRequest, 'directories'>;
    readonly response: ReturnType<DirectoryControl['assign']>['response'] | ControlFailure;
  };
  updateFeatures: {
    readonly command: {
      readonly updates: readonly FeatureUpdate[];
      readonly validateOnly: boolean;
      readonly kraft: Omit<KraftVersion, 'raise'>;
    };
    readonly response: ControlFailure;
  };
}

export interface BrokerHeartbeatReply {
  /** Whether the broker has replayed the metadata log up to its own registration record. */
  readonly isCaughtUp: boolean;
  readonly isFenced: boolean;
  readonly shouldShutDown: boolean;
}

export type CommandKind = keyof CommandTable;
export type CommandOf<K extends CommandKind> = { readonly kind: K } & CommandTable[K]['command'];
export type ResponseOf<K extends CommandKind> = CommandTable[K]['response'];
export type ControllerCommand = { [K in CommandKind]: CommandOf<K> }[CommandKind];
