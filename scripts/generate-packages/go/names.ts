/**
 * Where Go's names and shapes differ from those that the generator takes from the control API.
 *
 * A type is identified by its place: `listAcls` is the result of that operation, `addAcls()` is its input, and
 * `addAcls().acls` is a field of that input.
 */
type Table<Value = string> = Record<string, Value>;

/** The operations whose methods do more than send their arguments. openapi_test.go fails if one lacks a field. */
export const HAND_WRITTEN = `createTopic addPartitions trimTopic records produce copyRecords browseRecords
  exportRecords setCompatibility seekGroup brokerConfigs setBrokerConfigs abortTransaction addAcls removeAcls
  setQuotas addFault startChaos stopChaos
  verifyDelivery advance changeKdc`.split(/\s+/);

/** The methods that `Kafka` leaves out, because they are rare in tests or belong to a handle. */
export const BROKER_ONLY = `BrowseRecords TailRecords ExportRecords RecordAt StartChaos
  ChaosStatus ChaosReport StopChaos WaitForCrash FinishCrash Info AddFault FaultStatus WaitForFault ReleaseFault
  RemoveFault FaultChoices GroupOverviews Snapshots TopicStatistics`.split(/\s+/);

/** By default, a method has the name of its operation, and takes the required inputs and a struct of the others. */
export const SIGNATURES: Table = {
  index: 'Info()',
  killBroker: 'Kill(nodeID int)',
  restartBroker: 'Restart(nodeID int)',
  pauseBroker: 'Pause(nodeID int)',
  isolateBroker: 'Isolate(nodeID int)',
  healBroker: 'Heal(nodeID int)',
  listTopics: 'Topics(options TopicsOptions)',
  describeTopic: 'Topic(name string)',
  tailRecords: 'TailRecords(topic string, options TailOptions)',
  readRecord: 'RecordAt(topic string, options RecordAtOptions)',
  topicStatistics: 'TopicStatistics(options StatisticsOptions)',
  listSchemas: 'Schemas()',
  describeSchema: 'Schema(subject string, options SchemaOptions)',
  registerSchema: 'RegisterSchema(subject string, schema NewSchema)',
  deleteSubject: 'DeleteSubject(subject string, options DeleteSubjectOptions)',
  checkSchema: 'CheckSchema(subject string, schema NewSchema)',
  listGroups: 'Groups()',
  describeGroup: 'Group(id string)',
  wait: 'WaitFor(condition Condition)',
  describeCluster: 'Cluster()',
  listPartitions: 'Partitions()',
  topicConfigs: 'TopicConfigs(topic string) ConfigEntries',
  setTopicConfigs: 'SetTopicConfigs(topic string, changes Settings)',
  groupConfigs: 'GroupConfigs(group string) ConfigEntries',
  setGroupConfigs: 'SetGroupConfigs(group string, changes Settings)',
  listTransactions: 'Transactions()',
  listAcls: 'ACLs(filter ACLFilter) ACLBindings',
  checkAcl: 'CheckACL(q ACLQuery)',
  listUsers: 'Users()',
  setUser: 'SetUser(name string, password string, options UserOptions)',
  listQuotas: 'Quotas()',
  listFaults: 'Faults()',
  describeFault: 'FaultStatus(id string)',
  waitForFault: 'WaitForFault(id string, timeout time.Duration)',
  describeChaos: 'ChaosReport(id string)',
  waitForCrash: 'WaitForCrash(id string, timeout time.Duration)',
  changeLogins: 'ChangeLogins(change LoginChange)',
  listSnapshots: 'Snapshots()',
  reset: 'Reset(options ResetOptions)',
  listClients: 'Clients()',
  events: 'Events(filter EventFilter)',
};

