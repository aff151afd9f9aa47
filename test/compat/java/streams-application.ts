// Runs the instances of a Kafka Streams application with `exactly_once_v2`, writes its input and consumes its output.
//
// Caching is off (`statestore.cache.max.bytes=0`), so each input record produces one output record that increments its key's count. Under
// read_committed, a record that was lost, processed twice or aborted shows as a gap or a duplicate.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs, { type Consumer, type Kafka as KafkaClient, type PartitionMetadata, type Producer } from 'kafkajs';
import { type RunningProcess, startProcess, temporaryFolder } from '../../support/processes.ts';
import { type JavaToolchain, programArguments } from '../../support/toolchain.ts';

const { Kafka, Partitioners, logLevel } = kafkajs;

const PARTITIONS = [0, 1];

type Properties = Readonly<Record<string, string>>;

interface Input {
  readonly key: string | null;
  readonly value: string;
  readonly timestamp?: number;
}

interface Output {
  readonly key: string;
  readonly value: Buffer;
}

/** One instance of a Streams application, with its own state directory that survives a kill. */
class Instance {
  readonly #java: JavaToolchain;
  readonly #main: string;
  readonly #propertiesPath: string;
  #process: RunningProcess;

  constructor(java: JavaToolchain, main: string, folder: string, properties: Properties) {
    this.#java = java;
    this.#main = main;
    this.#propertiesPath = join(folder, `${properties['client.id']}.properties`);
    writeFileSync(
      this.#propertiesPath,
      Object.entries(properties)
        .map(([key, value]) => `${key}=${value}\n`)
        .join(''),
    );
    this.#process = this.#start();
  }

  #start(): RunningProcess {
    const args = programArguments(this.#java, '160m', this.#main, [this.#propertiesPath]);
    return startProcess('java', args);
  }

  async kill(): Promise<void> {
    await this.#process.stop('SIGKILL');
  }

  async restart(): Promise<void> {
    await this.kill();
    this.#process = this.#start();
  }

  /** Stops the instance with SIGTERM, as a user would, so that it closes cleanly. */
  async stop(): Promise<void> {
    await this.#process.stop('SIGTERM', 30_000);
  }

  output(): string {
    return this.#process.output();
  }
}

export class StreamsApplication {
  readonly instances: Instance[] = [];
  readonly #id: string;
  readonly #bootstrap: string;
  readonly #brokerOutput: () => string;
  readonly #folder = temporaryFolder('streams');
  readonly #kafka: KafkaClient;
  readonly #producer: Producer;
  readonly #partitioner = Partitioners.DefaultPartitioner();
  readonly #consumer: Consumer;
  /** The records consumed so far, by topic. */
  readonly #read = new Map<string, Output[]>();

  constructor(id: string, bootstrap: string, brokerOutput: () => string = () => '') {
    this.#id = id;
    this.#bootstrap = bootstrap;
    this.#brokerOutput = brokerOutput;
    this.#kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING });
    this.#producer = this.#kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, idempotent: true });
    this.#consumer = this.#kafka.consumer({ groupId: `reader-of-${id}`, readUncommitted: false, maxWaitTimeInMs: 100 });
  }

  /** Creates the topics, and reads the committed records of the outputs from now on. */
  async prepare(inputs: readonly string[], outputs: readonly string[]): Promise<void> {
    const admin = this.#kafka.admin();
    await admin.connect();
    await admin.createTopics({
      topics: [...inputs, ...outputs].map((topic) => ({ topic, numPartitions: PARTITIONS.length })),
    });
    await admin.disconnect();
    await this.#producer.connect();

    for (const topic of outputs) this.#read.set(topic, []);
    const lastOffsets = new Map<string, number>();
    await this.#consumer.connect();
    await this.#consumer.subscribe({ topics: [...outputs], fromBeginning: true });
    await this.#consumer.run({
      autoCommit: false,
      eachMessage: async ({ topic, partition, message }) => {
        // The consumer commits nothing, so it starts over when its coordinator is killed.
        if (Number(message.offset) <= (lastOffsets.get(`${topic}-${partition}`) ?? -1)) return;
        lastOffsets.set(`${topic}-${partition}`, Number(message.offset));
        this.#read.get(topic)!.push({ key: String(message.key), value: message.value! });
      },
    });
  }

  async write(topic: string, records: readonly Input[]): Promise<void> {
    const partitionMetadata = PARTITIONS.map((partitionId) => ({ partitionId, leader: 1 }) as PartitionMetadata);
    const all = records.map(({ key, value, timestamp }) => ({
      key,
      value,
      partition: this.#partitioner({ topic, partitionMetadata, message: { key, value } }),
      ...(timestamp === undefined ? {} : { timestamp: String(timestamp) }),
    }));
    // Each send has one partition. If a partition's leader moves to a broker that has already responded to the same send, kafkajs
    // drops that partition's records without an error.
    for (const partition of PARTITIONS) {
      const messages = all.filter((message) => message.partition === partition);
      if (messages.length > 0) await this.#producer.send({ topic, acks: -1, messages });
    }
  }

  /** Adds an instance with an empty state directory. */
  start(java: JavaToolchain, main: string, more: Properties = {}): Instance {
    const clientId = `${this.#id}-${this.instances.length}`;
    const instance = new Instance(java, main, this.#folder.path, {
      'application.id': this.#id,
      'client.id': clientId,
      'bootstrap.servers': this.#bootstrap,
      'state.dir': join(this.#folder.path, clientId),
      'processing.guarantee': 'exactly_once_v2',
      'statestore.cache.max.bytes': '0',
      'auto.offset.reset': 'earliest',
      'commit.interval.ms': '50',
      // A streams group takes these two from the broker.
      ...(more['group.protocol'] === 'streams' ? {} : { 'session.timeout.ms': '3000', 'heartbeat.interval.ms': '300' }),
      'producer.transaction.timeout.ms': '5000',
      // This is long enough to wait for a transaction that a killed instance left open.
      'default.api.timeout.ms': '60000',
      ...more,
    });
    this.instances.push(instance);
    return instance;
  }

  count(topic: string): number {
    return this.#read.get(topic)!.length;
  }

  async until(topic: string, records: number): Promise<void> {
    const deadline = performance.now() + 240_000;
    while (this.count(topic) < records) {
      if (performance.now() > deadline) {
        const outputs = this.instances.map((instance) => instance.output().slice(-3000)).join('\n----\n');
        throw new Error(
          `${this.count(topic)} of ${records} records in ${topic}\n${outputs}\n---- broker\n${this.#brokerOutput()}`,
        );
      }
      await sleep(20);
    }
  }

  /** Returns each key's records as text, in topic order (each key maps to one partition). */
  byKey(topic: string, text: (value: Buffer) => string): Map<string, string[]> {
    const keys = new Map<string, string[]>();
    for (const { key, value } of this.#read.get(topic)!) {
      const values = keys.get(key) ?? [];
      keys.set(key, values);
      values.push(text(value));
    }
    return keys;
  }

  async remove(): Promise<void> {
    await Promise.all(this.instances.map((instance) => instance.kill()));
    await this.#consumer.disconnect();
    await this.#producer.disconnect();
    this.#folder.remove();
  }
}
