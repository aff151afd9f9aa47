/** Settings for replica fetching, the ISR, leadership and replication throttles, in alphabetical order. */
import { type ConfigTable, key } from '../../config-key.ts';

export const replicationConfigs = {
  'alter.log.dirs.replication.quota.window.num': key('INT', '11', 'LOW', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Number of samples for measuring the rate of replica moves between log directories.',
  }),
  'alter.log.dirs.replication.quota.window.size.seconds': key('INT', '1', 'LOW', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Length of each sample in the quota window.',
  }),
  'auto.leader.rebalance.enable': key('BOOLEAN', 'true', 'HIGH', 'read-only', {
    acts: true,
    doc: 'Whether leadership is automatically moved back to preferred replicas.',
  }),
  'controlled.shutdown.enable': key('BOOLEAN', 'true', 'MEDIUM', 'read-only', {
    doc: 'Whether a broker hands over leadership before it stops; Ottla always does.',
  }),
  'default.replication.factor': key('INT', '1', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Default replication factor for new topics.',
  }),
  'follower.fetch.last.tiered.offset.enable': key('BOOLEAN', 'false', 'MEDIUM', 'cluster-wide'),
  'leader.imbalance.check.interval.seconds': key('LONG', '300', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'How often to check for partitions that are not led by their preferred replica.',
  }),
  'min.insync.replicas': key('INT', '1', 'HIGH', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'Smallest ISR size at which a write with acks=all succeeds.',
  }),
  'num.replica.alter.log.dirs.threads': key('INT', null, 'HIGH', 'read-only'),
  'num.replica.fetchers': key('INT', '1', 'HIGH', 'cluster-wide', {
    valid: '[1,...]',
    acts: true,
    doc: 'Number of replica fetcher connections to each leader broker.',
  }),
  'replica.fetch.backoff.ms': key('INT', '1000', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Backoff after a failed replica fetch.',
  }),
  'replica.fetch.max.bytes': key('INT', '1048576', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum bytes per partition in a replica fetch.',
  }),
  'replica.fetch.min.bytes': key('INT', '1', 'HIGH', 'read-only', {
    acts: true,
    doc: 'Minimum bytes that a replica fetch waits for.',
  }),
  'replica.fetch.response.max.bytes': key('INT', '10485760', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum size of a replica fetch response.',
  }),
  'replica.fetch.wait.max.ms': key('INT', '500', 'HIGH', 'read-only', {
    acts: true,
    doc: 'Maximum time that a replica fetch waits for data.',
  }),
  'replica.high.watermark.checkpoint.interval.ms': key('LONG', '5000', 'HIGH', 'read-only', {
    acts: true,
    doc: 'Time between writes of the high watermark checkpoint.',
  }),
  'replica.lag.time.max.ms': key('LONG', '30000', 'HIGH', 'read-only', {
    acts: true,
    doc: 'A follower that has not caught up for this long is removed from the ISR.',
  }),
  'replica.selector.class': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'The class that picks the replica a consumer fetches from; RackAwareReplicaSelector is built in.',
  }),
  'replica.socket.receive.buffer.bytes': key('INT', '65536', 'HIGH', 'read-only'),
  'replica.socket.timeout.ms': key('INT', '30000', 'HIGH', 'read-only', {
    acts: true,
    doc: 'Timeout of requests between brokers.',
  }),
  'replication.quota.window.num': key('INT', '11', 'LOW', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Number of samples for measuring the replication rate.',
  }),
  'replication.quota.window.size.seconds': key('INT', '1', 'LOW', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Length of each sample in the quota window.',
  }),
  'unclean.leader.election.enable': key('BOOLEAN', 'false', 'HIGH', 'cluster-wide', {
    acts: true,
    doc: 'Whether an out-of-sync replica may become leader as a last resort, which can lose records.',
  }),
  'unclean.leader.election.interval.ms': key('LONG', '300000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    internal: true,
    acts: true,
    doc: 'How often to check for leaderless partitions that allow an unclean election.',
  }),
} satisfies ConfigTable;
