/** Writes the service's input to its topics. */

import { partitionName } from '../client/admin/phrases.ts';
import { topicWithOffsets } from '../client/admin/topics.ts';
import { placeName } from '../client/delivery/ledger.ts';
import type { Place } from '../client/delivery/record-path.ts';
import type { EncodedRecord } from '../client/records/encoded-record.ts';
import { Producer } from '../client/records/producer.ts';
import { RecordEncoder } from '../client/schemas/record-encoder.ts';
import { afterLookups, LookupNeeded } from '../client/schemas/registered-messages.ts';
import { topicMapping } from '../client/schemas/topic-mapping.ts';
import { TestkitError } from '../public/errors.ts';
import type { RecordData } from '../public/records.ts';
import type { ProduceOptions } from '../public/schemas.ts';
import type { CheckedCluster } from './cluster.ts';
import { type Feeder, isBelow, type Offsets, type Promises } from './feeder.ts';
import type { InputNumbers } from './input-numbers.ts';
import type { CheckSpec } from './spec.ts';

export interface Sample {
  /** It names the sample in an error message. */
  readonly name: string;
  withId(id: string): EncodedRecord;
}

/** Returns the records from which the input of a topic with these schemas is made. */
type SampleSource = (schemas: ProduceOptions) => Promise<Sample[]>;

interface Target {
  readonly topic: string;
  readonly partitions: readonly number[];
  readonly samples: readonly Sample[];
  readonly encoder: RecordEncoder;
}

export class TopicFeeder implements Feeder {
  readonly endOffsets: Offsets = new Map();
  readonly redelivers = true;
  readonly problem = null;
  readonly #cluster: CheckedCluster;
  readonly #spec: CheckSpec;
  readonly #numbers: InputNumbers;
  readonly #readSamples: SampleSource;
  readonly #producer: Producer;
  /** The number of each input, by the name of its place. */
  readonly #written = new Map<string, number>();
  #targets: Target[] = [];
  #rounds = 0;

  constructor(cluster: CheckedCluster, spec: CheckSpec, numbers: InputNumbers, readSamples: SampleSource) {
    this.#cluster = cluster;
    this.#spec = spec;
    this.#numbers = numbers;
    this.#readSamples = readSamples;
    this.#producer = new Producer(cluster.session);
  }

  /** Looks up the partitions and schemas, which a service may add when it starts. */
  async prepare(): Promise<void> {
    const { backend, session } = this.#cluster;
    const { delivery, keyFormat } = this.#spec;
    const subjects = await backend('listSchemas', {}).catch((error: unknown) => {
      if (error instanceof TestkitError && error.code === 'OTTLA_NOT_ENABLED') return [];
      throw error;
    });
    const existing = (name: string) => subjects.find(({ subject }) => subject === name)?.subject;
    this.#targets = [];
    for (const topic of delivery.from) {
      const mapping = await topicMapping(session, topic);
      const { keySchema = existing(`${topic}-key`), valueSchema = existing(`${topic}-value`) } = mapping;
      const schemas = {
        ...(keySchema !== undefined && keyFormat === undefined && { keySchema }),
        ...(valueSchema !== undefined && { valueSchema }),
      };
      const { partitions } = await topicWithOffsets(session, topic);
      for (const { partition, endOffset } of partitions)
        this.endOffsets.set(partitionName({ topic, partition }), endOffset!);
      const target = {
        topic,
        partitions: partitions.map(({ partition }) => partition),
        samples: await this.#readSamples(schemas),
        encoder: await RecordEncoder.create(session, topic, schemas),
      };
      for (const index of target.samples.keys()) await afterLookups(() => this.#record(target, index));
      this.#targets.push(target);
    }
  }

  get sampleCount(): number {
    return this.#targets[0]!.samples.length;
  }

  /** The odd record is in the middle of the batch for each topic's first partition. */
  async feed(count: number, oddValue?: string | null): Promise<void> {
    const batches = this.#targets.map(({ topic }) => ({
      topic,
      records: [] as EncodedRecord[],
      numbers: [] as (number | null)[],
    }));
    for (let index = 0; index < count; index++, this.#rounds++) {
      for (const [at, target] of this.#targets.entries()) {
        const { records, numbers } = batches[at]!;
        if (oddValue !== undefined && index === count >> 1) {
          const record = this.#record(target, this.#rounds);
          const value = oddValue === null ? null : Buffer.from(oddValue.replaceAll('{id}', String(this.#numbers.last)));
          records.push({ ...record, value, partition: 0 });
          numbers.push(null);
        }
        for (const partition of target.partitions) {
          records.push({ ...this.#record(target, this.#rounds), partition });
          numbers.push(this.#numbers.last);
        }
      }
    }
    for (const [at, positions] of (await this.#producer.sendAll(batches)).entries()) {
      for (const [index, position] of positions.entries()) {
        const number = batches[at]!.numbers[index];
        if (number) this.#written.set(placeName(position), number);
        this.endOffsets.set(partitionName(position), position.offset + 1);
      }
    }
  }

  /** Omits what others wrote, such as a record that the service has put back for another attempt. */
  async inputs(): Promise<RecordData[]> {
    const { delivery, keyFormat } = this.#spec;
    const topics = await Promise.all(delivery.from.map((topic) => this.#cluster.read(topic, keyFormat)));
    return topics.flat().filter((record) => this.#written.has(placeName(record)));
  }

  numberOf(input: Place): number {
    return this.#written.get(placeName(input))!;
  }

  /** A saved row is no promise yet, because its input comes again until it is committed. */
  promises({ committed }: { committed: Offsets }): Promises {
    return (input) => (isBelow(input, committed) ? 'committed' : null);
  }

  #record({ samples, encoder }: Target, index: number): EncodedRecord {
    const { name, withId } = samples[index % samples.length]!;
    const record = withId(String(this.#numbers.take()));
    try {
      return encoder.encode(record, index, name);
    } catch (error) {
      if (error instanceof LookupNeeded) throw error;
      // The schema of the key may want a JSON string. Any other error is thrown again.
      return encoder.encode({ ...record, key: Buffer.from(JSON.stringify(String(record.key))) }, index, name);
    }
  }
}
