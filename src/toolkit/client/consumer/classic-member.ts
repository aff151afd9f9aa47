/**
 * The requests of one member of a consumer group. It uses the classic protocol, which every broker has, and which a
 * KIP-848 group also accepts. Each request follows the coordinator if that moves.
 */
import { groupedBy } from '../../../base/grouped-by.ts';
import { clampLong } from '../../../base/long.ts';
import { quoted } from '../../../base/phrases.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { errorName } from '../../../wire/errors.ts';
import { heartbeatRequest, heartbeatResponse } from '../../../wire/schema/heartbeat.ts';
import { type JoinGroupResponse, joinGroupRequest, joinGroupResponse } from '../../../wire/schema/join-group.ts';
import { leaveGroupRequest, leaveGroupResponse } from '../../../wire/schema/leave-group.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../../wire/schema/offset-commit.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../../../wire/schema/offset-fetch.ts';
import { syncGroupRequest, syncGroupResponse } from '../../../wire/schema/sync-group.ts';
import { TestkitError } from '../../public/errors.ts';
import type { PartitionOffset } from '../admin/committed-offsets.ts';
import { partitionName } from '../admin/phrases.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { assertSuccess, isRetriable } from '../request-errors.ts';
import { ASSIGNORS, assign } from './assignors.ts';
import {
  assignedPartitionsOf,
  assignmentBytes,
  byTopic,
  subscriberOf,
  subscriptionBytes,
} from './consumer-protocol.ts';

/** How long the coordinator or a partition's leader may be unavailable. */
export const OUTAGE_MAX_MS = 60_000;
const SESSION_TIMEOUT_MS = 20_000;
const REBALANCE_TIMEOUT_MS = 60_000;
/** A rebalance waits for the slowest member, which has five minutes with the defaults of the Java client. */
const JOIN_TIMEOUT_MS = 305_000;
/** This leaves time to find the next coordinator before the session expires. */
const REQUEST_TIMEOUT_MS = 7000;
/** Version 10 of the offset requests replaces topic names with IDs. */
const OFFSET_VERSIONS = { min: 2, max: 9 };
const REJOIN_ERRORS = ['REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID', 'MEMBER_ID_REQUIRED'];

export function needsRejoin(error: unknown): boolean {
  return error instanceof TestkitError && REJOIN_ERRORS.includes(error.kafkaError ?? '');
}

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

export class GroupMember {
  readonly #client: ClusterClient;
  readonly #groupId: string;
  readonly #topics: readonly string[];
  readonly #assignors: readonly string[];
  #coordinator: number | null = null;
  #memberId = '';
  #generationId = -1;
  /** The partition counts that this member has assigned as the leader. The map is empty for any other member. */
  #assignedCounts: ReadonlyMap<string, number> = new Map();

  constructor(
    client: ClusterClient,
    groupId: string,
    topics: readonly string[],
    assignors: readonly string[] = ASSIGNORS,
  ) {
    this.#client = client;
    this.#groupId = groupId;
    this.#topics = topics;
    this.#assignors = assignors;
  }

  /** Takes part in one rebalance, and returns this member's partitions. */
  join(): Promise<TopicPartition[]> {
    return this.#atCoordinator(async (coordinator) => {
      const joined = await this.#sendJoin(coordinator);
      const { protocolName } = joined;
      const subscribers = joined.members.map(subscriberOf);
      this.#assignedCounts = await this.#partitionCounts(subscribers.flatMap(({ topics }) => topics));
      const assignments = [...assign(protocolName ?? '', subscribers, this.#assignedCounts)].map(
        ([memberId, partitions]) => ({ memberId, assignment: assignmentBytes(partitions) }),
      );
      const { body } = await this.#client.send(
        coordinator,
        { request: syncGroupRequest, response: syncGroupResponse },
        {
          timeoutMs: JOIN_TIMEOUT_MS,
          body: { ...this.#identity, protocolType: 'consumer', protocolName, assignments },
        },
      );
      assertSuccess(`join ${this.#name}`, body);
      // A kafkajs leader assigns its own topics to all members, whatever they have subscribed to.
      return assignedPartitionsOf(body.assignment).filter(({ topic }) => this.#topics.includes(topic));
    });
  }

