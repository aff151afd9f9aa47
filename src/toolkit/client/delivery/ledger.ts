/** Matches outputs to inputs. It keeps one small entry for each input, and nothing for an output. */
import { CHEAP_ITEMS_PER_STEP, type Steps } from '../../../base/steps.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { TestkitError } from '../../public/errors.ts';
import { partitionName } from '../admin/phrases.ts';
import { sampleOf } from './case-choice.ts';
import { shownId } from './record-ids.ts';
import type { Place, RecordPath } from './record-path.ts';
import { ShardedMap } from './sharded-map.ts';

const INPUTS_MAX = 2_000_000;
/** These estimate the heap that an entry takes, and that its key takes while the order is checked, without the texts. */
const ENTRY_BYTES = 180;
const KEY_BYTES = 100;

/** The caller's list of IDs counts as one partition, whose offsets are the list's indexes. No topic has this name. */
export const ID_LIST = { topic: '', partition: 0 } as const;

export interface Case extends RecordPath {
  readonly id: string;
  readonly outputCount: number;
  /** A later input with the same key, whose output came first. */
  readonly overtakenBy?: Case;
}

export type ViolationKind = 'lost' | 'repeated' | 'reordered';
export type Findings = Record<ViolationKind, { readonly count: number; readonly cases: Case[] }>;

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
}

export class Ledger {
  memoryBytes = 0;
  readonly #limits: { readonly inputsMax: number; readonly bytesMax: number };
  readonly #entries: Entry[] = [];
  readonly #byId = new ShardedMap<Entry>();
  readonly #partitions: TopicPartition[] = [];
  readonly #indexes = new Map<string, number[]>();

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
    };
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
    return true;
  }

  cases(): Case[] {
    return this.#entries.map((entry) => this.#caseOf(entry));
  }

  *findings(): Steps<Findings> {
    const positions: Record<ViolationKind, number[]> = { lost: [], repeated: [], reordered: [] };
    const overtakers: Entry[] = [];
    const earliest = new ShardedMap<Entry>();
    for (let index = this.#entries.length - 1; index >= 0; index--) {
      const entry = this.#entries[index]!;
      if (entry.outputCount !== 1) positions[entry.outputCount === 0 ? 'lost' : 'repeated'].push(index);
      const later = overtakerOf(entry, earliest);
      if (later !== null) {
        positions.reordered.push(index);
        overtakers.push(later);
      }
      if (index % CHEAP_ITEMS_PER_STEP === 0) yield;
    }
    const findingOf = (kind: ViolationKind) => ({
      count: positions[kind].length,
      cases: sampleOf(positions[kind].toReversed()).map((position) => ({
        ...this.#caseOf(this.#entries[position]!),
        ...(kind === 'reordered' && { overtakenBy: this.#caseOf(overtakers[positions[kind].indexOf(position)]!) }),
      })),
    });
    return { lost: findingOf('lost'), repeated: findingOf('repeated'), reordered: findingOf('reordered') };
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

  #caseOf(entry: Entry): Case {
    const { id, outputCount } = entry;
    const at = (index: number, offset: number): Place => {
      const { topic, partition } = this.#partitions[index]!;
      return { topic, partition, offset };
    };
    const outputs = outputCount === 0 ? [] : [at(entry.firstPartition, entry.firstOffset)];
    if (outputCount > 1) outputs.push(at(entry.otherPartition, entry.otherOffset));
    return { id, input: at(entry.partition, entry.offset), outputCount, outputs };
  }
}

/**
 * Order exists only for one key between one input partition and one output partition. For each such path, `earliest`
 * holds the later input whose output came first. If an input has outputs in several partitions, nothing shows which of
 * them was the first, so it is not judged.
 */
function overtakerOf(entry: Entry, earliest: ShardedMap<Entry>): Entry | null {
  const { key, outputCount, partition, firstPartition, otherPartition } = entry;
  if (key === null || outputCount === 0 || (outputCount > 1 && otherPartition !== firstPartition)) return null;
  const path = `${partition} ${firstPartition} ${key}`;
  const shard = earliest.shardOf(path);
  const later = shard.get(path);
  if (later !== undefined && later.firstOffset < entry.firstOffset) return later;
  shard.set(path, entry);
  return null;
}

export function placeName(place: Place): string {
  return place.topic === ID_LIST.topic ? `ids[${place.offset}]` : `${partitionName(place)} offset ${place.offset}`;
}
