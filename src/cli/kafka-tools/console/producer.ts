/** `kafka-console-producer`, and Confluent's variants of it, which differ only in their default line reader. */

import { unlessAborted } from '../../../base/abortable-waits.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { SchemaType } from '../../../toolkit/public/schemas.ts';
import { asUtf8 } from '../../client/input/input-encoding.ts';
import { chunksOf } from '../../client/input/standard-input.ts';
import { interruptibly } from '../../client/interruption.ts';
import { type PieceParser, parseAhead } from '../../client/produce/parse-ahead.ts';
import { withException } from '../exceptions.ts';
import { FORMATS, registrySession, typeOfClass } from '../schemas/registry.ts';
import { SCHEMA_READER_PROPERTIES, schemaEncoder } from '../schemas/schema-reader.ts';
import type { Tool, ToolContext } from '../tool.ts';
import { waitForBrokers } from '../tool-connection.ts';
import { ToolError } from '../tool-error.ts';
import type { ToolOptions } from '../tool-options.ts';
import { consoleOptions, pluginProperties } from './console-options.ts';
import { lineParser, linesOf, READER_PROPERTIES } from './line-reader.ts';
import { LineWriter } from './line-writer.ts';
import { countOf } from './properties.ts';

const SETTINGS_BY_FLAG = {
  'request-required-acks': 'acks',
  'batch-size': 'batch.size',
  'max-partition-memory-bytes': 'batch.size',
  'max-memory-bytes': 'buffer.memory',
  timeout: 'linger.ms',
  'max-block-ms': 'max.block.ms',
};
/** These settings have no effect here. */
const TUNINGS_BY_FLAG = {
  'message-send-max-retries': 'retries',
  'retry-backoff-ms': 'retry.backoff.ms',
  'request-timeout-ms': 'request.timeout.ms',
  'metadata-expiry-ms': 'metadata.max.age.ms',
  'socket-buffer-size': 'send.buffer.bytes',
};
const TUNING_FLAGS = Object.keys(TUNINGS_BY_FLAG);

const LINE_READER_CLASS = /^(org\.apache\.)?kafka\.tools\.(ConsoleProducer\$)?LineMessageReader$/;

type Parser = PieceParser<Buffer>;

export const kafkaConsoleProducer = (defaultType?: SchemaType): Tool => ({
  summary: `Writes each line of standard input to a topic${defaultType ? `, encoded with ${FORMATS[defaultType].title}` : ''}.`,
  options: {
    ...consoleOptions('producer', 'reader', defaultType ? SCHEMA_READER_PROPERTIES : READER_PROPERTIES),
    sync: { help: 'write one line at a time, and stop at the first that is refused' },
    'compression-codec': {
      value: 'codec',
      isValueOptional: true,
      help: 'none, gzip (if no codec follows), snappy, lz4 or zstd',
    },
    'line-reader': { value: 'class', help: "Kafka's LineMessageReader, or one of Confluent's readers" },
    ...Object.fromEntries([
      ...Object.entries(SETTINGS_BY_FLAG).map(([flag, name]) => [flag, { value: 'number', help: `set ${name}` }]),
      ...TUNING_FLAGS.map((flag) => [flag, { value: 'number', help: 'tunes the Java client; has no effect' }]),
    ]),
  },

  async run(context) {
    const { options, output, connect } = context;
    const givenTopic = options.required('topic');
    const reader = options.get('line-reader');
    const type = reader === undefined ? defaultType : typeOfClass(reader, 'Reader');
    if (reader !== undefined && type === undefined && !LINE_READER_CLASS.test(reader)) {
      throw new ToolError(`Ottla does not implement --line-reader ${reader}. "ottla produce" reads other formats.`);
    }
    for (const flag of TUNING_FLAGS) {
      if (options.integer(flag, 64) !== undefined)
        output.warn(`--${flag} has no effect, because it tunes the Java client.`);
    }

    const properties = pluginProperties(context, 'reader', [
      ...(type ? SCHEMA_READER_PROPERTIES : READER_PROPERTIES),
      'topic',
    ]);
    const topic = properties.get('topic') ?? givenTopic;
    const split = lineParser(properties);

    const connection = await connect({
      overrides: overridesOf(options),
      clientId: 'console-producer',
      javaClient: 'producer',
      waitMs: 0,
    });

    const encode =
      type &&
      (await schemaEncoder({ type, topic, properties, session: await registrySession(connection, properties) }));
    const parse: Parser = encode ? (line, number) => encode(split(line, number), number) : split;

    let exitCode = 0;
    const writer = new LineWriter(connection, {
      topic,
      isSync: options.has('sync'),
      onRefused(error) {
        if (options.has('sync')) throw error;
        output.error(new TestkitError(error.code, withException(error)));
        exitCode = 1;
      },
    });

    await waitForBrokers(connection.client, {
      count: 1,
      timeoutMs: countOf(connection.settings, 'max.block.ms', 60_000),
    });
    await interruptibly(output, (interrupted) => writeInput(context, { parse, writer }, interrupted));
    return exitCode;
  },
});

function overridesOf(options: ToolOptions): Map<string, string> {
  const overrides = options.pairs('command-property');
  for (const [flag, name] of Object.entries({ ...SETTINGS_BY_FLAG, ...TUNINGS_BY_FLAG })) {
    if (options.has(flag)) overrides.set(name, options.required(flag));
  }
  if (options.has('compression-codec')) overrides.set('compression.type', options.get('compression-codec') || 'gzip');
  return overrides;
}

async function writeInput(
  { streams: { stdin }, output }: ToolContext,
  { parse, writer }: { parse: Parser; writer: LineWriter },
  interrupted: AbortSignal,
): Promise<void> {
  const chunks = parseAhead(linesOf(asUtf8(chunksOf(stdin))), parse);
  try {
    for (;;) {
      if (stdin.isTTY === true && output.isTerminal) await output.print('>');
      const { done, value } = await unlessAborted(chunks.next(), interrupted);
      if (done === true) return;
      await writer.write(value, interrupted);
    }
  } catch (error) {
    throw error instanceof TestkitError ? writer.progress.failure(error, { nameOf: (line) => `line ${line}` }) : error;
  } finally {
    stdin.destroy();
  }
}
