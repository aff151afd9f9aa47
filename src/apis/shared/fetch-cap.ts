/**
 * Implements `ottla.fetch.max.wait.ms` for Fetch. A group member fetches in a loop, so an early empty response is
 * invisible to its application. Any other reader may take that response to mean that its whole wait has passed.
 *
 * A fetch names neither its group nor its member. It counts as a member's only if each of its partitions is assigned to
 * at least as many members with its client ID and host as there are such connections that read the partition.
 *
 * A library that lets an application send a single fetch is exempt. Counting cannot tell that from a member's fetch if
 * the member is dead or has not fetched yet, or if it is the member that sends it.
 */
import { exposesFetches } from '../../base/client-traits.ts';
import type { Clock, Timer, TimerHandle } from '../../base/clock.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import type { AssignedMember } from '../../coordinator/group/member-assignments.ts';
import type { ConnectionFate } from '../../wire/connection-context.ts';
import type { FetchRequest } from '../../wire/schema/fetch.ts';
import type { RequestContext } from '../handler.ts';

interface Dependencies {
  readonly capMs: number;
  readonly clock: Clock;
  readonly timer: Timer;
  /** Lists the members of all coordinators that respond. It never rejects. */
  readonly assignedMembers: () => Promise<readonly AssignedMember[]>;
}

/** The IDs of the members that hold a partition, by `holderKey`. */
type Holders = ReadonlyMap<string, readonly string[]>;

interface Read {
  readonly client: string;
  readonly partitions: readonly TopicPartition[];
  /** The holders of each of `partitions`. It is set once the fetch has waited for as long as the cap. */
  holders?: readonly (readonly string[] | undefined)[];
}

export class FetchCap {
  readonly #dependencies: Dependencies;
  /** The latest fetch of each connection. */
  readonly #reads = new Map<ConnectionFate, Read>();
  #lookup: { readonly startMs: number; readonly holders: Promise<Holders> } | null = null;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  /** Notes a consumer's fetch, and returns its `onWait` unless it must keep its whole wait. */
  begin(
    request: FetchRequest,
    context: RequestContext,
    partitions: readonly TopicPartition[],
  ): ((end: () => void) => TimerHandle) | undefined {
    const { capMs, clock, timer } = this.#dependencies;
    const { fate, clientAddress } = context.connection;
    if (fate === undefined) return undefined;
    if (!this.#reads.has(fate)) {
      for (const other of this.#reads.keys()) if (other.closedBy !== null) this.#reads.delete(other);
    }
    const read = { client: `/${clientAddress} ${context.clientId ?? ''}`, partitions };
    this.#reads.set(fate, read);
    // A consumer that asks for more than one byte relies on its wait for batching.
    if (request.maxWaitMs <= capMs || request.minBytes > 1 || exposesFetches(context, request.sessionId))
      return undefined;
    return (end) => {
      const startMs = clock.monotonicMs();
      return timer.schedule(capMs, async () => {
        if (this.#isOfMember(read, await this.#holdersAfter(startMs))) end();
      });
    };
  }

  /** A member has its assignment before it fetches, so all fetches that were waiting when a lookup began can share it. */
  #holdersAfter(timeMs: number): Promise<Holders> {
    const { clock, assignedMembers } = this.#dependencies;
    if (this.#lookup === null || this.#lookup.startMs <= timeMs) {
      this.#lookup = { startMs: clock.monotonicMs(), holders: assignedMembers().then(holdersOf) };
    }
    return this.#lookup.holders;
  }

  #isOfMember(read: Read, holders: Holders): boolean {
    const keys = read.partitions.map((partition) => holderKey(read.client, partition));
    read.holders = keys.map((key) => holders.get(key));
    if (read.holders.includes(undefined)) return false;
    const readerCounts = new Map(keys.map((key) => [key, 0]));
    for (const [{ closedBy }, other] of this.#reads) {
      if (closedBy !== null || other.client !== read.client) continue;
      for (const [index, partition] of other.partitions.entries()) {
        const key = holderKey(read.client, partition);
        const count = readerCounts.get(key);
        if (count === undefined) continue;
        // A member that has lost its partitions in a rebalance keeps its connection, but no longer reads them.
        const hasMoved = other.holders?.[index]?.every((memberId) => !holders.get(key)!.includes(memberId));
        if (!hasMoved) readerCounts.set(key, count + 1);
      }
    }
    return keys.every((key) => readerCounts.get(key)! <= holders.get(key)!.length);
  }
}

function holderKey(client: string, { topic, partition }: TopicPartition): string {
  return `${topic} ${partition} ${client}`;
}

function holdersOf(members: readonly AssignedMember[]): Holders {
  const holders = new Map<string, string[]>();
  for (const { memberId, clientId, clientHost, assignment } of members) {
    for (const { topic, partitions } of assignment) {
      for (const partition of partitions) {
        const key = holderKey(`${clientHost} ${clientId}`, { topic, partition });
        holders.getOrInsertComputed(key, () => []).push(memberId);
      }
    }
  }
  return holders;
}
