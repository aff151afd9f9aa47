/** Notes how each connection reads each partition, for `explain`. The notes outlive the connections. */
import { fetchesLikeKafkaGo } from '../../base/client-traits.ts';
import type { Offset } from '../../base/flavor.ts';
import { emptyImage, type MetadataImage } from '../../metadata/metadata-image.ts';
import type { FetchPartition, FetchResult } from '../../replication/fetch-records.ts';
import type { ConnectionFate } from '../../wire/connection-context.ts';
import * as batch from '../../wire/records/record-batch.ts';
import type { FetchRequest } from '../../wire/schema/fetch.ts';
import type { RequestContext } from '../handler.ts';
import { addBounded, isNoted, type NotedClient, notedClient, readerKey } from './noted-client.ts';

export const READS_MAX = 10_000;
const LISTED_ENDS_MAX = 4;
const SWEEP_INTERVAL_MS = 1000;
const IDLE_MS = 5000;

/** An offset is -1 and a time is 0 until there is one. */
export class Read {
  readonly client: NotedClient;
  readonly fate: ConnectionFate;
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly firstMs: number;
  firstOffset = -1;
  lastMs = 0;
  /** The latest fetch was at this offset. It may have waited for `waitMs`, unless it returned records. */
  offset = -1;
  waitMs = 0;
  hasRecords = false;
  isWaiting = false;
  minBytes = 0;
  isReadCommitted = false;
  fetchedLikeKafkaGo = false;
  firstLogStartOffset = -1;
  /** The offsets of the lowest and the latest fetch that returned records. */
  lowestOffset = -1;
  deliveredOffset = -1;
  deliveredMs = 0;
  /** The high watermark at the latest delivery. */
  deliveredEndOffset = -1;
  /** The latest delivery that followed an idle period. */
  resumedOffset = -1;
  resumedMs = 0;
  /** The offset at which it began or to which it last went back, and how often it has received the records there. */
  returnOffset = -1;
  returnCount = 0;
  firstReturnMs = 0;
  lastReturnMs = 0;
  secondLastReturnMs = 0;
  thirdLastReturnMs = 0;
  /** The end of the log, if it asked for that and then jumped there. */
  latestOffset = -1;
  latestMs = 0;
  /** Whether its client had asked for the end of the log, and for no other offset, before the first fetch. */
  listedOnlyEnd = false;
  outOfRangeOffset = -1;
  outOfRangeMs = 0;

  constructor(origin: Pick<Read, 'client' | 'fate' | 'topic' | 'topicId' | 'partition' | 'firstMs'>) {
    this.client = origin.client;
    this.fate = origin.fate;
    this.topic = origin.topic;
    this.topicId = origin.topicId;
    this.partition = origin.partition;
    this.firstMs = origin.firstMs;
  }
}

export class FetchNotes {
  /** The notes outlive a restart, so each incarnation of the broker sets this. */
  image: () => MetadataImage = () => emptyImage;
  /** A fetch before this time may have no note. */
  completeFromMs = 0;
  reads: Read[] = [];
  #byConnection = new WeakMap<ConnectionFate, Map<string, Map<number, Read>>>();
  readonly #listedEnds = new Map<string, Offset[]>();
  /** For each reader, the connection that last listed an offset, and whether that has only ever asked for the end. */
  readonly #listings = new Map<string, { readonly fate: ConnectionFate; readonly isOnlyEnd: boolean }>();
  #sweptMs = 0;

  /**
   * A fetch that is waiting will deliver the next test's records, and one that the reset woke has delivered the restored
   * ones. Their consumers may fail without fetching again, so these fetches stay noted.
   */
  reset(nowMs: number, resetOffsetOf: (read: Read) => Offset): void {
    const isCurrent = (read: Read): boolean =>
      read.isWaiting || (read.hasRecords && read.deliveredEndOffset > resetOffsetOf(read));
    const kept = this.reads.filter((read) => read.fate.closedBy === null && isCurrent(read));

    this.completeFromMs = nowMs;
    this.reads = [];
    this.#byConnection = new WeakMap();
    this.#listedEnds.clear();
    this.#listings.clear();

    for (const read of kept) {
      forgetEarlierFetches(read);
      this.#insert(read);
    }
  }

