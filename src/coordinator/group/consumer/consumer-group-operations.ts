/** The operations of a KIP-848 consumer group. */
import type { Offset } from '../../../base/flavor.ts';
import type { DescribedConsumerGroup } from '../group-coordinator.ts';
import { type CommittedTopic, ModernGroupOperations } from '../modern/modern-group-operations.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts';
import type { ConsumerGroupConfig } from './consumer-group-config.ts';
import { describeConsumerGroup } from './consumer-group-description.ts';

export class ConsumerGroupOperations extends ModernGroupOperations<ConsumerMember> {
  protected readonly group: ConsumerGroup;
  readonly #config: ConsumerGroupConfig;

  constructor(group: ConsumerGroup, config: ConsumerGroupConfig) {
    super();
    this.group = group;
    this.#config = config;
  }

  describeConsumer(atOffset: Offset): DescribedConsumerGroup {
    return describeConsumerGroup(this.group, atOffset, this.#config);
  }

  isSubscribedTo(topic: string): boolean {
    return this.group.subscribesTo(topic);
  }

  protected usesClassicProtocol(member: ConsumerMember): boolean {
    return member.classic !== null;
  }

  protected heldSince(member: ConsumerMember, { topicId }: CommittedTopic, partition: number): number | undefined {
    return member.assigned.get(topicId)?.get(partition) ?? member.pendingRevocation.get(topicId)?.get(partition);
  }
}
