/** What a client command works with while it runs. */
import type { Readable } from 'node:stream';
import type { Endpoint } from '../../config/listeners.ts';
import type { ClientSession } from '../../toolkit/client/client-session.ts';
import type { RegistryTransport } from '../../toolkit/client/schemas/registry-transport.ts';
import type { KAFKA_OPERATIONS } from '../../toolkit/control-api/kafka-operations.ts';
import type { Backend, Input, Output as Result } from '../../toolkit/public/operations.ts';
import type { ClientProperties } from './connection/client-properties.ts';
import type { Output } from './output/output.ts';

export type KafkaOperation = keyof typeof KAFKA_OPERATIONS;

export interface Context {
  readonly bootstrap: readonly Endpoint[];
  readonly properties: ClientProperties;
  readonly session: ClientSession & { readonly registry: RegistryTransport };
  /** Runs an operation in this process over the Kafka protocol or a registry's API, so it also works against Apache Kafka. */
  kafka<Name extends KafkaOperation>(name: Name, input: Input<Name>): Promise<Result<Name>>;
  /** Runs an operation in the broker, through Ottla's HTTP API. */
  readonly http: Backend;
  readonly output: Output;
  /** Standard input is opened only by the command that reads it. */
  input(): Readable & { readonly isTTY?: boolean };
}