/** The place of each struct. One that a hand-written file declares is not generated. */
export const STRUCTS: Table = {
  LoginChange: 'changeLogins()',
  Info: 'index',
  TopicsOptions: 'listTopics()',
  TopicSummary: 'listTopics',
  TopicDetails: 'describeTopic',
  PartitionDetails: 'describeTopic.partitions',
  StatisticsOptions: 'topicStatistics()',
  TopicStatistics: 'topicStatistics',
  TrimOptions: 'trimTopic()',
  TrimmedPartition: 'trimTopic',
  CopyOptions: 'copyRecords()',
  CopyResult: 'copyRecords',
  FilterFailures: 'copyRecords.failures',
  FailureReason: 'copyRecords.failures.reasons',
  RecordAtOptions: 'readRecord()',
  BrowsedRecord: 'readRecord',
  Content: 'readRecord.key',
  RecordSchema: 'readRecord.key.schema',
  BrowsedHeader: 'readRecord.headers',
  SearchMatch: 'readRecord.match',
  PageProgress: 'exportRecords',
  ExportPage: 'exportRecords',
  RecordPage: 'browseRecords',
  TailOptions: 'tailRecords()',
  RecordTail: 'tailRecords',
  RecordAddress: 'tailRecords.starts',
  SettledRecord: 'tailRecords.settled',
  NewSchema: 'registerSchema()',
  SubjectSummary: 'listSchemas',
  RegisteredSchema: 'registerSchema',
  SchemaReference: 'registerSchema.references',
  SchemaOptions: 'describeSchema()',
  SchemaDetails: 'describeSchema',
  SubjectVersion: 'describeSchema.referencedBy',
  SchemaCheck: 'checkSchema',
  DeleteSubjectOptions: 'deleteSubject()',
  GroupSummary: 'listGroups',
  GroupOverview: 'groupOverviews',
  GroupDetails: 'describeGroup',
  GroupMember: 'describeGroup.members',
  Assignment: 'describeGroup.members.assignment',
  StreamsTasks: 'describeGroup.members.tasks',
  GroupPartition: 'seekGroup',
  SeekOptions: 'seekGroup()',
  Condition: 'wait()',
  ClusterStatus: 'describeCluster',
  BrokerStatus: 'describeCluster.brokers',
  BrokerTraffic: 'describeCluster.brokers.traffic',
  PartitionState: 'listPartitions',
  ConfigEntry: 'topicConfigs',
  OpenTransaction: 'listTransactions',
  TransactionPartition: 'listTransactions.partitions',
  ACLBinding: 'listAcls',
  ACLRule: 'addAcls().acls',
  ACLFilter: 'listAcls()',
  ACLQuery: 'checkAcl()',
  ACLDecision: 'checkAcl',
  SCRAMUser: 'listUsers',
  SCRAMCredential: 'listUsers.credentials',
  UserOptions: 'setUser()',
  QuotaEntity: 'setQuotas()',
  ClientQuota: 'listQuotas',
  FaultRule: 'describeFault.rule',
  FaultStatus: 'describeFault',
  FaultChoices: 'faultChoices',
  FaultAPI: 'faultChoices.apis',
  ChaosStatus: 'chaosStatus',
  ChaosReport: 'describeChaos',
  ChaosFault: 'describeChaos.faults',
  CrashWait: 'waitForCrash',
  CrashMoment: 'waitForCrash.moment',
  RecordIdentity: 'verifyDelivery().id',
  DeliveryReport: 'verifyDelivery',
  Advice: 'advice',
  KDCStatus: 'kdc',
  Snapshot: 'snapshot',
  ExportedSnapshot: 'exportSnapshot',
  ResetOptions: 'reset()',
  ClientList: 'listClients',
  ConnectedClient: 'listClients.clients',
  EventFilter: 'events()',
  EventPage: 'events',
  Event: 'events.events',
};

