/**
 * Writes dead letters (KIP-1191): one record for each offset that a share group archives.
 *
 *     write(range) ──▶ backlog of the share partition ──▶ batch ──▶ leader of the dead-letter partition
 *
 * Each share partition has one batch in flight, so its letters keep their order, and ranges that arrive meanwhile share
 * the next batch. A backlog is bounded by the share partition's limit on in-flight records. A batch is retried for a
 * limited time, also if its outcome is unknown, so a letter may appear twice.
 */
import { Backoffs } from '../../base/backoffs.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { EventSink } from '../../base/event-log.ts';
import type { Offset } from '../../base/flavor.ts';
import type { SliceBudget } from '../../base/steps.ts';
import type { Uuid } from '../../base/uuid.ts';
import { coordinatorKeyOf } from '../../coordinator/share-state/share-key.ts';
import { DEAD_LETTER_QUEUES_SHARE_VERSION, SHARE_VERSION } from '../../metadata/features.ts';
import { type MetadataImage, NO_LEADER } from '../../metadata/metadata-image.ts';
import type { MetricCollection } from '../../metrics/metric-family.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';
import { type ErrorName, errors } from '../../wire/errors.ts';
import type { DeadLetterRange, DeadLetters } from '../dead-letters.ts';
import { featureLevelTooLow, lettersLost, payloadTooLarge, queueMisconfigured } from './dead-letter-events.ts';
import { LetterBatch } from './letter-batch.ts';
import { OriginalRecords } from './original-records.ts';
import { misconfigurationOf, type QueueProblem, type QueueSettings } from './queue-settings.ts';

export interface WriteOutcome {
  readonly error: ErrorName;
  readonly message: string | null;
}

export interface DeadLetterWriterOptions {
  /** Returns null if the group has no dead-letter queue. */
  readonly settingsOf: (groupId: string) => QueueSettings | null;
  readonly image: () => MetadataImage;
  readonly partitions: PartitionLookup;
  /** Creates a topic that accepts dead letters, unless the topic exists. Never rejects. */
  readonly createTopic: (topic: string) => Promise<WriteOutcome>;
  /** Resolves when the batch is committed or has failed. Never rejects. */
  readonly produce: (
    leader: number,
    batch: { readonly topic: string; readonly topicId: Uuid; readonly partition: number; readonly records: Buffer },
  ) => Promise<WriteOutcome>;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly timeBudget: SliceBudget;
  readonly events: EventSink;
}

interface Pending {
  readonly range: DeadLetterRange;
  /** The first offset that is not in a batch yet. */
  nextOffset: Offset;
  readonly resolve: () => void;
}

/** No retry starts after this time, which outlasts the election of a new leader. */
const RETRY_TIMEOUT_MS = 30_000;
const BACKOFF_MIN_MS = 5;
const BACKOFF_MAX_MS = 1000;
const WARNING_INTERVAL_MS = 60_000;

export class DeadLetterWriter implements DeadLetters {
  readonly #options: DeadLetterWriterOptions;
  readonly #backoffs: Backoffs;
  /** The ranges that wait, by share partition. An entry exists while its ranges are being written. */
  readonly #backlogs = new Map<string, Pending[]>();
  /** The groups that were warned about the feature level in the current interval. */
  readonly #warnedGroups = new Set<string>();
  #warningIntervalEndMs = 0;
  #writtenRecords = 0;
  #lostRecords = 0;
  #produceAttempts = 0;
  #failedProduceAttempts = 0;

  constructor(options: DeadLetterWriterOptions) {
    this.#options = options;
    this.#backoffs = new Backoffs(options.timer);
  }

