/**
 * A node's monitoring port, with its metric sources and readiness checks. The port opens first during startup, so that
 * a long recovery can be observed. Each component is added once it exists.
 */

import type { Clock, Timer } from '../base/clock.ts';
import { errorMessage } from '../base/error-text.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import { KAFKA_RELEASE, version } from '../base/version.ts';
import { type Endpoint, isLoopback } from '../config/listeners.ts';
import type { LogDirectories } from '../log/directory/log-directories.ts';
import type { MetricSource } from '../metrics/metric-family.ts';
import { RequestMetricsTable } from '../metrics/request-metrics.ts';
import { ClientTelemetry } from '../metrics/telemetry/client-telemetry.ts';
import { ALLOWED_HOSTS_SETTING, hostNameOf, isOwnHost } from '../net/host-header.ts';
import type { SocketServer } from '../net/socket-server.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import type { BrokerParts } from './broker.ts';
import { connectionMetrics, logMetrics } from './monitoring/broker-metrics.ts';
import { clusterMetrics } from './monitoring/cluster-metrics.ts';

/** The values of Kafka's BrokerState metric. */
export const nodeState = { STARTING: 1, RECOVERY: 2, RUNNING: 3, CONTROLLED_SHUTDOWN: 6, SHUTTING_DOWN: 7 } as const;
export type NodeState = keyof typeof nodeState;

const REASONS: Readonly<Record<NodeState, string | null>> = {
  STARTING: 'the broker is starting',
  RECOVERY: 'the broker is opening its logs',
  RUNNING: null,
  CONTROLLED_SHUTDOWN: 'the broker is stopping',
  SHUTTING_DOWN: 'the broker is stopping',
};

/** A scraper in a container reaches the loopback ports of its machine under these names. Nobody can register them. */
const CONTAINER_HOST_NAMES = ['host.docker.internal', 'host.containers.internal'];

function hostGuard(hostNames: readonly string[]): (header: string) => string | null {
  const ownNames = new Set([...CONTAINER_HOST_NAMES, ...hostNames]);
  return (header) =>
    isOwnHost(hostNameOf(header) ?? header, ownNames)
      ? null
      : 'the name in the Host header is not accepted, to guard against DNS rebinding; use localhost or an IP address, ' +
        `or add the name to ${ALLOWED_HOSTS_SETTING}`;
}

/** The monitoring port could not be bound. The message is written for the user. */
export class MonitoringPortError extends Error {
  override name = 'MonitoringPortError';
}

export interface MonitoringOptions {
  /** If null, monitoring is disabled. */
  readonly endpoint: Endpoint | null;
  /** The names, in lower case, that a port on loopback accepts in the Host header besides the built-in ones. */
  readonly hostNames?: readonly string[];
  readonly nodeId: number;
  readonly clusterId: () => string;
  /** `telemetry.max.bytes` */
  readonly telemetryMaxBytes: number;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  readonly logger: Logger;
}

export interface WatchedNode {
  readonly servers: readonly SocketServer[];
  readonly quorum: MetadataQuorum;
  readonly logDirectories: LogDirectories;
}

export interface WatchedBroker extends Omit<WatchedNode, 'servers'> {
  readonly broker: BrokerParts;
}

export class Monitoring {
  /** The request metrics, or null if metrics are disabled, in which case requests are not measured. */
  readonly requests: RequestMetricsTable | null;
  state: NodeState = 'STARTING';
  readonly #options: MonitoringOptions;
  readonly #sources: MetricSource[] = [];
  readonly #readinessChecks: (() => string | null)[] = [];
  #server: { readonly port: number; stop(): Promise<void> } | null = null;
  #closeProcessView: (() => void) | null = null;
  #telemetry: ClientTelemetry | null = null;

  constructor(options: MonitoringOptions) {
    this.#options = options;
    this.requests = options.endpoint === null ? null : new RequestMetricsTable();
    if (this.requests !== null) this.#sources.push(this.requests.collect);
  }

  /** The monitoring port, or null while it is not open. */
  get port(): number | null {
    return this.#server?.port ?? null;
  }

