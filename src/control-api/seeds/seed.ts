/** The records that a topic receives at startup, from `--seed` or from the `topics` option. */
import * as v from 'valibot';
import { quoted } from '../../base/phrases.ts';
import { checked } from '../../client/checked-input.ts';
import { type EncodedRecord, encodeRecord, newRecordsSchema } from '../../client/records/encoded-record.ts';
import { withCopiedRecords } from '../../public/copied-record.ts';
import type { NewRecord } from '../../public/records.ts';

/** A seed is plain data, because the supervisor of a cluster sends it to the brokers' processes. */
export interface Seed {
  readonly topic: string;
  readonly records: readonly EncodedRecord[];
  /** The files that the records came from, in order. The list is empty for the `topics` option. */
  readonly files: readonly SeedFile[];
}

export interface SeedFile {
  readonly path: string;
  readonly recordCount: number;
  /** The line number of each record, or null if the file is one JSON array. */
  readonly lines: readonly number[] | null;
}

/** Validates the `records` of a topic in the `topics` option. Throws a TestkitError. */
export function seedOf(topic: string, given: unknown): Seed {
  const records = withCopiedRecords(given as readonly NewRecord[]);
  const subject = `topic ${quoted(topic)}`;
  checked(subject, v.object({ records: newRecordsSchema() }), { records });
  const encoded = records.map((record, index) => encodeRecord(record, index, subject));
  return { topic, records: encoded, files: [] };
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
