/** An in-process cluster for tests. Each broker is a separate node that talks to the others over TCP. */

import { Ages } from '../base/ages.ts';
import type { Logger } from '../base/logger.ts';
import { isWildcardAddress } from '../config/listeners.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { REGISTRY_PORT, registrySettings } from '../config/registry-settings.ts';
import type { FoundSources } from '../config/sources/origins.ts';
import type { TopicSpec } from '../config/sources/topic-spec.ts';
import type { Policies } from '../controller/policies.ts';
import type { FileSystem } from '../io/file-system.ts';
import { MemoryFileSystem } from '../io/memory-file-system.ts';
import { NodeFileSystem } from '../io/node-file-system.ts';
import { providerAccess } from '../io/regular-file.ts';
import { NO_LEADER } from '../metadata/metadata-image.ts';
import type { FreePorts } from '../net/free-ports.ts';
import type { SocketAddress } from '../net/node-socket.ts';
import { LastingStates } from '../node/lasting-states.ts';
import { onLoopback } from '../node/local-peers.ts';
import { Node } from '../node/node.ts';
import { newMemoryFileSystem } from '../node/node-storage.ts';
import { type Platform, systemPlatform } from '../node/platform.ts';
import { loadConfig } from '../node/settings/load-config.ts';
import { applySchemasIn, loadSeedsIn } from '../node/startup-seeds.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import type { AuthorizerFunction } from '../security/authorization/authorization-request.ts';
import type { BrokerAction, BrokerControl } from '../toolkit/control-api/brokers/broker-control.ts';
import { reportRefusals } from '../toolkit/control-api/kdc/refusals.ts';
import type { ClusterLinks } from '../toolkit/control-api/link/cluster-links.ts';
import type { StartupState } from '../toolkit/control-api/reset/startup-state.ts';
import type { StoredSnapshot } from '../toolkit/control-api/reset/stored-snapshot.ts';
import { SeedJournal } from '../toolkit/control-api/seeds/seed-journal.ts';
import { hasSeedingWork, needsRegistry } from '../toolkit/control-api/seeds/startup-work.ts';
import { copySnapshot } from '../toolkit/control-api/snapshots/copy-snapshot.ts';
import type { LocalState } from '../toolkit/public/cluster.ts';
import { TestkitError } from '../toolkit/public/errors.ts';
import type { Acl } from '../toolkit/public/security.ts';
import { untilCaughtUp } from './cluster-catch-up.ts';
import {
  type ClusterDirectory,
  ClusterError,
  memberQuorum,
  memberSettings,
  nodeIdsOf,
  refuseMemberSettings,
} from './cluster-layout.ts';
import { type Placement, placeCluster } from './cluster-placement.ts';
import { createTopicsAt } from './cluster-topics.ts';
import { embeddedLinks } from './embedded-links.ts';
import { lastingRefusal } from './lasting-refusal.ts';
import { LocalBroker, noSuchBroker } from './local-broker.ts';
import type { LocalSecurity } from './local-security.ts';
import { OwnConnections } from './own-connections.ts';

export interface LocalClusterOptions {
  readonly brokers: number;
  readonly firstId?: number;
  /** The first broker's port; the others use the ports after it. With 0, each broker gets a free port. */
  readonly port: number;
  readonly host: string;
  readonly hasDefaultHost?: boolean | undefined;
  /** Null keeps all data in memory. */
  readonly dataDir: string | null;
  readonly found?: FoundSources | undefined;
  readonly releaseVersion?: string | undefined;
  readonly settings: ReadonlyMap<string, string>;
  readonly security: LocalSecurity;
  readonly topics: readonly TopicSpec[];
  readonly acls?: readonly Acl[];
  readonly schemas?: StartupState['schemas'];
  readonly schemaExport?: StartupState['schemaExport'];
  readonly seeds?: StartupState['seeds'];
  /** The snapshot to copy. `topics` must include its topics. */
  readonly from?: StoredSnapshot | undefined;
  readonly policies?: Policies | undefined;
  readonly authorizer?: AuthorizerFunction | undefined;
  /** Each line carries the node's id as `node`. */
  readonly logger: Logger;
}

