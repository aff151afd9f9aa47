/** The services that all components of one node share. They exist before anything is opened or bound. */

import type { ClientQuotas } from '../apis/pipeline/client-quotas.ts';
import { RequestMonitor } from '../apis/pipeline/request-monitor.ts';
import { Ages } from '../base/ages.ts';
import { EventLog, KeptEvents } from '../base/event-log.ts';
import { LoggerLevelTable, leveledLogger } from '../base/leveled-logger.ts';
import type { Logger } from '../base/logger.ts';
import { TimeBudget } from '../base/time-budget.ts';
import { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { type NodeClientSettings, nodeClients } from '../net/node-clients.ts';
import type { Authorizer } from '../security/authorization/permissions.ts';
import type { NodeClients } from '../wire/node-client.ts';
import { LastingStates } from './lasting-states.ts';
import { LeaderlessWatch } from './leaderless-watch.ts';
import { type MemorySizes, memorySizes } from './memory-sizes.ts';
import { Monitoring } from './monitoring.ts';
import { NodeAddresses } from './node-addresses.ts';
import { NodeSockets } from './node-sockets.ts';
import { type Platform, systemPlatform } from './platform.ts';
import { type EmbeddedAuthorizer, NodeAuthorization } from './security/authorization.ts';
import { NodePeers, type PeerListener } from './security/peers.ts';
import { NodeSasl } from './security/sasl.ts';
import { readSettingFile } from './security/setting-files.ts';
import { NodeTls } from './security/tls.ts';
import { newClientQuotas } from './settings/quota-settings.ts';
import { StartedParts } from './started-parts.ts';

/** The time budget for background work in each event-loop iteration. */
const BACKGROUND_BUDGET_MS = 4;
/** The backoff and the in-flight limit for connections to other nodes. Apache Kafka hard-codes the same values. */
const RECONNECT_BACKOFF_MS = 50;
const RECONNECT_BACKOFF_MAX_MS = 500;
const REQUESTS_IN_FLIGHT_MAX = 1;

export interface NodeContextOptions {
  readonly config: NodeConfig;
  readonly logger: Logger;
  readonly platform?: Platform;
  readonly ages?: Ages;
  readonly lasting?: LastingStates;
  readonly authorizer?: EmbeddedAuthorizer | undefined;
  readonly notify?: ((line: string) => void) | undefined;
}

export class NodeContext {
  readonly config: NodeConfig;
  readonly brokerConfig: DynamicBrokerConfig;
  readonly platform: Platform;
  readonly memorySizes: MemorySizes;
  /** The process's limit when this node started. */
  readonly memoryLimitBytes: number;
  readonly logger: Logger;
  readonly loggerLevels = new LoggerLevelTable();
  readonly leaderless = new LeaderlessWatch();
  readonly events: EventLog;
  readonly ages: Ages;
  readonly lasting: LastingStates;
  /** Each component adds itself here when it starts, which determines the shutdown order. */
  readonly started: StartedParts;
  readonly addresses: NodeAddresses;
  readonly tls: NodeTls;
  readonly sasl: NodeSasl;
  readonly peers: NodePeers;
  readonly sockets: NodeSockets;
  readonly backgroundBudget: TimeBudget;
  readonly monitoring: Monitoring;
  readonly requestMonitor: RequestMonitor;
  readonly clientQuotas: ClientQuotas;
  readonly authorization: NodeAuthorization;
  readonly authorizer: Authorizer;
  /** Stops the node after an error that it cannot recover from. */
  readonly fatal: (error: Error) => void;
  /** Reports a line whatever the log level is, if the front end can. */
  readonly notify: (line: string) => void;
  /** The cluster id, which is empty until the data directories have been read. */
  clusterId = '';

  constructor(
    { config, logger, platform = systemPlatform, ages = new Ages(), lasting, authorizer, notify }: NodeContextOptions,
    fatal: (error: Error) => void,
  ) {
    const { clock, timer, random, nextIteration } = platform;
    this.config = config;
    this.platform = platform;
    this.memoryLimitBytes = platform.memoryLimitBytes?.() ?? Number.POSITIVE_INFINITY;
    this.memorySizes = memorySizes(this.memoryLimitBytes, config);
    this.fatal = fatal;
    this.ages = ages;
    this.lasting = lasting ?? new LastingStates();

    this.loggerLevels.setLevel('root', config.logLevel);
    this.logger = leveledLogger(logger, this.loggerLevels);
    this.notify = notify ?? ((line) => this.logger.child('config').warn(line));

    this.started = new StartedParts(this.logger, timer);
    this.events = new EventLog({ logger: this.logger, clock, timer }, this.lasting.get(KeptEvents));
    this.started.push({ name: 'event log', stop: () => this.events.close() });

    this.brokerConfig = new DynamicBrokerConfig(config);
    this.backgroundBudget = new TimeBudget({ clock, nextIteration, limitMs: BACKGROUND_BUDGET_MS });

    this.tls = new NodeTls({
      brokerConfig: this.brokerConfig,
      readFile: readSettingFile,
      clock,
      logger: this.logger.child('net'),
    });
    this.addresses = new NodeAddresses(config, platform.hostname, this.tls);
    this.sasl = new NodeSasl({
      events: this.events,
      lasting: this.lasting,
      brokerConfig: this.brokerConfig,
      platform,
      logger: this.logger.child('net'),
    });
    this.peers = new NodePeers({
      config,
      tls: this.tls,
      jaasFile: () => this.sasl.jaasFile,
      readFile: readSettingFile,
      platform,
      logger: this.logger.child('net'),
    });

    this.sockets = new NodeSockets({
      tls: this.tls,
      sasl: this.sasl,
      config,
      brokerConfig: this.brokerConfig,
      platform,
      memorySizes: this.memorySizes,
      onDisconnected: (connectionId) => this.monitoring.telemetry?.disconnected(connectionId),
      logger: this.events.limitedLogger('net'),
      events: this.events,
    });

    this.monitoring = new Monitoring({
      endpoint: config.metricsEndpoint,
      hostNames: config.httpHostNames,
      nodeId: config.nodeId,
      clusterId: () => this.clusterId,
      telemetryMaxBytes: config.number('telemetry.max.bytes'),
      clock,
      timer,
      random,
      logger: this.logger.child('http'),
    });

    this.authorization = new NodeAuthorization({
      config,
      embedded: authorizer,
      events: this.events,
      monitoring: this.monitoring,
      logger: this.logger.child('config'),
    });
    this.authorizer = this.authorization.authorizer;

    this.clientQuotas = newClientQuotas(config, clock, this.events);
    this.requestMonitor = new RequestMonitor({
      clock,
      metrics: this.monitoring.requests,
      logger: this.logger.child('request'),
      logs: () => this.loggerLevels.isOn('request', 'debug'),
    });
  }

  /** Returns a factory for connections to other nodes on the given listener. */
  clients(
    listener: PeerListener,
    settings: Pick<NodeClientSettings, 'clientId' | 'requestTimeoutMs' | 'setupTimeout'> & {
      readonly requestsInFlightMax?: number | undefined;
    },
    logger: Logger,
  ): NodeClients {
    const { clock, timer, random } = this.platform;
    const openSocket = this.peers.sockets(listener, settings.clientId);
    return nodeClients(
      { openSocket, clock, timer, random, logger, onDenied: this.peers.onDenied },
      {
        setupTimeout: {
          initialMs: this.config.number('socket.connection.setup.timeout.ms'),
          maxMs: this.config.number('socket.connection.setup.timeout.max.ms'),
        },
        ...settings,
        reconnectBackoffMs: RECONNECT_BACKOFF_MS,
        reconnectBackoffMaxMs: RECONNECT_BACKOFF_MAX_MS,
        requestsInFlightMax: settings.requestsInFlightMax ?? REQUESTS_IN_FLIGHT_MAX,
      },
    );
  }
}
