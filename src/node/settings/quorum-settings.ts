/** Maps the settings to the options of the metadata quorum and the controller. */

import type { EventSink } from '../../base/event-log.ts';
import { topicEntries } from '../../config/config-entries.ts';
import { ConfigValidator } from '../../config/config-validator.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { ControllerTasksOptions } from '../../controller/periodic-tasks.ts';
import type { LogConfig } from '../../log/log-config.ts';
import type { FormatOptions } from '../../quorum/format.ts';
import type { MetadataQuorumOptions } from '../../quorum/metadata-quorum.ts';
import { metadataLogConfig } from '../../quorum/quorum-storage.ts';
import type { NodeAddresses } from '../node-addresses.ts';
import { newDelegationTokens } from '../security/tokens.ts';

export type QuorumSettings = Pick<
  MetadataQuorumOptions,
  | 'staticVoters'
  | 'isController'
  | 'controllerListenerName'
  | 'bootstrapServers'
  | 'autoJoin'
  | 'fetchMaxBytes'
  | 'fetchSnapshotMaxBytes'
  | 'requestTimeoutMs'
  | 'timeouts'
  | 'snapshots'
  | 'brokerSessionTimeoutMs'
  | 'awaitsSessionExpiry'
  | 'rules'
  | 'settings'
>;

export type PeriodicTaskSettings = Pick<
  ControllerTasksOptions,
  'sessionTimeoutMs' | 'balanceIntervalMs' | 'uncleanIntervalMs' | 'noOpIntervalMs' | 'tokenCheckIntervalMs'
>;

const MS_PER_SECOND = 1000;

export function metadataLogSettings(config: NodeConfig): LogConfig {
  return metadataLogConfig({
    segmentBytes:
      config.numberOrNull('internal.metadata.log.segment.bytes') ?? config.number('metadata.log.segment.bytes'),
    segmentMs: config.number('metadata.log.segment.ms'),
    fileDeleteDelayMs: config.number('internal.metadata.delete.delay.millis'),
  });
}

/**
 * Returns the initial quorum that is written when a new node's directories are formatted. A controller without static
 * voters becomes the only voter of a dynamic quorum.
 */
export function initialQuorum(config: NodeConfig, addresses: NodeAddresses): FormatOptions['quorum'] {
  if (config.quorumVoters.length > 0 || !config.isController) return { kind: 'static' };
  const endpoints = addresses.controllerListeners.map(({ name, host, port }) => ({ name, host, port }));
  return { kind: 'standalone', endpoints };
}

/** Whether this node is a controller, and its settings name no other. */
export function isOnlyController(config: NodeConfig, { controllerListeners }: NodeAddresses): boolean {
  if (!config.isController) return false;
  if (config.quorumVoters.length > 0) return config.quorumVoters.length === 1;
  return config.quorumBootstrapServers.every(({ host, port }) =>
    controllerListeners.some((own) => own.port === port && [own.host, 'localhost', '127.0.0.1'].includes(host)),
  );
}

export function quorumSettings(
  config: NodeConfig,
  brokerConfig: DynamicBrokerConfig,
  ignoresCase: boolean,
  events: EventSink,
): QuorumSettings {
  const controllerListenerName = config.controllerListenerNames[0] ?? 'CONTROLLER';

  return {
    staticVoters:
      config.quorumVoters.length === 0
        ? null
        : config.quorumVoters.map((voter) => ({ ...voter, name: controllerListenerName })),
    isController: config.isController,
    controllerListenerName,
    bootstrapServers: config.quorumBootstrapServers,
    autoJoin: config.boolean('controller.quorum.auto.join.enable'),
    fetchMaxBytes: config.number('controller.quorum.fetch.max.bytes'),
    fetchSnapshotMaxBytes: config.number('controller.quorum.fetch.snapshot.max.bytes'),
    requestTimeoutMs: config.number('controller.quorum.request.timeout.ms'),
    timeouts: {
      electionTimeoutMs: config.number('controller.quorum.election.timeout.ms'),
      growsElectionTimeout: config.hasShortElectionTimeout,
      electionBackoffMaxMs: config.number('controller.quorum.election.backoff.max.ms'),
      fetchTimeoutMs: config.number('controller.quorum.fetch.timeout.ms'),
      retryBackoffMs: config.number('controller.quorum.retry.backoff.ms'),
    },
    snapshots: {
      maxBytesBetween: config.number('metadata.log.max.record.bytes.between.snapshots'),
      maxIntervalMs: config.number('metadata.log.max.snapshot.interval.ms'),
      retention: {
        maxBytes: config.number('metadata.max.retention.bytes'),
        maxMs: config.number('metadata.max.retention.ms'),
      },
    },
    brokerSessionTimeoutMs: config.number('broker.session.timeout.ms'),
    awaitsSessionExpiry: !config.hasShortcuts,
    rules: new ConfigValidator(() => brokerConfig.current, config.hasShortcuts ? config.profile : 'kafka', events),
    settings: () => ({
      numPartitions: brokerConfig.current.number('num.partitions'),
      defaultReplicationFactor: brokerConfig.current.number('default.replication.factor'),
      minInsyncReplicas: config.number('min.insync.replicas'),
      uncleanLeaderElectionEnable: config.boolean('unclean.leader.election.enable'),
      ignoresCase,
      effectiveTopicConfigs: (overrides) => topicEntries(brokerConfig, overrides),
    }),
  };
}

export function periodicTaskSettings(config: NodeConfig): PeriodicTaskSettings {
  return {
    sessionTimeoutMs: config.number('broker.session.timeout.ms'),
    balanceIntervalMs: config.boolean('auto.leader.rebalance.enable')
      ? config.number('leader.imbalance.check.interval.seconds') * MS_PER_SECOND
      : null,
    uncleanIntervalMs: config.number('unclean.leader.election.interval.ms'),
    noOpIntervalMs: config.number('metadata.max.idle.interval.ms') || null,
    tokenCheckIntervalMs: newDelegationTokens(config).isEnabled
      ? config.number('delegation.token.expiry.check.interval.ms')
      : null,
  };
}
