import type { Chaos, ChaosOptions, ChaosStatus } from './chaos.ts';
import { startChaos } from './chaos-handle.ts';
import type { ConnectedClient } from './clients.ts';
import type { ClusterStatus } from './cluster.ts';
import type { ConfigChanges, ConfigEntry, GroupConfigEntry } from './configs.ts';
import { withCopiedRecords } from './copied-record.ts';
import type { CopyOptions, CopyResult } from './copy.ts';
import type { Advice, DeliveryCheck, DeliveryReport } from './delivery.ts';
import { TestkitError } from './errors.ts';
import type { EventOptions, KafkaEvent } from './events.ts';
import type { Fault, FaultRule, FaultStatus } from './faults.ts';
import type { GroupDetails, GroupPartition, GroupSummary, SeekOptions, WaitCondition } from './groups.ts';
import type { KdcChange, KdcStatus } from './kerberos.ts';
import type { Backend } from './operations.ts';
import { optional } from './optional.ts';
import { KafkaRecord, type NewRecord, type RecordPosition, type RecordsOptions } from './records.ts';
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
import { rememberOrigin } from './snapshot-origins.ts';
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

interface Cancellable {
  /** Ends the call, which then rejects with OTTLA_NOT_RUNNING. */
  readonly signal?: AbortSignal;
}

/** A call over HTTP has a time limit, so a long copy takes several. */
const COPY_STEP_MS = 10_000;

/**
 * The methods that `Broker`, `Cluster` and the result of `connect()` have in common. Each method rejects with a
 * {@link TestkitError}.
 */
export abstract class Testkit {
  readonly #call: Backend;

  protected constructor(backend: Backend) {
    this.#call = backend;
  }

  /**
   * Writes records, which may come from `records()`. Resolves with their positions when all in-sync replicas have them.
   * With a schema in the options, nothing is written unless every record fits it.
   */
  async produce(topic: string, records: readonly NewRecord[], options?: ProduceOptions): Promise<RecordPosition[]> {
    const schemas = optional(options);
    return this.#call('produce', { ...schemas, topic, records: withCopiedRecords(records, schemas) });
  }

  /** Reads a topic's committed records from the start, without joining a group. */
  async records(topic: string, options?: RecordsOptions & Cancellable): Promise<KafkaRecord[]> {
    const { signal, ...query } = optional(options);
    const records = await this.#call('records', { ...query, topic }, checkedSignal(signal));
    return records.map((record) => new KafkaRecord(record));
  }

  /** Copies records to another topic with their keys and headers, as to retry dead letters. */
  async copyRecords(topic: string, options: CopyOptions & Cancellable): Promise<CopyResult> {
    const { signal, ...range } = withMilliseconds(withMilliseconds(optional(options), 'since'), 'until');
    const input = { ...range, topic, stepMs: COPY_STEP_MS };
    let step = await this.#call('copyRecords', input, checkedSignal(signal));
    while (step.cursor !== null) step = await this.#call('copyRecords', { ...input, cursor: step.cursor }, signal);
    // An older broker sends no notes.
    const { copied, scanned, failures, notes = [] } = step;
    return { copied, scanned, failures, ...(notes.length > 0 && { notes }) };
  }

  /** Waits until a group or a topic meets a condition. After a timeout, the error says what was seen instead. */
  async waitFor(condition: WaitCondition): Promise<void> {
    await this.#call('wait', condition);
  }

  async topics(options?: { readonly internal?: boolean }): Promise<TopicSummary[]> {
    return this.#call('listTopics', optional(options));
  }

  async topic(name: string): Promise<TopicDetails> {
    return this.#call('describeTopic', { topic: name });
  }

  /** Creates a topic, and resolves when every partition has a leader. */
  async createTopic(name: string, options?: TopicOptions): Promise<TopicDetails> {
    return this.#call('createTopic', { ...optional(options), name });
  }

  async deleteTopic(name: string): Promise<void> {
    await this.#call('deleteTopic', { topic: name });
  }

  /** Adds partitions, and resolves when each has a leader. A key may afterwards go to another partition. */
  async addPartitions(topic: string, partitions: NewPartitions): Promise<TopicDetails> {
    return this.#call('addPartitions', { ...optional(partitions, '{ count: 2 }'), topic });
  }

