/**
 * Tracks the idempotent and transactional producers of a log (KIP-98). For each producer, it keeps the last five
 * batches, which are used to detect duplicates and sequence gaps. It also keeps the number of consecutive sequence
 * numbers that the log has received from the producer, and the producer's open transaction.
 *
 * `check` only reads the state and `update` changes it. Live appends, recovery and replication all use `update`, so a
 * restart reproduces the same state, except that a snapshot stores only a producer's last batch (retry-search.ts).
 * A transaction moves through these states:
 *
 *     (first transactional batch) -> ongoing -> (marker) -> unreplicated -> (high watermark passes the marker) -> gone
 *
 * While it is ongoing or unreplicated, it holds back the last stable offset.
 */

import type { LeaderEpoch, Offset, ProducerEpoch } from '../../base/flavor.ts';
import { clampLong, type Long } from '../../base/long.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import type { ErrorName } from '../../wire/errors.ts';
import { bumpsEpoch, readEndTransactionMarker } from '../../wire/records/control-batch.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { readRecords } from '../../wire/records/records.ts';
import type { AppendAsLeaderOptions, ProducerBatch, TransactionGuard, VerifiedProducer } from '../log-types.ts';
import type { AbortedTransaction } from '../segment/transaction-index.ts';
import type { EarlierBatches } from './earlier-batches.ts';

/**
 * The number of batches retained per producer. Clients keep at most five requests in flight per broker. `hasEarlier`
 * handles retries of older batches.
 */
const BATCHES_RETAINED = 5;
const NO_EPOCH = -1;
const NO_SEQUENCE = -1;
/** Sequence numbers wrap around to 0 at this value. */
const SEQUENCE_COUNT = 0x8000_0000;

export class ProducerEntry {
  readonly producerId: number;
  /** -1 if the log has no data from this producer any more, in which case any sequence is accepted. */
  producerEpoch: ProducerEpoch = NO_EPOCH;
  coordinatorEpoch = -1;
  lastTimestampMs: Long = -1;
  /** -1 when no transaction is open. */
  currentTransactionFirstOffset: Offset = -1;
  /** The producer's most recent batches, oldest first. There are at most five. */
  readonly batches: ProducerBatch[] = [];
  /**
   * The number of consecutive sequence numbers that this log has received, counting back from the last sequence number.
   * The count is capped at half the sequence space. Sequence numbers wrap around, so a number that is further back
   * would be interpreted as a future one.
   */
  gaplessCount = 0;
  /** The number of sequence numbers, counting back from the last one, that were appended in `leaderEpoch`. */
  leaderCount = 0;
  /** The leader epoch of the last batch, or -1 if the entry comes from a snapshot, which does not store it. */
  leaderEpoch: LeaderEpoch = -1;
  /** The batches before the one that a snapshot stored. Null if this producer epoch has no batch from a snapshot. */
  earlier: EarlierBatches | null = null;

  constructor(producerId: number) {
    this.producerId = producerId;
  }

  get lastSequence(): number {
    return this.batches.length === 0 ? NO_SEQUENCE : this.batches[this.batches.length - 1]!.lastSequence;
  }

  /** -1 when there is no batch. */
  get lastDataOffset(): Offset {
    return this.batches.length === 0 ? -1 : this.batches[this.batches.length - 1]!.lastOffset;
  }

  get lastOffsetDelta(): number {
    return this.batches.length === 0 ? 0 : this.batches[this.batches.length - 1]!.offsetDelta;
  }

  setEpoch(producerEpoch: ProducerEpoch): void {
    if (this.producerEpoch === producerEpoch) return;
    this.batches.length = 0;
    this.earlier = null;
    this.producerEpoch = producerEpoch;
  }

