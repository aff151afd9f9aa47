/** Connects the control API to one broker. It is created on first use, so other brokers do not pay for it. */
import { setMaxListeners } from 'node:events';
import type { Api } from '../apis/pipeline/dispatch.ts';
import type { Random } from '../base/random.ts';
import { type Permissions, SUPER_USER_PERMISSIONS } from '../security/authorization/permissions.ts';
import type { BrokerControl } from '../toolkit/control-api/brokers/broker-control.ts';
import type { Caller, ClusterLinks, NodeService, TestkitNode } from '../toolkit/control-api/link/cluster-links.ts';
import {
  LinkedCluster,
  localLink,
  type NodeLink,
  TESTKIT_CLIENT_ID,
} from '../toolkit/control-api/link/linked-cluster.ts';
import { PeerLinks } from '../toolkit/control-api/link/peer-links.ts';
import { linkApi } from '../toolkit/control-api/link/peer-server.ts';
import { TestkitError } from '../toolkit/public/errors.ts';
import type { ConnectionContext, Reply } from '../wire/connection-context.ts';
import type { NodeClients } from '../wire/node-client.ts';
import type { VersionRange } from '../wire/versions.ts';
import type { BrokerApis, BrokerApisOptions, ServingParts } from './broker-apis.ts';

export interface BrokerTestkitOptions extends BrokerApisOptions {
  readonly ages: TestkitNode['ages'];
  readonly saveBoundaries: TestkitNode['saveBoundaries'];
  readonly timeBudget: TestkitNode['timeBudget'];
  readonly ephemeral: boolean;
  readonly random: Random;
  readonly startup: TestkitNode['startup'];
  readonly connections: TestkitNode['connections'];
  readonly isStartupUser: TestkitNode['isStartupUser'];
  readonly bootstrapServers: TestkitNode['bootstrapServers'];
  /** Returns the connections for the control API's calls to other brokers. */
  readonly testkitClients: () => NodeClients;
  /** Returns the links within an embedded cluster, which replace those connections. */
  readonly embeddedCluster: (() => ClusterLinks) | undefined;
  readonly brokerControl: BrokerControl | undefined;
  readonly kdc: ClusterLinks['kdc'];
}

export class BrokerTestkit implements TestkitNode {
  readonly nodeId: number;
  readonly ephemeral: boolean;
  readonly config: TestkitNode['config'];
  readonly brokerConfig: TestkitNode['brokerConfig'];
  readonly clock: TestkitNode['clock'];
  readonly timer: TestkitNode['timer'];
  readonly random: TestkitNode['random'];
  readonly logger: TestkitNode['logger'];
  readonly events: TestkitNode['events'];
  readonly ages: TestkitNode['ages'];
  readonly saveBoundaries: TestkitNode['saveBoundaries'];
  readonly timeBudget: TestkitNode['timeBudget'];
  readonly lasting: TestkitNode['lasting'];
  readonly clusterId: string;
  readonly controller: TestkitNode['controller'];
  readonly quorum: TestkitNode['quorum'];
  readonly logDirectories: TestkitNode['logDirectories'];
  readonly partitions: TestkitNode['partitions'];
  readonly groups: TestkitNode['groups'];
  readonly shareGroups: TestkitNode['shareGroups'];
  readonly shares: TestkitNode['shares'];
  readonly transactions: TestkitNode['transactions'];
  readonly image: TestkitNode['image'];
  readonly startup: TestkitNode['startup'];
  readonly connections: TestkitNode['connections'];
  readonly fetchSessions: TestkitNode['fetchSessions'];
  readonly apis: TestkitNode['apis'];
  readonly authorizer: TestkitNode['authorizer'];
  readonly isStartupUser: TestkitNode['isStartupUser'];
  readonly bootstrapServers: TestkitNode['bootstrapServers'];
  readonly interception: TestkitNode['interception'];
  readonly habits: TestkitNode['habits'];
  readonly cluster: ClusterLinks;
  readonly stopped: AbortSignal;
  /** The private API that other brokers call. */
  readonly linkApi: Api;
  readonly #options: BrokerTestkitOptions;
  readonly #parts: ServingParts;
  readonly #apis: BrokerApis;
  readonly #peerLinks: PeerLinks;
  readonly #stop = new AbortController();
  readonly #services = new Map<unknown, { close(): void }>();

