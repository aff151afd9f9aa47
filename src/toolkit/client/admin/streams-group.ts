/** Describes a streams group (KIP-1071). A member's partitions are the input partitions of its active tasks. */
import type { TopicPartition } from '../../../base/topic-partition.ts';
import {
  type StreamsGroupDescribeResponse,
  streamsGroupDescribeRequest,
  streamsGroupDescribeResponse,
} from '../../../wire/schema/streams-group-describe.ts';
import { locate } from '../log-offsets.ts';
import { partitionName } from '../phrases.ts';
import { type GroupAddress, type GroupBatch, type Membership, memberIdentity, sortedAssignment } from './group-type.ts';
import { describedIfPresent } from './optional-api.ts';

type DescribedGroup = StreamsGroupDescribeResponse['groups'][number];
type Tasks = DescribedGroup['members'][number]['assignment']['activeTasks'];

const EXCHANGE = { request: streamsGroupDescribeRequest, response: streamsGroupDescribeResponse };

export async function describeStreamsGroup({ client, id, coordinator }: GroupAddress): Promise<Membership | null> {
  const group = await describedIfPresent(id, () => client.send(coordinator, EXCHANGE, { body: { groupIds: [id] } }));
  if (group === null) return null;
  // A subtopology has as many tasks as its largest input topic has partitions, so a smaller topic lacks some of them.
  const { located } = await locate(client, [...inputTopicsOf(group).values()].flat());
  const existing = new Set(located.map(partitionName));
  return membershipOf(group, (partition) => existing.has(partitionName(partition)));
}

/** Leaves out the groups that cannot be described. An assignment may include partitions that do not exist. */
export async function describeStreamsGroups({ client, ids, coordinator }: GroupBatch): Promise<Membership[]> {
  const { body } = await client.send(coordinator, EXCHANGE, { body: { groupIds: ids } });
  return body.groups.filter(({ errorCode }) => errorCode === 0).map((group) => membershipOf(group, () => true));
}

/** Returns the source and repartition topics that each subtopology reads, by its ID. */
function inputTopicsOf({ topology }: DescribedGroup): Map<string, string[]> {
  return new Map(
    topology?.subtopologies?.map(({ subtopologyId, sourceTopics, repartitionSourceTopics }) => [
      subtopologyId,
      [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
    ]),
  );
}

function membershipOf(group: DescribedGroup, exists: (partition: TopicPartition) => boolean): Membership {
  const inputs = inputTopicsOf(group);
  const assignmentOf = (tasks: Tasks) => {
    const read = tasks.flatMap(({ subtopologyId, partitions }) =>
      (inputs.get(subtopologyId) ?? []).flatMap((topic) => partitions.map((partition) => ({ topic, partition }))),
    );
    return Array.from(
      Map.groupBy(read.filter(exists), ({ topic }) => topic),
      ([topic, ofTopic]) => ({ topic, partitions: ofTopic.map(({ partition }) => partition) }),
    );
  };
  return {
    id: group.groupId,
    type: 'streams',
    protocolType: 'streams',
    state: group.groupState,
    members: group.members.map(({ assignment, ...member }) => ({
      ...memberIdentity(member, member.instanceId),
      assignment: sortedAssignment(assignmentOf(assignment.activeTasks)),
      tasks: {
        active: taskIds(assignment.activeTasks),
        standby: taskIds([...assignment.standbyTasks, ...assignment.warmupTasks]),
      },
    })),
    // The topology outlives the members, so a stopped application has a lag on partitions without an offset too.
    subscribedTopics: inputs.size === 0 && group.members.length > 0 ? null : new Set([...inputs.values()].flat()),
    mustAssign: () => true,
  };
}

/** Returns the IDs in the notation of Kafka Streams, such as `0_3`. */
function taskIds(tasks: Tasks): string[] {
  return tasks
    .toSorted((a, b) => a.subtopologyId.length - b.subtopologyId.length || (a.subtopologyId < b.subtopologyId ? -1 : 1))
    .flatMap(({ subtopologyId, partitions }) =>
      partitions.toSorted((a, b) => a - b).map((partition) => `${subtopologyId}_${partition}`),
    );
}
