/**
 * Derives a topic's id from its name, so that a broker that restarts without its data gives the topic the same id again.
 * franz-go never accepts a new id for a topic that it knows, and would stop reading it.
 *
 * A topic that is deleted and created again gets a random id, because brokers and clients tell the two apart by their
 * ids. The deleted ids are kept only in memory, so this suits only a node whose data cannot outlive it.
 */
import { randomUuid, type Uuid } from '../base/uuid.ts';

/** After this many deletions, every topic gets a random id. */
const DELETED_IDS_MAX = 10_000;

export class RepeatableTopicIds {
  readonly #deleted = new Set<Uuid>();

  /** Returns null if the topic needs a random id. */
  of(name: string): Uuid | null {
    if (this.#deleted.size >= DELETED_IDS_MAX) return null;
    const { createHash } = process.getBuiltinModule('node:crypto');
    let draws = 0;
    const bytes = (count: number): Buffer =>
      createHash('sha256').update(`${draws++} ${name}`).digest().subarray(0, count);
    const topicId = randomUuid({ bytes });
    return this.#deleted.has(topicId) ? null : topicId;
  }

  /** Call this before the deletion is queued, so that no later creation can take the id. */
  deleting(topicIds: readonly Uuid[]): void {
    for (const topicId of topicIds) if (this.#deleted.size < DELETED_IDS_MAX) this.#deleted.add(topicId);
  }
}