  isEnabled(groupId: string): boolean {
    const { settingsOf, image, clock, events } = this.#options;
    const settings = settingsOf(groupId);
    if (settings === null) return false;
    if ((image().features.get(SHARE_VERSION) ?? 0) >= DEAD_LETTER_QUEUES_SHARE_VERSION) return true;
    if (clock.monotonicMs() >= this.#warningIntervalEndMs) {
      this.#warnedGroups.clear();
      this.#warningIntervalEndMs = clock.monotonicMs() + WARNING_INTERVAL_MS;
    }
    if (!this.#warnedGroups.has(groupId)) events.report(featureLevelTooLow(groupId, settings.topic));
    this.#warnedGroups.add(groupId);
    return false;
  }

  checkQueue(groupId: string): void {
    const { settingsOf, image, events } = this.#options;
    const settings = settingsOf(groupId);
    if (settings === null) return;
    const problem = misconfigurationOf(settings, image().topicsByName.has(settings.topic));
    if (problem !== null) events.report(queueMisconfigured(groupId, settings.topic, problem));
  }

  write(range: DeadLetterRange): Promise<void> {
    return new Promise((resolve) => {
      const key = coordinatorKeyOf(range);
      const pending = { range, nextOffset: range.firstOffset, resolve };
      if (this.#backlogs.get(key)?.push(pending) === undefined) void this.#drain(key, [pending]);
    });
  }

  collectMetrics(samples: MetricCollection): void {
    samples.add('kafka_server_sharegroupmetrics_deadletterqueuerecordcount_total', this.#writtenRecords);
    samples.add('kafka_server_sharegroupmetrics_deadletterqueuetotalproducerequests_total', this.#produceAttempts);
    samples.add(
      'kafka_server_sharegroupmetrics_deadletterqueuefailedproducerequests_total',
      this.#failedProduceAttempts,
    );
    samples.add('ottla_share_lost_dead_letters_total', this.#lostRecords);
  }

  /**
   * Resolves the pending writes without finishing them. Close the share partitions first, so that the records remain
   * ARCHIVING and the next leader writes their letters.
   */
  close(): void {
    this.#backoffs.close();
  }

  async #drain(key: string, backlog: Pending[]): Promise<void> {
    this.#backlogs.set(key, backlog);
    const originals = new OriginalRecords(this.#options.partitions, this.#options.timeBudget);
    // The other ranges of the same acknowledgement join the first batch.
    await Promise.resolve();
    while (backlog.length > 0) {
      const settings = this.#backoffs.isClosed ? null : this.#options.settingsOf(backlog[0]!.range.groupId);
      const doneCount = settings === null ? backlog.length : await this.#writeBatch(backlog, settings, originals);
      for (const { resolve } of backlog.splice(0, doneCount)) resolve();
    }
    this.#backlogs.delete(key);
  }

  /** Writes letters from the front of the backlog, and returns the number of ranges that need no more. */
  async #writeBatch(backlog: readonly Pending[], settings: QueueSettings, originals: OriginalRecords): Promise<number> {
    const { events, timeBudget } = this.#options;
    const { range: source, nextOffset: firstOffset } = backlog[0]!;
    const batch = new LetterBatch(settings.batchSizeMax);
    let doneCount = 0;
    while (doneCount < backlog.length && !this.#backoffs.isClosed) {
      const pending = backlog[doneCount]!;
      const { range, nextOffset } = pending;
      const payload = settings.copiesRecords ? await originals.at(range, nextOffset) : null;
      const outcome = batch.add(range, nextOffset, payload);
      if (outcome === 'full') break;
      if (outcome === 'added-without-payload') events.report(payloadTooLarge(range, nextOffset, settings));
      if (++pending.nextOffset > range.lastOffset) doneCount++;
      if (timeBudget.isSpent()) await timeBudget.nextIteration();
    }
    const failure = await this.#deliver(source, batch);
    if (failure !== null) {
      this.#lostRecords += batch.count;
      events.report(lettersLost(source, { topic: failure.topic, firstOffset, count: batch.count }, failure));
    }
    return doneCount;
  }

  /** Returns null if the batch was written, or if the queue was disabled or this writer closed in the meantime. */
  async #deliver(source: DeadLetterRange, batch: LetterBatch): Promise<(QueueProblem & { topic: string }) | null> {
    const { clock, settingsOf } = this.#options;
    const deadlineMs = clock.monotonicMs() + RETRY_TIMEOUT_MS;
    for (let backoffMs = BACKOFF_MIN_MS; !this.#backoffs.isClosed; backoffMs *= 2) {
      const settings = settingsOf(source.groupId);
      if (settings === null) return null;
      const problem = await this.#attempt(source, settings, batch);
      if (problem === null || this.#backoffs.isClosed) return null;
      const isFinal = !('retriable' in errors[problem.error]) || clock.monotonicMs() >= deadlineMs;
      if (isFinal) return { ...problem, topic: settings.topic };
      await this.#backoffs.wait(Math.min(backoffMs, BACKOFF_MAX_MS));
    }
    return null;
  }

  async #attempt(source: DeadLetterRange, settings: QueueSettings, batch: LetterBatch): Promise<QueueProblem | null> {
    const { image, createTopic, produce, clock } = this.#options;
    const topic = image().topicsByName.get(settings.topic);
    const misconfiguration = misconfigurationOf(settings, topic !== undefined);
    if (misconfiguration !== null) return misconfiguration;
    if (topic === undefined) {
      const { error, message } = await createTopic(settings.topic);
      // The next attempt checks the topic again, because someone else may have created it with other settings.
      if (error === 'NONE') return { error: 'UNKNOWN_TOPIC_OR_PARTITION', reason: 'The topic is being created.' };
      return { error, reason: `Creating the topic failed with ${error}${detail(message)} Create it yourself.` };
    }
    // As in Kafka, the letters of one source partition all go to one partition.
    const partition = source.partition % topic.partitions.size;
    const leader = topic.partitions.get(partition)?.leader ?? NO_LEADER;
    if (leader === NO_LEADER) {
      return { error: 'LEADER_NOT_AVAILABLE', reason: `Its partition ${partition} has no leader. Start its brokers.` };
    }
    this.#produceAttempts++;
    const records = batch.build(clock.nowMs());
    const { error, message } = await produce(leader, { topic: topic.name, topicId: topic.topicId, partition, records });
    if (error === 'NONE') {
      this.#writtenRecords += batch.count;
      return null;
    }
    this.#failedProduceAttempts++;
    const reason = `The write to its partition ${partition} on broker ${leader} failed with ${error}${detail(message)}`;
    const remedy = REMEDIES[error];
    return remedy === undefined ? { error, reason } : { error, setting: remedy[0], reason: `${reason} ${remedy[1]}` };
  }
}

const REMEDIES: Partial<Record<ErrorName, readonly [setting: string, advice: string]>> = {
  MESSAGE_TOO_LARGE: ['max.message.bytes', 'Raise max.message.bytes on the topic.'],
  NOT_ENOUGH_REPLICAS: ['min.insync.replicas', 'Start the missing brokers, or lower min.insync.replicas on the topic.'],
  INVALID_RECORD: ['cleanup.policy', 'A dead letter may have no key, so the topic needs cleanup.policy=delete.'],
};

/** Ends a sentence, with the message if there is one. */
function detail(message: string | null): string {
  return message === null || message === '' ? '.' : `: ${message.replace(/\.$/, '')}.`;
}
