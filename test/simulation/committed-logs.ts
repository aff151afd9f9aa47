/**
 * Checks the logs on the disks of all nodes:
 *
 * - Below its high watermark, a replica has the same batches and checksums as every other replica ever had there.
 * - Each epoch has one leader, and only one incarnation of it.
 * - A running node's leader epoch and high watermark of a log never decrease.
 * - A partition leader's high watermark covers only what is on its disk.
 * - The quorum leader advances its high watermark only with records of its own epoch.
 */
import type { FileHandle } from '../../src/io/file-system.ts';
import * as header from '../../src/wire/records/record-batch.ts';
import { readRecords } from '../../src/wire/records/records.ts';
import type { RunningNode, SimulatedCluster } from './simulated-cluster.ts';
import { Violation } from './violation.ts';

export const METADATA_LOG = '__cluster_metadata-0';

/** How far one incarnation's replica of a log has been scanned. */
interface Cursor extends LogName {
  leads: boolean;
  leaderEpoch: number;
  highWatermark: number;
  logStartOffset: number;
  /** Changes when the replica moves to another log directory. */
  directory: string | null;
  segment: string | null;
  position: number;
  /** The next offset to read. */
  offset: number;
  /** The leader epoch of the previous batch. */
  batchEpoch: number;
}

interface Committed {
  /** Keyed by base offset. */
  readonly batches: Map<number, { readonly facts: string; readonly bytes: Buffer }>;
  /** The end offset is exclusive. */
  endOffset: number;
}

/** Identifies a log in one incarnation of a node. */
export interface LogName {
  readonly log: string;
  /** The name of the log's directory. */
  readonly name: string;
}

export interface LogState {
  readonly leads: boolean;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  /** The replica's own log start offset. It is absent for the metadata log, all of whose batches are compared. */
  readonly logStartOffset?: number;
}

export class CommittedLogs {
  readonly #cluster: SimulatedCluster;
  readonly #newlyCommitted: (log: string, batch: Buffer) => void;
  /** Keyed by `log@epoch`. */
  readonly #leaders = new Map<string, RunningNode>();
  readonly #committed = new Map<string, Committed>();
  /** Keyed by the object that holds the log in one incarnation of a node. */
  readonly #cursors = new WeakMap<object, Cursor>();
  leaderEpochs = 0;

  constructor(cluster: SimulatedCluster, newlyCommitted: (log: string, batch: Buffer) => void) {
    this.#cluster = cluster;
    this.#newlyCommitted = newlyCommitted;
  }

  /** The end offset is exclusive. */
  endOffset(log: string): number {
    return this.#committed.get(log)?.endOffset ?? 0;
  }

  /** Whether another batch was committed at this one's offset. */
  contradicts(log: string, batch: Buffer): boolean {
    const baseOffset = header.baseOffset(batch, 0);
    return this.#committedOf(log).batches.get(baseOffset)?.bytes.equals(batch) === false;
  }

  /** Returns the value of the record committed at `offset`, or null if there is none. */
  valueAt(log: string, offset: number): string | null {
    const { batches } = this.#committedOf(log);
    for (let base = offset; base >= 0; base--) {
      const batch = batches.get(base);
      const found =
        batch === undefined ? undefined : readRecords(batch.bytes).find((record) => record.offset === offset);
      if (found !== undefined) return String(found.value);
    }
    return null;
  }

  /** Returns whether the committed end offset advanced. `owner` holds the log in this incarnation of the node. Throws a Violation. */
  check(running: RunningNode, owner: object, where: () => LogName, state: LogState): boolean {
    const cursor = this.#cursorOf(owner, where);
    const before = this.endOffset(cursor.log);
    if (this.#hasRestartedAtBatch(cursor, state)) cursor.highWatermark = state.highWatermark;
    cursor.logStartOffset = state.logStartOffset ?? 0;
    this.#checkLog(running, cursor, state);
    return this.endOffset(cursor.log) !== before;
  }

  /** An empty follower restarts at the base offset of the batch that contains its leader's log start offset. */
  #hasRestartedAtBatch(cursor: Cursor, { leads, highWatermark, logStartOffset }: LogState): boolean {
    if (leads || highWatermark !== logStartOffset || highWatermark >= cursor.highWatermark) return false;
    const batch = this.#committedOf(cursor.log).batches.get(highWatermark);
    return batch !== undefined && header.nextOffset(batch.bytes, 0) > cursor.highWatermark;
  }