  /** Deletes the records before an offset or a time. */
  async trimTopic(topic: string, options: TrimOptions): Promise<TrimmedPartition[]> {
    const { to } = optional(options, '{ to: { offset: 42 } }');
    return this.#call('trimTopic', { ...options, to: withMilliseconds(to, 'timestamp'), topic });
  }

  /** Deletes all records of a topic. Its offsets keep increasing, so consumers can stay connected. */
  async emptyTopic(topic: string): Promise<TrimmedPartition[]> {
    return this.#call('trimTopic', { to: 'latest', topic });
  }

  /** Returns all settings of a topic, including the inherited ones. */
  async topicConfigs(topic: string): Promise<ConfigEntry[]> {
    return this.#call('topicConfigs', { topic });
  }

  /** Changes settings of a topic, and resolves when the running brokers have them. `null` removes a setting. */
  async setTopicConfigs(topic: string, configs: ConfigChanges): Promise<void> {
    await this.#call('setTopicConfigs', { topic, configs });
  }

  /** Returns all settings of a broker, or for `'all'` only the dynamic settings that all brokers share. */
  async brokerConfigs(broker: number | 'all'): Promise<ConfigEntry[]> {
    return this.#call('brokerConfigs', { broker });
  }

  /** Changes dynamic settings of one broker or of all brokers. `null` removes a setting. */
  async setBrokerConfigs(broker: number | 'all', configs: ConfigChanges): Promise<void> {
    await this.#call('setBrokerConfigs', { broker, configs });
  }

  /** Returns all settings of a group, which need not exist yet. */
  async groupConfigs(group: string): Promise<GroupConfigEntry[]> {
    return this.#call('groupConfigs', { group });
  }

  /** Changes settings of a group, which need not exist yet. `null` removes a setting. */
  async setGroupConfigs(group: string, configs: ConfigChanges): Promise<void> {
    await this.#call('setGroupConfigs', { group, configs });
  }

  async acls(filter?: AclFilter): Promise<Acl[]> {
    return this.#call('listAcls', optional(filter, "{ principal: 'bob' }"));
  }

  /** Adds the ACLs that the rules stand for, and resolves with them when the running brokers enforce them. */
  async addAcls(rules: AclRule | readonly AclRule[]): Promise<Acl[]> {
    return this.#call('addAcls', { acls: [rules].flat() });
  }

  /** Removes exactly the ACLs that the rules stand for, which may come from `acls()`. Resolves with those that existed. */
  async removeAcls(rules: AclRule | readonly AclRule[]): Promise<Acl[]> {
    return this.#call('removeAcls', { acls: [rules].flat() });
  }

  /** Reports whether a principal may do something, and which ACL decides. */
  async checkAcl(query: AclQuery): Promise<AclDecision> {
    return this.#call('checkAcl', query);
  }

  /** Lists the users that have SCRAM credentials. */
  async users(): Promise<ScramUser[]> {
    return this.#call('listUsers', {});
  }

  /** Adds a SCRAM user, or changes the password of one. */
  async setUser(user: string, options: UserOptions): Promise<void> {
    await this.#call('setUser', { ...optional(options, "{ password: 'secret' }"), user });
  }

  /** Deletes a user's SCRAM credentials. Its ACLs and its open connections remain. */
  async deleteUser(user: string): Promise<void> {
    await this.#call('deleteUser', { user });
  }

  async quotas(): Promise<ClientQuota[]> {
    return this.#call('listQuotas', {});
  }

  /** Changes client quotas, such as `{ producer_byte_rate: 1024 }`. `null` removes a quota. */
  async setQuotas(entity: QuotaEntity, quotas: QuotaChanges): Promise<void> {
    await this.#call('setQuotas', { ...optional(entity, "{ user: 'bob' }"), quotas });
  }

  /** Describes the brokers and the controllers. */
  async describeCluster(): Promise<ClusterStatus> {
    return this.#call('describeCluster', {});
  }

  /** Lists the open transactions, oldest first, including hanging ones. */
  async transactions(): Promise<OpenTransaction[]> {
    return this.#call('listTransactions', {});
  }

  async abortTransaction(target: TransactionTarget): Promise<void> {
    await this.#call('abortTransaction', optional(target, "{ transactionalId: 'billing-1' }"));
  }

  /** Lists the subjects of the schema registry, each with its latest version. */
  async schemas(): Promise<SubjectSummary[]> {
    return this.#call('listSchemas', {});
  }

