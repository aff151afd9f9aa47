/** The operations of the control API, with their inputs and outputs. Every front end calls them through a `Backend`. */
import type {
  BrowsedRecord,
  ExportPage,
  PageOptions,
  ReadRecordOptions,
  RecordPage,
  RecordTail,
  TailOptions,
  TopicStatistics,
} from './browse.ts';
import type { ChaosReport, ChaosSettings, ChaosStatus, CrashWait, StopChaosOptions } from './chaos.ts';
import type { ClientList } from './clients.ts';
import type { ClusterStatus, FaultChoices, PartitionState } from './cluster.ts';
import type { ConfigChanges, ConfigEntry, GroupConfigEntry } from './configs.ts';
import type { CopyOptions, CopyStep, CopyStepOptions } from './copy.ts';
import type { Advice, DeliveryCheck, DeliveryReport } from './delivery.ts';
import type { EventOptions, EventPage } from './events.ts';
import type { FaultRule, FaultStatus } from './faults.ts';
import type {
  GroupDetails,
  GroupOverview,
  GroupPartition,
  GroupSummary,
  SeekOptions,
  WaitCondition,
} from './groups.ts';
import type { KdcChange, KdcStatus } from './kerberos.ts';
import type { NewRecord, RecordData, RecordEncoding, RecordPosition, RecordsOptions } from './records.ts';
import type {
  CompatibilityLevel,
  DeleteSubjectOptions,
  NewSchema,
  ProduceOptions,
  RegisteredSchema,
  SchemaCheck,
  SchemaDetails,
  SubjectSummary,
} from './schemas.ts';
import type {
  Acl,
  AclDecision,
  AclFilter,
  AclQuery,
  AclRule,
  ClientQuota,
  QuotaChanges,
  QuotaEntity,
  ScramUser,
  UserOptions,
} from './security.ts';
import type { ExportedSnapshot, ResetOptions, Snapshot } from './snapshots.ts';
import type {
  NewPartitions,
  TopicDetails,
  TopicOptions,
  TopicSummary,
  TrimmedPartition,
  TrimOptions,
} from './topics.ts';
import type { OpenTransaction, TransactionTarget } from './transactions.ts';

type NoInput = Readonly<Record<string, never>>;
type BrokerChange = { input: { broker: number | string }; output: null };

export interface Operations {
  produce: { input: ProduceOptions & { topic: string; records: readonly NewRecord[] }; output: RecordPosition[] };
  records: { input: RecordsOptions & { topic: string; encoding?: RecordEncoding }; output: RecordData[] };
  copyRecords: { input: CopyOptions & CopyStepOptions & { topic: string }; output: CopyStep };

  browseRecords: { input: PageOptions; output: RecordPage };
  tailRecords: { input: TailOptions; output: RecordTail };
  exportRecords: { input: Omit<PageOptions, 'columns'> & { encoding?: RecordEncoding }; output: ExportPage };
  readRecord: { input: ReadRecordOptions; output: BrowsedRecord };
  topicStatistics: { input: { internal?: boolean; topic?: string }; output: TopicStatistics[] };

  listTopics: { input: { internal?: boolean }; output: TopicSummary[] };
  describeTopic: { input: { topic: string }; output: TopicDetails };
  createTopic: { input: TopicOptions & { name: string }; output: TopicDetails };
  deleteTopic: { input: { topic: string }; output: null };
  addPartitions: { input: NewPartitions & { topic: string }; output: TopicDetails };
  trimTopic: { input: TrimOptions & { topic: string }; output: TrimmedPartition[] };

  listSchemas: { input: NoInput; output: SubjectSummary[] };
  describeSchema: { input: { subject: string; version?: number | undefined }; output: SchemaDetails };
  registerSchema: { input: NewSchema & { subject: string }; output: RegisteredSchema };
  checkSchema: { input: NewSchema & { subject: string }; output: SchemaCheck };
  deleteSubject: { input: DeleteSubjectOptions & { subject: string }; output: null };
  setCompatibility: { input: { subject: string; level: CompatibilityLevel | null }; output: null };

