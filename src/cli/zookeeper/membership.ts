/** The place of a broker in a cluster that formed at the ZooKeeper stand-in, and the file that remembers it. */

import { resolve } from 'node:path';
import * as v from 'valibot';
import { ConfigError } from '../../config/config-key.ts';
import type { Endpoint } from '../../config/listeners.ts';
import { atomicWriteFile } from '../../io/atomic-write.ts';
import { readTextFile } from '../../io/limited-read.ts';
import { NodeFileSystem } from '../../io/node-file-system.ts';
import { PEERS_FILE } from '../../quorum/directory-contents.ts';
import { type Announcement, PEER, type Peer, parseMessage, SEEN_VOTERS } from './protocol.ts';

const FORMAT = 1;

export type Member = Pick<Announcement, 'nodeId' | 'clusterId' | 'controller' | 'peers' | 'voters'>;

const STORED = v.object({
  ...PEER.entries,
  format: v.literal(FORMAT),
  clusterId: v.string(),
  peers: v.array(PEER),
  voters: v.optional(SEEN_VOTERS),
});

/** Returns null if there is no file. Throws ConfigError. */
export function readMember(directory: string): Member | null {
  const path = resolve(directory, PEERS_FILE);
  if (!new NodeFileSystem().exists(path)) return null;
  const stored = parseMessage(Buffer.from(readTextFile(path)), { depthMax: Number.POSITIVE_INFINITY, schema: STORED });
  if (stored === null) {
    throw new ConfigError(
      `${path} is damaged, or from a newer release. Nothing was changed. Restore it, or give this broker a new data directory, so that it replicates its partitions from the others.`,
    );
  }
  const { nodeId, clusterId, controller, peers } = stored;
  // In a file without `voters`, every broker with a controller is a voter.
  const ids = controllersOf([stored, ...peers]).map((each) => each.nodeId);
  const voters = stored.voters ?? { ids: ids.sort((a, b) => a - b), offset: -1 };
  return { nodeId, clusterId, controller, peers, voters: { ids: voters.ids, offset: voters.offset } };
}

export function writeMember(directory: string, member: Member): void {
  const text = `${JSON.stringify({ format: FORMAT, ...member })}\n`;
  atomicWriteFile(new NodeFileSystem(), `${resolve(directory)}/${PEERS_FILE}`, text);
}

/** Returns every broker that these know of. A broker's own word replaces what the others remember of it. */
export function knownBrokers(announced: readonly Announcement[], remembered: readonly Peer[] = []): Peer[] {
  const all = [...announced.flatMap(({ peers }) => peers), ...remembered, ...announced];
  const byId = new Map(all.map(({ nodeId, controller }) => [nodeId, { nodeId, controller: addressOf(controller) }]));
  return [...byId.values()].sort((a, b) => a.nodeId - b.nodeId);
}

/**
 * Returns the member's peers, given the announced brokers of its cluster. Once all voters are announced, a broker that is
 * neither running nor a voter keeps only its id, so that no broker looks for the leader at its address.
 */
export function currentPeers({ nodeId, peers, voters }: Member, announced: readonly Announcement[]): Peer[] {
  const runningIds = announced.map((broker) => broker.nodeId);
  const hasAllVoters = voters.ids.every((id) => runningIds.includes(id));
  return knownBrokers(announced, peers)
    .filter((peer) => peer.nodeId !== nodeId)
    .map((peer) => (hasAllVoters && !runningIds.includes(peer.nodeId) ? { ...peer, controller: null } : peer));
}

/** Drops unknown fields, which would otherwise be stored, announced again and passed to sockets. */
function addressOf(controller: Endpoint | null): Endpoint | null {
  return controller && { host: controller.host, port: controller.port };
}

/** Returns the controllers of these brokers, each with its broker's id. */
export function controllersOf(brokers: readonly Peer[]): (Endpoint & { readonly nodeId: number })[] {
  return brokers.flatMap(({ nodeId, controller }) => (controller ? { nodeId, ...controller } : []));
}
