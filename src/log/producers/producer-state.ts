/**
 * What a log knows of its idempotent and transactional producers (KIP-98): the last five batches of each, by which
 * duplicates and gaps are found, how far back it has their sequences without a gap, and the transactions that are open.
 *
 * `check` reads and `update` changes; `update` is used alike for live appends, for recovery and for replication, so the
 * state after a restart is the state before it. A transaction goes
 *
 *     (first transactional batch) -> ongoing -> (marker) -> unreplicated -> (high watermark passes the marker) -> gone
 *
 * and while it is in one of the two it holds back the last stable offset.
 */

import type { LeaderEpoch, Offset, ProducerEpoch } from '../../base/flavor.ts';
import { clampLong, type Long } from '../../base/long.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import type { ErrorName } from '../../wire/errors.ts';
import { bumpsEpoch, readEndTransactionMarker } from '../../wire/records/control-batch.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { readRecords } from '../../wire/records/records.ts';
import type { AppendAsLeaderOptions, TransactionGuard, VerifiedProducer } from '../log-types.ts';
import type { AbortedTransaction } from '../segment/transaction-index.ts';

/** Clients keep at most five requests in flight to one broker. What comes again from further back: see `hasEarlier`. */
const BATCHES_RETAINED = 5;
const NO_EPOCH = -1;
const NO_SEQUENCE = -1;
/** Behind the last one 0 comes again. */
const SEQUENCE_COUNT = 0x8000_0000;

export interface ProducerBatch {
  lastSequence: number;
  lastOffset: Offset;
  /** lastOffset - firstOffset, and lastSequence - firstSequence. */
  offsetDelta: number;
  timestampMs: Long;
}

export class ProducerEntry {
  readonly producerId: number;
  /** -1: this log has no data of the producer any more, any sequence may follow. */
  producerEpoch: ProducerEpoch = NO_EPOCH;
  coordinatorEpoch = -1;
  lastTimestampMs: Long = -1;
  /** -1 when no transaction is open. */
  currentTransactionFirstOffset: Offset = -1;
  /** Oldest first, at most five. */
  readonly batches: ProducerBatch[] = [];
  /**
   * That many sequences, up to the last one, came into this log without a gap. Half of all at most: what is further back in the
   * circle is yet to come.
   */
  gaplessCount = 0;
  /** That many of them under one leader, of `leaderEpoch`. */
  leaderCount = 0;
  /** Of the last batch; -1 when it is from a snapshot, which does not tell. */
  leaderEpoch: LeaderEpoch = -1;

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
      // The oldest one's object is used again: this runs once per appended batch.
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
    for (let i = 0; i < this.batches.length; i++) {
      const candidate = this.batches[i]!;
      if (
        candidate.lastSequence === lastSequence &&
        batch.decrementSequence(candidate.lastSequence, candidate.offsetDelta) === baseSequence
      ) {
        return candidate;
      }
    }
    return null;
  }

  /**
   * Whether a batch was certainly written, before those that are remembered, and under an earlier leader. Honest producers ask:
   * when a partition moves, they send new batches to the new leader while the old one still owes them the answers to earlier
   * ones, and then send those again. To the leader of all of them no honest one does.
   * A log that began to hear of the producer behind the batch cannot tell, and must not say so: it may be the one that is missing.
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
  /** Of the marker; -1 while the transaction is open. */
  lastOffset: Offset;
}

/** All that batches tell, as plain data: for another thread. */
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
  >[];
  readonly ongoing: readonly Transaction[];
  readonly unreplicated: readonly Transaction[];
  readonly mapEndOffset: Offset;
  readonly snapshotOffset: Offset;
  readonly recentSnapshots: readonly RecentSnapshot[];
  readonly bytesSinceSnapshot: number;
}

/** What `<offset>.snapshot` would hold, in memory. */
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
  /** Of a batch that lies somewhere below `endOffset`. */
  | { readonly kind: 'earlierDuplicate'; readonly endOffset: Offset }
  | { readonly kind: 'refused'; readonly error: ErrorName; readonly message: string };

const NO_PRODUCER_EPOCH: ProducerEpoch = -1;
const ACCEPTED: ProducerCheck = { kind: 'accepted' };

export class ProducerState {
  readonly #topicPartition: TopicPartition;
  /** `producer.id.expiration.ms` */
  readonly #expirationMs: () => number;
  /** Null until the first one, and so are the verifications: most logs of ten thousand have neither. */
  #producers: Map<number, ProducerEntry> | null = null;
  /** By first offset, ascending. */
  #ongoing: Transaction[] = [];
  /** Decided, but the marker is not known to be below the high watermark. In the order of their markers. */
  #unreplicated: Transaction[] = [];
  /** Producers about whose transaction the coordinator is being asked (KIP-890). Not recovered: producers ask again. */
  #verifications: Map<number, Verification> | null = null;
  /** The state reflects the log up to here, exclusive. */
  mapEndOffset: Offset = 0;
  /** A snapshot file holds the state as it was here. */
  snapshotOffset: Offset = 0;
  /** Ascending; see `keepRecentSnapshot`. */
  recentSnapshots = NO_SNAPSHOTS;
  /** Of batches, since the last of them or the last roll. */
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

