/** What a broker tells the director about a request, and whether that request is within a run's scope. */
import { evictOldest } from '../../../base/evict-oldest.ts';
import type { ChaosReport } from '../../public/chaos.ts';
import type { Subject } from '../faults/request-subjects.ts';

/** The subject is the request's first one, or its first one with the topic to which the run is narrowed. */
export interface Sighting extends Subject {
  readonly api: string;
  readonly clientId: string;
  readonly nodeId: number;
  readonly memberId?: string | undefined;
  /** The sum of the offsets of an OffsetCommit. It shows whether the consumer has advanced. */
  readonly position?: number | undefined;
  /** The offsets of a commit, each after its partition, as in `orders-0`. */
  readonly offsets?: readonly (readonly [partition: string, offset: number])[] | undefined;
  /** Every topic of a Produce request. */
  readonly topics?: readonly string[] | undefined;
  /** The request's connection also carries the requests of a group member. */
  readonly sharesConnection?: boolean;
  /** The partitions whose input the group would skip if it restarted now. */
  readonly skippable?: readonly string[] | undefined;
}

const NAMES_MAX = 1000;

/** Sets an entry, and drops the least recently set one if the map is full. Clients choose the keys. */
export function remember<Value>(map: Map<string, Value>, key: string, value: Value): void {
  map.delete(key);
  map.set(key, value);
  evictOldest(map, NAMES_MAX);
}

/** A Produce request names no group, and a heartbeat names no topic. The client's earlier requests decide about those. */
export class Scope {
  readonly #settings: Pick<ChaosReport, 'clientId' | 'group' | 'topic'>;
  readonly #clients = { group: new Map<string, true>(), topic: new Map<string, true>() };

  constructor(settings: Pick<ChaosReport, 'clientId' | 'group' | 'topic'>) {
    this.#settings = settings;
  }

  includes(sighting: Sighting): boolean {
    if ((this.#settings.clientId ?? sighting.clientId) !== sighting.clientId) return false;
    const [isInGroup, usesTopic] = [this.#matches('group', sighting), this.#matches('topic', sighting)];
    return isInGroup && usesTopic;
  }

  #matches(key: 'group' | 'topic', sighting: Sighting): boolean {
    const wanted = this.#settings[key];
    if (wanted === null) return true;
    if (sighting[key] === undefined) return this.#clients[key].has(sighting.clientId);
    if (sighting[key] === wanted) remember(this.#clients[key], sighting.clientId, true);
    return sighting[key] === wanted;
  }
}
