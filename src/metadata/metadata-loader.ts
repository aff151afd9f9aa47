/**
 * Turns committed batches of the metadata log into images, and notifies listeners of the changes.
 *
 * The records of a metadata transaction (KIP-868) become visible together. If the transaction is aborted, they never
 * become visible. A snapshot replaces the whole image, and listeners receive the differences between the old image and
 * the new image.
 *
 * Loading thousands of records is time-sliced. The previous image stays current until loading finishes.
 */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { SliceBudget } from '../base/steps.ts';
import type { MetadataRecord } from '../wire/record-framing.ts';
import { type MetadataChanges, MetadataDelta, MetadataError } from './metadata-delta.ts';
import { emptyImage, type MetadataImage, type PartitionImage, type TopicImage } from './metadata-image.ts';

/**
 * A batch of committed metadata records. It omits control records, but `kraftVersion` reports a `kraft.version` that a
 * control record sets.
 */
export interface CommittedBatch {
  readonly baseOffset: Offset;
  /** The offset of the last record in the batch. */
  readonly lastOffset: Offset;
  readonly leaderEpoch: LeaderEpoch;
  readonly appendTimestampMs: number;
  readonly records: readonly MetadataRecord[];
  /** The new `kraft.version`, if a control record in this batch sets it. */
  readonly kraftVersion?: number;
}

/** The complete state at an offset, which replaces the log up to that offset. */
export interface MetadataSnapshot {
  readonly lastContainedOffset: Offset;
  readonly lastContainedEpoch: LeaderEpoch;
  readonly lastContainedTimestampMs: number;
  readonly records: readonly MetadataRecord[];
  readonly kraftVersion: number;
}

/** Listeners run in registration order. The next image is published only after all of them have finished. */
export type MetadataListener = (changes: MetadataChanges, image: MetadataImage) => void | Promise<void>;

export class MetadataLoader {
  readonly #timeBudget: SliceBudget;
  readonly #listeners: MetadataListener[] = [];
  #image: MetadataImage = emptyImage;
  #delta: MetadataDelta | null = null;
  #transactionOpen = false;

  constructor(timeBudget: SliceBudget) {
    this.#timeBudget = timeBudget;
  }

  /** The newest published image. */
  get image(): MetadataImage {
    return this.#image;
  }

  addListener(listener: MetadataListener): void {
    this.#listeners.push(listener);
  }

  /** Applies batches in log order and publishes one image for all of them. Calls must not overlap. */
  async handleCommit(batches: readonly CommittedBatch[]): Promise<void> {
    for (const batch of batches) {
      let offset = batch.baseOffset;
      for (const record of batch.records) {
        if (this.#timeBudget.isSpent()) await this.#timeBudget.nextIteration();
        await this.#replay(record, { offset, epoch: batch.leaderEpoch, timestampMs: batch.appendTimestampMs });
        offset++;
      }
      if (batch.kraftVersion !== undefined) this.#currentDelta().setFeature('kraft.version', batch.kraftVersion);
    }
    const last = batches.at(-1);
    if (last === undefined || this.#transactionOpen) return;
    await this.#publish(last.lastOffset, last.leaderEpoch, last.appendTimestampMs);
  }

  async handleSnapshot(snapshot: MetadataSnapshot): Promise<void> {
    const delta = new MetadataDelta(emptyImage);
    for (const record of snapshot.records) {
      if (this.#timeBudget.isSpent()) await this.#timeBudget.nextIteration();
      delta.replay(record);
    }
    delta.setFeature('kraft.version', snapshot.kraftVersion);
    const { image } = delta.finish({
      offset: snapshot.lastContainedOffset,
      epoch: snapshot.lastContainedEpoch,
      timestampMs: snapshot.lastContainedTimestampMs,
    });
    const previous = this.#image;
    this.#delta = null;
    this.#transactionOpen = false;
    await this.#notifyListeners(differences(previous, image), image);
  }

  async #replay(
    record: MetadataRecord,
    at: { readonly offset: Offset; readonly epoch: LeaderEpoch; readonly timestampMs: number },
  ): Promise<void> {
    switch (record.type) {
      case 'BeginTransactionRecord':
        if (this.#transactionOpen) throw new MetadataError(`offset ${at.offset}: a transaction begins within another`);
        // Publish the records that precede the transaction, so that an abort does not discard them.
        if (this.#delta !== null) await this.#publish(at.offset - 1, at.epoch, at.timestampMs);
        this.#transactionOpen = true;
        return;
      case 'EndTransactionRecord':
        if (!this.#transactionOpen) throw new MetadataError(`offset ${at.offset}: no transaction to end`);
        this.#transactionOpen = false;
        return;
      case 'AbortTransactionRecord':
        if (!this.#transactionOpen) throw new MetadataError(`offset ${at.offset}: no transaction to abort`);
        this.#transactionOpen = false;
        this.#delta = null;
        return;
      default:
        this.#currentDelta().replay(record);
    }
  }

  #currentDelta(): MetadataDelta {
    this.#delta ??= new MetadataDelta(this.#image);
    return this.#delta;
  }

  async #publish(offset: Offset, epoch: LeaderEpoch, timestampMs: number): Promise<void> {
    const { image, changes } = this.#currentDelta().finish({ offset, epoch, timestampMs });
    this.#delta = null;
    await this.#notifyListeners(changes, image);
  }

  async #notifyListeners(changes: MetadataChanges, image: MetadataImage): Promise<void> {
    this.#image = image;
    for (const listener of this.#listeners) {
      const done = listener(changes, image);
      if (done !== undefined) await done;
    }
  }
}

/**
 * Computes what a snapshot changed by comparing the two images in full. The cost is acceptable because snapshots are
 * rarely loaded.
 */
function differences(previous: MetadataImage, image: MetadataImage): MetadataChanges {
  const createdTopics: TopicImage[] = [];
  const changedPartitions: MetadataChanges['changedPartitions'][number][] = [];
  for (const topic of image.topicsById.values()) {
    const before = previous.topicsById.get(topic.topicId);
    if (before === undefined) createdTopics.push(topic);
    for (const [partition, current] of topic.partitions) {
      const old = before?.partitions.get(partition) ?? null;
      if (!samePartition(old, current)) changedPartitions.push({ topic, partition, previous: old, current });
    }
  }
  const deletedTopics = [...previous.topicsById.values()].filter((topic) => !image.topicsById.has(topic.topicId));
  const configKeys = new Set([...previous.configs.resources.keys(), ...image.configs.resources.keys()]);
  return {
    createdTopics,
    deletedTopics,
    changedPartitions,
    changedConfigs: [...configKeys].map((key) => ({
      resourceType: Number(key.slice(0, key.indexOf(':'))),
      resourceName: key.slice(key.indexOf(':') + 1),
    })),
    changedBrokers: [...new Set([...previous.brokers.keys(), ...image.brokers.keys()])],
    featuresChanged: true,
    clientQuotasChanged: true,
    scramCredentialsChanged: true,
    changedAcls: [
      ...[...previous.acls.keys()].filter((id) => !image.acls.has(id)),
      ...[...image.acls.keys()].filter((id) => !previous.acls.has(id)),
    ],
    delegationTokensChanged: true,
  };
}

function samePartition(previous: PartitionImage | null, current: PartitionImage): boolean {
  return (
    previous !== null &&
    previous.partitionEpoch === current.partitionEpoch &&
    previous.leaderEpoch === current.leaderEpoch &&
    previous.leader === current.leader
  );
}
