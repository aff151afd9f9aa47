/** `kafka-console-consumer`, and Confluent's variants of it, which differ only in their default formatter. */

import { unlessAborted } from '../../../base/abortable-waits.ts';
import type { ClientSession } from '../../../toolkit/client/client-session.ts';
import type { Delivery } from '../../../toolkit/client/consumer/record-source.ts';
import { partitionName } from '../../../toolkit/client/phrases.ts';
import type { BatchRecord } from '../../../toolkit/client/records/fetched-batches.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { SchemaType } from '../../../toolkit/public/schemas.ts';
import { BlockPrinter, type Part, type RecordFormat } from '../../client/consume/block-printer.ts';
import { interruptibly } from '../../client/interruption.ts';
import { ignoreClosedOutput } from '../../client/output/output.ts';
import { exceptionOf } from '../exceptions.ts';
import { FORMATS, registrySession, typeOfClass } from '../schemas/registry.ts';
import { SCHEMA_FORMATTER_PROPERTIES, schemaFormatter } from '../schemas/schema-formatter.ts';
import type { Tool, ToolContext } from '../tool.ts';
import { type Connection, waitForBrokers } from '../tool-connection.ts';
import { ToolError } from '../tool-error.ts';
import { consoleOptions, pluginProperties } from './console-options.ts';
import { subscriptionOptions } from './consumer-settings.ts';
import { defaultFormatter, FORMATTER_PROPERTIES } from './formatter.ts';
import { CONSUMER_CLIENT_ID, Subscription } from './subscription.ts';

type Formatter = RecordFormat<BatchRecord>;

const CONNECT_MS_MIN = 2000;
const FORMATTER_CLASS =
  /^(?:kafka\.tools|org\.apache\.kafka\.tools\.consumer)\.(Default|Logging|NoOp)MessageFormatter$/;

export const kafkaConsoleConsumer = (type?: SchemaType): Tool => ({
  summary: `Prints the records of a topic${type ? `, which it decodes with ${FORMATS[type].title}` : ''}.`,
  options: {
    ...consoleOptions('consumer', 'formatter', type ? SCHEMA_FORMATTER_PROPERTIES : FORMATTER_PROPERTIES),
    include: { value: 'regex', help: 'read every topic whose name matches', aliases: ['whitelist'] },
    group: { value: 'id', help: 'join this group, and commit offsets' },
    'from-beginning': { help: 'start at the oldest record, unless the group has an offset' },
    partition: { value: 'number', help: 'read only this partition, without a group' },
    offset: { value: 'offset', help: 'where --partition starts: a number, earliest or latest' },
    'max-messages': { value: 'count', help: 'exit after this many records' },
    'timeout-ms': { value: 'ms', help: 'exit if no record arrives for this long' },
    'isolation-level': { value: 'level', help: 'read_uncommitted (the default) or read_committed' },
    formatter: { value: 'class', help: "Kafka's default or no-op formatter, or one of Confluent's" },
    'key-deserializer': { value: 'class', help: "one of Kafka's built-in deserializers, for keys" },
    'value-deserializer': { value: 'class', help: "one of Kafka's built-in deserializers, for values" },
    'skip-message-on-error': { help: 'continue after a record that cannot be deserialized' },
    'enable-systest-events': { help: 'print shutdown_complete at the end' },
  },

  async run(context) {
    const { options, output, streams, connect } = context;
    const overrides = options.pairs('command-property');
    if (options.has('isolation-level')) overrides.set('isolation.level', options.required('isolation-level'));
    const connection = await connect({ overrides, clientId: CONSUMER_CLIENT_ID, javaClient: 'consumer', waitMs: 0 });

    const subscription = new Subscription(connection, subscriptionOptions(options, connection), output);
    const printer = new Printer(context, connection.session, await formatterOf(context, connection, type));

    await interruptibly(output, async (interrupted) => {
      try {
        // A short --timeout-ms is meant for the records, and must leave time to connect.
        const timeoutMs = Math.max(printer.timeoutMs, CONNECT_MS_MIN);
        await unlessAborted(waitForBrokers(connection.client, { count: 1, timeoutMs }), interrupted);
        await printer.printAll(subscription, interrupted).catch(ignoreClosedOutput);
      } finally {
        // Scripts search for this line of Kafka's.
        await subscription
          .close()
          .finally(() => streams.stderr.write(`Processed a total of ${printer.blocks.count} messages\n`));
        if (options.has('enable-systest-events')) await output.lines(['shutdown_complete']);
      }
    });
    return 0;
  },
});

