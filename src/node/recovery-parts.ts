/** Connects unclean recovery to a controller and to the brokers' listeners. */

import { sleep } from '../base/sleep.ts';
import { formatEndpoint } from '../config/listeners.ts';
import { isIsrEligible } from '../metadata/broker-states.ts';
import type { BrokerImage } from '../metadata/metadata-image.ts';
import { UncleanRecovery } from '../peers/unclean-recovery.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import type { NodeClient } from '../wire/node-client.ts';
import type { NodeContext } from './node-context.ts';

const PLAINTEXT = 0;
const LEADER_WAIT_MAX_MS = 1000;
const LEADER_POLL_MS = 10;

/** A caller that has started the last replica of a partition expects a leader, but the logs are compared only now. */
export async function awaitRecoveredLeaders(
  { config, platform, leaderless }: NodeContext,
  quorum: MetadataQuorum,
): Promise<void> {
  const isActive = (brokerId: number): boolean => isIsrEligible(quorum.image, brokerId);
  for (let waitedMs = 0; waitedMs < LEADER_WAIT_MAX_MS; waitedMs += LEADER_POLL_MS) {
    // The response that unfences this broker can arrive before the image that shows it.
    const isImageCurrent = isActive(config.nodeId);
    if (isImageCurrent && !leaderless.partitions.some(({ state }) => state.replicas.every(isActive))) return;
    await sleep(platform.timer, LEADER_POLL_MS);
  }
}

export function newUncleanRecovery(node: NodeContext, quorum: MetadataQuorum): UncleanRecovery {
  const { config, platform } = node;
  const logger = node.logger.child('controller');
  const sessionTimeoutMs = config.number('broker.session.timeout.ms');
  // A short session must not end every query, and `UncleanRecovery` has its own limit on the wait for a response.
  const requestTimeoutMs = Math.max(sessionTimeoutMs, config.number('request.timeout.ms'));
  // Each query has a new client, whose setup timeout would never grow.
  const setupTimeout = { initialMs: requestTimeoutMs, maxMs: requestTimeoutMs };
  // Injected faults spare a broker's client id.
  const settings = { clientId: `broker-${config.nodeId}`, requestTimeoutMs, setupTimeout };

  const connect = ({ listeners }: BrokerImage): NodeClient | null => {
    const listener = listeners.find(({ name }) => name === config.interBrokerListenerName);
    // A controller-only node has no credentials for the inter-broker listener.
    if (listener === undefined || (!config.isBroker && listener.securityProtocol !== PLAINTEXT)) return null;
    return node.clients('interBroker', settings, logger)({ host: listener.host, port: listener.port });
  };

  const toolFlags = (): string[] => {
    const listeners = [...quorum.image.brokers.values()].find(({ fenced }) => !fenced)?.listeners ?? [];
    const listener = listeners.find(({ name }) => name === config.clientListenerName) ?? listeners[0];
    if (listener === undefined) return [];
    const login = listener.securityProtocol === PLAINTEXT ? [] : ['--command-config', 'client.properties'];
    return ['--bootstrap-server', formatEndpoint(listener), ...login];
  };

  const { controller } = quorum;
  const { clock, timer } = platform;
  const image = () => quorum.image;
  return new UncleanRecovery({
    controller,
    image,
    leaderless: () => node.leaderless.partitions,
    connect,
    toolFlags,
    sessionTimeoutMs,
    clock,
    timer,
    logger,
  });
}
