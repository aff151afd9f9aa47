// An empty directory in which a test runs the built CLI as a user would, and kafkajs as that user's application.
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import kafkajs, { type Admin, type Kafka } from 'kafkajs';
import { expect, onTestFinished } from 'vitest';
import { type RunningProcess, startProcess, temporaryFolder } from '../processes.ts';
import { until } from '../until.ts';
import { ottlaMainPath } from './brokers.ts';

export type Variables = Readonly<Record<string, string>>;

/** Create it inside a test. Its processes and files are gone when that test ends. */
export class UserProject {
  readonly path: string;
  readonly #root: string;
  readonly #started: RunningProcess[] = [];

  constructor() {
    const folder = temporaryFolder('project');
    this.#root = realpathSync(folder.path);
    this.path = join(this.#root, 'project');
    mkdirSync(this.path);
    onTestFinished(async () => {
      await Promise.all(this.#started.map((each) => each.stop()));
      folder.remove();
    });
  }

  /** Returns `name`, to be used as an argument. */
  write(name: string, content: string | Buffer): string {
    mkdirSync(dirname(join(this.path, name)), { recursive: true });
    writeFileSync(join(this.path, name), content);
    return name;
  }

  async start(args: readonly string[], variables: Variables = {}): Promise<RunningProcess> {
    const broker = await this.#launch(args, variables);
    expect(broker.child.exitCode, broker.output()).toBeNull();
    return broker;
  }

  /** Returns the output of a start that must fail. */
  async refusal(args: readonly string[], variables: Variables = {}): Promise<string> {
    const broker = await this.#launch(args, variables);
    expect(broker.child.exitCode, broker.output()).toBeGreaterThan(0);
    await broker.exited;
    expect(broker.output()).not.toMatch(/^\s+at /m);
    return broker.output();
  }

  /** Starts any command of the CLI, and does not wait for it. */
  spawn(args: readonly string[], variables: Variables = {}): RunningProcess {
    const NODE_OPTIONS = `--require ${JSON.stringify(join(import.meta.dirname, 'no-name-lookups.cjs'))}`;
    const env = { PATH: process.env['PATH'], HOME: this.#root, TMPDIR: this.#root, NODE_OPTIONS, ...variables };
    const broker = startProcess(process.execPath, [ottlaMainPath(), ...args], { cwd: this.path, env });
    this.#started.push(broker);
    return broker;
  }

  /** Resolves when the banner has been printed or the process has ended. */
  async #launch(args: readonly string[], variables: Variables): Promise<RunningProcess> {
    const broker = this.spawn(args, variables);
    await until(() => broker.output().includes('speaking Apache Kafka') || broker.child.exitCode !== null);
    return broker;
  }
}

/** The client takes all of these for loopback. The brokers cannot resolve the last one. */
const HOSTS_OF_CLIENTS = ['127.0.0.1', 'localhost', hostname(), 'outside.invalid'];

interface ClientOptions {
  /** Sends every request to the broker at the given port, whichever broker kafkajs has chosen. */
  readonly isPinned?: boolean;
}

function clientOf(port: number, { isPinned = false }: ClientOptions = {}): Kafka {
  process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';
  return new kafkajs.Kafka({
    brokers: [`127.0.0.1:${port}`],
    logLevel: kafkajs.logLevel.NOTHING,
    socketFactory: ({ host, port: chosenPort, onConnect }) => {
      if (!HOSTS_OF_CLIENTS.includes(host)) throw new Error(`The client was sent to ${host}, which it cannot reach.`);
      return connect({ host: '127.0.0.1', port: isPinned ? port : chosenPort, noDelay: true }, onConnect);
    },
    connectionTimeout: 30_000,
    retry: { initialRetryTime: 50, maxRetryTime: 1000, retries: 20 },
  });
}

export async function withAdmin<T>(
  port: number,
  use: (admin: Admin) => Promise<T>,
  options?: ClientOptions,
): Promise<T> {
  const admin = clientOf(port, options).admin();
  await admin.connect();
  try {
    return await use(admin);
  } finally {
    await admin.disconnect();
  }
}

/**
 * The brokers that the broker at `port` advertises, as `id@host:port`, sorted. kafkajs would ask a random broker, whose
 * metadata may lag. As in Kafka, a broker that has just started may not even list itself yet.
 */
export async function brokersAt(port: number): Promise<string[]> {
  const { brokers } = await withAdmin(port, (admin) => admin.describeCluster(), { isPinned: true });
  return brokers.map((broker) => `${broker.nodeId}@${broker.host}:${broker.port}`).sort();
}

export interface RoundTrip {
  readonly topic?: string;
  readonly values?: readonly string[];
  readonly inTransaction?: boolean;
}

/** Produces with acks=all, and expects a member of the group `readers` to receive exactly those values and to commit. */
export async function expectRoundTrip(port: number, options: RoundTrip = {}): Promise<void> {
  const { topic = 'events', values = ['a', 'b', 'c'], inTransaction = false } = options;
  const kafka = clientOf(port);
  const producer = kafka.producer(inTransaction ? { transactionalId: 'writer', maxInFlightRequests: 1 } : {});
  const consumer = kafka.consumer({ groupId: 'readers', maxWaitTimeInMs: 50 });
  try {
    await producer.connect();
    const transaction = inTransaction ? await producer.transaction() : null;
    // Each send has one record, because kafkajs can drop or duplicate records when it retries a send to several leaders.
    for (const value of values)
      await (transaction ?? producer).send({ topic, acks: -1, messages: [{ key: value, value }] });
    await transaction?.commit();
    const received: string[] = [];
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => void received.push(String(message.value)) });
    await expect.poll(() => received.toSorted(), { timeout: 60_000, interval: 20 }).toEqual(values);
  } finally {
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
  }
}