class Printer {
  readonly blocks: BlockPrinter<BatchRecord>;
  readonly timeoutMs: number;
  readonly #countMax: number;
  readonly #context: ToolContext;
  readonly #session: ClientSession;

  constructor(context: ToolContext, session: ClientSession, format: Formatter) {
    const timeoutMs = context.options.integer('timeout-ms', 64) ?? -1;
    const countMax = context.options.integer('max-messages') ?? -1;
    this.timeoutMs = timeoutMs < 0 || timeoutMs >= 2 ** 31 ? Infinity : timeoutMs;
    this.#countMax = countMax === -1 ? Infinity : countMax;
    this.#context = context;
    this.#session = session;
    this.blocks = new BlockPrinter(session, context.output, format);
  }

  async printAll(subscription: Subscription, interrupted: AbortSignal): Promise<void> {
    while (this.blocks.count < this.#countMax) {
      const delivery = await this.#receive(subscription, interrupted);
      if (delivery === null) {
        const timeout = exceptionOf('REQUEST_TIMED_OUT');
        return this.#context.output.warn(`${timeout}: No record arrived for ${this.timeoutMs} ms.`);
      }
      await this.#print(delivery, interrupted);
    }
  }

  /** Resolves with null at the timeout. */
  async #receive(subscription: Subscription, interrupted: AbortSignal): Promise<Delivery | null> {
    const expired = new AbortController();
    const expiry =
      this.timeoutMs === Infinity ? null : this.#session.timer.schedule(this.timeoutMs, () => expired.abort());
    try {
      for (;;) {
        const delivery = await unlessAborted(unlessAborted(subscription.poll(), expired.signal), interrupted);
        if (delivery.records.length > 0) return delivery;
        if (delivery.receipt?.isRevoked() === false) delivery.receipt.consumedAll();
      }
    } catch (error) {
      if (error === expired.signal.reason) return null;
      throw error;
    } finally {
      expiry?.cancel();
    }
  }

  async #print({ records, receipt }: Delivery, interrupted: AbortSignal): Promise<void> {
    const wanted = records.slice(0, Math.max(0, this.#countMax - this.blocks.count));
    await this.blocks.print(wanted, { receipt, interrupted });
    if (wanted.length === records.length && receipt?.isRevoked() === false) receipt.consumedAll();
  }
}

async function formatterOf(context: ToolContext, connection: Connection, byDefault?: SchemaType): Promise<Formatter> {
  const { options, output } = context;
  const className = options.get('formatter');
  const type = className === undefined ? byDefault : typeOfClass(className, 'Formatter');
  const kind = className === undefined ? 'Default' : FORMATTER_CLASS.exec(className)?.[1];
  if (kind === undefined && type === undefined) {
    throw new ToolError(
      `Ottla does not implement --formatter ${className}. "ottla consume --decode" decodes internal topics and records that have a schema.`,
    );
  }
  if (kind === 'NoOp') return () => [];
  const properties = pluginProperties(context, 'formatter', type ? SCHEMA_FORMATTER_PROPERTIES : FORMATTER_PROPERTIES);
  for (const field of ['key', 'value']) {
    const deserializer = options.get(`${field}-deserializer`);
    if (deserializer) properties.set(`${field}.deserializer`, deserializer);
  }
  if (type && options.has('value-deserializer')) output.warn('--value-deserializer has no effect with a schema.');
  const { isTerminal } = output;
  const format = type
    ? schemaFormatter(type, properties, { session: await registrySession(connection, properties), isTerminal })
    : defaultFormatter(properties, output);
  const skipped = (record: BatchRecord, error: unknown): Part[] => {
    // Skipping a record while the registry is unavailable would commit its offset.
    if (!(error instanceof TestkitError && error.code === 'OTTLA_INVALID_ARGUMENT')) throw error;
    const problem = `Cannot print offset ${record.offset} of ${partitionName(record)}. ${error.message}`;
    if (!options.has('skip-message-on-error'))
      throw new ToolError(`${problem} Use --skip-message-on-error to continue.`);
    output.warn(problem);
    return [];
  };
  return (record) => {
    try {
      const line = format(record);
      return line instanceof Promise ? line.catch((error: unknown) => skipped(record, error)) : line;
    } catch (error) {
      return skipped(record, error);
    }
  };
}
