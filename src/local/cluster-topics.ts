/** Creates a local cluster's initial topics with CreateTopics requests, as any client would. */

import { silentLogger } from '../base/logger.ts';
import { systemClock, systemRandom, systemTimer } from '../base/system.ts';
import type { TopicSpec } from '../config/topic-spec.ts';
import { nodeClients } from '../net/node-clients.ts';
import { openNodeSocket } from '../net/node-socket.ts';
import { createWantedTopics } from '../node/wanted-topics.ts';
import type { NodeAddress } from '../peers/controller-channel.ts';
import { KafkaError } from '../wire/errors.ts';
import { createTopicsRequest, createTopicsResponse } from '../wire/schema/create-topics.ts';

const TIMEOUT_MS = 30_000;
const RECONNECT_BACKOFF_MS = 50;

/** Creates the topics that do not exist yet. Rejects with WantedTopicError. */
export async function createTopicsAt({ host, port }: NodeAddress, topics: readonly TopicSpec[]): Promise<void> {
  if (topics.length === 0) return;
  const client = nodeClients(
    {
      openSocket: openNodeSocket,
      clock: systemClock,
      timer: systemTimer,
      random: systemRandom,
      logger: silentLogger,
    },
    {
      clientId: 'ottla',
      requestTimeoutMs: TIMEOUT_MS,
      reconnectBackoffMs: RECONNECT_BACKOFF_MS,
      reconnectBackoffMaxMs: RECONNECT_BACKOFF_MS,
      requestsInFlightMax: 1,
    },
  )({ host, port });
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
