// An admin client for one chosen node of a SASL_SSL cluster (secured.ts). Other clients choose the node themselves.

import { pbkdf2Sync } from 'node:crypto';
import { connect } from 'node:tls';
import { silentLogger } from '../../../src/base/logger.ts';
import { systemClock, systemRandom, systemTimer } from '../../../src/base/system.ts';
import { scramMechanisms } from '../../../src/metadata/scram-credential.ts';
import { nodeClients } from '../../../src/net/node-clients.ts';
import type { NodeSocketFactory } from '../../../src/net/node-socket.ts';
import { saslSockets } from '../../../src/net/sasl-sockets.ts';
import {
  OPERATION_CODES,
  type Operation,
  RESOURCE_TYPE_CODES,
  type ResourceType,
} from '../../../src/security/authorization/acl-types.ts';
import { plainLogin } from '../../../src/security/sasl/client/plain-login.ts';
import { ScramLogin } from '../../../src/security/sasl/client/scram-login.ts';
import { type ErrorName, errorName } from '../../../src/wire/errors.ts';
import type { NodeClient } from '../../../src/wire/node-client.ts';
import {
  alterUserScramCredentialsRequest,
  alterUserScramCredentialsResponse,
} from '../../../src/wire/schema/alter-user-scram-credentials.ts';
import { createAclsRequest, createAclsResponse } from '../../../src/wire/schema/create-acls.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../src/wire/schema/create-topics.ts';
import { describeAclsRequest, describeAclsResponse } from '../../../src/wire/schema/describe-acls.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../../src/wire/schema/incremental-alter-configs.ts';
import { metadataRequest, metadataResponse } from '../../../src/wire/schema/metadata.ts';
import { type PasswordMechanism, passwordOf, sharedCertificates } from '../clusters/secured.ts';

export interface NodeAdminOptions {
  /** host:port */
  readonly bootstrap: string;
  readonly user: string;
  readonly mechanism?: PasswordMechanism;
  /** The loopback address from which the client connects. */
  readonly localAddress?: string;
}

/** Allows operations on every resource whose name starts with `prefix`. */
export interface Grant {
  readonly user: string;
  readonly operations: readonly Operation[];
  readonly type: ResourceType;
  readonly prefix: string;
  readonly host?: string;
}

const TIMEOUT_MS = 60_000;
const [ANY, ALLOW, PREFIXED, TOPIC_CONFIGS, ITERATIONS] = [1, 3, 4, 2, 4096];

export class NodeAdmin {
  readonly #client: NodeClient;

  private constructor(client: NodeClient) {
    this.#client = client;
  }

  static async open({ bootstrap, user, mechanism = 'PLAIN', localAddress }: NodeAdminOptions): Promise<NodeAdmin> {
    const credential = { userName: user, password: passwordOf(user) };
    const scram = scramMechanisms.find(({ name }) => name === mechanism);
    const [clientId, clock, random] = ['test', systemClock, systemRandom];
    const openSocket = saslSockets({
      openSocket: tlsSockets({ ca: (await sharedCertificates()).caPem, localAddress }),
      login:
        scram === undefined
          ? plainLogin(credential)
          : new ScramLogin({ ...credential, mechanism: scram, isToken: false, random }),
      clientId,
      clock,
      onFailure: () => undefined,
    });
    const clients = nodeClients(
      { openSocket, clock, timer: systemTimer, random, logger: silentLogger },
      {
        clientId,
        requestTimeoutMs: TIMEOUT_MS,
        reconnectBackoffMs: 20,
        reconnectBackoffMaxMs: 200,
        requestsInFlightMax: 1,
      },
    );
    const [host, port] = bootstrap.split(':');
    return new NodeAdmin(clients({ host: host!, port: Number(port) }));
  }

  close(): void {
    this.#client.close();
  }