  /** A snapshot has less: of each producer one batch, and no transaction whose marker waits for the high watermark. */
  restore(content: ProducerStateContent): void {
    this.clear(content.mapEndOffset);
    for (const producer of content.producers) Object.assign(this.#entry(producer.producerId), producer);
    // There may be millions: more than a call takes arguments.
    this.#ongoing = [...content.ongoing];
    this.#unreplicated = [...content.unreplicated];
    this.snapshotOffset = content.snapshotOffset;
    this.recentSnapshots = content.recentSnapshots;
    this.bytesSinceSnapshot = content.bytesSinceSnapshot;
  }

  /** An entry of a snapshot. Expired ones stay out. */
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

  /** May the batch at `position` be appended at the offsets it has? */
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
      // A producer that is not known counts as one of epoch -1.
      if (checksEpoch && producerEpoch < NO_PRODUCER_EPOCH) return this.#oldEpoch(buffer, position, NO_PRODUCER_EPOCH);
      // It may start at any sequence (KIP-360): its state may have expired, or the topic may have been created again.
      return ACCEPTED;
    }
    const attributes = batch.attributes(buffer, position);
    const control = batch.isControl(attributes);
    const baseSequence = batch.baseSequence(buffer, position);
    // The next in sequence is no duplicate, and with hundreds of producers their earlier batches are not in the processor's caches.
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

  /** A batch that opens a transaction must have been verified since the last one ended, lest it hang for ever. */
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
    // Where each transaction has an epoch of its own, its sequences begin with 0. That batch may have been refused before the partition was here.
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

  /** Null: the producer's transaction is open here already, nothing is to be verified. */
  startVerification(producer: VerifiedProducer, nowMs: number): TransactionGuard | null {
    const { producerId, producerEpoch, baseSequence, bumpsEpoch } = producer;
    const entry = this.#producers?.get(producerId);
    if (entry !== undefined && entry.producerEpoch === producerEpoch && entry.currentTransactionFirstOffset >= 0) {
      return null;
    }
    const known = this.#verifications?.get(producerId);
    if (known !== undefined && known.producerEpoch >= producerEpoch) {
      // Several requests may be on their way; the first in sequence must be appended first.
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
    // No data of the producer is left (deleted or never there): it goes on wherever it is.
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

  /** Takes in a batch that is in the log. Gives the entry for the transaction index when it ends a transaction by aborting it. */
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
    // Compaction took the whole transaction and left an empty batch.
    if (marker === null) return null;
    const producerEpoch = batch.producerEpoch(buffer, position);
    const verification = this.#verifications?.get(producerId);
    // The marker of the transaction before has the epoch of the one that is about to begin.
    const isOfNext = verification?.bumpsEpoch === true && producerEpoch <= verification.producerEpoch;
    if (!isOfNext) this.#verifications?.delete(producerId);
    const entry = this.#entry(producerId);
    const firstOffset = entry.currentTransactionFirstOffset;
    entry.setEpoch(producerEpoch);
    entry.coordinatorEpoch = marker.coordinatorEpoch;
    entry.lastTimestampMs = marker.timestampMs;
    entry.currentTransactionFirstOffset = -1;
    // A marker without data before it decides nothing: neither index nor last stable offset care.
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

  /** The first offset of a transaction that is open, or whose marker is not below `highWatermark`; null when there is none. */
  firstUnstableOffset(highWatermark: Offset): Offset | null {
    let replicated = 0;
    while (replicated < this.#unreplicated.length && this.#unreplicated[replicated]!.lastOffset < highWatermark) {
      replicated++;
    }
    // All at once: there are as many as the log has transactions when it was recovered.
    if (replicated > 0) this.#unreplicated.splice(0, replicated);
    let first: Offset | null = this.#ongoing.length === 0 ? null : this.#ongoing[0]!.firstOffset;
    for (let i = 0; i < this.#unreplicated.length; i++) {
      const { firstOffset } = this.#unreplicated[i]!;
      if (first === null || firstOffset < first) first = firstOffset;
    }
    return first;
  }

  /** The first offset of an open transaction; null when there is none. */
  firstUndecidedOffset(): Offset | null {
    return this.#ongoing.length === 0 ? null : this.#ongoing[0]!.firstOffset;
  }

  removeExpired(nowMs: number): void {
    for (const entry of this.producers()) {
      if (this.#isExpired(entry, nowMs)) this.#producers?.delete(entry.producerId);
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

/** The one record of an end-transaction batch. Null when compaction emptied the batch, or it is another control batch. */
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
