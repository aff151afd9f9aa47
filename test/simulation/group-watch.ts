/**
 * Checks each record that the coordinator writes for the shared group:
 *
 * - Generations and member epochs never decrease.
 * - No partition is assigned to two members of one generation, or with KIP-848 before its previous owner has revoked it.
 * - A commit carries the group's current generation. With KIP-848 it comes from the partition's owner, in its current epoch
 *   or an earlier one in which it already owned the partition (KIP-1251).
 * - A committed offset never decreases.
 */
import type { Long } from '../../src/base/long.ts';
import { decodeCoordinatorKey, decodeCoordinatorValue, readCoordinatorKeyType } from '../../src/wire/record-framing.ts';
import {
  type ConsumerGroupCurrentMemberAssignmentValue,
  consumerGroupCurrentMemberAssignmentKey,
  consumerGroupCurrentMemberAssignmentValue,
} from '../../src/wire/schema/consumer-group-current-member-assignment-record.ts';
import {
  type GroupMetadataValue,
  groupMetadataKey,
  groupMetadataValue,
} from '../../src/wire/schema/group-metadata-record.ts';
import { offsetCommitKey, offsetCommitValue } from '../../src/wire/schema/offset-commit-record.ts';
import { partitionsOf, readCommitter, SHARED_GROUP } from './group-members.ts';

interface MemberModel {
  readonly memberEpoch: number;
  /** The member epoch in which each partition was assigned, including partitions pending revocation. */
  readonly partitions: ReadonlyMap<number, number>;
}

export class GroupWatch {
  readonly #violated: (text: string) => void;
  /** The KIP-848 members, keyed by member id. */
  readonly #members = new Map<string, MemberModel>();
  /** The classic protocol's generation, or null if the group does not use that protocol. */
  #generation: number | null = null;
  readonly #offsets = new Map<number, number>();
  /** The number of completed rebalances. */
  generationCount = 0;

  constructor(violated: (text: string) => void) {
    this.#violated = violated;
  }

  read(key: Buffer | null, value: Buffer | null): void {
    if (key === null) return;
    switch (readCoordinatorKeyType(key)) {
      case groupMetadataKey.apiKey: {
        if (decodeCoordinatorKey(groupMetadataKey, key).group !== SHARED_GROUP) return;
        if (value === null) this.#generation = null;
        else this.#newGeneration(decodeCoordinatorValue(groupMetadataValue, value).value);
        return;
      }
      case consumerGroupCurrentMemberAssignmentKey.apiKey: {
        const { groupId, memberId } = decodeCoordinatorKey(consumerGroupCurrentMemberAssignmentKey, key);
        if (groupId !== SHARED_GROUP) return;
        if (value === null) this.#members.delete(memberId);
        else this.#assigned(memberId, decodeCoordinatorValue(consumerGroupCurrentMemberAssignmentValue, value).value);
        return;
      }
      case offsetCommitKey.apiKey: {
        const { group, partition } = decodeCoordinatorKey(offsetCommitKey, key);
        if (group !== SHARED_GROUP) return;
        if (value === null) this.#violated(`the offset of ${partition} was removed`);
        else this.#committed(partition, decodeCoordinatorValue(offsetCommitValue, value).value);
        return;
      }
      default:
    }
  }

  #newGeneration({ generation, members }: GroupMetadataValue): void {
    if (this.#generation !== null && generation < this.#generation) {
      this.#violated(`generation ${generation} comes after ${this.#generation}`);
    }
    if (generation !== this.#generation) this.generationCount++;
    this.#generation = generation;
    const assigned = members.flatMap(({ assignment }) => partitionsOf(assignment));
    if (new Set(assigned).size < assigned.length) {
      this.#violated(`generation ${generation} assigns ${assigned} to ${members.length} members`);
    }
  }

  #assigned(memberId: string, value: ConsumerGroupCurrentMemberAssignmentValue): void {
    const { memberEpoch, assignedPartitions, partitionsPendingRevocation } = value;
    const known = this.#members.get(memberId);
    if (known !== undefined && memberEpoch < known.memberEpoch) {
      this.#violated(`member ${memberId} goes back from epoch ${known.memberEpoch} to ${memberEpoch}`);
    }
    const partitions = new Map<number, number>();
    for (const topic of [...assignedPartitions, ...partitionsPendingRevocation]) {
      for (const [index, partition] of topic.partitions.entries()) {
        partitions.set(partition, topic.assignmentEpochs?.[index] ?? memberEpoch);
      }
    }
    for (const [other, model] of this.#members) {
      if (other === memberId) continue;
      for (const partition of partitions.keys()) {
        if (!model.partitions.has(partition)) continue;
        this.#violated(`${memberId} gets ${partition} in epoch ${memberEpoch}, which ${other} has`);
      }
    }
    if (memberEpoch !== known?.memberEpoch) this.generationCount++;
    this.#members.set(memberId, { memberEpoch, partitions });
  }

  #committed(partition: number, { offset, metadata }: { readonly offset: Long; readonly metadata: string }): void {
    const { memberId, generation } = readCommitter(metadata);
    const before = this.#offsets.get(partition) ?? -1;
    if (offset < before) {
      this.#violated(`the offset of ${partition} falls from ${before} to ${offset}, by ${memberId} in ${generation}`);
    }
    this.#offsets.set(partition, Number(offset));
    const wrong =
      this.#generation === null ? this.#wrongEpoch(memberId, partition, generation) : this.#wrongGeneration(generation);
    if (wrong !== null)
      this.#violated(`a commit of ${memberId} for ${partition} in ${generation} was accepted, but ${wrong}`);
  }

  #wrongGeneration(generation: number): string | null {
    return generation === this.#generation ? null : `the group is in generation ${this.#generation}`;
  }

  #wrongEpoch(memberId: string, partition: number, memberEpoch: number): string | null {
    const member = this.#members.get(memberId);
    if (member === undefined) return 'it is not a member';
    const since = member.partitions.get(partition);
    if (since === undefined) return 'it does not have the partition';
    if (memberEpoch < since) return `it has the partition since ${since}`;
    return memberEpoch <= member.memberEpoch ? null : `it is in ${member.memberEpoch}`;
  }
}
