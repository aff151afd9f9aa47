/** Where the Python package differs from the OpenAPI description. A new operation, type or field needs no entry. */

/** These have logic of their own, or belong to a handle. tests/test_openapi.py finds a field that they lack. */
export const HAND_WRITTEN_OPERATIONS = [
  'records',
  'produce',
  'copyRecords',
  'trimTopic',
  'seekGroup',
  'setUser',
  'deleteUser',
  'addFault',
  'describeFault',
  'removeFault',
  'waitForFault',
  'releaseFault',
  'startChaos',
  'describeChaos',
  'stopChaos',
  'waitForCrash',
  'finishCrash',
  'verifyDelivery',
  'advance',
  'exportSnapshot',
  'deleteSnapshot',
  'reset',
  'listClients',
  'events',
];
export const HAND_WRITTEN_TYPES = ['ExportedSnapshot', 'KerberosFiles', 'KerberosUser'];

export const METHOD_NAMES: Record<string, string> = {
  startChaos: 'chaos',
  index: 'info',
  describeCluster: 'cluster',
  listPartitions: 'partitions',
  killBroker: 'kill',
  restartBroker: 'restart',
  pauseBroker: 'pause',
  isolateBroker: 'isolate',
  healBroker: 'heal',
  listClients: 'clients',
  addFault: 'fault',
  listFaults: 'faults',
  listGroups: 'groups',
  describeGroup: 'group',
  seekGroup: 'seek',
  wait: 'wait_for',
  listSchemas: 'schemas',
  describeSchema: 'schema',
  listAcls: 'acls',
  listUsers: 'users',
  listQuotas: 'quotas',
  listSnapshots: 'snapshots',
  listTopics: 'topics',
  describeTopic: 'topic',
  listTransactions: 'transactions',
};

export interface Parameter {
  readonly name: string;
  readonly type: string;
  /** The expression that is sent. */
  readonly value: string;
  readonly doc: string;
  /** The default, if it is not None. */
  readonly fallback?: string;
}

/** Each pattern is matched against `operation.field`. */
export const PARAMETERS: readonly (readonly [RegExp, Partial<Parameter>])[] = [
  [/^(describe|delete)Topic.topic$/, { name: 'name', value: 'name' }],
  [/^(kill|restart|pause|isolate|heal)Broker.broker$/, { name: 'node_id', type: 'int', value: 'node_id', doc: '' }],
  [/^(b|setB)rokerConfigs.broker$/, { type: 'int | Literal["all"]', doc: '' }],
  [/^(add|remove)Acls.acls$/, { name: 'rules', type: 'AclRules', value: 'encode_acls(rules)' }],
  [/^checkAcl.operation$/, { type: 'models.AclOperation' }],
  [/^(register|check)Schema.schema$/, { type: 'SchemaSource', value: 'encode_source(schema)' }],
  [
    /^(register|check)Schema.references$/,
    { type: 'Iterable[NewReference | models.SchemaReference]', value: 'encode_references(references)' },
  ],
  [/^changeKdc.clockOffsetMs$/, { value: 'duration_ms("clock_offset", clock_offset, signed=True)' }],
  [
    /^tailRecords.open$/,
    {
      type: 'Iterable[models.BrowsedRecord | models.RecordAddress]',
      value: '[{"partition": each.partition, "offset": each.offset} for each in open]',
      fallback: '()',
    },
  ],
];

/** Each name belongs to the shortest enum that has all of its values. */
export const ALIASES: Record<string, readonly string[]> = {
  AclOperation: ['READ', 'ALL'],
  AclPermission: ['DENY'],
  ChaosIntensity: ['harsh'],
  ChaosKind: ['crash'],
  CompatibilityLevel: ['BACKWARD'],
  Compression: ['gzip'],
  Partitioner: ['java', 'librdkafka'],
  PatternType: ['PREFIXED'],
  ResourceType: ['TOPIC', 'USER'],
  SchemaType: ['AVRO'],
  ScramMechanism: ['SCRAM-SHA-256'],
};

const DATA = `    @property
    def data(self) -> bytes:
        return b64decode(self.base64)`;

export const MEMBERS: Record<string, string> = {
  Content: DATA,
  ContentBytes: DATA,
  AclDecision: `    def __bool__(self) -> bool:
        """Without this, \`assert broker.check_acl(...)\` would also pass for a denial."""
        return self.allowed`,
};

