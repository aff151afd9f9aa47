/** A snapshot's topics replace the given topics of the same name, and their seeds, as those of a data directory do. */
import { LoggerLevelTable, leveledLogger } from '../base/leveled-logger.ts';
import type { Logger } from '../base/logger.ts';
import type { TopicSpec } from '../config/sources/topic-spec.ts';
import { warnIfDifferent } from '../node/wanted-topics.ts';
import type { StoredSnapshot } from '../toolkit/control-api/reset/stored-snapshot.ts';
import { SEED_SKIPPED, type Seed } from '../toolkit/control-api/seeds/seed.ts';

interface Content {
  readonly topics: readonly TopicSpec[];
  readonly seeds: readonly Seed[];
}

/** Returns the topics to create and the seeds to load, and logs what does not apply. */
export function contentOfCopy(from: StoredSnapshot, given: Content, output: Logger, logLevel = 'INFO'): Content {
  const levels = new LoggerLevelTable();
  levels.setLevel('root', logLevel);
  const logger = leveledLogger(output, levels);
  const topics = new Map(given.topics.map((topic) => [topic.name, topic]));
  const seeded = new Set(given.seeds.map(({ topic }) => topic));

  const copied: TopicSpec[] = [];
  for (const { name, partitions, replicationFactor, configs } of from.topics) {
    const stored = {
      name,
      partitions: partitions.length,
      replicationFactor,
      configs: new Map(Object.entries(configs)),
    };
    copied.push(stored);
    const wanted = topics.get(name);
    if (wanted) warnIfDifferent({ wanted, stored, remedy: 'start without the snapshot' }, logger);
    topics.delete(name);

    if (!seeded.delete(name)) continue;
    if (partitions.some(({ endOffset }) => endOffset > 0)) logger.child('node').info(SEED_SKIPPED, { topic: name });
    else logger.warn('not loading the seed, because the snapshot has the topic, which is empty', { topic: name });
  }
  return { topics: [...copied, ...topics.values()], seeds: given.seeds.filter(({ topic }) => seeded.has(topic)) };
}
