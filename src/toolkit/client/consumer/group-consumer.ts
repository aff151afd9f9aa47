/**
 * Reads topics as a member of a group. A background loop joins, heartbeats and commits, so a slow caller neither loses its
 * membership nor delays a rebalance. The loop and the caller share only the positions of the current assignment.
 */
import { pause, unlessAborted } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { randomUuid } from '../../../base/uuid.ts';
import { TestkitError } from '../../public/errors.ts';
import type { PartitionOffset } from '../admin/committed-offsets.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { partitionName } from '../phrases.ts';
import type { BatchRecord } from '../records/fetched-batches.ts';
import { ClassicMember } from './classic-member.ts';
import { type GroupMember, needsRejoin } from './group-member.ts';
import { ModernMember } from './modern-member.ts';
import type { Delivery, RecordSource } from './record-source.ts';
import { type ReadLimits, TopicsReader } from './topics-reader.ts';

export type GroupProtocol =
  /** The member offers the assignors in this order. */
  | { readonly name: 'classic'; readonly assignors?: readonly string[] | undefined }
  | { readonly name: 'consumer'; readonly assignor: string | null };

export interface GroupOptions {
  readonly group: string;
  readonly topics: readonly string[];
  /** Where the partitions without a committed offset start. A partition that is added later starts at its beginning. */
  readonly starts: readonly PartitionOffset[];
  readonly limits: ReadLimits;
  /** Whether the member commits its offsets. Defaults to true. */
  readonly commits?: boolean;
  /** Whether a partition without a committed offset has its start committed before anything is consumed. Defaults to true. */
  readonly commitsStarts?: boolean;
  /** Defaults to the classic protocol with all assignors. */
  readonly protocol?: GroupProtocol;
  /** A client with its own connections, so that heartbeats do not wait behind fetches. The consumer closes it. */
  readonly coordination: { readonly client: ClusterClient; close(): void };
  /** If this throws, the consumer fails without reading the partitions. */
  readonly onAssigned: (positions: readonly Readonly<Position>[]) => void;
}

export interface Position extends TopicPartition {
  /** The offset after the last consumed record. */
  offset: number;
  /** The leader epoch of the record before `offset`, with which the next owner detects truncation (KIP-320). */
  leaderEpoch?: number;
  committedOffset: number | undefined;
  /** The offset at which this member began. */
  readonly startOffset: number;
}

/** The positions by partition name. Every rebalance creates a new map. */
type Assignment = ReadonlyMap<string, Position>;

const IDLE_POLL_MS = 25;
const REJOIN_BACKOFF_MS = 10;
const LAST_COMMIT_TIMEOUT_MS = 15_000;
const LEAVE_TIMEOUT_MS = 3000;

export class GroupConsumer implements RecordSource {
  readonly #session: ClientSession;
  readonly #options: GroupOptions;
  readonly #member: GroupMember;
  readonly #closing = new AbortController();
  readonly #loop: Promise<void>;
  #failure: unknown = null;
  #assignment: Assignment = new Map();
  #isRebalancing = true;
  #reading: { readonly assignment: Assignment; readonly reader: TopicsReader } | null = null;
  #scannedEarlier = 0;

