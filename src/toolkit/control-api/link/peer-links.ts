/**
 * The links to brokers in other processes. A broker serves the requests of a connection one at a time, and some calls
 * wait for long, so each call in flight has its own connection. A few idle connections are kept for later calls.
 */
import type { OttlaErrorCode } from '../../../base/ottla-error.ts';
import { type NodeClient, type NodeClients, NodeUnavailableError } from '../../../wire/node-client.ts';
import type { InputOf, ValueOf } from '../../../wire/schema.ts';
import { TestkitError } from '../../public/errors.ts';
import type { NodeLink } from './linked-cluster.ts';
import { jsonBytes, KAFKA_REQUEST, linkRequest, linkResponse, NO_FRAME } from './peer-protocol.ts';

type Address = { readonly host: string; readonly port: number };

const IDLE_CONNECTIONS_MAX = 4;
const CONNECTIONS_MAX = 1024;

export class PeerLinks {
  readonly #clients: NodeClients;
  readonly #idle = new Map<string, NodeClient[]>();
  readonly #open = new Set<NodeClient>();
  #closed = false;

  constructor(clients: NodeClients) {
    this.#clients = clients;
  }

  to(nodeId: number, address: Address): NodeLink {
    const send = (body: InputOf<typeof linkRequest>, timeoutMs?: number) =>
      this.#send(nodeId, address, body, timeoutMs);
    return {
      async call({ name }, args, timeoutMs) {
        const { json } = await send({ operation: name, json: jsonBytes(args), frame: NO_FRAME }, timeoutMs);
        return JSON.parse(json.toString());
      },
      async request(frame, caller, timeoutMs) {
        return (await send({ operation: KAFKA_REQUEST, json: jsonBytes(caller), frame }, timeoutMs)).frame;
      },
    };
  }

  close(): void {
    this.#closed = true;
    for (const client of this.#open) client.close();
  }

  async #send(
    nodeId: number,
    address: Address,
    body: InputOf<typeof linkRequest>,
    timeoutMs: number | undefined,
  ): Promise<ValueOf<typeof linkResponse>> {
    const key = `${address.host} ${address.port}`;
    const idle = this.#idle.getOrInsertComputed(key, () => []);
    const client = idle.pop() ?? this.#connect(address);
    let response: ValueOf<typeof linkResponse>;
    try {
      const options = { body, isUnlisted: true, ...(timeoutMs === undefined ? {} : { timeoutMs }) };
      response = (await client.send({ request: linkRequest, response: linkResponse }, options)).body;
    } catch (error) {
      this.#discard(client);
      if (!(error instanceof NodeUnavailableError) || error.isRefused) throw error;
      const advice = 'The control API needs every broker to be a running Ottla broker';
      throw new NodeUnavailableError(`Broker ${nodeId} did not respond (${error.message}). ${advice}.`, error);
    }
    if (idle.length < IDLE_CONNECTIONS_MAX) idle.push(client);
    else this.#discard(client);
    if (response.code === '') return response;
    const { message, kafkaError } = JSON.parse(response.json.toString());
    throw new TestkitError(response.code as OttlaErrorCode, message, kafkaError === null ? {} : { kafkaError });
  }

  #connect(address: Address): NodeClient {
    if (this.#closed) throw new NodeUnavailableError('The broker is stopping.', { isRefused: false });
    if (this.#open.size >= CONNECTIONS_MAX) {
      throw new TestkitError(
        'OTTLA_LIMIT_EXCEEDED',
        `More than ${CONNECTIONS_MAX} calls to other brokers are in flight.`,
      );
    }
    const client = this.#clients(address);
    this.#open.add(client);
    return client;
  }

  #discard(client: NodeClient): void {
    this.#open.delete(client);
    client.close();
  }
}
