/** Picks records from the end of a batch, without building an object for the others. */
import { CHEAP_ITEMS_PER_STEP, type Steps } from '../../base/steps.ts';
import * as header from '../../wire/records/record-batch.ts';
import { RecordCursor } from '../../wire/records/record-cursor.ts';
import { checkedRecordCount, ensureValidBatch, type Record, recordBytes } from '../../wire/records/records.ts';
import type { TextSearch } from './text-search.ts';

export interface Selection {
  readonly startOffset: number;
  /** Exclusive. */
  readonly endOffset: number;
  readonly search: TextSearch | null;
  readonly count: number;
}

export interface Selected {
  /** Newest first. */
  readonly records: Record[];
  /** The size of the decompressed batch, which the records keep in memory. */
  readonly bytes: number;
}

/** Returns the last `count` matching records of a data batch. Throws RecordError. */
export function* lastRecordsOf(batch: Buffer, { startOffset, endOffset, search, count }: Selection): Steps<Selected> {
  const records: Record[] = [];
  ensureValidBatch(batch, 0);
  const recordCount = checkedRecordCount(batch, 0);
  if (recordCount === 0) return { records, bytes: 0 };
  const bytes = recordBytes(batch, 0);
  // Most batches of a search do not contain the text anywhere, and one pass over all their bytes shows that.
  if (search !== null && !(yield* search.isIn(bytes))) return { records, bytes: 0 };

  const baseOffset = header.baseOffset(batch, 0);
  const cursor = new RecordCursor(bytes, 0, bytes.length);
  const positions: number[] = [];
  for (let index = 1; index <= recordCount; index++) {
    cursor.next();
    const offset = baseOffset + cursor.offsetDelta;
    if (offset >= endOffset) break;
    if (offset >= startOffset) positions.push(cursor.start);
    if (index % CHEAP_ITEMS_PER_STEP === 0) yield;
  }
  while (positions.length > 0 && records.length < count) {
    const record = recordAt(batch, new RecordCursor(bytes, positions.pop()!, bytes.length));
    if (search === null || (yield* matches(record, search))) records.push(record);
    yield;
  }
  return { records, bytes: bytes.length };
}

function recordAt(batch: Buffer, cursor: RecordCursor): Record {
  cursor.next();
  return {
    offset: header.baseOffset(batch, 0) + cursor.offsetDelta,
    timestamp: header.isLogAppendTime(header.attributes(batch, 0))
      ? header.maxTimestamp(batch, 0)
      : header.timestampAt(header.baseTimestamp(batch, 0), cursor.timestampDelta),
    key: cursor.key,
    value: cursor.value,
    headers: cursor.headers(),
  };
}

function* matches({ key, value, headers }: Record, search: TextSearch): Steps<boolean> {
  if ((yield* search.isIn(key)) || (yield* search.isIn(value))) return true;
  for (const item of headers) {
    if ((yield* search.isIn(Buffer.from(item.key))) || (yield* search.isIn(item.value))) return true;
    yield;
  }
  return false;
}
