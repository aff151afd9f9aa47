/** Matches outputs to inputs. It keeps one small entry for each input, and nothing for an output. */
import { CHEAP_ITEMS_PER_STEP, type Steps } from '../../../base/steps.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { TestkitError } from '../../public/errors.ts';
import { partitionName } from '../phrases.ts';
import { sampleOf } from './case-choice.ts';
import type { Arrival, Copies } from './expectation.ts';
import { shownId } from './record-ids.ts';
import type { Place, RecordPath } from './record-path.ts';
import { ShardedMap } from './sharded-map.ts';

const INPUTS_MAX = 2_000_000;
/** These estimate the heap that an entry takes, and that its key takes while the order is checked, without the texts. */
const ENTRY_BYTES = 200;
const KEY_BYTES = 100;
const TALLY_BYTES = 400;
/** Further records of one input in one output are not told apart. */
const COPIES_MAX = 1000;
/** An input has records in several partitions of the output. */
const SPLIT = -2;

/** The caller's list of IDs counts as one partition, whose offsets are the list's indexes. No topic has this name. */
export const ID_LIST = { topic: '', partition: 0 } as const;

export interface Case extends RecordPath {
  readonly id: string;
  readonly outputCount: number;
  readonly copies: Copies;
  /** A later input with the same key, whose output came first. */
  readonly overtakenBy?: Case;
}

export type ViolationKind = 'lost' | 'repeated' | 'reordered';
export type Findings = Record<ViolationKind, { readonly count: number; readonly cases: Case[] }>;

/** One combination of copies, which all inputs that have it share. */
interface Tally {
  readonly copies: Copies;
  /** The tally after one more record, by its output. */
  readonly next: Map<string, Tally>;
  inputCount: number;
}

/** In one partition of an output, a later input with the same key came first. */
interface Overtaking {
  readonly later: Entry;
  readonly partition: number;
  readonly offset: number;
  readonly laterOffset: number;
}

/** The partitions are indexes into the ledger's list, because a Place for each would double the memory. */
interface Entry {
  readonly id: string;
  readonly key: string | null;
  readonly partition: number;
  readonly offset: number;
  outputCount: number;
  firstPartition: number;
  firstOffset: number;
  /** It differs from `firstPartition` if the outputs are in more than one partition. */
  otherPartition: number;
  otherOffset: number;
  tally: Tally;
  /** Its first record in the output that is being read. */
  currentPartition: number;
  currentOffset: number;
}

export class Ledger {
  memoryBytes = 0;
  /** Whether the order of any two inputs has been compared. */
  hasComparedOrder = false;
  readonly #limits: { readonly inputsMax: number; readonly bytesMax: number };
  readonly #entries: Entry[] = [];
  readonly #byId = new ShardedMap<Entry>();
  readonly #partitions: TopicPartition[] = [];
  readonly #indexes = new Map<string, number[]>();
  readonly #tallies: Tally[] = [{ copies: new Map(), next: new Map(), inputCount: 0 }];
  readonly #overtakings = new Map<Entry, Overtaking>();
  #hasKeys = false;

  constructor({
    inputsMax = INPUTS_MAX,
    bytesMax = process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit / 2,
  } = {}) {
    this.#limits = { inputsMax, bytesMax };
  }

  get inputCount(): number {
    return this.#entries.length;
  }

  /** Inputs and outputs must be added in the order of their partition. An input without a key has no order. */
  addInput(place: Place, { id, key }: Pick<Entry, 'id' | 'key'>): void {
    const shard = this.#byId.shardOf(id);
    const earlier = shard.get(id);
    if (earlier !== undefined) {
      throw new TestkitError(
        'OTTLA_INVALID_ARGUMENT',
        `The ID ${shownId(id)} is ambiguous: the inputs at ${placeName(this.#caseOf(earlier).input)} and ${placeName(place)} both have it. Identify the records by a header or an expression that is unique, such as value.id.`,
      );
    }
    this.memoryBytes += ENTRY_BYTES + 2 * id.length + (key === null ? 0 : KEY_BYTES + 4 * key.length);
    this.#assertCapacity();
    const entry = {
      id,
      key,
      partition: this.#indexOf(place),
      offset: place.offset,
      outputCount: 0,
      firstPartition: -1,
      firstOffset: -1,
      otherPartition: -1,
      otherOffset: -1,
      tally: this.#tallies[0]!,
      currentPartition: -1,
      currentOffset: -1,
    };
    entry.tally.inputCount++;
    this.#hasKeys ||= key !== null;
    shard.set(id, entry);
    this.#entries.push(entry);
  }

  /** Returns false if no input has the ID. */
  addOutput(place: Place, id: string): boolean {
    const entry = this.#byId.shardOf(id).get(id);
    if (entry === undefined) return false;
    const partition = this.#indexOf(place);
    if (++entry.outputCount === 1) {
      entry.firstPartition = partition;
      entry.firstOffset = place.offset;
    } else if (entry.outputCount === 2 || partition !== entry.firstPartition) {
      entry.otherPartition = partition;
      entry.otherOffset = place.offset;
    }
    if (entry.currentPartition === -1) {
      entry.currentPartition = partition;
      entry.currentOffset = place.offset;
    } else if (entry.currentPartition !== partition) entry.currentPartition = SPLIT;
    entry.tally.inputCount--;
    entry.tally = this.#tallyAfter(entry.tally, place.topic);
    entry.tally.inputCount++;
    return true;
  }

