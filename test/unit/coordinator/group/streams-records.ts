// The records of a streams group with the id `g`, for tests that need such a group but send it no heartbeat.
import type { StreamsGroupRecord } from '../../../../src/coordinator/group/modern/modern-records.ts';
import {
  newCurrentRecord,
  newMemberRecord,
  newStreamsMember,
} from '../../../../src/coordinator/group/streams/streams-member.ts';
import type { StreamsGroupTopologyValue } from '../../../../src/wire/schema/streams-group-topology-record.ts';

type Subtopology = StreamsGroupTopologyValue['subtopologies'][number];

export function subtopology(subtopologyId: string, fields: Partial<Subtopology>): Subtopology {
  return {
    subtopologyId,
    sourceTopics: [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
    ...fields,
  };
}

/** A stable group at epoch 2 that reads the topic `t`. Its members have no tasks. */
export function streamsGroupRecords(...memberIds: string[]): StreamsGroupRecord[] {
  const groupId = 'g';
  const value = {
    epoch: 2,
    metadataHash: 0,
    validatedTopologyEpoch: 0,
    lastAssignmentConfigs: [],
    storedDescriptionTopologyEpoch: -1,
    failedDescriptionTopologyEpoch: -1,
  };
  return [
    {
      kind: 'streamsTopology',
      groupId,
      value: { epoch: 0, subtopologies: [subtopology('0', { sourceTopics: ['t'] })] },
    },
    { kind: 'streamsEpoch', groupId, value },
    { kind: 'streamsTargetEpoch', groupId, value: { assignmentEpoch: 2, assignmentTimestamp: 0 } },
    ...memberIds.flatMap((memberId) => {
      const member = { ...newStreamsMember(memberId), memberEpoch: 2 };
      return [newMemberRecord(groupId, member), newCurrentRecord(groupId, member)];
    }),
  ];
}
