// The CLI's Logger. It writes readable lines on a terminal, and JSON lines otherwise.

import { isatty } from 'node:tty';
import { inspect } from 'node:util';
import type { Logger } from '../base/logger.ts';
import { printable } from '../base/printable.ts';
import { systemClock } from '../base/system.ts';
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
      (line: string): string => `${printable(line)}\n`;
  return loggerWith(options.pretty ? {} : { ...options.fields }, (entry) => output.write(format(jsonOf(entry))));
}

function loggerWith(bindings: object, write: (entry: Record<string, unknown>) => void): Logger {
  const at =
    (level: string) =>
    (msg: string, fields?: object): void =>
      write({ level, time: new Date(systemClock.nowMs()).toISOString(), ...bindings, ...fields, msg });
  return {
    trace: at('trace'),
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (name, fields) => loggerWith({ ...bindings, name, ...fields }, write),
  };
}

function jsonOf(entry: Record<string, unknown>): string {
  const members = Object.entries(entry).flatMap(([name, value]) => {
    const json = jsonOfValue(value);
    return json === undefined ? [] : `${JSON.stringify(name)}:${json}`;
  });
  return `{${members.join(',')}}`;
}

/** No value may make logging throw. */
function jsonOfValue(value: unknown): string | undefined {
  if (typeof value === 'bigint') return String(value);
  try {
    // `JSON.stringify` would turn an Error into an empty object.
    return JSON.stringify(value instanceof Error ? value.stack : value, (_key, each: unknown) =>
      typeof each === 'bigint' ? Number(each) : each,
    );
  } catch {
    return JSON.stringify(inspect(value));
  }
}
