/** Parses `--seed topic=file` and the partitioner of the seeds. */
import { InvalidArgumentError } from 'commander';
import { topicNameProblem } from '../base/topic-name.ts';
import type { TopicSpec } from '../config/sources/topic-spec.ts';
import type { SeedArgument } from '../local/seed-files.ts';
import { suggestion } from '../toolkit/client/checked-input.ts';
import { PARTITIONERS } from '../toolkit/client/records/partitioner.ts';
import type { Seed } from '../toolkit/control-api/seeds/seed.ts';
import type { Partitioner } from '../toolkit/public/schemas.ts';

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

export function parsePartitioner(text: string): Partitioner {
  const partitioner = PARTITIONERS.find((name) => name === text);
  if (partitioner === undefined) throw new InvalidArgumentError(suggestion(text, PARTITIONERS).trim());
  return partitioner;
}

/** Adds the seeds' topics that are not listed yet, with the broker's defaults. */
export function withSeedTopics(topics: readonly TopicSpec[], seeds: readonly Seed[]): TopicSpec[] {
  const unlisted = seeds.filter(({ topic }) => !topics.some(({ name }) => name === topic));
  const defaults = { partitions: -1, replicationFactor: -1, configs: new Map() };
  return [...topics, ...unlisted.map(({ topic }) => ({ name: topic, ...defaults }))];
}
