/**
 * The current state of a classic group: its members, their protocols and their pending requests. This is soft state.
 * Only the content of the GroupMetadata record (generation, protocol, leader, and each member's subscription and
 * assignment) survives a restart.
 *
 *     Empty ──join──▶ PreparingRebalance ──all joined, or timeout────▶ CompletingRebalance ──leader's sync──▶ Stable
 *       ▲                │        ▲  ▲                                       │                                 │
 *       └──all gone──────┘        │  └──member joins, leaves, fails──────────┘                                 │
 *                                 └────────────────────────────────────────────────────────────────────────────┘
 *
 * Invariants: at least one protocol is supported by all members. `staticMembers` maps each instance id to the one
 * member that has it. A pending request gets at most one response, because responding clears it.
 */
import { assert } from '../../../base/assert.ts';
import { inJavaHashSetOrder } from '../../../base/java-hash.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import type { GroupMetadataValue } from '../../../wire/schema/group-metadata-record.ts';
import type { DecisionBuilder } from '../commands.ts';
import { subscribedTopicsOf } from '../consumer/embedded-protocol.ts';
import type { JoinGroupResult, SyncGroupResult } from '../group-coordinator.ts';
import type { PersistedClassicGroup } from '../group-store.ts';

export type ClassicGroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable';

export interface ClassicProtocol {
  readonly name: string;
  readonly metadata: Buffer;
}

export interface ClassicMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly protocolType: string;
  rebalanceTimeoutMs: number;
  sessionTimeoutMs: number;
  /** The protocols that the member supports, most preferred first. */
  protocols: readonly ClassicProtocol[];
  assignment: Buffer;
  /** The id of the member's pending JoinGroup request, which waits for the other members. */
  awaitingJoin: number | null;
  /** The id of the member's pending SyncGroup request, which waits for the leader's assignment. */
  awaitingSync: number | null;
  /** True until the member's first JoinGroup completes. A new member cannot send heartbeats yet. */
  isNew: boolean;
}

/** The protocol type of ordinary consumers. It is the only type whose subscriptions the coordinator can decode. */
export const CONSUMER_PROTOCOL_TYPE = 'consumer';

const NO_BYTES = Buffer.alloc(0);

const previousStates: Record<ClassicGroupState, readonly ClassicGroupState[]> = {
  Empty: ['PreparingRebalance'],
  PreparingRebalance: ['Stable', 'CompletingRebalance', 'Empty'],
  CompletingRebalance: ['PreparingRebalance'],
  Stable: ['CompletingRebalance'],
};

export class ClassicGroup {
  readonly groupId: string;
  state: ClassicGroupState = 'Empty';
  previousState: ClassicGroupState | null = null;
  generationId = 0;
  protocolType: string | null = null;
  protocolName: string | null = null;
  leaderId: string | null = null;
  /**
   * The time at which the group entered its current state, or `null` if the group was loaded from a record version that
   * does not store this time.
   */
  currentStateTimestampMs: number | null;
  /** The topics that the members subscribe to, or `null` if they are unknown. */
  subscribedTopics: ReadonlySet<string> | null = null;
  /** Whether a member has joined since the initial rebalance delay last started. */
  newMemberAdded = false;
  readonly members = new Map<string, ClassicMember>();
  readonly staticMembers = new Map<string, string>();
  /** Members that were given an id (KIP-394) and have not yet rejoined with it. */
  readonly pendingJoinMembers = new Set<string>();
  /** Members that have received their JoinGroup response and have not yet sent SyncGroup. */
  readonly pendingSyncMembers = new Set<string>();

  constructor(groupId: string, nowMs: number | null) {
    this.groupId = groupId;
    this.currentStateTimestampMs = nowMs;
  }

  static fromPersisted(groupId: string, persisted: PersistedClassicGroup): ClassicGroup {
    const group = new ClassicGroup(groupId, persisted.currentStateTimestampMs);
    group.state = persisted.members.length === 0 ? 'Empty' : 'Stable';
    group.generationId = persisted.generationId;
    group.protocolType = persisted.protocolType;
    group.protocolName = persisted.protocolName;
    group.leaderId = persisted.leader;
    for (const member of persisted.members) {
      group.members.set(member.memberId, {
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        protocolType: persisted.protocolType ?? '',
        rebalanceTimeoutMs: member.rebalanceTimeoutMs,
        sessionTimeoutMs: member.sessionTimeoutMs,
        protocols: [{ name: persisted.protocolName ?? '', metadata: member.subscription }],
        assignment: member.assignment,
        awaitingJoin: null,
        awaitingSync: null,
        isNew: false,
      });
      if (member.groupInstanceId !== null) group.staticMembers.set(member.groupInstanceId, member.memberId);
    }
    group.subscribedTopics = group.computeSubscribedTopics();
    return group;
  }

  transitionTo(state: ClassicGroupState, nowMs: number): void {
    assert(previousStates[state].includes(this.state), `group cannot go from ${this.state} to ${state}`);
    this.previousState = this.state;
    this.state = state;
    this.currentStateTimestampMs = nowMs;
  }

