/** Settings for share groups, dead-letter queues and the share coordinator, in alphabetical order. */
import { type ConfigTable, key } from '../../config-key.ts';

export const shareConfigs = {
  'errors.deadletterqueue.auto.create.topics.enable': key('BOOLEAN', 'false', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: "Whether the broker creates a share group's dead-letter topic if it does not exist.",
  }),
  'errors.deadletterqueue.topic.name.prefix': key('STRING', 'dlq.', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Prefix that the name of every dead-letter topic must have; an empty prefix allows any name.',
  }),
  'group.share.assignment.interval.ms': key('INT', '1000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Minimum time between two assignments of a share group; a group config can override it.',
  }),
  'group.share.assignor.offload.enable': key('BOOLEAN', 'true', 'MEDIUM', 'cluster-wide', { internal: true }),
  'group.share.assignors': key('LIST', 'simple', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Server-side assignor of share groups.',
  }),
  'group.share.delivery.count.limit': key('INT', '5', 'MEDIUM', 'read-only', {
    valid: '[2,...,10]',
    acts: true,
    doc: 'Number of deliveries after which a share group archives a record; a group config can override it.',
  }),
  'group.share.dlq.manager.class.name': key(
    'STRING',
    'org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager',
    'MEDIUM',
    'read-only',
    { internal: true },
  ),
  'group.share.heartbeat.interval.ms': key('INT', '5000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Time between heartbeats of a share group member; a group config can override it.',
  }),
  'group.share.initialize.retry.interval.ms': key('INT', '30000', 'LOW', 'read-only', {
    valid: '[1,...]',
    internal: true,
    acts: true,
    doc: 'Time after which a failed initialization of share partitions is retried; Ottla waits at most 500 ms.',
  }),
  'group.share.max.assignment.interval.ms': key('INT', '15000', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Highest allowed assignment interval of a share group.',
  }),
  'group.share.max.delivery.count.limit': key('INT', '10', 'MEDIUM', 'read-only', {
    valid: '[5,...,25]',
    acts: true,
    doc: 'Highest allowed delivery count limit of a share group.',
  }),
  'group.share.max.heartbeat.interval.ms': key('INT', '15000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Highest allowed time between heartbeats of a share group member.',
  }),
  'group.share.max.partition.max.record.locks': key('INT', '4000', 'MEDIUM', 'read-only', {
    valid: '[2000,...,10000]',
    acts: true,
    doc: 'Highest allowed limit on the in-flight records of a share partition.',
  }),
  'group.share.max.record.lock.duration.ms': key('INT', '60000', 'MEDIUM', 'read-only', {
    valid: '[30000,...,3600000]',
    acts: true,
    doc: 'Highest allowed acquisition lock duration of a share group.',
  }),
  'group.share.max.session.timeout.ms': key('INT', '60000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Highest allowed session timeout of a share group member.',
  }),
  'group.share.max.share.sessions': key('INT', '2000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Maximum number of share sessions on a broker.',
  }),
  'group.share.max.size': key('INT', '200', 'MEDIUM', 'read-only', {
    valid: '[1,...,1000]',
    acts: true,
    doc: 'Maximum number of members in a share group.',
  }),
  'group.share.min.assignment.interval.ms': key('INT', '0', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Lowest allowed assignment interval of a share group.',
  }),
  'group.share.min.delivery.count.limit': key('INT', '2', 'MEDIUM', 'read-only', {
    valid: '[2,...,5]',
    acts: true,
    doc: 'Lowest allowed delivery count limit of a share group.',
  }),
  'group.share.min.heartbeat.interval.ms': key('INT', '5000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Lowest allowed time between heartbeats of a share group member.',
  }),
  'group.share.min.partition.max.record.locks': key('INT', '100', 'MEDIUM', 'read-only', {
    valid: '[100,...,2000]',
    acts: true,
    doc: 'Lowest allowed limit on the in-flight records of a share partition.',
  }),
  'group.share.min.record.lock.duration.ms': key('INT', '15000', 'MEDIUM', 'read-only', {
    valid: '[1000,...,30000]',
    acts: true,
    doc: 'Lowest allowed acquisition lock duration of a share group.',
  }),
  'group.share.min.session.timeout.ms': key('INT', '45000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Lowest allowed session timeout of a share group member.',
  }),
  'group.share.partition.max.record.locks': key('INT', '2000', 'MEDIUM', 'read-only', {
    valid: '[100,...,10000]',
    acts: true,
    doc: 'Maximum number of in-flight records of a share partition; a group config can override it.',
  }),
  'group.share.persister.class.name': key(
    'STRING',
    'org.apache.kafka.server.share.persister.DefaultStatePersister',
    'MEDIUM',
    'read-only',
    { internal: true },
  ),
  'group.share.record.lock.duration.ms': key('INT', '30000', 'MEDIUM', 'read-only', {
    valid: '[1000,...,3600000]',
    acts: true,
    doc: 'How long a share consumer may hold a record before it is delivered again; a group config can override it.',
  }),
  'group.share.session.timeout.ms': key('INT', '45000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Session timeout of a share group member; a group config can override it.',
  }),
  'share.coordinator.append.linger.ms': key('INT', '-1', 'MEDIUM', 'read-only', {
    valid: '[-1,...]',
    acts: true,
    doc: 'How long the share coordinator batches records before writing them; -1 adapts to the load.',
  }),
  'share.coordinator.cached.buffer.max.bytes': key('INT', '1048588', 'MEDIUM', 'cluster-wide', {
    valid: '[524288,...]',
  }),
  'share.coordinator.cold.partition.snapshot.interval.ms': key('INT', '300000', 'LOW', 'read-only', {
    valid: '[1,...]',
    internal: true,
    acts: true,
    doc: 'Time after which an idle share partition gets a new snapshot, so that older records can be pruned.',
  }),
  'share.coordinator.load.buffer.size': key('INT', '5242880', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Read size for loading __share_group_state.',
  }),
  'share.coordinator.snapshot.update.records.per.snapshot': key('INT', '500', 'MEDIUM', 'read-only', {
    valid: '[0,...,500]',
    acts: true,
    doc: 'Number of update records between two snapshots of a share partition.',
  }),
  'share.coordinator.state.topic.compression.codec': key('INT', '0', 'HIGH', 'read-only', {
    acts: true,
    doc: 'Numeric ID of the compression codec for __share_group_state.',
  }),
  'share.coordinator.state.topic.min.isr': key('SHORT', '2', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'min.insync.replicas of __share_group_state.',
  }),
  'share.coordinator.state.topic.num.partitions': key('INT', '50', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Partition count of __share_group_state.',
  }),
  'share.coordinator.state.topic.prune.interval.ms': key('INT', '300000', 'LOW', 'read-only', {
    valid: '[1,...]',
    internal: true,
    acts: true,
    doc: 'How often to delete the records of __share_group_state that snapshots have replaced.',
  }),
  'share.coordinator.state.topic.replication.factor': key('SHORT', '3', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Replication factor of __share_group_state.',
  }),
  'share.coordinator.state.topic.segment.bytes': key('INT', '104857600', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Segment size of __share_group_state.',
  }),
  'share.coordinator.threads': key('INT', '1', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    doc: 'Share coordinator threads; Ottla has one event loop.',
  }),
  'share.coordinator.write.timeout.ms': key('INT', '5000', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'How long a write of share state waits for the replicas of __share_group_state.',
  }),
  'share.fetch.purgatory.purge.interval.requests': key('INT', '1000', 'MEDIUM', 'read-only'),
} satisfies ConfigTable;
