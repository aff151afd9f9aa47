// Producers of other people's that write without pause with acks=all while things happen to a cluster: kafkajs, Java's (idempotent, and in
// transactions) and librdkafka's. Each tells what was acknowledged to it, so that afterwards each record can be looked for.

import { Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs, { type Kafka as KafkaClient, type KafkaConfig } from 'kafkajs';
import { expect } from 'vitest';
import { type RunningProcess, repositoryPath, startProcess } from '../processes.ts';
import { type JavaToolchain, programArguments } from '../toolchain.ts';
import { until } from '../until.ts';

const { Kafka, logLevel } = kafkajs;

export const PARTITIONS = 3;
const REQUEST_TIMEOUT_MS = 3000;
/** A connection goes before its request does. */
const SILENCE_MAX_MS = 2500;
/** What is kept of what a client says. */
const SAID_LINES_MAX = 30;

export interface StoredRecord {
  readonly value: string;
  readonly partition: number;
  /** Null: librdkafka knows that it was written by the answer to a later one, which does not tell where. */
  readonly offset: number | null;
}

/** A producer of one topic, which writes until it is stopped. */
export interface Load {
  readonly topic: string;
  readonly acknowledged: StoredRecord[];
  /** The last of what the client logged. */
  said(): string;
  /** Rejects when the producer gives up. */
  readonly ended: Promise<void>;
  /** Resolves when what is in flight is acknowledged. */
  stop(): Promise<void>;
  kill(): Promise<void>;
}

/** Emits `timeout` when nothing answers what was written to it. */
class ImpatientSocket extends Socket {
  constructor() {
    super();
    this.on('data', () => this.setTimeout(0));
  }

  override _write(chunk: Buffer, encoding: BufferEncoding, callback: (error?: Error | null) => void): void {
    this.setTimeout(SILENCE_MAX_MS);
    super._write(chunk, encoding, callback);
  }
}

/**
 * Connections that end when they are silent, as those of other clients do. kafkajs gives up the request alone. A broker that hangs is
 * then asked again until the metadata are old (kafkajs#1783), and a connection whose ApiVersions was not answered is kept, but can send
 * nothing: each request fails with "Broker not connected", for as long as that connection lasts. The next attempt to connect fails, too:
 * kafkajs looks for another broker only when the one that it first spoke to refuses, and the system accepts for a process that hangs.
 */
function impatientSockets(): NonNullable<KafkaConfig['socketFactory']> {
  const silent = new Set<string>();
  return ({ host, port, onConnect }) => {
    const address = `${host}:${port}`;
    const socket = new ImpatientSocket();
    if (silent.delete(address)) return socket.destroy(new Error(`${address} did not answer`));
    socket.on('timeout', () => silent.add(address));
    return socket.connect({ host, port }, onConnect);
  };
}

export function kafkajsClient(bootstrap: string, options: Partial<KafkaConfig> = {}): KafkaClient {
  const retry = { initialRetryTime: 50, retries: 1000, maxRetryTime: 500 };
  const brokers = bootstrap.split(',');
  return new Kafka({ brokers, requestTimeout: REQUEST_TIMEOUT_MS, logLevel: logLevel.NOTHING, retry, ...options });
}

export async function kafkajsLoad(bootstrap: string, topic: string): Promise<Load> {
  const said: string[] = [];
  const kafka = kafkajsClient(bootstrap, {
    socketFactory: impatientSockets(),
    logLevel: logLevel.WARN,
    logCreator:
      () =>
      ({ log: { timestamp, message } }) => {
        said.push(`${timestamp} ${message}`);
        if (said.length > SAID_LINES_MAX) said.shift();
      },
  });
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  const acknowledged: StoredRecord[] = [];
  let isOn = true;
  const run = async (): Promise<void> => {
    for (let number = 0; isOn; number++) {
      const [value, partition] = [String(number), number % PARTITIONS];
      const [written] = await producer.send({ topic, acks: -1, messages: [{ value, partition }] });
      acknowledged.push({ value, partition: written!.partition, offset: Number(written!.baseOffset) });
      await sleep(5);
    }
  };
  const ended = run();
  ended.catch(() => undefined);
  return {
    topic,
    acknowledged,
    said: () => said.join('\n'),
    ended,
    async stop() {
      isOn = false;
      await ended;
      await producer.disconnect();
    },
    async kill() {
      isOn = false;
      await producer.disconnect();
    },
  };
}

/** A program that prints what is acknowledged to it, `topic partition offset value`, and ends when its standard input does. */
function programLoads(command: string, args: readonly string[], topics: readonly string[]): Load[] {
  const acknowledged = new Map<string, StoredRecord[]>(topics.map((topic) => [topic, []]));
  let isOn = true;
  const running: RunningProcess = startProcess(command, args, {
    stdin: true,
    onStdoutLine: (line) => {
      const [topic = '', partition, offset, value = ''] = line.split(' ');
      acknowledged
        .get(topic)
        ?.push({ value, partition: Number(partition), offset: offset === 'None' ? null : Number(offset) });
    },
  });
  const said = (): string => {
    const lines = running.output().split('\n');
    const others = lines.filter((line) => !acknowledged.has(line.split(' ', 1)[0]!));
    return others.slice(-SAID_LINES_MAX).join('\n');
  };
  const ended = running.exited.then((exitCode) => {
    if (isOn || exitCode !== 0) throw new Error(`the producer of ${topics} gave up (${exitCode}):\n${said()}`);
  });
  ended.catch(() => undefined);
  const stop = async (): Promise<void> => {
    isOn = false;
    running.child.stdin?.end();
    await ended;
  };
  const kill = (): Promise<void> => running.stop('SIGKILL');
  return topics.map((topic) => ({ topic, acknowledged: acknowledged.get(topic)!, said, ended, stop, kill }));
}

/** Java's producer: idempotent into the first topic, in transactions (some of which it aborts) into the second. */
export function javaLoads(java: JavaToolchain, bootstrap: string, topics: readonly [string, string]): Load[] {
  const args = programArguments(java, '128m', 'LoadProgram', [bootstrap, ...topics, String(PARTITIONS)]);
  return programLoads('java', args, topics);
}

/** librdkafka's idempotent producer, through Python. */
export function librdkafkaLoads(python: string, bootstrap: string, topic: string): Load[] {
  const script = join(repositoryPath, 'test', 'compat', 'clients', 'python', 'confluent_load.py');
  return programLoads(python, [script, bootstrap, topic, String(PARTITIONS)], [topic]);
}

/** Everything that a read_committed consumer sees of a topic up to now. */
async function readAll(kafka: KafkaClient, topic: string): Promise<StoredRecord[]> {
  // Whoever has come to the last record of each partition has seen what is before it.
  const last = `last:${topic}`;
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  const messages = Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, value: last }));
  await producer.send({ topic, acks: -1, messages });
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: `reads-${topic}`, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const found: StoredRecord[] = [];
  let complete = 0;
  await consumer.run({
    eachMessage: async ({ partition, message }) => {
      const value = message.value!.toString();
      if (value === last) complete++;
      else found.push({ value, partition, offset: Number(message.offset) });
    },
  });
  await until(() => complete === PARTITIONS);
  await consumer.disconnect();
  return found;
}

/** Each acknowledged record is where the acknowledgement said, none is there twice, and none whose transaction was aborted. */
export async function expectAllOnce(kafka: KafkaClient, { topic, acknowledged }: Load): Promise<void> {
  const stored = await readAll(kafka, topic);
  const places = new Map(stored.map(({ partition, offset, value }) => [value, { partition, offset }]));
  expect(places.size, `${topic}: no record twice`).toBe(stored.length);
  expect(stored.filter(({ value }) => value.startsWith('aborted'))).toEqual([]);
  const lost = acknowledged.filter(({ partition, offset, value }) => {
    const place = places.get(value);
    return place?.partition !== partition || (offset !== null && place.offset !== offset);
  });
  expect(lost.slice(0, 5), `${topic}: ${lost.length} of ${acknowledged.length} acknowledged records are lost`).toEqual(
    [],
  );
}
