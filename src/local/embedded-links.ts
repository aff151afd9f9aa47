/** The links through which the control API reaches the brokers of an embedded cluster. */
import { setMaxListeners } from 'node:events';
import type { ClusterLinks } from '../control-api/link/cluster-links.ts';
import { LinkedCluster, localLink } from '../control-api/link/linked-cluster.ts';
import type { Node } from '../node.ts';
import { TestkitError } from '../public/errors.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';

interface Member {
  readonly node: Node | null;
  readonly quorum: MetadataQuorum | null;
  readonly isIsolated: boolean;
}

export function embeddedLinks(members: ReadonlyMap<number, Member>, stopped: AbortSignal): ClusterLinks {
  setMaxListeners(0, stopped);
  return new LinkedCluster({
    stopped,
    home() {
      stopped.throwIfAborted();
      const running = [...members.values()].filter(({ node }) => node !== null);
      const connected = running.filter(({ isIsolated }) => !isIsolated);
      // The active controller's metadata is never behind that of another broker.
      const { node } = connected.find(({ quorum }) => quorum?.controller.active) ?? connected[0] ?? running[0] ?? {};
      if (node) return node.testkit;
      throw new TestkitError('OTTLA_NOT_RUNNING', 'All brokers of the cluster are down. Restart one first.');
    },
    brokerIds: () => [...members].flatMap(([nodeId, { node }]) => (node === null ? [] : [nodeId])),
    linkTo(nodeId) {
      const node = members.get(nodeId)?.node;
      return node ? localLink(node.testkit) : null;
    },
  });
}