/** These docstrings say more than the operation's summary. A line break starts a paragraph. */
export const METHOD_DOCS: Record<string, string> = {
  browse_records: 'Returns a page of previews, by default newest first. Pass its `cursor` to get the next page.',
  export_records: 'Like `browse_records`, but returns whole records as JSON Lines.',
  tail_records: "Returns the newest records after a page's `position`, and the outcome of the transactions of `open`.",
  cluster: 'Describes the brokers and the controllers.',
  partitions: 'Returns the leader and the ISR of every partition.',
  kill: 'Ends a broker of a cluster as `kill -9` would. It stays down until `restart`.',
  restart: 'Starts a broker of a cluster again, with its data. A running broker is stopped first.',
  pause: 'Freezes a broker of a cluster until `heal`.',
  isolate: 'Cuts a broker of a cluster off from the other brokers and from clients, until `heal`.',
  heal: 'Ends a pause or an isolation.',
  topic_configs: 'Returns all settings of a topic, including the inherited ones.',
  broker_configs: 'Returns all settings of a broker, or for "all" only the dynamic settings that all brokers share.',
  set_broker_configs: 'Changes dynamic settings of one broker or of all brokers. None removes a setting.',
  group_configs: 'Returns all settings of a group, which need not exist yet.',
  advice: 'Lists what is risky in how the clients behave, with the setting to change.',
  fault_choices: 'Returns the API and error names that a fault accepts.',
  verify_faults: 'Raises if a fault was never hit, and names the request that came closest to matching it.',
  group_overviews: 'Lists the groups with their member counts, topics and lag.',
  group: 'Describes a group, with its members and its lag.',
  expire_member: 'Removes a member from its group, as if its session had timed out.',
  kdc: 'Returns the state and the settings of the test KDC.',
  change_kdc:
    'Changes the test KDC until the next reset. Tickets that it has already issued do not change.\nIt restarts on the same port. A negative `clock_offset` puts its clock behind.',
  wait_for:
    'Waits until a group is stable or has at most this lag, or until a topic exists or has leaders.\nWith `filter` or `at_least`, the topic must have a committed record that matches, or that many. After a timeout, the error says what was seen instead.',
  schemas: 'Lists the subjects with their latest versions.',
  schema: 'Describes a version of a subject, by default the latest.',
  register_schema: 'Adds a version to a subject, unless the subject has this schema already.',
  check_schema: 'Says whether `register_schema` would find the schema compatible, and if not, why.',
  delete_subject:
    'Hides a subject or one version. `permanent` also removes the schemas, so that their ids no longer resolve.',
  acls: 'Lists all ACLs, those of a principal, or those that apply to one resource, also by prefix or wildcard.',
  add_acls: 'Adds the ACLs that one rule or several stand for, and returns them when the running brokers enforce them.',
  remove_acls:
    'Removes exactly the ACLs that the rules stand for, which may come from `acls`. Returns those that existed.',
  check_acl:
    'Reports whether a principal may do something with one resource, and which ACL decides.\nThe result is true if the operation is allowed.',
  is_startup_user: "Reports whether a user cannot be changed, because its password is in the broker's configuration.",
  users: 'Lists the users that have SCRAM credentials, which those of the start do not.',
  set_quotas:
    'Changes the quotas of a user, a client ID, both, or an IP address. None removes a quota.\nThe name `<default>` stands for all that have no quota of their own.',
  snapshot: 'Saves the topics, records, configs and committed offsets.',
  create_topic: 'Creates a topic, and returns when every partition has a leader.',
  add_partitions: 'Adds `count` partitions, or as many as make `total`. A key may afterwards go to another partition.',
  transactions: 'Lists the open transactions, oldest first, including hanging ones.',
  abort_transaction:
    'Aborts the transaction of an ID, and fences its producer.\nTo abort a hanging transaction in one partition, give its `topic`, `partition` and `start_offset` instead.',
};

/** These docstrings say more than the description of the type or the field. */
export const TYPE_DOCS: Record<string, string> = {
  DeliveryReport: 'The numbers of records in a check that found no violation.',
  Event: 'Something that happened in a broker. Assert on `kind`, `setting` and `details`, because messages may change.',
  Acl: 'One ACL, as Kafka stores it. `add_acls` and `remove_acls` accept it as a rule.',
  Snapshot: "Identifies a state that `snapshot` saved in the broker's memory.",
};
