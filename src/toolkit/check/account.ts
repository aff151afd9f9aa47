/**
 * Follows every topic in which an input's number turns up, so that a PASS leaves none of them unexplained. Such a topic
 * has the first of these roles that fits:
 *
 * - `output`: the user has named it. It is compared, and gets its own faults.
 * - `excluded`: the user has left it out.
 * - `dead-letters`: only faults send records there, and its name says that they are final. It gets its own faults.
 * - `step`: the service reads it back, as it does a retry topic. It gets its own faults, and the outputs judge it.
 * - `excluded`: it is internal to Kafka Streams.
 * - `gap`: nothing is known of it.
 */

import { isDeadLetterName } from '../client/delivery/expectation.ts';
import { partitionName } from '../client/phrases.ts';
import type { GroupDetails } from '../public/groups.ts';
import type { RecordData } from '../public/records.ts';
import { ignoreMissing } from './cluster.ts';
import type { CheckSpec } from './spec.ts';
import type { Subject } from './subject.ts';

export type Role = 'output' | 'dead-letters' | 'step' | 'excluded' | 'gap';

const STREAMS_SUFFIX = /-(changelog|repartition|subscription-(registration|response)(-\d+)?-topic)$/;

/** A record of a step that the service has not committed yet. */
interface Parked {
  /** The name of its partition. */
  readonly place: string;
  readonly offset: number;
  readonly numbers: readonly number[];
  readonly seenMs: number;
}

export class WrittenTopic {
  readonly name: string;
  /** Has the number of every input that is in the topic, with the count of the records that mention no other input. */
  readonly counts = new Map<number, number>();
  /** The next offset to read, by partition. */
  readonly offsets = new Map<number, number>();
  /** Whether the service has written a record without an input's number. */
  hasOtherRecords = false;
  isReadBack = false;
  /** Whether it keeps getting inputs without any fault. */
  isOrdinary = false;
  /** Whether a fault has hit its writes, although it is not ordinary. */
  isTested = false;
  parked: Parked[] = [];
  /** The longest time from the write of a record to its commit. */
  parkedMs = 0;

  constructor(name: string) {
    this.name = name;
  }
}

export class Account {
  readonly #spec: CheckSpec;
  readonly #subject: Subject;
  readonly #topics = new Map<string, WrittenTopic>();
  readonly #groupIds = new Set<string>();
  #hasFaults = false;

  constructor(spec: CheckSpec, subject: Subject) {
    this.#spec = spec;
    this.#subject = subject;
    // The topics are tried in the order in which the user has named them.
    for (const name of spec.delivery.to) this.#topics.set(name, new WrittenTopic(name));
  }

  get topics(): WrittenTopic[] {
    return [...this.#topics.values()];
  }

  /** Returns the topics that hold an input. */
  withRole(...roles: Role[]): WrittenTopic[] {
    return this.topics.filter((topic) => topic.counts.size > 0 && roles.includes(this.roleOf(topic)));
  }

  roleOf({ name, isOrdinary, isReadBack }: WrittenTopic): Role {
    const { delivery, excludedTopics = [] } = this.#spec;
    if (delivery.to.includes(name)) return 'output';
    if (excludedTopics.includes(name)) return 'excluded';
    if (delivery.from.includes(name)) return 'step';
    if (isDeadLetterName(name) && !isOrdinary) return 'dead-letters';
    if (isReadBack) return 'step';
    const isOfStreams = STREAMS_SUFFIX.test(name) && [...this.#groupIds].some((id) => name.startsWith(`${id}-`));
    return isOfStreams ? 'excluded' : 'gap';
  }

  /** The numbers of the inputs that wait in a step. */
  parkedNumbers(): Set<number> {
    return new Set(this.withRole('step').flatMap(({ parked }) => parked.flatMap(({ numbers }) => numbers)));
  }

  /** Returns the records of all topics that it has not returned before. */
  async readNew(): Promise<RecordData[]> {
    const { cluster } = this.#subject;
    const records: RecordData[][] = [];
    for (const { name, internal } of await cluster.backend('listTopics', {})) {
      if (internal) continue;
      const { offsets } = this.#topics.getOrInsertComputed(name, () => new WrittenTopic(name));
      const read = await cluster.read(name, offsets).catch(ignoreMissing);
      for (const { partition, offset } of read) offsets.set(partition, offset + 1);
      records.push(read);
    }
    return records.flat();
  }

  endRunWithoutFaults(): void {
    this.#hasFaults = true;
  }

  /**
   * Adds the service's own records. `groups` must have been read before those. `inputs` lacks the bad records and the
   * inputs that the filter excludes, which may go anywhere.
   */
  add(records: readonly RecordData[], groups: readonly GroupDetails[], inputs: ReadonlySet<number>): void {
    const { cluster, numbers } = this.#subject;
    const nowMs = cluster.session.clock.monotonicMs();
    for (const record of records) {
      const topic = this.#topics.get(record.topic)!;
      const found = numbers.inRecord(record);
      const needed = found.filter((number) => inputs.has(number));
      topic.hasOtherRecords ||= found.length === 0;
      if (needed.length === 0) continue;
      for (const number of needed)
        topic.counts.set(number, (topic.counts.get(number) ?? 0) + Number(found.length === 1));
      topic.isOrdinary ||= !this.#hasFaults;
      if (this.roleOf(topic) !== 'output')
        topic.parked.push({ place: partitionName(record), offset: record.offset, numbers: needed, seenMs: nowMs });
    }

    const committed = new Map<string, number>();
    for (const { id, partitions } of groups) {
      this.#groupIds.add(id);
      for (const each of partitions) {
        const [topic, name] = [this.#topics.get(each.topic), partitionName(each)];
        if (topic !== undefined) topic.isReadBack = true;
        committed.set(name, Math.max(committed.get(name) ?? 0, each.committedOffset ?? 0));
      }
    }
    for (const topic of this.withRole('step')) {
      const { done = [], waiting = [] } = Object.groupBy(topic.parked, (each) =>
        each.offset < (committed.get(each.place) ?? 0) ? 'done' : 'waiting',
      );
      topic.parkedMs = Math.max(topic.parkedMs, nowMs - (done[0]?.seenMs ?? nowMs));
      topic.parked = waiting;
    }
  }
}
