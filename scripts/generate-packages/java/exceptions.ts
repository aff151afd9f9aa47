/** Where Java's names differ from those that the generator would choose. A new operation needs no entry. */

export interface Method {
  readonly operation: string;
  /** Replaces the operation's summary. */
  readonly doc?: string;
}

const of = (operation: string, doc: string): Method => ({ operation, doc });

/** The generated methods of each interface. Any other plain operation becomes a method of `ControlApi`. */
export const METHODS: Record<string, Record<string, Method>> = {
  BrowseApi: {
    browseRecords: of('browseRecords', 'Returns previews of a page of records, by default newest first.'),
    tailRecords: of('tailRecords', 'Returns previews of the records that were written after an earlier call.'),
  },
  ChaosApi: { chaosStatus: of('chaosStatus', 'Returns the latest run, and the kinds that the cluster allows.') },
  ClusterApi: {
    cluster: of('describeCluster', 'Describes the brokers and the controllers.'),
    partitions: of('listPartitions', 'Returns the leader and the ISR of every partition.'),
    kill: of('killBroker', 'Ends a broker of a cluster as {@code kill -9} would. It stays down until it is restarted.'),
    restart: of(
      'restartBroker',
      'Starts a broker of a cluster again, with its data. A running broker is stopped first.',
    ),
    pause: of('pauseBroker', 'Freezes a broker of a cluster, whose connections stay open, until it is healed.'),
    isolate: of(
      'isolateBroker',
      'Cuts a broker of a cluster off from the other brokers and from clients, until it is healed.',
    ),
    heal: of('healBroker', 'Ends a pause or an isolation.'),
  },
  ConfigsApi: {
    topicConfigs: of('topicConfigs', 'Returns all settings of a topic, including the inherited ones.'),
    groupConfigs: of('groupConfigs', 'Returns all settings of a group, which need not exist yet.'),
  },
  DeliveryApi: {
    verifyDelivery: of(
      'verifyDelivery',
      "Compares an application's output with its input. A violation has the code {@code OTTLA_DELIVERY_VIOLATED}.",
    ),
    advice: of('advice', 'Lists what is risky in how the clients behave, with the setting to change.'),
  },
  DiagnosisApi: {
    info: of('index', 'Returns the identity of the broker that serves the calls.'),
    clientList: of('listClients', 'Returns {@link #clients()}, and whether that list is complete.'),
    eventPage: of('events', 'Returns the events that match, with a cursor that continues after them.'),
  },
  FaultsApi: {
    faults: of('listFaults', 'Lists the installed faults.'),
    verifyFaults: of(
      'verifyFaults',
      'Fails if a fault was never hit, and names the request that came closest to matching it.',
    ),
    faultChoices: of('faultChoices', 'Returns the API and error names that a fault accepts.'),
  },
  GroupsApi: {
    groups: of('listGroups', 'Lists the groups.'),
    groupOverviews: of('groupOverviews', 'Lists the groups with their member counts, topics and lag.'),
    group: of('describeGroup', 'Describes a group, with its members and its lag.'),
    deleteGroup: of('deleteGroup', 'Deletes a group that has no members.'),
    seek: of('seekGroup', 'Changes the committed offsets of a group that has no members.'),
    expireMember: of('expireMember', 'Removes a member from its group, as if its session had timed out.'),
  },
  KdcApi: {
    kdc: of('kdc', 'Returns the state and the settings of the KDC.'),
    changeKdc: of(
      'changeKdc',
      'Changes the KDC until the next reset. Tickets that it has already issued do not change.',
    ),
  },
  SchemasApi: {
    schemas: of('listSchemas', 'Lists the subjects with their latest versions.'),
    registerSchema: of('registerSchema', 'Adds a version to a subject, unless the subject has this schema already.'),
    checkSchema: of(
      'checkSchema',
      'Says whether {@link #registerSchema} would find the schema compatible, and if not, why.',
    ),
    deleteSubject: of('deleteSubject', 'Deletes a subject or one of its versions.'),
  },
  SecurityApi: {
    acls: of('listAcls', 'Lists the ACLs that match.'),
    checkAcl: of('checkAcl', 'Reports whether a principal may do something, and which ACL decides.'),
    users: of('listUsers', 'Lists the users that have SCRAM credentials, which those of the start do not.'),
    isStartupUser: of(
      'isStartupUser',
      "Reports whether a user cannot be changed, because its password is in the broker's configuration.",
    ),
    deleteUser: of('deleteUser', "Deletes a user's SCRAM credentials. Its ACLs and its open connections remain."),
    quotas: of('listQuotas', 'Lists the client quotas.'),
  },
  SnapshotsApi: {
    snapshot: of('snapshot', 'Saves the topics, records, settings and committed offsets.'),
    snapshots: of('listSnapshots', 'Lists the snapshots that were taken since the broker started.'),
    reset: of('reset', 'Returns to a snapshot or to the state at startup, and deletes or keeps some topics.'),
  },
  TopicsApi: {
    topic: of('describeTopic', 'Describes a topic.'),
    deleteTopic: of('deleteTopic', 'Deletes a topic.'),
    trimTopic: of('trimTopic', 'Deletes the records before an offset or a time.'),
  },
  TransactionsApi: {
    transactions: of('listTransactions', 'Lists the open transactions, oldest first, including hanging ones.'),
  },
};

