// The rows of the settings of streams groups.

import { errorOf, first, isCoordinatorStarting } from '../../support/clients/plain-client.ts';
import type { Body } from '../../support/clients/raw-client.ts';
import { until } from '../../support/until.ts';
import type { Probe } from './probes.ts';
import type { Row, Rows } from './rows.ts';
import { GROUP, TOPIC } from './scene.ts';

const INT_MAX = `${2 ** 31 - 1}`;
const BELOW_INT_MAX = `${2 ** 31 - 2}`;

/** Reports a field of the response to a member that has its task, or that the member waits or has expired. */
function reporting(field: string): Probe {
  return {
    // The developer profile shortens a heartbeat interval that is not set.
    broker: { 'offsets.topic.num.partitions': '1', 'group.streams.heartbeat.interval.ms': '5000' },
    async run(scene) {
      await scene.client.findCoordinator('group', GROUP);
      const joining = {
        groupId: GROUP,
        memberId: 'm',
        rebalanceTimeoutMs: 2 ** 31 - 1,
        topology: { subtopologies: [{ subtopologyId: '0', sourceTopics: [TOPIC] }] },
        ...{ activeTasks: [], standbyTasks: [], warmupTasks: [] },
      };
      const joined = await until(
        () => scene.client.send('StreamsGroupHeartbeat', 1, joining),
        (response) => !isCoordinatorStarting(errorOf(response)),
      );
      return scene.settled(async () => {
        if (first(await scene.client.send('ListGroups', 5, {}), 'groups')['groupState'] === 'Empty') return 'expired';
        return (joined['activeTasks'] as Body[]).length === 1 ? `${joined[field]}` : 'waiting';
      });
    },
  };
}

const heartbeat = reporting('heartbeatIntervalMs');
const taskOffsets = reporting('taskOffsetIntervalMs');
const assigns: Row = [heartbeat, '5000', '5000'];
const assignsWith = (name: string): Row => [heartbeat, '5000', { outcome: '5000', with: { [name]: INT_MAX } }];
const assignsFromZero = (name: string): Row => [heartbeat, { outcome: '5000', with: { [name]: '0' } }, '5000'];

const SHORTEST_SESSION = {
  'group.streams.min.heartbeat.interval.ms': '1',
  'group.streams.heartbeat.interval.ms': '1',
  'group.streams.min.session.timeout.ms': '1',
};
const LONGEST_SESSION = {
  'group.streams.max.session.timeout.ms': INT_MAX,
  'group.streams.session.timeout.ms': INT_MAX,
  'group.streams.max.heartbeat.interval.ms': INT_MAX,
};

// A heartbeat interval must be shorter than the session, so each of them has one value less than its declared range.
export const streamsGroupRows: Rows = {
  'streams.acceptable.recovery.lag': [reporting('acceptableRecoveryLag'), '0', `${Number.MAX_SAFE_INTEGER}`],
  'streams.assignment.interval.ms': assignsWith('group.streams.max.assignment.interval.ms'),
  'streams.heartbeat.interval.ms': [
    heartbeat,
    { outcome: '1', with: { 'group.streams.min.heartbeat.interval.ms': '1' } },
    ['refused', { value: BELOW_INT_MAX, outcome: BELOW_INT_MAX, with: LONGEST_SESSION }],
  ],
  'streams.initial.rebalance.delay.ms': [heartbeat, '5000', 'waiting'],
  'streams.num.standby.replicas': assignsWith('group.streams.max.standby.replicas'),
  'streams.num.warmup.replicas': assignsWith('group.streams.max.warmup.replicas'),
  'streams.session.timeout.ms': [
    heartbeat,
    ['refused', { value: '2', outcome: 'expired', with: SHORTEST_SESSION }],
    { outcome: '5000', with: LONGEST_SESSION },
  ],
  'streams.task.offset.interval.ms': [
    taskOffsets,
    { outcome: '1', with: { 'group.streams.min.task.offset.interval.ms': '1' } },
    INT_MAX,
  ],
};

export const streamsBrokerRows: Rows = {
  ...Object.fromEntries(Object.entries(streamsGroupRows).map(([name, row]) => [`group.${name}`, row])),
  'group.streams.max.assignment.interval.ms': assignsFromZero('group.streams.assignment.interval.ms'),
  'group.streams.max.heartbeat.interval.ms': [heartbeat, { outcome: '1', with: SHORTEST_SESSION }, '5000'],
  'group.streams.max.session.timeout.ms': [
    heartbeat,
    [
      'refused',
      { value: '2', outcome: 'expired', with: { ...SHORTEST_SESSION, 'group.streams.session.timeout.ms': '2' } },
    ],
    '5000',
  ],
  'group.streams.max.size': assigns,
  'group.streams.max.standby.replicas': assigns,
  'group.streams.max.warmup.replicas': assignsFromZero('group.streams.num.warmup.replicas'),
  'group.streams.min.assignment.interval.ms': [
    heartbeat,
    '5000',
    {
      outcome: '5000',
      with: { 'group.streams.max.assignment.interval.ms': INT_MAX, 'group.streams.assignment.interval.ms': INT_MAX },
    },
  ],
  'group.streams.min.heartbeat.interval.ms': [
    heartbeat,
    '5000',
    [
      'refused',
      {
        value: BELOW_INT_MAX,
        outcome: BELOW_INT_MAX,
        with: { ...LONGEST_SESSION, 'group.streams.heartbeat.interval.ms': BELOW_INT_MAX },
      },
    ],
  ],
  'group.streams.min.session.timeout.ms': [heartbeat, '5000', { outcome: '5000', with: LONGEST_SESSION }],
  'group.streams.min.task.offset.interval.ms': [
    taskOffsets,
    '60000',
    { outcome: INT_MAX, with: { 'group.streams.task.offset.interval.ms': INT_MAX } },
  ],
};
