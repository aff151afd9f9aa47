/** The group configs (KIP-848, KIP-932, KIP-1071), and the broker settings that supply their defaults. */

import { type ConfigTable, key } from '../config-key.ts';
import type { BrokerConfigName } from './broker-configs.ts';

export const groupConfigs = {
  'consumer.assignment.interval.ms': key('INT', '1000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Minimum time between two assignments of the group.',
  }),
  'consumer.assignor.offload.enable': key('BOOLEAN', 'true', 'MEDIUM', 'cluster-wide', { internal: true }),
  'consumer.heartbeat.interval.ms': key('INT', '5000', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'Time between heartbeats of the members.',
  }),
  'consumer.session.timeout.ms': key('INT', '45000', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'A member that sends no heartbeat for this long is removed.',
  }),
  'errors.deadletterqueue.copy.record.enable': key('BOOLEAN', 'false', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Whether a dead-letter record holds the key and value of the original record.',
  }),
  'errors.deadletterqueue.topic.name': key('STRING', '', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Topic to which a share group writes the records that it archives; an empty name disables this.',
  }),
  'share.assignment.interval.ms': key('INT', '1000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Minimum time between two assignments of a share group.',
  }),
  'share.assignor.offload.enable': key('BOOLEAN', 'true', 'MEDIUM', 'cluster-wide', { internal: true }),
  'share.auto.offset.reset': key('STRING', 'latest', 'MEDIUM', 'cluster-wide', {
    valid: '[latest, earliest, by_duration:PnDTnHnMn.nS]',
    acts: true,
    doc: 'Where a share group starts to read a partition for which it has no state.',
  }),
  'share.delivery.count.limit': key('INT', '5', 'MEDIUM', 'cluster-wide', {
    valid: '[2,...]',
    acts: true,
    doc: 'Number of deliveries after which a record is archived.',
  }),
  'share.heartbeat.interval.ms': key('INT', '5000', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'Time between heartbeats of a share group member.',
  }),
  'share.isolation.level': key('STRING', 'read_uncommitted', 'MEDIUM', 'cluster-wide', {
    valid: '[read_committed, read_uncommitted]',
    acts: true,
    doc: 'Whether a share group receives the records of open and aborted transactions.',
  }),
  'share.partition.max.record.locks': key('INT', '2000', 'MEDIUM', 'cluster-wide', {
    valid: '[100,...]',
    acts: true,
    doc: 'Maximum number of in-flight records of a share partition.',
  }),
  'share.record.lock.duration.ms': key('INT', '30000', 'MEDIUM', 'cluster-wide', {
    valid: '[1000,...]',
    acts: true,
    doc: 'How long a share consumer may hold a record before it is delivered again.',
  }),
  'share.renew.acknowledge.enable': key('BOOLEAN', 'true', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Whether share consumers may renew their acquisition locks.',
  }),
  'share.session.timeout.ms': key('INT', '45000', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'Session timeout of a share group member.',
  }),
  'streams.acceptable.recovery.lag': key('LONG', '10000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    internal: true,
    acts: true,
    doc: 'Changelog lag, in records, up to which a warm-up task counts as caught up.',
  }),
  'streams.assignment.interval.ms': key('INT', '1000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Minimum time between two assignments of a streams group.',
  }),
  'streams.assignor.name': key('STRING', null, 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Task assignor of a streams group, which must be one of group.streams.assignors.',
  }),
  'streams.assignor.offload.enable': key('BOOLEAN', 'true', 'MEDIUM', 'cluster-wide', { internal: true }),
  'streams.heartbeat.interval.ms': key('INT', '5000', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'Time between heartbeats of a streams group member.',
  }),
  'streams.initial.rebalance.delay.ms': key('INT', '3000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'How long a new streams group waits for more members before its first assignment.',
  }),
  'streams.num.standby.replicas': key('INT', '0', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Number of standby replicas of each stateful task.',
  }),
  'streams.num.warmup.replicas': key('INT', '2', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    internal: true,
    acts: true,
    doc: 'Maximum number of warm-up tasks of a streams group.',
  }),
  'streams.rack.aware.assignment.tags': key('LIST', '', 'LOW', 'cluster-wide', {
    acts: true,
    doc: 'Client tags that the members of a streams group should send for rack-aware assignment.',
  }),
  'streams.session.timeout.ms': key('INT', '45000', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'Session timeout of a streams group member.',
  }),
  'streams.task.offset.interval.ms': key('INT', '60000', 'MEDIUM', 'cluster-wide', {
    valid: '[1,...]',
    internal: true,
    acts: true,
    doc: "Time between two reports of a member's task offsets.",
  }),
} satisfies ConfigTable;

export type GroupConfigName = keyof typeof groupConfigs;

export const groupConfigSynonyms: { readonly [K in GroupConfigName]?: BrokerConfigName } = {
  'consumer.assignment.interval.ms': 'group.consumer.assignment.interval.ms',
  'consumer.assignor.offload.enable': 'group.consumer.assignor.offload.enable',
  'consumer.heartbeat.interval.ms': 'group.consumer.heartbeat.interval.ms',
  'consumer.session.timeout.ms': 'group.consumer.session.timeout.ms',
  'share.assignment.interval.ms': 'group.share.assignment.interval.ms',
  'share.assignor.offload.enable': 'group.share.assignor.offload.enable',
  'share.delivery.count.limit': 'group.share.delivery.count.limit',
  'share.heartbeat.interval.ms': 'group.share.heartbeat.interval.ms',
  'share.partition.max.record.locks': 'group.share.partition.max.record.locks',
  'share.record.lock.duration.ms': 'group.share.record.lock.duration.ms',
  'share.session.timeout.ms': 'group.share.session.timeout.ms',
  'streams.acceptable.recovery.lag': 'group.streams.acceptable.recovery.lag',
  'streams.assignment.interval.ms': 'group.streams.assignment.interval.ms',
  'streams.assignor.name': 'group.streams.assignors',
  'streams.assignor.offload.enable': 'group.streams.assignor.offload.enable',
  'streams.heartbeat.interval.ms': 'group.streams.heartbeat.interval.ms',
  'streams.initial.rebalance.delay.ms': 'group.streams.initial.rebalance.delay.ms',
  'streams.num.standby.replicas': 'group.streams.num.standby.replicas',
  'streams.num.warmup.replicas': 'group.streams.num.warmup.replicas',
  'streams.rack.aware.assignment.tags': 'group.streams.rack.aware.assignment.tags',
  'streams.session.timeout.ms': 'group.streams.session.timeout.ms',
  'streams.task.offset.interval.ms': 'group.streams.task.offset.interval.ms',
};