/** The operations with hand-written methods and no builder, and the optional fields that those cover. */
export const HAND_WRITTEN: Record<string, readonly string[]> = {
  abortTransaction: ['transactionalId', 'topic', 'partition', 'startOffset'],
  addPartitions: ['count', 'total'],
  describeSchema: ['version'],
  listTopics: ['internal'],
  readRecord: ['maxBytes', 'decode', 'formatTimes'],
  stopChaos: ['afterFaults', 'timeoutMs'],
  topicStatistics: ['internal', 'topic'],
  waitForCrash: ['timeoutMs'],
  waitForFault: ['timeoutMs'],
  ...Object.fromEntries(
    `addAcls advance brokerConfigs deleteSnapshot describeChaos describeFault exportSnapshot finishCrash releaseFault
    removeAcls removeFault setBrokerConfigs setCompatibility setGroupConfigs setTopicConfigs`
      .split(/\s+/)
      .map((name) => [name, []]),
  ),
};

interface Builder {
  readonly of: readonly string[];
  /** An operation that takes a list of these builders. */
  readonly itemOf?: string;
  /** The fields that get no setter, besides those that the hand-written part of the class sets. */
  readonly skip?: readonly string[];
  /** Sentences that follow the descriptions of fields. */
  readonly notes?: Record<string, string>;
}

const RESOURCES = ['topic', 'group', 'transactionalId', 'cluster', 'resourceType', 'resourceName'];
const PAGE = {
  limit: 'The maximum is 500.',
  decode: 'A search then also matches their decoded text.',
  columns: 'There can be up to 10, and an export has none.',
  formatTimes: 'An export keeps the numbers.',
  offset: 'It applies to each partition.',
};

/** The builders whose constructors are hand-written, and the operations whose input they collect. */
export const BUILDERS: Record<string, Builder> = {
  AclFilter: { of: ['listAcls'], skip: RESOURCES, notes: { principal: 'Only its ACLs are selected.' } },
  AclQuery: { of: ['checkAcl'], skip: RESOURCES },
  AclRule: { of: [], itemOf: 'addAcls', skip: [...RESOURCES, 'operation', 'operations', 'producer', 'consumer'] },
  ChaosOptions: { of: ['startChaos'] },
  CopyOptions: {
    of: ['copyRecords'],
    skip: ['cursor'],
    notes: { partitioner: 'See {@link ProduceOptions#partitioner}.' },
  },
  DeleteSubjectOptions: { of: ['deleteSubject'] },
  DeliveryCheck: { of: ['verifyDelivery'] },
  EventQuery: { of: ['events'], notes: { after: 'See {@link EventPage#cursor}.' } },
  FaultRule: { of: ['addFault'], notes: { hold: 'See {@link Fault#release()}.' } },
  KdcChange: { of: ['changeKdc'], notes: { running: 'It keeps its port.', clockOffsetMs: 'It may be negative.' } },
  NewSchema: { of: ['registerSchema', 'checkSchema'] },
  NewTopic: { of: ['createTopic'] },
  PageQuery: { of: ['browseRecords', 'exportRecords'], skip: ['encoding'], notes: PAGE },
  ProduceOptions: { of: ['produce'], skip: ['body'] },
  QuotaEntity: { of: ['setQuotas'], skip: ['quotas'] },
  RecordQuery: {
    of: ['records'],
    skip: ['encoding', 'logical'],
    notes: { filter: 'An example is `value.total > 10`.' },
  },
  ResetOptions: { of: ['reset'], notes: { deleteTopics: 'Emptying them is safe for connected consumers.' } },
  Seek: {
    of: ['seekGroup'],
    notes: {
      topic: 'With a topic, only its offsets move, and the group need not exist.',
      partition: 'With a partition, only its offset moves.',
    },
  },
  TailQuery: { of: ['tailRecords'], notes: PAGE },
  Trim: { of: ['trimTopic'], notes: { partition: 'With a partition, only that one is trimmed.' } },
  UserOptions: { of: ['setUser'], skip: ['password'], notes: { iterations: 'The range is 4096 to 16384.' } },
  WaitCondition: { of: ['wait'], skip: ['group', 'topic'], notes: { members: 'Each must have its assignment.' } },
};

/** The results that are not named after their schemas. */
export const RECORDS: Record<string, string> = { Index: 'ServerInfo', Event: 'KafkaEvent' };

/** The operations whose responses are converted by hand, or are no result of a public method. */
export const CONVERTED: readonly string[] = ['records', 'exportSnapshot', 'copyRecords', 'waitForCrash'];

/** The hand-written enums that results use. A value that only one of them has identifies each. */
export const ENUMS: Record<string, string> = {
  ALLOW: 'Acl.Permission',
  IDEMPOTENT_WRITE: 'Acl.Operation',
  PREFIXED: 'Acl.PatternType',
  TRANSACTIONAL_ID: 'Acl.ResourceType',
  gentle: 'ChaosIntensity',
  'lost-response': 'ChaosKind',
  BACKWARD: 'CompatibilityLevel',
  AVRO: 'SchemaType',
  'SCRAM-SHA-256': 'ScramUser.Mechanism',
};

/** The boolean fields whose setters take no argument. */
export const FLAGS =
  /^(decode|disconnect|dryRun|formatTimes|hold|keepPartitions|keepTimestamps|leaders|redirectConsumers|spread)$/;

/** The integer fields that are an `int`. Any other is a `long`, unless it is a time. */
export const INTS =
  `activeController atLeast connections controllers headerCount held id isr iterations keySchema leader leaderless limit
  memberCount members nodeId nodeIds number partition partitionCount partitions port producerEpoch replicas seed skip
  topics unavailable underReplicated unreachable valueSchema version versions`.split(/\s+/);

/** The integer fields that are an `Instant`. A stored record's timestamp is a `long`, as in Kafka's own client. */
export const INSTANTS = { input: /^(since|until|timestamp)$/, result: /(^t|T)ime$/ };
