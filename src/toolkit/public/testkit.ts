import type { Chaos, ChaosOptions } from './chaos.ts';
import { startChaos } from './chaos-handle.ts';
import type { ConnectedClient } from './clients.ts';
import type { ConfigChanges, ConfigEntry } from './configs.ts';
import { withCopiedRecords } from './copied-record.ts';
import type { CopyOptions, CopyResult } from './copy.ts';
import { TestkitError } from './errors.ts';
import type { EventOptions, KafkaEvent } from './events.ts';
import type { Fault, FaultRule } from './faults.ts';
import type { GroupPartition, SeekOptions } from './groups.ts';
import { PlainMethods } from './methods.generated.ts';
import type { Backend } from './operations.ts';
import { optional } from './optional.ts';
import { KafkaRecord, type NewRecord, type RecordPosition, type RecordsOptions } from './records.ts';
import type { NewSchema, ProduceOptions, RegisteredSchema, SchemaCheck } from './schemas.ts';
import type { Acl, AclRule } from './security.ts';
import { rememberOrigin } from './snapshot-origins.ts';
import type { ExportedSnapshot, ResetOptions, Snapshot } from './snapshots.ts';
import type { TrimmedPartition, TrimOptions } from './topics.ts';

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
export abstract class Testkit extends PlainMethods {
  readonly #call: Backend;

  protected constructor(backend: Backend) {
    super(withCallerStack(backend));
    this.#call = withCallerStack(backend);
  }

  /**
   * Writes records, which may come from `records()`. Resolves with their positions when all in-sync replicas have them.
   * The topic's mapping or subject encodes structured keys and values, and nothing is written unless all of them fit.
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
    const { copied, scanned, failures, notes } = step;
    return { copied, scanned, failures, ...(notes.length > 0 && { notes }) };
  }

  /** Deletes the records before an offset or a time. */
  async trimTopic(topic: string, options: TrimOptions): Promise<TrimmedPartition[]> {
    const { to } = optional(options, '{ to: { offset: 42 } }');
    return this.#call('trimTopic', { ...options, to: withMilliseconds(to, 'timestamp'), topic });
  }

  /** Deletes all records of a topic. Its offsets keep increasing, and its consumers continue with the next record. */
  async emptyTopic(topic: string): Promise<TrimmedPartition[]> {
    return this.#call('trimTopic', { to: 'latest', redirectConsumers: true, topic });
  }

  /** Returns all settings of a broker, or for `'all'` only the dynamic settings that all brokers share. */
  async brokerConfigs(broker: number | 'all'): Promise<ConfigEntry[]> {
    return this.#call('brokerConfigs', { broker });
  }

  /** Changes dynamic settings of one broker or of all brokers. `null` removes a setting. */
  async setBrokerConfigs(broker: number | 'all', configs: ConfigChanges): Promise<void> {
    await this.#call('setBrokerConfigs', { broker, configs });
  }

  /** Adds the ACLs that the rules stand for, and resolves with them when the running brokers enforce them. */
  async addAcls(rules: AclRule | readonly AclRule[]): Promise<Acl[]> {
    return this.#call('addAcls', { acls: [rules].flat() });
  }

  /** Removes exactly the ACLs that the rules stand for, which may come from `acls()`. Resolves with those that existed. */
  async removeAcls(rules: AclRule | readonly AclRule[]): Promise<Acl[]> {
    return this.#call('removeAcls', { acls: [rules].flat() });
  }

  /** Registers a schema as the next version of a subject. If the subject already has it, returns that version. */
  async registerSchema(subject: string, schema: NewSchema): Promise<RegisteredSchema> {
    return this.#call('registerSchema', { ...newSchema(schema), subject });
  }

  /** Reports whether a schema is compatible with a subject's versions, without registering it. */
  async checkSchema(subject: string, schema: NewSchema): Promise<SchemaCheck> {
    return this.#call('checkSchema', { ...newSchema(schema), subject });
  }

  /** Changes the committed offsets of a group that has no members. */
  async seek(group: string, options: SeekOptions): Promise<GroupPartition[]> {
    const { to } = optional(options);
    return this.#call('seekGroup', { ...options, to: withMilliseconds(to, 'timestamp'), group });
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

  /** Starts a seeded schedule of the faults that a healthy production cluster also has. */
  async chaos(options?: ChaosOptions): Promise<Chaos> {
    return startChaos(this.#call, { ...optional(options, '{ seed: 7 }') });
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

/** An error is created in a timer or a socket's callback, whose stack lacks the line that awaits the call. */
function withCallerStack(backend: Backend): Backend {
  return async function call(name, input, signal) {
    try {
      return await backend(name, input, signal);
    } catch (error) {
      if (error instanceof TestkitError) Error.captureStackTrace(error, call);
      throw error;
    }
  };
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
