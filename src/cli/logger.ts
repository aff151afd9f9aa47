// Implements Logger with pino. It writes readable lines on a terminal, and JSON lines otherwise.

import { isatty } from 'node:tty';
import { type DestinationStream, type Level, type Logger as PinoLogger, pino } from 'pino';
import type { Logger } from '../base/logger.ts';
import { printable } from '../base/printable.ts';
import { formatForTerminal, type LogEntry, usesColour } from './terminal-format.ts';

export const STDOUT = 1;
export const STDERR = 2;
const UNWRITTEN_BYTES_MAX = 1 << 20;

export interface LoggerOptions {
  /** Readable lines instead of JSON. */
  readonly pretty: boolean;
  /** The file descriptor to write to. Defaults to standard output. */
  readonly descriptor?: number;
  /** Whether the lines end up on a terminal; by default, whether the descriptor is one. */
  readonly isTerminal?: boolean;
  /** Fields to add to every JSON line. */
  readonly fields?: Readonly<Record<string, unknown>>;
}

/** Creates a logger that writes synchronously. `leveled-logger.ts` does the filtering by level. */
export function createLogger(options: LoggerOptions): Logger {
  const settings = {
    level: 'trace',
    base: options.pretty ? null : (options.fields ?? null),
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label: string) => ({ level: label }) },
    // `JSON.stringify` would turn an Error into an empty object.
    serializers: { error: (error: unknown) => (error instanceof Error ? error.stack : error) },
  };
  const { descriptor = STDOUT } = options;
  const output = openOutput(descriptor);
  const colour = usesColour(options.isTerminal ?? isatty(descriptor), process.env);
  const format = options.pretty
    ? (line: string): string => formatForTerminal(JSON.parse(line) as LogEntry, { colour })
    : // JSON leaves some control characters unescaped. They are escaped here, as piped logs often reach a terminal.
      (line: string): string => `${printable(line.trimEnd())}\n`;
  return wrap(pino(settings, { write: (line) => output.write(format(line)) }));
}

/**
 * Opens a file descriptor for synchronous writes. Write errors are ignored, because a full log disk or a closed
 * terminal must not crash the broker. Unwritten output is buffered, up to a limit, and retried with the next line.
 */
export function openOutput(descriptor: number): DestinationStream {
  const output = pino.destination({ dest: descriptor, sync: true, maxLength: UNWRITTEN_BYTES_MAX });
  output.on('error', () => undefined);
  return output;
}

function wrap(sink: PinoLogger): Logger {
  const at =
    (level: Level) =>
    (message: string, fields?: object): void =>
      fields === undefined ? sink[level](message) : sink[level](fields, message);
  return {
    trace: at('trace'),
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (name, fields) => wrap(sink.child({ name, ...fields })),
  };
}
