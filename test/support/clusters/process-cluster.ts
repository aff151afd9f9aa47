// Runs `ottla --brokers N` as a user would: a supervisor and its brokers, all separate processes.

import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger } from '../../../src/base/logger.ts';
import { systemClock, systemRandom, systemTimer } from '../../../src/base/system.ts';
import { nodeClients } from '../../../src/net/node-clients.ts';
import { openNodeSocket } from '../../../src/net/node-socket.ts';
import type { Exchange } from '../../../src/wire/node-client.ts';
import { describeQuorumRequest, describeQuorumResponse } from '../../../src/wire/schema/describe-quorum.ts';
import { metadataRequest, metadataResponse } from '../../../src/wire/schema/metadata.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../../src/wire/schema.ts';
import { freePortRow, type RunningProcess, startProcess } from '../processes.ts';
import { until } from '../until.ts';
import { ottlaMainPath } from './brokers.ts';

export interface QuorumView {
  readonly leaderId: number;
  readonly highWatermark: number;
  readonly voters: readonly { readonly replicaId: number; readonly logEndOffset: number }[];
}

/** Sends one request to `address` (`host:port`) with the inter-broker client. Returns null on a timeout. */
async function ask<Req extends MessageSchema, Res extends MessageSchema>(
  address: string,
  exchange: Exchange<Req, Res>,
  body: InputOf<Req>,
): Promise<ValueOf<Res> | null> {
  const [host = '', port] = address.split(':');
  const client = nodeClients(
    { openSocket: openNodeSocket, clock: systemClock, timer: systemTimer, random: systemRandom, logger: silentLogger },
    {
      clientId: 'test',
      requestTimeoutMs: 2000,
      reconnectBackoffMs: 20,
      reconnectBackoffMaxMs: 100,
      requestsInFlightMax: 1,
    },
  )({ host, port: Number(port) });
  try {
    return (await client.send(exchange, { body })).body;
  } catch {
    return null;
  } finally {
    client.close();
  }
}

/** Describes the quorum through the first broker in `bootstrap`. Returns null while that broker cannot describe it. */
export async function describeQuorum(bootstrap: string): Promise<QuorumView | null> {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  const exchange = { request: describeQuorumRequest, response: describeQuorumResponse };
  const answer = await ask(bootstrap.split(',')[0]!, exchange, { topics });
  const partition = answer?.topics[0]?.partitions[0];
  if (partition === undefined || partition.errorCode !== 0) return null;
  return { ...partition, voters: partition.currentVoters };
}

export interface PartitionView {
  readonly topic: string;
  readonly partitionIndex: number;
  readonly leaderId: number;
  readonly isrNodes: readonly number[];
}

async function knownPartitions(address: string, topics: readonly string[]): Promise<readonly PartitionView[] | null> {
  const exchange = { request: metadataRequest, response: metadataResponse };
  const answer = await ask(address, exchange, { topics: topics.map((name) => ({ name })) });
  if (answer === null) return null;
  return answer.topics.flatMap(({ name, partitions }) =>
    partitions.map((partition) => ({ ...partition, topic: name ?? '' })),
  );
}

/** Starts a cluster that is expected to fail, and returns the result with all its output. */
export async function refusalOf(
  args: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): Promise<{ exitCode: number | null; output: string }> {
  const refused = startProcess(process.execPath, [ottlaMainPath(), ...args], { env });
  const exitCode = await refused.exited;
  return { exitCode, output: refused.output() };
}

/** A broker's newest process. */
interface Member {
  readonly processId: number;
  readonly serves: boolean;
}

export class ProcessCluster {
  readonly dataDir: string;
  readonly port: number;
  readonly #args: readonly string[];
  readonly #brokers: number;
  /** The output of earlier supervisors. */
  #printed = '';
  #supervisor: RunningProcess | null = null;
  /** Keyed by node id, and parsed from the output. */
  readonly #members = new Map<number, Member>();

  readonly #nodeArguments: readonly string[];

  private constructor(options: {
    dataDir: string;
    port: number;
    brokers: number;
    args: readonly string[];
    nodeArguments: readonly string[];
  }) {
    this.#nodeArguments = options.nodeArguments;
    this.dataDir = options.dataDir;
    this.port = options.port;
    this.#brokers = options.brokers;
    this.#args = options.args;
  }

  static start(dataDir: string, brokers: number, ...args: string[]): Promise<ProcessCluster> {
    return ProcessCluster.startWith([], dataDir, brokers, ...args);
  }