  constructor(options: BrokerTestkitOptions, parts: ServingParts, apis: BrokerApis) {
    this.#options = options;
    this.#parts = parts;
    this.#apis = apis;

    this.nodeId = options.config.nodeId;
    this.ephemeral = options.ephemeral;
    this.config = options.config;
    this.brokerConfig = options.brokerConfig;
    this.clock = options.clock;
    this.timer = options.timer;
    this.random = options.random;
    this.logger = options.logger.child('http');
    this.events = options.events;
    this.ages = options.ages;
    this.saveBoundaries = options.saveBoundaries;
    this.timeBudget = options.timeBudget;
    this.lasting = options.lasting;

    this.clusterId = options.clusterId;
    this.controller = options.controller;
    this.quorum = options.quorum;
    this.logDirectories = options.logDirectories;
    this.partitions = parts.partitions;
    this.groups = parts.coordinators.groups;
    this.shareGroups = parts.coordinators.shareGroups;
    this.shares = parts.shares;
    this.transactions = parts.coordinators.transactions;
    this.image = parts.image;
    this.startup = options.startup;
    this.connections = options.connections;
    this.fetchSessions = parts.fetchSessions;
    this.apis = apis.table;
    this.authorizer = options.authorizer;
    this.bootstrapServers = options.bootstrapServers;
    this.isStartupUser = options.isStartupUser;
    this.interception = apis.interception;
    this.habits = apis.habits;

    this.stopped = this.#stop.signal;
    setMaxListeners(0, this.stopped);

    this.#peerLinks = new PeerLinks(options.testkitClients());
    this.cluster =
      options.embeddedCluster?.() ??
      new LinkedCluster({
        home: () => this,
        stopped: this.stopped,
        control: options.brokerControl,
        kdc: options.kdc,
        brokerIds: () => this.#brokerIds(),
        linkTo: (nodeId) => this.#linkTo(nodeId),
        memberIds: () => [...new Set([this.nodeId, ...this.image().brokers.keys()])].sort((a, b) => a - b),
        lastingLinkTo: (nodeId) => this.#lastingLinkTo(nodeId),
      });
    this.linkApi = linkApi(this);
  }

  permissionsOf(caller: Caller, clientId: string | null = TESTKIT_CLIENT_ID): Permissions {
    if (caller === 'owner') return SUPER_USER_PERMISSIONS;
    return this.#options.authorizer.permissionsOf(this.#connectionOf(caller), 'HTTP', clientId);
  }

  versionsOf(apiKey: number): VersionRange | undefined {
    return this.#apis.table.get(apiKey)?.versions;
  }

  dispatch(frame: Buffer, caller: Caller): Reply | Promise<Reply> {
    return this.#apis.testkitDispatch(frame, this.#connectionOf(caller));
  }

  service<Service extends { close(): void }>(type: NodeService<Service>): Service {
    this.stopped.throwIfAborted();
    if (!this.#services.has(type)) this.#services.set(type, new type(this));
    return this.#services.get(type) as Service;
  }

  close(): void {
    this.#stop.abort(new TestkitError('OTTLA_NOT_RUNNING', 'The broker has been stopped.'));
    for (const service of this.#services.values()) service.close();
    this.#services.clear();
    this.#peerLinks.close();
  }

  #brokerIds(): number[] {
    const others = [...this.image().brokers].flatMap(([id, { fenced }]) => (fenced || id === this.nodeId ? [] : [id]));
    return [this.nodeId, ...others].sort((a, b) => a - b);
  }

  #linkTo(nodeId: number): NodeLink | null {
    if (nodeId === this.nodeId) return localLink(this);
    // A call to a paused broker would only end at its timeout.
    const state = this.#options.brokerControl?.stateOf(nodeId);
    if (state === 'paused' || state === 'isolated') return null;
    const address = this.#parts.peers.addressOf(nodeId);
    return address === null ? null : this.#peerLinks.to(nodeId, address);
  }

  #lastingLinkTo(nodeId: number): Pick<NodeLink, 'call'> | null {
    if (nodeId === this.nodeId) return localLink(this);
    const isFenced = !this.#brokerIds().includes(nodeId);
    // Brokers without the HTTP API refuse each other's steps, and the relay must not bypass that.
    const isServed = this.config.httpListenerNames.has(this.config.interBrokerListenerName);
    const control = isServed ? this.#options.brokerControl : undefined;
    return control?.relayTo?.(nodeId, { isFenced }) ?? (isFenced ? null : this.#linkTo(nodeId));
  }

  #connectionOf(caller: Caller): ConnectionContext {
    const listenerName = this.config.interBrokerListenerName;
    return {
      connectionId: TESTKIT_CLIENT_ID,
      listenerName,
      securityProtocol: this.config.securityProtocols.get(listenerName) ?? 'PLAINTEXT',
      principal: 'User:ANONYMOUS',
      clientAddress: '127.0.0.1',
      clientPort: 0,
      localHost: '127.0.0.1',
      localPort: 0,
      clientSoftwareName: TESTKIT_CLIENT_ID,
      clientSoftwareVersion: 'unknown',
      ...(caller === 'owner' ? {} : caller),
      isOwner: caller === 'owner',
    };
  }
}
