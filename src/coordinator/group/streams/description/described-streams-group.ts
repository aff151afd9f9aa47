/** Builds a group's entry in a StreamsGroupDescribe response from its committed state. */
import type { Offset } from '../../../../base/flavor.ts';
import type { MetadataImage } from '../../../../metadata/metadata-image.ts';
import type { StreamsGroupDescribeResponse } from '../../../../wire/schema/streams-group-describe.ts';
import { STICKY_ASSIGNOR } from '../assignor/sticky-assignor.ts';
import type { StreamsGroup, TaskOffset } from '../streams-group.ts';
import type { StreamsMember } from '../streams-member.ts';
import { taskLists } from '../tasks.ts';
import { configureTopology } from '../topology/configured-topology.ts';
import { type InternalTopic, type Subtopology, sortedSubtopologies, type Topology } from '../topology/topology.ts';

type ResponseGroup = StreamsGroupDescribeResponse['groups'][number];

export type DescribedStreamsGroup = Pick<
  ResponseGroup,
  'groupState' | 'groupEpoch' | 'assignmentEpoch' | 'assignorName' | 'members'
> & { readonly topology: Topology | null };

export function describeStreamsGroup(
  group: StreamsGroup,
  atOffset: Offset,
  image: MetadataImage,
): DescribedStreamsGroup {
  const { epoch, validatedTopologyEpoch } = group.metadata(atOffset);
  const topology = group.topology(atOffset);
  return {
    groupState: group.state(atOffset),
    groupEpoch: epoch,
    assignmentEpoch: group.epochs(atOffset).assignmentEpoch,
    assignorName: STICKY_ASSIGNOR,
    topology: topology === undefined ? null : describeTopology(topology, validatedTopologyEpoch, image),
    members: [...group.members(atOffset)].map((member) => describeMember(group, member, atOffset)),
  };
}

/** The internal topics show their actual partition counts once the group is ready, and the requested counts before. */
function describeTopology(topology: Topology, validatedEpoch: number, image: MetadataImage): Topology {
  const configured = topology.epoch === validatedEpoch ? configureTopology(topology, image) : null;
  const ready =
    configured === null || 'error' in configured || configured.status !== null ? null : configured.subtopologies;
  const subtopologies: Subtopology[] = ready === null ? sortedSubtopologies(topology) : [...ready.values()];
  const byName = (a: InternalTopic, b: InternalTopic): number => (a.name < b.name ? -1 : 1);
  return {
    epoch: topology.epoch,
    subtopologies: subtopologies.map((subtopology) => ({
      ...subtopology,
      sourceTopics: subtopology.sourceTopics.toSorted(),
      repartitionSinkTopics: subtopology.repartitionSinkTopics.toSorted(),
      repartitionSourceTopics: subtopology.repartitionSourceTopics.toSorted(byName),
      stateChangelogTopics: subtopology.stateChangelogTopics.toSorted(byName),
    })),
  };
}

function describeMember(
  group: StreamsGroup,
  member: StreamsMember,
  atOffset: Offset,
): ResponseGroup['members'][number] {
  const { memberId, memberEpoch, instanceId, rackId, clientId, clientHost, topologyEpoch, processId, userEndpoint } =
    member;
  const { taskOffsets, taskEndOffsets } = group.reportedOffsets(memberId);
  return {
    ...{ memberId, memberEpoch, instanceId, rackId, clientId, clientHost, topologyEpoch, processId, userEndpoint },
    clientTags: [...member.clientTags].map(([key, value]) => ({ key, value })),
    taskOffsets: taskOffsets.toSorted(byTask),
    taskEndOffsets: taskEndOffsets.toSorted(byTask),
    // A member runs a task until it has revoked it.
    assignment: taskLists(new Map([...member.assigned, ...member.pendingRevocation])),
    targetAssignment: taskLists(group.target(memberId, atOffset)),
    isClassic: false,
  };
}

function byTask(a: TaskOffset, b: TaskOffset): number {
  if (a.subtopologyId === b.subtopologyId) return a.partition - b.partition;
  return a.subtopologyId < b.subtopologyId ? -1 : 1;
}
