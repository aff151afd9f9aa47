/** Parses `--seed topic=file`, and reads the files. */
import { closeSync, openSync, readSync } from 'node:fs';
import { InvalidArgumentError } from 'commander';
import { topicNameProblem } from '../base/topic-name.ts';
import type { TopicSpec } from '../config/topic-spec.ts';
import { StartError } from '../node/public-errors.ts';
import { rejectSeeds } from '../node/startup-seeds.ts';
import { RECORDS_MAX } from '../testkit/records/encoded-record.ts';
import type { Seed } from '../testkit/seeds/seed.ts';
import { parseSeedFile } from '../testkit/seeds/seed-file.ts';

export interface SeedArgument {
  readonly topic: string;
  readonly path: string;
}

/** Every broker keeps the seeds in memory for `reset`. */
const SEED_BYTES_MAX = 64 * 1024 * 1024;
const CHUNK_BYTES = 256 * 1024;
const LARGER_DATA = 'Load larger data with "ottla produce" after the start.';

export function collectSeed(text: string, seeds: readonly SeedArgument[] = []): SeedArgument[] {
  const [, topic, path] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (topic === undefined || path === undefined) {
    throw new InvalidArgumentError('It must be of the form topic=file, such as orders=orders.jsonl.');
  }
  const problem = topicNameProblem(topic);
  if (problem === null) return [...seeds, { topic, path }];
  throw new InvalidArgumentError(
    topic.includes(':') ? 'Give only the name here, and the partitions with --topic.' : problem,
  );
}

/** Returns one seed per topic, with the records of its files in order. Throws a StartError. */
export function readSeeds(seedArguments: readonly SeedArgument[]): Seed[] {
  const seeds = new Map<string, Seed>();
  let remainingBytes = SEED_BYTES_MAX;
  for (const { topic, path } of seedArguments) {
    const bytes = readFile(path, remainingBytes);
    remainingBytes -= bytes.length;
    const earlier = seeds.get(topic) ?? { records: [], files: [] };
    try {
      const { records, file } = parseSeedFile(path, bytes);
      seeds.set(topic, { topic, records: [...earlier.records, ...records], files: [...earlier.files, file] });
    } catch (error) {
      rejectSeeds(error);
    }
    if (seeds.get(topic)!.records.length > RECORDS_MAX) {
      throw new StartError(`${path}: the seed of a topic is limited to ${RECORDS_MAX} records. ${LARGER_DATA}`);
    }
  }
  return [...seeds.values()];
}

/** Adds the seeds' topics that are not listed yet, with the broker's defaults. */
export function withSeedTopics(topics: readonly TopicSpec[], seeds: readonly Seed[]): TopicSpec[] {
  const unlisted = seeds.filter(({ topic }) => !topics.some(({ name }) => name === topic));
  const defaults = { partitions: -1, replicationFactor: -1, configs: new Map() };
  return [...topics, ...unlisted.map(({ topic }) => ({ name: topic, ...defaults }))];
}

/** Reads until the end of the file, because it may be a pipe, whose size is not known in advance. */
function readFile(path: string, bytesMax: number): Buffer {
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    const file = openSync(path, 'r');
    try {
      const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
      for (let count = 1; count > 0 && size <= bytesMax; size += count) {
        count = readSync(file, buffer);
        chunks.push(Buffer.from(buffer.subarray(0, count)));
      }
    } finally {
      closeSync(file);
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = code === 'ENOENT' ? `there is no such file in ${process.cwd()}` : message;
    throw new StartError(`cannot read the seed file ${path}: ${code === 'EISDIR' ? 'it is a directory' : reason}`);
  }
  if (size <= bytesMax) return Buffer.concat(chunks);
  throw new StartError(
    `${path}: the seed files are limited to ${SEED_BYTES_MAX / 2 ** 20} MiB in total. ${LARGER_DATA}`,
  );
}
