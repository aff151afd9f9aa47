/** Remembers up to which offset Ottla itself has filled or emptied a log. Kafka's files have no place for either fact. */
import type { Offset } from './flavor.ts';
import type { Uuid } from './uuid.ts';

/** Plain JSON, so that brokers can store it and send it to each other. */
export interface LogBoundary {
  /**
   * - `loaded`: the records below `endOffset` came from a seed or a snapshot. They keep their timestamps, but age from `atMs`.
   * - `emptied`: `emptyTopic` or a reset deletes the records below `endOffset`, and consumers that are behind continue there.
   */
  readonly kind: 'loaded' | 'emptied';
  readonly topicId: Uuid;
  readonly partition: number;
  readonly endOffset: Offset;
  readonly atMs: number;
}

type BoundaryKey = Pick<LogBoundary, 'kind' | 'topicId' | 'partition'>;

export class LogBoundaries {
  readonly #byKey = new Map<string, LogBoundary>();

  all(): LogBoundary[] {
    return [...this.#byKey.values()];
  }

  find(kind: LogBoundary['kind'], topicId: Uuid, partition: number): LogBoundary | undefined {
    return this.#byKey.size === 0 ? undefined : this.#byKey.get(keyOf({ kind, topicId, partition }));
  }

  set(boundaries: readonly LogBoundary[]): void {
    for (const boundary of boundaries) this.#byKey.set(keyOf(boundary), boundary);
  }

  /** Takes those of a file or another broker, unless it has newer ones. */
  merge(boundaries: readonly LogBoundary[]): void {
    this.set([...boundaries, ...this.all()].sort((a, b) => a.atMs - b.atMs));
  }

  retain(isKept: (boundary: LogBoundary) => boolean): void {
    for (const [key, boundary] of this.#byKey) if (!isKept(boundary)) this.#byKey.delete(key);
  }
}

function keyOf({ kind, topicId, partition }: BoundaryKey): string {
  return `${kind}-${topicId}-${partition}`;
}
