// Describing streams groups, and the permissions that their topologies need.

import { ask, createTopic, type RequestStep, type Script } from '../../differential/script.ts';
import { joiningStreams } from '../../differential/scripts/streams-groups.ts';
import { grant } from './fixture.ts';

const join = (groupId: string, subtopology: object, step: Partial<RequestStep> = {}): RequestStep => {
  const topology = { epoch: 0, subtopologies: [{ subtopologyId: '0', ...subtopology }] };
  return ask('', 'StreamsGroupHeartbeat', joiningStreams(groupId, 'a', { topology }), step);
};

/** The description of an empty group does not depend on whether its initial rebalance delay has passed. */
const emptyGroup = (groupId: string, subtopology: object, step: Partial<RequestStep> = {}): RequestStep[] => [
  join(groupId, subtopology, step),
  ask('', 'StreamsGroupHeartbeat', { groupId, memberId: 'a', memberEpoch: -1 }, step),
];

export const streamsDescriptionCases: readonly RequestStep[] = [
  ...emptyGroup('@described', { sourceTopics: ['@t'] }),
  ask('', 'StreamsGroupDescribe', { groupIds: ['@described'], includeAuthorizedOperations: true }),
  ask('', 'StreamsGroupTopologyDescriptionUpdate', { groupId: '@described', memberId: 'a' }),
];

export const streamsTopologies: Script = {
  name: 'streams-topologies',
  steps: [
    grant(
      'sam',
      { operation: 'ALL', type: 'GROUP', name: '@open', isPrefix: true },
      { operation: 'DESCRIBE', type: 'TOPIC', name: '@open', isPrefix: true },
      { operation: 'CREATE', type: 'TOPIC', name: '@open-creatable' },
    ),
    createTopic('@open'),
    { settled: true },
    ...emptyGroup('@open', { sourceTopics: ['@open'] }),
    ...emptyGroup('@open-on-hidden', { sourceTopics: ['@open'], repartitionSinkTopics: ['@hidden'] }),
    ask('', 'StreamsGroupDescribe', { groupIds: ['@open-on-hidden', '@hidden'] }, { user: 'sam' }),
    ask('', 'StreamsGroupDescribe', { groupIds: ['@open', '@hidden'] }, { user: 'sam' }),
    // No topic is created unless the client may create all of them.
    join(
      '@open-partly',
      { sourceTopics: ['@open'], stateChangelogTopics: [{ name: '@open-creatable' }, { name: '@open-store' }] },
      { user: 'sam' },
    ),
    { settled: true },
    ask('', 'Metadata', { topics: [{ name: '@open-creatable' }], allowAutoTopicCreation: false }),
    join(
      '@open-wholly',
      { sourceTopics: ['@open'], stateChangelogTopics: [{ name: '@open-creatable' }] },
      { user: 'sam' },
    ),
    { ready: '@open-creatable' },
  ],
};
