/**
 * Writes the seeds at startup, before clients are served.
 *
 *     empty the topics of an interrupted start → note the time → check the records → write the journal → produce → remove the journal
 *
 * A topic receives its seed only if it has never had a record, so a restart does not load the seed again.
 */

import { isDeepStrictEqual } from 'node:util';
import { LogBoundaries } from '../../../base/log-boundaries.ts';
import type { Logger } from '../../../base/logger.ts';
import { quoted } from '../../../base/phrases.ts';
import { operand, ottlaClient, render, shellFor, wording } from '../../../base/suggestion.ts';
import { formatEndpoint } from '../../../config/listeners.ts';
import { leadersProblem } from '../../client/admin/topic-readiness.ts';
import { createTopic, deleteTopic, topicWithOffsets } from '../../client/admin/topics.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { pollUntil } from '../../client/polling.ts';
import { Producer, type TopicRecords } from '../../client/records/producer.ts';
import { readTopic } from '../../client/records/read-topic.ts';
import { retentionOf } from '../../client/records/target-topics.ts';
import { TestkitError } from '../../public/errors.ts';
import type { TopicDetails } from '../../public/topics.ts';
import { loadedBoundaries, type ShareBoundaries } from '../boundaries.ts';
import { recordName, SEED_SKIPPED, type Seed, seedPartitioner } from './seed.ts';
import type { JournalEntry, SeedJournal } from './seed-journal.ts';

export interface Seeding {
  /** Their topics must have been created. */
  readonly seeds: readonly Seed[];
  /** Null if the data is in memory. */
  readonly journal: SeedJournal | null;
  readonly shareBoundaries: ShareBoundaries;
  readonly logger: Logger;
}

const LEADERS_TIMEOUT_MS = 60_000;

export async function loadSeeds(session: ClientSession, seeding: Seeding): Promise<void> {
  const { seeds, journal, shareBoundaries, logger } = seeding;
  // This also runs without seeds. Otherwise clients could write to such a topic, and a later start would empty it.
  if (journal?.exists === true) {
    for (const entry of journal.read()) await emptyTopic(session, entry, { journal, logger });
    journal.remove();
  }
  const boundaries = new LogBoundaries();
  boundaries.merge(await shareBoundaries([]));
  const inputs: TopicRecords[] = [];
  const entries: JournalEntry[] = [];
  for (const seed of seeds) {
    const { name, id, partitions, replicas, configs } = await readyTopic(session, seed.topic);
    if (partitions.some(({ endOffset }) => endOffset !== 0)) {
      logger.info(SEED_SKIPPED, { topic: name });
      await warnOfLostSeed(session, seed, { id, partitions, boundaries, logger });
    } else if (seed.records.length === 0) {
      logger.warn('the seed has no records', { topic: name });
    } else {
      const partitionAt = seedPartitioner(seed, partitions.length);
      const records = seed.records.map((record, index) => ({ ...record, partition: partitionAt(index) }));
      if (records.some(({ timestamp }) => timestamp !== undefined)) {
        const counts = partitions.map(() => 0);
        for (const { partition } of records) if (partition < counts.length) counts[partition]!++;
        boundaries.set(loadedBoundaries(id, counts, session.clock.nowMs()));
      }
      warnOfSchemaIds(seed, logger);
      inputs.push({ topic: name, records, nameOf: (index) => recordName(seed, index) });
      entries.push({ name, id, partitions: partitions.length, replicas, configs });
    }
  }
  // The earlier boundaries are sent too, for a broker whose disk was replaced.
  await shareBoundaries(boundaries.all());
  if (inputs.length === 0) return;
  const producer = new Producer(session);
  if (journal !== null) {
    await producer.prepare(inputs);
    journal.write(entries);
  }
  await producer.sendAll(inputs);
  journal?.remove();
  for (const { topic, records } of inputs) logger.info('loaded the seed', { topic, records: records.length });
}

