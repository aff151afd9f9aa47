/** A reset returns to topics and configs that the cluster has already had, so the program's policies do not judge it. */
import { isInternalTopic } from '../base/topic-name.ts';
import type { ConfigResourceKind } from './config-rules.ts';
import type { Policies } from './policies.ts';

export class PolicyExemption {
  /** The topics that a reset is restoring, or null unless a reset holds all clients. */
  topics: ReadonlySet<string> | null = null;

  appliedTo(policies: Policies): Policies {
    return {
      ...(policies.createTopic && {
        createTopic: (topic) => (this.#covers('topic', topic.name) ? undefined : policies.createTopic?.(topic)),
      }),
      ...(policies.alterConfig && {
        alterConfig: (change) =>
          this.#covers(change.resourceType, change.resourceName) ? undefined : policies.alterConfig?.(change),
      }),
    };
  }

  /** A reset restores the configs of every resource that is not a topic, and it may need an internal topic. */
  #covers(kind: ConfigResourceKind, name: string): boolean {
    return this.topics !== null && (kind !== 'topic' || this.topics.has(name) || isInternalTopic(name));
  }
}
