/** The registry's partition over the Kafka protocol. An instance serves one incarnation of the topic. */
import { quoted } from '../../../base/phrases.ts';
import { errorName } from '../../../wire/errors.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import { recordsOf } from '../../../wire/records/record-stream.ts';
import { ensureValidBatch } from '../../../wire/records/records.ts';
import { produceRequest, produceResponse } from '../../../wire/schema/produce.ts';
import type { ClusterClient } from '../../client/cluster-client.ts';
import { EARLIEST, LATEST, sendListOffsets } from '../../client/log-offsets.ts';
import { batchesOf } from '../../client/records/fetched-batches.ts';
import { sendFetch } from '../../client/records/partition-requests.ts';
import { assertSuccess, isRetriable, partitionError } from '../../client/request-errors.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import { TestkitError } from '../../public/errors.ts';
import { changeBatches } from '../host/change-batches.ts';
import {
  type LeaderLog,
  type NewRegistryRecord,
  NotReadyError,
  type StoredRegistryRecord,
} from '../host/leader-log.ts';
import { nextEpoch, positionAfter, type WritePosition } from '../host/write-position.ts';
import { RegistryError } from '../registry-error.ts';
import { NOOP_KEY } from '../store/record-keys.ts';
import { REQUEST_TIMEOUT_MS, type SchemasTopic } from './schemas-topic.ts';

const READ_BYTES = 1024 * 1024;
const REPLICATION_TIMEOUT_MS = 3000;
const ACKS_ALL = -1;
const STALE_WRITE_ERRORS = [
  'INVALID_PRODUCER_EPOCH',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'DUPLICATE_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
];

export class RemoteLog implements LeaderLog {
  readonly epochStartOffset = 0;
  /** It is current as of the last `refresh` or write. */
  highWatermark = 0;
  /** Whether the topic was deleted or has lost records, so that what was read from it no longer holds. */
  isGone = false;
  /** Whether some key that was read is a registry's. It is null if there was no record. */
  hasRegistryRecords: boolean | null = null;
  readonly #client: ClusterClient;
  readonly #topic: SchemasTopic;
  #leaderId = -1;
  /** The position after the batches that `read` has passed on. */
  #position: WritePosition | null = null;
  /** The epoch that this process has begun, or null if it must begin one before it writes. */
  #ownEpoch: number | null = null;
  /** The start of an epoch that the partition has refused as old, although the log did not show a newer one. */
  #refused: WritePosition | null = null;
  #write: Promise<string | null> | null = null;

  constructor(client: ClusterClient, topic: SchemasTopic) {
    this.#client = client;
    this.#topic = topic;
  }

  /** Uncommitted records are invisible to a client. The sequence of an append guards against them. */
  get logEndOffset(): number {
    return this.highWatermark;
  }

  get isOwned(): boolean {
    return this.#ownEpoch === this.#position?.producerEpoch;
  }

