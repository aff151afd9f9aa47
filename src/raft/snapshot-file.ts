/**
 * The format of a `.checkpoint` file (KIP-630), used for both snapshots and `bootstrap.checkpoint`:
 *
 *     control batch { SnapshotHeader, [KRaftVersion, KRaftVoters] }
 *     batches of metadata records
 *     control batch { SnapshotFooter }
 *
 * Offsets start at 0, and every batch has the snapshot's epoch. A file without the footer is incomplete.
 */
import type { LeaderEpoch } from '../base/flavor.ts';
import { runToCompletion, type Steps } from '../base/steps.ts';
import { decode, encode } from '../wire/codec.ts';
import { buildControlBatch, controlRecordType } from '../wire/records/control-batch.ts';
import * as header from '../wire/records/record-batch.ts';
import {
  batches,
  buildBatchInSteps,
  ensureValidBatch,
  type RecordInput,
  readRecords,
} from '../wire/records/records.ts';
import { snapshotFooterRecord } from '../wire/schema/snapshot-footer-record.ts';
import { snapshotHeaderRecord } from '../wire/schema/snapshot-header-record.ts';
import { changeRecords, type QuorumChange, readQuorumChange } from './control-records.ts';

export interface SnapshotContent {
  /** The timestamp of the last log record that the snapshot covers. It is 0 in bootstrap files. */
  readonly lastContainedLogTimestampMs: number;
  readonly quorum: QuorumChange;
  /** Encoded metadata records, in order. */
  readonly records: readonly Buffer[];
}

export class SnapshotError extends Error {
  override name = 'SnapshotError';
}

/** The returned `records` are views into `data`. Throws SnapshotError if the file is truncated or malformed. */
export function readSnapshotFile(data: Buffer): SnapshotContent {
  let lastContainedLogTimestampMs: number | null = null;
  let quorum: QuorumChange = {};
  const records: Buffer[] = [];
  let complete = false;
  let end = 0;
  for (const { position, sizeInBytes } of batches(data)) {
    if (complete) throw new SnapshotError('the snapshot has records after its footer');
    ensureValidBatch(data, position);
    const decoded = readRecords(data.subarray(position, position + sizeInBytes));
    if (header.isControl(header.attributes(data, position))) {
      quorum = { ...quorum, ...readQuorumChange(decoded) };
      for (const { key, value } of decoded) {
        const type = controlRecordType(key);
        if (type === 'snapshotHeader' && value !== null) {
          lastContainedLogTimestampMs = decode(snapshotHeaderRecord, 0, value).lastContainedLogTimestamp;
        } else if (type === 'snapshotFooter') complete = true;
      }
    } else {
      for (const { value } of decoded) if (value !== null) records.push(value);
    }
    end = position + sizeInBytes;
  }
  if (lastContainedLogTimestampMs === null) throw new SnapshotError('the snapshot has no header');
  if (!complete || end !== data.length) throw new SnapshotError('no footer: the file is incomplete');
  return { lastContainedLogTimestampMs, quorum, records };
}

export interface SnapshotToWrite extends Omit<SnapshotContent, 'records'> {
  /** The records may be generated lazily. */
  readonly records: Iterable<Buffer>;
  readonly epoch: LeaderEpoch;
  readonly nowMs: number;
}

/** The maximum total size of the record values in one batch. */
const BATCH_BYTES_MAX = 1024 * 1024;
const RECORDS_PER_STEP = 500;

/** The records collected for the next batch. */
interface Group {
  readonly records: RecordInput[];
  bytes: number;
}

export function buildSnapshotFile(snapshot: SnapshotToWrite): Buffer {
  return runToCompletion(snapshotFileSteps(snapshot));
}

export function* snapshotFileSteps(snapshot: SnapshotToWrite): Steps<Buffer> {
  const { epoch: partitionLeaderEpoch, nowMs } = snapshot;
  const parts: Buffer[] = [];
  let baseOffset = 0;
  const value = encode(snapshotHeaderRecord, 0, {
    version: 0,
    lastContainedLogTimestamp: snapshot.lastContainedLogTimestampMs,
  });
  const first = [{ type: 'snapshotHeader' as const, value }, ...changeRecords(snapshot.quorum)];
  parts.push(buildControlBatch({ baseOffset, partitionLeaderEpoch, nowMs, records: first }));
  baseOffset += first.length;
  let group: Group = { records: [], bytes: 0 };
  function* closeGroup(): Steps<void> {
    const { records } = group;
    if (records.length === 0) return;
    parts.push(yield* buildBatchInSteps({ baseOffset, partitionLeaderEpoch, nowMs, records }, RECORDS_PER_STEP));
    baseOffset += records.length;
    group = { records: [], bytes: 0 };
  }
  for (const value of snapshot.records) {
    if (group.bytes + value.length > BATCH_BYTES_MAX) yield* closeGroup();
    group.records.push({ key: null, value });
    group.bytes += value.length;
    if (group.records.length % RECORDS_PER_STEP === 0) yield;
  }
  yield* closeGroup();
  const footer = { type: 'snapshotFooter' as const, value: encode(snapshotFooterRecord, 0, { version: 0 }) };
  parts.push(buildControlBatch({ baseOffset, partitionLeaderEpoch, nowMs, records: [footer] }));
  return Buffer.concat(parts);
}