  addBatch(
    lastSequence: number,
    lastOffset: Offset,
    offsetDelta: number,
    timestampMs: Long,
    leaderEpoch: LeaderEpoch = -1,
  ): void {
    const count = offsetDelta + 1;
    this.leaderCount =
      leaderEpoch === this.leaderEpoch ? Math.min(this.leaderCount + count, SEQUENCE_COUNT / 2) : count;
    this.leaderEpoch = leaderEpoch;
    const isNext = this.batches.length > 0 && sequencesFrom(this.lastSequence, lastSequence) === count;
    this.gaplessCount = isNext ? Math.min(this.gaplessCount + count, SEQUENCE_COUNT / 2) : count;
    if (this.batches.length < BATCHES_RETAINED) {
      this.batches.push({ lastSequence, lastOffset, offsetDelta, timestampMs });
    } else {
      // Reuse the oldest object to avoid an allocation, because this runs for every appended batch.
      const reused = this.batches.shift()!;
      reused.lastSequence = lastSequence;
      reused.lastOffset = lastOffset;
      reused.offsetDelta = offsetDelta;
      reused.timestampMs = timestampMs;
      this.batches.push(reused);
    }
    this.lastTimestampMs = timestampMs;
  }

  findDuplicate(producerEpoch: ProducerEpoch, baseSequence: number, lastSequence: number): ProducerBatch | null {
    if (producerEpoch !== this.producerEpoch) return null;
    const isOriginal = (candidate: ProducerBatch): boolean =>
      candidate.lastSequence === lastSequence &&
      batch.decrementSequence(candidate.lastSequence, candidate.offsetDelta) === baseSequence;
    return this.batches.find(isOriginal) ?? this.#earlierOf(producerEpoch)?.found.find(isOriginal) ?? null;
  }

  /** Returns the search that may still find the batch that ends with `lastSequence`, or null if there is none. */
  unfinishedSearch(producerEpoch: ProducerEpoch, lastSequence: number): EarlierBatches | null {
    const earlier = this.#earlierOf(producerEpoch);
    if (earlier === null || earlier.bytesLeft <= 0) return null;
    const distance = sequencesFrom(lastSequence, earlier.baseSequence);
    return distance > 0 && distance < SEQUENCE_COUNT / 2 ? earlier : null;
  }

  /** Sequence numbers wrap around, so batches that lie half the sequence space back could be mistaken for new ones. */
  #earlierOf(producerEpoch: ProducerEpoch): EarlierBatches | null {
    const { earlier } = this;
    if (earlier?.producerEpoch !== producerEpoch) return null;
    return this.lastDataOffset - earlier.endOffset < SEQUENCE_COUNT / 2 ? earlier : null;
  }

  /**
   * Whether a batch is certainly a duplicate of a batch that is older than the five retained batches and was written by
   * an earlier leader.
   *
   * A correct producer can send such a duplicate after a leader change. It sends new batches to the new leader while
   * requests to the old leader are still in flight, and it retries those requests afterwards. However, a correct
   * producer never retries such an old batch to the leader that appended it.
   *
   * Returns false if the batch is older than everything that the log knows about the producer, because the batch may
   * then really be missing from the log.
   */
  hasEarlier(producerEpoch: ProducerEpoch, baseSequence: number, lastSequence: number): boolean {
    if (producerEpoch !== this.producerEpoch || this.batches.length === 0) return false;
    let rememberedCount = 0;
    for (const { offsetDelta } of this.batches) rememberedCount += offsetDelta + 1;
    const first = sequencesFrom(baseSequence, this.lastSequence);
    const last = sequencesFrom(lastSequence, this.lastSequence);
    return Math.max(rememberedCount, this.leaderCount) <= last && last <= first && first < this.gaplessCount;
  }
}

function sequencesFrom(earlier: number, later: number): number {
  return later >= earlier ? later - earlier : later + SEQUENCE_COUNT - earlier;
}

interface Transaction {
  readonly producerId: number;
  readonly firstOffset: Offset;
  /** The offset of the marker, or -1 while the transaction is open. */
  lastOffset: Offset;
}

