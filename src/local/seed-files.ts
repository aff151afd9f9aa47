/** Reads the seed files of `--seed` and ottla.yaml. */

import { isTooLarge, readLimited } from '../io/limited-read.ts';
import { StartError } from '../node/public-errors.ts';
import { type EncodedRecord, RECORDS_MAX } from '../toolkit/client/records/encoded-record.ts';
import { HEADERS_MAX } from '../toolkit/client/records/record-json.ts';
import { RecordSource } from '../toolkit/control-api/seeds/seed.ts';
import { parseSeedFile } from '../toolkit/control-api/seeds/seed-file.ts';

export interface SeedArgument {
  readonly topic: string;
  readonly path: string;
}

/** Every broker keeps the seeds in memory for `reset`. */
const SEED_BYTES_MAX = 64 * 1024 * 1024;
const LARGER_DATA = 'Load larger data with "ottla produce" after the start.';

/** Returns each topic's records, which are those of its files in order. All files share the limits. */
export function seedSources(seeds: readonly SeedArgument[]): Map<string, RecordSource> {
  let remainingBytes = SEED_BYTES_MAX;
  let headerCount = 0;
  const sourceOf = (topic: string): RecordSource =>
    new RecordSource(() => {
      let recordCount = 0;
      const parsed = seeds
        .filter((seed) => seed.topic === topic)
        .map(({ path }) => {
          const bytes = readFile(path, remainingBytes);
          remainingBytes -= bytes.length;
          const count = ({ headers }: EncodedRecord): void => {
            headerCount += headers.length;
            if (++recordCount > RECORDS_MAX)
              throw excess(path, `the seed of a topic is limited to ${RECORDS_MAX} records.`);
            if (headerCount > HEADERS_MAX.array)
              throw excess(path, `the seeds are limited to ${HEADERS_MAX.array} headers in total.`);
          };
          return parseSeedFile(path, bytes, count);
        });
      return { records: parsed.flatMap(({ records }) => records), files: parsed.map(({ file }) => file) };
    });
  return new Map(seeds.map(({ topic }) => [topic, sourceOf(topic)]));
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
