/** The bodies of the responses, for the OpenAPI description. Nothing is validated against them at run time. */
import * as v from 'valibot';
import type { OperationName } from '../../public/operations.ts';
import { browseResponseSchemas } from '../browse/response-schemas.ts';
import { registrySchemas } from '../schemas/response-schemas.ts';
import { administrationSchemas } from './administration-schemas.ts';
import { chaosSchemas } from './chaos-schemas.ts';

/** Returns the schemas that have names in the description, and the response schema of each operation. */
export function responseSchemas(faultRule: v.GenericSchema) {
  const text = v.string();
  const whole = v.pipe(v.number(), v.integer());
  const about = <Schema extends v.GenericSchema>(schema: Schema, description: string) =>
    v.pipe(schema, v.description(description));
  const time = about(whole, 'Milliseconds since the epoch.');
  const position = { topic: text, partition: whole, offset: whole, timestamp: time };
  const data = v.optional(about(v.unknown(), 'Text as a string, a JSON document as itself, or null.'));
  const base64 = v.optional(about(text, 'The bytes in base64, in place of the plain field, if they are not UTF-8.'));
  const content = { key: data, keyBase64: base64, value: data, valueBase64: base64 };
  const header = v.object({ name: text, value: data, valueBase64: base64 });
  const headers = about(
    v.union([v.record(text, v.nullable(text)), v.array(header)]),
    'An object, or a list if an object would lose a repeated name, the order or binary data.',
  );
  const bytes = about(v.nullable(text), 'The bytes in base64, or null.');
  const newContent = { key: data, keyBase64: v.optional(bytes), value: data, valueBase64: v.optional(bytes) };
  const newHeader = v.object({ name: text, value: data, valueBase64: v.optional(bytes) });
  const registry = registrySchemas();
  const reason = v.optional(about(text, 'With decode, the reason why the data could not be decoded.'));
  const schema = v.optional(registry.RecordSchema);
  const decoding = { keySchema: schema, valueSchema: schema, keyError: reason, valueError: reason };
  const decoded = v.optional(about(v.unknown(), 'With decode, the decoded form. Its numbers have their exact digits.'));
  const decodedJson = v.optional(about(text, 'With decode, the decoded form as JSON text.'));
  const topic = { name: text, internal: v.boolean(), partitionCount: whole, replicas: whole };
  const group = {
    id: text,
    type: about(text, 'The group protocol, such as "classic" or "consumer".'),
    protocolType: text,
    state: text,
  };
  const GroupPartition = v.object({
    topic: text,
    partition: whole,
    committedOffset: v.nullable(whole),
    endOffset: v.nullable(whole),
    lag: v.nullable(whole),
    memberId: v.nullable(text),
  });
  const Event = v.object({
    id: text,
    time,
    count: whole,
    firstTime: time,
    kind: text,
    message: about(text, 'One sentence that says what happened and why.'),
    nodeId: whole,
    topic: v.optional(text),
    group: v.optional(text),
    transactionalId: v.optional(text),
    clientId: v.optional(text),
    error: v.optional(about(text, 'The Kafka error that the client received.')),
    setting: v.optional(about(text, 'The setting that caused the event.')),
    details: v.record(text, v.unknown()),
  });
  const named = {
    Error: v.object({
      code: about(text, 'A stable code, such as OTTLA_NOT_FOUND.'),
      message: about(text, 'The cause and the way out. The wording may change.'),
      kafkaError: about(v.nullable(text), 'The Kafka error that caused the failure, such as MESSAGE_TOO_LARGE.'),
    }),
    Index: v.object({
      name: text,
      version: text,
      clusterId: text,
      nodeId: whole,
      incarnation: text,
      principal: text,
      securityProtocol: text,
      saslMechanisms: v.array(text),
      openapi: text,
    }),
    RecordPosition: v.object(position),
    Record: v.object({
      ...position,
      ...content,
      headers,
      transaction: v.optional(about(v.picklist(['aborted', 'open']), 'Only with read_uncommitted.')),
      ...decoding,
      decodedKey: decoded,
      decodedValue: decoded,
    }),
    Base64Record: about(
      v.object({
        ...position,
        timestamp: about(whole, 'Milliseconds since the epoch, as an exact 64-bit integer.'),
        keyBase64: bytes,
        valueBase64: bytes,
        headers: v.array(v.object({ name: text, valueBase64: bytes })),
        transaction: about(v.nullable(v.picklist(['aborted', 'open'])), 'Always null with read_committed.'),
        ...decoding,
        decodedKeyJson: decodedJson,
        decodedValueJson: decodedJson,
      }),
      'A record as encoding=base64 returns it. Every field is always present, except for those that decode adds.',
    ),
    NewRecord: about(
      v.object({
        ...newContent,
        headers: v.optional(
          v.union([v.record(text, v.unknown()), v.array(v.union([newHeader, v.array(v.unknown())]))]),
        ),
        partition: v.optional(about(whole, "Defaults to the Java client's choice for the key.")),
        timestamp: v.optional(time),
      }),
      'Either value or valueBase64 is required. A Record or Base64Record is accepted too, and its position is then ignored. ' +
        'With a schema, key or value is the JSON value to encode.',
    ),
    TopicSummary: v.object(topic),
    TopicDetails: v.object({
      ...topic,
      id: text,
      partitions: v.array(
        v.object({
          partition: whole,
          leader: v.nullable(whole),
          replicas: v.array(whole),
          isr: v.array(whole),
          startOffset: v.nullable(whole),
          endOffset: v.nullable(whole),
        }),
      ),
      configs: v.record(text, text),
    }),
    ...registry,
    ...administrationSchemas(),
    ...chaosSchemas(faultRule),
    GroupSummary: v.object(group),
    GroupOverview: v.object({
      ...group,
      memberCount: about(v.nullable(whole), 'Null if the group could not be described.'),
      topics: v.array(text),
      lag: about(v.nullable(whole), 'The sum of the known lags, or null if there are none.'),
    }),
    GroupPartition,
    GroupDetails: v.object({
      ...group,
      members: v.array(
        v.object({
          memberId: text,
          instanceId: v.nullable(text),
          clientId: text,
          host: text,
          assignment: v.array(v.object({ topic: text, partitions: v.array(whole) })),
          tasks: v.optional(
            about(
              v.object({ active: v.array(text), standby: v.array(text) }),
              'The task IDs of a member of a streams group.',
            ),
          ),
        }),
      ),
      partitions: v.array(GroupPartition),
      lag: about(whole, 'The sum of the known lags.'),
    }),
    KdcStatus: v.object({
      realm: text,
      kdcAddress: text,
      running: v.boolean(),
      ticketLifetimeMs: whole,
      renewLifetimeMs: whole,
      clockOffsetMs: whole,
    }),
    ClusterStatus: v.object({
      brokers: v.array(
        v.object({
          nodeId: whole,
          host: v.nullable(text),
          port: v.nullable(whole),
          rack: v.nullable(text),
          state: v.picklist(['running', 'unreachable', 'down']),
          localState: about(
            v.nullable(v.picklist(['running', 'down', 'paused', 'isolated'])),
            'Null unless the broker belongs to a local cluster.',
          ),
          traffic: about(
            v.nullable(v.object({ recordsIn: whole, bytesIn: whole, bytesOut: whole })),
            'The traffic of clients since the broker started.',
          ),
        }),
      ),
      controllers: about(v.array(whole), 'The voters of the metadata quorum.'),
      activeController: v.nullable(whole),
      ephemeral: v.boolean(),
      resetEnabled: v.boolean(),
      kdcEnabled: v.boolean(),
      mayAlter: about(v.boolean(), 'Whether the caller has the Alter permission on the cluster.'),
      emulatedRelease: about(v.nullable(text), 'The release of Apache Kafka that the brokers emulate, such as 3.9.'),
    }),
    PartitionState: v.object({
      topic: text,
      partition: whole,
      internal: v.boolean(),
      leader: v.nullable(whole),
      replicas: v.array(whole),
      isr: v.array(whole),
    }),
    ConfigEntry: v.object({
      name: text,
      value: about(v.nullable(text), 'Null if the setting has no value or is sensitive.'),
      source: v.picklist(['topic', 'group', 'broker', 'cluster', 'startup', 'default']),
      defaultValue: about(v.nullable(text), "Kafka's built-in default."),
      inheritedValue: about(
        v.nullable(text),
        'The value that would apply if the setting were removed from its source.',
      ),
      type: v.nullable(text),
      validValues: v.nullable(text),
      readOnly: v.boolean(),
      perBroker: about(v.boolean(), 'Whether the setting can be changed only for one broker at a time.'),
      sensitive: v.boolean(),
      ignored: about(v.boolean(), 'Whether Ottla accepts the setting without acting on it.'),
      documentation: v.nullable(text),
    }),
    FaultRule: faultRule,
    FaultStatus: v.object({
      id: text,
      rule: faultRule,
      state: v.picklist(['active', 'exhausted', 'removed']),
      hits: whole,
      held: whole,
      nodeIds: v.array(whole),
      nearestMiss: v.nullable(text),
    }),
    Snapshot: v.object({ id: text, topics: whole, records: whole, bytes: whole }),
    ClientList: v.object({
      clients: v.array(
        v.object({
          clientId: text,
          softwareName: about(v.nullable(text), 'The client library, or null if the client does not report it.'),
          softwareVersion: v.nullable(text),
          principal: text,
          address: text,
          listener: text,
          nodeIds: v.array(whole),
          connections: whole,
          connectedTime: time,
          lastActiveTime: time,
        }),
      ),
      truncated: about(v.boolean(), 'Whether only the 1,000 most recently active clients are listed.'),
      unreachable: about(v.array(whole), 'The brokers whose connections are missing from the list.'),
    }),
    Event,
    EventPage: v.object({
      events: v.array(Event),
      cursor: about(text, 'Pass this as "after" to read the events that follow.'),
      dropped: about(v.boolean(), 'Whether events after the cursor were dropped before they were read.'),
      unreachable: about(v.array(whole), 'The brokers whose events are missing from this page.'),
    }),
  };
  const outputs: { readonly [Name in OperationName]?: v.GenericSchema } = {
    listTopics: v.array(named.TopicSummary),
    createTopic: named.TopicDetails,
    describeTopic: named.TopicDetails,
    records: v.union([v.array(named.Record), v.array(named.Base64Record)]),
    produce: v.array(named.RecordPosition),
    ...browseResponseSchemas(registry.RecordSchema),
    listSchemas: v.array(named.SubjectSummary),
    describeSchema: named.SchemaDetails,
    registerSchema: named.RegisteredSchema,
    checkSchema: named.SchemaCheck,
    listGroups: v.array(named.GroupSummary),
    groupOverviews: v.array(named.GroupOverview),
    describeGroup: named.GroupDetails,
    seekGroup: v.array(GroupPartition),
    describeCluster: named.ClusterStatus,
    listPartitions: v.array(named.PartitionState),
    topicConfigs: v.array(named.ConfigEntry),
    brokerConfigs: v.array(named.ConfigEntry),
    groupConfigs: v.array(named.ConfigEntry),
    addPartitions: named.TopicDetails,
    trimTopic: v.array(named.TrimmedPartition),
    listTransactions: v.array(named.OpenTransaction),
    listAcls: v.array(named.Acl),
    addAcls: v.array(named.Acl),
    removeAcls: v.array(named.Acl),
    checkAcl: named.AclDecision,
    listUsers: v.array(named.ScramUser),
    listQuotas: v.array(named.ClientQuota),
    faultChoices: v.object({ apis: v.array(v.object({ name: text, matchers: v.array(text) })), errors: v.array(text) }),
    listFaults: v.array(named.FaultStatus),
    addFault: named.FaultStatus,
    describeFault: named.FaultStatus,
    waitForFault: named.FaultStatus,
    startChaos: named.ChaosReport,
    chaosStatus: named.ChaosStatus,
    describeChaos: named.ChaosReport,
    stopChaos: named.ChaosReport,
    waitForCrash: named.CrashWait,
    verifyDelivery: named.DeliveryReport,
    advice: v.array(named.Advice),
    kdc: named.KdcStatus,
    changeKdc: named.KdcStatus,
    snapshot: named.Snapshot,
    listSnapshots: v.array(named.Snapshot),
    exportSnapshot: v.object({ format: text, version: whole, content: v.unknown() }),
    listClients: named.ClientList,
    events: named.EventPage,
  };
  return { named, outputs };
}