/** The complete producer state as plain data, which can be sent to another thread. */
export interface ProducerStateContent {
  readonly producers: readonly Pick<
    ProducerEntry,
    | 'producerId'
    | 'producerEpoch'
    | 'coordinatorEpoch'
    | 'lastTimestampMs'
    | 'currentTransactionFirstOffset'
    | 'batches'
    | 'gaplessCount'
    | 'leaderCount'
    | 'leaderEpoch'
    | 'earlier'
  >[];
  readonly ongoing: readonly Transaction[];
  readonly unreplicated: readonly Transaction[];
  readonly mapEndOffset: Offset;
  readonly snapshotOffset: Offset;
  readonly recentSnapshots: readonly RecentSnapshot[];
  readonly bytesSinceSnapshot: number;
}

/** An in-memory snapshot in the format of `<offset>.snapshot`. */
export interface RecentSnapshot {
  readonly offset: Offset;
  readonly bytes: Uint8Array;
}

const NO_SNAPSHOTS: readonly RecentSnapshot[] = [];

interface Verification {
  readonly guard: TransactionGuard;
  readonly producerEpoch: ProducerEpoch;
  readonly bumpsEpoch: boolean;
  lowestSequence: number;
  startedMs: number;
}

type CheckOptions = Pick<AppendAsLeaderOptions, 'origin' | 'transactionGuard' | 'transactionVersion'>;

export type ProducerCheck =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'duplicate'; readonly batch: ProducerBatch }
  /** The batch is a duplicate of an older batch that lies somewhere below `endOffset`. */
  | { readonly kind: 'earlierDuplicate'; readonly endOffset: Offset }
  | { readonly kind: 'refused'; readonly error: ErrorName; readonly message: string };

const NO_PRODUCER_EPOCH: ProducerEpoch = -1;
const ACCEPTED: ProducerCheck = { kind: 'accepted' };

export class ProducerState {
  readonly #topicPartition: TopicPartition;
  /** `producer.id.expiration.ms` */
  readonly #expirationMs: () => number;
  /** This map and `#verifications` are allocated on first use, because most of a broker's logs need neither. */
  #producers: Map<number, ProducerEntry> | null = null;
  /** The open transactions, in ascending order of first offset. */
  #ongoing: Transaction[] = [];
  /** Completed transactions whose marker is not known to be below the high watermark, in marker order. */
  #unreplicated: Transaction[] = [];
  /** Transactions being verified with the coordinator (KIP-890). A restart drops them, and the producers retry. */
  #verifications: Map<number, Verification> | null = null;
  /** The exclusive end offset of the batches that have been applied to this state. */
  mapEndOffset: Offset = 0;
  /** The offset of the latest snapshot file. */
  snapshotOffset: Offset = 0;
  /** In-memory snapshots in ascending order of offset; see `keepRecentSnapshot`. */
  recentSnapshots = NO_SNAPSHOTS;
  /** The number of bytes appended since the last in-memory snapshot or segment roll. */
  bytesSinceSnapshot = 0;

  constructor(topicPartition: TopicPartition, expirationMs: () => number) {
    this.#topicPartition = topicPartition;
    this.#expirationMs = expirationMs;
  }

  get producerCount(): number {
    return this.#producers?.size ?? 0;
  }

  producer(producerId: number): ProducerEntry | undefined {
    return this.#producers?.get(producerId);
  }

  producers(): Iterable<ProducerEntry> {
    return this.#producers?.values() ?? [];
  }

  clear(mapEndOffset: Offset): void {
    this.#producers = null;
    this.#ongoing = [];
    this.#unreplicated = [];
    this.#verifications = null;
    this.mapEndOffset = mapEndOffset;
    this.snapshotOffset = mapEndOffset;
    this.forgetRecentSnapshots();
  }

  forgetRecentSnapshots(): void {
    this.recentSnapshots = NO_SNAPSHOTS;
    this.bytesSinceSnapshot = 0;
  }

  content(): ProducerStateContent {
    return {
      producers: [...this.producers()],
      ongoing: this.#ongoing,
      unreplicated: this.#unreplicated,
      mapEndOffset: this.mapEndOffset,
      snapshotOffset: this.snapshotOffset,
      recentSnapshots: this.recentSnapshots,
      bytesSinceSnapshot: this.bytesSinceSnapshot,
    };
  }

