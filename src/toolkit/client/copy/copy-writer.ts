/** Writes the copies of records to the target topic. */
import { counted, quoted } from '../../../base/phrases.ts';
import { runTimeSliced } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import type { CopyOptions } from '../../public/copy.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import { checkRecords } from '../records/batch-plan.ts';
import type { EncodedRecord, RecordDraft } from '../records/encoded-record.ts';
import { recordSize } from '../records/fetched-batches.ts';
import { IdleProducers } from '../records/idle-producers.ts';
import { KeyPlacer } from '../records/key-placer.ts';
import { type OldRecordKeeper, oldRecordKeeper } from '../records/old-records.ts';
import { partitionOf } from '../records/partitioner.ts';
import { Producer } from '../records/producer.ts';
import {
  createTarget,
  previewTarget,
  type TargetPreview,
  type TargetTopic,
  targetTopics,
} from '../records/target-topics.ts';
import { ID_HEADERS } from '../schemas/schema-ids.ts';
import type { CopyProgress } from './copy-cursor.ts';
import { longerRetention } from './copy-retention.ts';

interface Source {
  readonly topic: string;
  readonly partitionCount: number;
  /** The highest partition that is read. */
  readonly lastPartition: number;
}

const SCHEMA_HEADERS: readonly string[] = Object.values(ID_HEADERS);

export class CopyWriter {
  /** The target's partition count, once a write has found the topic. */
  partitionCount: number | undefined;
  readonly #session: ClientSession;
  readonly #options: CopyOptions;
  readonly #source: Source;
  readonly #idle = new IdleProducers();
  /** A producer's compression and partitioner are fixed, so there is one for each combination that occurs. */
  readonly #producers = new Map<string, Producer>();
  readonly #keepOldRecords: OldRecordKeeper;
  #placer: KeyPlacer | undefined;
  #target: TargetTopic | undefined;
  /** Only a dry run has this. */
  #preview: TargetPreview | undefined;

  constructor(session: ClientSession, options: CopyOptions, source: Source) {
    this.#session = { idleProducers: () => this.#idle, ...session };
    this.#options = options;
    this.#source = source;
    this.#keepOldRecords = oldRecordKeeper(session, options.to);
  }

  async write(records: readonly RecordData[], progress: CopyProgress): Promise<void> {
    if (records.length === 0) return;
    const session = this.#session;
    const { to, partitioner: named, dryRun } = this.#options;
    if (dryRun === true) this.#preview ??= await previewTarget(session, to);
    const { metadata, batchBytesMax } = this.#preview ?? (await this.#findTarget(progress));
    // A topic that a dry run has not created has no partitions.
    if (metadata.partitions.length > 0) {
      this.partitionCount = metadata.partitions.length;
      this.#assertPartitions(this.partitionCount);
    }

    const unplaced = this.#copiesOf(records, this.partitionCount ?? 1);
    this.#placer ??= new KeyPlacer(session, progress.sampled);
    const { records: copies, partitioner } =
      named === undefined ? await this.#placer.place(metadata, unplaced) : { records: unplaced, partitioner: named };
    progress.sampled = this.#placer.evident;
    // Such a record may have fitted its topic only because its batch was compressed.
    const hasLarge = records.some((record) => recordSize(record) > (batchBytesMax ?? 1024 * 1024) / 2);
    const compression = hasLarge ? 'gzip' : 'none';
    const nameOf = (index: number): string =>
      `offset ${records[index]!.offset} of partition ${records[index]!.partition}`;
    if (this.#preview === undefined) {
      if (progress.newTarget === 'created' && (await this.#keepOldRecords(copies, nameOf)))
        progress.newTarget = 'unlimited';
      const kind = `${compression} ${partitioner}`;
      const producer = this.#producers.getOrInsertComputed(
        kind,
        () => new Producer(session, { compression, partitioner, isStreaming: true, omitsPositions: true }),
      );
      await producer.send({ topic: to, records: copies, nameOf });
    } else {
      const checks = checkRecords(this.#preview, copies, { compression, nameOf, nowMs: session.clock.nowMs() });
      await runTimeSliced(checks, timeSlices(session));
    }
  }

  async #findTarget(progress: CopyProgress): Promise<TargetTopic> {
    const { to, keepPartitions } = this.#options;
    if (this.#target === undefined) {
      const isNew = await createTarget(this.#session, to, {
        partitions: keepPartitions === true ? this.#source.partitionCount : undefined,
        configsOf: () => longerRetention(this.#session, this.#source.topic),
      });
      if (isNew) progress.newTarget = 'created';
    }
    this.#target ??= (await targetTopics(this.#session, [to]))[0]!;
    return this.#target;
  }

  #copiesOf(records: readonly RecordData[], count: number): EncodedRecord[] {
    const { keepPartitions, keepTimestamps, partitioner, dropHeaders = [] } = this.#options;
    // Records without a key stay together, which keeps their order.
    const keepsKeyless = partitioner !== 'random' && partitionOf(null, count, partitioner) === null;
    return records.map(({ key, value, rawHeaders, partition, timestamp, exactTimestamp }) => {
      const headers =
        dropHeaders.length === 0 ? rawHeaders : rawHeaders.filter(([name]) => !isDropped(name, dropHeaders));
      const copy: RecordDraft = { key, value, headers };
      if (keepPartitions === true || (key === null && keepsKeyless)) copy.partition = partition % count;
      if (keepTimestamps === true && timestamp >= 0) copy.timestamp = exactTimestamp ?? timestamp;
      return copy;
    });
  }

  #assertPartitions(count: number): void {
    const { to, keepPartitions } = this.#options;
    if (keepPartitions !== true || this.#source.lastPartition < count) return;
    const problem = `Topic ${quoted(to)} has ${counted(count, 'partition')}, but keeping the partitions needs ${this.#source.lastPartition + 1}.`;
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', `${problem} Add partitions, or let the keys choose them.`);
  }
}

/** A record cannot be decoded without the header that names its schema, so only its full name drops that one. */
function isDropped(name: string, patterns: readonly string[]): boolean {
  return patterns.some(
    (pattern) =>
      pattern === name ||
      (pattern.endsWith('*') && name.startsWith(pattern.slice(0, -1)) && !SCHEMA_HEADERS.includes(name)),
  );
}
