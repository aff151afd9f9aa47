/**
 * Lists, describes and deletes a KIP-848 consumer group, and defines the rules for committing and expiring its offsets.
 */
import type { Offset } from '../../../base/flavor.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import type {
  DescribedConsumerGroup,
  ListedGroup,
  OffsetCommitInput,
  OffsetFetchInput,
  TransactionalOffsetCommitInput,
} from '../group-coordinator.ts';
import { type GroupOperations, type RetentionStart, sinceCommit } from '../group-operations.ts';
import type { GroupRecord } from '../group-records.ts';
import { type ConsumerGroup, groupTombstones } from './consumer-group.ts';
import type { ConsumerGroupConfig } from './consumer-group-config.ts';
import { describeConsumerGroup } from './consumer-group-description.ts';
import { checkConsumerCommit, checkConsumerFetch } from './consumer-offset-checks.ts';

export class ConsumerGroupOperations implements GroupOperations {
  readonly hasOffsets = true;
  readonly #group: ConsumerGroup;
  readonly #config: ConsumerGroupConfig;

  constructor(group: ConsumerGroup, config: ConsumerGroupConfig) {
    this.#group = group;
    this.#config = config;
  }

  list(atOffset: Offset): ListedGroup {
    const { groupId } = this.#group;
    return { groupId, protocolType: 'consumer', groupState: this.#group.state(atOffset), groupType: 'consumer' };
  }

  describeConsumer(atOffset: Offset): DescribedConsumerGroup {
    return describeConsumerGroup(this.#group, atOffset, this.#config);
  }

  checkDelete(): ErrorName {
    return this.#group.memberCount === 0 ? 'NONE' : 'NON_EMPTY_GROUP';
  }

  canExpire(): boolean {
    return this.#group.memberCount === 0;
  }

  tombstones(): readonly GroupRecord[] {
    return groupTombstones(this.#group);
  }

  checkOffsetCommit(input: OffsetCommitInput): ErrorName {
    return checkConsumerCommit(this.#group, input, false);
  }

  checkTransactionalOffsetCommit(input: TransactionalOffsetCommitInput): ErrorName {
    return checkConsumerCommit(this.#group, { ...input, generationIdOrMemberEpoch: input.generationId }, true);
  }

  checkOffsetFetch(input: OffsetFetchInput, atOffset?: Offset): ErrorName {
    return checkConsumerFetch(this.#group, input, atOffset);
  }

  checkOffsetDelete(): ErrorName {
    return 'NONE';
  }

  isSubscribedTo(topic: string): boolean {
    return this.#group.subscribesTo(topic);
  }

  offsetRetentionStart(): RetentionStart {
    return sinceCommit;
  }
}
