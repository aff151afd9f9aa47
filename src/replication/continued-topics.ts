/**
 * The topics that a reset has deleted under connected consumers. A consumer keeps its position when a topic is created
 * again, so the next topic of such a name continues the old one's offsets.
 */
import type { Offset } from '../base/flavor.ts';
import { type Uuid, ZERO_UUID } from '../base/uuid.ts';

export interface ContinuedTopic {
  readonly topic: string;
  /** The largest end offset of the deleted topic's partitions. */
  readonly offset: Offset;
  /** The groups whose members were reading it. */
  readonly groupIds: readonly string[];
}

export class ContinuedTopics {
  #byName = new Map<string, ContinuedTopic & { topicId: Uuid }>();

  replace(topics: readonly ContinuedTopic[]): void {
    this.#byName = new Map(topics.map((each) => [each.topic, { ...each, topicId: ZERO_UUID }]));
  }

  /** Only the first new topic continues. If a test deletes that one itself, the next starts at 0, as on Kafka. */
  topicsCreated(topics: readonly { readonly name: string; readonly topicId: Uuid }[]): void {
    for (const { name, topicId } of topics) {
      const found = this.#byName.get(name);
      if (found?.topicId === ZERO_UUID) found.topicId = topicId;
    }
  }

  /** `topicId` is the zero UUID for a topic that does not exist yet. */
  find(name: string, topicId: Uuid): ContinuedTopic | undefined {
    const found = this.#byName.get(name);
    return found?.topicId === topicId ? found : undefined;
  }

  /** A group that was reading the old topic starts here, because with the policy `latest` it would skip the first records. */
  startOf(groupId: string, name: string, topicId: Uuid): Offset | undefined {
    const found = this.find(name, topicId);
    return found?.groupIds.includes(groupId) ? found.offset : undefined;
  }
}
