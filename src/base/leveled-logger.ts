/**
 * Wraps a Logger with log levels that can change at run time (the BROKER_LOGGER config resource).
 *
 * There is one logger per source folder, plus `root` and `request`. The `request` logger writes one line per completed
 * request. A logger without its own level inherits the level of `root`. `request` defaults to WARN, like the request
 * log in Kafka's default logging configuration.
 */
import type { Logger } from './logger.ts';

const METHODS = ['trace', 'debug', 'info', 'warn', 'error'] as const;
type Method = (typeof METHODS)[number];

/** Kafka's level names, least severe first. Ottla logs nothing at FATAL, so that level silences a logger. */
const LEVELS = ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL'] as const;

export const loggerNames: readonly string[] = [
  'root',
  'apis',
  'config',
  'controller',
  'coordinator',
  'http',
  'log',
  'metadata',
  'net',
  'node',
  'raft',
  'replication',
  'request',
];

export class LoggerLevelTable {
  #root = 'INFO';
  readonly #own = new Map([['request', 'WARN']]);

  /** Returns the effective level of each logger. */
  levels(): ReadonlyMap<string, string> {
    return new Map(loggerNames.map((name) => [name, this.#levelOf(name)]));
  }

  setLevel(logger: string, level: string): void {
    if (logger === 'root') this.#root = level;
    else this.#own.set(logger, level);
  }

  unsetLevel(logger: string): void {
    this.#own.delete(logger);
  }

  isOn(logger: string, method: Method): boolean {
    const needed = METHODS.indexOf(method);
    return needed >= LEVELS.indexOf(this.#levelOf(logger) as (typeof LEVELS)[number]); // only known levels are stored
  }

  #levelOf(logger: string): string {
    return this.#own.get(logger) ?? this.#root;
  }
}

/** Filters lines by the levels in `table`. `sink` must not filter by level itself. */
export function leveledLogger(sink: Logger, table: LoggerLevelTable, name = 'root'): Logger {
  const at =
    (method: Method) =>
    (message: string, fields?: object): void => {
      if (!table.isOn(name, method)) return;
      if (fields === undefined) sink[method](message);
      else sink[method](message, fields);
    };
  return {
    trace: at('trace'),
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (childName, fields) => leveledLogger(sink.child(childName, fields), table, childName),
  };
}
