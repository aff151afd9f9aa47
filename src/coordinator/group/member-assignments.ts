/** Lists the partitions that a group's members hold. Unlike DescribeGroups, it also does so while a rebalance is prepared. */
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { WireError } from '../../wire/wire-error.ts';
import { type ClassicMember, CONSUMER_PROTOCOL_TYPE } from './classic/classic-group.ts';
import type { ConsumerMember } from './consumer/consumer-group.ts';
import { decodeAssignment } from './consumer/embedded-protocol.ts';

export interface AssignedMember {
  readonly memberId: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly assignment: readonly { readonly topic: string; readonly partitions: readonly number[] }[];
  /** A classic member's JoinGroup request is waiting, or a KIP-848 member has yet to release partitions. */
  readonly rebalanceStep?: 'joining' | 'revoking' | null;
}

export function assignedMember(member: ClassicMember | ConsumerMember, image: MetadataImage): AssignedMember {
  const { memberId, clientId, clientHost } = member;
  const assignment = 'assigned' in member ? consumerAssignment(member, image) : classicAssignment(member, image);
  return { memberId, clientId, clientHost, assignment, rebalanceStep: rebalanceStepOf(member) };
}

function rebalanceStepOf(member: ClassicMember | ConsumerMember): 'joining' | 'revoking' | null {
  if ('assigned' in member) return member.pendingRevocation.size > 0 ? 'revoking' : null;
  return member.awaitingJoin === null ? null : 'joining';
}

function consumerAssignment(member: ConsumerMember, image: MetadataImage): AssignedMember['assignment'] {
  return [...member.assigned, ...member.pendingRevocation].flatMap(([topicId, partitions]) => {
    const topic = image.topicsById.get(topicId)?.name;
    return topic === undefined ? [] : { topic, partitions: [...partitions.keys()] };
  });
}

/** The assignment is a client's own bytes, which need not follow the consumer protocol or name existing partitions. */
function classicAssignment(member: ClassicMember, image: MetadataImage): AssignedMember['assignment'] {
  if (member.protocolType !== CONSUMER_PROTOCOL_TYPE) return [];
  try {
    return (decodeAssignment(member.assignment)?.assignedPartitions ?? []).flatMap(({ topic, partitions }) => {
      const existing = image.topicsByName.get(topic)?.partitions;
      return existing ? { topic, partitions: [...new Set(partitions.filter((each) => existing.has(each)))] } : [];
    });
  } catch (error) {
    if (error instanceof WireError) return [];
    throw error;
  }
}
