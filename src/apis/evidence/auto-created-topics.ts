import type { TopicImage } from '../../metadata/metadata-image.ts';
import { addBounded } from './noted-client.ts';

const TOPICS_MAX = 1000;

/** The topics for whose creation a Metadata request has waited since the last reset, where Kafka returns an error. */
export class AutoCreatedTopics {
  /** The ID distinguishes a topic from a later one of the same name. */
  readonly idsByName = new Map<string, string>();

  add({ name, topicId }: TopicImage): void {
    addBounded(this.idsByName, name, topicId, TOPICS_MAX);
  }
}
