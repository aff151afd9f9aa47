/**
 * The clock of a simulated world. Events run one at a time in virtual-time order, each with all the promise callbacks that it triggers.
 * Everything that happens goes into `hash`, so two runs with the same hash behaved identically.
 */
import { createHash, type Hash } from 'node:crypto';
import type { Clock, Timer, TimerHandle } from '../../src/base/clock.ts';

/** One incarnation of a process. Once it is over, none of its scheduled events run. */
export class Life {
  isOver = false;
  /** The process is paused until this time and then runs its overdue events, as after SIGSTOP and SIGCONT. */
  stoppedUntilMs = 0;
  /** Whether the process has run since the last check in watch.ts, which resets the flag. */
  hasActed = true;
  /** The end of the process's last blocking call. What it has sent since that call began leaves only then. */
  blockedUntilMs = 0;

  block(nowMs: number, durationMs: number): void {
    this.blockedUntilMs = Math.max(this.blockedUntilMs, nowMs) + durationMs;
    this.stoppedUntilMs = Math.max(this.stoppedUntilMs, this.blockedUntilMs);
  }
}

interface TimedEvent {
  atMs: number;
  readonly order: number;
  readonly label: string;
  readonly life: Life;
  action: (() => void) | null;
}

/** 2026-01-01 */
export const EPOCH_MS = 1_767_225_600_000;

const STANDSTILL_EVENTS_MAX = 100_000;
/** Notes are batched, because one hash update costs as much as hashing a thousand characters. */
const NOTES_LENGTH_MAX = 32_768;
/** The setImmediate callbacks queued per event-loop iteration. Node runs each one after the microtasks of the previous one. */
const CALLBACKS_PER_TURN = 100;

export class VirtualTime {
  /** The time since the simulation started. */
  nowMs = 0;
  eventCount = 0;
  /** A binary min-heap, ordered by time. */
  readonly #events: TimedEvent[] = [];
  readonly #hash: Hash = createHash('sha256');
  /** The notes that have not been hashed yet. */
  #notes = '';
  #order = 0;
  /** The number of events since time last advanced. */
  #standstill = 0;
  #callbackCount = 0;
  #resume: (() => void) | null = null;

  schedule(life: Life, delayMs: number, label: string, action: () => void): TimerHandle {
    const event: TimedEvent = {
      atMs: this.nowMs + Math.max(0, delayMs),
      order: this.#order++,
      label,
      life,
      action,
    };
    this.#push(event);
    return {
      cancel: () => {
        event.action = null;
      },
    };
  }

  /** Resolves after the delay, or never if `life` is over by then. */
  wait(life: Life, delayMs: number, label: string): Promise<void> {
    return new Promise((resolve) => {
      this.schedule(life, delayMs, label, resolve);
    });
  }

  note(text: string): void {
    this.#notes += `${this.nowMs.toFixed(6)} ${text}\n`;
    if (this.#notes.length > NOTES_LENGTH_MAX) this.#hashNotes();
  }

  #hashNotes(): void {
    this.#hash.update(this.#notes);
    this.#notes = '';
  }

  get hash(): string {
    this.#hashNotes();
    return this.#hash.copy().digest('hex');
  }

  /** Runs the next event and its immediate callbacks. Returns false if there is no event. */
  async next(): Promise<boolean> {
    for (;;) {
      const event = this.#pop();
      if (event === undefined) return false;
      const { action } = event;
      if (action === null || event.life.isOver) continue;
      if (event.life.stoppedUntilMs > event.atMs) {
        event.atMs = event.life.stoppedUntilMs;
        this.#push(event);
        continue;
      }
      this.#standstill = event.atMs > this.nowMs ? 0 : this.#standstill + 1;
      if (this.#standstill > STANDSTILL_EVENTS_MAX)
        throw new Error(`virtual time is not advancing: ${event.label} keeps repeating`);
      this.nowMs = Math.max(this.nowMs, event.atMs);
      this.eventCount++;
      this.note(event.label);
      event.life.hasActed = true;
      action();
      // All pending promise and stream callbacks run before this resolves.
      await this.#rest();
      return true;
    }
  }

  #rest(): Promise<void> {
    if (this.#callbackCount === 0) {
      this.#callbackCount = CALLBACKS_PER_TURN;
      for (let count = 0; count < CALLBACKS_PER_TURN; count++) setImmediate(this.#called);
    }
    return new Promise((resolve) => {
      this.#resume = resolve;
    });
  }

  readonly #called = (): void => {
    this.#callbackCount--;
    this.#resume?.();
  };

  /** A clock without skew or drift. */
  get clock(): Clock {
    return { nowMs: () => Math.floor(EPOCH_MS + this.nowMs), monotonicMs: () => this.nowMs };
  }

  timer(life: Life, label: string): Timer {
    return { schedule: (delayMs, action) => this.schedule(life, delayMs, label, action) };
  }

  #push(event: TimedEvent): void {
    const events = this.#events;
    let index = events.push(event) - 1;
    while (index > 0) {
      const parent = (index - 1) >>> 1;
      if (!isBefore(event, events[parent]!)) break;
      events[index] = events[parent]!;
      index = parent;
    }
    events[index] = event;
  }

  #pop(): TimedEvent | undefined {
    const events = this.#events;
    const first = events[0];
    const last = events.pop();
    if (last === undefined || first === last) return first;
    let index = 0;
    for (;;) {
      let child = 2 * index + 1;
      if (child >= events.length) break;
      if (child + 1 < events.length && isBefore(events[child + 1]!, events[child]!)) child++;
      if (!isBefore(events[child]!, last)) break;
      events[index] = events[child]!;
      index = child;
    }
    events[index] = last;
    return first;
  }
}

function isBefore(one: TimedEvent, other: TimedEvent): boolean {
  return one.atMs < other.atMs || (one.atMs === other.atMs && one.order < other.order);
}