  /**
   * Restores the state that `content` returned. Unlike a snapshot file, that state includes all retained batches and
   * the unreplicated transactions.
   */
  restore(content: ProducerStateContent): void {
    this.clear(content.mapEndOffset);
    for (const producer of content.producers) Object.assign(this.#entry(producer.producerId), producer);
    // Do not use `push(...)` here: there may be millions of transactions, more than a call accepts as arguments.
    this.#ongoing = [...content.ongoing];
    this.#unreplicated = [...content.unreplicated];
    this.snapshotOffset = content.snapshotOffset;
    this.recentSnapshots = content.recentSnapshots;
    this.bytesSinceSnapshot = content.bytesSinceSnapshot;
  }

  /** Adds an entry from a snapshot, unless it has expired. */
  load(entry: ProducerEntry, nowMs: number): void {
    if (this.#isExpired(entry, nowMs)) return;
    this.#producers ??= new Map();
    this.#producers.set(entry.producerId, entry);
    if (entry.currentTransactionFirstOffset >= 0) {
      this.#addOngoing({
        producerId: entry.producerId,
        firstOffset: entry.currentTransactionFirstOffset,
        lastOffset: -1,
      });
    }
  }

  /** Checks whether the batch at `position`, whose offsets are already assigned, may be appended. */
  check(buffer: Buffer, position: number, options: CheckOptions): ProducerCheck {
    const producerId = batch.producerId(buffer, position);
    if (producerId < 0) return ACCEPTED;
    const checked = this.#check(producerId, buffer, position, options);
    const { transactionGuard } = options;
    if (checked !== ACCEPTED || transactionGuard === undefined) return checked;
    return this.#checkVerified(producerId, buffer, position, transactionGuard);
  }

  #check(producerId: number, buffer: Buffer, position: number, options: CheckOptions): ProducerCheck {
    const { origin } = options;
    const entry = this.#producers?.get(producerId);
    const producerEpoch = batch.producerEpoch(buffer, position);
    const checksEpoch = origin !== 'replication' && origin !== 'raft-leader';
    if (entry === undefined) {
      // An unknown producer is treated as having epoch -1.
      if (checksEpoch && producerEpoch < NO_PRODUCER_EPOCH) return this.#oldEpoch(buffer, position, NO_PRODUCER_EPOCH);
      // An unknown producer may start at any sequence (KIP-360), because its state may have expired or the topic may
      // have been recreated.
      return ACCEPTED;
    }

    const attributes = batch.attributes(buffer, position);
    const control = batch.isControl(attributes);
    const baseSequence = batch.baseSequence(buffer, position);
    // A batch with the next expected sequence cannot be a duplicate. Skipping the search for duplicates avoids CPU
    // cache misses when there are hundreds of producers.
    if (origin === 'client' && !control && baseSequence !== entry.lastSequence + 1) {
      const lastSequence = batch.lastSequence(buffer, position);
      const found = entry.findDuplicate(producerEpoch, baseSequence, lastSequence);
      if (found !== null) return { kind: 'duplicate', batch: found };
      if (entry.hasEarlier(producerEpoch, baseSequence, lastSequence)) {
        const { lastOffset, offsetDelta } = entry.batches[0]!;
        return { kind: 'earlierDuplicate', endOffset: lastOffset - offsetDelta };
      }
    }

    if (checksEpoch && producerEpoch < entry.producerEpoch) {
      return this.#oldEpoch(buffer, position, entry.producerEpoch);
    }
    if (control) return this.#checkMarker(entry, buffer, position, options);
    if (origin === 'client') {
      const refused = this.#checkSequence(entry, producerEpoch, buffer, position);
      if (refused !== null) return refused;
    }