  /** Whether the state is unchanged since the last check. */
  isAsChecked(owner: object, { leads, leaderEpoch, highWatermark }: LogState): boolean {
    const cursor = this.#cursors.get(owner);
    return (
      cursor !== undefined &&
      cursor.leads === leads &&
      cursor.leaderEpoch === leaderEpoch &&
      cursor.highWatermark === highWatermark
    );
  }

  /** Checks only the leadership, for a log that may lose records. */
  checkLeadership(running: RunningNode, owner: object, where: () => LogName, leaderEpoch: number): void {
    const cursor = this.#cursorOf(owner, where);
    if (leaderEpoch <= cursor.leaderEpoch) return;
    this.#checkLeader(running, cursor.log, leaderEpoch);
    cursor.leaderEpoch = leaderEpoch;
  }

  /** A later incarnation of the same node may lack what the first one wrote, and would write other records at those offsets. */
  #checkLeader(running: RunningNode, log: string, leaderEpoch: number): void {
    const key = `${log}@${leaderEpoch}`;
    const leader = this.#leaders.get(key);
    if (leader === undefined) {
      this.#leaders.set(key, running);
      this.leaderEpochs++;
    } else if (leader !== running) {
      const who = leader.nodeId === running.nodeId ? 'two incarnations of node' : `${leader.nodeId} and`;
      throw new Violation(`${log}: ${who} ${running.nodeId} both lead epoch ${leaderEpoch}`);
    }
  }

  #checkLog(running: RunningNode, cursor: Cursor, { leads, leaderEpoch, highWatermark }: LogState): void {
    const { log } = cursor;
    const { nodeId } = running;
    const led = leads && cursor.leads && leaderEpoch === cursor.leaderEpoch;
    if (leads && !led) this.#checkLeader(running, log, leaderEpoch);
    cursor.leads = leads;
    if (leaderEpoch < cursor.leaderEpoch) {
      throw new Violation(`${log}: node ${nodeId} went back from epoch ${cursor.leaderEpoch} to ${leaderEpoch}`);
    }
    if (highWatermark < cursor.highWatermark) {
      throw new Violation(
        `${log}: the high watermark of node ${nodeId} fell from ${cursor.highWatermark} to ${highWatermark}`,
      );
    }
    cursor.leaderEpoch = leaderEpoch;
    if (highWatermark === cursor.highWatermark && cursor.offset >= highWatermark) return;
    const moves = highWatermark > cursor.highWatermark;
    cursor.highWatermark = highWatermark;
    this.#readCommitted(running, cursor);
    // After a crash, the high watermark may be the log start offset, which can lie inside a batch.
    const lacksCommitted = Math.max(cursor.offset, cursor.logStartOffset) < highWatermark;
    // The quorum commits a record once a majority has synced it, and that majority need not include the leader.
    if (leads && lacksCommitted && log !== METADATA_LOG) {
      throw new Violation(
        `${log}: node ${nodeId} leads, its disk ends at ${cursor.offset}, ${highWatermark} is committed`,
      );
    }
    // Raft 5.4.2: a node that has not seen the leader's epoch can still be elected, with a record of another epoch at that offset.
    if (log === METADATA_LOG && led && moves && cursor.offset === highWatermark && cursor.batchEpoch < leaderEpoch) {
      throw new Violation(
        `${log}: node ${nodeId} leads epoch ${leaderEpoch}, and counts ${highWatermark} of epoch ${cursor.batchEpoch} as committed`,
      );
    }
  }

  /** Reads the batches on disk below the high watermark. A follower may not have written all of them yet. */
  #readCommitted({ nodeId, files }: RunningNode, cursor: Cursor): void {
    const { disk } = files;
    const directory = this.#cluster.logPathOf(nodeId, cursor.name);
    if (!disk.exists(directory)) return;
    if (cursor.directory !== directory) cursor.segment = null;
    cursor.directory = directory;
    const segments = disk.list(directory).filter((name) => name.endsWith('.log'));
    // The segment was deleted after a snapshot, or the leader's snapshot replaced the log.
    if (cursor.segment !== null && !segments.includes(cursor.segment)) cursor.segment = null;
    for (const segment of segments) {
      if (cursor.segment !== null && segment < cursor.segment) continue;
      if (cursor.segment === null || segment > cursor.segment) {
        const baseOffset = Number.parseInt(segment, 10);
        const followsGap = cursor.segment !== null && baseOffset !== cursor.offset;
        // A segment below the log start offset may be missing, because its records are deleted.
        if (followsGap && baseOffset > cursor.logStartOffset) return;
        cursor.segment = segment;
        cursor.position = 0;
        cursor.offset = baseOffset;
      }
      const file = disk.open(`${directory}/${segment}`, 'read');
      try {
        this.#readSegment(file, { nodeId, cursor, segments });
      } finally {
        file.close();
      }
    }
  }

  #readSegment(
    file: FileHandle,
    {
      nodeId,
      cursor,
      segments,
    }: { readonly nodeId: number; readonly cursor: Cursor; readonly segments: readonly string[] },
  ): void {
    const { log } = cursor;
    const committed = this.#committedOf(log);
    const start = Buffer.alloc(header.RECORD_BATCH_OVERHEAD);
    while (file.readSync(start, 0, start.length, cursor.position) === start.length) {
      const size = header.sizeInBytes(start, 0);
      const nextOffset = header.nextOffset(start, 0);
      if (nextOffset > cursor.highWatermark) return;
      const bytes = Buffer.alloc(size);
      if (file.readSync(bytes, 0, size, cursor.position) < size) return;
      const where = `${log}: the batch at ${cursor.offset} of node ${nodeId}`;
      const baseOffset = header.baseOffset(bytes, 0);
      // Replication may have started before the log's first records were deleted.
      const mayBeginLater = cursor.position === 0 && cursor.segment === segments[0];
      if (baseOffset !== cursor.offset && !mayBeginLater) throw new Violation(`${where} begins at ${baseOffset}`);
      if (header.computeCrc(bytes, 0) !== header.crc(bytes, 0)) throw new Violation(`${where} has a wrong CRC`);
      const batchEpoch = header.partitionLeaderEpoch(bytes, 0);
      const facts = `${baseOffset}-${nextOffset} epoch ${batchEpoch} CRC ${header.crc(bytes, 0)}`;
      const known = committed.batches.get(baseOffset);
      if (known === undefined) {
        committed.batches.set(baseOffset, { facts, bytes });
        committed.endOffset = Math.max(committed.endOffset, nextOffset);
        this.#newlyCommitted(log, bytes);
      } else if (known.facts !== facts && nextOffset > cursor.logStartOffset) {
        // A replica is never truncated below the leader's log start offset, so a deleted batch may differ.
        throw new Violation(`${where} is ${facts}, and ${known.facts} was committed`);
      }
      cursor.position += size;
      cursor.offset = nextOffset;
      cursor.batchEpoch = batchEpoch;
    }
  }

  #cursorOf(owner: object, where: () => LogName): Cursor {
    let cursor = this.#cursors.get(owner);
    if (cursor === undefined) {
      const place = { directory: null, segment: null, position: 0, offset: 0, batchEpoch: -1 };
      cursor = { ...where(), leads: false, leaderEpoch: -1, highWatermark: -1, logStartOffset: 0, ...place };
      this.#cursors.set(owner, cursor);
    }
    return cursor;
  }

  #committedOf(log: string): Committed {
    let committed = this.#committed.get(log);
    if (committed === undefined) {
      committed = { batches: new Map(), endOffset: 0 };
      this.#committed.set(log, committed);
    }
    return committed;
  }
}
