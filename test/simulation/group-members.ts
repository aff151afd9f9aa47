/**
 * The members of one group, which share the topic's partitions. They join, rebalance, consume, commit, leave and crash. They also pause for
 * longer than their session timeout and then continue as if nothing had happened. A group uses either the classic protocol or KIP-848.
 *
 * This file checks the members' view. No member is assigned a partition that another one owns in the same generation or, with KIP-848, that
 * a member with a recent heartbeat has not yet revoked. No member starts reading before the committed offset. group-watch.ts checks the
 * coordinator's log.
 */
import { decode, encode } from '../../src/wire/codec.ts';
import type { ErrorName } from '../../src/wire/errors.ts';
import {
  consumerGroupHeartbeatRequest,
  consumerGroupHeartbeatResponse,
} from '../../src/wire/schema/consumer-group-heartbeat.ts';
import { consumerProtocolAssignment } from '../../src/wire/schema/consumer-protocol-assignment.ts';
import { consumerProtocolSubscription } from '../../src/wire/schema/consumer-protocol-subscription.ts';
import { heartbeatRequest, heartbeatResponse } from '../../src/wire/schema/heartbeat.ts';
import { type JoinGroupResponse, joinGroupRequest, joinGroupResponse } from '../../src/wire/schema/join-group.ts';
import { leaveGroupRequest, leaveGroupResponse } from '../../src/wire/schema/leave-group.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../src/wire/schema/offset-commit.ts';
import { syncGroupRequest, syncGroupResponse } from '../../src/wire/schema/sync-group.ts';
import { Client, type ClientOptions, PARTITION_COUNT, TOPIC } from './client.ts';
import { consume } from './consumers.ts';
import { committedOffset } from './group-commits.ts';

export type GroupProtocol = 'classic' | 'consumer';

export const SHARED_GROUP = 'shared';
/** Measured by the coordinator's clock, which may run at twice the normal speed. */
const SESSION_MS = 3000;
const REBALANCE_MS = 1500;
const PAUSE_MS_MAX = 8000;
const REST_MS_MAX = 4000;
const STABLE_MS = 3000;
const PROTOCOL_TYPE = 'consumer';
const PROTOCOL_NAME = 'range';
const JOINING = 0;
const LEAVING = -1;
/** The errors that a member may get after the group has moved on without it. */
const FENCES: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'REBALANCE_IN_PROGRESS',
  'FENCED_MEMBER_EPOCH',
  'STALE_MEMBER_EPOCH',
]);

interface Claim {
  readonly name: string;
  /** With KIP-848, this is the member epoch. */
  generation: number;
  readonly owned: Set<number>;
  /** Whether the member is unaware of any rebalance. */
  isSettled: boolean;
  /** When the member sent its last successful heartbeat. */
  heardMs: number;
}

export interface MembersOptions {
  /** Whether the fault phase is over, after which members no longer leave, crash or pause at random. */
  readonly isOver: () => boolean;
  readonly stopped: () => boolean;
}

export class GroupMembers {
  readonly protocol: GroupProtocol;
  readonly #memberCount: number;
  readonly #options: MembersOptions;
  readonly #claims = new Set<Claim>();
  /** Keyed by `generation/partition`. */
  readonly #owners = new Map<string, string>();
  /** The highest acknowledged commit of each partition. */
  readonly acknowledged = new Map<number, number>();
  #count = 0;
  #changedMs = 0;

  constructor(protocol: GroupProtocol, memberCount: number, options: MembersOptions) {
    this.protocol = protocol;
    this.#memberCount = memberCount;
    this.#options = options;
  }

