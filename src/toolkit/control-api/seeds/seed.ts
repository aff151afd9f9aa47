/** The records that a topic receives at startup, from `--seed` or from the `topics` option. */
import * as v from 'valibot';
import { quoted } from '../../../base/phrases.ts';
import { runToCompletion } from '../../../base/steps.ts';
import { checked } from '../../client/checked-input.ts';
import { type EncodedRecord, newRecordsValidator, recordForSchemas } from '../../client/records/encoded-record.ts';
import { partitionOf } from '../../client/records/partitioner.ts';
import { newRecordsInSteps } from '../../client/records/record-json.ts';
import { withCopiedRecords } from '../../public/copied-record.ts';
import type { NewRecord } from '../../public/records.ts';
import type { Partitioner, ProduceOptions } from '../../public/schemas.ts';

export const SEED_SKIPPED = 'not loading the seed, because the topic has already been written to';

/** A seed is plain data, because the supervisor of a cluster sends it to the brokers' processes. */
export interface Seed {
  readonly topic: string;
  readonly records: readonly EncodedRecord[];
  /** The files that the records came from, in order. The list is empty for the `topics` option. */
  readonly files: readonly SeedFile[];
  /** Present until the records are encoded. Text from a file must fit the topic's schema, unlike a program's. */
  readonly encoding?: ProduceOptions & { readonly isFromFile: boolean };
  /** The first record whose key or value kept a schema id that it came with. */
  readonly carriesId?: { readonly field: 'key' | 'value'; readonly index: number } | undefined;
  readonly partitioner?: Partitioner | undefined;
}

export interface SeedFile {
  readonly path: string;
  readonly recordCount: number;
  /** The line number of each record, or null if the file is one JSON array. */
  readonly lines: readonly number[] | null;
}

/** Records that are read only when all sources of a start are merged, and their topic's options are known. */
export class RecordSource {
  readonly read: (encoding: ProduceOptions) => Pick<Seed, 'records' | 'files'>;

  constructor(read: RecordSource['read']) {
    this.read = read;
  }

  /** Errors begin with `subject`. */
  static ofJson(array: Buffer, subject: string): RecordSource {
    return new RecordSource(() => ({ records: runToCompletion(newRecordsInSteps(array, subject)), files: [] }));
  }
}

/** Validates the `records` of a topic in the `topics` option. Throws a TestkitError. */
export function seedOf(topic: string, given: unknown, options: ProduceOptions = {}, isFromFile = false): Seed {
  const subject = `topic ${quoted(topic)}`;
  const seed = { topic, files: [], partitioner: options.partitioner, encoding: { ...options, isFromFile } };
  if (given instanceof RecordSource) return { ...seed, ...given.read(options) };
  const records = withCopiedRecords(given as readonly NewRecord[], options);
  checked(subject, v.object({ records: newRecordsValidator() }), { records });
  return { ...seed, records: records.map((record, index) => recordForSchemas(record, index, options, subject)) };
}

/**
 * Returns a function that must be called for each of the seed's records in order. The startup and every reset put a
 * record in the same partition. As in other writes, a tombstone follows a value that names its partition.
 */
export function seedPartitioner({ records, partitioner }: Seed, partitionCount: number): (index: number) => number {
  const pinned = new Map<string, number>();
  return (index) => {
    const { key, value, partition } = records[index]!;
    if (key !== null && partitioner === undefined && (partition !== undefined || pinned.size > 0)) {
      const text = key.toString('latin1');
      if (value === null) return partition ?? pinned.get(text) ?? partitionOf(key, partitionCount)!;
      if (partition === undefined) pinned.delete(text);
      else pinned.set(text, partition);
    }
    return (
      partition ??
      partitionOf(key, partitionCount, partitioner) ??
      (partitioner === 'random' ? index % partitionCount : 0)
    );
  };
}

/** Names a record as the user knows it, for error messages. */
export function recordName({ files }: Seed, index: number): string {
  let rest = index;
  for (const { path, recordCount, lines } of files) {
    if (rest < recordCount) return `${lines === null ? `records[${rest}]` : `line ${lines[rest]}`} of ${path}`;
    rest -= recordCount;
  }
  return `records[${index}]`;
}
