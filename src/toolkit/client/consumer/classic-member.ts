/** A member of the classic group protocol, which every broker has, and which a KIP-848 group also accepts. */
import { quoted } from '../../../base/phrases.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { errorName } from '../../../wire/errors.ts';
import { heartbeatRequest, heartbeatResponse } from '../../../wire/schema/heartbeat.ts';
import { type JoinGroupResponse, joinGroupRequest, joinGroupResponse } from '../../../wire/schema/join-group.ts';
import { leaveGroupRequest, leaveGroupResponse } from '../../../wire/schema/leave-group.ts';
import { syncGroupRequest, syncGroupResponse } from '../../../wire/schema/sync-group.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { assertSuccess } from '../request-errors.ts';
import { ASSIGNORS, assign } from './assignors.ts';
import { assignedPartitionsOf, assignmentBytes, subscriberOf, subscriptionBytes } from './consumer-protocol.ts';
import {
  GroupMember,
  type MemberIdentity,
  type Membership,
  REBALANCE_TIMEOUT_MS,
  REQUEST_TIMEOUT_MS,
} from './group-member.ts';

const SESSION_TIMEOUT_MS = 20_000;
/** A rebalance waits for the slowest member, which has five minutes with the defaults of the Java client. */
const JOIN_TIMEOUT_MS = 305_000;

export async function leaveGroup(
  client: ClusterClient,
  { groupId, memberId }: { readonly groupId: string; readonly memberId: string },
): Promise<void> {
  if (memberId === '') return;
  await client.retrying(async () => {
    const { body } = await client.send(
      await client.coordinator('group', groupId),
      { request: leaveGroupRequest, response: leaveGroupResponse },
      { body: (version) => (version >= 3 ? { groupId, members: [{ memberId }] } : { groupId, memberId }) },
    );
    assertSuccess(`leave group ${quoted(groupId)}`, body);
  });
}

export class ClassicMember extends GroupMember {
  readonly #assignors: readonly string[];
  #memberId = '';
  #generationId = -1;
  /** The partition counts that this member has assigned as the leader. The map is empty for any other member. */
  #assignedCounts: ReadonlyMap<string, number> = new Map();

  constructor(membership: Membership, assignors: readonly string[] = ASSIGNORS) {
    super(membership);
    this.#assignors = assignors;
  }

  join(): Promise<TopicPartition[]> {
    return this.atCoordinator(async (coordinator) => {
      const joined = await this.#sendJoin(coordinator);
      const { protocolName } = joined;
      const subscribers = joined.members.map(subscriberOf);
      this.#assignedCounts = await this.#partitionCounts(subscribers.flatMap(({ topics }) => topics));
      const assignments = [...assign(protocolName ?? '', subscribers, this.#assignedCounts)].map(
        ([memberId, partitions]) => ({ memberId, assignment: assignmentBytes(partitions) }),
      );
      const { body } = await this.client.send(
        coordinator,
        { request: syncGroupRequest, response: syncGroupResponse },
        {
          timeoutMs: JOIN_TIMEOUT_MS,
          body: { ...this.identity, protocolType: 'consumer', protocolName, assignments },
        },
      );
      assertSuccess(`join ${this.name}`, body);
      // A kafkajs leader assigns its own topics to all members, whatever they have subscribed to.
      return assignedPartitionsOf(body.assignment).filter(({ topic }) => this.topics.includes(topic));
    });
  }

  heartbeat(): Promise<void> {
    return this.atCoordinator(async (coordinator) => {
      const exchange = { request: heartbeatRequest, response: heartbeatResponse };
      const { body } = await this.client.send(coordinator, exchange, {
        timeoutMs: REQUEST_TIMEOUT_MS,
        body: this.identity,
      });
      assertSuccess(`stay in ${this.name}`, body);
    });
  }

  /** The coordinator of a classic group does not watch the topics, so the leader must start that rebalance. */
  async needsRebalance(): Promise<boolean> {
    const counts = await this.atCoordinator(() => this.#partitionCounts([...this.#assignedCounts.keys()]));
    return [...counts].some(([topic, count]) => count > this.#assignedCounts.get(topic)!);
  }

  leave(client: ClusterClient): Promise<void> {
    return leaveGroup(client, this.identity);
  }

  protected get identity(): MemberIdentity {
    return { groupId: this.groupId, memberId: this.#memberId, generationId: this.#generationId };
  }

  async #sendJoin(coordinator: number): Promise<JoinGroupResponse> {
    const metadata = subscriptionBytes(this.topics);
    const { body } = await this.client.send(
      coordinator,
      { request: joinGroupRequest, response: joinGroupResponse },
      {
        timeoutMs: JOIN_TIMEOUT_MS,
        body: {
          groupId: this.groupId,
          memberId: this.#memberId,
          sessionTimeoutMs: SESSION_TIMEOUT_MS,
          rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
          protocolType: 'consumer',
          protocols: this.#assignors.map((name) => ({ name, metadata })),
        },
      },
    );
    const { errorCode } = body;
    const error = errorName(errorCode);
    if (errorCode === 0 || error === 'MEMBER_ID_REQUIRED') this.#memberId = body.memberId;
    if (error === 'UNKNOWN_MEMBER_ID') this.#memberId = '';
    assertSuccess(`join ${this.name}`, { errorCode, errorMessage: joinAdvice(error, this.#assignors) });
    this.#generationId = body.generationId;
    return body;
  }

  async #partitionCounts(names: readonly string[]): Promise<Map<string, number>> {
    if (names.length === 0) return new Map();
    const { topics } = await this.client.metadata([...new Set(names)]);
    return new Map(topics.map(({ name, partitions }) => [name!, partitions.length]));
  }
}

function joinAdvice(error: string, assignors: readonly string[]): string | null {
  if (error === 'INVALID_SESSION_TIMEOUT') {
    return `The broker's group.min.session.timeout.ms and group.max.session.timeout.ms must allow ${SESSION_TIMEOUT_MS}.`;
  }
  if (error !== 'INCONSISTENT_GROUP_PROTOCOL' && error !== 'GROUP_ID_NOT_FOUND') return null;
  return `It is not a consumer group, or its members use none of the assignors ${assignors.join(', ')}. Use another group.`;
}
