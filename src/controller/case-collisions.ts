/**
 * Detects topic names that differ only in case. Two such topics cannot both exist on a case-insensitive file system,
 * because partition directories are named after their topic. Such file systems are the default on macOS and Windows.
 */
import { type SnapshotRegistry, TimelineMap } from '../base/timeline-map.ts';
import { CLUSTER_METADATA_TOPIC, isInternalTopic } from '../base/topic-name.ts';
import { type ControlFailure, failure } from './control-record.ts';

const DIFFERS_IN_CASE = 'only in case';

/**
 * Whether the error message in a CreateTopics response reports a case collision. The controller may be on another node,
 * and the protocol has only the message to distinguish this from other causes of INVALID_TOPIC_EXCEPTION.
 */
export function isCaseCollision(errorMessage: string): boolean {
  return errorMessage.includes(DIFFERS_IN_CASE);
}

export class CaseCollisions {
  /** The names of all topics, by their lower-case form. */
  readonly #names: TimelineMap<string, readonly string[]>;

  constructor(registry: SnapshotRegistry) {
    this.#names = new TimelineMap(registry);
  }

  /**
   * Returns an error if `name` differs only in case from another topic's name, and otherwise null. `pending` holds the
   * names of the other topics that the same request creates, keyed by their lower-case form.
   */
  problem(name: string, pending: ReadonlyMap<string, string>): ControlFailure | null {
    const key = name.toLowerCase();
    const isReserved = isInternalTopic(key) || key === CLUSTER_METADATA_TOPIC;
    const other = isReserved ? key : (this.#names.get(key)?.[0] ?? pending.get(key));
    if (other === undefined || other === name) return null;
    return failure(
      'INVALID_TOPIC_EXCEPTION',
      `Topic '${name}' differs from the topic '${other}' ${DIFFERS_IN_CASE}, and the data directory is on a case-insensitive ` +
        'file system, where both would share one folder. Choose another name, or use a case-sensitive file system.',
    );
  }

  add(name: string): void {
    const key = name.toLowerCase();
    this.#names.set(key, [...(this.#names.get(key) ?? []), name]);
  }

  remove(name: string): void {
    const key = name.toLowerCase();
    const others = (this.#names.get(key) ?? []).filter((other) => other !== name);
    if (others.length === 0) this.#names.delete(key);
    else this.#names.set(key, others);
  }
}
