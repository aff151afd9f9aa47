/**
 * Chooses the partitions of keyed records if the writer names no partitioner. A record replaces or deletes a key only in
 * its own partition, and clients hash keys differently.
 *
 * - A tombstone goes to its key's newest value. If the samples have none, it is placed like a value.
 * - A value follows the topic's evident partitioner.
 * - Without one, a value stays with its key if some client would put it there, and otherwise follows Java's partitioner.
 *
 * A record's partition depends on its own key and on the topic, and never on the other keys of the write.
 */

import { CHEAP_ITEMS_PER_STEP, runTimeSliced, type Steps } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import type { RecordData } from '../../public/records.ts';
import type { Partitioner } from '../../public/schemas.ts';
import type { ClientSession } from '../client-session.ts';
import type { TopicMetadata } from '../cluster-client.ts';
import type { EncodedRecord } from './encoded-record.ts';
import { type Depth, sampleKeys } from './key-sample.ts';
import { CLIENT_PARTITIONERS, evidentPartitioner, partitionOf } from './partitioner.ts';

export interface PlacedRecords {
  /** The partitioner applies to the records that name no partition. */
  readonly records: readonly EncodedRecord[];
  readonly partitioner: Partitioner;
}

interface Place {
  partition: number;
  isTombstone: boolean;
  readonly timestamp: number;
  readonly offset: number;
}

/** The place of each key's newest value, or else of its newest tombstone. The keys are bytes, as Latin-1 text. */
type Places = Map<string, Place>;

/** Serves one topic, and takes each sample only once, so that a long input does not change its partitioner halfway. */
export class KeyPlacer {
  /** It is null if the topic has no evidence, and undefined until a write has needed it. */
  evident: Partitioner | null | undefined;
  readonly #session: ClientSession;
  /** Each includes the shallower ones, because a deeper sample can reach its limit before the newest records. */
  readonly #samples = new Map<Depth, Places>();
  #hasReadAll = false;
  #tracksKeys: boolean | undefined;

  constructor(session: ClientSession, evident?: Partitioner | null) {
    this.#session = session;
    this.evident = evident;
  }

  async place(topic: TopicMetadata, records: readonly EncodedRecord[]): Promise<PlacedRecords> {
    if (this.evident === undefined && records.some(isHashed)) {
      this.evident = (await this.#evidentAt(topic, 'shallow')) ?? (await this.#evidentAt(topic, 'deep'));
    }
    const partitioner = this.evident ?? 'java';
    const partitionCount = topic.partitions.length;
    if (this.evident === undefined || partitionCount <= 1) return { records, partitioner };

    const tombstones = records.filter((record) => record.value === null && isHashed(record));
    if (this.evident === null || tombstones.length > 0) {
      const deep = await this.#sample(topic, 'deep');
      if (tombstones.some(({ key }) => !isValue(deep.get(textOf(key!))))) await this.#sample(topic, 'deepest');
    }
    const places = this.#samples.get('deep');
    if (places === undefined) return { records, partitioner };

    // Most long inputs have only values, for a topic whose keys are all where the partitioner puts them.
    this.#tracksKeys ??= [...places].some(
      ([text, { partition }]) => partitionOf(Buffer.from(text, 'latin1'), partitionCount, partitioner) !== partition,
    );
    this.#tracksKeys ||= tombstones.length > 0 || records.some((record) => record.key !== null && !isHashed(record));
    if (!this.#tracksKeys) return { records, partitioner };
    const steps = this.#withExceptions(records, { partitioner, partitionCount, hasTombstones: tombstones.length > 0 });
    return { records: await runTimeSliced(steps, timeSlices(this.#session)), partitioner };
  }

  *#withExceptions(
    records: readonly EncodedRecord[],
    write: { partitioner: Partitioner; partitionCount: number; hasTombstones: boolean },
  ): Steps<EncodedRecord[]> {
    const { partitioner, partitionCount, hasTombstones } = write;
    const deep = this.#samples.get('deep')!;
    const deepest = this.#samples.get('deepest') ?? deep;
    const newValues = new Map<string, number>();
    const choose = (key: Buffer, text: string, isTombstone: boolean): number | undefined => {
      const place = deep.get(text);
      if (isTombstone) {
        const holder = newValues.get(text) ?? [place, deepest.get(text)].find(isValue)?.partition;
        // The topic may have been created again with fewer partitions.
        if (holder !== undefined && holder < partitionCount) return holder;
      }
      if (this.evident !== null || place === undefined) return undefined;
      const isExplained = CLIENT_PARTITIONERS.some(
        (name) => partitionOf(key, partitionCount, name) === place.partition,
      );
      return isExplained ? place.partition : undefined;
    };

    const placed = [...records];
    for (let index = 0; index < records.length; index++) {
      if ((index + 1) % CHEAP_ITEMS_PER_STEP === 0) yield;
      const record = records[index]!;
      const { key, value } = record;
      if (key === null) continue;
      const text = textOf(key);
      if (!hasTombstones && !deepest.has(text)) continue;
      const partition =
        record.partition ?? choose(key, text, value === null) ?? partitionOf(key, partitionCount, partitioner)!;
      placed[index] = { ...record, partition };

      // A later tombstone must find this value, which is newer than the samples.
      if (value !== null) {
        newValues.set(text, partition);
        for (const place of [deep.get(text), deepest.get(text)])
          if (place !== undefined) Object.assign(place, { partition, isTombstone: false });
      }
    }
    return placed;
  }

  async #evidentAt(topic: TopicMetadata, depth: Depth): Promise<Partitioner | null> {
    const places = [...(await this.#sample(topic, depth))]
      .sort(([, a], [, b]) => byRelevance(a, b))
      .map(([text, { partition }]) => ({ key: Buffer.from(text, 'latin1'), partition }));
    return evidentPartitioner(places, topic.partitions.length);
  }

  async #sample(topic: TopicMetadata, depth: Depth): Promise<Places> {
    const known = this.#samples.get(depth);
    if (known !== undefined) return known;
    const places: Places = new Map([...this.#samples.values()].at(-1));
    if (!this.#hasReadAll && topic.partitions.length > 1) {
      const { records, isComplete } = await sampleKeys(this.#session, topic.name!, depth);
      await runTimeSliced(addPlaces(places, records), timeSlices(this.#session));
      this.#hasReadAll = isComplete;
    }
    this.#samples.set(depth, places);
    return places;
  }
}

function* addPlaces(places: Places, records: readonly RecordData[]): Steps<void> {
  for (const [index, { key, value, partition, timestamp, offset }] of records.entries()) {
    if ((index + 1) % CHEAP_ITEMS_PER_STEP === 0) yield;
    if (key === null) continue;
    const text = textOf(key);
    const place = { partition, isTombstone: value === null, timestamp, offset };
    const known = places.get(text);
    if (known === undefined || byRelevance(place, known) < 0) places.set(text, place);
  }
}

/** The newest comes first. Tombstones come last, because they may have missed their keys. */
function byRelevance(a: Place, b: Place): number {
  return Number(a.isTombstone) - Number(b.isTombstone) || b.timestamp - a.timestamp || b.offset - a.offset;
}

function isValue(place: Place | undefined): boolean {
  return place?.isTombstone === false;
}

function isHashed({ key, partition }: EncodedRecord): boolean {
  return key !== null && partition === undefined;
}

function textOf(key: Buffer): string {
  return key.toString('latin1');
}
