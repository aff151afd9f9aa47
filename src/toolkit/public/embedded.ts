import {
  type ClientConfigOptions,
  forKafkajs,
  forPlatformatic,
  forRdkafka,
  type KafkajsConfig,
  type Login,
  loginOf,
  type PlatformaticConfig,
  type RdkafkaConfig,
} from './client-configs.ts';
import type { Backend } from './operations.ts';
import type { UserOptions } from './security.ts';
import { Testkit } from './testkit.ts';

/** The test fixtures use these for the operations that have no public method. */
export const backends = new WeakMap<Testkit, Backend>();

/** A broker or cluster in this process, whose certificate and passwords are therefore known. */
export abstract class EmbeddedTestkit extends Testkit {
  abstract readonly bootstrapServers: string;
  abstract readonly caCertificate: string | null;
  readonly #addedUsers = new Map<string, UserOptions>();
  readonly #login: (options?: ClientConfigOptions) => Login;

  protected constructor(backend: Backend, sasl?: Parameters<typeof loginOf>[0] | null) {
    super(backend);
    backends.set(this, backend);
    this.#login = (options) => loginOf(sasl ?? { users: [], clientMechanism: null }, this.#addedUsers, options);
  }

  /** The host of the first address in `bootstrapServers`. An IPv6 address has no brackets. */
  get host(): string {
    return this.bootstrapServers.split(',')[0]!.replace(/^\[|\]?:\d+$/g, '');
  }

  /** The port of the first address in `bootstrapServers`. */
  get port(): number {
    return Number(this.bootstrapServers.split(',')[0]!.split(':').at(-1));
  }

  /** Returns the addresses, the certificate and a login for kafkajs's `new Kafka(…)`. */
  kafkajsConfig(options?: ClientConfigOptions): KafkajsConfig {
    return forKafkajs(this, this.#login(options));
  }

  /** Returns the addresses, the certificate and a login for node-rdkafka and `@confluentinc/kafka-javascript`. */
  rdkafkaConfig(options?: ClientConfigOptions): RdkafkaConfig {
    return forRdkafka(this, this.#login(options));
  }

  /** Returns the addresses, the certificate and a login for the clients of `@platformatic/kafka`. */
  platformaticConfig(options?: ClientConfigOptions): PlatformaticConfig {
    return forPlatformatic(this, this.#login(options));
  }

  override async setUser(user: string, options: UserOptions): Promise<void> {
    await super.setUser(user, options);
    this.#addedUsers.set(user, { ...options });
  }

  override async deleteUser(user: string): Promise<void> {
    await super.deleteUser(user);
    this.#addedUsers.delete(user);
  }
}
