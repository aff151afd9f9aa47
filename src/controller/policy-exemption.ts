/** A reset returns to topics and configs that the cluster has already had, so the program's policies do not judge it. */
import type { Policies } from './policies.ts';

export class PolicyExemption {
  /** True while a reset holds all clients. */
  isActive = false;

  appliedTo(policies: Policies): Policies {
    return {
      ...(policies.createTopic && {
        createTopic: (topic) => (this.isActive ? undefined : policies.createTopic?.(topic)),
      }),
      ...(policies.alterConfig && {
        alterConfig: (change) => (this.isActive ? undefined : policies.alterConfig?.(change)),
      }),
    };
  }
}
