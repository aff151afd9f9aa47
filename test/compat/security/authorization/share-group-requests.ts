// The requests of share groups. None of the cases reaches the share coordinator, so the responses do not depend on whether
// `__share_group_state` exists yet.

import { ask, createTopic, type RequestStep, type Script } from '../../differential/script.ts';
import { MEMBER_ID } from './fixture.ts';

const groupId = '@s';
const topicName = '@absent';

export const shareGroupCases: readonly RequestStep[] = [
  ask('', 'ShareGroupHeartbeat', { groupId, memberId: MEMBER_ID, memberEpoch: 0, subscribedTopicNames: [topicName] }),
  ask('', 'ShareGroupDescribe', { groupIds: [groupId], includeAuthorizedOperations: true }),
  ask('leaving', 'ShareGroupHeartbeat', { groupId, memberId: MEMBER_ID, memberEpoch: -1 }),
  ask('of a topic', 'DescribeShareGroupOffsets', { groups: [{ groupId, topics: [{ topicName, partitions: [0] }] }] }),
  ask('of all topics', 'DescribeShareGroupOffsets', { groups: [{ groupId, topics: null }] }),
  ask('', 'AlterShareGroupOffsets', {
    groupId,
    topics: [{ topicName, partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
  }),
  ask('', 'DeleteShareGroupOffsets', { groupId, topics: [{ topicName }] }),
];

/** ShareGroupDescribe checks a topic only if it is assigned, which takes the share coordinator. */
export function assignedShareGroup(user: string): Script {
  const joining = { groupId, memberId: MEMBER_ID, memberEpoch: 0, subscribedTopicNames: ['@t'] };
  const until = { path: 'assignment.topicPartitions.length', is: 1 };
  return {
    name: 'assigned-share-group',
    steps: [
      createTopic('@t'),
      ask('', 'ShareGroupHeartbeat', joining, { setup: true, until }),
      ask('', 'ShareGroupDescribe', { groupIds: [groupId] }, { user }),
    ],
  };
}
