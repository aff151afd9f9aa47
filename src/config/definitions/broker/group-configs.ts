/** Settings for the group coordinator, classic and consumer groups, and committed offsets, in alphabetical order. */
import { type ConfigTable, key } from '../../config-key.ts';

export const groupConfigs = {
  'group.consumer.assignment.interval.ms': key('INT', '1000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Minimum time between two assignments of a consumer group; a group config can override it.',
  }),
  'group.consumer.assignor.offload.enable': key('BOOLEAN', 'true', 'MEDIUM', 'cluster-wide', { internal: true }),
  'group.consumer.assignors': key('LIST', 'uniform,range', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Server-side assignors of consumer groups; the first is the default.',
  }),
  'group.consumer.heartbeat.interval.ms': key('INT', '5000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Time between heartbeats of a consumer group member; a group config can override it.',
  }),
  'group.consumer.max.assignment.interval.ms': key('INT', '15000', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Highest allowed assignment interval of a consumer group.',
  }),
  'group.consumer.max.heartbeat.interval.ms': key('INT', '15000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Highest allowed time between heartbeats of a consumer group member.',
  }),
  'group.consumer.max.session.timeout.ms': key('INT', '60000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Highest allowed session timeout of a consumer group member.',
  }),
  'group.consumer.max.size': key('INT', '2147483647', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Maximum number of members in a consumer group.',
  }),
  'group.consumer.migration.policy': key('STRING', 'bidirectional', 'MEDIUM', 'read-only', {
    valid: '(case insensitive) [DISABLED, DOWNGRADE, UPGRADE, BIDIRECTIONAL]',
    acts: true,
    doc: 'Whether groups may migrate between the classic and consumer protocols.',
  }),
  'group.consumer.min.assignment.interval.ms': key('INT', '0', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Lowest allowed assignment interval of a consumer group.',
  }),
  'group.consumer.min.heartbeat.interval.ms': key('INT', '5000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Lowest allowed time between heartbeats of a consumer group member.',
  }),
  'group.consumer.min.session.timeout.ms': key('INT', '45000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Lowest allowed session timeout of a consumer group member.',
  }),
  'group.consumer.regex.refresh.interval.ms': key('INT', '600000', 'MEDIUM', 'read-only', {
    valid: '[10000,...]',
    internal: true,
    acts: true,
    doc: 'Time after which a regular-expression subscription is resolved again.',
  }),
  'group.consumer.session.timeout.ms': key('INT', '45000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Session timeout of a consumer group member; a group config can override it.',
  }),
  'group.coordinator.append.linger.ms': key('INT', '-1', 'MEDIUM', 'read-only', {
    valid: '[-1,...]',
    acts: true,
    doc: 'How long the coordinator batches records before writing them; -1 adapts to the load.',
  }),
  'group.coordinator.background.threads': key('INT', '2', 'HIGH', 'read-only', {
    valid: '[1,...]',
    doc: 'Background threads of the coordinator; Ottla has one event loop.',
  }),
  'group.coordinator.cached.buffer.max.bytes': key('INT', '1048588', 'MEDIUM', 'cluster-wide', {
    valid: '[524288,...]',
  }),
  'group.coordinator.rebalance.protocols': key('LIST', 'classic,consumer,streams', 'MEDIUM', 'read-only', {
    valid: '[consumer, classic, share, streams]',
    acts: true,
    doc: 'The enabled group protocols.',
  }),
  'group.coordinator.threads': key('INT', '4', 'HIGH', 'read-only', {
    valid: '[1,...]',
    doc: 'Coordinator threads; Ottla has one event loop.',
  }),
  'group.initial.rebalance.delay.ms': key('INT', '3000', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'How long a new group waits for more members before its first rebalance.',
  }),
  'group.max.session.timeout.ms': key('INT', '1800000', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Longest session timeout that a classic group member may request.',
  }),
  'group.max.size': key('INT', '2147483647', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Maximum number of members in a classic group.',
  }),
  'group.min.session.timeout.ms': key('INT', '6000', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Shortest session timeout that a classic group member may request.',
  }),
  'offset.metadata.max.bytes': key('INT', '4096', 'HIGH', 'read-only', {
    acts: true,
    doc: 'Maximum size of the metadata string in an offset commit.',
  }),
  'offsets.commit.timeout.ms': key('INT', '5000', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'How long a commit waits for the replicas of the offsets topic.',
  }),
  'offsets.load.buffer.size': key('INT', '5242880', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Read size for loading __consumer_offsets.',
  }),
  'offsets.retention.check.interval.ms': key('LONG', '600000', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'How often to check for expired offsets.',
  }),
  'offsets.retention.minutes': key('INT', '10080', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'How long the offsets of an empty group are kept.',
  }),
  'offsets.topic.compression.codec': key('INT', '0', 'HIGH', 'read-only', {
    acts: true,
    doc: 'Numeric ID of the compression codec for __consumer_offsets.',
  }),
  'offsets.topic.num.partitions': key('INT', '50', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Partition count of __consumer_offsets.',
  }),
  'offsets.topic.replication.factor': key('SHORT', '3', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Replication factor of __consumer_offsets.',
  }),
  'offsets.topic.segment.bytes': key('INT', '104857600', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Segment size of __consumer_offsets.',
  }),
} satisfies ConfigTable;
