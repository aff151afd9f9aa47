/**
 * Records the events that clients cause, and logs one line per event. Every event is kept in `recent`, whatever the log
 * level. Lines are rate-limited, because a client can repeat any event at will.
 *
 * Lines are grouped into classes, and each class has its own limit per time window. A window starts with the first line
 * of its class. A line is suppressed if its class has reached the limit, or if a line with the same `repeatKey` was
 * already logged in the window. The number of suppressed lines is logged when the window ends.
 *
 * Memory use is bounded for two reasons: clients cannot create new classes, and a window does not store the lines that
 * it suppresses.
 */
import type { Clock, Timer, TimerHandle } from './clock.ts';
import { type EventSuggestion, EventText, type NamedResource, unchecked } from './event-text.ts';
import type { Logger } from './logger.ts';
import { PauseWatch } from './pause-watch.ts';
import { RecentEvents } from './recent-events.ts';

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
  'schema-rejected': ['http', 'warn'],
  'schema-warning': ['http', 'warn'],
  'offset-out-of-range': ['apis', 'info'],
  'lock-expired': ['apis', 'warn'],
  'record-archived': ['apis', 'warn'],
  'dead-letter-failed': ['apis', 'warn'],
  'transaction-aborted': ['coordinator', 'info'],
  'producer-fenced': ['coordinator', 'warn'],
  'transactional-id-expired': ['coordinator', 'info'],
  'offsets-expired': ['coordinator', 'info'],
  'leader-changed': ['controller', 'info'],
  'login-denied': ['net', 'warn'],
  'login-warning': ['net', 'warn'],
  'access-denied': ['apis', 'warn'],
  'client-throttled': ['apis', 'info'],
  'address-unreachable': ['net', 'warn'],
  'internal-topic-unavailable': ['coordinator', 'warn'],
  'streams-group-blocked': ['coordinator', 'warn'],
  'partitions-unassigned': ['coordinator', 'warn'],
  'consumer-blocked': ['apis', 'warn'],
  'old-client': ['apis', 'warn'],
  'feature-unavailable': ['apis', 'warn'],
  reset: ['node', 'info'],
  'fault-hit': ['apis', 'info'],
} as const;

export type BrokerEventKind = keyof typeof KINDS;

export const eventKinds = (): BrokerEventKind[] => Object.keys(KINDS) as BrokerEventKind[];

export interface BrokerEvent {
  readonly kind: BrokerEventKind;
  /** Overrides the default log level for this kind of event. */
  readonly level?: 'debug' | 'info' | 'warn' | 'error';
  /** The text of the log line. It leaves names and numbers to `fields`, so that it is easy to search for. */
  readonly message: string;
  /**
   * One sentence that says what happened and why, with the names and numbers in it. The default is `message`. A string
   * may name anything, so it is hidden from a caller whose permissions are restricted.
   */
  readonly explanation?: EventText | string;
  /** It is recorded, but not logged. */
  readonly suggestion?: EventSuggestion | undefined;
  /**
   * The fields of the log line. Fields that are null, undefined or empty are left out. `error` must be the name of a
   * Kafka error, because each distinct value gets its own rate limit.
   */
  readonly fields: Readonly<Record<string, unknown>> & { readonly error?: string };
  /**
   * Set this for events that recur when a client retries. Only the first event with this key is logged in each window,
   * and `recent` keeps only the latest, with a count.
   */
  readonly repeatKey?: string;
}

/** The content of an event in `EventLog.recent`. */
export interface RecordedEvent {
  readonly explanation: string;
  /** The resources that the explanation names. */
  readonly resources?: readonly NamedResource[];
  /** The ranges of the explanation that may name other resources. That of an aside has the only one that it names. */
  readonly unchecked?: readonly (readonly [start: number, end: number, about?: NamedResource])[];
  readonly fields: Readonly<Record<string, unknown>>;
  readonly suggestion?: EventSuggestion;
}

export interface EventSink {
  report(event: BrokerEvent): void;
}

