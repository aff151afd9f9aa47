/**
 * The state that consumer, share and streams groups have in common: epochs, members and the target assignment. All of it
 * is replayed from the log, and it can be read as of an earlier log offset.
 *
 *     group epoch       is bumped when an input of the assignor changes
 *     assignment epoch  is the group epoch for which the target assignment was computed
 *     member epoch      is the assignment epoch that a member has reached
 *
 * Compaction keeps only the last record of each key, so a group's records may be replayed in any order, and a tombstone
 * may name something that does not exist. Replay therefore relies on no other record.
 */
import type { Offset } from '../../../base/flavor.ts';
import type { Long } from '../../../base/long.ts';
import { type SnapshotRegistry, TimelineMap } from '../../../base/timeline-map.ts';
import { type ModernGroupKind, type ModernRecord, memberTombstones } from './modern-records.ts';

export interface ModernMember {
  readonly memberId: string;
  /** Share groups have no static members, so their members omit this field. */
  readonly instanceId?: string | null;
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
}

/** A member that must give up part of its assignment before another member can receive that part. */
export interface ReconcilingMember extends ModernMember {
  readonly state: string;
}

/** Every change replaces the object. */
export interface GroupEpochs {
  readonly groupEpoch: number;
  readonly metadataHash: Long;
  readonly assignmentEpoch: number;
  /** When the target assignment was computed, or 0 if the next one need not wait for the assignment interval. */
  readonly assignmentTimestampMs: number;
}

/** As in Kafka, a group starts at this epoch without a record. */
export const FIRST_EPOCH = 1;

const FIRST_EPOCHS: GroupEpochs = {
  groupEpoch: FIRST_EPOCH,
  metadataHash: 0,
  assignmentEpoch: FIRST_EPOCH,
  assignmentTimestampMs: 0,
};

export abstract class ModernGroup<Member extends ModernMember = ModernMember, Target = unknown> {
  abstract readonly kind: ModernGroupKind;
  readonly groupId: string;
  readonly #epochs: TimelineMap<'value', GroupEpochs>;
  readonly #members: TimelineMap<string, Member>;
  /** The member id for each instance id. */
  readonly #staticMembers: TimelineMap<string, string>;
  readonly #targets: TimelineMap<string, Target>;
  readonly #emptyTarget: Target;

  constructor(groupId: string, registry: SnapshotRegistry, emptyTarget: Target) {
    this.groupId = groupId;
    this.#epochs = new TimelineMap(registry);
    this.#members = new TimelineMap(registry);
    this.#staticMembers = new TimelineMap(registry);
    this.#targets = new TimelineMap(registry);
    this.#emptyTarget = emptyTarget;
  }

  abstract state(atOffset?: Offset): string;

  /** Returns the member, or one with default values if the group has no such member. It does not add the member. */
  abstract memberOrNew(memberId: string): Member;

  /** Returns the tombstones that delete the group, in the order that Kafka's replay requires. */
  abstract tombstones(): ModernRecord[];

  epochs(atOffset?: Offset): GroupEpochs {
    return this.#epochs.get('value', atOffset) ?? FIRST_EPOCHS;
  }

  get memberCount(): number {
    return this.#members.size;
  }

  member(memberId: string, atOffset?: Offset): Member | undefined {
    return this.#members.get(memberId, atOffset);
  }

  members(atOffset?: Offset): IterableIterator<Member> {
    return this.#members.values(atOffset);
  }

  /**
   * Returns the members as they will be after the current request: `updated` is added or replaces its old entry. If
   * `updated` is a returning static member, the entry with its previous member id, `replacedId`, is left out.
   */
  membersWith(updated: Member, replacedId: string | null = null): Member[] {
    const members: Member[] = [];
    for (const member of this.members()) {
      if (member.memberId === updated.memberId) members.push(updated);
      else if (member.memberId !== replacedId) members.push(member);
    }
    if (!this.#members.has(updated.memberId)) members.push(updated);
    return members;
  }

  staticMember(instanceId: string): Member | undefined {
    const memberId = this.#staticMembers.get(instanceId);
    return memberId === undefined ? undefined : this.#members.get(memberId);
  }

  target(memberId: string, atOffset?: Offset): Target {
    return this.#targets.get(memberId, atOffset) ?? this.#emptyTarget;
  }

  hasTarget(memberId: string): boolean {
    return this.#targets.has(memberId);
  }

  /** Also covers a target assignment whose member is gone. */
  protected tombstonesOfMembers(): ModernRecord[] {
    const memberIds = new Set([...this.#members.keys(), ...this.#targets.keys()]);
    return [...memberIds].flatMap((memberId) => memberTombstones(this, memberId));
  }

  /** The tombstone of the group epoch deletes the whole group, which is the task of group-store.ts. */
  protected replayEpoch(value: { readonly epoch: number; readonly metadataHash: Long } | null): void {
    if (value === null) return;
    this.#epochs.set('value', { ...this.epochs(), groupEpoch: value.epoch, metadataHash: value.metadataHash });
  }

  protected replayTargetEpoch(
    value: { readonly assignmentEpoch: number; readonly assignmentTimestamp: number } | null,
  ): void {
    const { assignmentEpoch = -1, assignmentTimestamp = 0 } = value ?? {};
    this.#epochs.set('value', { ...this.epochs(), assignmentEpoch, assignmentTimestampMs: assignmentTimestamp });
  }

  protected replayTarget(memberId: string, target: Target | null): void {
    setOrDelete(this.#targets, memberId, target);
  }

  /**
   * Changes a member, and creates it if necessary. Compaction may have removed the record in which another member
   * released an instance id, so a change that includes an instance id always takes that id over.
   */
  protected updateMember(memberId: string, change: Partial<Member>): void {
    const old = this.memberOrNew(memberId);
    this.#members.set(memberId, { ...old, ...change });
    const { instanceId } = change;
    if (instanceId === undefined) return;
    this.#freeInstance(old);
    if (instanceId !== null) this.#staticMembers.set(instanceId, memberId);
  }

  /** Returns the deleted member, if it existed. */
  protected deleteMember(memberId: string): Member | undefined {
    const member = this.#members.delete(memberId);
    if (member !== undefined) this.#freeInstance(member);
    return member;
  }

  #freeInstance({ memberId, instanceId = null }: Member): void {
    if (instanceId !== null && this.#staticMembers.get(instanceId) === memberId) this.#staticMembers.delete(instanceId);
  }
}

export function setOrDelete<K, V>(map: TimelineMap<K, V>, key: K, value: V | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}

export function isReconciledTo(member: ReconcilingMember, assignmentEpoch: number): boolean {
  return member.state === 'STABLE' && member.memberEpoch === assignmentEpoch;
}

export type ReconciliationState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

export function reconciliationState(group: ModernGroup<ReconcilingMember>, atOffset?: Offset): ReconciliationState {
  const members = [...group.members(atOffset)];
  if (members.length === 0) return 'Empty';
  const { groupEpoch, assignmentEpoch } = group.epochs(atOffset);
  if (groupEpoch > assignmentEpoch) return 'Assigning';
  return members.every((member) => isReconciledTo(member, assignmentEpoch)) ? 'Stable' : 'Reconciling';
}
