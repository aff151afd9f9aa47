/** The links through which the control API reaches the brokers of an embedded cluster. */
import { setMaxListeners } from 'node:events';
import { unlessAborted } from '../base/abortable-waits.ts';
import { systemPlatform } from '../node/platform.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import type { BrokerControl } from '../toolkit/control-api/brokers/broker-control.ts';
import type { ClusterLinks } from '../toolkit/control-api/link/cluster-links.ts';
import { LinkedCluster, localLink, type NodeLink } from '../toolkit/control-api/link/linked-cluster.ts';
import { TestkitError } from '../toolkit/public/errors.ts';
import { NodeUnavailableError } from '../wire/node-client.ts';
import type { LocalBroker } from './local-broker.ts';

interface Member {
  readonly broker: LocalBroker;
  readonly quorum: MetadataQuorum | null;
}

export function embeddedLinks(
  members: ReadonlyMap<number, Member>,
  control: BrokerControl,
  stopped: AbortSignal,
  kdc: ClusterLinks['kdc'],
): ClusterLinks {
  setMaxListeners(0, stopped);
  return new LinkedCluster({
    stopped,
    control,
    kdc,
    // A broker's own timer stops while that broker is paused.
    platform: systemPlatform,
    home() {
      stopped.throwIfAborted();
      const inState = (state: string) => [...members.values()].filter(({ broker }) => broker.state === state);
      const connected = inState('running');
      // The active controller's metadata is never behind that of another broker.
      const home = connected.find(({ quorum }) => quorum?.controller.active) ?? connected[0] ?? inState('isolated')[0];
      if (home?.broker.node) return home.broker.node.testkit;
      throw new TestkitError(
        'OTTLA_NOT_RUNNING',
        inState('paused').length === 0
          ? 'All brokers of the cluster are down. Restart one first.'
          : 'All brokers of the cluster are paused or down. Heal or restart one first.',
      );
    },
    brokerIds: () => [...members].flatMap(([nodeId, { broker }]) => (broker.node === null ? [] : [nodeId])),
    memberIds: () => [...members.keys()],
    lastingLinkTo(nodeId) {
      const testkit = members.get(nodeId)?.broker.latestTestkit;
      return testkit ? localLink(testkit) : null;
    },
    linkTo(nodeId) {
      const broker = members.get(nodeId)?.broker;
      return broker?.node ? pausableLink(nodeId, localLink(broker.node.testkit), broker.paused) : null;
    },
  });
}

/** Calls fail instead of waiting for a paused broker, including those that are in flight when the pause begins. */
function pausableLink(nodeId: number, link: NodeLink, paused: AbortSignal): NodeLink {
  const unlessPaused = async <T>(action: () => Promise<T>): Promise<T> => {
    try {
      paused.throwIfAborted();
      return await unlessAborted(action(), paused);
    } catch (error) {
      throw paused.aborted ? new NodeUnavailableError(`Broker ${nodeId} is paused.`, { isRefused: false }) : error;
    }
  };
  return {
    call: (operation, args) =>
      operation.worksWhilePaused ? link.call(operation, args) : unlessPaused(() => link.call(operation, args)),
    request: (frame, caller) => unlessPaused(() => link.request(frame, caller)),
  };
}
