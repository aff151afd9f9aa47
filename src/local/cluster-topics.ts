/**
 * Creates a local cluster's initial topics with CreateTopics requests, as any client would. The connection uses the
 * same credentials as the nodes.
 */

import { silentLogger } from '../base/logger.ts';
import { systemClock, systemRandom, systemTimer } from '../base/system.ts';
import { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { TopicSpec } from '../config/sources/topic-spec.ts';
import { nodeClients } from '../net/node-clients.ts';
import type { NodeSocketFactory } from '../net/node-socket.ts';
import { systemPlatform } from '../node/platform.ts';
import { NodePeers } from '../node/security/peers.ts';
import { NodeSasl } from '../node/security/sasl.ts';
import { NodeTls } from '../node/security/tls.ts';
import { createWantedTopics } from '../node/wanted-topics.ts';
import type { NodeAddress } from '../peers/controller-channel.ts';
import { KafkaError } from '../wire/errors.ts';
import type { NodeClients } from '../wire/node-client.ts';
import { createTopicsRequest, createTopicsResponse } from '../wire/schema/create-topics.ts';

const CLIENT_ID = 'ottla';
const TIMEOUT_MS = 30_000;
const RECONNECT_BACKOFF_MS = 50;

interface ConnectionOptions {
  readonly openSocket?: NodeSocketFactory;
  readonly clientId?: string;
}

/**
 * Creates the topics that do not exist yet. `config` is the configuration of any one of the brokers. Rejects with
 * WantedTopicError.
 */
export async function createTopicsAt(
  { host, port }: NodeAddress,
  topics: readonly TopicSpec[],
  config: NodeConfig,
  connection: ConnectionOptions = {},
): Promise<void> {
  if (topics.length === 0) return;
  const client = (await clientsOf(config, connection))({ host, port });
  try {
    await createWantedTopics(
      {
        createTopics: async ({ topics: wanted, validateOnly }) => {
          const exchange = { request: createTopicsRequest, response: createTopicsResponse };
          const body = { topics: wanted, timeoutMs: TIMEOUT_MS, validateOnly };
          const response = await client.send(exchange, { body }).catch((error: unknown) => {
            throw new KafkaError('NETWORK_EXCEPTION', String(error));
          });
          return response.body.topics;
        },
      },
      topics,
      { clock: systemClock, timer: systemTimer },
    );
  } finally {
    client.close();
  }
}

/** Returns clients that have the same credentials as the nodes. */
export async function clientsOf(
  config: NodeConfig,
  { openSocket = systemPlatform.openSocket, clientId = CLIENT_ID }: ConnectionOptions,
): Promise<NodeClients> {
  return nodeClients(
    {
      openSocket: await socketsOf(config, openSocket, clientId),
      clock: systemClock,
      timer: systemTimer,
      random: systemRandom,
      logger: silentLogger,
    },
    {
      clientId,
      requestTimeoutMs: TIMEOUT_MS,
      reconnectBackoffMs: RECONNECT_BACKOFF_MS,
      reconnectBackoffMaxMs: RECONNECT_BACKOFF_MS,
      requestsInFlightMax: 1,
    },
  );
}

/**
 * Returns a socket factory with the nodes' TLS and SASL settings. It logs nothing, because the brokers have already
 * logged any warnings about these settings.
 */
async function socketsOf(
  config: NodeConfig,
  openSocket: NodeSocketFactory,
  clientId: string,
): Promise<NodeSocketFactory> {
  const readFile = (path: string): Buffer => systemPlatform.fileSystem.readFile(path);
  const logger = silentLogger;
  const brokerConfig = new DynamicBrokerConfig(config);
  const sasl = new NodeSasl({ brokerConfig, platform: systemPlatform, logger });
  const tls = new NodeTls({ brokerConfig, readFile, clock: systemClock, logger });
  await tls.start();
  const peers = new NodePeers({
    config,
    tls,
    jaasFile: () => sasl.jaasFile,
    readFile,
    platform: { ...systemPlatform, openSocket },
    logger,
  });
  await peers.loadLogin('interBroker');
  return peers.sockets('interBroker', clientId);
}
