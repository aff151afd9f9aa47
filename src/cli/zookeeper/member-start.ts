/** The options with which a member of a cluster starts, and what it announces to the stand-in and learns from it. */
import type { TimerHandle } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import { systemTimer } from '../../base/system.ts';
import type { Listener } from '../../config/listeners.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { PlanConfig } from '../../local/start/plan-config.ts';
import { VOTERS_MAX } from '../../membership/voter-rules.ts';
import { acceptsConnections } from '../../net/text-sockets.ts';
import type { Node } from '../../node/node.ts';
import type { NodeOptions } from '../../node/node-options.ts';
import { systemPlatform } from '../../node/platform.ts';
import { loadConfig } from '../../node/settings/load-config.ts';
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts';
import { advertisedListeners, memberSettings } from './member-settings.ts';
import { controllersOf, currentPeers, type Member, writeMember } from './membership.ts';
import type { Announcement } from './protocol.ts';
import { type StandInClient, waitUntil } from './stand-in-client.ts';
import { VoterUpkeep } from './voter-upkeep.ts';

/** A voter that is absent for less than this time may only be reconnecting or restarting. */
const ABSENCE_MS = 5000;
const VOTE_WAIT_MS = 10_000;

export interface Meeting {
  readonly config: NodeConfig;
  readonly nodeOptions?: Partial<NodeOptions>;
  /** Reports what the start is waiting for. */
  readonly whenSlow?: () => void;
  /** Call this when the node is serving. */
  announce(node: Node): void;
}

export function asMember(
  client: StandInClient,
  { config: alone, sources }: PlanConfig,
  first: Member,
  { logger, isNew, expectsVote }: { readonly logger: Logger; readonly isNew: boolean; readonly expectsVote?: boolean },
): Meeting & { announce(): void } {
  const { nodeId, clusterId } = first;
  let member = first;
  let quorum: MetadataQuorum | undefined;
  let listeners = advertisedListeners(alone);
  const brokerCount = (): number => member.peers.length + 1 + client.newBrokers;
  const config = loadConfig({ ...sources, membership: { settings: memberSettings(alone, member), brokerCount } });

  let isStarting = true;
  const send = (): void => client.send({ broker: { ...member, listeners, isStarting } });
  const announced = (): Announcement[] => client.brokers.filter((broker) => broker.clusterId === clusterId);

  /** Updates the member with the announced brokers and the quorum's voters, and announces and stores any change. */
  const refresh = (): Member => {
    // A new broker's log has no voters until its first fetch.
    const ids = quorum?.raft.voters.voterIds.sort((a, b) => a - b) ?? [];
    const voters = ids.length > 0 ? { ids, offset: quorum!.raft.votersOffset } : member.voters;
    const peers = currentPeers({ ...member, voters }, announced());
    const next = { ...member, peers, voters };
    if (JSON.stringify(next) === JSON.stringify(member)) return member;

    member = next;
    // All the voters that this broker knew may have been replaced while it was down.
    if (quorum) quorum.raft.peers.bootstrapServers = controllersOf(peers);
    send();
    try {
      writeMember(config.metadataLogDir, member);
    } catch (error) {
      logger.warn("cannot store this broker's peers", { error: errorMessage(error) });
    }
    return member;
  };

  const warnWithoutMajority = async (): Promise<void> => {
    const { ids } = member.voters;
    const voters = controllersOf(member.peers).filter((peer) => ids.includes(peer.nodeId));
    // The stand-in may be down, so a voter that it does not list may still be running.
    const unlisted = voters.filter((voter) => !announced().some((each) => each.nodeId === voter.nodeId));
    const isUp = await Promise.all(unlisted.map((voter) => acceptsConnections(voter, systemTimer)));
    const missing = unlisted.filter((_, index) => !isUp[index]).map((voter) => voter.nodeId);
    if (missing.length < ids.length / 2) return;
    logger.warn(
      `waiting for a majority of the voters ${ids.join(', ')}, without which no leader is elected and no topic is created; start ${missing.length > 1 ? 'brokers' : 'broker'} ${missing.join(' and ')}, or empty every broker's data directory to start over`,
    );
  };

  let majorityCheck: TimerHandle | undefined;
  const follow = (): void => {
    refresh();
    majorityCheck?.cancel();
    if (!isStarting) majorityCheck = systemTimer.schedule(ABSENCE_MS, warnWithoutMajority);
  };

  return {
    config,
    nodeOptions: {
      beforeFormatting: () => writeMember(config.metadataLogDir, member),
      // A script may stop the next broker as soon as this one serves, so a new voter first gets its vote.
      beforeBroker: () => waitUntil(() => !expectsVote || hasVote(quorum!), VOTE_WAIT_MS),
      ...(isNew && { clusterId }),
      ...(isNew && member.peers.length > 0 && { quorum: { kind: 'joining' } }),
      onDirectoriesLocked() {
        send();
        client.onChange = follow;
        warnOfOtherClusters(client, clusterId, logger);
        const action = !isNew ? 'rejoining' : member.peers.length > 0 ? 'joining' : 'founding';
        logger.info(`${action} the cluster of ZooKeeper's stand-in`, {
          clusterId,
          nodeId,
          hasController: member.controller !== null,
        });
      },

      observer: {
        quorumOpened(opened) {
          quorum = opened;
          opened.raft.peers.bootstrapServers = controllersOf(member.peers);
          void new VoterUpkeep(opened, { member: refresh, logger }).run();
        },
        brokerCreated() {},
      },

      platform: {
        ...systemPlatform,
        // The voter set still has the old host names if all containers were replaced, and only a leader can update it.
        openSocket(address, events) {
          const voter = member.peers.find(({ controller }) => controller?.port === address.port)?.controller;
          return systemPlatform.openSocket({ ...address, ...voter }, events);
        },
      },
    },

    whenSlow: warnWithoutMajority,
    announce(node?: Node) {
      if (node !== undefined) [listeners, isStarting] = [boundListeners(config, node), false];
      send();
    },
  };
}

function hasVote({ raft }: MetadataQuorum): boolean {
  const { replicaId, directoryId } = raft.options.self;
  const isCommitted = raft.votersOffset < raft.highWatermark;
  return isCommitted && raft.voters.voters.length >= VOTERS_MAX && raft.voters.has(replicaId, directoryId);
}

/** A port that the kernel chose is known only after the start. */
export function boundListeners(config: NodeConfig, { advertised, bootstrapServers }: Node): Listener[] {
  return advertisedListeners(config).map((listener) => {
    const port =
      advertised.find(({ name }) => name === listener.name)?.port ?? Number(bootstrapServers.split(':').at(-1));
    return { ...listener, port: listener.port || port };
  });
}

export function warnOfOtherClusters(client: StandInClient, clusterId: string, logger: Logger): void {
  const { onChange } = client;
  client.onChange = () => {
    onChange();
    const other = client.brokers.find((broker) => broker.clusterId !== clusterId);
    if (other === undefined) return;
    client.onChange = onChange;
    logger.warn(
      'another broker with the same ZooKeeper address belongs to a different cluster; for one cluster, stop those whose data you do not need, and start them with empty data directories while the others run',
      { nodeId: other.nodeId, clusterId: other.clusterId },
    );
  };
}
