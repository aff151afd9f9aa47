/** Settings for streams groups, in alphabetical order. */
import { type ConfigTable, key } from '../../config-key.ts';

export const streamsConfigs = {
  'group.streams.acceptable.recovery.lag': key('LONG', '10000', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    internal: true,
    acts: true,
    doc: 'Changelog lag, in records, up to which a warm-up task counts as caught up; a group config can override it.',
  }),
  'group.streams.assignment.interval.ms': key('INT', '1000', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Minimum time between two assignments of a streams group; a group config can override it.',
  }),
  'group.streams.assignor.offload.enable': key('BOOLEAN', 'true', 'MEDIUM', 'cluster-wide', { internal: true }),
  'group.streams.assignors': key('LIST', 'sticky', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Task assignors of streams groups; the first is the default.',
  }),
  'group.streams.heartbeat.interval.ms': key('INT', '5000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Time between heartbeats of a streams group member; a group config can override it.',
  }),
  'group.streams.initial.rebalance.delay.ms': key('INT', '3000', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'How long a new streams group waits for more members before its first assignment; a group config can override it.',
  }),
  'group.streams.max.assignment.interval.ms': key('INT', '15000', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Highest allowed assignment interval of a streams group.',
  }),
  'group.streams.max.heartbeat.interval.ms': key('INT', '15000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Highest allowed time between heartbeats of a streams group member.',
  }),
  'group.streams.max.session.timeout.ms': key('INT', '60000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Highest allowed session timeout of a streams group member.',
  }),
  'group.streams.max.size': key('INT', '2147483647', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Maximum number of members in a streams group.',
  }),
  'group.streams.max.standby.replicas': key('INT', '2', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Highest allowed number of standby replicas of a task.',
  }),
  'group.streams.max.warmup.replicas': key('INT', '20', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    internal: true,
    acts: true,
    doc: 'Highest allowed number of warm-up tasks of a streams group.',
  }),
  'group.streams.min.assignment.interval.ms': key('INT', '0', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Lowest allowed assignment interval of a streams group.',
  }),
  'group.streams.min.heartbeat.interval.ms': key('INT', '5000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Lowest allowed time between heartbeats of a streams group member.',
  }),
  'group.streams.min.session.timeout.ms': key('INT', '45000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Lowest allowed session timeout of a streams group member.',
  }),
  'group.streams.min.task.offset.interval.ms': key('INT', '15000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    internal: true,
    acts: true,
    doc: 'Lowest allowed time between two reports of task offsets.',
  }),
  'group.streams.num.standby.replicas': key('INT', '0', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Number of standby replicas of each stateful task; a group config can override it.',
  }),
  'group.streams.num.warmup.replicas': key('INT', '2', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    internal: true,
    acts: true,
    doc: 'Maximum number of warm-up tasks of a streams group; a group config can override it.',
  }),
  'group.streams.rack.aware.assignment.tags': key('LIST', '', 'LOW', 'read-only', {
    acts: true,
    doc: 'Client tags that the members of a streams group should send for rack-aware assignment; a group config can override it.',
  }),
  'group.streams.session.timeout.ms': key('INT', '45000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Session timeout of a streams group member; a group config can override it.',
  }),
  'group.streams.task.offset.interval.ms': key('INT', '60000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    internal: true,
    acts: true,
    doc: "Time between two reports of a member's task offsets; a group config can override it.",
  }),
  'group.streams.topology.description.plugin.class': key('CLASS', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Set it to org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin to keep the topology descriptions of streams groups.',
  }),
} satisfies ConfigTable;