/** The place of each string type, and the prefix of its constants. */
export const ENUMS: Table<[string, string]> = {
  Operation: ['listAcls.operation', 'Operation'],
  ResourceType: ['listAcls.resourceType', 'Resource'],
  Compatibility: ['describeSchema.compatibility', 'Compatibility'],
  ChaosKind: ['describeChaos.kinds', 'Chaos'],
  ChaosIntensity: ['describeChaos.intensity', 'Intensity'],
  EventKind: ['events().kind', 'Event'],
};

export const EMBEDDED: Table = {
  TopicDetails: 'TopicSummary',
  TopicStatistics: 'TopicSummary',
  ExportPage: 'PageProgress',
  RecordPage: 'PageProgress',
  SettledRecord: 'RecordAddress',
  RegisteredSchema: 'SubjectSummary',
  SchemaDetails: 'RegisteredSchema',
  GroupOverview: 'GroupSummary',
  GroupDetails: 'GroupSummary',
  ClientQuota: 'QuotaEntity',
};

/** The options for which false is the default. Any other optional boolean is a pointer, so that false can be sent. */
export const FLAGS = `cluster consumer decode deleteTopics dryRun formatTimes internal keepPartitions keepTimestamps
  leaders normalize permanent producer redirectConsumers schemas share`.split(/\s+/);

export const FIELD_NAMES: Table = {
  'Info.openapi': 'OpenAPI',
  'Content.base64': 'Bytes',
  'EventFilter.kind': 'Kinds',
};

/** An empty type leaves the field out. */
export const FIELD_TYPES: Table<Table> = {
  LoginChange: { sessionLifetimeMs: '*time.Duration', tokenLifetimeMs: '*time.Duration' },
  TopicStatistics: { records: 'int64', bytes: 'int64' },
  TrimOptions: { to: 'SeekTarget' },
  TrimmedPartition: { deleted: 'int64' },
  CopyOptions: { since: 'time.Time', until: 'time.Time', max: 'int', stepMs: '', cursor: '' },
  CopyResult: { copied: 'int64', scanned: 'int64', remaining: '', cursor: '' },
  FilterFailures: { count: 'int64' },
  FailureReason: { count: 'int64' },
  RecordAtOptions: { maxBytes: 'int' },
  Content: { base64: '[]byte' },
  RecordSchema: { type: 'SchemaType' },
  BrowsedHeader: { value: '*Content' },
  PageProgress: { scanned: 'int64', remaining: 'int64', failures: 'FilterFailures', lines: '', count: '' },
  RecordPage: { records: '[]BrowsedRecord' },
  TailOptions: { limit: 'int', open: '[]RecordAddress' },
  RecordTail: { records: '[]BrowsedRecord', skipped: 'int64', failures: 'FilterFailures' },
  NewSchema: { type: 'SchemaType', schema: 'string', references: '[]SchemaReference' },
  SubjectSummary: { type: 'SchemaType' },
  SchemaOptions: { version: 'int' },
  DeleteSubjectOptions: { version: 'int' },
  SeekOptions: { to: 'SeekTarget' },
  Condition: { lag: '*int', atLeast: 'int' },
  ClusterStatus: { emulatedRelease: '*string' },
  ConfigEntry: { value: '*string', defaultValue: '*string', inheritedValue: '*string' },
  BrokerStatus: { port: 'int' },
  BrokerTraffic: { recordsIn: 'int64' },
  OpenTransaction: { producerId: 'int64' },
  ACLBinding: { permission: 'Permission', patternType: 'PatternType' },
  ACLRule: { permission: 'Permission', patternType: 'PatternType' },
  ACLQuery: { operation: 'Operation' },
  SCRAMCredential: { mechanism: 'SCRAMMechanism' },
  UserOptions: { mechanism: 'SCRAMMechanism', iterations: 'int', password: '' },
  QuotaEntity: { quotas: '' },
  ClientQuota: { quotas: 'Quotas' },
  ExportedSnapshot: { content: 'json.RawMessage' },
  EventFilter: { kind: '[]EventKind', since: 'time.Time', limit: 'int' },
  Event: { kind: 'EventKind', details: 'map[string]any' },
};
