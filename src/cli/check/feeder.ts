/** Writes the service's input. */

import { partitionName } from '../../toolkit/client/admin/phrases.ts';
import type { EncodedRecord } from '../../toolkit/client/records/encoded-record.ts';
import { Producer } from '../../toolkit/client/records/producer.ts';
import { RecordEncoder } from '../../toolkit/client/schemas/record-encoder.ts';
import { afterLookups, LookupNeeded } from '../../toolkit/client/schemas/registered-messages.ts';
import { topicMapping } from '../../toolkit/client/schemas/topic-mapping.ts';
import type { Session } from '../../toolkit/control-api/session.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { Backend } from '../../toolkit/public/operations.ts';
import { given } from '../client/flag-values.ts';
import type { CheckArguments } from './check-arguments.ts';
import { readSamples, type Sample } from './samples.ts';

/** An offset for each partition, by the partition's name. */
export type Offsets = Map<string, number>;

interface Target {
  readonly topic: string;
  readonly partitions: readonly number[];
  readonly samples: readonly Sample[];
  readonly encoder: RecordEncoder;
}

/** IDs fit an int32. The first is random, so that the rows of an earlier check in a database cannot hide a loss. */
const FIRST_ID_MIN = 1_000_000_000;

export class Feeder {
  readonly endOffsets: Offsets = new Map();
  readonly #session: Session;
  readonly #producer: Producer;
  #targets: Target[] = [];
  #nextId: number;
  #rounds = 0;

  constructor(session: Session) {
    this.#session = session;
    this.#producer = new Producer(session);
    this.#nextId = FIRST_ID_MIN + session.random.nextInt(FIRST_ID_MIN);
  }

  /** Looks up the partitions and schemas, which a service may add when it starts. Rejects if the input is not valid. */
  async prepare(backend: Backend, { delivery, flags }: CheckArguments): Promise<void> {
    const subjects = await backend('listSchemas', {}).catch((error: unknown) => {
      if (error instanceof TestkitError && error.code === 'OTTLA_NOT_ENABLED') return [];
      throw error;
    });
    const existing = (name: string) => subjects.find(({ subject }) => subject === name)?.subject;
    this.#targets = [];
    for (const topic of delivery.from) {
      const mapping = await topicMapping(this.#session, topic);
      const { keySchema = existing(`${topic}-key`), valueSchema = existing(`${topic}-value`) } = mapping;
      const schemas = given({ keySchema, valueSchema });
      const { partitions } = await backend('describeTopic', { topic });
      for (const { partition, endOffset } of partitions)
        this.endOffsets.set(partitionName({ topic, partition }), endOffset ?? 0);
      const target = {
        topic,
        partitions: partitions.map(({ partition }) => partition),
        samples: await readSamples(flags, schemas),
        encoder: await RecordEncoder.create(this.#session, topic, { ...schemas, expandAny: flags.expandAny === true }),
      };
      for (const index of target.samples.keys()) await afterLookups(() => this.#record(target, index));
      this.#targets.push(target);
    }
  }

  get sampleCount(): number {
    return this.#targets[0]!.samples.length;
  }

  /** Writes this many records to every partition. */
  async feed(count: number): Promise<void> {
    const rounds = Array.from({ length: count }, () => this.#rounds++);
    const inputs = this.#targets.map((target) => ({
      topic: target.topic,
      records: rounds.flatMap((round) =>
        target.partitions.map((partition) => ({ ...this.#record(target, round), partition })),
      ),
    }));
    for (const position of (await this.#producer.sendAll(inputs)).flat()) {
      this.endOffsets.set(partitionName(position), position.offset + 1);
    }
  }

  #record({ samples, encoder }: Target, index: number): EncodedRecord {
    // With regular steps, a filter on the ID could exclude a whole partition.
    this.#nextId += 1 + this.#session.random.nextInt(2);
    const { name, withId } = samples[index % samples.length]!;
    const record = withId(String(this.#nextId));
    try {
      return encoder.encode(record, index, name);
    } catch (error) {
      if (error instanceof LookupNeeded) throw error;
      // The schema of the key may want a JSON string. Any other error is thrown again.
      return encoder.encode({ ...record, key: Buffer.from(JSON.stringify(String(record.key))) }, index, name);
    }
  }
}
