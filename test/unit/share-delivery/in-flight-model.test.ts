// Drives the state machine of a share partition from a seed: members fetch, acknowledge and disappear, writes fail with or
// without effect, and the leader reloads the state. The model only tracks what the members have been told.

import { expect, test } from 'vitest';
import type { Random } from '../../../src/base/random.ts';
import { ACKNOWLEDGE_TYPES, type Acknowledgement } from '../../../src/share-delivery/acknowledgements.ts';
import { ACQUIRE_MODES } from '../../../src/share-delivery/acquisition.ts';
import {
  type DeliveryRules,
  InFlightRecords,
  type StateChange,
} from '../../../src/share-delivery/in-flight-records.ts';
import { type OffsetRange, type Run, sizeOf } from '../../../src/share-delivery/record-runs.ts';
import { SeededRandom } from '../../fuzz/seeded-random.ts';
import { defaultRules, StoredOffsets } from './fakes.ts';

const SEEDS = 150;
const STEPS = 250;
const BATCH_SIZE_MAX = 8;
const MEMBERS = ['a', 'b', 'c'];

function offsetsOf({ firstOffset, lastOffset }: OffsetRange): number[] {
  return Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => firstOffset + index);
}

function check(holds: boolean, violation: string): void {
  if (!holds) throw new Error(violation);
}

class Model {
  readonly #random: Random;
  readonly #rules: DeliveryRules;
  /** The batches of the log. An aborted batch is read, but must not be delivered. */
  readonly #log: (OffsetRange & { readonly isAborted: boolean })[] = [];
  readonly #deliverable = new Set<number>();
  readonly #stored = new StoredOffsets(0);
  #records: InFlightRecords;
  #logStartOffset = 0;
  #nowMs = 0;
  readonly #held = new Map<number, { readonly memberId: string; deadlineMs: number }>();
  /** The offsets that may be skipped, because a member requested it or they have reached the delivery limit. */
  readonly #mayBeComplete = new Set<number>();
  /** The offsets whose accept, reject or gap has been confirmed to the member. */
  readonly #confirmed = new Set<number>();
  #queued: ((isCommitted: boolean) => void)[] = [];
  #write: { readonly change: StateChange; readonly outcomes: ((isCommitted: boolean) => void)[] } | null = null;
  #archiving: Run[] = [];

