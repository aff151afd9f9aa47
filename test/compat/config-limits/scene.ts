// A broker, or two, started with the settings of one case, on a file system in memory that the probes can look at.

import { setTimeout as sleep } from 'node:timers/promises';
import { loggerTo } from '../../../src/base/logger.ts';
import { loadNodeConfig } from '../../../src/config/node-config.ts';
import { Broker, type Cluster } from '../../../src/index.ts';
import { MemoryFileSystem } from '../../../src/io/memory-file-system.ts';
import { Node } from '../../../src/node/node.ts';
import { PlainClient } from '../../support/clients/plain-client.ts';
import { until } from '../../support/until.ts';

export type Texts = Readonly<Record<string, string>>;

export const TOPIC = 't';
export const GROUP = 'g';
const DATA = '/data';
/** Several periods of the periodic tasks, which the probes set to a few milliseconds. */
const QUIET_MS = 25;

export interface SceneOptions {
  readonly broker: Texts;
  readonly topic: Texts;
  readonly isCluster: boolean;
  readonly isEphemeral: boolean;
  /** The outcome that `settled` waits for. */
  readonly expected: string;
}

export class Scene {
  /** What was logged as an error, or stopped the node. */
  readonly errors: string[] = [];
  client!: PlainClient;
  readonly #options: SceneOptions;
  readonly #fileSystem = new MemoryFileSystem();
  readonly #clients: PlainClient[] = [];
  #running: Node | Cluster | null = null;
  #isStopping = false;

  constructor(options: SceneOptions) {
    this.#options = options;
  }

  get nodeId(): number {
    return this.#running instanceof Node ? this.#running.nodeId : 1;
  }

  async scrape(): Promise<string> {
    const port = this.#running instanceof Node ? this.#running.metricsPort : null;
    return (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  }

  get schemaRegistryUrl(): string {
    return this.#running!.schemaRegistryUrl;
  }

  get bootstrapServers(): string {
    return this.#running!.bootstrapServers;
  }

  get expected(): string {
    return this.#options.expected;
  }

  async start(): Promise<void> {
    const { broker, topic, isCluster, isEphemeral } = this.#options;
    this.#isStopping = false;
    const logger = {
      error: (message: string, fields?: object) => {
        if (!this.#isStopping) this.errors.push(`${message} ${JSON.stringify(fields)}`);
      },
    };
    if (isCluster) {
      this.#running = await Broker.start({ brokers: 2, port: 0, ephemeral: true, config: broker, logger });
    } else {
      const flags = new Map(Object.entries({ listeners: 'PLAINTEXT://127.0.0.1:0', 'log.dirs': DATA }));
      this.#running = await Node.start({
        config: loadNodeConfig({ flags, overrides: new Map(Object.entries(broker)) }),
        ephemeral: isEphemeral,
        format: true,
        ...(isEphemeral ? {} : { fileSystem: this.#fileSystem }),
        topics: [{ name: TOPIC, partitions: 1, replicationFactor: 1, configs: new Map(Object.entries(topic)) }],
        logger: loggerTo(logger),
        onFatal: (error) => this.errors.push(error.message),
      });
    }
    this.client = await this.connect();
  }

  /** Opens a connection to the first broker. */
  async connect(): Promise<PlainClient> {
    const client = await PlainClient.open(this.#running!.bootstrapServers.split(',')[0]!);
    this.#clients.push(client);
    return client;
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    for (const client of this.#clients.splice(0)) client.close();
    await this.#running?.stop();
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.start();
  }

  files(folder: string, suffix: string): string[] {
    return this.#fileSystem.list(`${DATA}/${folder}`).filter((name) => name.endsWith(suffix));
  }

  /** The text of a file in the log directory; empty if there is none. */
  text(name: string): string {
    const path = `${DATA}/${name}`;
    return this.#fileSystem.exists(path) ? this.#fileSystem.readFile(path).toString() : '';
  }

  /** Lets the periodic tasks run a few times. */
  idle(): Promise<void> {
    return sleep(QUIET_MS);
  }

  /** Gives background work the chance to do what it must not, then waits for what it must do. */
  async settled(observe: () => Promise<string> | string): Promise<string> {
    await this.idle();
    return until(
      async () => observe(),
      (outcome) => outcome === this.expected,
    );
  }
}
