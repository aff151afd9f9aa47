/** A client of the simulated cluster. It finds leaders and coordinators, sends requests and retries them. */
import { silentLogger } from '../../src/base/logger.ts';
import { nodeClients } from '../../src/net/node-clients.ts';
import { type ErrorName, errorName, errors } from '../../src/wire/errors.ts';
import {
  type Exchange,
  type NodeClient,
  type NodeClients,
  NodeUnavailableError,
  type SendOptions,
} from '../../src/wire/node-client.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../src/wire/schema/find-coordinator.ts';
import { type MetadataResponse, metadataRequest, metadataResponse } from '../../src/wire/schema/metadata.ts';
import type { MessageSchema, ValueOf } from '../../src/wire/schema.ts';
import type { SeededRandom } from '../fuzz/seeded-random.ts';
import type { History } from './history.ts';
import type { SimulatedNetwork } from './simulated-network.ts';
import type { Life, VirtualTime } from './virtual-time.ts';

/** The topic that most clients use. It is never deleted. */
export const TOPIC = 'records';
export const PARTITION_COUNT = 2;

export type Address = { readonly host: string; readonly port: number };
export type CoordinatorType = 'group' | 'transaction';

export interface ClientOptions {
  readonly host: string;
  readonly bootstrap: readonly Address[];
  readonly time: VirtualTime;
  readonly network: SimulatedNetwork;
  readonly life: Life;
  readonly random: SeededRandom;
  readonly history: History;
}

export interface Leader {
  readonly topicId: string;
  readonly address: Address;
}

const REQUEST_TIMEOUT_MS = 2000;
const RETRY_MS = 100;
const METADATA_VERSIONS = { min: 10, max: 12 };

export class Client {
  readonly options: ClientOptions;
  readonly #clients: NodeClients;
  readonly #open = new Map<string, NodeClient>();
  readonly #leaders = new Map<string, Leader>();
  readonly #coordinators = new Map<string, Address>();

  constructor(options: ClientOptions, requestsInFlightMax = 1) {
    this.options = options;
    const { host, time, network, life, random } = options;
    this.#clients = nodeClients(
      {
        openSocket: network.opener(host, life),
        clock: time.clock,
        timer: time.timer(life, `client ${host} timer`),
        random,
        logger: silentLogger,
      },
      {
        clientId: host,
        requestTimeoutMs: REQUEST_TIMEOUT_MS,
        reconnectBackoffMs: 20,
        reconnectBackoffMaxMs: 200,
        requestsInFlightMax,
      },
    );
  }

  close(): void {
    for (const client of this.#open.values()) client.close();
  }

  pause(): Promise<void> {
    return this.think(RETRY_MS / 2 + this.options.random.nextInt(RETRY_MS));
  }

  think(ms: number): Promise<void> {
    const { time, life, host } = this.options;
    return time.wait(life, ms, `client ${host} thinks`);
  }

  /** Returns null if the outcome of the request is unknown. */
  async ask<Req extends MessageSchema, Res extends MessageSchema>(
    address: Address,
    exchange: Exchange<Req, Res>,
    options: SendOptions<Req>,
  ): Promise<ValueOf<Res> | null> {
    const key = `${address.host}:${address.port}`;
    let client = this.#open.get(key);
    if (client === undefined) {
      client = this.#clients(address);
      this.#open.set(key, client);
    }
    try {
      return (await client.send(exchange, options)).body;
    } catch (error) {
      if (error instanceof NodeUnavailableError) return null;
      throw error;
    }
  }

  anyBroker(): Address {
    return this.options.random.pick(this.options.bootstrap);
  }

  /** Returns null if no response arrived. */
  async metadata(topics: readonly string[] | null): Promise<MetadataResponse | null> {
    return this.ask(
      this.anyBroker(),
      { request: metadataRequest, response: metadataResponse },
      {
        versions: METADATA_VERSIONS,
        body: { topics: topics === null ? null : topics.map((name) => ({ name })), allowAutoTopicCreation: false },
      },
    );
  }

  /** Retries until there is a leader, so the topic must exist. */
  async leaderOf(topic: string, partition: number): Promise<Leader> {
    const key = `${topic}-${partition}`;
    for (;;) {
      const known = this.#leaders.get(key);
      if (known !== undefined) return known;
      const answer = await this.metadata([topic]);
      const found = answer?.topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === partition);
      const broker = answer?.brokers.find(({ nodeId }) => nodeId === found?.leaderId);
      if (answer === null || broker === undefined) await this.pause();
      else this.#leaders.set(key, { topicId: answer.topics[0]!.topicId, address: broker });
    }
  }

  forgetLeader(topic: string, partition: number): void {
    this.#leaders.delete(`${topic}-${partition}`);
  }

  async coordinatorOf(type: CoordinatorType, name: string): Promise<Address> {
    const key = `${type} ${name}`;
    for (;;) {
      const known = this.#coordinators.get(key);
      if (known !== undefined) return known;
      const answer = await this.ask(
        this.anyBroker(),
        { request: findCoordinatorRequest, response: findCoordinatorResponse },
        { versions: { min: 4, max: 4 }, body: { keyType: type === 'group' ? 0 : 1, coordinatorKeys: [name] } },
      );
      const found = answer?.coordinators[0];
      if (found !== undefined && errorName(found.errorCode) === 'NONE') this.#coordinators.set(key, found);
      else await this.pause();
    }
  }

  forgetCoordinator(type: CoordinatorType, name: string): void {
    this.#coordinators.delete(`${type} ${name}`);
  }

  /** Retries the request until the coordinator returns success or a non-retriable error. */
  async askCoordinator<Req extends MessageSchema, Res extends MessageSchema>(
    coordinator: { readonly type: CoordinatorType; readonly name: string },
    exchange: Exchange<Req, Res>,
    options: SendOptions<Req>,
    errorOf: (answer: ValueOf<Res>) => number | undefined,
  ): Promise<{ readonly error: ErrorName; readonly answer: ValueOf<Res> }> {
    const { type, name } = coordinator;
    for (;;) {
      const answer = await this.ask(await this.coordinatorOf(type, name), exchange, options);
      if (answer !== null) {
        const error = errorName(errorOf(answer) ?? 0);
        if (!isRetriable(error)) return { error, answer };
      }
      this.forgetCoordinator(type, name);
      await this.pause();
    }
  }
}

/**
 * A deposed leader that has not heard of its successor lacks the successor's batches, so it rejects the next one as out of order. A leader
 * that lost an acknowledged batch keeps rejecting it, and the producer never finishes. The pipelining producer is stricter.
 */
export function isRetriable(error: ErrorName): boolean {
  if (error === 'OUT_OF_ORDER_SEQUENCE_NUMBER') return true;
  return 'retriable' in errors[error];
}