  /** Returns the distinct errors. */
  async allow(...grants: readonly Grant[]): Promise<ErrorName[]> {
    const creations = grants.flatMap(({ user, operations, type, prefix, host = '*' }) =>
      operations.map((operation) => ({
        resourceType: RESOURCE_TYPE_CODES[type],
        resourceName: prefix,
        resourcePatternType: PREFIXED,
        principal: `User:${user}`,
        host,
        operation: OPERATION_CODES[operation],
        permissionType: ALLOW,
      })),
    );
    const { body } = await this.#client.send(
      { request: createAclsRequest, response: createAclsResponse },
      { body: { creations } },
    );
    return [...new Set(body.results.map(({ errorCode }) => errorName(errorCode)))];
  }

  /** The number of ACLs that this node has applied. */
  async aclCount(): Promise<number> {
    const names = { resourceNameFilter: null, principalFilter: null, hostFilter: null };
    const filter = { ...names, resourceTypeFilter: ANY, patternTypeFilter: ANY, operation: ANY, permissionType: ANY };
    const { body } = await this.#client.send(
      { request: describeAclsRequest, response: describeAclsResponse },
      { body: filter },
    );
    return body.resources.flatMap(({ acls }) => acls).length;
  }

  /** Gives the user a SCRAM-SHA-512 credential. */
  async addScramUser(name: string): Promise<ErrorName> {
    const { type: mechanism, hash, hashBytes } = scramMechanisms[1]!;
    const salt = systemRandom.bytes(16);
    const saltedPassword = pbkdf2Sync(passwordOf(name), salt, ITERATIONS, hashBytes, hash);
    const upsertions = [{ name, mechanism, iterations: ITERATIONS, salt, saltedPassword }];
    const exchange = { request: alterUserScramCredentialsRequest, response: alterUserScramCredentialsResponse };
    const { body } = await this.#client.send(exchange, { body: { deletions: [], upsertions } });
    return errorName(body.results[0]!.errorCode);
  }

  /** Creates a topic with one partition for each list of replicas, or with the broker's defaults if there is none. */
  async createTopic(name: string, ...replicas: readonly number[][]): Promise<ErrorName> {
    const assignments = replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }));
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
    const exchange = { request: createTopicsRequest, response: createTopicsResponse };
    const { body } = await this.#client.send(exchange, { body: { topics, timeoutMs: TIMEOUT_MS } });
    return errorName(body.topics[0]!.errorCode);
  }

  async alterTopicConfig(resourceName: string): Promise<ErrorName> {
    const configs = [{ name: 'retention.ms', configOperation: 0, value: '86400000' }];
    const resources = [{ resourceType: TOPIC_CONFIGS, resourceName, configs }];
    const exchange = { request: incrementalAlterConfigsRequest, response: incrementalAlterConfigsResponse };
    const { body } = await this.#client.send(exchange, { body: { resources, validateOnly: false } });
    return errorName(body.responses[0]!.errorCode);
  }

  /** Describes a topic, with its partitions in order. */
  async topic(name: string, { allowAutoTopicCreation = false } = {}) {
    const exchange = { request: metadataRequest, response: metadataResponse };
    const { body } = await this.#client.send(exchange, { body: { topics: [{ name }], allowAutoTopicCreation } });
    const { errorCode, partitions } = body.topics[0]!;
    const sorted = partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex);
    return {
      error: errorName(errorCode),
      leaders: sorted.map(({ leaderId }) => leaderId),
      isrSizes: sorted.map(({ isrNodes }) => isrNodes.length),
    };
  }
}

function tlsSockets(options: { readonly ca: string; readonly localAddress: string | undefined }): NodeSocketFactory {
  return (address, events) => {
    const socket = connect({ ...address, ...options }, () => events.connected());
    const closed = (): void => events.closed('the connection was closed', false);
    socket.on('data', (chunk: Buffer) => events.data(chunk));
    socket.on('error', () => undefined);
    socket.on('close', closed);
    return {
      write: (chunks) => void socket.write(Buffer.concat(chunks)),
      destroy: () => void socket.off('close', closed).destroy(),
    };
  };
}
