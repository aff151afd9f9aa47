/**
 * Starts a broker whose configuration is for ZooKeeper mode.
 *
 *     empty directories, and a stand-in responds   → founds or joins a KRaft cluster, or is refused
 *     empty directories, and the port stays silent → is refused
 *     empty directories, and none listens in time  → runs alone
 *     formatted as a member                        → rejoins its peers, with or without the stand-in
 *     formatted otherwise                          → runs alone
 *
 * In every case the broker announces itself, so that commands with `--zookeeper` and new brokers find it.
 */
import type { TimerHandle } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { systemTimer } from '../../base/system.ts';
import { ConfigError } from '../../config/config-key.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { NodeFileSystem } from '../../io/node-file-system.ts';
import { isFormatted } from '../../local/formatted-directory.ts';
import type { StartPlan } from '../../local/start/plan.ts';
import type { PlanConfig } from '../../local/start/plan-config.ts';
import { readMetaProperties } from '../../log/directory/directory-files.ts';
import { isFree } from '../../net/free-ports.ts';
import type { Node } from '../../node/node.ts';
import { controllerHost, freeControllerPort, reasonToRunAlone } from './member-settings.ts';
import { asMember, boundListeners, type Meeting, warnOfOtherClusters } from './member-start.ts';
import { type Member, readMember } from './membership.ts';
import { findStandIn, placeNewBroker, RAN_ALONE } from './new-member.ts';
import { type ConnectString, parseConnectString } from './protocol.ts';
import { StandInClient } from './stand-in-client.ts';

/** A broker that runs alone stops looking for a stand-in after this time. */
const SEARCH_MS = 60_000;
const SLOW_START_MS = 5000;

export interface ImageMeetingOptions {
  /** How long a new broker waits for a ZooKeeper address beyond loopback to respond. */
  readonly zooKeeperWaitMs?: number;
  /** If true, a new broker whose ZooKeeper address is on loopback runs alone at once. */
  readonly ignoresLocalStandIn?: boolean;
}

interface MeetingContext extends ImageMeetingOptions {
  readonly loaded: PlanConfig;
  readonly logger: Logger;
}

/** Calls `start`, which starts the node, and announces that node. Rejects with ConfigError, or as `start` does. */
export async function meetBrokers<Started extends { readonly node: Node }>(
  plan: StartPlan,
  context: MeetingContext,
  start: (meeting: Pick<Meeting, 'config' | 'nodeOptions'>) => Promise<Started>,
): Promise<Started> {
  const client = new StandInClient(targetOf(context.loaded.config) ?? { addresses: [], chroot: '' });
  let reminder: TimerHandle | undefined;
  try {
    const meeting = await arrange(client, plan, context);
    reminder = meeting.whenSlow && systemTimer.schedule(SLOW_START_MS, meeting.whenSlow);
    const started = await start(meeting);
    meeting.announce(started.node);
    return started;
  } catch (error) {
    client.close();
    throw error;
  } finally {
    reminder?.cancel();
  }
}

async function arrange(client: StandInClient, plan: StartPlan, context: MeetingContext): Promise<Meeting> {
  const { loaded, logger, zooKeeperWaitMs = 0, ignoresLocalStandIn = false } = context;
  const { config } = loaded;
  const isNew = (): boolean => plan.ephemeral || ![config.metadataLogDir, ...config.logDirs].some(isFormatted);
  const stored = isNew() ? null : storedMember(config);
  const aloneBecause = reasonToRunAlone(plan, loaded);
  const meets = isNew() && plan.format !== false && !(ignoresLocalStandIn && client.isOnLoopback);
  if (stored !== null && aloneBecause !== undefined && stored.peers.length > 0) {
    throw new ConfigError(`This broker belongs to a cluster, but cannot rejoin it, because ${aloneBecause}.`);
  }
  if (stored !== null && aloneBecause === undefined) {
    const controller = stored.controller && { ...stored.controller, host: await controllerHost(config) };
    // Another program may have taken the port. If it is a broker with this directory, the start then reports that.
    const isMoved = controller !== null && !(await isFree(controller.port));
    if (isMoved) controller.port = await freeControllerPort(config, stored.peers);
    const meeting = asMember(client, loaded, { ...stored, controller }, { logger, isNew: false });
    // The announcement precedes recovery, so that no new broker founds a second cluster in the meantime.
    if (!isMoved) meeting.announce();
    return meeting;
  }
  if (meets && (await findStandIn(client, { waitMs: zooKeeperWaitMs, aloneBecause, logger }))) {
    const { member, expectsVote } = await placeNewBroker(client, config, { aloneBecause, logger });
    // Another broker may have been given the same directory, and formatted it in the meantime.
    if (aloneBecause === undefined && isNew())
      return asMember(client, loaded, member, { logger, isNew: true, expectsVote });
    if (aloneBecause !== undefined) logger.warn(`no other broker can join this one, because ${aloneBecause}`);
  }
  return {
    config,
    announce(node: Node) {
      const { nodeId, clusterId } = node;
      const broker = {
        nodeId,
        clusterId,
        controller: null,
        peers: [],
        voters: { ids: [], offset: -1 },
        aloneBecause: aloneBecause ?? RAN_ALONE,
      };
      warnOfOtherClusters(client, clusterId, logger);
      client.send({ broker: { ...broker, listeners: boundListeners(config, node) } });
      systemTimer.schedule(SEARCH_MS, () => client.hasFoundStandIn || client.close());
    },
  };
}

/** The stand-in has no TLS, so a broker that requires it for ZooKeeper does not use the stand-in. */
function targetOf({ zooKeeperSettings }: NodeConfig): ConnectString | null {
  if (zooKeeperSettings!.get('zookeeper.ssl.client.enable')?.text.trim().toLowerCase() === 'true') return null;
  try {
    return parseConnectString(zooKeeperSettings!.get('zookeeper.connect')!.text);
  } catch {
    // A broker that runs alone has no use for the address, so a malformed one does not stop it.
    return null;
  }
}

function storedMember(config: NodeConfig): Member | null {
  const member = readMember(config.metadataLogDir);
  if (member === null) return null;
  // The file is written first, so it may be left from a start that never formatted the directory.
  return readMetaProperties(new NodeFileSystem(), config.metadataLogDir)?.clusterId === member.clusterId
    ? member
    : null;
}
