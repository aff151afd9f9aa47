/**
 * Logs the events that clients cause, one line per event. Lines are rate-limited, because a client can repeat any event
 * at will.
 *
 * Lines are grouped into classes, and each class has its own limit per time window. A window starts with the first line
 * of its class. A line is suppressed if its class has reached the limit, or if a line with the same `repeatKey` was
 * already logged in the window. The number of suppressed lines is logged when the window ends.
 *
 * Memory use is bounded for two reasons: clients cannot create new classes, and a window does not store the lines that
 * it suppresses.
 */
import type { Clock, Timer, TimerHandle } from './clock.ts';
import type { Logger } from './logger.ts';

/** Maps each kind of event to its logger name and its log level. */
const KINDS = {
  'topic-created': ['apis', 'info'],
  'topic-deleted': ['apis', 'info'],
  'member-joined': ['coordinator', 'info'],
  'member-left': ['coordinator', 'info'],
  'member-timed-out': ['coordinator', 'warn'],
  rebalance: ['coordinator', 'info'],
  'record-rejected': ['apis', 'warn'],
  'request-rejected': ['apis', 'warn'],
  'access-denied': ['apis', 'warn'],
  'internal-topic-unavailable': ['coordinator', 'warn'],
} as const;

export interface BrokerEvent {
  readonly kind: keyof typeof KINDS;
  /** Overrides the default log level for this kind of event. */
  readonly level?: 'error';
  readonly message: string;
  /**
   * The fields of the log line. Fields that are null, undefined or empty are left out. `error` must be the name of a
   * Kafka error, because each distinct value gets its own rate limit.
   */
  readonly fields: Readonly<Record<string, unknown>> & { readonly error?: string };
  /**
   * Set this for events that recur when a client retries. Only the first event with this key is logged in each window.
   */
  readonly repeatKey?: string;
}

export interface EventSink {
  report(event: BrokerEvent): void;
}

export interface EventLogOptions {
  /** The root logger. */
  readonly logger: Logger;
  readonly clock: Clock;
  readonly timer: Timer;
}

interface Limit {
  readonly linesMax: number;
  readonly windowMs: number;
}

const EVENT_LIMIT: Limit = { linesMax: 50, windowMs: 10_000 };
const REPEATED_EVENT_LIMIT: Limit = { linesMax: 20, windowMs: 60_000 };
const TEXT_LENGTH_MAX = 500;

interface Window {
  readonly endMs: number;
  readonly repeatKeys: Set<string>;
  lineCount: number;
  suppressedCount: number;
  /** The scheduled report of how many lines were suppressed. It is null until a line is suppressed in this window. */
  summary: { readonly timer: TimerHandle; readonly write: () => void } | null;
}

/**
 * A class of log lines that share one rate limit. It holds their logger name and level. It also holds the fields that
 * identify the class in the line that reports how many lines were suppressed.
 */
interface LineClass {
  readonly name: string;
  readonly level: 'info' | 'warn' | 'error';
  readonly fields: { readonly event?: string; readonly error?: string | undefined };
}

export class EventLog implements EventSink {
  readonly #options: EventLogOptions;
  readonly #windows = new Map<string, Window>();
  #closed = false;

  constructor(options: EventLogOptions) {
    this.#options = options;
  }

  report({ kind, level: ownLevel, message, fields, repeatKey }: BrokerEvent): void {
    const [name, usualLevel] = KINDS[kind];
    const level = ownLevel ?? usualLevel;
    const lineClass: LineClass = { name, level, fields: { event: kind, error: fields.error } };
    if (!this.#admit(lineClass, repeatKey?.slice(0, 2 * TEXT_LENGTH_MAX))) return;
    this.#options.logger.child(name)[level](message, { event: kind, ...loggable(fields) });
  }

  /**
   * Returns a rate-limited logger called `name`. Info lines and warnings have separate limits. Errors are never
   * suppressed.
   */
  limitedLogger(name: string, logger: Logger = this.#options.logger.child(name)): Logger {
    const at =
      (level: LineClass['level']): Logger['info'] =>
      (...line) => {
        if (this.#admit({ name, level, fields: {} })) logger[level](...line);
      };
    return {
      trace: (...line) => logger.trace(...line),
      debug: (...line) => logger.debug(...line),
      info: at('info'),
      warn: at('warn'),
      error: (...line) => logger.error(...line),
      child: (childName, fields) => this.limitedLogger(childName, logger.child(childName, fields)),
    };
  }

  /** Logs the numbers of suppressed lines that have not been reported yet, and cancels all timers. */
  close(): void {
    this.#closed = true;
    for (const window of this.#windows.values()) summarize(window);
  }

  #admit(lineClass: LineClass, repeatKey?: string): boolean {
    const { clock, timer, logger } = this.#options;
    const { name, level, fields } = lineClass;
    const limit = repeatKey === undefined ? EVENT_LIMIT : REPEATED_EVENT_LIMIT;
    const nowMs = clock.monotonicMs();
    const window = this.#windowOf(`${name} ${level} ${fields.event} ${fields.error}`, limit, nowMs);
    if (window.lineCount < limit.linesMax && (repeatKey === undefined || !window.repeatKeys.has(repeatKey))) {
      window.lineCount++;
      if (repeatKey !== undefined) window.repeatKeys.add(repeatKey);
      return true;
    }
    window.suppressedCount++;
    if (!this.#closed) {
      window.summary ??= {
        timer: timer.schedule(Math.ceil(window.endMs - nowMs), () => summarize(window)),
        write: () =>
          logger
            .child(name)
            [level]('similar lines were suppressed', { ...loggable(fields), suppressed: window.suppressedCount }),
      };
    }
    return false;
  }

  #windowOf(key: string, { windowMs }: Limit, nowMs: number): Window {
    const open = this.#windows.get(key);
    if (open !== undefined && nowMs < open.endMs) return open;
    if (open !== undefined) summarize(open);
    const window: Window = {
      endMs: nowMs + windowMs,
      repeatKeys: new Set(),
      lineCount: 0,
      suppressedCount: 0,
      summary: null,
    };
    this.#windows.set(key, window);
    return window;
  }
}

function summarize(window: Window): void {
  window.summary?.timer.cancel();
  window.summary?.write();
  window.summary = null;
  window.suppressedCount = 0;
}

function loggable(fields: object): object {
  const present = Object.entries(fields).filter(([, value]) => value !== undefined && value !== null && value !== '');
  return Object.fromEntries(present.map(([key, value]) => [key, shortened(value)]));
}

/** Shortens long values, because clients choose their own ids and reason strings, which may be megabytes long. */
function shortened(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(shortened);
  return typeof value === 'string' && value.length > TEXT_LENGTH_MAX ? `${value.slice(0, TEXT_LENGTH_MAX)}…` : value;
}