  heartbeat(): Promise<void> {
    return this.#atCoordinator(async (coordinator) => {
      const exchange = { request: heartbeatRequest, response: heartbeatResponse };
      const { body } = await this.#client.send(coordinator, exchange, {
        timeoutMs: REQUEST_TIMEOUT_MS,
        body: this.#identity,
      });
      assertSuccess(`stay in ${this.#name}`, body);
    });
  }

  /** The coordinator of a classic group does not watch the topics, so the leader must start that rebalance. */
  async hasNewPartitions(): Promise<boolean> {
    const counts = await this.#atCoordinator(() => this.#partitionCounts([...this.#assignedCounts.keys()]));
    return [...counts].some(([topic, count]) => count > this.#assignedCounts.get(topic)!);
  }

  /** Returns the offsets by partition name, or null while a previous owner's transaction may still change one (KIP-447). */
  stableOffsets(partitions: readonly TopicPartition[]): Promise<Map<string, number> | null> {
    const topics = byTopic(partitions).map(({ topic, partitions }) => ({ name: topic, partitionIndexes: partitions }));
    const group = { groupId: this.#groupId, topics };
    return this.#atCoordinator(async (coordinator) => {
      const { body } = await this.#client.send(
        coordinator,
        { request: offsetFetchRequest, response: offsetFetchResponse },
        {
          versions: OFFSET_VERSIONS,
          timeoutMs: REQUEST_TIMEOUT_MS,
          body: (version) => ({ ...(version >= 8 ? { groups: [group] } : group), requireStable: version >= 7 }),
        },
      );
      const result = body.groups[0] ?? body;
      const action = `read the offsets of ${this.#name}`;
      assertSuccess(action, result);
      const offsets = new Map<string, number>();
      for (const { name: topic, partitions: results } of result.topics) {
        for (const { partitionIndex: partition, committedOffset, errorCode } of results) {
          if (errorName(errorCode) === 'UNSTABLE_OFFSET_COMMIT') return null;
          assertSuccess(action, { errorCode });
          if (committedOffset >= 0) offsets.set(partitionName({ topic, partition }), clampLong(committedOffset));
        }
      }
      return offsets;
    });
  }

  commit(offsets: readonly (PartitionOffset & { readonly leaderEpoch?: number })[]): Promise<void> {
    const topics = [...groupedBy(offsets, ({ topic }) => topic)].map(([name, ofTopic]) => ({
      name,
      partitions: ofTopic.map(({ partition, offset, leaderEpoch = -1 }) => ({
        partitionIndex: partition,
        committedOffset: offset,
        committedLeaderEpoch: leaderEpoch,
      })),
    }));
    const { generationId, ...identity } = this.#identity;
    return this.#atCoordinator(async (coordinator) => {
      const { body } = await this.#client.send(
        coordinator,
        { request: offsetCommitRequest, response: offsetCommitResponse },
        {
          versions: OFFSET_VERSIONS,
          timeoutMs: REQUEST_TIMEOUT_MS,
          body: { ...identity, generationIdOrMemberEpoch: generationId, topics },
        },
      );
      for (const { name, partitions } of body.topics) {
        for (const result of partitions)
          assertSuccess(`commit the offsets of ${this.#name} for topic ${quoted(name)}`, result);
      }
    });
  }

  /** `client` must have other connections than the member, whose own may be blocked by a JoinGroup request. */
  leave(client: ClusterClient): Promise<void> {
    return leaveGroup(client, this.#identity);
  }

  get #identity() {
    return { groupId: this.#groupId, memberId: this.#memberId, generationId: this.#generationId };
  }

  get #name(): string {
    return `group ${quoted(this.#groupId)}`;
  }

  async #sendJoin(coordinator: number): Promise<JoinGroupResponse> {
    const metadata = subscriptionBytes(this.#topics);
    const { body } = await this.#client.send(
      coordinator,
      { request: joinGroupRequest, response: joinGroupResponse },
      {
        timeoutMs: JOIN_TIMEOUT_MS,
        body: {
          groupId: this.#groupId,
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
    assertSuccess(`join ${this.#name}`, { errorCode, errorMessage: joinAdvice(error, this.#assignors) });
    this.#generationId = body.generationId;
    return body;
  }

  async #partitionCounts(names: readonly string[]): Promise<Map<string, number>> {
    if (names.length === 0) return new Map();
    const { topics } = await this.#client.metadata([...new Set(names)]);
    return new Map(topics.map(({ name, partitions }) => [name!, partitions.length]));
  }

  async #atCoordinator<Result>(send: (coordinator: number) => Promise<Result>): Promise<Result> {
    const attempt = async (): Promise<Result> => {
      try {
        this.#coordinator ??= await this.#client.coordinator('group', this.#groupId);
        return await send(this.#coordinator);
      } catch (error) {
        if (isRetriable(error)) this.#coordinator = null;
        throw error;
      }
    };
    // The time limit starts at the first failure, because a rebalance may have taken minutes until then.
    return attempt().catch((error: unknown) => {
      if (!isRetriable(error)) throw error;
      return this.#client.retrying(attempt, OUTAGE_MAX_MS);
    });
  }
}

function joinAdvice(error: string, assignors: readonly string[]): string | null {
  if (error === 'INVALID_SESSION_TIMEOUT') {
    return `The broker's group.min.session.timeout.ms and group.max.session.timeout.ms must allow ${SESSION_TIMEOUT_MS}.`;
  }
  if (error !== 'INCONSISTENT_GROUP_PROTOCOL' && error !== 'GROUP_ID_NOT_FOUND') return null;
  return `It is not a consumer group, or its members use none of the assignors ${assignors.join(', ')}. Use another group.`;
}
