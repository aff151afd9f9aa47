/** `kafka-console-producer`. */
import { unlessAborted } from '../../../base/abortable-waits.ts';
import { asUtf8 } from '../../client/input-encoding.ts';
import { interruptibly } from '../../client/interruption.ts';
import type { Tool, ToolContext } from '../tool.ts';
import { waitForBrokers } from '../tool-connection.ts';
import { ToolError } from '../tool-error.ts';
import type { ToolOptions } from '../tool-options.ts';
import { consoleOptions, pluginProperties } from './console-options.ts';
import { lineParser, linesOf, READER_PROPERTIES } from './line-reader.ts';
import { type Line, LineWriter } from './line-writer.ts';
import { countOf } from './properties.ts';

const SETTINGS_BY_FLAG = {
  'request-required-acks': 'acks',
  'batch-size': 'batch.size',
  'max-partition-memory-bytes': 'batch.size',
  'max-memory-bytes': 'buffer.memory',
  timeout: 'linger.ms',
  'max-block-ms': 'max.block.ms',
};
const TUNING_FLAGS = [
  'message-send-max-retries',
  'retry-backoff-ms',
  'request-timeout-ms',
  'metadata-expiry-ms',
  'socket-buffer-size',
];

export const kafkaConsoleProducer: Tool = {
  summary: 'Writes each line of standard input to a topic.',
  options: {
    ...consoleOptions('producer', 'reader', READER_PROPERTIES),
    sync: { help: 'write one line at a time, and stop at the first that is refused' },
    'compression-codec': {
      value: 'codec',
      isValueOptional: true,
      help: 'none, gzip (if no codec follows), snappy, lz4 or zstd',
    },
    'line-reader': { value: 'class', help: "only Kafka's LineMessageReader" },
    ...Object.fromEntries([
      ...Object.entries(SETTINGS_BY_FLAG).map(([flag, name]) => [flag, { value: 'number', help: `set ${name}` }]),
      ...TUNING_FLAGS.map((flag) => [flag, { value: 'number', help: 'tunes the Java client; has no effect' }]),
    ]),
  },
  async run(context) {
    const { options, output, connect } = context;
    const topic = options.required('topic');
    const reader = options.get('line-reader');
    if (reader !== undefined && !/^(org\.apache\.)?kafka\.tools\.(ConsoleProducer\$)?LineMessageReader$/.test(reader)) {
      throw new ToolError(`Ottla does not implement --line-reader ${reader}. "ottla produce" reads other formats.`);
    }
    for (const flag of TUNING_FLAGS) {
      if (options.integer(flag, 64) !== undefined)
        output.warn(`--${flag} has no effect, because it tunes the Java client.`);
    }
    const properties = pluginProperties(context, 'reader', [...READER_PROPERTIES, 'topic']);
    const parse = lineParser(properties);
    const connection = await connect({ overrides: overridesOf(options), clientId: 'console-producer', waitMs: 0 });
    let exitCode = 0;
    const writer = new LineWriter(connection, {
      topic: properties.get('topic') ?? topic,
      isSync: options.has('sync'),
      onRefused(error) {
        if (options.has('sync')) throw error;
        output.error(error);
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
};

function overridesOf(options: ToolOptions): Map<string, string> {
  const overrides = options.pairs('command-property');
  for (const [flag, name] of Object.entries(SETTINGS_BY_FLAG)) {
    if (options.has(flag)) overrides.set(name, options.required(flag));
  }
  if (options.has('compression-codec')) overrides.set('compression.type', options.get('compression-codec') || 'gzip');
  return overrides;
}

async function writeInput(
  { streams: { stdin }, output }: ToolContext,
  { parse, writer }: { parse: ReturnType<typeof lineParser>; writer: LineWriter },
  interrupted: AbortSignal,
): Promise<void> {
  const chunks = linesOf(asUtf8(stdin, { isJson: false }));
  let number = 0;
  try {
    for (;;) {
      if (stdin.isTTY === true && output.isTerminal) await output.write('>');
      const { done, value } = await unlessAborted(chunks.next(), interrupted);
      if (done === true) return;
      const lines: Line[] = [];
      try {
        for (const text of value) lines.push({ number: ++number, record: parse(text, number) });
      } finally {
        // The lines before a malformed one are written.
        await writer.write(lines);
      }
    }
  } finally {
    stdin.destroy();
  }
}
