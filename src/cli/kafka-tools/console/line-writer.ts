/** Writes the console producer's records as a Java producer with the same settings would. */
import { pause } from '../../../base/abortable-waits.ts';
import { loneBatchSizeOf } from '../../../toolkit/client/records/batch-plan.ts';
import type { EncodedRecord } from '../../../toolkit/client/records/encoded-record.ts';
import { InputProgress } from '../../../toolkit/client/records/failed-write.ts';
import { type PreparedWrite, Producer } from '../../../toolkit/client/records/producer.ts';
import { invalid, TestkitError } from '../../../toolkit/public/errors.ts';
import { compressionTypes, RECORD_BATCH_OVERHEAD } from '../../../wire/records/record-batch.ts';
import type { NumberedRecords } from '../../client/produce/parse-ahead.ts';
import type { Connection } from '../tool-connection.ts';
import { choiceOf, countOf, refuseProperties } from './properties.ts';

interface WriterOptions {
  readonly topic: string;
  readonly isSync: boolean;
  /** Receives the failure of a single record. Unless it throws, the later records are written. */
  readonly onRefused: (error: TestkitError) => void;
}

const PARTITIONERS = ['internals.DefaultPartitioner', 'RoundRobinPartitioner', 'UniformStickyPartitioner'].map(
  (name) => `org.apache.kafka.clients.producer.${name}`,
);

export class LineWriter {
  readonly progress = new InputProgress();
  readonly #session: Connection['session'];
  readonly #options: WriterOptions;
  readonly #producer: Producer;
  readonly #ignoresKeys: boolean;
  /** Only `--sync` waits for this long, where it paces the records. */
  readonly #lingerMs: number;
  readonly #recordBytesMax: number;
  /** Records without a key go to one partition until they take this much (KIP-794). */
  readonly #stickyBytesMax: number;
  #stickyBytes = 0;
  #stickyIndex: number;

  constructor({ session, settings }: Connection, options: WriterOptions) {
    refuseProperties(settings, ['transactional.id'], "Remove it. Kafka's tool cannot write in a transaction either.");
    refuseProperties(settings, ['interceptor.classes'], "Remove it, or use Apache Kafka's tool.");
    refuseProperties(settings, ['partitioner'], 'Remove it, or use partitioner.class.');
    const acks = ['all', '-1'].includes(choiceOf(settings, 'acks', ['all', '-1', '1', '0'])) ? -1 : 1;
    const isIdempotent =
      choiceOf(settings, 'enable.idempotence', acks === 1 ? ['false', 'true'] : ['true', 'false']) === 'true';
    if (isIdempotent && acks === 1) throw invalid('enable.idempotence=true needs acks=all.');
    const compression = choiceOf(settings, 'compression.type', compressionTypes);
    // Of the three classes, Kafka 4 has only RoundRobinPartitioner, so the advice names no other.
    if (!PARTITIONERS.some((each) => each.toLowerCase() === settings.get('partitioner.class')?.trim().toLowerCase()))
      refuseProperties(settings, ['partitioner.class'], `Remove it, or use ${PARTITIONERS[1]}.`);
    const partitioner = choiceOf(settings, 'partitioner.class', PARTITIONERS);
    const isRoundRobin = partitioner.endsWith('RoundRobinPartitioner');
    this.#session = session;
    this.#options = options;
    this.#producer = new Producer(session, {
      acks,
      isIdempotent,
      compression,
      partitioner: 'java',
      isStreaming: true,
      omitsPositions: true,
    });
    this.#ignoresKeys =
      choiceOf(settings, 'partitioner.ignore.keys', ['false', 'true']) === 'true' || partitioner !== PARTITIONERS[0];
    this.#lingerMs = countOf(settings, 'linger.ms', 0);
    this.#recordBytesMax = Math.min(
      countOf(settings, 'max.request.size', 2 ** 20),
      countOf(settings, 'buffer.memory', 2 ** 25),
    );
    this.#stickyBytesMax = isRoundRobin ? 0 : countOf(settings, 'batch.size', 16_384);
    this.#stickyIndex = isRoundRobin ? 0 : session.random.nextInt(2 ** 30);
  }

  async write({ records, numbers }: NumberedRecords, interrupted: AbortSignal): Promise<void> {
    if (records.length === 0) return;
    const { topic, isSync, onRefused } = this.#options;
    const { partitions } = (await this.#producer.targets([topic]))[0]!.metadata;
    const led = partitions.filter(({ leaderId }) => leaderId >= 0).map(({ partitionIndex }) => partitionIndex);
    const pending: NumberedRecords = { records: [], numbers: [] };
    for (const [index, record] of records.entries()) {
      const number = numbers[index]!;
      // With --sync, the lines that were parsed ahead can take minutes.
      if (isSync) interrupted.throwIfAborted();
      const bytes = loneBatchSizeOf(record);
      if (bytes > this.#recordBytesMax) {
        onRefused(
          new TestkitError(
            'OTTLA_INVALID_ARGUMENT',
            `Cannot write line ${number}. It takes ${bytes} bytes, but max.request.size or buffer.memory is ${this.#recordBytesMax}. Raise that with --command-property.`,
            { kafkaError: 'MESSAGE_TOO_LARGE' },
          ),
        );
        continue;
      }
      const isHashed = record.key !== null && !this.#ignoresKeys;
      const { key, value, headers } = record;
      pending.records.push(isHashed ? record : { key, value, headers, partition: this.#stickyPartition(led, bytes) });
      pending.numbers.push(number);
      if (isSync && this.#lingerMs > 0) await pause(this.#session, this.#lingerMs);
      if (isSync) await this.#send(pending.records.splice(0), pending.numbers.splice(0));
    }
    await this.#send(pending.records, pending.numbers);
  }

  #stickyPartition(partitions: readonly number[], batchBytes: number): number {
    const partition = partitions[this.#stickyIndex % partitions.length] ?? 0;
    this.#stickyBytes += batchBytes - RECORD_BATCH_OVERHEAD;
    if (this.#stickyBytes >= this.#stickyBytesMax) {
      this.#stickyBytes = 0;
      this.#stickyIndex++;
    }
    return partition;
  }

  async #send(records: readonly EncodedRecord[], numbers: readonly number[]): Promise<void> {
    if (records.length === 0) return;
    const { topic, onRefused } = this.#options;
    const input = { topic, records, nameOf: (index: number) => `line ${numbers[index]}` };
    let write: PreparedWrite;
    try {
      write = await this.#producer.prepare([input]);
    } catch (error) {
      if (!(error instanceof TestkitError && error.code === 'OTTLA_INVALID_ARGUMENT')) throw error;
      if (records.length === 1) return onRefused(error);
      // Nothing has been written, so halving finds the refused records without repeating any other.
      const half = Math.floor(records.length / 2);
      await this.#send(records.slice(0, half), numbers.slice(0, half));
      return this.#send(records.slice(half), numbers.slice(half));
    }
    await this.progress.track(numbers, write);
  }
}
