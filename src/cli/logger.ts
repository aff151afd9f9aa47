// pino behind our Logger interface: readable lines on a terminal, JSON lines otherwise.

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
  /** Whether the lines end up on a terminal; by default, whether standard output is one. */
  readonly isTerminal?: boolean;
  /** On each JSON line. */
  readonly fields?: Readonly<Record<string, unknown>>;
}

/** Lets every level through: `leveled-logger.ts` decides. Writes to standard output, synchronously. */
export function createLogger(options: LoggerOptions): Logger {
  const settings = {
    level: 'trace',
    base: options.pretty ? null : (options.fields ?? null),
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label: string) => ({ level: label }) },
    // To JSON an Error is an empty object.
    serializers: { error: (error: unknown) => (error instanceof Error ? error.stack : error) },
  };
  const output = openOutput(STDOUT);
  const colour = usesColour(options.isTerminal ?? isatty(STDOUT), process.env);
  const format = options.pretty
    ? (line: string): string => formatForTerminal(JSON.parse(line) as LogEntry, { colour })
    : // JSON leaves some control characters unescaped, and a pipe often ends in a terminal.
      (line: string): string => `${printable(line.trimEnd())}\n`;
  return wrap(pino(settings, { write: (line) => output.write(format(line)) }));
}

/**
 * Writes to a descriptor of the process, synchronously. That this fails ends no broker: the disk of a log may be full, and a terminal
 * is closed before the broker has stopped. What could not be written is tried again with the next line, up to a limit.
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
