// Reads the golden files, which Apache Kafka's classes and brokers generated (test/golden/README.md).
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { MessageSchema } from '../../src/wire/schema.ts';
import { includesVersion } from '../../src/wire/versions.ts';

const ownDirectory = join(import.meta.dirname, '../golden');
/** GOLDEN_DIR overrides the folder of the vectors, so that other vectors can be tried. */
const goldenDirectory = process.env['GOLDEN_DIR'] ?? ownDirectory;
const ownDatadirDirectory = join(ownDirectory, 'datadir');
/** DATADIR_DIR overrides the folder of the data directories. */
const datadirDirectory = process.env['DATADIR_DIR'] ?? ownDatadirDirectory;

export function datadirFiles(): string[] {
  return readdirSync(datadirDirectory);
}

/** Falls back to the repository's file if DATADIR_DIR lacks it. */
export function datadirPath(name: string): string {
  const path = join(datadirDirectory, name);
  return existsSync(path) ? path : join(ownDatadirDirectory, name);
}

/** Falls back to the repository's file if GOLDEN_DIR lacks it. */
function goldenPath(name: string): string {
  const path = join(goldenDirectory, name);
  return existsSync(path) ? path : join(ownDirectory, name);
}

/** Reads a gzipped JSON Lines file. Integers beyond 2^53 are returned as strings. */
export function readGolden<Row>(name: string): Row[] {
  const text = gunzipSync(readFileSync(goldenPath(name))).toString('utf8');
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line.replace(/([:,[])(-?\d{16,})(?=[,\]}])/g, '$1"$2"')) as Row);
}

/** The fields that Apache Kafka 4.4 renamed, by message. Vectors from an earlier release have the old names. */
const renamedFields: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  StreamsGroupHeartbeatResponse: { acceptableRecoveryLag: 'acceptableRecoveryLagLegacy' },
  TxnOffsetCommitRequest: { generationId: 'generationIdOrMemberEpoch' },
};

/**
 * Gives the fields of a vector their current names. A name that exists in the vector's version is kept, because a later
 * version of a message may use an old name for another field.
 */
export function withCurrentNames(
  schema: MessageSchema,
  version: number,
  json: Record<string, unknown>,
): Record<string, unknown> {
  const nameOf = (name: string): string => {
    const isPresent = includesVersion(schema.fields[name]?.versions, version);
    return isPresent ? name : (renamedFields[schema.name]?.[name] ?? name);
  };
  return Object.fromEntries(Object.entries(json).map(([name, value]) => [nameOf(name), value]));
}

export function goldenFiles(folder: string): string[] {
  return readdirSync(goldenPath(folder)).filter((name) => name.endsWith('.jsonl.gz'));
}

/** Reads a JSON file from test/golden/protocol. */
export function readFacts<Facts>(name: string): Facts {
  return JSON.parse(readFileSync(join(import.meta.dirname, '../golden/protocol', name), 'utf8')) as Facts;
}
