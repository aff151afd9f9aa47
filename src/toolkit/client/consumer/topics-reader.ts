/** Reads several topics alternately, optionally within a time range. */
import type { RecordData } from '../../public/records.ts';
import type { PartitionOffset } from '../admin/committed-offsets.ts';
import type { ClientSession } from '../client-session.ts';
import type { BatchRecord } from '../records/fetched-batches.ts';
import { Reader, type ReadOptions } from '../records/reader.ts';
import type { Delivery, RecordSource } from './record-source.ts';

export type TopicStart = Pick<ReadOptions, 'topic' | 'partitions' | 'awaitsPartitions' | 'from'>;

export interface ReadLimits extends Pick<ReadOptions, 'isolation' | 'follow' | 'describesBatches' | 'reset'> {
  /** Receives the offsets that were deleted before they could be read. */
  readonly onDeleted?: (topic: string, range: { partition: number; offset: number; endOffset: number }) => void;
  /** Omits the records with an earlier timestamp. */
  readonly sinceMs?: number | undefined;
  /** Omits the records with this timestamp or a later one. Following ends at this time. */
  readonly untilMs?: number | undefined;
  /** Ends each partition at the first record that `untilMs` omits, so that a commit cannot pass it. */
  readonly stopsAtLater?: boolean;
}

interface Topic {
  readonly start: TopicStart;
  reader: Reader;
  /** The offsets at which partitions have reached `untilMs`. */
  readonly stops: Map<number, number>;
}

/** The topics share this wait, because a broker handles the fetches of one connection one at a time. */
const IDLE_WAIT_MS = 250;

export class TopicsReader implements RecordSource {
  readonly #session: ClientSession;
  readonly #limits: ReadLimits;
  readonly #topics: Topic[] = [];
  #follows: boolean;
  #pollCount = 0;
  #idlePollCount = 0;
  #scanned = 0;

  private constructor(session: ClientSession, limits: ReadLimits) {
    this.#session = session;
    this.#limits = limits;
    this.#follows = limits.follow === true && !this.#isPastTime;
  }

  static async open(session: ClientSession, starts: readonly TopicStart[], limits: ReadLimits): Promise<TopicsReader> {
    const opened = new TopicsReader(session, limits);
    for (const start of starts) opened.#topics.push({ start, reader: await opened.#open(start), stops: new Map() });
    return opened;
  }

  get isDone(): boolean {
    return this.#topics.length === 0 ? !this.#follows : this.#unfinished.length === 0;
  }

  get progress(): RecordSource['progress'] {
    let remaining = 0;
    for (const { reader, stops } of this.#topics) {
      for (const { partition, offset, endOffset } of reader.progress) {
        if (!stops.has(partition)) remaining += Math.max(0, endOffset - offset);
      }
    }
    return { scanned: this.#scanned, remaining };
  }

  /** The next offset that each partition would deliver. */
  get offsets(): PartitionOffset[] {
    return this.#topics.flatMap(({ start: { topic }, reader, stops }) =>
      reader.progress.map(({ partition, offset }) => ({ topic, partition, offset: stops.get(partition) ?? offset })),
    );
  }

  async poll(): Promise<Delivery> {
    if (this.#follows && this.#isPastTime) await this.#stopFollowing();
    const topics = this.#unfinished;
    const topic = topics[this.#pollCount++ % topics.length];
    if (topic === undefined) return { records: [] };
    const { reader } = topic;
    // An idle topic must not delay one that has records.
    const mayWait = topics.length === 1 || this.#idlePollCount >= topics.length;
    const waitMs = mayWait ? Math.ceil(IDLE_WAIT_MS / topics.length) : 0;
    const before = offsetSum(reader);
    const records = await reader.poll({ waitMs });
    const scanned = Math.max(0, offsetSum(reader) - before);
    this.#scanned += scanned;
    this.#idlePollCount = scanned === 0 ? this.#idlePollCount + 1 : 0;
    return { records: this.#inTimeRange(topic, records) };
  }

  get #isPastTime(): boolean {
    return this.#session.clock.nowMs() >= (this.#limits.untilMs ?? Number.POSITIVE_INFINITY);
  }

  get #unfinished(): Topic[] {
    return this.#topics.filter(({ reader, stops }) =>
      this.#follows ? stops.size < reader.progress.length : !reader.isCaughtUp,
    );
  }

  #open(start: TopicStart): Promise<Reader> {
    const { isolation, describesBatches, reset } = this.#limits;
    const onDeleted: ReadOptions['onDeleted'] = (range) => this.#limits.onDeleted?.(start.topic, range);
    const options = { ...start, isolation, describesBatches, reset, onDeleted, follow: this.#follows };
    return Reader.open(this.#session, options);
  }

  /** The records that arrived in time may not have been read yet, so each topic is still read to its present end. */
  async #stopFollowing(): Promise<void> {
    this.#follows = false;
    for (const topic of this.#topics) {
      const offsets = new Map(topic.reader.progress.map(({ partition, offset }) => [partition, offset]));
      topic.reader = await this.#open({ ...topic.start, from: { offsets } });
      for (const partition of topic.stops.keys()) topic.reader.stopReading(partition);
    }
  }

  #inTimeRange({ reader, stops }: Topic, records: BatchRecord[]): RecordData[] {
    if ((this.#limits.sinceMs ?? this.#limits.untilMs) === undefined) return records;
    const { sinceMs = Number.NEGATIVE_INFINITY, untilMs = Number.POSITIVE_INFINITY, stopsAtLater } = this.#limits;
    return records.filter(({ partition, offset, timestamp, timestampType }) => {
      // Only the broker's own timestamps are known to be in order.
      const isEnd = timestamp >= untilMs && (stopsAtLater === true || timestampType === 'LogAppendTime');
      if (isEnd && !stops.has(partition)) {
        stops.set(partition, offset);
        reader.stopReading(partition);
      }
      return !stops.has(partition) && timestamp >= sinceMs && timestamp < untilMs;
    });
  }
}

function offsetSum(reader: Reader): number {
  return reader.progress.reduce((sum, { offset }) => sum + offset, 0);
}
