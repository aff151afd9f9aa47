/**
 * Receives the log lines of embedded brokers. `console` is a valid sink. If the sink has no method for a level, the
 * lines of that level are dropped.
 */
export interface LogSink {
  debug?(message: string, fields?: object): void;
  info?(message: string, fields?: object): void;
  warn?(message: string, fields?: object): void;
  error?(message: string, fields?: object): void;
}

/** The logger that domain code uses. The CLI writes the lines; tests collect or drop them. */
export interface Logger extends Required<LogSink> {
  trace(message: string, fields?: object): void;
  /** Returns a logger called `name` (a source folder: `log`, `raft`, …) that adds `fields` to each line. */
  child(name: string, fields?: object): Logger;
}

/** Adapts a sink to a Logger. Each line is passed as `name: message`, followed by the fields. */
export function loggerTo(sink: LogSink, name = '', bound: object = {}): Logger {
  const at =
    (level: keyof LogSink) =>
    (message: string, fields?: object): void => {
      const all = { ...bound, ...fields };
      const line = name === '' ? message : `${name}: ${message}`;
      if (Object.keys(all).length === 0) sink[level]?.(line);
      else sink[level]?.(line, all);
    };
  return {
    // `console.trace` prints a stack trace, so trace lines go to `debug`.
    trace: at('debug'),
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (childName, fields) => loggerTo(sink, childName, { ...bound, ...fields }),
  };
}

/** Drops everything. */
export const silentLogger: Logger = {
  trace() {},
  debug() {},
  info() {},
  warn() {},
  error() {},
  child: () => silentLogger,
};
