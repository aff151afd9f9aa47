/** What the members of both group protocols share: their offsets, and following the coordinator if that moves. */
import { clampLong } from '../../../base/long.ts';
import { quoted } from '../../../base/phrases.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { errorName } from '../../../wire/errors.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../../wire/schema/offset-commit.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../../../wire/schema/offset-fetch.ts';
import { TestkitError } from '../../public/errors.ts';
import type { PartitionOffset } from '../admin/committed-offsets.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { partitionName } from '../phrases.ts';
import { assertSuccess, isRetriable } from '../request-errors.ts';
import { byTopic } from './consumer-protocol.ts';

export const REBALANCE_TIMEOUT_MS = 60_000;
/** This leaves time to find the next coordinator before the session expires. */
export const REQUEST_TIMEOUT_MS = 7000;
export const HEARTBEAT_INTERVAL_MS = 1000;
/** Version 10 of the offset requests replaces topic names with IDs. */
const OFFSET_VERSIONS = { min: 2, max: 9 };
const REJOIN_ERRORS = [
  'REBALANCE_IN_PROGRESS',
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'MEMBER_ID_REQUIRED',
  'FENCED_MEMBER_EPOCH',
  'STALE_MEMBER_EPOCH',
];

export function needsRejoin(error: unknown): boolean {
  return error instanceof TestkitError && REJOIN_ERRORS.includes(error.kafkaError ?? '');
}

export interface Membership {
  readonly client: ClusterClient;
  readonly groupId: string;
  readonly topics: readonly string[];
}

export interface MemberIdentity {
  readonly groupId: string;
  readonly memberId: string;
  /** In the protocol of KIP-848, this is the member epoch. */
  readonly generationId: number;
}

export abstract class GroupMember {
  heartbeatIntervalMs = HEARTBEAT_INTERVAL_MS;
  protected readonly client: ClusterClient;
  protected readonly groupId: string;
  protected readonly topics: readonly string[];
  #coordinator: number | null = null;

  constructor({ client, groupId, topics }: Membership) {
    this.client = client;
    this.groupId = groupId;
    this.topics = topics;
  }

  /** Takes part in one rebalance, and returns this member's partitions. The caller must have stopped reading the previous ones. */
  abstract join(): Promise<TopicPartition[]>;

  abstract heartbeat(): Promise<void>;

  /** Whether the member must call `join` again, although its latest heartbeat has succeeded. */
  abstract needsRebalance(): Promise<boolean>;

  /** `client` must have other connections than the member, whose own may be blocked by a JoinGroup request. */
  abstract leave(client: ClusterClient): Promise<void>;

  protected abstract get identity(): MemberIdentity;

  /** Returns the offsets by partition name, or null while a previous owner's transaction may still change one (KIP-447). */
  stableOffsets(partitions: readonly TopicPartition[]): Promise<Map<string, number> | null> {
    const topics = byTopic(partitions).map(({ topic, partitions }) => ({ name: topic, partitionIndexes: partitions }));
    const group = { groupId: this.groupId, topics };
    return this.atCoordinator(async (coordinator) => {
      const { body } = await this.client.send(
        coordinator,
        { request: offsetFetchRequest, response: offsetFetchResponse },
        {
          versions: OFFSET_VERSIONS,
          timeoutMs: REQUEST_TIMEOUT_MS,
          body: (version) => ({ ...(version >= 8 ? { groups: [group] } : group), requireStable: version >= 7 }),
        },
      );
      const result = body.groups[0] ?? body;
      const action = `read the offsets of ${this.name}`;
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
    const topics = [...Map.groupBy(offsets, ({ topic }) => topic)].map(([name, ofTopic]) => ({
      name,
      partitions: ofTopic.map(({ partition, offset, leaderEpoch = -1 }) => ({
        partitionIndex: partition,
        committedOffset: offset,
        committedLeaderEpoch: leaderEpoch,
      })),
    }));
    const { generationId, ...identity } = this.identity;
    return this.atCoordinator(async (coordinator) => {
      const { body } = await this.client.send(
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
          assertSuccess(`commit the offsets of ${this.name} for topic ${quoted(name)}`, result);
      }
    });
  }

  protected get name(): string {
    return `group ${quoted(this.groupId)}`;
  }

  protected atCoordinator<Result>(send: (coordinator: number) => Promise<Result>): Promise<Result> {
    return this.client.retrying(async () => {
      try {
        this.#coordinator ??= await this.client.coordinator('group', this.groupId);
        return await send(this.#coordinator);
      } catch (error) {
        if (isRetriable(error)) this.#coordinator = null;
        throw error;
      }
    });
  }
}
