/**
 * Converts the members of a classic group to members of a KIP-848 group.
 *
 * Invariant: every partition that a client may still be reading gets exactly one holder. The leader's last assignment
 * decides first. A cooperative rebalance leaves a moving partition out of that assignment, so it is then pending
 * revocation by the member that reported it as owned (KAFKA-21684).
 */
import type { Uuid } from '../../../base/uuid.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { ClassicGroup, ClassicMember } from '../classic/classic-group.ts';
import { sortedUnique } from '../modern/topic-assignment.ts';
import { type ConsumerMember, type CurrentAssignment, newConsumerMember } from './consumer-group.ts';
import { decodeAssignment, readSubscription } from './embedded-protocol.ts';

export interface ConvertedMembers {
  readonly members: readonly ConsumerMember[];
  /** Whether the leader's last assignment gave each subscribed partition to exactly one member. */
  readonly isFullyAssigned: boolean;
}

type NamedPartitions = readonly { readonly topic: string; readonly partitions: readonly number[] }[];

/** Throws WireError if a subscription or an assignment is malformed. */
export function convertedMembers(group: ClassicGroup, epoch: number, image: MetadataImage): ConvertedMembers {
  const claims = new PartitionClaims(epoch, image);
  const assignedMembers = [...group.members.values()].map((member) => {
    const protocols = selectedFirst(member.protocols, group.protocolName);
    const assigned = claims.claim(decodeAssignment(member.assignment)?.assignedPartitions ?? []);
    return { member, protocols, assigned, subscription: readSubscription(protocols[0]!.metadata) };
  });
  const topics = new Set(assignedMembers.flatMap(({ subscription }) => subscription.topics));
  const isFullyAssigned = !claims.hasConflict && [...topics].every((topic) => claims.covers(topic));

  const members = assignedMembers.map(({ member, protocols, assigned, subscription }): ConsumerMember => {
    const pendingRevocation = claims.claim(subscription.ownedPartitions);
    return {
      ...newConsumerMember(member.memberId),
      instanceId: member.groupInstanceId,
      rackId: subscription.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: sortedUnique(subscription.topics),
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      classic: { sessionTimeoutMs: member.sessionTimeoutMs, supportedProtocols: protocols },
      memberEpoch: epoch,
      previousMemberEpoch: epoch,
      state: pendingRevocation.size === 0 ? 'STABLE' : 'UNREVOKED_PARTITIONS',
      assigned,
      pendingRevocation,
    };
  });
  return { members, isFullyAssigned };
}

/** A SyncGroup request in flight names the selected protocol, and a KIP-848 group compares it with the first one. */
function selectedFirst(protocols: ClassicMember['protocols'], selected: string | null): ClassicMember['protocols'] {
  return protocols.toSorted((a, b) => Number(b.name === selected) - Number(a.name === selected));
}

/** Gives each existing partition to the first member that claims it. */
class PartitionClaims {
  /** Whether a partition has been claimed twice. */
  hasConflict = false;
  readonly #epoch: number;
  readonly #image: MetadataImage;
  readonly #claimed = new Map<string, Set<number>>();

  constructor(epoch: number, image: MetadataImage) {
    this.#epoch = epoch;
    this.#image = image;
  }

  claim(wanted: NamedPartitions): CurrentAssignment {
    const granted = new Map<Uuid, Map<number, number>>();
    for (const { topic: name, partitions } of wanted) {
      const topic = this.#image.topicsByName.get(name);
      if (topic === undefined) continue;
      const claimed = this.#claimed.getOrInsertComputed(name, () => new Set());
      for (const partition of partitions) {
        // The topic may have been created again with fewer partitions.
        if (!topic.partitions.has(partition)) continue;
        if (claimed.has(partition)) this.hasConflict = true;
        else granted.getOrInsertComputed(topic.topicId, () => new Map()).set(partition, this.#epoch);
        claimed.add(partition);
      }
    }
    return granted;
  }

  covers(topic: string): boolean {
    return (this.#claimed.get(topic)?.size ?? 0) === (this.#image.topicsByName.get(topic)?.partitions.size ?? 0);
  }
}