  /** Finds the leader and the high watermark. A new leader refuses ListOffsets until its own is current (KIP-207). */
  async refresh(): Promise<void> {
    const { name, topicId } = this.#topic;
    const known = this.highWatermark;
    const [topic] = (await this.#client.metadata([name])).topics;
    if (errorName(topic!.errorCode) === 'UNKNOWN_TOPIC_OR_PARTITION') throw this.#gone();
    assertSuccess(`find ${this.#name}`, topic!);
    if (topic!.topicId !== topicId) throw this.#gone();
    this.#leaderId = topic!.partitions.find(({ partitionIndex }) => partitionIndex === 0)?.leaderId ?? -1;
    const offset = await this.#offsetAt(LATEST);
    if (offset < known) throw this.#gone();
    this.highWatermark = Math.max(this.highWatermark, offset);
  }

  async read(offset: number, onRecord: (record: StoredRegistryRecord) => void): Promise<number> {
    const { batches, nextOffset } = await this.#fetch(offset);
    // Nothing is awaited from here on, so the position always belongs to the records that were passed on.
    for (const batch of batches) {
      for (const record of this.#recordsIn(batch, offset)) {
        this.hasRegistryRecords ||= record.key?.includes('"keytype"') === true;
        onRecord(record);
      }
      this.#position = positionAfter(batch) ?? this.#position;
    }
    return nextOffset;
  }

  /** Fences every earlier writer with a record that readers skip. The log must have been read to its end. */
  async takeOver(): Promise<void> {
    const isRefusedNewer = (this.#refused?.producerEpoch ?? -1) > (this.#position?.producerEpoch ?? -1);
    const position = nextEpoch(isRefusedNewer ? this.#refused : this.#position);
    const failure = await this.#writeAll([{ key: Buffer.from(NOOP_KEY), value: null }], position).catch(
      (error: unknown) => {
        if (error instanceof StaleWriteError) this.#refused = position;
        throw error;
      },
    );
    if (failure !== null) throw new NotReadyError(failure);
    this.#ownEpoch = position.producerEpoch;
  }

  append(records: readonly NewRegistryRecord[]): void {
    if (!this.isOwned) throw new StaleWriteError(this.#name);
    this.#write = this.#writeAll(records, this.#position!);
  }

  async untilCommitted(): Promise<string | null> {
    const write = this.#write;
    this.#write = null;
    return write;
  }

  /** Resolves with null once the records have been read back, or with the reason why their outcome is unknown. */
  async #writeAll(records: readonly NewRegistryRecord[], position: WritePosition): Promise<string | null> {
    const { name: topic, maxMessageBytes } = this.#topic;
    const nowMs = this.#client.waits.clock.nowMs();
    let offset = this.highWatermark;
    let mayBeWritten = false;
    try {
      for (const batch of changeBatches(records, { topic, maxMessageBytes, nowMs, position })) {
        await this.#client.retrying(async () => {
          await this.refresh();
          await this.#produce(batch).catch((error: unknown) => {
            mayBeWritten ||= isRetriable(error) && (error as TestkitError).kafkaError !== 'NOT_ENOUGH_REPLICAS';
            throw error;
          });
        }, REQUEST_TIMEOUT_MS);
        const hadDoubt: boolean = mayBeWritten;
        mayBeWritten = true;
        const nextOffset = await this.#client.retrying(() => this.#readBack(batch, offset), REQUEST_TIMEOUT_MS);
        if (nextOffset === null) {
          mayBeWritten = hadDoubt;
          throw new StaleWriteError(this.#name);
        }
        offset = nextOffset;
      }
      return null;
    } catch (error) {
      if (error instanceof StaleWriteError) this.#ownEpoch = null;
      if (mayBeWritten && (error instanceof TestkitError || error instanceof NotReadyError)) return error.message;
      throw error;
    }
  }

  async #produce(records: Buffer): Promise<void> {
    const topicData = [{ name: this.#topic.name, partitionData: [{ index: 0, records }] }];
    const { body } = await this.#client.send(
      this.#leaderId,
      { request: produceRequest, response: produceResponse },
      {
        // Version 13 identifies topics by ID, which older brokers do not report.
        versions: { min: 3, max: 12 },
        timeoutMs: REQUEST_TIMEOUT_MS,
        body: { acks: ACKS_ALL, timeoutMs: REPLICATION_TIMEOUT_MS, topicData },
      },
    );
    const { errorCode, errorMessage } = body.responses[0]!.partitionResponses[0]!;
    if (STALE_WRITE_ERRORS.includes(errorName(errorCode))) throw new StaleWriteError(this.#name);
    if (errorCode !== 0) throw partitionError(`write to ${this.#name}`, errorName(errorCode), errorMessage);
  }

  /**
   * Returns the offset after the batch, or null if the log does not have it. An acknowledgement does not prove that it
   * does, because the leader takes a batch with the sequence of another writer's batch for a retry.
   */
  async #readBack(written: Buffer, startOffset: number): Promise<number | null> {
    await this.refresh();
    const contentOf = (batch: Buffer): string =>
      JSON.stringify([
        positionAfter(batch),
        this.#recordsIn(batch, 0).map(({ key, value }) => [key?.toString('latin1'), value?.toString('latin1')]),
      ]);
    const content = contentOf(written);
    for (let offset = startOffset; offset < this.highWatermark;) {
      const { batches, nextOffset } = await this.#fetch(offset);
      const found = batches.find((batch) => contentOf(batch) === content);
      if (found !== undefined) return header.nextOffset(found, 0);
      offset = nextOffset;
    }
    return null;
  }

  async #fetch(offset: number): Promise<{ batches: Buffer[]; nextOffset: number }> {
    const response = await sendFetch(this.#client, this.#leaderId, {
      topics: [{ topic: this.#topic.name, offsets: [[0, offset]] }],
      isolation: 'read_uncommitted',
      maxBytes: READ_BYTES,
      partitionMaxBytes: READ_BYTES,
      timeoutMs: REQUEST_TIMEOUT_MS,
    });
    const action = `read ${this.#name}`;
    assertSuccess(action, response);
    const partition = response.responses[0]?.partitions[0];
    // A broker that throttles a fetch returns no partitions.
    if (partition === undefined) throw partitionError(action, 'THROTTLING_QUOTA_EXCEEDED');
    const error = errorName(partition.errorCode);
    if (error === 'OFFSET_OUT_OF_RANGE') {
      const logStartOffset = await this.#offsetAt(EARLIEST);
      if (logStartOffset > offset) return { batches: [], nextOffset: logStartOffset };
      throw this.#gone();
    }
    if (error !== 'NONE') throw partitionError(action, error);
    const batches = [...batchesOf(partition)];
    // Compaction may have removed every record up to the high watermark.
    const nextOffset = batches.length === 0 ? partition.highWatermark : header.nextOffset(batches.at(-1)!, 0);
    if (nextOffset <= offset) throw partitionError(action, 'OFFSET_NOT_AVAILABLE');
    this.highWatermark = Math.max(this.highWatermark, nextOffset);
    return { batches, nextOffset };
  }

  #recordsIn(batch: Buffer, startOffset: number): StoredRegistryRecord[] {
    if (header.isControl(header.attributes(batch, 0))) return [];
    try {
      ensureValidBatch(batch, 0);
      return [...recordsOf(batch, { startOffset })].filter((record) => record !== undefined);
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      const place = `offset ${header.baseOffset(batch, 0)} of ${this.#name}`;
      throw new RegistryError(
        REGISTRY_ERRORS.storeFailure,
        `The registry cannot read the batch at ${place}: ${error.message}`,
      );
    }
  }

  async #offsetAt(timestamp: number): Promise<number> {
    const action = `read ${this.#name}`;
    const leader = this.#leaderId;
    if (leader < 0) throw partitionError(action, 'LEADER_NOT_AVAILABLE', 'Start a broker that has a replica.');
    const query = { timestamp, isolation: 'read_uncommitted', timeoutMs: REQUEST_TIMEOUT_MS } as const;
    const [result] = await sendListOffsets(
      this.#client,
      leader,
      [{ topic: this.#topic.name, partition: 0, leader }],
      query,
    );
    if (result!.errorCode !== 0) throw partitionError(action, errorName(result!.errorCode));
    return result!.offset;
  }

  #gone(): NotReadyError {
    this.isGone = true;
    return new NotReadyError(`Topic ${quoted(this.#topic.name)} was deleted or has lost records.`);
  }

  get #name(): string {
    return `topic ${quoted(this.#topic.name)}`;
  }
}

class StaleWriteError extends NotReadyError {
  constructor(topic: string) {
    super(`Another registry has written to ${topic} in the meantime.`);
  }
}
