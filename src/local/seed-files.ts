/** Reads the seed files of `--seed` and ottla.yaml. */

import { isTooLarge, readLimited } from '../io/limited-read.ts';
import { StartError } from '../node/public-errors.ts';
import { rejectSeeds } from '../node/startup-seeds.ts';
import { type EncodedRecord, RECORDS_MAX } from '../toolkit/client/records/encoded-record.ts';
import { HEADERS_MAX } from '../toolkit/client/records/record-json.ts';
import { mappingIn } from '../toolkit/client/schemas/topic-mapping.ts';
import { hasSchema, type Seed } from '../toolkit/control-api/seeds/seed.ts';
import { parseSeedFile } from '../toolkit/control-api/seeds/seed-file.ts';

export interface SeedArgument {
  readonly topic: string;
  readonly path: string;
}

/** Every broker keeps the seeds in memory for `reset`. */
const SEED_BYTES_MAX = 64 * 1024 * 1024;
const LARGER_DATA = 'Load larger data with "ottla produce" after the start.';

/**
 * Returns one seed per topic, with the records of its files in order. A topic's records are to be encoded with those of
 * `subjects` that are named after it, unless its settings name a schema. Throws a StartError.
 */
export function readSeeds(
  seedArguments: readonly SeedArgument[],
  subjects: readonly string[] = [],
  topics: readonly { readonly name: string; readonly configs?: ReadonlyMap<string, unknown> }[] = [],
): Seed[] {
  const seeds = new Map<string, Seed>();
  let remainingBytes = SEED_BYTES_MAX;
  let headerCount = 0;
  for (const { topic, path } of seedArguments) {
    const bytes = readFile(path, remainingBytes);
    remainingBytes -= bytes.length;
    const earlier = seeds.get(topic) ?? { records: [], files: [] };
    let recordCount = earlier.records.length;
    const count = ({ headers }: EncodedRecord): void => {
      headerCount += headers.length;
      if (++recordCount > RECORDS_MAX) throw excess(path, `the seed of a topic is limited to ${RECORDS_MAX} records.`);
      if (headerCount > HEADERS_MAX.array)
        throw excess(path, `the seeds are limited to ${HEADERS_MAX.array} headers in total.`);
    };
    const mapping = mappingIn(topics.findLast(({ name }) => name === topic)?.configs);
    const encoding = hasSchema(mapping)
      ? mapping
      : {
          ...(subjects.includes(`${topic}-key`) && { keySchema: `${topic}-key` }),
          ...(subjects.includes(`${topic}-value`) && { valueSchema: `${topic}-value` }),
        };
    try {
      const { records, file } = parseSeedFile(path, bytes, count, encoding);
      seeds.set(topic, {
        topic,
        records: [...earlier.records, ...records],
        files: [...earlier.files, file],
        ...(hasSchema(encoding) && { encoding }),
      });
    } catch (error) {
      rejectSeeds(error);
    }
  }
  return [...seeds.values()];
}

function excess(path: string, limit: string): StartError {
  return new StartError(`${path}: ${limit} ${LARGER_DATA}`);
}

function readFile(path: string, bytesMax: number): Buffer {
  try {
    return readLimited(path, bytesMax);
  } catch (error) {
    if (isTooLarge(error))
      throw excess(path, `the seed files are limited to ${SEED_BYTES_MAX / 2 ** 20} MiB in total.`);
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = code === 'ENOENT' ? `there is no such file in ${process.cwd()}` : message;
    throw new StartError(`cannot read the seed file ${path}: ${code === 'EISDIR' ? 'it is a directory' : reason}`);
  }
}
