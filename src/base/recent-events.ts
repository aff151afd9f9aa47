/**
 * Keeps a node's most recent events in memory for the control API.
 *
 * A client can cause events at will, so two rules stop it from pushing out the events that a user is looking for. Each
 * kind of event has its own ring with its own limits, and a repeat replaces the event that it repeats.
 *
 * An event is stored as JSON text. That makes its size exact, and it keeps no reference to a request's strings, which a
 * truncated copy would do.
 */
import type { Clock } from './clock.ts';
import { SUBJECT_FIELDS, type SubjectField, subjectsOf } from './event-subjects.ts';

export const EVENTS_PER_KIND_MAX = 1000;
export const EVENT_BYTES_PER_KIND_MAX = 1024 * 1024;
/** V8 stores a string in one or two bytes per character. */
const BYTES_PER_CHARACTER = 2;
/** The approximate size of an entry in `Ring.droppedByName`, without its key. */
const NAME_ENTRY_BYTES = 64;

export interface StoredEvent {
  readonly kind: string;
  /** The position in the order of all events of this node. A repeat gets a new position. */
  readonly sequence: number;
  /** The position of the first occurrence. */
  readonly firstSequence: number;
  readonly timeMs: number;
  readonly firstTimeMs: number;
  readonly count: number;
  /** The content of the latest occurrence. */
  readonly json: string;
}

type Drop = Pick<StoredEvent, 'sequence' | 'timeMs'>;

interface Ring {
  /** The events in the order of their positions, by repeat key or else by position. */
  readonly events: Map<string | number, StoredEvent>;
  bytes: number;
  /** The newest event that was dropped to make space. */
  dropped: Drop | null;
  /** The same by field and name, such as `topic orders`. The field alone stands for the names that did not fit. */
  readonly droppedByName: Map<string, Drop>;
  nameBytes: number;
}

export class RecentEvents {
  /** Not null if what the broker recorded until this time was lost with an earlier process. */
  lostUntilMs: number | null = null;
  readonly #clock: Clock;
  readonly #rings = new Map<string, Ring>();
  readonly #watchers = new Set<() => void>();
  #sequence = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The position of the newest event, or 0 if there has been none. */
  get sequence(): number {
    return this.#sequence;
  }

  add(kind: string, content: object, repeatKey?: string): void {
    const ring = this.#ringOf(kind);
    const sequence = ++this.#sequence;
    const key = repeatKey === undefined ? sequence : JSON.stringify(repeatKey);
    const repeated = ring.events.get(key);
    if (repeated !== undefined) remove(ring, key, repeated);
    const timeMs = this.#clock.nowMs();
    const event: StoredEvent = {
      kind,
      sequence,
      firstSequence: repeated?.firstSequence ?? sequence,
      timeMs,
      firstTimeMs: repeated?.firstTimeMs ?? timeMs,
      count: (repeated?.count ?? 0) + 1,
      json: JSON.stringify(content),
    };
    ring.events.set(key, event);
    ring.bytes += bytesOf(key, event);
    while (ring.events.size > EVENTS_PER_KIND_MAX || ring.bytes > EVENT_BYTES_PER_KIND_MAX) {
      const [oldestKey, oldest] = ring.events.entries().next().value!;
      remove(ring, oldestKey, oldest);
      noteDrop(ring, oldest);
    }
    for (const watcher of this.#watchers) watcher();
  }

  /**
   * Returns the events of the given kinds after a position, oldest first, and whether one from `sinceMs` on that may have
   * had all of `names` was dropped.
   */
  after(
    sequence: number,
    kinds: Iterable<string> = this.#rings.keys(),
    sinceMs = 0,
    names: readonly (readonly [SubjectField, string])[] = [],
  ): { events: StoredEvent[]; dropped: boolean } {
    const rings = [...new Set(kinds)].flatMap((kind) => this.#rings.get(kind) ?? []);
    const events = rings.flatMap((ring) => [...ring.events.values()].filter((event) => event.sequence > sequence));
    const isInRange = (drop?: Drop | null): boolean => !!drop && drop.sequence > sequence && drop.timeMs >= sinceMs;
    return {
      events: events.sort((a, b) => a.sequence - b.sequence),
      dropped: rings.some(
        ({ dropped, droppedByName }) =>
          isInRange(dropped) &&
          names.every(([field, name]) => [field, `${field} ${name}`].some((key) => isInRange(droppedByName.get(key)))),
      ),
    };
  }

  /** Calls `watcher` after each new event, until the returned function is called. */
  watch(watcher: () => void): () => void {
    this.#watchers.add(watcher);
    return () => void this.#watchers.delete(watcher);
  }

  /** Forgets all events. Positions continue from where they were, so a reader's position stays valid. */
  clear(): void {
    this.#rings.clear();
    this.lostUntilMs = null;
  }

  #ringOf(kind: string): Ring {
    let ring = this.#rings.get(kind);
    if (ring === undefined) {
      ring = { events: new Map(), bytes: 0, dropped: null, droppedByName: new Map(), nameBytes: 0 };
      this.#rings.set(kind, ring);
    }
    return ring;
  }
}

function noteDrop(ring: Ring, { sequence, timeMs, json }: StoredEvent): void {
  ring.dropped = { sequence, timeMs };
  const subjects = subjectsOf(JSON.parse(json).fields ?? {});
  for (const field of SUBJECT_FIELDS) {
    for (const name of subjects[field]) {
      const key = `${field} ${name}`;
      const bytes = ring.droppedByName.has(key) ? 0 : NAME_ENTRY_BYTES + key.length * BYTES_PER_CHARACTER;
      const fits = ring.nameBytes + bytes <= EVENT_BYTES_PER_KIND_MAX;
      if (fits) ring.nameBytes += bytes;
      ring.droppedByName.set(fits ? key : field, ring.dropped);
    }
  }
}

function remove(ring: Ring, key: string | number, event: StoredEvent): void {
  ring.events.delete(key);
  ring.bytes -= bytesOf(key, event);
}

function bytesOf(key: string | number, { json }: StoredEvent): number {
  return (json.length + (typeof key === 'string' ? key.length : 0)) * BYTES_PER_CHARACTER;
}
