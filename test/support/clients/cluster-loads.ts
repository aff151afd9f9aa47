// Third-party producers that write continuously with acks=all while a cluster is disrupted: kafkajs, Java (idempotent and transactional)
// and librdkafka. Each reports its acknowledged records, so that the test can look for all of them afterwards.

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
/** A silent connection is closed before its request times out. */
const SILENCE_MAX_MS = 2500;
/** The number of client log lines to keep. */
const SAID_LINES_MAX = 30;

export interface StoredRecord {
  readonly value: string;
  readonly partition: number;
  /** Null if librdkafka inferred the write from the response to a later batch, which does not give this offset. */
  readonly offset: number | null;
}

/** A producer of one topic, which writes until it is stopped. */
export interface Load {
  readonly topic: string;
  readonly acknowledged: StoredRecord[];
  /** Returns the client's latest log lines. */
  said(): string;
  /** Rejects when the producer gives up. */
  readonly ended: Promise<void>;
  /** Resolves when the records in flight are acknowledged. */
  stop(): Promise<void>;
  kill(): Promise<void>;
}

/** A producer that writes only what the test sends. */
export interface ScriptedLoad extends Load {
  send(partition: number, value: string): void;
}

/** Emits `timeout` when a write gets no response. */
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
 * Closes silent connections, as other clients do. kafkajs only times out the request. It then keeps retrying a hung broker until its
 * metadata expires (kafkajs#1783). It also keeps a connection whose ApiVersions got no response, on which every request fails with "Broker
 * not connected". The next connection attempt is made to fail too, because kafkajs tries another broker only if its first one refuses, and
 * the kernel accepts connections for a hung process.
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

/** Runs a program that prints each acknowledged record as `topic partition offset value`, and exits when its standard input closes. */
function programLoads(command: string, args: readonly string[], topics: readonly string[]): ScriptedLoad[] {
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
  return topics.map((topic) => {
    const send = (partition: number, value: string) => running.child.stdin?.write(`${topic} ${partition} ${value}\n`);
    return { topic, acknowledged: acknowledged.get(topic)!, said, ended, stop, kill, send };
  });
}

/** Java's producer writes idempotently to the first topic, and in transactions, some of them aborted, to the second. */
export function javaLoads(java: JavaToolchain, bootstrap: string, topics: readonly [string, string]): Load[] {
  const args = programArguments(java, '128m', 'LoadProgram', [bootstrap, ...topics, String(PARTITIONS)]);
  return programLoads('java', args, topics);
}

/** librdkafka's idempotent producer, through Python. */
export function librdkafkaLoads(python: string, bootstrap: string, topic: string): Load[] {
  const script = join(repositoryPath, 'test', 'compat', 'clients', 'python', 'confluent_load.py');
  return programLoads(python, [script, bootstrap, topic, String(PARTITIONS)], [topic]);
}

/** One of Java's producers for each topic. Apart from `settings`, which are `name=value`, they have the defaults. */
export function scriptedJavaLoads(
  java: JavaToolchain,
  topics: readonly string[],
  settings: readonly string[],
): ScriptedLoad[] {
  return programLoads('java', programArguments(java, '128m', 'ScriptedProducers', settings), topics);
}

/** The same with librdkafka's idempotent producer. */
export function scriptedLibrdkafkaLoads(
  python: string,
  topics: readonly string[],
  settings: readonly string[],
): ScriptedLoad[] {
  const script = join(repositoryPath, 'test', 'compat', 'clients', 'python', 'confluent_scripted.py');
  return programLoads(python, [script, ...settings], topics);
}

/** Everything that a read_committed consumer sees of a topic up to now. */
async function readAll(kafka: KafkaClient, topic: string): Promise<StoredRecord[]> {
  // A consumer that reaches the last record of each partition has seen all earlier ones.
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

/** Checks that each acknowledged record is at its acknowledged offset, and that there are no duplicates or aborted records. */
export async function expectAllOnce(kafka: KafkaClient, { topic, acknowledged, said }: Load): Promise<void> {
  const stored = await readAll(kafka, topic);
  const places = new Map(stored.map(({ partition, offset, value }) => [value, { partition, offset }]));
  const repeated = stored.filter(({ offset, value }) => places.get(value)!.offset !== offset);
  const copies = repeated.slice(0, 5).map((record) => [record, places.get(record.value)]);
  expect(places.size, `${topic}: no record twice: ${JSON.stringify(copies)}\n${said()}`).toBe(stored.length);
  expect(stored.filter(({ value }) => value.startsWith('aborted'))).toEqual([]);
  const lost = acknowledged.filter(({ partition, offset, value }) => {
    const place = places.get(value);
    return place?.partition !== partition || (offset !== null && place.offset !== offset);
  });
  expect(lost.slice(0, 5), `${topic}: ${lost.length} of ${acknowledged.length} acknowledged records are lost`).toEqual(
    [],
  );
}
