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
  /** Present until the records are encoded. Each key or value that has a schema is JSON text until then. */
  readonly encoding?: ProduceOptions;
  /** Takes the place of `encoding` once the records are encoded. */
  readonly encodedWith?: ProduceOptions;
  readonly partitioner?: Partitioner | undefined;
}

export interface SeedFile {
  readonly path: string;
  readonly recordCount: number;
  /** The line number of each record, or null if the file is one JSON array. */
  readonly lines: readonly number[] | null;
}

/** Records as JSON text. Their bytes depend on their schemas, so they are parsed only when all sources are merged. */
export class RecordSource {
  readonly read: (encoding: ProduceOptions) => Pick<Seed, 'records' | 'files'>;

  constructor(read: RecordSource['read']) {
    this.read = read;
  }

  /** Errors begin with `subject`. */
  static ofJson(array: Buffer, subject: string): RecordSource {
    return new RecordSource((encoding) => ({
      records: runToCompletion(newRecordsInSteps(array, subject, undefined, encoding)),
      files: [],
    }));
  }
}

export function hasSchema({ keySchema, valueSchema }: ProduceOptions): boolean {
  return keySchema !== undefined || valueSchema !== undefined;
}

/** Validates the `records` of a topic in the `topics` option. Throws a TestkitError. */
export function seedOf(topic: string, given: unknown, options: ProduceOptions = {}): Seed {
  const subject = `topic ${quoted(topic)}`;
  const seed = { topic, files: [], partitioner: options.partitioner, ...(hasSchema(options) && { encoding: options }) };
  if (given instanceof RecordSource) return { ...seed, ...given.read(options) };
  const records = withCopiedRecords(given as readonly NewRecord[], options);
  checked(subject, v.object({ records: newRecordsValidator() }), { records });
  return { ...seed, records: records.map((record, index) => recordForSchemas(record, index, options, subject)) };
}

/** The startup and every reset put a record in the same partition. */
export function seedPartition({ records, partitioner }: Seed, index: number, partitionCount: number): number {
  const { key, partition } = records[index]!;
  return (
    partition ??
    partitionOf(key, partitionCount, partitioner) ??
    (partitioner === 'random' ? index % partitionCount : 0)
  );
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
