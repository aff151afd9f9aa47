/**
 * A batch that the leader has built but that has no offset yet. The CRC covers neither the offset nor the epoch, so a
 * batch of thousands of records can be built in time slices and appended later in one step.
 */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Steps } from '../base/steps.ts';
import { setBaseOffset, setPartitionLeaderEpoch } from '../wire/records/record-batch.ts';
import { buildBatch, buildBatchInSteps } from '../wire/records/records.ts';

export interface PreparedRecords {
  readonly records: readonly Buffer[];
  readonly appendTimestampMs: number;
  readonly batch: Buffer;
}

const RECORDS_PER_STEP = 500;

export function prepareRecords(records: readonly Buffer[], nowMs: number): PreparedRecords {
  return { records, appendTimestampMs: nowMs, batch: buildBatch(optionsOf(records, nowMs)) };
}

export function* prepareRecordsInSteps(records: readonly Buffer[], nowMs: number): Steps<PreparedRecords> {
  const batch = yield* buildBatchInSteps(optionsOf(records, nowMs), RECORDS_PER_STEP);
  return { records, appendTimestampMs: nowMs, batch };
}

/** Sets the base offset and the leader epoch, modifying the batch in place. */
export function placedBatch({ batch }: PreparedRecords, baseOffset: Offset, leaderEpoch: LeaderEpoch): Buffer {
  setBaseOffset(batch, 0, baseOffset);
  setPartitionLeaderEpoch(batch, 0, leaderEpoch);
  return batch;
}

function optionsOf(records: readonly Buffer[], nowMs: number) {
  return { nowMs, records: records.map((value) => ({ key: null, value })) };
}
