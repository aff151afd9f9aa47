// Implements Logger with pino. It writes readable lines on a terminal, and JSON lines otherwise.

import { isatty } from 'node:tty';
import { type Level, type Logger as PinoLogger, pino } from 'pino';
import type { Logger } from '../base/logger.ts';
import { printable } from '../base/printable.ts';
import { openOutput, STDOUT } from './descriptor-output.ts';
import { formatForTerminal, type LogEntry, usesColour } from './terminal-format.ts';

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
  const { descriptor = STDOUT } = options;
  const output = openOutput(descriptor);
  const colour = options.pretty && usesColour(options.isTerminal ?? isatty(descriptor), process.env);
  const format = options.pretty
    ? (line: string): string => formatForTerminal(JSON.parse(line) as LogEntry, { colour })
    : // JSON leaves some control characters unescaped. They are escaped here, as piped logs often reach a terminal.
      (line: string): string => `${printable(line.trimEnd())}\n`;
  const settings = {
    level: 'trace',
    base: null,
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (level: string) => ({ level }), log: withStacks },
  };
  const sink = pino(settings, { write: (line) => output.write(format(line)) });
  return loggerWith(sink, options.pretty ? {} : { ...options.fields });
}

/** The fields are merged here, because pino's own child loggers repeat a key that their parent also has. */
function loggerWith(sink: PinoLogger, bindings: object): Logger {
  const at =
    (level: Level) =>
    (msg: string, fields?: object): void =>
      sink[level]({ ...bindings, ...fields, msg });
  return {
    trace: at('trace'),
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (name, fields) => loggerWith(sink, { ...bindings, name, ...fields }),
  };
}

/** `JSON.stringify` would turn an Error into an empty object. */
function withStacks(fields: object): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [name, value instanceof Error ? value.stack : value]),
  );
}
