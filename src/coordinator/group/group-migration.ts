/**
 * Online migration of a group between the classic and KIP-848 protocols (`group.consumer.migration.policy`).
 *
 *     classic ──a member of the new protocol joins──▶ KIP-848, with classic members in it (consumer-classic-members.ts)
 *     classic ◀──the last member of the new protocol leaves, or a classic static member replaces it── KIP-848
 *
 * Members keep their partitions. In an upgrade, the generation becomes the members' epoch, and the leader's last
 * assignment becomes the target. The group epoch is higher if that assignment is outdated. A downgrade starts a
 * rebalance, unless a static member was replaced and the target assignment is current.
 */
import { KafkaError } from '../../wire/errors.ts';
import { WireError } from '../../wire/wire-error.ts';
import { ClassicGroup, metadataOf } from './classic/classic-group.ts';
import type { ClassicGroups } from './classic/classic-groups.ts';
import { type DecisionBuilder, joinGroupFailure, syncGroupFailure } from './commands.ts';
import {
  type ConsumerGroup,
  type ConsumerMember,
  newCurrentRecord,
  newMemberRecord,
  newTargetRecord,
} from './consumer/consumer-group.ts';
import type { Migration, Replacement } from './consumer/consumer-groups.ts';
import { convertedMembers } from './consumer/converted-members.ts';
import { hasUserData, writeAssignment } from './consumer/embedded-protocol.ts';
import type { GroupConfig } from './group-config.ts';
import { type GroupRecord, newGroupMetadataRecord } from './group-records.ts';
import { groupMetadataHash } from './modern/metadata-hash.ts';
import type { ConsumerGroupRecord } from './modern/modern-records.ts';
import type { Assignment } from './modern/topic-assignment.ts';

export class GroupMigration implements Migration {
  readonly #config: GroupConfig;
  readonly #classic: ClassicGroups;

  constructor(config: GroupConfig, classic: ClassicGroups) {
    this.#config = config;
    this.#classic = classic;
  }

  upgrade(groupId: string): ConsumerGroupRecord[] {
    const group = this.#classic.get(groupId);
    if (group === undefined || group.members.size === 0) return [];
    const refuse = (why: string) =>
      new KafkaError(
        'GROUP_ID_NOT_FOUND',
        `Group ${groupId} uses the classic protocol and cannot be migrated while it has members: ${why}.`,
      );
    const { migrationPolicy, groupSizeMax } = this.#config.consumer;
    if (migrationPolicy !== 'upgrade' && migrationPolicy !== 'bidirectional') {
      throw refuse('group.consumer.migration.policy forbids it. Change the policy, or stop the members first');
    }
    if (!group.usesConsumerProtocol) throw refuse('its members are not consumers. Use another group id');
    if (group.members.size > groupSizeMax) throw refuse('it is larger than group.consumer.max.size. Raise that limit');
    try {
      // Refuse the upgrade, because it would discard the assignor's user data, on which the members depend.
      if ([...group.members.values()].some(({ assignment }) => hasUserData(assignment))) {
        throw refuse('its assignor sends user data, which would be lost. Switch to a built-in assignor first');
      }
      return this.#upgradeRecords(group);
    } catch (error) {
      if (error instanceof WireError)
        throw refuse("a member's subscription or assignment cannot be decoded. Stop the members first");
      throw error;
    }
  }

  #upgradeRecords(group: ClassicGroup): ConsumerGroupRecord[] {
    const { groupId } = group;
    const image = this.#config.consumer.image();
    // Epoch 0 is reserved for a member that joins.
    const assignmentEpoch = Math.max(group.generationId, 1);
    const { members, isFullyAssigned } = convertedMembers(group, assignmentEpoch, image);
    // A static member that replaces its classic instance does not bump the group epoch itself.
    const epoch = group.state === 'Stable' && isFullyAssigned ? assignmentEpoch : assignmentEpoch + 1;

