/**
 * A cluster in this process, for tests: each broker a node of its own, joined by real sockets, with what tests do to brokers.
 *
 *     running ──kill──> down ──restart──> running
 *        └──isolate──> isolated ──heal──> running
 */
import type { Logger } from '../base/logger.ts';
import { systemRandom } from '../base/system.ts';
import { loadNodeConfig } from '../config/node-config.ts';
import type { TopicSpec } from '../config/topic-spec.ts';
import type { Policies } from '../controller/policies.ts';
import type { FileSystem } from '../io/file-system.ts';
import { MemoryFileSystem } from '../io/memory-file-system.ts';
import { NodeFileSystem } from '../io/node-file-system.ts';
import { NO_LEADER } from '../metadata/metadata-image.ts';
import { FreePorts } from '../net/free-ports.ts';
import { SeverableNetwork } from '../net/severable-network.ts';
import { newMemoryFileSystem } from '../node/node-storage.ts';
import { systemPlatform } from '../node/platform.ts';
import { Node } from '../node.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import {
  brokerPorts,
  ClusterDirectory,
  ClusterError,
  memberQuorum,
  memberSettings,
  nodeIdsOf,
  refuseMemberSettings,
} from './cluster-layout.ts';
import { createTopicsAt } from './cluster-topics.ts';

export interface LocalClusterOptions {
  readonly brokers: number;
  /** Of the first broker, the others count up from it; 0: free ones. */
  readonly port: number;
  readonly host: string;
  /** Null: all is in memory. */
  readonly dataDir: string | null;
  readonly settings: ReadonlyMap<string, string>;
  readonly topics: readonly TopicSpec[];
  readonly policies?: Policies | undefined;
  /** Each line carries the node's id as `node`. */
  readonly logger: Logger;
}

interface Member {
  readonly nodeId: number;
  readonly port: number;
  readonly fileSystem: FileSystem;
  readonly network: SeverableNetwork;
  node: Node | null;
  /** Of the node that runs. */
  quorum: MetadataQuorum | null;
  isIsolated: boolean;
  /** What is done to it now: one thing after the other. */
  change: Promise<void>;
}

export class LocalCluster {
  readonly #options: LocalClusterOptions;
  readonly #directory: ClusterDirectory;
  readonly #freePorts: FreePorts;
  readonly #members: ReadonlyMap<number, Member>;
  #stopping: Promise<void> | null = null;