  get canRebalance(): boolean {
    return this.state !== 'PreparingRebalance';
  }

  isLeader(memberId: string): boolean {
    return this.leaderId === memberId;
  }

  get usesConsumerProtocol(): boolean {
    return this.protocolType === CONSUMER_PROTOCOL_TYPE;
  }

  isSubscribedToTopic(topic: string): boolean {
    return this.subscribedTopics === null ? this.usesConsumerProtocol : this.subscribedTopics.has(topic);
  }

  add(member: ClassicMember): void {
    if (member.groupInstanceId !== null) {
      assert(!this.staticMembers.has(member.groupInstanceId), 'a static member is added once');
      this.staticMembers.set(member.groupInstanceId, member.memberId);
    }
    if (this.members.size === 0) this.protocolType = member.protocolType;
    this.leaderId ??= member.memberId;
    this.members.set(member.memberId, member);
    this.pendingJoinMembers.delete(member.memberId);
  }

  remove(memberId: string): void {
    const member = this.members.get(memberId);
    this.members.delete(memberId);
    if (member !== undefined && member.groupInstanceId !== null) this.staticMembers.delete(member.groupInstanceId);
    if (this.isLeader(memberId)) this.leaderId = this.members.keys().next().value ?? null;
    this.pendingJoinMembers.delete(memberId);
    this.pendingSyncMembers.delete(memberId);
  }

