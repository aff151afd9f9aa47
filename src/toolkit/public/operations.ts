/**
 * The definitions of the control API's operations. The routes, the permission checks, the plain methods and the OpenAPI
 * description follow from them. Run `npm run generate` after a change. The console bundles this file, so it
 * must not import the broker.
 */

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
import { type Details, define, type Need } from './definition.ts';
import type { Advice, DeliveryCheck, DeliveryReport } from './delivery.ts';
import type { EventOptions, EventPage } from './events.ts';
import type { ExplainOptions, Explanation, Report, ReportMark, ReportOptions } from './explain.ts';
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
import type { LoginChange, LoginStatus } from './logins.ts';
import type { Overview } from './overview.ts';
import type { NewRecord, RecordData, RecordEncoding, RecordPosition, RecordsOptions } from './records.ts';
import type {
  CompatibilityLevel,
  DeleteSubjectOptions,
  NewSchema,
  ProduceOptions,
  RegisteredSchema,
  SchemaCheck,
  SchemaDetails,
  SchemaExample,
  SubjectSummary,
  TopicSchemas,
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
type BrokerInput = { broker: number | string };

/** A subject need not name a topic, so the schema registry is open to the users of any topic. */
const SCHEMA_WRITER: readonly Need[] = ['WRITE TOPIC', 'ALTER CLUSTER'];
const SCHEMA_READER: readonly Need[] = ['READ TOPIC', ...SCHEMA_WRITER];

function brokerChange(action: string, summary: string): Details<BrokerInput, null> {
  return { summary, needs: ['ALTER CLUSTER'], command: `broker ${action}`, status: 204, outlivesBroker: true };
}

export const DEFINITIONS = {
  listTopics: define('GET /topics')<{ internal?: boolean }, TopicSummary[]>({
    summary: 'List the topics',
    signature: 'topics(options?)',
    needs: [],
    command: 'topics list',
  }),
  /** Creates a topic, and resolves when every partition has a leader. */
  createTopic: define('POST /topics')<TopicOptions & { name: string }, TopicDetails>({
    summary: 'Create a topic',
    signature: 'createTopic(name, options?)',
    needs: ['CREATE TOPIC', 'CREATE CLUSTER'],
    command: 'topics create',
    status: 201,
  }),
  describeTopic: define('GET /topics/{topic}')<{ topic: string }, TopicDetails>({
    summary: 'Describe a topic',
    signature: 'topic(topic)',
    needs: ['DESCRIBE TOPIC'],
    command: 'topics describe',
  }),
  deleteTopic: define('DELETE /topics/{topic}')<{ topic: string }, null>({
    summary: 'Delete a topic',
    signature: 'deleteTopic(topic)',
    needs: ['DELETE TOPIC', 'DELETE CLUSTER'],
    command: 'topics delete',
    status: 204,
  }),
  /** Adds partitions, and resolves when each has a leader. A key may afterwards go to another partition. */
  addPartitions: define('POST /topics/{topic}/partitions')<NewPartitions & { topic: string }, TopicDetails>({
    summary: 'Add partitions to a topic',
    signature: 'addPartitions(topic, partitions)',
    example: '{ count: 2 }',
    needs: ['ALTER TOPIC'],
    command: 'topics add-partitions',
  }),
  trimTopic: define('POST /topics/{topic}/trim')<TrimOptions & { topic: string }, TrimmedPartition[]>({
    summary: 'Delete the oldest records, or all of them',
    needs: ['DELETE TOPIC'],
    command: 'topics trim',
  }),
  records: define('GET /topics/{topic}/records')<
    RecordsOptions & { topic: string; encoding?: RecordEncoding; logical?: boolean },
    RecordData[]
  >({
    summary: 'Read or wait for records',
    needs: ['READ TOPIC'],
    command: 'consume',
    waits: true,
  }),
  produce: define('POST /topics/{topic}/records')<
    ProduceOptions & { topic: string; records: readonly NewRecord[] },
    RecordPosition[]
  >({
    summary: 'Write records',
    needs: ['WRITE TOPIC'],
    command: 'produce',
    bodyField: 'records',
  }),
  copyRecords: define('POST /topics/{topic}/copy')<CopyOptions & CopyStepOptions & { topic: string }, CopyStep>({
    summary: 'Copy records to another topic',
    needs: ['READ TOPIC'],
    command: 'copy',
  }),

  browseRecords: define('POST /topics/{topic}/browse')<PageOptions, RecordPage>({
    summary: 'Read or search a page',
    needs: ['READ TOPIC'],
    waits: true,
  }),
  tailRecords: define('POST /topics/{topic}/tail')<TailOptions, RecordTail>({
    summary: 'Read the newest records',
    needs: ['READ TOPIC'],
    waits: true,
  }),
  exportRecords: define('POST /topics/{topic}/export')<
    Omit<PageOptions, 'columns' | 'formatTimes'> & { encoding?: RecordEncoding },
    ExportPage
  >({
    summary: "Read a page's committed records as JSON Lines",
    needs: ['READ TOPIC'],
    waits: true,
  }),
  readRecord: define('GET /topics/{topic}/record-at')<ReadRecordOptions, BrowsedRecord>({
    summary: 'Read one record',
    needs: ['READ TOPIC'],
    waits: true,
  }),
  topicStatistics: define('GET /topic-statistics')<{ internal?: boolean; topic?: string }, TopicStatistics[]>({
    summary: 'List the topics with their sizes',
    needs: [],
  }),

  /** Lists the subjects of the schema registry, each with its latest version. */
  listSchemas: define('GET /schemas')<NoInput, SubjectSummary[]>({
    summary: 'List the subjects with their latest versions',
    signature: 'schemas()',
    needs: SCHEMA_READER,
    command: 'schemas list',
  }),
  /** Describes a version of a subject, by default the latest. */
  describeSchema: define('GET /schemas/{subject}')<{ subject: string; version?: number | undefined }, SchemaDetails>({
    summary: 'Describe a version of a subject',
    signature: 'schema(subject, options?)',
    needs: SCHEMA_READER,
    command: 'schemas get',
  }),
  schemaExample: define('GET /schemas/{subject}/example')<
    { subject: string; message?: string | undefined },
    SchemaExample
  >({
    summary: 'Make an example value for a subject',
    signature: 'schemaExample(subject, options?)',
    needs: SCHEMA_READER,
    command: 'schemas example',
  }),
  topicSchemas: define('GET /topics/{topic}/schemas')<{ topic: string }, TopicSchemas>({
    summary: "Show the schemas that encode a topic's keys and values",
    needs: ['DESCRIBE TOPIC'],
  }),
  registerSchema: define('POST /schemas/{subject}')<NewSchema & { subject: string }, RegisteredSchema>({
    summary: 'Register a schema',
    needs: SCHEMA_WRITER,
    command: 'schemas register',
  }),
  /** Deletes a subject or one of its versions. Their ids still resolve, unless the deletion is permanent. */
  deleteSubject: define('DELETE /schemas/{subject}')<DeleteSubjectOptions & { subject: string }, null>({
    summary: 'Delete a subject or one of its versions',
    signature: 'deleteSubject(subject, options?)',
    needs: ['ALTER CLUSTER'],
    command: 'schemas delete',
    status: 204,
  }),
  checkSchema: define('POST /schemas/{subject}/check')<NewSchema & { subject: string }, SchemaCheck>({
    summary: 'Check a schema without registering it',
    needs: SCHEMA_READER,
    command: 'schemas check',
  }),
  /** Sets the compatibility level of a subject, which need not exist yet. `null` returns to the global level. */
  setCompatibility: define('POST /schemas/{subject}/compatibility')<
    { subject: string; level: CompatibilityLevel | null },
    null
  >({
    summary: "Change a subject's compatibility level",
    signature: 'setCompatibility(subject, level)',
    needs: SCHEMA_WRITER,
    command: 'schemas compatibility',
    status: 204,
  }),

  listGroups: define('GET /groups')<NoInput, GroupSummary[]>({
    summary: 'List the groups',
    signature: 'groups()',
    needs: [],
    command: 'groups list',
  }),
  groupOverviews: define('GET /group-overviews')<NoInput, GroupOverview[]>({
    summary: 'List the groups with their topics and lag',
    needs: [],
  }),
  /** Describes a group, with its members and its lag. */
  describeGroup: define('GET /groups/{group}')<{ group: string }, GroupDetails>({
    summary: 'Describe a group, with its members and lag',
    signature: 'group(group)',
    needs: ['DESCRIBE GROUP'],
    command: 'groups describe',
  }),
  deleteGroup: define('DELETE /groups/{group}')<{ group: string }, null>({
    summary: 'Delete a group',
    signature: 'deleteGroup(group)',
    needs: ['DELETE GROUP'],
    command: 'groups delete',
    status: 204,
  }),
  seekGroup: define('POST /groups/{group}/seek')<SeekOptions & { group: string }, GroupPartition[]>({
    summary: "Change a group's offsets",
    needs: ['READ GROUP'],
    command: 'groups seek',
  }),
  /** Removes a member from its group, as if its session had timed out. */
  expireMember: define('POST /groups/{group}/members/{memberId}/expire')<{ group: string; memberId: string }, null>({
    summary: 'Remove a member as if its session had timed out',
    signature: 'expireMember(group, memberId)',
    needs: ['ALTER CLUSTER'],
    command: 'groups expire',
    status: 204,
  }),
  /** Waits until a group or a topic meets a condition. After a timeout, the error says what was seen instead. */
  wait: define('POST /wait')<WaitCondition, null>({
    summary: 'Wait for a state of a group or topic',
    signature: 'waitFor(condition)',
    needs: ['DESCRIBE TOPIC', 'DESCRIBE GROUP'],
    command: 'wait',
    status: 204,
    waits: true,
  }),

  /** Describes the brokers and the controllers. */
  describeCluster: define('GET /cluster')<NoInput, ClusterStatus>({
    summary: 'Describe the brokers and controllers',
    signature: 'describeCluster()',
    needs: ['DESCRIBE CLUSTER'],
    command: 'cluster',
  }),
  listPartitions: define('GET /partitions')<NoInput, PartitionState[]>({
    summary: 'List the leaders and ISRs of all partitions',
    needs: [],
  }),
  /** Returns all settings of a topic, including the inherited ones. */
  topicConfigs: define('GET /topics/{topic}/configs')<{ topic: string }, ConfigEntry[]>({
    summary: "Read a topic's settings",
    signature: 'topicConfigs(topic)',
    needs: ['DESCRIBE_CONFIGS TOPIC'],
    command: 'configs show',
  }),
  /** Changes settings of a topic, and resolves when the running brokers have them. `null` removes a setting. */
  setTopicConfigs: define('POST /topics/{topic}/configs')<{ topic: string; configs: ConfigChanges }, null>({
    summary: "Change a topic's settings",
    signature: 'setTopicConfigs(topic, configs)',
    needs: ['ALTER_CONFIGS TOPIC'],
    command: 'configs set',
    status: 204,
  }),
  brokerConfigs: define('GET /brokers/{broker}/configs')<{ broker: number | string }, ConfigEntry[]>({
    summary: "Read a broker's settings",
    needs: ['DESCRIBE_CONFIGS CLUSTER'],
    command: 'configs show',
  }),
  setBrokerConfigs: define('POST /brokers/{broker}/configs')<{ broker: number | string; configs: ConfigChanges }, null>(
    {
      summary: 'Change the settings of one broker or of all brokers',
      needs: ['ALTER_CONFIGS CLUSTER'],
      command: 'configs set',
      status: 204,
    },
  ),
  /** Returns all settings of a group, which need not exist yet. */
  groupConfigs: define('GET /groups/{group}/configs')<{ group: string }, GroupConfigEntry[]>({
    summary: "Read a group's settings",
    signature: 'groupConfigs(group)',
    needs: ['DESCRIBE_CONFIGS GROUP'],
    command: 'configs show',
  }),
  /** Changes settings of a group, which need not exist yet. `null` removes a setting. */
  setGroupConfigs: define('POST /groups/{group}/configs')<{ group: string; configs: ConfigChanges }, null>({
    summary: "Change a group's settings",
    signature: 'setGroupConfigs(group, configs)',
    needs: ['ALTER_CONFIGS GROUP'],
    command: 'configs set',
    status: 204,
  }),

  /** Lists the open transactions, oldest first, including hanging ones. */
  listTransactions: define('GET /transactions')<NoInput, OpenTransaction[]>({
    summary: 'List the open transactions',
    signature: 'transactions()',
    needs: [],
    command: 'transactions list',
  }),
  abortTransaction: define('POST /transactions/abort')<TransactionTarget, null>({
    summary: 'Abort a transaction',
    signature: 'abortTransaction(target)',
    example: "{ transactionalId: 'billing-1' }",
    needs: ['WRITE TRANSACTIONAL_ID', 'ALTER CLUSTER'],
    command: 'transactions abort',
    status: 204,
  }),

  listAcls: define('GET /acls')<AclFilter, Acl[]>({
    summary: 'List the ACLs',
    signature: 'acls(filter?)',
    example: "{ principal: 'bob' }",
    needs: ['DESCRIBE CLUSTER'],
    command: 'acls list',
  }),
  addAcls: define('POST /acls')<{ acls: readonly AclRule[] }, Acl[]>({
    summary: 'Add ACLs',
    needs: ['ALTER CLUSTER'],
    command: 'acls add',
  }),
  removeAcls: define('POST /acls/remove')<{ acls: readonly AclRule[] }, Acl[]>({
    summary: 'Remove ACLs',
    needs: ['ALTER CLUSTER'],
    command: 'acls remove',
  }),
  /** Reports whether a principal may do something, and which ACL decides. */
  checkAcl: define('GET /acls/check')<AclQuery, AclDecision>({
    summary: 'Check whether a principal may do something',
    signature: 'checkAcl(query)',
    needs: ['DESCRIBE CLUSTER'],
    command: 'acls check',
  }),
  /** Lists the users that have SCRAM credentials. */
  listUsers: define('GET /users')<NoInput, ScramUser[]>({
    summary: 'List the SCRAM users',
    signature: 'users()',
    needs: ['DESCRIBE CLUSTER'],
    command: 'users list',
  }),
  isStartupUser: define('GET /users/{user}/startup')<{ user: string }, boolean>({
    summary: "Report whether a user cannot be changed, because its password is in the broker's configuration",
    needs: ['ALTER CLUSTER'],
  }),
  /** Adds a SCRAM user, or changes the password of one. */
  setUser: define('POST /users/{user}')<UserOptions & { user: string }, null>({
    summary: 'Add a SCRAM user or change its password',
    signature: 'setUser(user, options)',
    example: "{ password: 'secret' }",
    needs: ['ALTER CLUSTER'],
    command: 'users set',
    status: 204,
  }),
  /** Deletes a user's SCRAM credentials. Its ACLs and its open connections remain. */
  deleteUser: define('DELETE /users/{user}')<{ user: string }, null>({
    summary: 'Delete a SCRAM user',
    signature: 'deleteUser(user)',
    needs: ['ALTER CLUSTER'],
    command: 'users delete',
    status: 204,
  }),
  listQuotas: define('GET /quotas')<NoInput, ClientQuota[]>({
    summary: 'List the client quotas',
    signature: 'quotas()',
    needs: ['DESCRIBE_CONFIGS CLUSTER'],
    command: 'quotas list',
  }),
  /** Changes client quotas, such as `{ producer_byte_rate: 1024 }`. `null` removes a quota. */
  setQuotas: define('POST /quotas')<QuotaEntity & { quotas: QuotaChanges }, null>({
    summary: 'Change client quotas',
    signature: 'setQuotas(entity, quotas)',
    example: "{ user: 'bob' }",
    needs: ['ALTER_CONFIGS CLUSTER'],
    command: 'quotas set',
    status: 204,
  }),

  killBroker: define('POST /brokers/{broker}/kill')<BrokerInput, null>(
    brokerChange('kill', 'Crash a broker of a local cluster'),
  ),
  restartBroker: define('POST /brokers/{broker}/restart')<BrokerInput, null>(
    brokerChange('restart', 'Restart a broker with its data'),
  ),
  pauseBroker: define('POST /brokers/{broker}/pause')<BrokerInput, null>(
    brokerChange('pause', 'Freeze a broker, whose connections stay open'),
  ),
  isolateBroker: define('POST /brokers/{broker}/isolate')<BrokerInput, null>(
    brokerChange('isolate', 'Disconnect a broker from clients and other brokers'),
  ),
  healBroker: define('POST /brokers/{broker}/heal')<BrokerInput, null>(
    brokerChange('heal', "End a broker's pause or isolation"),
  ),
  /**
   * Brings back every killed, paused and isolated broker. Resolves when the cluster has a controller, every controller with
   * auto-join is a voter, and every partition has a leader and a full ISR. On a single broker, it does nothing.
   */
  recover: define('POST /cluster/recover')<NoInput, null>({
    summary: 'Bring back all killed, paused and isolated brokers, and wait for full ISRs',
    signature: 'recover()',
    needs: ['ALTER CLUSTER'],
    command: 'broker recover',
    status: 204,
  }),

  faultChoices: define('GET /fault-choices')<NoInput, FaultChoices>({
    summary: 'List the APIs and errors that a fault can name',
    needs: ['ALTER CLUSTER'],
  }),
  listFaults: define('GET /faults')<NoInput, FaultStatus[]>({
    summary: 'List the faults',
    signature: 'faults()',
    needs: ['ALTER CLUSTER'],
    command: 'fault list',
  }),
  addFault: define('POST /faults')<FaultRule, FaultStatus>({
    summary: 'Install a fault',
    needs: ['ALTER CLUSTER'],
    command: 'fault add',
    status: 201,
  }),
  /** Rejects if a fault was never hit, even a removed one, and names the request that came closest to matching it. */
  verifyFaults: define('POST /faults/verify')<NoInput, null>({
    summary: 'Check that every fault was hit',
    signature: 'verifyFaults()',
    needs: ['ALTER CLUSTER'],
    command: 'fault verify',
    status: 204,
  }),
  /** Removes every fault, and exempts it from `verifyFaults`. */
  clearFaults: define('DELETE /faults')<NoInput, null>({
    signature: 'clearFaults()',
    summary: 'Remove every fault, and exempt it from verification',
    needs: ['ALTER CLUSTER'],
    command: 'fault remove',
    status: 204,
  }),
  describeFault: define('GET /faults/{id}')<{ id: string }, FaultStatus>({
    summary: 'Describe a fault',
    needs: ['ALTER CLUSTER'],
  }),
  removeFault: define('DELETE /faults/{id}')<{ id: string }, null>({
    summary: 'Remove a fault',
    needs: ['ALTER CLUSTER'],
    command: 'fault remove',
    status: 204,
  }),
  waitForFault: define('POST /faults/{id}/wait')<{ id: string; timeoutMs?: number }, FaultStatus>({
    summary: "Wait for a fault's first hit",
    needs: ['ALTER CLUSTER'],
    command: 'fault wait',
    waits: true,
  }),
  releaseFault: define('POST /faults/{id}/release')<{ id: string }, null>({
    summary: 'Release the held requests',
    needs: ['ALTER CLUSTER'],
    command: 'fault release',
    status: 204,
  }),

  /** With `crash`, the caller alternates between `waitForCrash` and `finishCrash` until the run ends. */
  startChaos: define('POST /chaos')<ChaosSettings & { crash?: boolean }, ChaosReport>({
    summary: 'Start chaos',
    needs: ['ALTER CLUSTER'],
    command: 'chaos start',
    status: 201,
  }),
  chaosStatus: define('GET /chaos')<NoInput, ChaosStatus>({
    summary: 'Describe the current or the last run of chaos',
    signature: 'chaosStatus()',
    needs: ['ALTER CLUSTER'],
    command: 'chaos status',
  }),
  describeChaos: define('GET /chaos/{id}')<{ id: string }, ChaosReport>({
    summary: 'List the faults that hit in a run of chaos',
    needs: ['ALTER CLUSTER'],
  }),
  stopChaos: define('POST /chaos/{id}/stop')<StopChaosOptions & { id: string }, ChaosReport>({
    summary: 'Stop chaos',
    needs: ['ALTER CLUSTER'],
    command: 'chaos stop',
  }),
  waitForCrash: define('POST /chaos/{id}/wait')<{ id: string; timeoutMs?: number }, CrashWait>({
    summary: 'Wait for a moment to crash the application',
    needs: ['ALTER CLUSTER'],
    waits: true,
  }),
  finishCrash: define('POST /chaos/{id}/crashed')<{ id: string; number: number }, null>({
    summary: 'Report that the application has been crashed',
    needs: ['ALTER CLUSTER'],
    status: 204,
  }),
  /** Compares an application's output with its input. Rejects with OTTLA_DELIVERY_VIOLATED if it breaks the guarantee. */
  verifyDelivery: define('POST /delivery/verify')<DeliveryCheck, DeliveryReport>({
    summary: 'Check for lost, repeated and reordered records',
    signature: 'verifyDelivery(check)',
    needs: ['READ TOPIC'],
    command: 'verify',
  }),
  /** Lists what is risky in how the clients behave, with the setting to change. */
  advice: define('GET /advice')<NoInput, Advice[]>({
    summary: 'List the risks in how the clients behave',
    signature: 'advice()',
    needs: ['DESCRIBE CLUSTER'],
    command: 'advice',
  }),
  /** Says why the consumers of a group, or of every group, get no records, and what to do about it. */
  explain: define('GET /explain')<ExplainOptions, Explanation>({
    summary: 'Explain why consumers get no records',
    signature: 'explain(options?)',
    command: 'explain',
    example: "{ group: 'billing' }",
    needs: ['DESCRIBE GROUP'],
  }),
  /** Marks the start of a test that shares its broker without a reset, for `report`. */
  mark: define('POST /marks')<NoInput, ReportMark>({
    summary: 'Mark the start of a test for its report',
    signature: 'mark()',
    needs: ['DESCRIBE CLUSTER'],
  }),
  /** Returns the text that the fixtures show for a failed test: its topics and groups, findings, unhit faults and events. */
  report: define('GET /report')<ReportOptions, Report>({
    summary: 'Describe what has happened since a test began',
    signature: 'report(options?)',
    example: '{ after: mark.cursor }',
    needs: [],
  }),
  /** Shows who writes and reads which topics, with the lag and the problems of the groups. */
  overview: define('GET /overview')<NoInput, Overview>({
    summary: 'Show who writes and reads which topics',
    signature: 'overview()',
    needs: [],
  }),

  /**
   * Ages the existing data by a duration, such as `'8d'` or a number of milliseconds. Resolves when the retention,
   * compaction and expiry that became due are done. The broker must be ephemeral.
   */
  advance: define('POST /advance')<{ duration: string | number }, null>({
    summary: 'Age the existing data',
    signature: 'advance(duration)',
    needs: ['ALTER CLUSTER'],
    command: 'advance',
    status: 204,
  }),
  /** Describes the test KDC. Rejects with `OTTLA_NOT_ENABLED` unless the broker was started with `kerberos`. */
  kdc: define('GET /kdc')<NoInput, KdcStatus>({
    summary: 'Describe the test KDC',
    signature: 'kdc()',
    needs: ['ALTER CLUSTER'],
    command: 'kdc status',
  }),
  /** Stops or starts the test KDC, or changes its clock or the lifetimes of new tickets. `reset` undoes all changes. */
  changeKdc: define('POST /kdc')<KdcChange, KdcStatus>({
    summary: 'Stop, start or configure the test KDC',
    signature: 'changeKdc(change)',
    needs: ['ALTER CLUSTER'],
    command: 'kdc set',
  }),
  /** Returns the terms of SASL logins, and counts the renewals since the last reset. */
  logins: define('GET /logins')<NoInput, LoginStatus>({
    summary: 'Describe the SASL logins and count their renewals',
    signature: 'logins()',
    needs: ['ALTER CLUSTER'],
    command: 'logins status',
  }),
  /** Shortens new sessions and tokens, refuses renewals, or stops the token endpoint. `reset` undoes all changes. */
  changeLogins: define('POST /logins')<LoginChange, LoginStatus>({
    summary: 'Shorten SASL logins or make their renewal fail',
    signature: 'changeLogins(change)',
    needs: ['ALTER CLUSTER'],
    command: 'logins set',
  }),
  snapshot: define('POST /snapshots')<NoInput, Snapshot>({
    summary: 'Save the state of the cluster',
    needs: ['ALTER CLUSTER'],
    command: 'snapshot create',
    status: 201,
  }),
  listSnapshots: define('GET /snapshots')<NoInput, Snapshot[]>({
    summary: 'List the snapshots that this broker holds',
    needs: ['ALTER CLUSTER'],
    command: 'snapshot list',
  }),
  exportSnapshot: define('GET /snapshots/{id}')<{ id: string }, ExportedSnapshot>({
    summary: 'Download a snapshot, for Broker.start({ from })',
    needs: ['ALTER CLUSTER'],
    command: 'snapshot export',
  }),
  deleteSnapshot: define('DELETE /snapshots/{id}')<{ id: string }, null>({
    summary: 'Delete a snapshot',
    needs: ['ALTER CLUSTER'],
    command: 'snapshot delete',
    status: 204,
  }),
  reset: define('POST /reset')<ResetOptions & { snapshot?: string }, null>({
    summary: 'Return to a snapshot or to the state at startup',
    needs: ['ALTER CLUSTER'],
    command: 'reset',
    status: 204,
  }),

  listClients: define('GET /clients')<NoInput, ClientList>({
    summary: 'List the connected Kafka clients',
    needs: ['DESCRIBE CLUSTER'],
    command: 'clients',
  }),
  /** With `waitMs`, the call waits that long for an event if there is none after the cursor. */
  events: define('GET /events')<EventOptions & { after?: string }, EventPage>({
    summary: 'Read or follow the events',
    needs: ['DESCRIBE CLUSTER'],
    command: 'events',
    waits: true,
  }),
};

export type Operations = { [Name in OperationName]: NonNullable<(typeof DEFINITIONS)[Name]['types']> };

export type OperationName = keyof typeof DEFINITIONS;
export type Input<Name extends OperationName> = Operations[Name]['input'];
export type Output<Name extends OperationName> = Operations[Name]['output'];

/** Validates an operation's input and runs it. Rejects with a TestkitError. */
export type Backend = <Name extends OperationName>(
  name: Name,
  input: Input<Name>,
  signal?: AbortSignal,
) => Promise<Output<Name>>;