/** Passes the recent events from one incarnation of a broker to the next. */
export class KeptEvents {
  recent: RecentEvents | null = null;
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
/** A longer text in an event's fields is truncated, and gets an ellipsis. */
export const TEXT_LENGTH_MAX = 500;
export const EXPLANATION_LENGTH_MAX = 1000;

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
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  readonly fields: { readonly event?: string; readonly error?: string | undefined };
}

export class EventLog implements EventSink {
  readonly recent: RecentEvents;
  readonly pauses: PauseWatch;
  readonly #options: EventLogOptions;
  readonly #windows = new Map<string, Window>();
  #closed = false;

  constructor(options: EventLogOptions, kept: KeptEvents = new KeptEvents()) {
    this.#options = options;
    kept.recent ??= new RecentEvents(options.clock);
    this.recent = kept.recent;
    this.pauses = new PauseWatch(options.clock);
  }

  report(event: BrokerEvent): void {
    const { kind, level: ownLevel, message, fields } = event;
    const recorded = this.record(event);
    const [name, usualLevel] = KINDS[kind];
    const level = ownLevel ?? usualLevel;
    const lineClass: LineClass = { name, level, fields: { event: kind, error: fields.error } };
    if (!this.#admit(lineClass, repeatKeyOf(event))) return;
    this.#options.logger.child(name)[level](message, { event: kind, ...recorded.fields });
  }

  /** Adds an event to `recent` without logging it. This is for a caller that writes the log line itself. */
  record(event: BrokerEvent): RecordedEvent {
    const { kind, message, explanation = message, fields, suggestion } = event;
    const recorded = { ...recordedText(explanation), fields: loggable(fields), ...(suggestion && { suggestion }) };
    const repeatKey = repeatKeyOf(event);
    const origin = `${fields.error} ${recorded.fields['clientId']}`;
    this.recent.add(kind, recorded, repeatKey === undefined ? undefined : `${origin} ${repeatKey}`);
    return recorded;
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

function recordedText(explanation: EventText | string): Omit<RecordedEvent, 'fields'> {
  const resources: NamedResource[] = [];
  const ranges: [start: number, end: number, about?: NamedResource][] = [];
  let whole = '';
  for (const part of (explanation instanceof EventText ? explanation : unchecked(explanation)).parts) {
    if (whole.length > EXPLANATION_LENGTH_MAX) break;
    if (part.resource !== undefined) resources.push([part.resource[0], fieldText(part.resource[1])]);
    if (part.isUnchecked) ranges.push([whole.length, whole.length + part.text.length]);
    if (part.about !== undefined)
      ranges.push([whole.length, whole.length + part.text.length, [part.about[0], fieldText(part.about[1])]]);
    whole += part.text;
  }
  return {
    explanation: truncated(whole, EXPLANATION_LENGTH_MAX),
    ...(resources.length > 0 && { resources }),
    ...(ranges.length > 0 && { unchecked: ranges }),
  };
}

function repeatKeyOf({ repeatKey }: BrokerEvent): string | undefined {
  return repeatKey?.slice(0, 2 * TEXT_LENGTH_MAX);
}

function summarize(window: Window): void {
  window.summary?.timer.cancel();
  window.summary?.write();
  window.summary = null;
  window.suppressedCount = 0;
}

function loggable(fields: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const present: Record<string, unknown> = {};
  for (const key in fields) {
    const value = fields[key];
    if (value !== undefined && value !== null && value !== '') present[key] = shortened(value);
  }
  return present;
}

/** Shortens long values, because clients choose their own ids and reason strings, which may be megabytes long. */
function shortened(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(shortened);
  return typeof value === 'string' ? fieldText(value) : value;
}

/** Returns a text as it appears in the fields of an event. */
export function fieldText(text: string): string {
  return truncated(text, TEXT_LENGTH_MAX);
}

function truncated(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text;
  // Half of a surrogate pair is not valid text, and strict JSON parsers refuse it.
  return `${text.slice(0, text.codePointAt(lengthMax - 1)! > 0xffff ? lengthMax - 1 : lengthMax)}…`;
}