  /** `nodeArguments` are Node options for the supervisor, which passes them on to the brokers. */
  static async startWith(
    nodeArguments: readonly string[],
    dataDir: string,
    brokers: number,
    ...args: string[]
  ): Promise<ProcessCluster> {
    const port = await freePortRow(brokers);
    const cluster = new ProcessCluster({ dataDir, brokers, port, args, nodeArguments });
    await cluster.start();
    return cluster;
  }

  get bootstrap(): string {
    return Array.from({ length: this.#brokers }, (_, index) => `127.0.0.1:${this.port + index}`).join(',');
  }

  get commandLine(): string[] {
    const { port, dataDir } = this;
    return ['--brokers', String(this.#brokers), '--port', String(port), '--data-dir', dataDir, ...this.#args];
  }

  get supervisorProcessId(): number {
    return this.#supervisor?.pid ?? -1;
  }

  output(): string {
    return this.#printed + (this.#supervisor?.output() ?? '');
  }

  /** Resolves when all brokers are serving. */
  async start(): Promise<void> {
    this.#members.clear();
    const supervisor = startProcess(process.execPath, [...this.#nodeArguments, ottlaMainPath(), ...this.commandLine], {
      onStdoutLine: (line) => this.#read(line),
      ownSession: true,
    });
    this.#supervisor = supervisor;
    let ended = false;
    void supervisor.exited.then(() => {
      ended = true;
    });
    await until(() => ended || supervisor.output().includes('"msg":"the cluster serves"'));
    if (ended) throw new Error(`the cluster did not start:\n${supervisor.output()}`);
  }

  /** Returns the pid of the broker's latest process. */
  processId(nodeId: number): number {
    const member = this.#members.get(nodeId);
    if (member === undefined) throw new Error(`broker ${nodeId} was never started`);
    return member.processId;
  }

  /** Whether the latest process of each broker has reported that it is serving. */
  get allServe(): boolean {
    return [...this.#members.values()].every(({ serves }) => serves);
  }

  #read(line: string): void {
    if (line.includes('"msg":"a broker is started"')) {
      const { node, processId } = JSON.parse(line) as { node: number; processId: number };
      this.#members.set(node, { processId, serves: false });
    } else if (line.includes('"msg":"serving"')) {
      const { node } = JSON.parse(line) as { node: number };
      this.#members.set(node, { processId: this.processId(node), serves: true });
    }
  }

  signal(nodeId: number, signal: NodeJS.Signals): void {
    process.kill(this.processId(nodeId), signal);
  }

  /** Sends SIGCONT to every broker, in case it is suspended. */
  goOn(): void {
    for (const { processId } of this.#members.values()) {
      try {
        process.kill(processId, 'SIGCONT');
      } catch {
        // The process has already exited.
      }
    }
  }

  /** Kills these brokers at once with SIGKILL, and waits until the supervisor has started new processes for them. */
  async kill(...nodeIds: readonly number[]): Promise<void> {
    const before = nodeIds.map((nodeId) => this.processId(nodeId));
    for (const processId of before) process.kill(processId, 'SIGKILL');
    await until(() => nodeIds.every((nodeId, index) => this.processId(nodeId) !== before[index]));
  }

  /** Signals the whole process group, as a terminal does. Resolves with the exit code of the supervisor. */
  async stopGroup(signal: NodeJS.Signals): Promise<number | null> {
    process.kill(-this.supervisorProcessId, signal);
    const exitCode = await this.#supervisor!.exited;
    await this.stop();
    return exitCode;
  }

  async controllerId(): Promise<number> {
    return this.#firstAnswer(async (address) => {
      const quorum = await describeQuorum(address);
      return quorum === null || quorum.leaderId === -1 ? null : quorum.leaderId;
    });
  }

  /** Returns the partitions as the first broker to respond sees them. */
  partitionsOf(topics: readonly string[]): Promise<readonly PartitionView[]> {
    return this.#firstAnswer((address) => knownPartitions(address, topics));
  }

  /** Returns each broker's view of the partitions, or null for a broker that does not respond. */
  partitionsByBroker(topics: readonly string[]): Promise<readonly (readonly PartitionView[] | null)[]> {
    return Promise.all(this.bootstrap.split(',').map((address) => knownPartitions(address, topics)));
  }

  /** Tries the brokers until one returns a result. */
  async #firstAnswer<Answer>(from: (address: string) => Promise<Answer | null>): Promise<Answer> {
    for (;;) {
      for (const address of this.bootstrap.split(',')) {
        const answer = await from(address);
        if (answer !== null) return answer;
      }
      await sleep(50);
    }
  }

  /** Resolves with the exit code of the supervisor. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    const supervisor = this.#supervisor;
    if (supervisor === null) return null;
    this.#supervisor = null;
    await supervisor.stop(signal, 120_000);
    this.#printed += supervisor.output();
    return supervisor.exited;
  }
}
