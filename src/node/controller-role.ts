/** Starts the metadata quorum, which every node follows, and the components that only controllers run. */

import { ControllerTasks } from '../controller/periodic-tasks.ts';
import type { Policies } from '../controller/policies.ts';
import { RepeatableTopicIds } from '../controller/repeatable-topic-ids.ts';
import { ignoresCase } from '../log/directory/folder-claim.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import { controllerEndpoint } from '../peers/broker-presence.ts';
import { BrokerWatch } from '../peers/broker-watch.ts';
import { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import type { IdentifiedDirectories } from '../quorum/node-directories.ts';
import { listenerImage } from './node-addresses.ts';
import type { NodeContext } from './node-context.ts';
import type { NodeStorage } from './node-storage.ts';
import { checkStoredPeers } from './settings/found-directory.ts';
import { metadataLogSettings, periodicTaskSettings, quorumSettings } from './settings/quorum-settings.ts';
import { updateStoredSettings } from './settings/stored-settings.ts';

/** `isForgetful` means that the node's data ends with it, and cannot be passed on to a restarted node. */
export async function openQuorum(
  node: NodeContext,
  storage: NodeStorage,
  { clusterId, directoryId, metadata, isNew }: IdentifiedDirectories,
  { policies, isForgetful }: { readonly policies: Policies; readonly isForgetful: boolean },
): Promise<MetadataQuorum> {
  const { config, platform, logger } = node;
  const isCaseInsensitive = [metadata.path, ...storage.paths].some((path) => ignoresCase(storage.fileSystem, path));
  // In a cluster, leader epochs rise. A Java client that knows a topic's id ignores metadata with a lower epoch.
  const isSoleDeveloperNode =
    config.profile === 'developer' && config.clusterSize === 1 && config.quorumVoters.length <= 1;
  const clientId = `raft-client-${config.nodeId}`;
  const requestTimeoutMs = config.number('controller.quorum.request.timeout.ms');
  const checksPeers = !isNew && Boolean(config.origins?.metadataDirectory) && node.peers.logsIn;
  return await MetadataQuorum.open({
    ...quorumSettings(config, node.brokerConfig, isCaseInsensitive, node.events),
    nodeId: config.nodeId,
    clusterId,
    directoryId,
    fileSystem: metadata.fileSystem,
    directory: metadata.path,
    metadataLog: await metadata.openMetadataLog(metadataLogSettings(config)),
    controllerListeners: config.isController ? node.addresses.controllerListeners.map(listenerImage) : [],
    lacksControllerPort: config.controllerListeners.length === 0,
    clients: node.clients('controller', { clientId, requestTimeoutMs }, logger.child('raft')),
    policies,
    topicIds: isForgetful && isSoleDeveloperNode ? new RepeatableTopicIds() : undefined,
    bestReplicaOf: (topicId, partition) => node.leaderless.recovery?.bestReplica(topicId, partition),
    hasTimeBasedProducerIds: config.profile === 'developer',
    clock: platform.clock,
    timer: platform.timer,
    timeBudget: node.backgroundBudget,
    random: platform.random,
    logger,
    onFatal: node.fatal,
    beforeStart: checksPeers ? (quorum) => checkStoredPeers(node, quorum) : undefined,
  });
}

/** Starts the controller's periodic tasks and the BrokerWatch, which detects dead brokers. Returns the BrokerWatch. */
export function startControllerTasks(node: NodeContext, quorum: MetadataQuorum): BrokerWatch {
  const { config, platform, started, peers } = node;
  const { clock, timer } = platform;
  const { controller } = quorum;
  const logger = node.logger.child('controller');
  const tasks = new ControllerTasks({ ...periodicTaskSettings(config), controller, clock, timer, logger });
  tasks.start();
  started.push({ name: 'periodic tasks', stop: () => tasks.stop() });

  const clientId = `broker-watch-${config.nodeId}`;
  const watch = new BrokerWatch({
    nodeId: config.nodeId,
    listenerName: config.interBrokerListenerName,
    openSocket: config.isBroker ? peers.sockets('interBroker', clientId) : platform.openSocket,
    isAuthenticating: config.isBroker,
    openVoterSocket: peers.sockets('controller', clientId),
    connections: quorum.brokerConnections,
    voterAddress: (nodeId) => {
      const voter = quorum.raft.voters.voters.find(({ voterId }) => voterId === nodeId);
      return voter === undefined ? null : controllerEndpoint(voter, quorum.controllerListenerName);
    },
    isDown: (broker) => {
      controller.brokerIsDown(broker).catch((error: unknown) => {
        // This fails if another controller has become active. That controller detects the dead broker by itself.
        logger.debug('could not fence a broker that is down', { ...broker, error: String(error) });
      });
    },
    clock,
    timer,
  });
  watch.update(quorum.image);
  quorum.onImage(({ changedBrokers }, image) => {
    if (changedBrokers.length > 0) watch.update(image);
  });
  quorum.onActivation(() => watch.controllerActivated());
  started.push({ name: 'broker watch', stop: () => watch.close() });
  return watch;
}

/**
 * Applies dynamic configs and registers the controller on a controller-only node. On a combined node, the broker role
 * does both instead.
 */
export async function startControllerOnly(node: NodeContext, quorum: MetadataQuorum): Promise<void> {
  let hadCaughtUp = false;
  const update = (image: MetadataImage): void => {
    hadCaughtUp = quorum.hasCaughtUp;
    updateStoredSettings(node.brokerConfig, image, node.logger);
    node.sockets.update(image);
  };
  update(quorum.image);
  quorum.onImage(({ clientQuotasChanged, changedConfigs }, image) => {
    // The TLS settings ignore images until the node has caught up with the metadata log. An update is therefore also
    // needed at the moment when the node catches up, even if no config has changed.
    if (clientQuotasChanged || changedConfigs.length > 0 || hadCaughtUp !== quorum.hasCaughtUp) update(image);
  });
  await quorum.registerController();
}