  /** Gives the static member a new member id. Pending requests under the old id fail with FENCED_INSTANCE_ID. */
  replaceStaticMember(
    ids: { readonly groupInstanceId: string; readonly oldMemberId: string; readonly newMemberId: string },
    decision: DecisionBuilder,
  ): ClassicMember {
    const old = this.members.get(ids.oldMemberId);
    assert(old !== undefined, 'only a member can be replaced');
    this.completeJoin(old, { ...this.#noGeneration(ids.oldMemberId), error: 'FENCED_INSTANCE_ID' }, decision);
    this.completeSync(
      old,
      { error: 'FENCED_INSTANCE_ID', protocolType: null, protocolName: null, assignment: NO_BYTES },
      decision,
    );
    this.members.delete(ids.oldMemberId);
    const member: ClassicMember = { ...old, memberId: ids.newMemberId, isNew: false };
    this.members.set(ids.newMemberId, member);
    if (this.isLeader(ids.oldMemberId)) this.leaderId = ids.newMemberId;
    this.staticMembers.set(ids.groupInstanceId, ids.newMemberId);
    return member;
  }

  /**
   * If the leader has not rejoined, elects a new leader from the members that have rejoined. Returns whether the
   * group ends up with a leader that has rejoined.
   */
  maybeElectNewJoinedLeader(): boolean {
    if (this.leaderId === null) return false;
    const leader = this.members.get(this.leaderId);
    if (leader !== undefined && leader.awaitingJoin !== null) return true;
    for (const member of this.members.values()) {
      if (member.awaitingJoin !== null) {
        this.leaderId = member.memberId;
        return true;
      }
    }
    return false;
  }

  get awaitingJoinCount(): number {
    let count = 0;
    for (const member of this.members.values()) if (member.awaitingJoin !== null) count++;
    return count;
  }

  get hasAllMembersJoined(): boolean {
    return this.pendingJoinMembers.size === 0 && this.awaitingJoinCount === this.members.size;
  }

  /** The longest rebalance timeout of any member. */
  get rebalanceTimeoutMs(): number {
    let longest = 0;
    for (const member of this.members.values()) longest = Math.max(longest, member.rebalanceTimeoutMs);
    return longest;
  }

  /** Returns 'NONE' if the member id and instance id identify a current member. */
  checkMember(memberId: string, groupInstanceId: string | null): ErrorName {
    if (groupInstanceId !== null) {
      const current = this.staticMembers.get(groupInstanceId);
      if (current === undefined) return 'UNKNOWN_MEMBER_ID';
      if (current !== memberId) return 'FENCED_INSTANCE_ID';
    }
    return this.members.has(memberId) ? 'NONE' : 'UNKNOWN_MEMBER_ID';
  }

  supportsProtocols(protocolType: string, protocols: readonly ClassicProtocol[]): boolean {
    if (this.state === 'Empty') return protocolType !== '' && protocols.length > 0;
    if (this.protocolType !== protocolType) return false;
    // All members may have left during PreparingRebalance. Any protocol is then acceptable.
    if (this.members.size === 0) return protocols.length > 0;
    const candidates = this.#candidateProtocols();
    return protocols.some((protocol) => candidates.has(protocol.name));
  }

  /**
   * Returns the protocol with the most votes. Each member votes for the protocol that it prefers among those that all
   * members support. As in Kafka, a tie goes to the name that a Java HashMap lists first. Names in the same hash bucket
   * are sorted, so that the order of the members never matters.
   */
  selectProtocol(): string {
    const candidates = this.#candidateProtocols();
    const votes = new Map<string, number>();
    for (const member of this.members.values()) {
      const vote = member.protocols.find((protocol) => candidates.has(protocol.name));
      assert(vote !== undefined, 'all members support a common protocol');
      votes.set(vote.name, (votes.get(vote.name) ?? 0) + 1);
    }
    let selected: string | null = null;
    for (const name of inJavaHashSetOrder([...votes.keys()].sort())) {
      if (selected === null || votes.get(name)! > votes.get(selected)!) selected = name;
    }
    assert(selected !== null, 'a protocol is selected only for a group with members');
    return selected;
  }

  initNextGeneration(nowMs: number): void {
    this.generationId++;
    if (this.members.size > 0) {
      this.protocolName = this.selectProtocol();
      this.subscribedTopics = this.computeSubscribedTopics();
      this.transitionTo('CompletingRebalance', nowMs);
    } else {
      this.protocolName = null;
      this.subscribedTopics = this.computeSubscribedTopics();
      this.transitionTo('Empty', nowMs);
    }
    this.pendingSyncMembers.clear();
  }

  computeSubscribedTopics(): ReadonlySet<string> | null {
    const { protocolName } = this;
    if (!this.usesConsumerProtocol || (protocolName === null && this.members.size > 0)) return null;
    return subscribedTopicsOf(Array.from(this.members.values(), (member) => metadataOf(member, protocolName)));
  }

  membersForLeader(): JoinGroupResult['members'] {
    return [...this.members.values()].map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      metadata: metadataOf(member, this.protocolName),
    }));
  }

  /** Returns the JoinGroup response for a member in the current generation. */
  joinResult(memberId: string, options: { readonly members: JoinGroupResult['members'] }): JoinGroupResult {
    return {
      error: 'NONE',
      generationId: this.generationId,
      protocolType: this.protocolType,
      protocolName: this.protocolName,
      leader: this.leaderId ?? '',
      skipAssignment: false,
      memberId,
      members: options.members,
    };
  }

  completeJoin(member: ClassicMember, result: JoinGroupResult, decision: DecisionBuilder): void {
    if (member.awaitingJoin === null) return;
    decision.replyToJoin(member.awaitingJoin, result);
    member.awaitingJoin = null;
  }

  /** Responds to the member's pending SyncGroup request, and returns whether there was one. */
  completeSync(member: ClassicMember, result: SyncGroupResult, decision: DecisionBuilder): boolean {
    if (member.awaitingSync === null) return false;
    decision.replyToSync(member.awaitingSync, result);
    member.awaitingSync = null;
    return true;
  }

  /**
   * Returns the GroupMetadata value for the current generation. A member that is missing from `assignments` gets an
   * empty assignment.
   */
  metadataValue(assignments: ReadonlyMap<string, Buffer>): GroupMetadataValue {
    return {
      protocolType: this.protocolType ?? '',
      generation: this.generationId,
      protocol: this.protocolName,
      leader: this.leaderId,
      currentStateTimestamp: this.currentStateTimestampMs ?? -1,
      members: [...this.members.values()].map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeout: member.rebalanceTimeoutMs,
        sessionTimeout: member.sessionTimeoutMs,
        subscription: metadataOf(member, this.protocolName),
        assignment: assignments.get(member.memberId) ?? NO_BYTES,
      })),
    };
  }

  /** Returns the GroupMetadata value that is written for a new group, which has no generation or members yet. */
  emptyMetadataValue(): GroupMetadataValue {
    return {
      protocolType: '',
      generation: 0,
      protocol: null,
      leader: null,
      currentStateTimestamp: this.currentStateTimestampMs ?? -1,
      members: [],
    };
  }

  #candidateProtocols(): Set<string> {
    const counts = new Map<string, number>();
    for (const member of this.members.values()) {
      for (const name of new Set(member.protocols.map((protocol) => protocol.name))) {
        counts.set(name, (counts.get(name) ?? 0) + 1);
      }
    }
    const candidates = new Set<string>();
    for (const [name, count] of counts) if (count === this.members.size) candidates.add(name);
    return candidates;
  }

  #noGeneration(memberId: string): JoinGroupResult {
    return {
      error: 'NONE',
      generationId: -1,
      protocolType: null,
      protocolName: null,
      leader: '',
      skipAssignment: false,
      memberId,
      members: [],
    };
  }
}

/** Returns the member's metadata for the protocol, or an empty buffer if it has none. */
export function metadataOf(member: ClassicMember, protocolName: string | null): Buffer {
  return member.protocols.find((protocol) => protocol.name === protocolName)?.metadata ?? NO_BYTES;
}

/** Whether the protocols and their metadata equal those that the member sent before. */
export function sameProtocols(member: ClassicMember, protocols: readonly ClassicProtocol[]): boolean {
  return (
    member.protocols.length === protocols.length &&
    member.protocols.every(
      (protocol, i) => protocol.name === protocols[i]!.name && protocol.metadata.equals(protocols[i]!.metadata),
    )
  );
}
