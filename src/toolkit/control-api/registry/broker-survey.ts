/** What the other brokers must confirm before the registry writes. */
import { quoted } from '../../../base/phrases.ts';
import { GROUP_METADATA_TOPIC } from '../../../coordinator/group/group-coordinator.ts';
import { TestkitError } from '../../public/errors.ts';
import { NotReadyError } from '../../schema-registry/host/leader-log.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';

/** Confluent's registry and Karapace elect their writer in a group of this protocol type. */
const REGISTRY_PROTOCOL_TYPE = 'sr';
const STATES_WITH_MEMBERS = ['Stable', 'PreparingRebalance', 'CompletingRebalance'];
const CALL_TIMEOUT_MS = 2000;

/** Returns the ID of such a group that has members, null if this broker has none, or false while it loads groups. */
export const findRegistryGroup: NodeOperation<null, string | null | false> = {
  name: 'registry.findGroup',
  async run(node) {
    const { error, groups } = await node.groups.listGroups(STATES_WITH_MEMBERS, ['classic']);
    if (error !== 'NONE') return false;
    return groups.find(({ protocolType }) => protocolType === REGISTRY_PROTOCOL_TYPE)?.groupId ?? null;
  },
};

export const knowsTopic: NodeOperation<string, boolean> = {
  name: 'registry.knowsTopic',
  run: (node, name) => node.image().topicsByName.has(name),
};

/** Returns why the registry is read-only, or null. Throws a NotReadyError if a group coordinator cannot say. */
export async function writeRefusal(node: TestkitNode): Promise<string | null> {
  const partitions = node.image().topicsByName.get(GROUP_METADATA_TOPIC)?.partitions.values() ?? [];
  const coordinators = new Set([...partitions].map(({ leader }) => leader).filter((leader) => leader >= 0));
  const groups = await Promise.all([...coordinators].map((nodeId) => registryGroupAt(node, nodeId)));
  const group = groups.find((groupId) => groupId !== null);
  if (group === undefined) return null;
  return (
    `Another schema registry is running in group ${quoted(group)}, and two writers would corrupt the topic. ` +
    'Send changes to that registry, or stop it.'
  );
}

async function registryGroupAt({ cluster }: TestkitNode, nodeId: number): Promise<string | null> {
  const found = await cluster.call(nodeId, findRegistryGroup, null, CALL_TIMEOUT_MS).catch((error: unknown) => {
    if (!(error instanceof TestkitError)) throw error;
    throw new NotReadyError(
      `It must ask every group coordinator whether another registry is running. ${error.message}`,
    );
  });
  if (found === false) throw new NotReadyError(`Broker ${nodeId} is still loading its groups.`);
  return found;
}

/**
 * A broker that has not heard of the topic reports that there are no schemas, so the first write waits for all of them.
 * A broker that does not respond cannot serve the registry either.
 */
export async function assertKnownEverywhere({ cluster }: TestkitNode, topic: string): Promise<void> {
  const ask = async (nodeId: number): Promise<void> => {
    if (await cluster.call(nodeId, knowsTopic, topic, CALL_TIMEOUT_MS).catch(() => true)) return;
    throw new NotReadyError(`Broker ${nodeId} has not received the metadata of topic ${quoted(topic)}.`);
  };
  const { brokers } = cluster.home.image();
  const unfenced = cluster.brokerIds().filter((nodeId) => brokers.get(nodeId)?.fenced === false);
  await Promise.all(unfenced.map(ask));
}