  listGroups: { input: NoInput; output: GroupSummary[] };
  groupOverviews: { input: NoInput; output: GroupOverview[] };
  describeGroup: { input: { group: string }; output: GroupDetails };
  seekGroup: { input: SeekOptions & { group: string }; output: GroupPartition[] };
  deleteGroup: { input: { group: string }; output: null };
  wait: { input: WaitCondition; output: null };

  describeCluster: { input: NoInput; output: ClusterStatus };
  listPartitions: { input: NoInput; output: PartitionState[] };
  topicConfigs: { input: { topic: string }; output: ConfigEntry[] };
  setTopicConfigs: { input: { topic: string; configs: ConfigChanges }; output: null };
  brokerConfigs: { input: { broker: number | string }; output: ConfigEntry[] };
  setBrokerConfigs: { input: { broker: number | string; configs: ConfigChanges }; output: null };
  groupConfigs: { input: { group: string }; output: GroupConfigEntry[] };
  setGroupConfigs: { input: { group: string; configs: ConfigChanges }; output: null };

  listTransactions: { input: NoInput; output: OpenTransaction[] };
  abortTransaction: { input: TransactionTarget; output: null };

  listAcls: { input: AclFilter; output: Acl[] };
  addAcls: { input: { acls: readonly AclRule[] }; output: Acl[] };
  removeAcls: { input: { acls: readonly AclRule[] }; output: Acl[] };
  checkAcl: { input: AclQuery; output: AclDecision };
  listUsers: { input: NoInput; output: ScramUser[] };
  setUser: { input: UserOptions & { user: string }; output: null };
  deleteUser: { input: { user: string }; output: null };
  listQuotas: { input: NoInput; output: ClientQuota[] };
  setQuotas: { input: QuotaEntity & { quotas: QuotaChanges }; output: null };

  killBroker: BrokerChange;
  restartBroker: BrokerChange;
  pauseBroker: BrokerChange;
  isolateBroker: BrokerChange;
  healBroker: BrokerChange;

  faultChoices: { input: NoInput; output: FaultChoices };
  addFault: { input: FaultRule; output: FaultStatus };
  listFaults: { input: NoInput; output: FaultStatus[] };
  describeFault: { input: { id: string }; output: FaultStatus };
  waitForFault: { input: { id: string; timeoutMs?: number }; output: FaultStatus };
  releaseFault: { input: { id: string }; output: null };
  removeFault: { input: { id: string }; output: null };
  verifyFaults: { input: NoInput; output: null };

  /** With `crash`, the caller alternates between `waitForCrash` and `finishCrash` until the run ends. */
  startChaos: { input: ChaosSettings & { crash?: boolean }; output: ChaosReport };
  chaosStatus: { input: NoInput; output: ChaosStatus };
  describeChaos: { input: { id: string }; output: ChaosReport };
  stopChaos: { input: StopChaosOptions & { id: string }; output: ChaosReport };
  waitForCrash: { input: { id: string; timeoutMs?: number }; output: CrashWait };
  finishCrash: { input: { id: string; number: number }; output: null };
  verifyDelivery: { input: DeliveryCheck; output: DeliveryReport };
  advice: { input: NoInput; output: Advice[] };

  advance: { input: { duration: string | number }; output: null };
  kdc: { input: NoInput; output: KdcStatus };
  changeKdc: { input: KdcChange; output: KdcStatus };
  expireMember: { input: { group: string; memberId: string }; output: null };

  snapshot: { input: NoInput; output: Snapshot };
  listSnapshots: { input: NoInput; output: Snapshot[] };
  exportSnapshot: { input: { id: string }; output: ExportedSnapshot };
  deleteSnapshot: { input: { id: string }; output: null };
  reset: { input: ResetOptions & { snapshot?: string }; output: null };

  listClients: { input: NoInput; output: ClientList };
  /** With `waitMs`, the call waits that long for an event if there is none after the cursor. */
  events: { input: EventOptions & { after?: string }; output: EventPage };
}

export type OperationName = keyof Operations;
export type Input<Name extends OperationName> = Operations[Name]['input'];
export type Output<Name extends OperationName> = Operations[Name]['output'];

/** Validates an operation's input and runs it. Rejects with a TestkitError. */
export type Backend = <Name extends OperationName>(
  name: Name,
  input: Input<Name>,
  signal?: AbortSignal,
) => Promise<Output<Name>>;