  /** Receives the metrics that clients push (KIP-714). It is null if monitoring is disabled or not started. */
  get telemetry(): ClientTelemetry | null {
    return this.#telemetry;
  }

  get isOn(): boolean {
    return this.requests !== null;
  }

  addSources(...sources: readonly MetricSource[]): void {
    this.#sources.push(...sources);
  }

  /** Adds a readiness check. `reason` returns why the broker is not ready, or null if it is. */
  addReadiness(reason: () => string | null): void {
    this.#readinessChecks.push(reason);
  }

  /** Opens the port if one is configured. Its modules are loaded lazily, because most brokers run without it. */
  async start(): Promise<void> {
    const { endpoint, logger, nodeId, clusterId, clock, timer, random, telemetryMaxBytes } = this.#options;
    if (endpoint === null) return;

    const [{ MonitoringServer }, { loadExposition }, { buildMetrics, processMetrics }, { openProcessView }] =
      await Promise.all([
        import('./monitoring/monitoring-server.ts'),
        import('../metrics/exposition.ts'),
        import('./monitoring/process-metrics.ts'),
        import('./monitoring/process-view.ts'),
      ]);

    // The exposition module is loaded before anything is opened. Loading throws if the module's npm package is missing,
    // and this order leaves nothing to close in that case.
    const exposition = loadExposition(this.#sources, timer);

    const telemetry = new ClientTelemetry({ clock, timer, random, logger, maxBytes: telemetryMaxBytes });
    this.#telemetry = telemetry;
    const view = openProcessView();
    this.#closeProcessView = () => view.close();
    this.addSources(
      buildMetrics({
        version,
        kafkaRelease: KAFKA_RELEASE,
        nodeId,
        clusterId,
        brokerState: () => nodeState[this.state],
      }),
      processMetrics(view),
      telemetry.collect,
    );

    try {
      this.#server = await MonitoringServer.start({
        ...endpoint,
        exposition,
        hostProblem: isLoopback(endpoint.host) ? hostGuard(this.#options.hostNames ?? []) : () => null,
        notReadyBecause: () => this.#notReadyBecause(),
        logger,
      });
    } catch (error) {
      view.close();
      const reason = errorMessage(error);
      throw new MonitoringPortError(`Cannot serve metrics on ${endpoint.host}, port ${endpoint.port}: ${reason}`, {
        cause: error,
      });
    }
    logger.info('serving metrics and health', { host: endpoint.host, port: this.#server.port });
  }

  async stop(): Promise<void> {
    this.#telemetry?.close();
    this.#closeProcessView?.();
    await this.#server?.stop();
    this.#server = null;
  }

  watchNode({ servers, quorum, logDirectories }: WatchedNode): void {
    if (!this.isOn) return;
    this.addSources(
      connectionMetrics({ connections: () => servers.flatMap((server) => server.connections()) }),
      clusterMetrics({
        image: () => quorum.image,
        isActiveController: () => quorum.controller.active,
        quorumLeaderId: () => quorum.raft.leaderId,
        quorumLeaderEpoch: () => quorum.raft.leaderEpoch,
      }),
    );
    this.addReadiness(() => (logDirectories.live.length === 0 ? 'the log directories failed' : null));
  }

  watchBroker({ quorum, logDirectories, broker }: WatchedBroker): void {
    if (!this.isOn) return;
    const { nodeId } = this.#options;
    this.addSources(
      logMetrics({
        logs: () => logDirectories.logs(),
        offlineDirectoryCount: () => logDirectories.offlinePaths.size,
        cleaning: () => logDirectories.cleaning,
      }),
      ...broker.metricSources,
    );
    this.addReadiness(() =>
      quorum.image.brokers.get(nodeId)?.fenced === false ? null : 'the controller has fenced the broker',
    );
  }

  #notReadyBecause(): string | null {
    const byState = REASONS[this.state];
    if (byState !== null) return byState;
    for (const check of this.#readinessChecks) {
      const reason = check();
      if (reason !== null) return reason;
    }
    return null;
  }
}