  private constructor(
    options: LocalClusterOptions,
    { directory, freePorts, ports }: { directory: ClusterDirectory; freePorts: FreePorts; ports: readonly number[] },
  ) {
    this.#options = options;
    this.#directory = directory;
    this.#freePorts = freePorts;
    this.#members = new Map(
      nodeIdsOf(options).map((nodeId, index) => [
        nodeId,
        {
          nodeId,
          port: ports[index]!,
          // In memory each has a disk of its own, which outlives its runs.
          fileSystem: options.dataDir === null ? newMemoryFileSystem(systemPlatform) : new NodeFileSystem(),
          network: new SeverableNetwork(systemPlatform),
          node: null,
          quorum: null,
          isIsolated: false,
          change: Promise.resolve(),
        },
      ]),
    );
  }

  /** Resolves when all brokers serve. Rejects with ClusterError, StartError or ConfigError. */
  static async start(options: LocalClusterOptions): Promise<LocalCluster> {
    const { brokers, port, dataDir, settings, topics } = options;
    refuseMemberSettings(settings.keys());
    const wanted = brokerPorts(port, brokers);
    const freePorts = new FreePorts(systemRandom);
    const ports = port === 0 ? await freePorts.take(brokers) : wanted;
    const directory = await ClusterDirectory.open({
      fileSystem: dataDir === null ? new MemoryFileSystem() : new NodeFileSystem(),
      path: dataDir ?? 'cluster',
      brokers,
      topics,
      freePorts: (count, except) => freePorts.take(count, [...ports, ...except]),
      random: systemRandom,
      logger: options.logger.child('cluster'),
    }).catch((error: unknown) => {
      freePorts.release();
      throw error;
    });
    const cluster = new LocalCluster(options, { directory, freePorts, ports });
    try {
      await cluster.#startAll();
      directory.formed();
      await createTopicsAt({ host: options.host, port: ports[0]! }, topics);
    } catch (error) {
      await cluster.stop();
      directory.undoFirstStart();
      throw error;
    }
    return cluster;
  }

  get clusterId(): string {
    return this.#directory.layout.clusterId;
  }

  get nodeIds(): readonly number[] {
    return [...this.#members.keys()];
  }

  /** Of all brokers, also those that are down. */
  get bootstrapServers(): string {
    const { host } = this.#options;
    const address = host.includes(':') ? `[${host}]` : host;
    return [...this.#members.values()].map(({ port }) => `${address}:${port}`).join(',');
  }

  /** Null while none is active. */
  get controllerId(): number | null {
    return this.#reachable().find(({ quorum }) => quorum.controller.active)?.nodeId ?? null;
  }

  /** As the controller knows it, or else any broker; null where the partition has no leader, or does not exist. */
  leaderOf(topic: string, partition: number): number | null {
    const members = this.#reachable();
    const asked = members.find(({ quorum }) => quorum.controller.active) ?? members[0];
    const leader = asked?.quorum.image.topicsByName.get(topic)?.partitions.get(partition)?.leader ?? NO_LEADER;
    return leader === NO_LEADER ? null : leader;
  }

  /** Resolves when it is down. Nothing happens where it is. */
  kill(nodeId: number): Promise<void> {
    return this.#change(nodeId, async (member) => {
      const { node } = member;
      member.node = null;
      await node?.kill();
    });
  }

  /** Stops it cleanly where it runs, and starts it. Resolves when it serves. */
  restart(nodeId: number): Promise<void> {
    return this.#change(nodeId, async (member) => {
      const { node } = member;
      member.node = null;
      // Who is cut off cannot take leave of anyone.
      await (member.isIsolated ? node?.kill() : node?.stop());
      await this.#start(member);
    });
  }

  /** Resolves at once. */
  isolate(nodeId: number): Promise<void> {
    return this.#change(nodeId, async (member) => {
      if (member.node === null)
        throw new ClusterError(`Broker ${nodeId} is down, it cannot be isolated.`, { code: 'OTTLA_NOT_RUNNING' });
      member.isIsolated = true;
      member.network.cut();
    });
  }

  heal(nodeId: number): Promise<void> {
    return this.#change(nodeId, async (member) => {
      member.isIsolated = false;
      member.network.mend();
    });
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    const members = [...this.#members.values()];
    await Promise.allSettled(members.map(({ change }) => change));
    for (const member of members) member.network.mend();
    const nodes = members.flatMap(({ node }) => (node === null ? [] : [node]));
    // While there is a quorum to say it to, all say that they leave.
    await Promise.all(nodes.map((node) => node.leaveCluster()));
    await Promise.all(nodes.map((node) => node.stop()));
    for (const { fileSystem } of members) if (fileSystem instanceof MemoryFileSystem) fileSystem.clear();
    this.#directory.close();
    this.#freePorts.release();
  }

  #change(nodeId: number, action: (member: Member) => Promise<void>): Promise<void> {
    const member = this.#members.get(nodeId);
    if (member === undefined) {
      return Promise.reject(
        new ClusterError(`There is no broker ${nodeId}: they are ${this.nodeIds.join(', ')}.`, {
          code: 'OTTLA_NO_SUCH_BROKER',
        }),
      );
    }
    if (this.#stopping !== null)
      return Promise.reject(new ClusterError('The cluster has been stopped.', { code: 'OTTLA_NOT_RUNNING' }));
    const changed = member.change.then(() => action(member));
    member.change = changed.catch(() => undefined);
    return changed;
  }

  /** Rejects with what failed first, when none is starting any more. */
  async #startAll(): Promise<void> {
    const failure = new AbortController();
    const starts = [...this.#members.values()].map((member) =>
      this.#start(member, failure.signal).catch((error: unknown) => failure.abort(error)),
    );
    await Promise.all(starts);
    if (failure.signal.aborted) throw failure.signal.reason;
  }

  async #start(member: Member, othersFailed?: AbortSignal): Promise<void> {
    const { brokers, host, dataDir, settings, policies, logger } = this.#options;
    const { nodeId, port, fileSystem } = member;
    const { layout } = this.#directory;
    const flags = memberSettings(layout, { nodeId, host, port, dataDir: this.#directory.memberPath(nodeId) });
    member.isIsolated = false;
    member.network.mend();
    member.node = await Node.start({
      config: loadNodeConfig({ flags, overrides: settings, clusterSize: brokers }),
      ephemeral: dataDir === null,
      format: true,
      clusterId: layout.clusterId,
      quorum: memberQuorum(layout, nodeId, this.#directory.isFormed),
      topics: [],
      policies: policies ?? {},
      ...(othersFailed === undefined ? {} : { othersFailed }),
      logger: logger.child('node', { node: nodeId }),
      fileSystem,
      platform: { ...systemPlatform, listen: member.network.listen, openSocket: member.network.openSocket },
      observer: {
        quorumOpened: (quorum) => {
          member.quorum = quorum;
        },
        brokerMade: () => undefined,
      },
      onFatal: () => {
        member.node = null;
      },
    });
  }

  #reachable(): { readonly nodeId: number; readonly quorum: MetadataQuorum }[] {
    return [...this.#members.values()].flatMap(({ nodeId, node, quorum, isIsolated }) =>
      node === null || quorum === null || isIsolated ? [] : [{ nodeId, quorum }],
    );
  }
}