  /** Starts to join the group. The caller must call `close`. */
  constructor(session: ClientSession, options: GroupOptions) {
    this.#session = session;
    this.#options = options;
    this.#member = newMember(session, options);
    this.#loop = this.#run().catch((error: unknown) => {
      this.#failure = error;
      this.#isRebalancing = true;
    });
  }

  get isDone(): boolean {
    return this.#reading !== null && this.#holds(this.#reading.assignment) && this.#reading.reader.isDone;
  }

  get progress(): RecordSource['progress'] {
    const { scanned = 0, remaining = 0 } = this.#reading?.reader.progress ?? {};
    return { scanned: this.#scannedEarlier + scanned, remaining };
  }

  async poll(): Promise<Delivery> {
    if (this.#isRebalancing || this.#assignment.size === 0) await pause(this.#session, IDLE_POLL_MS);
    if (this.#failure !== null) throw this.#failure;
    if (this.#isRebalancing) return { records: [] };
    const assignment = this.#assignment;
    const reader = await this.#readerOf(assignment);
    const before = reader.offsets;
    const { records } = await reader.poll();
    // A reader starts no later than the last stable offset, which must not move a committed offset backwards.
    const moved = reader.offsets.filter(({ offset }, index) => offset !== before[index]!.offset);
    const moveTo = (partition: TopicPartition, offset: number, leaderEpoch = -1): void => {
      const position = assignment.get(partitionName(partition))!;
      if (position.offset !== offset) Object.assign(position, { offset, leaderEpoch });
    };
    return {
      records,
      receipt: {
        isRevoked: () => !this.#holds(assignment),
        consumed: (record: BatchRecord) => moveTo(record, record.offset + 1, record.leaderEpoch),
        consumedAll() {
          for (const each of moved) moveTo(each, each.offset);
        },
      },
    };
  }

  /** Commits and leaves the group. Rejects if consumed records remain uncommitted. */
  async close(): Promise<void> {
    this.#closing.abort();
    if (this.#uncommitted.length > 0) await this.#waitAtMost(LAST_COMMIT_TIMEOUT_MS, this.#loop);
    const failure = this.#failure;
    this.#options.coordination.close();
    // If this fails, the member's session expires instead.
    await this.#waitAtMost(LEAVE_TIMEOUT_MS, this.#member.leave(this.#session.client));
    if (this.#uncommitted.length === 0) return;
    const problem = `Could not commit the last offsets of group ${quoted(this.#options.group)} in time.`;
    throw failure ?? new TestkitError('OTTLA_TIMEOUT', `${problem} The group will receive those records again.`);
  }

  #holds(assignment: Assignment): boolean {
    return !this.#isRebalancing && assignment === this.#assignment;
  }

  get #uncommitted(): Position[] {
    if (this.#options.commits === false) return [];
    const { commitsStarts = true } = this.#options;
    return [...this.#assignment.values()].filter(({ offset, committedOffset, startOffset }) =>
      committedOffset === undefined ? commitsStarts || offset !== startOffset : offset !== committedOffset,
    );
  }

  get #isFinished(): boolean {
    return this.#closing.signal.aborted && this.#uncommitted.length === 0;
  }

  async #readerOf(assignment: Assignment): Promise<TopicsReader> {
    if (this.#reading?.assignment === assignment) return this.#reading.reader;
    const starts = [...Map.groupBy([...assignment.values()], ({ topic }) => topic)].map(([topic, positions]) => {
      const offsets = new Map(positions.map(({ partition, offset }) => [partition, offset]));
      return { topic, partitions: [...offsets.keys()], from: { offsets }, awaitsPartitions: true };
    });
    const reader = await TopicsReader.open(this.#session, starts, this.#options.limits);
    this.#scannedEarlier = this.progress.scanned;
    this.#reading = { assignment, reader };
    return reader;
  }

  async #run(): Promise<void> {
    while (!this.#isFinished) {
      try {
        await this.#adopt(await this.#member.join());
        await this.#heartbeatUntilRebalance().catch(ignoreRejoin);
        this.#isRebalancing = true;
        // The coordinator accepts this commit until the member rejoins, so the next owner repeats nothing.
        await this.#commit();
      } catch (error) {
        ignoreRejoin(error);
        await pause(this.#session, REJOIN_BACKOFF_MS);
      }
    }
  }

  async #adopt(partitions: readonly TopicPartition[]): Promise<void> {
    let committed = await this.#member.stableOffsets(partitions);
    while (committed === null) {
      await pause(this.#session, this.#member.heartbeatIntervalMs);
      await this.#member.heartbeat();
      committed = await this.#member.stableOffsets(partitions);
    }
    const starts = new Map(this.#options.starts.map((each) => [partitionName(each), each.offset]));
    const assignment = new Map<string, Position>();
    for (const partition of partitions) {
      const name = partitionName(partition);
      const [held, committedOffset] = [this.#assignment.get(name), committed.get(name)];
      const offset = committedOffset ?? starts.get(name) ?? 0;
      // Progress that could not be committed still counts, unless someone else has moved the offset since.
      if (held !== undefined && held.committedOffset === committedOffset) assignment.set(name, held);
      else assignment.set(name, { ...partition, committedOffset, offset, startOffset: offset });
    }
    this.#options.onAssigned([...assignment.values()]);
    this.#assignment = assignment;
    this.#isRebalancing = false;
  }

  async #heartbeatUntilRebalance(): Promise<void> {
    const untilClosing = { timer: this.#session.timer, signal: this.#closing.signal };
    do {
      await this.#commit();
      await pause(untilClosing, this.#member.heartbeatIntervalMs).catch(() => undefined);
      if (this.#closing.signal.aborted) return;
      await this.#member.heartbeat();
    } while (!(await this.#member.needsRebalance()));
  }

  async #commit(): Promise<void> {
    const positions = this.#uncommitted;
    if (positions.length === 0) return;
    const sent = positions.map((position) => ({ ...position }));
    await this.#member.commit(sent);
    for (const [index, position] of positions.entries()) position.committedOffset = sent[index]!.offset;
  }

  async #waitAtMost(timeoutMs: number, work: Promise<void>): Promise<void> {
    const expired = new AbortController();
    const expiry = this.#session.timer.schedule(timeoutMs, () => expired.abort());
    await unlessAborted(work, expired.signal).catch(() => undefined);
    expiry.cancel();
  }
}

function newMember({ random }: ClientSession, options: GroupOptions): GroupMember {
  const { coordination, group, topics, protocol = { name: 'classic' } } = options;
  const membership = { client: coordination.client, groupId: group, topics };
  return protocol.name === 'classic'
    ? new ClassicMember(membership, protocol.assignors)
    : new ModernMember(membership, { memberId: randomUuid(random), assignor: protocol.assignor });
}

function ignoreRejoin(error: unknown): void {
  if (!needsRejoin(error)) throw error;
}