  /** Describes a version of a subject, by default the latest. */
  async schema(subject: string, options?: { readonly version?: number }): Promise<SchemaDetails> {
    return this.#call('describeSchema', { ...optional(options), subject });
  }

  /** Registers a schema as the next version of a subject. If the subject already has it, returns that version. */
  async registerSchema(subject: string, schema: NewSchema): Promise<RegisteredSchema> {
    return this.#call('registerSchema', { ...newSchema(schema), subject });
  }

  /** Reports whether a schema is compatible with a subject's versions, without registering it. */
  async checkSchema(subject: string, schema: NewSchema): Promise<SchemaCheck> {
    return this.#call('checkSchema', { ...newSchema(schema), subject });
  }

  /** Deletes a subject or one of its versions. Their ids still resolve, unless the deletion is permanent. */
  async deleteSubject(subject: string, options?: DeleteSubjectOptions): Promise<void> {
    await this.#call('deleteSubject', { ...optional(options), subject });
  }

  /** Sets the compatibility level of a subject, which need not exist yet. `null` returns to the global level. */
  async setCompatibility(subject: string, level: CompatibilityLevel | null): Promise<void> {
    await this.#call('setCompatibility', { subject, level });
  }

  async groups(): Promise<GroupSummary[]> {
    return this.#call('listGroups', {});
  }

  /** Describes a group, with its members and its lag. */
  async group(id: string): Promise<GroupDetails> {
    return this.#call('describeGroup', { group: id });
  }

  /** Changes the committed offsets of a group that has no members. */
  async seek(group: string, options: SeekOptions): Promise<GroupPartition[]> {
    const { to } = optional(options);
    return this.#call('seekGroup', { ...options, to: withMilliseconds(to, 'timestamp'), group });
  }

  async deleteGroup(id: string): Promise<void> {
    await this.#call('deleteGroup', { group: id });
  }

