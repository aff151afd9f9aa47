// pino behind our Logger interface: readable lines on a terminal, JSON lines otherwise.

import { type DestinationStream, type Level, type Logger as PinoLogger, pino } from 'pino';
import type pinoPretty from 'pino-pretty';
import type { Logger } from '../base/logger.ts';
import { loadPackage, logPackageFailures } from '../base/packages.ts';
import { requireFrom } from '../base/require.ts';

export const STDOUT = 1;
export const STDERR = 2;
const UNWRITTEN_BYTES_MAX = 1 << 20;

export interface LoggerOptions {
  /** Readable lines instead of JSON. */
  readonly pretty: boolean;
  /** On each JSON line. */
  readonly fields?: Readonly<Record<string, unknown>>;
}

/** Lets every level through: `leveled-logger.ts` decides. Writes to standard output, synchronously. */
export function createLogger(options: LoggerOptions): Logger {
  const settings = {
    level: 'trace',
    base: options.fields ?? null,
    formatters: { level: (label: string) => ({ level: label }) },
    // To JSON an Error is an empty object.
    serializers: { error: (error: unknown) => (error instanceof Error ? error.stack : error) },
  };
  const output = openOutput(STDOUT);
  const json = wrap(pino({ ...settings, timestamp: pino.stdTimeFunctions.isoTime }, output));
  const pretty = options.pretty ? loadPretty(json) : null;
  if (pretty === null) return json;
  const readable = pretty.prettyFactory({
    ignore: ['name', ...Object.keys(options.fields ?? {})].join(','),
    messageFormat: '{if name}{name}: {end}{msg}',
    translateTime: 'SYS:HH:MM:ss.l',
    singleLine: true,
    // With its line breaks.
    customPrettifiers: { error: String },
  });
  return wrap(pino(settings, { write: (line) => output.write(readable(line)) }));
}

/** Loaded only where it is used, because it would slow every start. Returns null, after a warning, if it cannot be loaded. */
function loadPretty(logger: Logger): typeof pinoPretty | null {
  const stopLogging = logPackageFailures(logger);
  try {
    return loadPackage(
      { name: 'pino-pretty', consequence: 'the log is written as JSON', hasFallback: true },
      () => requireFrom(import.meta.url)('pino-pretty') as typeof pinoPretty,
    );
  } catch {
    return null;
  } finally {
    stopLogging();
  }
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