  /** Runs one member after the other, each with a new name. */
  async run(options: ClientOptions): Promise<void> {
    const { random, time } = options;
    const { stopped } = this.#options;
    while (!stopped()) {
      const claim: Claim = {
        ...{ name: `m${this.#count++}`, generation: -1, owned: new Set<number>() },
        ...{ isSettled: false, heardMs: Number.NEGATIVE_INFINITY },
      };
      this.#claims.add(claim);
      const client = new Client(options);
      const member =
        this.protocol === 'classic' ? new ClassicMember(client, this, claim) : new ConsumerMember(client, this, claim);
      await member.live(this.#options);
      this.#claims.delete(claim);
      this.changed(time.nowMs);
      client.close();
      if (!stopped()) await time.wait(options.life, random.nextInt(REST_MS_MAX), 'a member rests');
    }
  }

  /** Whether the members have agreed on the assignment for a while, and every partition has an owner. */
  isStable(nowMs: number): boolean {
    const claims = [...this.#claims];
    const owned = claims.flatMap((claim) => [...claim.owned]);
    return (
      nowMs - this.#changedMs >= STABLE_MS &&
      claims.length === this.#memberCount &&
      claims.every(({ isSettled, generation }) => isSettled && generation === claims[0]!.generation) &&
      owned.length === PARTITION_COUNT &&
      new Set(owned).size === PARTITION_COUNT
    );
  }

  changed(nowMs: number): void {
    this.#changedMs = nowMs;
  }

  /** Records that `claim` is assigned `partition` in its generation. Returns the violation, if any. */
  told(claim: Claim, partition: number, nowMs: number): string | null {
    const { name, generation } = claim;
    if (this.protocol === 'classic') {
      const key = `${generation}/${partition}`;
      const owner = this.#owners.get(key) ?? name;
      this.#owners.set(key, name);
      return owner === name ? null : `${owner} and ${name} both own ${partition} in generation ${generation}`;
    }
    for (const other of this.#claims) {
      if (other === claim || !other.owned.has(partition)) continue;
      if (nowMs < other.heardMs + Math.min(SESSION_MS, REBALANCE_MS) / 2) {
        return `${name} is assigned ${partition}, which ${other.name} has not revoked`;
      }
    }
    return null;
  }
}

abstract class Member {
  protected readonly client: Client;
  protected readonly group: GroupMembers;
  protected readonly claim: Claim;
  protected memberId = '';
  readonly #positions = new Map<number, number>();

  constructor(client: Client, group: GroupMembers, claim: Claim) {
    this.client = client;
    this.group = group;
    this.claim = claim;
  }

  async live({ isOver, stopped }: MembersOptions): Promise<void> {
    const { client } = this;
    const { random } = client.options;
    while (!stopped()) {
      await client.think(50 + random.nextInt(200));
      if (!(await this.beat())) continue;
      if (!isOver()) {
        if (random.oneIn(60)) break;
        // The member crashes without leaving the group.
        if (random.oneIn(60)) return;
        if (random.oneIn(40)) await client.think(random.nextInt(PAUSE_MS_MAX));
      }
      const owned = [...this.claim.owned];
      if (owned.length > 0 && random.oneIn(2)) await this.#advance(random.pick(owned));
    }
    await this.leave();
  }

  /** Joins or sends a heartbeat. Returns whether the member is in the group and its assignment is current. */
  protected abstract beat(): Promise<boolean>;
  protected abstract leave(): Promise<void>;

  protected get nowMs(): number {
    return this.client.options.time.nowMs;
  }

  protected async own(partitions: readonly number[]): Promise<void> {
    const { claim, group, client } = this;
    const { history, time } = client.options;
    const gained = partitions.filter((partition) => !claim.owned.has(partition));
    const isChanged = gained.length > 0 || partitions.length < claim.owned.size;
    claim.owned.clear();
    for (const partition of partitions) claim.owned.add(partition);
    if (isChanged) group.changed(this.nowMs);
    time.note(`${claim.name} owns ${partitions.join(' and ')} in ${claim.generation}`);
    for (const partition of partitions) {
      const wrong = group.told(claim, partition, this.nowMs);
      if (wrong !== null) history.violated(wrong);
    }
    for (const partition of gained) {
      const acknowledged = group.acknowledged.get(partition) ?? -1;
      const offset = await committedOffset(client, SHARED_GROUP, partition);
      if (offset < acknowledged) {
        history.violated(`${claim.name} begins at ${offset} of ${partition}, where ${acknowledged} is acknowledged`);
      }
      this.#positions.set(partition, Math.max(offset, 0));
    }
  }

  protected disown(): void {
    if (this.claim.owned.size > 0 || this.claim.isSettled) this.group.changed(this.nowMs);
    this.claim.owned.clear();
    this.claim.isSettled = false;
  }

  /** Fetches from the partition and commits the new position. */
  async #advance(partition: number): Promise<void> {
    const { client, claim, group } = this;
    const { history } = client.options;
    const position = this.#positions.get(partition) ?? 0;
    const next = await consume(client, { topic: TOPIC, partition, isolation: 'uncommitted' }, position);
    if (next === null || next === position) return;
    this.#positions.set(partition, next);
    const { generation } = claim;
    const { error } = await client.askCoordinator(
      { type: 'group', name: SHARED_GROUP },
      { request: offsetCommitRequest, response: offsetCommitResponse },
      {
        versions: { min: 9, max: 9 },
        body: {
          groupId: SHARED_GROUP,
          memberId: this.memberId,
          generationIdOrMemberEpoch: generation,
          topics: [
            {
              name: TOPIC,
              partitions: [
                {
                  partitionIndex: partition,
                  committedOffset: next,
                  committedMetadata: committer({ memberId: this.memberId, generation }),
                },
              ],
            },
          ],
        },
      },
      ({ topics }) => topics[0]?.partitions[0]?.errorCode,
    );
    if (error === 'NONE') {
      history.commits.push({ group: SHARED_GROUP, partition, offset: next });
      group.acknowledged.set(partition, Math.max(next, group.acknowledged.get(partition) ?? -1));
    } else this.fenced('OffsetCommit', error);
  }

  protected fenced(what: string, error: ErrorName): void {
    if (!FENCES.has(error)) this.client.options.history.violated(`${what} of a member failed with ${error}`);
  }
}

/** The metadata of a commit, so that the log shows which member made it. */
export function committer({ memberId, generation }: { memberId: string; generation: number }): string {
  return `${memberId} ${generation}`;
}

export function readCommitter(metadata: string): { memberId: string; generation: number } {
  const [memberId = '', generation = ''] = metadata.split(' ');
  return { memberId, generation: Number(generation) };
}

const COORDINATOR = { type: 'group', name: SHARED_GROUP } as const;
const SUBSCRIPTION_VERSION = 0;
const ASSIGNMENT_VERSION = 0;

class ClassicMember extends Member {
  protected override async beat(): Promise<boolean> {
    if (!this.claim.isSettled) return this.#join();
    const { error } = await this.client.askCoordinator(
      COORDINATOR,
      { request: heartbeatRequest, response: heartbeatResponse },
      {
        versions: { min: 4, max: 4 },
        body: { groupId: SHARED_GROUP, memberId: this.memberId, generationId: this.claim.generation },
      },
      ({ errorCode }) => errorCode,
    );
    if (error === 'NONE') return true;
    this.fenced('Heartbeat', error);
    if (error === 'UNKNOWN_MEMBER_ID') this.memberId = '';
    this.disown();
    return false;
  }