  /**
   * Compares the order in the output whose records have just been added. Order exists only for one key between one input
   * partition and one output partition. For each such path, `earliest` holds the later input whose output came first.
   * If an input has records in several partitions, nothing shows which of them was the first, so it is not judged.
   */
  *endOutput(): Steps<void> {
    if (!this.#hasKeys) return;
    const earliest = new ShardedMap<Entry>();
    for (let index = this.#entries.length - 1; index >= 0; index--) {
      if (index % CHEAP_ITEMS_PER_STEP === 0) yield;
      const entry = this.#entries[index]!;
      const { key, currentPartition: partition, currentOffset: offset } = entry;
      entry.currentPartition = -1;
      if (key === null || partition < 0) continue;

      const path = `${entry.partition} ${partition} ${key}`;
      const shard = earliest.shardOf(path);
      const later = shard.get(path);
      this.hasComparedOrder ||= later !== undefined;
      if (later === undefined || later.currentOffset > offset) shard.set(path, entry);
      else this.#overtakings.getOrInsert(entry, { later, partition, offset, laterOffset: later.currentOffset });
    }
  }

  cases(): Case[] {
    return this.#entries.map((entry) => this.#caseOf(entry));
  }

  /** Returns how many inputs have each combination of copies. */
  inputCounts(): [Copies, number][] {
    return this.#tallies
      .filter(({ inputCount }) => inputCount > 0)
      .map(({ copies, inputCount }) => [copies, inputCount]);
  }

  /** An input that has also become a dead letter is not judged for its order. */
  *findings(arrivalOf: (copies: Copies, id: string) => Arrival): Steps<Findings> {
    const positions: Record<ViolationKind, number[]> = { lost: [], repeated: [], reordered: [] };
    for (const [index, entry] of this.#entries.entries()) {
      const { times, isOrdinary } = arrivalOf(entry.tally.copies, entry.id);
      if (times !== 1) positions[times === 0 ? 'lost' : 'repeated'].push(index);
      if (isOrdinary && this.#overtakings.has(entry)) positions.reordered.push(index);
      if (index % CHEAP_ITEMS_PER_STEP === 0) yield;
    }
    const findingOf = (kind: ViolationKind) => ({
      count: positions[kind].length,
      cases: sampleOf(positions[kind])
        .map((position) => this.#entries[position]!)
        .map((entry) => (kind === 'reordered' ? this.#overtakenCaseOf(entry) : this.#caseOf(entry))),
    });
    return { lost: findingOf('lost'), repeated: findingOf('repeated'), reordered: findingOf('reordered') };
  }

  #tallyAfter(tally: Tally, output: string): Tally {
    const known = tally.next.get(output);
    if (known !== undefined) return known;
    const count = tally.copies.get(output) ?? 0;
    if (count === COPIES_MAX) return tally;
    const next = { copies: new Map(tally.copies).set(output, count + 1), next: new Map(), inputCount: 0 };
    this.memoryBytes += TALLY_BYTES * next.copies.size;
    this.#tallies.push(next);
    tally.next.set(output, next);
    return next;
  }

  #assertCapacity(): void {
    const { inputsMax, bytesMax } = this.#limits;
    if (this.inputCount < inputsMax && this.memoryBytes <= bytesMax) return;
    const limit = this.inputCount < inputsMax ? ' with this heap (--max-old-space-size)' : '';
    throw new TestkitError(
      'OTTLA_LIMIT_EXCEEDED',
      `One check can hold at most ${this.inputCount} inputs${limit}. Check them in parts, with a filter such as partition == 0.`,
    );
  }

  #indexOf({ topic, partition }: TopicPartition): number {
    if (!this.#indexes.has(topic)) this.#indexes.set(topic, []);
    const indexes = this.#indexes.get(topic)!;
    indexes[partition] ??= this.#partitions.push({ topic, partition }) - 1;
    return indexes[partition];
  }

  #placeOf(index: number, offset: number): Place {
    const { topic, partition } = this.#partitions[index]!;
    return { topic, partition, offset };
  }

  #caseOf(entry: Entry): Case {
    const { id, outputCount, tally } = entry;
    const outputs = outputCount === 0 ? [] : [this.#placeOf(entry.firstPartition, entry.firstOffset)];
    if (outputCount > 1) outputs.push(this.#placeOf(entry.otherPartition, entry.otherOffset));
    return { id, input: this.#placeOf(entry.partition, entry.offset), outputCount, outputs, copies: tally.copies };
  }

  #overtakenCaseOf(entry: Entry): Case {
    const { later, partition, offset, laterOffset } = this.#overtakings.get(entry)!;
    const overtakenBy = this.#caseAt(later, this.#placeOf(partition, laterOffset));
    return { ...this.#caseAt(entry, this.#placeOf(partition, offset)), overtakenBy };
  }

  /** Returns the case with `output` as its first. */
  #caseAt(entry: Entry, output: Place): Case {
    const found = this.#caseOf(entry);
    return { ...found, outputs: [output, ...found.outputs.filter((each) => placeName(each) !== placeName(output))] };
  }
}

export function placeName(place: Place): string {
  return place.topic === ID_LIST.topic ? `ids[${place.offset}]` : `${partitionName(place)} offset ${place.offset}`;
}