interface Member {
  readonly nodeId: number;
  readonly port: number;
  readonly fileSystem: FileSystem;
  readonly lasting: LastingStates;
  readonly broker: LocalBroker;
  /** The metadata quorum of the running node. */
  quorum: MetadataQuorum | null;
}

export class LocalCluster implements BrokerControl {
  readonly #options: LocalClusterOptions;
  /** The brokers share this object, so they all see the result of `applySchemasIn`. */
  readonly #startup: StartupState;
  readonly #directory: ClusterDirectory;
  readonly #freePorts: FreePorts;
  readonly #members: ReadonlyMap<number, Member>;
  readonly #ownConnections = new OwnConnections();
  readonly #openSocket = this.#ownConnections.track(systemPlatform.openSocket);
  /** The brokers must agree on the machine's name, which can change while they run. */
  readonly #machineName = systemPlatform.hostname();
  readonly #ages = new Ages();
  readonly #stopped = new AbortController();
  readonly #registryPorts: readonly number[];
  readonly #registryUrls = new Map<number, string>();
  /** A restarted broker must agree with the others, even if a test has changed the variable since. */
  readonly #shortcutsVariable = process.env['OTTLA_SHORTCUTS'];
  #links: ClusterLinks | null = null;
  #hasStarted = false;
  #stopping: Promise<void> | null = null;

  private constructor(options: LocalClusterOptions, { directory, freePorts, ports, registryPorts }: Placement) {
    this.#options = options;
    const { topics, schemaExport, schemas, seeds, from } = options;
    this.#startup = { topics, schemaExport, schemas, seeds, from, snapshots: new Map() };
    this.#directory = directory;
    this.#freePorts = freePorts;
    this.#registryPorts = registryPorts;
    this.#members = new Map(nodeIdsOf(options).map((id, index) => [id, this.#newMember(id, ports[index]!)]));
    reportRefusals(options.security.kdc, () => this.links.home);
  }