    const metadataHash = groupMetadataHash(new Set(members.flatMap((member) => member.subscribedTopicNames)), image);
    return [
      ...members.map((member) => newMemberRecord(groupId, member)),
      { kind: 'consumerEpoch', groupId, value: { epoch, metadataHash } },
      ...members.map((member) =>
        newTargetRecord(
          groupId,
          member.memberId,
          new Map([...member.assigned].map(([topicId, partitions]) => [topicId, new Set(partitions.keys())])),
        ),
      ),
      { kind: 'consumerTargetEpoch', groupId, value: { assignmentEpoch, assignmentTimestamp: 0 } },
      ...members.map((member) => newCurrentRecord(groupId, member)),
    ];
  }

  /**
   * Fails the classic group's pending requests, so that the members rejoin. The group's timers keep running: if the
   * upgrade cannot be written, the group remains classic, and members whose clients have died must still expire.
   */
  upgraded(groupId: string, decision: DecisionBuilder): void {
    const group = this.#classic.get(groupId);
    if (group === undefined) return;
    for (const member of group.members.values()) {
      group.completeJoin(member, joinGroupFailure(member.memberId, 'REBALANCE_IN_PROGRESS'), decision);
      const waited = group.completeSync(member, syncGroupFailure('REBALANCE_IN_PROGRESS'), decision);
      // Restart the session timer. It may have fired, and been ignored, while the member's request was pending.
      if (waited) this.#classic.rebalance.scheduleSession(group, member, decision);
    }
  }

  mayDowngrade(group: ConsumerGroup, leaving: ReadonlySet<string>, restCount: number): boolean {
    const { migrationPolicy } = this.#config.consumer;
    if (restCount === 0 || restCount > this.#config.groupSizeMax) return false;
    if (migrationPolicy !== 'downgrade' && migrationPolicy !== 'bidirectional') return false;
    for (const member of group.members()) {
      if (leaving.has(member.memberId) === (member.classic !== null)) return false;
    }
    return true;
  }

  maybeDowngrade(group: ConsumerGroup, leaving: ReadonlySet<string>, decision: DecisionBuilder): boolean {
    const rest = [...group.members()].filter(({ memberId }) => !leaving.has(memberId));
    if (!this.mayDowngrade(group, leaving, rest.length)) return false;
    const classic = this.#convert(group, rest, group.target.bind(group), decision);
    decision.records.push(...group.tombstones(), this.#adopt(classic, decision));
    this.#classic.rebalance.prepare(classic, { cause: 'protocol-downgraded' }, decision);
    return true;
  }

  downgradeReplacing(
    group: ConsumerGroup,
    { replaced, joining, isStale }: Replacement,
    decision: DecisionBuilder,
  ): void {
    const rest = [...group.members()].filter(({ memberId }) => memberId !== replaced.memberId);
    const targetOf = (memberId: string) => group.target(memberId === joining.memberId ? replaced.memberId : memberId);
    const classic = this.#convert(group, [...rest, joining], targetOf, decision);
    const ids = [...group.members()].map(({ memberId }) =>
      memberId === replaced.memberId ? joining.memberId : memberId,
    );
    decision.records.push(...group.tombstones(ids), this.#adopt(classic, decision));
    // The joining member inherits the replaced member's partitions, so a rebalance is needed only if the assignment is
    // stale.
    if (isStale) this.#classic.rebalance.prepare(classic, { cause: 'protocol-downgraded' }, decision);
  }

  #convert(
    group: ConsumerGroup,
    members: readonly ConsumerMember[],
    targetOf: (memberId: string) => Assignment,
    decision: DecisionBuilder,
  ): ClassicGroup {
    const classic = new ClassicGroup(group.groupId, decision.nowMs);
    classic.state = 'Stable';
    classic.generationId = group.epochs().groupEpoch;
    for (const member of members) {
      classic.add({
        memberId: member.memberId,
        groupInstanceId: member.instanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        protocolType: 'consumer',
        rebalanceTimeoutMs: member.rebalanceTimeoutMs,
        sessionTimeoutMs: member.classic!.sessionTimeoutMs,
        protocols: member.classic!.supportedProtocols,
        assignment: Buffer.alloc(0),
        awaitingJoin: null,
        awaitingSync: null,
        isNew: false,
      });
    }
    classic.protocolName = classic.selectProtocol();
    classic.subscribedTopics = classic.computeSubscribedTopics();
    const image = this.#config.consumer.image();
    for (const member of classic.members.values()) {
      const metadata = metadataOf(member, classic.protocolName);
      member.assignment = writeAssignment(targetOf(member.memberId), metadata, image);
    }
    return classic;
  }

  /** Installs the classic group, starts its session timers, and returns its GroupMetadata record. */
  #adopt(classic: ClassicGroup, decision: DecisionBuilder): GroupRecord {
    const assignments = new Map([...classic.members.values()].map((member) => [member.memberId, member.assignment]));
    this.#classic.adopt(classic);
    for (const member of classic.members.values()) this.#classic.rebalance.scheduleSession(classic, member, decision);
    return newGroupMetadataRecord(classic.groupId, classic.metadataValue(assignments));
  }
}
