/** Chooses the brokers for the replicas of new partitions. */

import { counted } from '../base/phrases.ts';
import { SeededRandom } from '../base/seeded-random.ts';
import type { ControlFailure } from './control-record.ts';
import { failure } from './control-record.ts';

export interface UsableBroker {
  readonly brokerId: number;
  readonly rack: string | null;
  readonly fenced: boolean;
}

export interface PlacementSpec {
  /** Used only in error messages. */
  readonly topicName: string;
  readonly partitionCount: number;
  readonly replicationFactor: number;
  /** The seed for all random choices of the placement. */
  readonly start: number;
}

/**
 * Places replicas round-robin across racks. Each partition starts at the next rack and, within a rack, at the next
 * broker, so leaders and replicas are spread evenly and a partition spans as many racks as possible. The replica list
 * of one partition is called a stripe. Once every starting position has been used, the order is reshuffled, so that a
 * leader does not always have the same followers. A fenced broker is never the leader, and is chosen only after the
 * unfenced brokers of its rack.
 */
export function placeReplicas(
  brokers: readonly UsableBroker[],
  spec: PlacementSpec,
): readonly (readonly number[])[] | ControlFailure {
  const { topicName, partitionCount, replicationFactor, start } = spec;
  const usableCount = brokers.filter((broker) => !broker.fenced).length;
  if (replicationFactor <= 0) {
    const message = `Topic '${topicName}' needs a positive replication factor, not ${replicationFactor}.`;
    return failure('INVALID_REPLICATION_FACTOR', message);
  }
  const needs = `Topic '${topicName}' needs ${counted(replicationFactor, 'replica')} of each partition`;
  if (usableCount === 0) {
    const message =
      `${needs}, but every broker is fenced, shutting down or cordoned. ` +
      'Start a broker, or check cordoned.log.dirs.';
    return failure('INVALID_REPLICATION_FACTOR', message);
  }
  if (replicationFactor > brokers.length) {
    const message =
      `${needs}, but only ${counted(brokers.length, 'broker')} can take new replicas. ` +
      `Add brokers (--brokers ${replicationFactor} for a local cluster), lower the replication factor, ` +
      'or check cordoned.log.dirs.';
    return failure('INVALID_REPLICATION_FACTOR', message);
  }
  const random = new SeededRandom(start);
  const racks = racksOf(brokers, random);
  let firstRack = random.below(racks.length);
  const placements: number[][] = [];
  for (let partition = 0, stripe = 0; partition < partitionCount; partition++, stripe++, firstRack++) {
    if (stripe === usableCount && usableCount > 1) {
      stripe = 0;
      random.shuffle(racks);
      for (const rack of racks) rack.shuffle(random);
    }
    placements.push(placePartition(racks, firstRack % racks.length, replicationFactor));
  }
  return placements;
}

function placePartition(racks: readonly Rack[], firstRack: number, replicationFactor: number): number[] {
  for (const rack of racks) rack.nextStripe();
  const replicas: number[] = [];
  let leaderRack = firstRack;
  for (;;) {
    const leader = racks[leaderRack]!.nextUsable();
    if (leader !== null) {
      replicas.push(leader);
      break;
    }
    leaderRack = (leaderRack + 1) % racks.length;
  }
  // Skip the leader's rack in the first pass over the racks, because that rack already holds a replica.
  let passedOver = false;
  for (let at = firstRack; replicas.length < replicationFactor; at = (at + 1) % racks.length) {
    if (at === leaderRack && !passedOver) {
      passedOver = true;
      continue;
    }
    const replica = racks[at]!.next();
    if (replica !== null) replicas.push(replica);
  }
  return replicas;
}

/**
 * Iterates over brokers round-robin. It returns each broker at most once per stripe (the replica list of one
 * partition). Each stripe starts one position further along the ring than the previous stripe.
 */
class BrokerRing {
  readonly #brokers: number[];
  #first: number;
  #given = 0;
  #stripes = 0;

  constructor(brokers: readonly number[], random: SeededRandom) {
    this.#brokers = [...brokers].sort((a, b) => a - b);
    this.#first = brokers.length === 0 ? 0 : random.below(brokers.length);
  }

  nextStripe(): void {
    if (this.#stripes++ > 0 && this.#brokers.length > 0) this.#first = (this.#first + 1) % this.#brokers.length;
    this.#given = 0;
  }

  /** Returns null when this stripe has used every broker. */
  next(): number | null {
    if (this.#given === this.#brokers.length) return null;
    return this.#brokers[(this.#first + this.#given++) % this.#brokers.length]!;
  }

  shuffle(random: SeededRandom): void {
    random.shuffle(this.#brokers);
  }
}

class Rack {
  readonly #usable: BrokerRing;
  readonly #fenced: BrokerRing;

  constructor(brokers: readonly UsableBroker[], random: SeededRandom) {
    const ids = (fenced: boolean): number[] =>
      brokers.filter((broker) => broker.fenced === fenced).map(({ brokerId }) => brokerId);
    this.#usable = new BrokerRing(ids(false), random);
    this.#fenced = new BrokerRing(ids(true), random);
  }

  nextStripe(): void {
    this.#usable.nextStripe();
    this.#fenced.nextStripe();
  }

  nextUsable(): number | null {
    return this.#usable.next();
  }

  next(): number | null {
    return this.#usable.next() ?? this.#fenced.next();
  }

  shuffle(random: SeededRandom): void {
    this.#usable.shuffle(random);
    this.#fenced.shuffle(random);
  }
}

/** Groups the brokers into racks sorted by name. The brokers without a rack come first. */
function racksOf(brokers: readonly UsableBroker[], random: SeededRandom): Rack[] {
  const byRack = Map.groupBy(brokers, (broker) => broker.rack);
  const sorted = [...byRack].sort(([a], [b]) => {
    if (a === null || b === null) return a === b ? 0 : a === null ? -1 : 1;
    return a < b ? -1 : 1;
  });
  return sorted.map(([, members]) => new Rack(members, random));
}