  async #join(): Promise<boolean> {
    const { error, answer } = await this.client.askCoordinator(
      COORDINATOR,
      { request: joinGroupRequest, response: joinGroupResponse },
      {
        versions: { min: 7, max: 9 },
        body: {
          groupId: SHARED_GROUP,
          memberId: this.memberId,
          sessionTimeoutMs: SESSION_MS,
          rebalanceTimeoutMs: REBALANCE_MS,
          protocolType: PROTOCOL_TYPE,
          protocols: [{ name: PROTOCOL_NAME, metadata: subscription() }],
        },
      },
      ({ errorCode }) => errorCode,
    );
    if (error === 'MEMBER_ID_REQUIRED') this.memberId = answer.memberId;
    else if (error === 'UNKNOWN_MEMBER_ID') this.memberId = '';
    else if (error === 'NONE') {
      this.memberId = answer.memberId;
      return this.#sync(answer);
    } else this.fenced('JoinGroup', error);
    return false;
  }

  async #sync({ generationId, leader, memberId, members }: JoinGroupResponse): Promise<boolean> {
    const { error, answer } = await this.client.askCoordinator(
      COORDINATOR,
      { request: syncGroupRequest, response: syncGroupResponse },
      {
        versions: { min: 5, max: 5 },
        body: {
          ...{ groupId: SHARED_GROUP, generationId, memberId },
          ...{ protocolType: PROTOCOL_TYPE, protocolName: PROTOCOL_NAME },
          assignments: leader === memberId ? assignmentsFor(members.map((member) => member.memberId)) : [],
        },
      },
      ({ errorCode }) => errorCode,
    );
    if (error === 'NONE') {
      this.claim.generation = generationId;
      this.claim.isSettled = true;
      await this.own(partitionsOf(answer.assignment));
      return true;
    }
    this.fenced('SyncGroup', error);
    if (error === 'UNKNOWN_MEMBER_ID') this.memberId = '';
    return false;
  }

  protected override async leave(): Promise<void> {
    this.disown();
    if (this.memberId === '') return;
    await this.client.askCoordinator(
      COORDINATOR,
      { request: leaveGroupRequest, response: leaveGroupResponse },
      { versions: { min: 5, max: 5 }, body: { groupId: SHARED_GROUP, members: [{ memberId: this.memberId }] } },
      ({ errorCode }) => errorCode,
    );
  }
}

