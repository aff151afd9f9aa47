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
import { type Details, define, type Need, type RequestLine } from './definition.ts';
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
import type { LoginChange, LoginStatus } from './logins.ts';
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

function brokerChange(action: string, summary: string): [RequestLine, Details<BrokerInput, null>] {
  return [
    `POST /brokers/{broker}/${action}`,
    { summary, needs: ['ALTER CLUSTER'], command: `broker ${action}`, status: 204, outlivesBroker: true },
  ];
}

export const DEFINITIONS = {
  listTopics: define<{ internal?: boolean }, TopicSummary[]>('GET /topics', {
    summary: 'List the topics',
    signature: 'topics(options?)',
    needs: [],
    command: 'topics list',
  }),
  /** Creates a topic, and resolves when every partition has a leader. */
  createTopic: define<TopicOptions & { name: string }, TopicDetails>('POST /topics', {
    summary: 'Create a topic',
    signature: 'createTopic(name, options?)',
    needs: ['CREATE TOPIC', 'CREATE CLUSTER'],
    command: 'topics create',
    status: 201,
  }),
  describeTopic: define<{ topic: string }, TopicDetails>('GET /topics/{topic}', {
    summary: 'Describe a topic',
    signature: 'topic(topic)',
    needs: ['DESCRIBE TOPIC'],
    command: 'topics describe',
  }),
  deleteTopic: define<{ topic: string }, null>('DELETE /topics/{topic}', {
    summary: 'Delete a topic',
    signature: 'deleteTopic(topic)',
    needs: ['DELETE TOPIC', 'DELETE CLUSTER'],
    command: 'topics delete',
    status: 204,
  }),
  /** Adds partitions, and resolves when each has a leader. A key may afterwards go to another partition. */
  addPartitions: define<NewPartitions & { topic: string }, TopicDetails>('POST /topics/{topic}/partitions', {
    summary: 'Add partitions to a topic',
    signature: 'addPartitions(topic, partitions)',
    example: '{ count: 2 }',
    needs: ['ALTER TOPIC'],
    command: 'topics add-partitions',
  }),
  trimTopic: define<TrimOptions & { topic: string }, TrimmedPartition[]>('POST /topics/{topic}/trim', {
    summary: 'Delete the oldest records, or all of them',
    needs: ['DELETE TOPIC'],
    command: 'topics trim',
  }),
  records: define<RecordsOptions & { topic: string; encoding?: RecordEncoding }, RecordData[]>(
    'GET /topics/{topic}/records',
    {
      summary: 'Read or wait for records',
      needs: ['READ TOPIC'],
      command: 'consume',
      waits: true,
    },
  ),
  produce: define<ProduceOptions & { topic: string; records: readonly NewRecord[] }, RecordPosition[]>(
    'POST /topics/{topic}/records',
    {
      summary: 'Write records',
      needs: ['WRITE TOPIC'],
      command: 'produce',
      bodyField: 'records',
    },
  ),
  copyRecords: define<CopyOptions & CopyStepOptions & { topic: string }, CopyStep>('POST /topics/{topic}/copy', {
    summary: 'Copy records to another topic',
    needs: ['READ TOPIC'],
    command: 'copy',
  }),

  browseRecords: define<PageOptions, RecordPage>('POST /topics/{topic}/browse', {
    summary: 'Read or search a page',
    needs: ['READ TOPIC'],
    waits: true,
  }),
  tailRecords: define<TailOptions, RecordTail>('POST /topics/{topic}/tail', {
    summary: 'Read the newest records',
    needs: ['READ TOPIC'],
    waits: true,
  }),
  exportRecords: define<Omit<PageOptions, 'columns'> & { encoding?: RecordEncoding }, ExportPage>(
    'POST /topics/{topic}/export',
    {
      summary: 'Read a page as JSON Lines',
      needs: ['READ TOPIC'],
      waits: true,
    },
  ),
  readRecord: define<ReadRecordOptions, BrowsedRecord>('GET /topics/{topic}/record-at', {
    summary: 'Read one record',
    needs: ['READ TOPIC'],
    waits: true,
  }),
  topicStatistics: define<{ internal?: boolean; topic?: string }, TopicStatistics[]>('GET /topic-statistics', {
    summary: 'List the topics with their sizes',
    needs: [],
  }),

  /** Lists the subjects of the schema registry, each with its latest version. */
  listSchemas: define<NoInput, SubjectSummary[]>('GET /schemas', {
    summary: 'List the subjects with their latest versions',
    signature: 'schemas()',
    needs: SCHEMA_READER,
    command: 'schemas list',
  }),
  /** Describes a version of a subject, by default the latest. */
  describeSchema: define<{ subject: string; version?: number | undefined }, SchemaDetails>('GET /schemas/{subject}', {
    summary: 'Describe a version of a subject',
    signature: 'schema(subject, options?)',
    needs: SCHEMA_READER,
    command: 'schemas get',
  }),
  schemaExample: define<{ subject: string; message?: string | undefined }, SchemaExample>(
    'GET /schemas/{subject}/example',
    {
      summary: 'Make an example value for a subject',
      signature: 'schemaExample(subject, options?)',
      needs: SCHEMA_READER,
      command: 'schemas example',
    },
  ),
  registerSchema: define<NewSchema & { subject: string }, RegisteredSchema>('POST /schemas/{subject}', {
    summary: 'Register a schema',
    needs: SCHEMA_WRITER,
    command: 'schemas register',
  }),
  /** Deletes a subject or one of its versions. Their ids still resolve, unless the deletion is permanent. */
  deleteSubject: define<DeleteSubjectOptions & { subject: string }, null>('DELETE /schemas/{subject}', {
    summary: 'Delete a subject or one of its versions',
    signature: 'deleteSubject(subject, options?)',
    needs: ['ALTER CLUSTER'],
    command: 'schemas delete',
    status: 204,
  }),
  checkSchema: define<NewSchema & { subject: string }, SchemaCheck>('POST /schemas/{subject}/check', {
    summary: 'Check a schema without registering it',
    needs: SCHEMA_READER,
    command: 'schemas check',
  }),
  /** Sets the compatibility level of a subject, which need not exist yet. `null` returns to the global level. */
  setCompatibility: define<{ subject: string; level: CompatibilityLevel | null }, null>(
    'POST /schemas/{subject}/compatibility',
    {
      summary: "Change a subject's compatibility level",
      signature: 'setCompatibility(subject, level)',
      needs: SCHEMA_WRITER,
      command: 'schemas compatibility',
      status: 204,
    },
  ),

  listGroups: define<NoInput, GroupSummary[]>('GET /groups', {
    summary: 'List the groups',
    signature: 'groups()',
    needs: [],
    command: 'groups list',
  }),
  groupOverviews: define<NoInput, GroupOverview[]>('GET /group-overviews', {
    summary: 'List the groups with their topics and lag',
    needs: [],
  }),
  /** Describes a group, with its members and its lag. */
  describeGroup: define<{ group: string }, GroupDetails>('GET /groups/{group}', {
    summary: 'Describe a group, with its members and lag',
    signature: 'group(group)',
    needs: ['DESCRIBE GROUP'],
    command: 'groups describe',
  }),
  deleteGroup: define<{ group: string }, null>('DELETE /groups/{group}', {
    summary: 'Delete a group',
    signature: 'deleteGroup(group)',
    needs: ['DELETE GROUP'],
    command: 'groups delete',
    status: 204,
  }),
  seekGroup: define<SeekOptions & { group: string }, GroupPartition[]>('POST /groups/{group}/seek', {
    summary: "Change a group's offsets",
    needs: ['READ GROUP'],
    command: 'groups seek',
  }),
  /** Removes a member from its group, as if its session had timed out. */
  expireMember: define<{ group: string; memberId: string }, null>('POST /groups/{group}/members/{memberId}/expire', {
    summary: 'Remove a member as if its session had timed out',
    signature: 'expireMember(group, memberId)',
    needs: ['ALTER CLUSTER'],
    command: 'groups expire',
    status: 204,
  }),
  /** Waits until a group or a topic meets a condition. After a timeout, the error says what was seen instead. */
  wait: define<WaitCondition, null>('POST /wait', {
    summary: 'Wait for a state of a group or topic',
    signature: 'waitFor(condition)',
    needs: ['DESCRIBE TOPIC', 'DESCRIBE GROUP'],
    command: 'wait',
    status: 204,
    waits: true,
  }),

  /** Describes the brokers and the controllers. */
  describeCluster: define<NoInput, ClusterStatus>('GET /cluster', {
    summary: 'Describe the brokers and controllers',
    signature: 'describeCluster()',
    needs: ['DESCRIBE CLUSTER'],
    command: 'cluster',
  }),
  listPartitions: define<NoInput, PartitionState[]>('GET /partitions', {
    summary: 'List the leaders and ISRs of all partitions',
    needs: [],
  }),
  /** Returns all settings of a topic, including the inherited ones. */
  topicConfigs: define<{ topic: string }, ConfigEntry[]>('GET /topics/{topic}/configs', {
    summary: "Read a topic's settings",
    signature: 'topicConfigs(topic)',
    needs: ['DESCRIBE_CONFIGS TOPIC'],
    command: 'configs show',
  }),
  /** Changes settings of a topic, and resolves when the running brokers have them. `null` removes a setting. */
  setTopicConfigs: define<{ topic: string; configs: ConfigChanges }, null>('POST /topics/{topic}/configs', {
    summary: "Change a topic's settings",
    signature: 'setTopicConfigs(topic, configs)',
    needs: ['ALTER_CONFIGS TOPIC'],
    command: 'configs set',
    status: 204,
  }),
  brokerConfigs: define<{ broker: number | string }, ConfigEntry[]>('GET /brokers/{broker}/configs', {
    summary: "Read a broker's settings",
    needs: ['DESCRIBE_CONFIGS CLUSTER'],
    command: 'configs show',
  }),
  setBrokerConfigs: define<{ broker: number | string; configs: ConfigChanges }, null>(
    'POST /brokers/{broker}/configs',
    {
      summary: 'Change the settings of one broker or of all brokers',
      needs: ['ALTER_CONFIGS CLUSTER'],
      command: 'configs set',
      status: 204,
    },
  ),
  /** Returns all settings of a group, which need not exist yet. */
  groupConfigs: define<{ group: string }, GroupConfigEntry[]>('GET /groups/{group}/configs', {
    summary: "Read a group's settings",
    signature: 'groupConfigs(group)',
    needs: ['DESCRIBE_CONFIGS GROUP'],
    command: 'configs show',
  }),
  /** Changes settings of a group, which need not exist yet. `null` removes a setting. */
  setGroupConfigs: define<{ group: string; configs: ConfigChanges }, null>('POST /groups/{group}/configs', {
    summary: "Change a group's settings",
    signature: 'setGroupConfigs(group, configs)',
    needs: ['ALTER_CONFIGS GROUP'],
    command: 'configs set',
    status: 204,
  }),

  /** Lists the open transactions, oldest first, including hanging ones. */
  listTransactions: define<NoInput, OpenTransaction[]>('GET /transactions', {
    summary: 'List the open transactions',
    signature: 'transactions()',
    needs: [],
    command: 'transactions list',
  }),
  abortTransaction: define<TransactionTarget, null>('POST /transactions/abort', {
    summary: 'Abort a transaction',
    signature: 'abortTransaction(target)',
    example: "{ transactionalId: 'billing-1' }",
    needs: ['WRITE TRANSACTIONAL_ID', 'ALTER CLUSTER'],
    command: 'transactions abort',
    status: 204,
  }),

  listAcls: define<AclFilter, Acl[]>('GET /acls', {
    summary: 'List the ACLs',
    signature: 'acls(filter?)',
    example: "{ principal: 'bob' }",
    needs: ['DESCRIBE CLUSTER'],
    command: 'acls list',
  }),
  addAcls: define<{ acls: readonly AclRule[] }, Acl[]>('POST /acls', {
    summary: 'Add ACLs',
    needs: ['ALTER CLUSTER'],
    command: 'acls add',
  }),
  removeAcls: define<{ acls: readonly AclRule[] }, Acl[]>('POST /acls/remove', {
    summary: 'Remove ACLs',
    needs: ['ALTER CLUSTER'],
    command: 'acls remove',
  }),
  /** Reports whether a principal may do something, and which ACL decides. */
  checkAcl: define<AclQuery, AclDecision>('GET /acls/check', {
    summary: 'Check whether a principal may do something',
    signature: 'checkAcl(query)',
    needs: ['DESCRIBE CLUSTER'],
    command: 'acls check',
  }),
  /** Lists the users that have SCRAM credentials. */
  listUsers: define<NoInput, ScramUser[]>('GET /users', {
    summary: 'List the SCRAM users',
    signature: 'users()',
    needs: ['DESCRIBE CLUSTER'],
    command: 'users list',
  }),
  /** Adds a SCRAM user, or changes the password of one. */
  setUser: define<UserOptions & { user: string }, null>('POST /users/{user}', {
    summary: 'Add a SCRAM user or change its password',
    signature: 'setUser(user, options)',
    example: "{ password: 'secret' }",
    needs: ['ALTER CLUSTER'],
    command: 'users set',
    status: 204,
  }),
  /** Deletes a user's SCRAM credentials. Its ACLs and its open connections remain. */
  deleteUser: define<{ user: string }, null>('DELETE /users/{user}', {
    summary: 'Delete a SCRAM user',
    signature: 'deleteUser(user)',
    needs: ['ALTER CLUSTER'],
    command: 'users delete',
    status: 204,
  }),
  listQuotas: define<NoInput, ClientQuota[]>('GET /quotas', {
    summary: 'List the client quotas',
    signature: 'quotas()',
    needs: ['DESCRIBE_CONFIGS CLUSTER'],
    command: 'quotas list',
  }),
  /** Changes client quotas, such as `{ producer_byte_rate: 1024 }`. `null` removes a quota. */
  setQuotas: define<QuotaEntity & { quotas: QuotaChanges }, null>('POST /quotas', {
    summary: 'Change client quotas',
    signature: 'setQuotas(entity, quotas)',
    example: "{ user: 'bob' }",
    needs: ['ALTER_CONFIGS CLUSTER'],
    command: 'quotas set',
    status: 204,
  }),

  killBroker: define<BrokerInput, null>(...brokerChange('kill', 'Crash a broker of a local cluster')),
  restartBroker: define<BrokerInput, null>(...brokerChange('restart', 'Restart a broker with its data')),
  pauseBroker: define<BrokerInput, null>(...brokerChange('pause', 'Freeze a broker, whose connections stay open')),
  isolateBroker: define<BrokerInput, null>(
    ...brokerChange('isolate', 'Disconnect a broker from clients and other brokers'),
  ),
  healBroker: define<BrokerInput, null>(...brokerChange('heal', "End a broker's pause or isolation")),
  /**
   * Brings back every killed, paused and isolated broker. Resolves when the cluster has a controller, and every partition
   * has a leader and a full ISR. On a single broker, it does nothing.
   */
  recover: define<NoInput, null>('POST /cluster/recover', {
    summary: 'Bring back all killed, paused and isolated brokers, and wait for full ISRs',
    signature: 'recover()',
    needs: ['ALTER CLUSTER'],
    command: 'broker recover',
    status: 204,
  }),

  faultChoices: define<NoInput, FaultChoices>('GET /fault-choices', {
    summary: 'List the APIs and errors that a fault can name',
    needs: ['ALTER CLUSTER'],
  }),
  listFaults: define<NoInput, FaultStatus[]>('GET /faults', {
    summary: 'List the faults',
    signature: 'faults()',
    needs: ['ALTER CLUSTER'],
    command: 'fault list',
  }),
  addFault: define<FaultRule, FaultStatus>('POST /faults', {
    summary: 'Install a fault',
    needs: ['ALTER CLUSTER'],
    command: 'fault add',
    status: 201,
  }),
  /** Rejects if an installed fault was never hit, and names the request that came closest to matching it. */
  verifyFaults: define<NoInput, null>('POST /faults/verify', {
    summary: 'Check that every fault was hit',
    signature: 'verifyFaults()',
    needs: ['ALTER CLUSTER'],
    command: 'fault verify',
    status: 204,
  }),
  describeFault: define<{ id: string }, FaultStatus>('GET /faults/{id}', {
    summary: 'Describe a fault',
    needs: ['ALTER CLUSTER'],
  }),
  removeFault: define<{ id: string }, null>('DELETE /faults/{id}', {
    summary: 'Remove a fault',
    needs: ['ALTER CLUSTER'],
    command: 'fault remove',
    status: 204,
  }),
  waitForFault: define<{ id: string; timeoutMs?: number }, FaultStatus>('POST /faults/{id}/wait', {
    summary: "Wait for a fault's first hit",
    needs: ['ALTER CLUSTER'],
    command: 'fault wait',
    waits: true,
  }),
  releaseFault: define<{ id: string }, null>('POST /faults/{id}/release', {
    summary: 'Release the held requests',
    needs: ['ALTER CLUSTER'],
    command: 'fault release',
    status: 204,
  }),

  /** With `crash`, the caller alternates between `waitForCrash` and `finishCrash` until the run ends. */
  startChaos: define<ChaosSettings & { crash?: boolean }, ChaosReport>('POST /chaos', {
    summary: 'Start chaos',
    needs: ['ALTER CLUSTER'],
    command: 'chaos start',
    status: 201,
  }),
  chaosStatus: define<NoInput, ChaosStatus>('GET /chaos', {
    summary: 'Describe the current or the last run of chaos',
    signature: 'chaosStatus()',
    needs: ['ALTER CLUSTER'],
    command: 'chaos status',
  }),
  describeChaos: define<{ id: string }, ChaosReport>('GET /chaos/{id}', {
    summary: 'List the faults that hit in a run of chaos',
    needs: ['ALTER CLUSTER'],
  }),
  stopChaos: define<StopChaosOptions & { id: string }, ChaosReport>('POST /chaos/{id}/stop', {
    summary: 'Stop chaos',
    needs: ['ALTER CLUSTER'],
    command: 'chaos stop',
  }),
  waitForCrash: define<{ id: string; timeoutMs?: number }, CrashWait>('POST /chaos/{id}/wait', {
    summary: 'Wait for a moment to crash the application',
    needs: ['ALTER CLUSTER'],
    waits: true,
  }),
  finishCrash: define<{ id: string; number: number }, null>('POST /chaos/{id}/crashed', {
    summary: 'Report that the application has been crashed',
    needs: ['ALTER CLUSTER'],
    status: 204,
  }),
  /** Compares an application's output with its input. Rejects with OTTLA_DELIVERY_VIOLATED if it breaks the guarantee. */
  verifyDelivery: define<DeliveryCheck, DeliveryReport>('POST /delivery/verify', {
    summary: 'Check for lost, repeated and reordered records',
    signature: 'verifyDelivery(check)',
    needs: ['READ TOPIC'],
    command: 'verify',
  }),
  /** Lists what is risky in how the clients behave, with the setting to change. */
  advice: define<NoInput, Advice[]>('GET /advice', {
    summary: 'List the risks in how the clients behave',
    signature: 'advice()',
    needs: ['DESCRIBE CLUSTER'],
    command: 'advice',
  }),

  /**
   * Ages the existing data by a duration, such as `'8d'` or a number of milliseconds. Resolves when the retention,
   * compaction and expiry that became due are done. The broker must be ephemeral.
   */
  advance: define<{ duration: string | number }, null>('POST /advance', {
    summary: 'Age the existing data',
    signature: 'advance(duration)',
    needs: ['ALTER CLUSTER'],
    command: 'advance',
    status: 204,
  }),
  /** Describes the test KDC. Rejects with `OTTLA_NOT_ENABLED` unless the broker was started with `kerberos`. */
  kdc: define<NoInput, KdcStatus>('GET /kdc', {
    summary: 'Describe the test KDC',
    signature: 'kdc()',
    needs: ['ALTER CLUSTER'],
    command: 'kdc status',
  }),
  /** Stops or starts the test KDC, or changes its clock or the lifetimes of new tickets. `reset` undoes all changes. */
  changeKdc: define<KdcChange, KdcStatus>('POST /kdc', {
    summary: 'Stop, start or configure the test KDC',
    signature: 'changeKdc(change)',
    needs: ['ALTER CLUSTER'],
    command: 'kdc set',
  }),
  /** Returns the terms of SASL logins, and counts the renewals since the last reset. */
  logins: define<NoInput, LoginStatus>('GET /logins', {
    summary: 'Describe the SASL logins and count their renewals',
    signature: 'logins()',
    needs: ['ALTER CLUSTER'],
    command: 'logins status',
  }),
  /** Shortens new sessions and tokens, refuses renewals, or stops the token endpoint. `reset` undoes all changes. */
  changeLogins: define<LoginChange, LoginStatus>('POST /logins', {
    summary: 'Shorten SASL logins or make their renewal fail',
    signature: 'changeLogins(change)',
    needs: ['ALTER CLUSTER'],
    command: 'logins set',
  }),
  snapshot: define<NoInput, Snapshot>('POST /snapshots', {
    summary: 'Save the state of the cluster',
    needs: ['ALTER CLUSTER'],
    command: 'snapshot create',
    status: 201,
  }),
  listSnapshots: define<NoInput, Snapshot[]>('GET /snapshots', {
    summary: 'List the snapshots that this broker holds',
    needs: ['ALTER CLUSTER'],
    command: 'snapshot list',
  }),
  exportSnapshot: define<{ id: string }, ExportedSnapshot>('GET /snapshots/{id}', {
    summary: 'Download a snapshot, for Broker.start({ from })',
    needs: ['ALTER CLUSTER'],
    command: 'snapshot export',
  }),
  deleteSnapshot: define<{ id: string }, null>('DELETE /snapshots/{id}', {
    summary: 'Delete a snapshot',
    needs: ['ALTER CLUSTER'],
    command: 'snapshot delete',
    status: 204,
  }),
  reset: define<ResetOptions & { snapshot?: string }, null>('POST /reset', {
    summary: 'Return to a snapshot or to the state at startup',
    needs: ['ALTER CLUSTER'],
    command: 'reset',
    status: 204,
  }),

  listClients: define<NoInput, ClientList>('GET /clients', {
    summary: 'List the connected Kafka clients',
    needs: ['DESCRIBE CLUSTER'],
    command: 'clients',
  }),
  /** With `waitMs`, the call waits that long for an event if there is none after the cursor. */
  events: define<EventOptions & { after?: string }, EventPage>('GET /events', {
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