  /** Installs a fault, which affects the matching requests of Kafka clients. */
  async fault(rule: FaultRule): Promise<Fault> {
    const { id } = await this.#call('addFault', rule);
    return {
      id,
      hit: async (options) => void (await this.#call('waitForFault', { ...optional(options), id })),
      hits: async () => (await this.#call('describeFault', { id })).hits,
      release: async () => void (await this.#call('releaseFault', { id })),
      remove: async () => void (await this.#call('removeFault', { id })),
    };
  }

  async faults(): Promise<FaultStatus[]> {
    return this.#call('listFaults', {});
  }

  /** Rejects if an installed fault was never hit, and names the request that came closest to matching it. */
  async verifyFaults(): Promise<void> {
    await this.#call('verifyFaults', {});
  }

  /** Starts a seeded schedule of the faults that a healthy production cluster also has. */
  async chaos(options?: ChaosOptions): Promise<Chaos> {
    return startChaos(this.#call, { ...optional(options, '{ seed: 7 }') });
  }

  async chaosStatus(): Promise<ChaosStatus> {
    return this.#call('chaosStatus', {});
  }

  /** Compares an application's output with its input. Rejects with OTTLA_DELIVERY_VIOLATED if it breaks the guarantee. */
  async verifyDelivery(check: DeliveryCheck): Promise<DeliveryReport> {
    return this.#call('verifyDelivery', check);
  }

  /** Lists what is risky in how the clients behave, with the setting to change. */
  async advice(): Promise<Advice[]> {
    return this.#call('advice', {});
  }

  /**
   * Ages the existing data by a duration, such as `'8d'` or a number of milliseconds. Resolves when the retention,
   * compaction and expiry that became due are done. The broker must be ephemeral.
   */
  async advance(duration: string | number): Promise<void> {
    await this.#call('advance', { duration });
  }

  /** Removes a member from its group, as if its session had timed out. */
  async expireMember(group: string, memberId: string): Promise<void> {
    await this.#call('expireMember', { group, memberId });
  }

  /** Describes the test KDC. Rejects with `OTTLA_NOT_ENABLED` unless the broker was started with `kerberos`. */
  async kdc(): Promise<KdcStatus> {
    return this.#call('kdc', {});
  }

  /** Stops or starts the test KDC, or changes its clock or the lifetimes of new tickets. `reset` undoes all changes. */
  async changeKdc(change: KdcChange): Promise<KdcStatus> {
    return this.#call('changeKdc', change);
  }

  /** Saves the topics, records, configs and committed offsets, for `reset` and for `Broker.start({ from })`. */
  async snapshot(): Promise<Snapshot> {
    const snapshot = await this.#call('snapshot', {});
    rememberOrigin(snapshot, () => this.exportSnapshot(snapshot));
    return snapshot;
  }

  async snapshots(): Promise<Snapshot[]> {
    const snapshots = await this.#call('listSnapshots', {});
    for (const snapshot of snapshots) rememberOrigin(snapshot, () => this.exportSnapshot(snapshot));
    return snapshots;
  }

  /** Returns a snapshot as plain JSON, which can be saved or handed to another process for `Broker.start({ from })`. */
  async exportSnapshot(snapshot: Snapshot | string): Promise<ExportedSnapshot> {
    return this.#call('exportSnapshot', { id: idOf(snapshot) });
  }

  /** Frees the memory of a snapshot. */
  async deleteSnapshot(snapshot: Snapshot | string): Promise<void> {
    await this.#call('deleteSnapshot', { id: idOf(snapshot) });
  }

  /** Returns to a snapshot, or to the state at startup. Clients stay connected, and offsets keep increasing. */
  reset(options?: ResetOptions): Promise<void>;
  reset(snapshot: Snapshot | string | undefined, options?: ResetOptions): Promise<void>;
  async reset(first?: Snapshot | string | ResetOptions, second?: ResetOptions): Promise<void> {
    const [snapshot, options] =
      second === undefined && isResetOptions(first)
        ? [undefined, first]
        : [first as Snapshot | string | undefined, second];
    await this.#call('reset', {
      ...optional(options),
      ...(snapshot === undefined ? {} : { snapshot: idOf(snapshot) }),
    });
  }

  /** Returns the Kafka clients that are connected to any broker. Of more than 1,000, it returns the most recently active. */
  async clients(): Promise<ConnectedClient[]> {
    return [...(await this.#call('listClients', {})).clients];
  }

  /** Returns the recent events that match the options, oldest first. Rejects if none matches but some may be missing. */
  async events(options?: EventOptions): Promise<KafkaEvent[]> {
    const { events, dropped, unreachable } = await this.#call('events', withMilliseconds(optional(options), 'since'));
    if (events.length === 0 && unreachable.length > 0) {
      const message = `No event matches, but broker ${unreachable[0]} did not respond. Start it, or select another with nodeId.`;
      throw new TestkitError('OTTLA_UNREACHABLE', message);
    }
    if (events.length === 0 && dropped) {
      const message =
        'No event matches, but a broker no longer has its older events. Narrow the search with kind or since.';
      throw new TestkitError('OTTLA_LIMIT_EXCEEDED', message);
    }
    return [...events];
  }
}

function checkedSignal(signal: AbortSignal | undefined): AbortSignal | undefined {
  if (signal === undefined || typeof signal?.addEventListener === 'function') return signal;
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', 'signal must be an AbortSignal, such as controller.signal.');
}

/** An Avro or JSON schema also has a `type`, so validation would misreport one that is passed without its wrapper. */
function newSchema(schema: NewSchema): NewSchema {
  if (typeof schema === 'object' && schema !== null && 'schema' in schema) return schema;
  const example = "{ type: 'AVRO', schema: text }";
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', `The schema must be wrapped in an object, such as ${example}.`);
}

/** Converts a Date in `field`, because operations take times as numbers. Any other value is left for validation. */
function withMilliseconds<Value>(value: Value, field: string): Value {
  const time: unknown = Object(value)[field];
  return Object.prototype.toString.call(time) === '[object Date]' ? { ...value, [field]: Number(time) } : value;
}

/** A promise that was not awaited and an exported snapshot are mistaken snapshots, which `idOf` reports. */
function isResetOptions(value: unknown): value is ResetOptions {
  return (
    Object.prototype.toString.call(value) === '[object Object]' &&
    !['id', 'format'].some((name) => name in (value as object))
  );
}

function idOf(snapshot: Snapshot | string): string {
  const id: unknown = typeof snapshot === 'string' ? snapshot : snapshot?.id;
  if (typeof id === 'string') return id;
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', 'The snapshot must be a result of snapshot(), or its id.');
}