function subscription(): Buffer {
  return Buffer.concat([
    Buffer.from([0, SUBSCRIPTION_VERSION]),
    encode(consumerProtocolSubscription, SUBSCRIPTION_VERSION, { topics: [TOPIC], userData: null }),
  ]);
}

/** Assigns round-robin. Some members may get no partition. */
function assignmentsFor(memberIds: readonly string[]): { memberId: string; assignment: Buffer }[] {
  const partitions = Array.from({ length: PARTITION_COUNT }, (_, partition) => partition);
  return memberIds.map((memberId, index) => {
    const own = partitions.filter((partition) => partition % memberIds.length === index);
    const assignedPartitions = [{ topic: TOPIC, partitions: own }];
    return {
      memberId,
      assignment: Buffer.concat([
        Buffer.from([0, ASSIGNMENT_VERSION]),
        encode(consumerProtocolAssignment, ASSIGNMENT_VERSION, { assignedPartitions, userData: null }),
      ]),
    };
  });
}

/** Decodes an assignment in the format that members receive and the log stores. */
export function partitionsOf(assignment: Buffer): number[] {
  if (assignment.length === 0) return [];
  const { assignedPartitions } = decode(consumerProtocolAssignment, ASSIGNMENT_VERSION, assignment.subarray(2));
  return assignedPartitions.flatMap(({ partitions }) => partitions);
}

class ConsumerMember extends Member {
  #memberEpoch = JOINING;

  protected override async beat(): Promise<boolean> {
    const { client, claim } = this;
    if (this.memberId === '') this.memberId = `${claim.name}-${client.options.random.nextInt(2 ** 30)}`;
    const { topicId } = await client.leaderOf(TOPIC, 0);
    const sentMs = this.nowMs;
    const { error, answer } = await client.askCoordinator(
      COORDINATOR,
      { request: consumerGroupHeartbeatRequest, response: consumerGroupHeartbeatResponse },
      {
        versions: { min: 1, max: 1 },
        body: {
          groupId: SHARED_GROUP,
          memberId: this.memberId,
          memberEpoch: this.#memberEpoch,
          rebalanceTimeoutMs: REBALANCE_MS,
          subscribedTopicNames: [TOPIC],
          topicPartitions: claim.owned.size === 0 ? [] : [{ topicId, partitions: [...claim.owned] }],
        },
      },
      ({ errorCode }) => errorCode,
    );
    if (error !== 'NONE') {
      this.fenced('ConsumerGroupHeartbeat', error);
      this.#memberEpoch = JOINING;
      this.disown();
      return false;
    }
    this.#memberEpoch = answer.memberEpoch;
    claim.generation = answer.memberEpoch;
    claim.heardMs = sentMs;
    claim.isSettled = true;
    if (answer.assignment !== null) {
      await this.own(answer.assignment.topicPartitions.flatMap(({ partitions }) => partitions));
    }
    return true;
  }

  protected override async leave(): Promise<void> {
    this.disown();
    const { memberId } = this;
    if (memberId === '' || this.#memberEpoch === JOINING) return;
    await this.client.askCoordinator(
      COORDINATOR,
      { request: consumerGroupHeartbeatRequest, response: consumerGroupHeartbeatResponse },
      { versions: { min: 1, max: 1 }, body: { groupId: SHARED_GROUP, memberId, memberEpoch: LEAVING } },
      ({ errorCode }) => errorCode,
    );
  }
}