  /** Resolves when all brokers accept requests. Rejects with ClusterError, StartError or ConfigError. */
  static async start(options: LocalClusterOptions): Promise<LocalCluster> {
    const { brokers, port, dataDir, settings, topics } = options;
    refuseMemberSettings(brokers, settings.keys());
    const firstPorts = { port: port || 'free', registryPort: registrySettings(settings).port } as const;
    const placement = await placeCluster(firstPorts, {
      fileSystem: dataDir === null ? new MemoryFileSystem() : new NodeFileSystem(systemPlatform.clock),
      path: dataDir ?? 'cluster',
      isNamed: dataDir !== null && !options.found?.names.has('log.dirs'),
      brokers,
      firstId: options.firstId,
      releaseVersion: options.releaseVersion,
      topics,
      logger: options.logger.child('cluster'),
    });
    const { directory } = placement;
    const cluster = new LocalCluster(options, placement);
    try {
      if (dataDir !== null) options.security.save(dataDir, options.logger.child('cluster'));
      const { from } = options;
      if (from !== undefined) directory.copyMarker.write();
      await cluster.#startAll();
      directory.formed();
      for (const { nodeId, broker } of cluster.#members.values()) {
        if (broker.node !== null) cluster.#registryUrls.set(nodeId, broker.node.schemaRegistryUrl);
      }
      await cluster.#createTopics();
      if (from !== undefined) await directory.copyMarker.removeAfter(() => copySnapshot(cluster.links, from));
      await cluster.#loadSeeds();
      const members = [...cluster.#members.values()];
      await untilCaughtUp(async () => members.map(({ broker }) => broker.metadataProgress), systemPlatform);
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

  get security(): LocalSecurity {
    return this.#options.security;
  }

  get nodeIds(): readonly number[] {
    return [...this.#members.keys()];
  }

  /** The addresses of all brokers, including those that are down. */
  get bootstrapServers(): string {
    const { host } = this.#options;
    const address = host.includes(':') ? `[${host}]` : host;
    return [...this.#members.values()].map(({ port }) => `${address}:${port}`).join(',');
  }

  /** The schema registry's URL at the first broker that is running, or else at the first broker. */
  get schemaRegistryUrl(): string {
    const urls = [...this.#registryUrls];
    return (urls.find(([nodeId]) => this.stateOf(nodeId) === 'running') ?? urls[0]!)[1];
  }

  /** The control API's links to the brokers. They are function calls, so they also reach an isolated broker. */
  get links(): ClusterLinks {
    this.#links ??= embeddedLinks(this.#members, this, this.#stopped.signal, this.security.kdc);
    return this.#links;
  }

  /** The active controller's node ID, or null if there is none. */
  get controllerId(): number | null {
    return this.#reachable().find(({ quorum }) => quorum.controller.active)?.nodeId ?? null;
  }

  /**
   * Returns the partition's leader, or null if the partition is leaderless or unknown. The result comes from the active
   * controller's metadata or, if there is no active controller, from any broker's.
   */
  leaderOf(topic: string, partition: number): number | null {
    const members = this.#reachable();
    const asked = members.find(({ quorum }) => quorum.controller.active) ?? members[0];
    const leader = asked?.quorum.image.topicsByName.get(topic)?.partitions.get(partition)?.leader ?? NO_LEADER;
    return leader === NO_LEADER ? null : leader;
  }

  stateOf(nodeId: number): LocalState | null {
    return this.#members.get(nodeId)?.broker.state ?? null;
  }

  change(nodeId: number, action: BrokerAction): Promise<void> {
    const member = this.#members.get(nodeId);
    if (member === undefined) return Promise.reject(noSuchBroker(nodeId, this.nodeIds));
    if (this.#stopping !== null)
      return Promise.reject(new ClusterError('The cluster has been stopped.', { code: 'OTTLA_NOT_RUNNING' }));
    return member.broker.change(action);
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    this.#stopped.abort(new TestkitError('OTTLA_NOT_RUNNING', 'The cluster has been stopped.'));
    const members = [...this.#members.values()];
    for (const { broker } of members) broker.node?.refuseWrites();
    await Promise.all(members.map(({ broker }) => broker.change('heal')));
    const nodes = members.flatMap(({ broker }) => broker.node ?? []);
    await Promise.all(nodes.map((node) => node.prepareToLeave((nodeId) => this.stateOf(nodeId) === 'running')));
    // All brokers complete their controlled shutdown before any node stops, because a controlled shutdown needs the
    // controller quorum.
    await Promise.all(nodes.map((node) => node.leaveCluster()));
    await Promise.all(nodes.map((node) => node.stop()));
    for (const { fileSystem } of members) if (fileSystem instanceof MemoryFileSystem) fileSystem.clear();
    this.#startup.snapshots?.clear();
    this.#directory.close();
    this.#freePorts.release();
    await this.security.close();
  }

  #newMember(nodeId: number, port: number): Member {
    const member: Member = {
      nodeId,
      port,
      // In ephemeral mode, each broker has its own in-memory file system, which survives its restarts.
      fileSystem:
        this.#options.dataDir === null ? newMemoryFileSystem(systemPlatform) : new NodeFileSystem(systemPlatform.clock),
      lasting: new LastingStates(),
      broker: new LocalBroker({
        nodeId,
        platform: { ...systemPlatform, openSocket: this.#openSocket, hostname: () => this.#machineName },
        startNode: (platform, othersFailed) => this.#startNode(member, platform, othersFailed),
      }),
      quorum: null,
    };
    return member;
  }

  /** Starts all brokers and waits until each has started or failed. It then rejects with the first failure, if any. */
  async #startAll(): Promise<void> {
    const failure = new AbortController();
    const starts = [...this.#members.values()].map((member) =>
      member.broker.start(failure.signal).catch((error: unknown) => failure.abort(error)),
    );
    await Promise.all(starts);
    if (failure.signal.aborted) throw failure.signal.reason;
    this.#hasStarted = true;
  }

  /** Connects to the first broker with the brokers' credentials, and verifies the name that they verify. */
  async #createTopics(): Promise<void> {
    const { host, topics } = this.#options;
    const first = this.#members.get(this.nodeIds[0]!)!;
    const isWildcard = isWildcardAddress(host);
    const address = { host: isWildcard ? this.#machineName : host, port: first.port };
    // An ACL may require the source address, which is ::1 for the host `::`.
    const locally = (secured: SocketAddress): SocketAddress => ({
      ...onLoopback(secured),
      ...(host === '::' && { host }),
    });
    await createTopicsAt(address, topics, this.#configOf(first), {
      openSocket: (secured, events) => this.#openSocket(isWildcard ? locally(secured) : secured, events),
    });
  }

  async #loadSeeds(): Promise<void> {
    const { dataDir, logger } = this.#options;
    const startup = this.#startup;
    if (needsRegistry(startup))
      Object.assign(startup, await applySchemasIn(this.links, startup, { logger: logger.child('cluster'), dataDir }));
    const { seeds = [] } = startup;
    const seeding = { seeds, journal: dataDir === null ? null : new SeedJournal(new NodeFileSystem(), dataDir) };
    if (hasSeedingWork(seeding)) await loadSeedsIn(this.links, { ...seeding, logger: logger.child('cluster') });
  }

  #configOf({ nodeId, port }: Member): NodeConfig {
    const { brokers, host, settings, security } = this.#options;
    const dataDir = this.#directory.memberPath(nodeId);
    const flags = memberSettings(this.#directory.layout, { nodeId, host, port, dataDir });
    const registryPort = this.#registryPorts[this.nodeIds.indexOf(nodeId)];
    if (registryPort !== undefined) flags.set(REGISTRY_PORT, String(registryPort));
    return loadConfig({
      flags,
      overrides: settings,
      hasDefaultHost: this.#options.hasDefaultHost,
      shortcutsVariable: this.#shortcutsVariable,
      found: this.#options.found,
      securityFlags: security.flags,
      clusterSize: brokers,
      providerAccess,
    });
  }

  async #startNode(member: Member, platform: Platform, othersFailed?: AbortSignal): Promise<Node> {
    const { dataDir, policies, authorizer, logger } = this.#options;
    const { nodeId, fileSystem } = member;
    const { layout } = this.#directory;
    const refusal = this.#hasStarted
      ? await lastingRefusal(() => this.#directory.restartRefusal(), platform.timer)
      : null;
    if (refusal !== null) throw refusal;
    return Node.start({
      config: this.#configOf(member),
      ephemeral: dataDir === null,
      format: true,
      releaseVersion: this.#options.releaseVersion,
      clusterId: layout.clusterId,
      quorum: memberQuorum(layout, nodeId, this.#directory.isFormed),
      topics: [],
      // The restart of one broker must not bring back an ACL that has been removed since the cluster started.
      acls: this.#hasStarted ? [] : this.#options.acls,
      startup: this.#startup,
      embeddedCluster: () => this.links,
      localNodeIds: this.nodeIds,
      ages: this.#ages,
      lasting: member.lasting,
      policies: policies ?? {},
      authorizer: authorizer && { authorize: authorizer, isFromNode: this.#ownConnections.has },
      ...(othersFailed === undefined ? {} : { othersFailed }),
      logger: logger.child('node', { node: nodeId }),
      fileSystem,
      platform,
      observer: {
        quorumOpened: (quorum) => {
          member.quorum = quorum;
        },
        brokerCreated: () => undefined,
      },
      onFatal: () => member.broker.failed(),
    });
  }

  #reachable(): { readonly nodeId: number; readonly quorum: MetadataQuorum }[] {
    return [...this.#members.values()].flatMap(({ nodeId, broker, quorum }) =>
      quorum === null || broker.state !== 'running' ? [] : [{ nodeId, quorum }],
    );
  }
}
