/** Resolves the topology of a streams group against the metadata, and computes the group's target assignment. */
import type { Long } from '../../../base/long.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import { KafkaError } from '../../../wire/errors.ts';
import type { StreamsGroupMetadataValue } from '../../../wire/schema/streams-group-metadata-record.ts';
import { groupMetadataHash } from '../modern/metadata-hash.ts';
import { type ModernRecord, newTargetEpochRecord } from '../modern/modern-records.ts';
import { assignTasks } from './assignor/sticky-assignor.ts';
import type { StreamsGroup, TaskOffset } from './streams-group.ts';
import type { StreamsGroupSettings } from './streams-group-config.ts';
import { newTargetRecord, type StreamsMember } from './streams-member.ts';
import { sameEntries, type Tasks } from './tasks.ts';
import { type ConfiguredTopology, configureTopology } from './topology/configured-topology.ts';
import { requiredTopicsOf, type Topology } from './topology/topology.ts';

export interface ResolvedTopology {
  readonly metadataHash: Long;
  readonly configured: ConfiguredTopology;
}

/** Caches the resolved topologies, because every heartbeat needs one and the metadata rarely changes. */
export class TopologyResolver {
  readonly #known = new WeakMap<Topology, ResolvedTopology & { readonly imageOffset: number }>();

  /** Throws a KafkaError if the topology is invalid. */
  resolve(topology: Topology, image: MetadataImage): ResolvedTopology {
    const known = this.#known.get(topology);
    if (known?.imageOffset === image.highestOffset) return known;
    const metadataHash = groupMetadataHash(requiredTopicsOf(topology), image);
    const configured = known?.metadataHash === metadataHash ? known.configured : configureTopology(topology, image);
    if ('error' in configured) throw new KafkaError(configured.error, configured.message);
    const resolved = { metadataHash, configured, imageOffset: image.highestOffset };
    this.#known.set(topology, resolved);
    return resolved;
  }
}

type AssignmentConfigs = NonNullable<StreamsGroupMetadataValue['lastAssignmentConfigs']>;

/** The settings whose change causes a rebalance. They are stored in the group's record, under Kafka's names. */
export function assignmentConfigsOf({ numStandbyReplicas, rackAwareTags }: StreamsGroupSettings): AssignmentConfigs {
  const configs = [{ key: 'num.standby.replicas', value: String(numStandbyReplicas) }];
  if (rackAwareTags.length > 0) configs.push({ key: 'rack.aware.assignment.tags', value: rackAwareTags.join(',') });
  return configs;
}

export function sameAssignmentConfigs(a: AssignmentConfigs, b: AssignmentConfigs): boolean {
  return (
    a.length === b.length && a.every(({ key, value }) => b.some((each) => each.key === key && each.value === value))
  );
}

export interface MemberToAssign {
  readonly member: StreamsMember;
  /** The id under which the group knows the member. For a returning static member, that is its previous id. */
  readonly storedId: string;
  readonly taskOffsets: readonly TaskOffset[];
}

/** Runs the assignor, and returns every member's target together with the records for the targets that changed. */
export function computeTargets(input: {
  readonly group: StreamsGroup;
  readonly groupEpoch: number;
  /** The sender of the current heartbeat, with the changes that are not replayed yet. */
  readonly sender: MemberToAssign | null;
  readonly topology: ConfiguredTopology;
  readonly numStandbyReplicas: number;
  readonly nowMs: number;
}): { readonly records: ModernRecord[]; readonly targets: ReadonlyMap<string, Tasks> } {
  const { group, sender } = input;
  const { groupId } = group;
  const members: MemberToAssign[] = sender === null ? [] : [sender];
  for (const member of group.members()) {
    const storedId = member.memberId;
    if (storedId === sender?.storedId) continue;
    members.push({ member, storedId, taskOffsets: group.reportedOffsets(storedId).taskOffsets });
  }
  const targets = assignTasks({
    members: members.map(({ member, taskOffsets }) => ({
      memberId: member.memberId,
      processId: member.processId,
      assigned: member.assigned,
      taskOffsets,
    })),
    topology: input.topology,
    numStandbyReplicas: input.numStandbyReplicas,
  });
  const records: ModernRecord[] = [];
  for (const { member, storedId } of members) {
    const target = targets.get(member.memberId)!;
    if (!group.hasTarget(storedId) || !sameEntries(target, group.target(storedId))) {
      records.push(newTargetRecord(groupId, member.memberId, target));
    }
  }
  records.push(newTargetEpochRecord(group, input.groupEpoch, input.nowMs));
  return { records, targets };
}