/** A seed that was saved from a topic keeps the ids of the registry that its producer used. */
function warnOfSchemaIds(seed: Seed, logger: Logger): void {
  if (seed.carriesId === undefined) return;
  const { field, index } = seed.carriesId;
  logger.warn(
    `the seed's ${field}s seem to have schema ids, which may name other schemas in this registry; save the records ` +
      'with "ottla consume --json --decode", and give the topic a schema',
    { topic: seed.topic, record: recordName(seed, index) },
  );
}

/**
 * Checks the seed's first record, which retention deletes first. Retention has not yet run at the start, so an expired
 * record counts too. The start offset alone proves nothing, because a reset writes the seed again at later offsets.
 */
async function warnOfLostSeed(
  session: ClientSession,
  seed: Seed,
  {
    id,
    partitions,
    boundaries,
    logger,
  }: Pick<TopicDetails, 'id' | 'partitions'> & { boundaries: LogBoundaries; logger: Logger },
): Promise<void> {
  const {
    topic,
    records: [seeded],
  } = seed;
  if (seeded === undefined) return;
  const partition = seedPartitioner(seed, partitions.length)(0);
  try {
    const [first] = await readTopic(session, { topic, partition, max: 1, isolation: 'read_uncommitted' });
    const isSame = first !== undefined && isDeepStrictEqual([first.key, first.value], [seeded.key, seeded.value]);
    const isDeleted = Boolean(partitions[partition]?.startOffset) && !isSame;
    const loadedAtMs = boundaries.find('loaded', id, partition)?.atMs ?? 0;
    const agesFromMs = Math.max(first?.timestamp ?? Number.POSITIVE_INFINITY, loadedAtMs);
    if (!isDeleted && agesFromMs >= (await retentionOf(session, topic)).oldestMs) return;
    const { brokers } = await session.client.metadata([]);
    const problem = isDeleted
      ? 'retention or a client has deleted records of the seed'
      : 'the stored seed is older than retention.ms, so retention may delete its records';
    logger.warn(
      render(
        wording`${problem}; to load the seed again, run "${ottlaClient('topics', 'delete', ...operand(topic))}" and restart; to keep it, set retention.ms=-1 on the topic`,
        shellFor(formatEndpoint(brokers[0]!)),
      ),
      { topic },
    );
  } catch (error) {
    if (!(error instanceof TestkitError)) throw error;
    logger.warn('cannot check whether the topic still has its seed', { topic, error: error.message });
  }
}

/** Describes the topic once all its leaders serve it. */
export async function readyTopic(session: ClientSession, topic: string): Promise<TopicDetails> {
  await pollUntil(session, {
    goal: `the leaders of topic ${quoted(topic)}`,
    timeoutMs: LEADERS_TIMEOUT_MS,
    check: () => leadersProblem(session.client, topic),
  });
  return topicWithOffsets(session, topic);
}

/** The topic is created again, because DeleteRecords refuses compacted topics and does not return to offset 0. */
async function emptyTopic(
  session: ClientSession,
  { id, ...topic }: JournalEntry,
  { journal, logger }: { journal: SeedJournal; logger: Logger },
): Promise<void> {
  const { client } = session;
  const { name } = topic;
  const [existing] = (await client.retrying(() => client.metadata([name]))).topics;
  const exists = existing?.errorCode === 0;
  if (exists && existing.topicId !== id) return;
  logger.warn('the previous start was interrupted while it loaded a seed; emptying the topic', { topic: name });
  try {
    if (exists) await deleteTopic(session, { topic: name });
    await createTopic(session, topic);
  } catch (cause) {
    if (!(cause instanceof TestkitError)) throw cause;
    const problem = `Topic ${quoted(name)} has only a part of its seed, and could not be emptied. ${cause.message}`;
    throw new TestkitError(cause.code, `${problem} To keep the topic as it is, delete ${journal.path}.`, { cause });
  }
}
