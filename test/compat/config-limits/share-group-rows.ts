// The rows of the settings that the group coordinator applies to share groups.

import { errorOf, first, isCoordinatorStarting } from '../../support/clients/plain-client.ts';
import { until } from '../../support/until.ts';
import type { Probe } from './probes.ts';
import type { Rows } from './rows.ts';
import { GROUP, TOPIC } from './scene.ts';

const INT_MAX = `${2 ** 31 - 1}`;
const BELOW_INT_MAX = `${2 ** 31 - 2}`;

/** Reports the heartbeat interval of a member that has its partition, or that the member has expired. */
const shareGroup: Probe = {
  broker: { 'offsets.topic.num.partitions': '1', 'share.coordinator.state.topic.num.partitions': '1' },
  async run(scene) {
    await scene.client.findCoordinator('group', GROUP);
    const joining = { groupId: GROUP, memberId: 'm', memberEpoch: 0, subscribedTopicNames: [TOPIC] };
    const join = () => scene.client.send('ShareGroupHeartbeat', 1, joining);
    await until(join, (response) => !isCoordinatorStarting(errorOf(response)));
    return scene.settled(async () => {
      const group = first(await scene.client.send('ShareGroupDescribe', 1, { groupIds: [GROUP] }), 'groups');
      if (group['groupState'] === 'Empty') return 'expired';
      const { assignment, heartbeatIntervalMs } = await join();
      const { topicPartitions } = assignment as { topicPartitions: unknown[] };
      return topicPartitions.length === 1 ? `every ${heartbeatIntervalMs}` : 'unassigned';
    });
  },
};

const SHORTEST_SESSION = {
  'group.share.min.heartbeat.interval.ms': '1',
  'group.share.heartbeat.interval.ms': '1',
  'group.share.min.session.timeout.ms': '1',
};
const LONGEST_SESSION = {
  'group.share.max.session.timeout.ms': INT_MAX,
  'group.share.session.timeout.ms': INT_MAX,
  'group.share.max.heartbeat.interval.ms': INT_MAX,
};
const LONGEST_ASSIGNMENT = {
  'group.share.max.assignment.interval.ms': INT_MAX,
  'group.share.assignment.interval.ms': INT_MAX,
};
const USUAL = 'every 5000';

// A heartbeat interval must be shorter than the session, so each of them has one value less than its declared range.
export const shareGroupRows = {
  'share.assignment.interval.ms': [shareGroup, USUAL, { outcome: USUAL, with: LONGEST_ASSIGNMENT }],
  'share.heartbeat.interval.ms': [
    shareGroup,
    { outcome: 'every 1', with: { 'group.share.min.heartbeat.interval.ms': '1' } },
    ['refused', { value: BELOW_INT_MAX, outcome: `every ${BELOW_INT_MAX}`, with: LONGEST_SESSION }],
  ],
  'share.session.timeout.ms': [
    shareGroup,
    ['refused', { value: '2', outcome: 'expired', with: SHORTEST_SESSION }],
    { outcome: USUAL, with: LONGEST_SESSION },
  ],
} as const satisfies Rows;

export const shareGroupBrokerRows: Rows = {
  'group.share.assignment.interval.ms': shareGroupRows['share.assignment.interval.ms'],
  'group.share.heartbeat.interval.ms': shareGroupRows['share.heartbeat.interval.ms'],
  'group.share.session.timeout.ms': shareGroupRows['share.session.timeout.ms'],
  'group.share.initialize.retry.interval.ms': [shareGroup, USUAL, USUAL],
  'group.share.max.assignment.interval.ms': [
    shareGroup,
    { outcome: USUAL, with: { 'group.share.assignment.interval.ms': '0' } },
    USUAL,
  ],
  'group.share.max.heartbeat.interval.ms': [shareGroup, { outcome: 'every 1', with: SHORTEST_SESSION }, USUAL],
  'group.share.max.session.timeout.ms': [
    shareGroup,
    [
      'refused',
      { value: '2', outcome: 'expired', with: { ...SHORTEST_SESSION, 'group.share.session.timeout.ms': '2' } },
    ],
    USUAL,
  ],
  'group.share.max.size': [shareGroup, USUAL, USUAL],
  'group.share.min.assignment.interval.ms': [shareGroup, USUAL, { outcome: USUAL, with: LONGEST_ASSIGNMENT }],
  'group.share.min.heartbeat.interval.ms': [
    shareGroup,
    USUAL,
    [
      'refused',
      {
        value: BELOW_INT_MAX,
        outcome: `every ${BELOW_INT_MAX}`,
        with: { ...LONGEST_SESSION, 'group.share.heartbeat.interval.ms': BELOW_INT_MAX },
      },
    ],
  ],
  'group.share.min.session.timeout.ms': [shareGroup, USUAL, { outcome: USUAL, with: LONGEST_SESSION }],
};