    if (entry.currentTransactionFirstOffset >= 0 && !batch.isTransactional(attributes)) {
      return {
        kind: 'refused',
        error: 'INVALID_TXN_STATE',
        message:
          `Producer ${producerId} has an open transaction in ${this.#name()}, but its batch at offset ` +
          `${batch.baseOffset(buffer, position)} is not transactional. Commit or abort the transaction first.`,
      };
    }
    return ACCEPTED;
  }

  /**
   * A batch that opens a transaction must have been verified with the coordinator since the producer's previous
   * transaction ended. Otherwise the new transaction could stay open forever.
   */
  #checkVerified(producerId: number, buffer: Buffer, position: number, guard: TransactionGuard): ProducerCheck {
    if (!batch.isTransactional(batch.attributes(buffer, position))) return ACCEPTED;
    const entry = this.#producers?.get(producerId);
    if ((entry?.currentTransactionFirstOffset ?? -1) >= 0) return ACCEPTED;
    const verification = this.#verifications?.get(producerId);
    if (verification === undefined || verification.guard !== guard) {
      return {
        kind: 'refused',
        error: 'INVALID_TXN_STATE',
        message: 'The batch does not belong to an open transaction. Abort the transaction and begin a new one.',
      };
    }
    const baseSequence = batch.baseSequence(buffer, position);
    // If the producer's epoch is bumped for each transaction, the transaction must start at sequence 0. The lowest
    // sequence seen during verification may be higher than that, because this broker never saw a first batch that was
    // rejected before it hosted the partition.
    const isNew = verification.bumpsEpoch && (entry === undefined || entry.batches.length === 0);
    const lowestSequence = isNew ? 0 : verification.lowestSequence;
    if (baseSequence <= lowestSequence) return ACCEPTED;
    return {
      kind: 'refused',
      error: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
      message:
        `Producer ${producerId} sent sequence ${baseSequence} to ${this.#name()} at offset ` +
        `${batch.baseOffset(buffer, position)}, but its transaction starts at sequence ${lowestSequence}. ` +
        'Resend the earlier batches first.',
    };
  }

  /** Returns null if the producer's transaction is already open in this log and needs no verification. */
  startVerification(producer: VerifiedProducer, nowMs: number): TransactionGuard | null {
    const { producerId, producerEpoch, baseSequence, bumpsEpoch } = producer;
    const entry = this.#producers?.get(producerId);
    if (entry !== undefined && entry.producerEpoch === producerEpoch && entry.currentTransactionFirstOffset >= 0) {
      return null;
    }
    const known = this.#verifications?.get(producerId);
    if (known !== undefined && known.producerEpoch >= producerEpoch) {
      // Several requests may be in flight, and the one with the lowest sequence must be appended first.
      if (known.producerEpoch === producerEpoch) {
        known.lowestSequence = Math.min(known.lowestSequence, baseSequence);
        known.startedMs = nowMs;
      }
      return known.guard;
    }
    const guard: TransactionGuard = { producerId };
    this.#verifications ??= new Map();
    this.#verifications.set(producerId, {
      guard,
      producerEpoch,
      bumpsEpoch,
      lowestSequence: baseSequence,
      startedMs: nowMs,
    });
    return guard;
  }

  #oldEpoch(buffer: Buffer, position: number, lastEpoch: ProducerEpoch): ProducerCheck {
    return {
      kind: 'refused',
      error: 'INVALID_PRODUCER_EPOCH',
      message:
        `Producer ${batch.producerId(buffer, position)} sent stale epoch ${batch.producerEpoch(buffer, position)} to ` +
        `${this.#name()} at offset ${batch.baseOffset(buffer, position)}; its current epoch is ${lastEpoch}. ` +
        'Initialize the producer again.',
    };
  }

  #checkSequence(
    entry: ProducerEntry,
    producerEpoch: ProducerEpoch,
    buffer: Buffer,
    position: number,
  ): ProducerCheck | null {
    const baseSequence = batch.baseSequence(buffer, position);
    // The log has no data from this producer, so it may continue at any sequence.
    if (entry.producerEpoch === NO_EPOCH) return null;
    if (producerEpoch !== entry.producerEpoch) {
      if (baseSequence === 0) return null;
      return {
        kind: 'refused',
        error: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
        message:
          `Producer ${entry.producerId} moved from epoch ${entry.producerEpoch} to ${producerEpoch} with sequence ` +
          `${baseSequence} in ${this.#name()} at offset ${batch.baseOffset(buffer, position)}. ` +
          'Start a new epoch at sequence zero.',
      };
    }
    const lastSequence = entry.lastSequence;
    if (baseSequence === lastSequence + 1 || (baseSequence === 0 && lastSequence === 0x7fff_ffff)) return null;
    return {
      kind: 'refused',
      error: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
      message:
        `Producer ${entry.producerId} sent sequence ${baseSequence} to ${this.#name()} at offset ` +
        `${batch.baseOffset(buffer, position)}, but its last sequence there is ${lastSequence}. ` +
        'Send batches in order and without gaps.',
    };
  }

  #checkMarker(
    entry: ProducerEntry,
    buffer: Buffer,
    position: number,
    { origin, transactionVersion = 0 }: CheckOptions,
  ): ProducerCheck {
    const producerEpoch = batch.producerEpoch(buffer, position);
    if (
      bumpsEpoch(transactionVersion) &&
      producerEpoch === entry.producerEpoch &&
      entry.currentTransactionFirstOffset >= 0
    ) {
      return {
        kind: 'refused',
        error: 'INVALID_PRODUCER_EPOCH',
        message:
          `The marker of producer ${entry.producerId} with epoch ${producerEpoch} in partition ${this.#name()} ` +
          'belongs to an earlier transaction, not to the open one.',
      };
    }
    const marker = readMarker(buffer, position);
    if (marker === null || origin === 'replication' || entry.coordinatorEpoch <= marker.coordinatorEpoch) {
      return ACCEPTED;
    }
    return {
      kind: 'refused',
      error: 'TRANSACTION_COORDINATOR_FENCED',
      message:
        `The marker for producer ${entry.producerId} in ${this.#name()} at offset ` +
        `${batch.baseOffset(buffer, position)} comes from a fenced coordinator: its epoch is ` +
        `${marker.coordinatorEpoch}, and the current one is ${entry.coordinatorEpoch}.`,
    };
  }

  /** Applies a batch that is in the log. Returns the transaction index entry if the batch is an abort marker. */
  update(buffer: Buffer, position: number): AbortedTransaction | null {
    this.mapEndOffset = batch.nextOffset(buffer, position);
    const producerId = batch.producerId(buffer, position);
    if (producerId < 0) return null;
    const attributes = batch.attributes(buffer, position);
    if (batch.isControl(attributes)) return this.#updateFromMarker(producerId, buffer, position);
    const entry = this.#entry(producerId);
    entry.setEpoch(batch.producerEpoch(buffer, position));
    entry.addBatch(
      batch.lastSequence(buffer, position),
      batch.lastOffset(buffer, position),
      batch.lastOffsetDelta(buffer, position),
      batch.maxTimestamp(buffer, position),
      batch.partitionLeaderEpoch(buffer, position),
    );
    if (batch.isTransactional(attributes)) this.#verifications?.delete(producerId);
    if (batch.isTransactional(attributes) && entry.currentTransactionFirstOffset < 0) {
      const firstOffset = batch.baseOffset(buffer, position);
      entry.currentTransactionFirstOffset = firstOffset;
      this.#addOngoing({ producerId, firstOffset, lastOffset: -1 });
    }
    return null;
  }

  #updateFromMarker(producerId: number, buffer: Buffer, position: number): AbortedTransaction | null {
    const marker = readMarker(buffer, position);
    // Compaction removed the whole transaction and left an empty batch.
    if (marker === null) return null;
    const producerEpoch = batch.producerEpoch(buffer, position);
    const verification = this.#verifications?.get(producerId);
    // If the epoch is bumped for each transaction, the marker of the previous transaction carries the epoch of the next
    // transaction. Such a marker must not cancel the pending verification of the next transaction.
    const isOfNext = verification?.bumpsEpoch === true && producerEpoch <= verification.producerEpoch;
    if (!isOfNext) this.#verifications?.delete(producerId);
    const entry = this.#entry(producerId);
    const firstOffset = entry.currentTransactionFirstOffset;
    entry.setEpoch(producerEpoch);
    entry.coordinatorEpoch = marker.coordinatorEpoch;
    entry.lastTimestampMs = marker.timestampMs;
    entry.currentTransactionFirstOffset = -1;
    // A marker without preceding data affects neither the transaction index nor the last stable offset.
    if (firstOffset < 0) return null;
    const lastOffset = batch.baseOffset(buffer, position);
    const lastStableOffset = this.#firstOngoingOfOthers(producerId) ?? lastOffset + 1;
    const index = this.#ongoing.findIndex((transaction) => transaction.firstOffset === firstOffset);
    if (index >= 0) {
      const [transaction] = this.#ongoing.splice(index, 1);
      transaction!.lastOffset = lastOffset;
      this.#unreplicated.push(transaction!);
    }
    return marker.aborted ? { producerId, firstOffset, lastOffset, lastStableOffset } : null;
  }

  #entry(producerId: number): ProducerEntry {
    this.#producers ??= new Map();
    let entry = this.#producers.get(producerId);
    if (entry === undefined) {
      entry = new ProducerEntry(producerId);
      this.#producers.set(producerId, entry);
    }
    return entry;
  }

  #addOngoing(transaction: Transaction): void {
    let index = this.#ongoing.length;
    while (index > 0 && this.#ongoing[index - 1]!.firstOffset > transaction.firstOffset) index--;
    this.#ongoing.splice(index, 0, transaction);
  }

  #firstOngoingOfOthers(producerId: number): Offset | null {
    for (let i = 0; i < this.#ongoing.length; i++) {
      if (this.#ongoing[i]!.producerId !== producerId) return this.#ongoing[i]!.firstOffset;
    }
    return null;
  }

  /**
   * Returns the first offset of the oldest unstable transaction, or null if there is none. A transaction is unstable
   * until its marker is below `highWatermark`.
   */
  firstUnstableOffset(highWatermark: Offset): Offset | null {
    let replicated = 0;
    while (replicated < this.#unreplicated.length && this.#unreplicated[replicated]!.lastOffset < highWatermark) {
      replicated++;
    }
    // Remove the replicated transactions in one splice, because after recovery the list can hold every transaction of
    // the log.
    if (replicated > 0) this.#unreplicated.splice(0, replicated);
    let first: Offset | null = this.#ongoing.length === 0 ? null : this.#ongoing[0]!.firstOffset;
    for (let i = 0; i < this.#unreplicated.length; i++) {
      const { firstOffset } = this.#unreplicated[i]!;
      if (first === null || firstOffset < first) first = firstOffset;
    }
    return first;
  }

  removeExpired(nowMs: number, addedAgeMs?: (entry: ProducerEntry) => number): void {
    for (const entry of this.producers()) {
      if (this.#isExpired(entry, nowMs + (addedAgeMs?.(entry) ?? 0))) this.#producers?.delete(entry.producerId);
    }
    for (const [producerId, { startedMs }] of this.#verifications ?? []) {
      if (nowMs - startedMs >= this.#expirationMs()) this.#verifications?.delete(producerId);
    }
  }

  #isExpired(entry: ProducerEntry, nowMs: number): boolean {
    return entry.currentTransactionFirstOffset < 0 && nowMs - clampLong(entry.lastTimestampMs) >= this.#expirationMs();
  }

  #name(): string {
    return `${this.#topicPartition.topic}-${this.#topicPartition.partition}`;
  }
}

/**
 * Reads the marker of a control batch. Returns null if compaction emptied the batch or it is not a transaction marker.
 */
function readMarker(
  buffer: Buffer,
  position: number,
): { aborted: boolean; coordinatorEpoch: number; timestampMs: Long } | null {
  const record = readRecords(buffer.subarray(position, position + batch.sizeInBytes(buffer, position)))[0];
  const marker = record === undefined ? null : readEndTransactionMarker(record);
  if (marker === null) return null;
  return {
    aborted: marker.type === 'abort',
    coordinatorEpoch: marker.coordinatorEpoch,
    timestampMs: record!.timestamp,
  };
}