  /** `endOffset` is null if the client asked for another offset than the end. */
  listed(context: RequestContext, topic: string, partition: number, endOffset: Offset | null): void {
    const topicId = this.image().topicsByName.get(topic)?.topicId;
    if (topicId === undefined || !isNoted(context)) return;
    const key = readerKey(notedClient(context), topicId, partition);
    const fate = context.connection.fate!;
    const earlier = this.#listings.get(key);
    const isOnlyEnd = endOffset !== null && (earlier?.fate !== fate || earlier.isOnlyEnd);
    addBounded(this.#listings, key, { fate, isOnlyEnd }, READS_MAX);

    if (endOffset === null || endOffset <= 0) return;
    const ends = this.#listedEnds.get(key) ?? addBounded(this.#listedEnds, key, [], READS_MAX);
    if (ends.push(endOffset) > LISTED_ENDS_MAX) ends.shift();
  }

  /** The partitions must exist. Returns their notes, for `noteResults`. */
  begin(request: FetchRequest, context: RequestContext, partitions: readonly FetchPartition[]): (Read | undefined)[] {
    if (!isNoted(context)) return [];
    const { topicsByName } = this.image();
    const known = this.#byConnection.get(context.connection.fate!);
    return partitions.map(({ topic, partition, fetchOffset, partitionMaxBytes }) => {
      const { topicId } = topicsByName.get(topic)!;
      const read = known?.get(topicId)?.get(partition) ?? this.#add(context, topic, topicId, partition);
      if (read === undefined) return undefined;
      if (!read.hasRecords && fetchOffset > read.offset) {
        read.isReadCommitted = request.isolationLevel === 1;
        read.minBytes = request.minBytes;
        read.fetchedLikeKafkaGo = fetchesLikeKafkaGo(context, partitionMaxBytes === request.maxBytes);
        if (this.#listedEnds.get(readerKey(read.client, topicId, partition))?.includes(fetchOffset)) {
          read.latestOffset = fetchOffset;
          read.latestMs = context.receivedAtMs;
        }
      }
      if (read.firstOffset < 0) read.firstOffset = fetchOffset;
      read.offset = fetchOffset;
      read.lastMs = context.receivedAtMs;
      read.waitMs = request.maxWaitMs;
      read.hasRecords = false;
      read.isWaiting = true;
      return read;
    });
  }

  /** The notes of open connections are never replaced, because each of their fetches would then allocate new ones. */
  #add(context: RequestContext, topic: string, topicId: string, partition: number): Read | undefined {
    if (this.reads.length >= READS_MAX) {
      this.completeFromMs = context.receivedAtMs;
      if (Math.abs(context.receivedAtMs - this.#sweptMs) < SWEEP_INTERVAL_MS) return undefined;
      this.#sweptMs = context.receivedAtMs;
      const { topicsById } = this.image();
      this.reads = this.reads.filter((read) => {
        const isKept = read.fate.closedBy === null && topicsById.has(read.topicId);
        if (!isKept) this.#byConnection.get(read.fate)?.delete(read.topicId);
        return isKept;
      });
      if (this.reads.length >= READS_MAX) return undefined;
    }
    const fate = context.connection.fate!;
    const read = new Read({
      client: notedClient(context),
      fate,
      topic,
      topicId,
      partition,
      firstMs: context.receivedAtMs,
    });
    read.listedOnlyEnd = this.#listings.get(readerKey(read.client, topicId, partition))?.isOnlyEnd === true;
    this.#insert(read);
    return read;
  }

  #insert(read: Read): void {
    const { topicId, partition } = read;
    const topics = this.#byConnection.get(read.fate) ?? new Map<string, Map<number, Read>>();
    this.#byConnection.set(read.fate, topics.set(topicId, (topics.get(topicId) ?? new Map()).set(partition, read)));
    this.reads.push(read);
  }
}

/** The note is changed in place, because a waiting fetch refers to it. */
function forgetEarlierFetches(read: Read): void {
  const { hasRecords, deliveredEndOffset, deliveredMs } = read;
  const { lastMs, offset, waitMs, isWaiting, minBytes, isReadCommitted, fetchedLikeKafkaGo } = read;
  const latestFetch = { lastMs, offset, waitMs, isWaiting, minBytes, isReadCommitted, fetchedLikeKafkaGo };
  Object.assign(read, new Read(read), latestFetch, { firstOffset: read.firstOffset });
  if (hasRecords) noteDelivery(read, deliveredEndOffset, deliveredMs);
}

/** The results begin with those of `reads`, in the same order. A throttled response is not sent, so it is no delivery. */
export function noteResults(
  reads: readonly (Read | undefined)[],
  results: readonly FetchResult[],
  isSent: boolean,
  nowMs: number,
): void {
  for (let index = 0; index < reads.length; index++) {
    const read = reads[index];
    if (read === undefined) continue;
    const { records, error, logStartOffset, highWatermark, skipsEmptied } = results[index]!;
    const { offset } = read;

    read.isWaiting = false;
    if (read.firstLogStartOffset < 0) read.firstLogStartOffset = logStartOffset;
    if (error === 'OFFSET_OUT_OF_RANGE' || skipsEmptied) {
      read.outOfRangeOffset = offset;
      read.outOfRangeMs = nowMs;
    }

    if (!isSent || records.length < batch.RECORD_BATCH_OVERHEAD || batch.sizeInBytes(records, 0) > records.length)
      continue;

    // Only after a reset or `emptyTopic` does a fetch below the start of the log return records, and they begin at that start.
    read.offset = Math.max(offset, logStartOffset);
    // A batch that ends below that start only moves the position.
    if (batch.nextOffset(records, 0) > logStartOffset) noteDelivery(read, highWatermark, nowMs);
  }
}

function noteDelivery(read: Read, highWatermark: Offset, nowMs: number): void {
  const { offset } = read;
  if (offset <= read.deliveredOffset || read.deliveredOffset < 0) {
    if (offset !== read.returnOffset) {
      read.returnOffset = offset;
      read.returnCount = offset === read.deliveredOffset ? 1 : 0;
      read.firstReturnMs = offset === read.deliveredOffset ? read.deliveredMs : nowMs;
      if (read.lowestOffset < 0 || offset < read.lowestOffset) read.lowestOffset = offset;
    }
    read.returnCount++;
    read.thirdLastReturnMs = read.secondLastReturnMs;
    read.secondLastReturnMs = read.lastReturnMs;
    read.lastReturnMs = nowMs;
  }

  if (nowMs - read.deliveredMs > IDLE_MS) {
    read.resumedOffset = offset;
    read.resumedMs = nowMs;
  }
  read.deliveredEndOffset = highWatermark;
  read.hasRecords = true;
  read.deliveredOffset = offset;
  read.deliveredMs = nowMs;
}
