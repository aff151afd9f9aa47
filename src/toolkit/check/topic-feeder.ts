/** Writes the service's input to its topics. */

import { topicWithOffsets } from '../client/admin/topics.ts';
import { placeName } from '../client/delivery/ledger.ts';
import type { Place } from '../client/delivery/record-path.ts';
import { partitionName } from '../client/phrases.ts';
import type { EncodedRecord } from '../client/records/encoded-record.ts';
import { Producer } from '../client/records/producer.ts';
import { RecordEncoder } from '../client/schemas/record-encoder.ts';
import { afterLookups } from '../client/schemas/registered-messages.ts';
import { exampleOf } from '../client/schemas/schema-example.ts';
import type { RecordField } from '../client/schemas/schema-ids.ts';
import { TestkitError } from '../public/errors.ts';
import type { RecordData } from '../public/records.ts';
import type { CheckedCluster } from './cluster.ts';
import { type Feeder, isBelow, type Offsets, type Promises } from './feeder.ts';
import type { InputNumbers } from './input-numbers.ts';
import type { CheckSpec } from './spec.ts';

export interface Sample {
  /** It names the sample in an error message. */
  readonly name: string;
  withId(id: string): EncodedRecord;
}

export interface SampleSource {
  /** Returns the records from which the input of a topic is made. */
  read(hasValueSchema: boolean): Promise<Sample[]>;
  /** Makes a sample from a decoded value. It is null if the user has described the values. */
  readonly ofValue: ((json: string, message: string | undefined) => Sample) | null;
}

const SEED_SAMPLES_MAX = 20;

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
  onlyTopic: string | null = null;
  isSingle = false;
  readonly #cluster: CheckedCluster;
  readonly #spec: CheckSpec;
  readonly #numbers: InputNumbers;
  readonly #source: SampleSource;
  readonly #producer: Producer;
  /** The number of each input, by the name of its place. */
  readonly #written = new Map<string, number>();
  #targets: Target[] = [];
  #rounds = 0;

  constructor(cluster: CheckedCluster, spec: CheckSpec, numbers: InputNumbers, source: SampleSource) {
    this.#cluster = cluster;
    this.#spec = spec;
    this.#numbers = numbers;
    this.#source = source;
    this.#producer = new Producer(cluster.session);
  }

  /** Looks up the partitions and schemas, which a service may add when it starts. */
  async prepare(): Promise<void> {
    const { session } = this.#cluster;
    const { delivery, keyFormat } = this.#spec;
    const fields: RecordField[] = keyFormat === undefined ? ['key', 'value'] : ['value'];
    const bypass = 'Describe an input that fits with --key, --value or --input.';
    this.#targets = [];
    for (const topic of delivery.from) {
      const encoder = await RecordEncoder.create(session, topic, {}, { fields, bypass });
      const { partitions } = await topicWithOffsets(session, topic);
      for (const { partition, endOffset } of partitions)
        this.endOffsets.set(partitionName({ topic, partition }), endOffset!);
      const samples = await this.#samplesFor(topic, encoder);
      const target = { topic, partitions: partitions.map(({ partition }) => partition), samples, encoder };
      for (const index of samples.keys()) await afterLookups(() => this.#record(target, index));
      this.#targets.push(target);
    }
  }

  /** If the default input does not fit the topic's schema, the seed takes its place, or else an example. */
  async #samplesFor(topic: string, encoder: RecordEncoder): Promise<readonly Sample[]> {
    const schema = encoder.schemaOf('value');
    const given = await this.#source.read(schema !== undefined);
    const { ofValue } = this.#source;
    if (schema === undefined || ofValue === null) return given;

    const fitting = async (samples: readonly Sample[]): Promise<Sample[]> => {
      const found: Sample[] = [];
      for (const sample of samples) {
        try {
          await afterLookups(() => this.#record({ samples: [sample], encoder }, 0));
          found.push(sample);
        } catch (error) {
          if (!(error instanceof TestkitError)) throw error;
        }
      }
      return found;
    };
    if ((await fitting(given)).length > 0) return given;

    const seed = await this.#cluster.backend('records', { topic, max: SEED_SAMPLES_MAX });
    const seeded = await fitting(
      seed.flatMap(({ decodedValueJson: json, valueSchema }) => (json ? ofValue(json, valueSchema?.message) : [])),
    );
    if (seeded.length > 0) return seeded;
    const { text } = await exampleOf(async () => schema.parsed, schema.message);
    return text === null ? given : [ofValue(text, schema.message)];
  }

  get sampleCount(): number {
    return this.#targets[0]!.samples.length;
  }

  /** The odd record is in the middle of the batch for each topic's first partition. */
  async feed(count: number, oddValue?: string | null): Promise<void> {
    const chosen = this.#targets.filter(({ topic }) => topic === (this.onlyTopic ?? topic));
    const targets = this.isSingle ? [{ ...chosen[this.#rounds % chosen.length]!, partitions: [0] }] : chosen;
    const batches = targets.map(({ topic }) => ({
      topic,
      records: [] as EncodedRecord[],
      numbers: [] as (number | null)[],
    }));
    for (let index = 0; index < count; index++, this.#rounds++) {
      for (const [at, target] of targets.entries()) {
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
  newInputs(records: readonly RecordData[]): RecordData[] {
    return records.filter((record) => this.#written.has(placeName(record)));
  }

  numberOf(input: Place): number {
    return this.#written.get(placeName(input))!;
  }

  /** A saved row is no promise yet, because its input comes again until it is committed. */
  promises({ committed }: { committed: Offsets }): Promises {
    return (input) => (isBelow(input, committed) ? 'committed' : null);
  }

  #record({ samples, encoder }: Pick<Target, 'samples' | 'encoder'>, index: number): EncodedRecord {
    const { name, withId } = samples[index % samples.length]!;
    return encoder.encode(withId(String(this.#numbers.take())), index, name);
  }
}