  constructor(seed: number) {
    const random = new SeededRandom(seed);
    this.#random = random;
    this.#rules = {
      ...defaultRules,
      lockDurationMs: 100,
      deliveryCountLimit: 2 + random.nextInt(5),
      inFlightLimit: 5 + random.nextInt(40),
      hasDeadLetterQueue: random.nextInt(2) === 0,
    };
    for (let firstOffset = 0; firstOffset < 300;) {
      if (random.nextInt(10) === 0) firstOffset += random.nextInt(60);
      const batch = { firstOffset, lastOffset: firstOffset + random.nextInt(BATCH_SIZE_MAX) };
      const isAborted = random.nextInt(8) === 0;
      this.#log.push({ ...batch, isAborted });
      if (!isAborted) for (const offset of offsetsOf(batch)) this.#deliverable.add(offset);
      firstOffset = batch.lastOffset + 1;
    }
    this.#records = this.#load();
  }

  step(): void {
    const memberId = MEMBERS[this.#random.nextInt(MEMBERS.length)]!;
    const roll = this.#random.nextInt(100);
    if (roll < 25) this.#fetch(memberId);
    else if (roll < 52) this.#acknowledge(memberId, this.#someAcknowledgements(memberId));
    else if (roll < 57) this.#acknowledge(memberId, [this.#anyAcknowledgement()]);
    else if (roll < 82) this.#finishWrite(this.#random.nextInt(6) > 0);
    else if (roll < 88) this.#nowMs += this.#random.nextInt(80);
    else if (roll < 91) this.#release((lock) => lock.memberId === memberId);
    else if (roll < 97) this.#archive();
    else if (roll < 99) this.#reload();
    else this.#deleteRecords();
    this.#settle();
  }

  /** Once the failures stop, a single member must be able to finish the whole log. */
  drain(): void {
    const endOffset = this.#log.at(-1)!.lastOffset + 1;
    this.#nowMs += 1000;
    for (let round = 0; round < 2000 && this.#records.startOffset < endOffset; round++) {
      this.#fetch('last');
      const held = [...this.#held].filter(([, { memberId }]) => memberId === 'last').map(([offset]) => offset);
      const ranges = held.sort((a, b) => a - b).map((offset) => ({ firstOffset: offset, lastOffset: offset }));
      this.#acknowledge(
        'last',
        ranges.map((range) => ({ ...range, type: 'accept' })),
      );
      this.#archive();
      this.#settle();
      this.#finishWrite(true);
    }
    expect(this.#records.startOffset).toBe(endOffset);
    this.#checkNoneSkipped(endOffset);
  }

  #load(): InFlightRecords {
    const records = new InFlightRecords(this.#stored.state, (run) => {
      check((run.state === 'archiving') === this.#rules.hasDeadLetterQueue, 'a discarded record has the wrong state');
      if (run.state === 'archiving') this.#archiving.push(run);
    });
    this.#archiving = records.runs.filter(({ state }) => state === 'archiving');
    records.followLogStart(this.#logStartOffset);
    return records;
  }

  #fetch(memberId: string): void {
    const random = this.#random;
    const fetchOffset = this.#records.nextFetchOffset(this.#rules.inFlightLimit);
    if (fetchOffset === null) return;
    const read = this.#log.filter(({ lastOffset }) => lastOffset >= fetchOffset).slice(0, 1 + random.nextInt(12));
    if (read.length === 0) return;
    const request = {
      memberId,
      mode: ACQUIRE_MODES[random.nextInt(2)]!,
      maxRecords: 1 + random.nextInt(20),
      batchSize: random.nextInt(20),
      acquiredCount: 0,
    };
    const batches = read.filter(({ isAborted }) => !isAborted);
    const excerpt = { fetchOffset, nextOffset: read.at(-1)!.lastOffset + 1, batches };
    const { ranges } = this.#records.acquire(excerpt, request, this.#rules, this.#nowMs);
    const count = ranges.reduce((sum, range) => sum + sizeOf(range), 0);
    const { deliveryCountLimit, inFlightLimit, lockDurationMs } = this.#rules;
    check(request.mode !== 'record-limit' || count <= request.maxRecords, 'the record limit is exceeded');
    for (const range of ranges) {
      const { deliveryCount, lastOffset } = range;
      check(deliveryCount <= deliveryCountLimit, 'the delivery limit is exceeded');
      check(deliveryCount < deliveryCountLimit || deliveryCountLimit === 2 || count === 1, 'a last try has company');
      const windowEndOffset = this.#records.startOffset + inFlightLimit + BATCH_SIZE_MAX;
      check(deliveryCount > 1 || lastOffset < windowEndOffset, 'the in-flight limit is exceeded');
      for (const offset of offsetsOf(range)) {
        check(this.#deliverable.has(offset), `${offset} is aborted or compacted`);
        check(!this.#held.has(offset), `${offset} is held by two members`);
        check(!this.#confirmed.has(offset), `${offset} is delivered after its acknowledgement`);
        this.#held.set(offset, { memberId, deadlineMs: this.#nowMs + lockDurationMs });
        if (deliveryCount === deliveryCountLimit) this.#mayBeComplete.add(offset);
      }
    }
  }

  #someAcknowledgements(memberId: string): Acknowledgement[] {
    const offsets = [...this.#held].filter(([, lock]) => lock.memberId === memberId).map(([offset]) => offset);
    return offsets
      .sort((a, b) => a - b)
      .filter(() => this.#random.nextInt(4) > 0)
      .map((offset) => ({ firstOffset: offset, lastOffset: offset, type: this.#anyType() }));
  }

  #anyAcknowledgement(): Acknowledgement {
    const firstOffset = this.#records.startOffset + this.#random.nextInt(20);
    return { firstOffset, lastOffset: firstOffset + this.#random.nextInt(4), type: this.#anyType() };
  }

  #anyType(): Acknowledgement['type'] {
    return [...ACKNOWLEDGE_TYPES, 'accept', 'release', 'release'][this.#random.nextInt(8)] as Acknowledgement['type'];
  }

  #acknowledge(memberId: string, acknowledgements: readonly Acknowledgement[]): void {
    const runsBefore = this.#records.runs;
    const isHeld = acknowledgements.flatMap(offsetsOf).every((offset) => this.#held.get(offset)?.memberId === memberId);
    const result = this.#records.acknowledge(memberId, acknowledgements, this.#rules, this.#nowMs);
    check((typeof result === 'string') === isHeld, 'an acknowledgement must succeed exactly if its records are held');
    if (!isHeld) {
      check(this.#records.runs === runsBefore, 'a failed acknowledgement changed the state');
      return;
    }
    for (const range of acknowledgements) {
      for (const offset of offsetsOf(range)) {
        const lock = this.#held.get(offset)!;
        if (range.type === 'renew') {
          lock.deadlineMs = this.#nowMs + this.#rules.lockDurationMs;
          continue;
        }
        this.#held.delete(offset);
        if (range.type !== 'release') this.#mayBeComplete.add(offset);
        this.#queued.push((isCommitted) => {
          if (!isCommitted && offset >= this.#logStartOffset) this.#held.set(offset, lock);
          if (isCommitted && range.type !== 'release') this.#confirmed.add(offset);
        });
      }
    }
  }

  #release(condition: (lock: { memberId: string; deadlineMs: number }) => boolean): void {
    const released = this.#records.release(condition, this.#rules).flatMap(offsetsOf);
    const expected = [...this.#held].filter(([, lock]) => condition(lock)).map(([offset]) => offset);
    check(`${released}` === `${expected.sort((a, b) => a - b)}`, `released ${released} instead of ${expected}`);
    for (const offset of released) this.#held.delete(offset);
  }

  #finishWrite(isCommitted: boolean): void {
    if (this.#write === null) return;
    // A write that has timed out may have been stored.
    if (isCommitted || this.#random.nextInt(2) === 0) this.#stored.apply(this.#write.change);
    this.#records.finishWrite(isCommitted);
    for (const outcome of this.#write.outcomes) outcome(isCommitted);
    this.#write = null;
  }

  #archive(): void {
    const run = this.#archiving.shift();
    if (run !== undefined) this.#records.finishArchiving(run);
  }

  #reload(): void {
    if (this.#write !== null && this.#random.nextInt(2) === 0) this.#stored.apply(this.#write.change);
    this.#write = null;
    this.#queued = [];
    this.#held.clear();
    this.#records = this.#load();
  }

  #deleteRecords(): void {
    const offset = this.#records.startOffset + this.#random.nextInt(10);
    this.#logStartOffset = Math.min(Math.max(this.#logStartOffset, offset), this.#log.at(-1)!.lastOffset);
    this.#records.followLogStart(this.#logStartOffset);
    for (const held of this.#held.keys()) if (held < this.#logStartOffset) this.#held.delete(held);
  }

  /** Does what the timer and the writer of a share partition do after each change. */
  #settle(): void {
    this.#release(({ deadlineMs }) => deadlineMs <= this.#nowMs);
    const change = this.#write === null ? this.#records.takeUpdate() : null;
    if (change !== null) {
      this.#write = { change, outcomes: this.#queued };
      this.#queued = [];
      this.#checkNoneSkipped(change.startOffset);
    }
    let nextOffset = this.#records.startOffset;
    for (const { firstOffset, lastOffset } of this.#records.runs) {
      check(firstOffset === nextOffset && lastOffset >= firstOffset, 'the runs must cover the window');
      nextOffset = lastOffset + 1;
    }
  }

  #checkNoneSkipped(startOffset: number): void {
    for (let offset = this.#logStartOffset; offset < startOffset; offset++) {
      check(!this.#deliverable.has(offset) || this.#mayBeComplete.has(offset), `${offset} is skipped`);
    }
  }
}

test('a record is held by one member at a time, is not delivered after its acknowledgement, and is never skipped', () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const model = new Model(seed);
    try {
      for (let step = 0; step < STEPS; step++) model.step();
      model.drain();
    } catch (error) {
      throw new Error(`seed ${seed}: ${String(error)}`, { cause: error });
    }
  }
});
