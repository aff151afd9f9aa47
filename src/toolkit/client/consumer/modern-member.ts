/**
 * A member of the group protocol of KIP-848 (`group.protocol=consumer`), in which the coordinator assigns the partitions.
 * Every heartbeat carries the member's whole state, so the coordinator repeats an assignment whose response was lost.
 */
import { isDeepStrictEqual } from 'node:util';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { errorName } from '../../../wire/errors.ts';
import {
  consumerGroupHeartbeatRequest,
  consumerGroupHeartbeatResponse,
} from '../../../wire/schema/consumer-group-heartbeat.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { assertSuccess } from '../request-errors.ts';
import {
  GroupMember,
  HEARTBEAT_INTERVAL_MS,
  type MemberIdentity,
  type Membership,
  REBALANCE_TIMEOUT_MS,
  REQUEST_TIMEOUT_MS,
} from './group-member.ts';

const HEARTBEAT = { request: consumerGroupHeartbeatRequest, response: consumerGroupHeartbeatResponse };
const JOINING_EPOCH = 0;
const LEAVING_EPOCH = -1;
const PROTOCOL_ADVICE = 'The broker has not enabled group.protocol=consumer. Use group.protocol=classic.';

/** The partitions by topic ID. */
type Assignment = ReadonlyMap<string, ReadonlySet<number>>;

export class ModernMember extends GroupMember {
  readonly #assignor: string | null;
  readonly #topicNames = new Map<string, string>();
  #memberId: string;
  #memberEpoch = JOINING_EPOCH;
  /** The coordinator gives a partition to another member only after a heartbeat has left it out of this. */
  #owned: Assignment = new Map();
  #target: Assignment = new Map();

  /** A null `assignor` selects the broker's default. */
  constructor(membership: Membership, { memberId, assignor }: { memberId: string; assignor: string | null }) {
    super(membership);
    this.#memberId = memberId;
    this.#assignor = assignor;
  }

  async join(): Promise<TopicPartition[]> {
    do {
      this.#owned = await this.#knownTarget();
      await this.heartbeat();
    } while (await this.needsRebalance());
    return [...this.#owned].flatMap(([topicId, partitions]) =>
      Array.from(partitions, (partition) => ({ topic: this.#topicNames.get(topicId)!, partition })),
    );
  }

  heartbeat(): Promise<void> {
    return this.atCoordinator(async (coordinator) => {
      const { body } = await this.client.send(coordinator, HEARTBEAT, {
        timeoutMs: REQUEST_TIMEOUT_MS,
        body: {
          groupId: this.groupId,
          memberId: this.#memberId,
          memberEpoch: this.#memberEpoch,
          rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
          subscribedTopicNames: this.topics,
          serverAssignor: this.#assignor,
          topicPartitions: Array.from(this.#owned, ([topicId, owned]) => ({ topicId, partitions: [...owned] })),
        },
      });
      const action = `${this.#memberEpoch === JOINING_EPOCH ? 'join' : 'stay in'} ${this.name}`;
      if (['FENCED_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID'].includes(errorName(body.errorCode))) {
        this.#memberEpoch = JOINING_EPOCH;
        this.#owned = this.#target = new Map();
      }
      const isOff = errorName(body.errorCode) === 'UNSUPPORTED_VERSION';
      assertSuccess(action, isOff ? { ...body, errorMessage: PROTOCOL_ADVICE } : body);

      this.#memberId = body.memberId || this.#memberId;
      this.#memberEpoch = body.memberEpoch;
      this.heartbeatIntervalMs = Math.min(body.heartbeatIntervalMs, HEARTBEAT_INTERVAL_MS);
      const assigned = body.assignment?.topicPartitions;
      if (assigned) this.#target = new Map(assigned.map(({ topicId, partitions }) => [topicId, new Set(partitions)]));
    });
  }

  async needsRebalance(): Promise<boolean> {
    return !isDeepStrictEqual(await this.#knownTarget(), this.#owned);
  }

  async leave(client: ClusterClient): Promise<void> {
    const body = { groupId: this.groupId, memberId: this.#memberId, memberEpoch: LEAVING_EPOCH };
    await client.retrying(async () => {
      const response = await client.send(await client.coordinator('group', this.groupId), HEARTBEAT, { body });
      assertSuccess(`leave ${this.name}`, response.body);
    });
  }

  protected get identity(): MemberIdentity {
    return { groupId: this.groupId, memberId: this.#memberId, generationId: this.#memberEpoch };
  }

  /** Leaves out a topic until its ID is in the metadata, which may be older than the coordinator's. */
  async #knownTarget(): Promise<Assignment> {
    const isKnown = (topicId: string): boolean => this.#topicNames.has(topicId);
    if (![...this.#target.keys()].every(isKnown)) {
      const { topics } = await this.atCoordinator(() => this.client.metadata(this.topics));
      for (const { topicId, name } of topics) this.#topicNames.set(topicId, name!);
    }
    return new Map([...this.#target].filter(([topicId]) => isKnown(topicId)));
  }
}
