/** Picks records from the end of a batch, without building an object for the others. */
import { CHEAP_ITEMS_PER_STEP, type Steps } from '../../../base/steps.ts';
import { LOADED_HEADERS_MAX } from '../../../wire/records/large-record.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { RecordCursor } from '../../../wire/records/record-cursor.ts';
import { loadedSize, type RecordStream, recordsOf } from '../../../wire/records/record-stream.ts';
import { type Record, recordAt } from '../../../wire/records/records.ts';
import type { RecordSearch } from './record-search.ts';

export interface Selection {
  readonly startOffset: number;
  /** Exclusive. */
  readonly endOffset: number;
  readonly search: RecordSearch | null;
  readonly count: number;
}

export interface Selected {
  /** Newest first. */
  readonly records: Record[];
  /** The memory that the records keep. */
  readonly bytes: number;
  /** The offset below which the batch may have more matches, or null if it has none. */
  readonly unreadOffset: number | null;
}

/** The matches of a large batch are returned in parts of about this size. */
const SELECTED_BYTES_MAX = 32 * 1024 * 1024;
/** A loaded header takes far more memory than a stored one, so the matches of any batch may come in parts. */
const HEADER_BYTES = 200;
const SELECTED_HEADER_BYTES_MAX = 1024 * 1024;
const RECORDS_PER_TIME_CHECK = 16;

/**
 * Returns the last `count` matching records of a data batch, or fewer if they are very large. `stream` is the stream of
 * that batch. Throws RecordError.
 */
export function* lastRecordsOf(batch: Buffer, stream: RecordStream, selection: Selection): Steps<Selected> {
  return yield* stream.isLarge ? lastOfLarge(batch, stream, selection) : lastOfOrdinary(batch, stream, selection);
}

function* lastOfOrdinary(batch: Buffer, stream: RecordStream, selection: Selection): Steps<Selected> {
  const { startOffset, endOffset, search, count } = selection;
  const { bytes, count: recordCount } = stream;
  const records: Record[] = [];
  const batchSearch = search === null ? null : yield* search.ofBatch(bytes);
  if (search !== null && batchSearch === null) return { records, bytes: 0, unreadOffset: null };

  const baseOffset = header.baseOffset(batch, 0);
  const cursor = new RecordCursor(bytes, 0, bytes.length, LOADED_HEADERS_MAX);
  const positions: number[] = [];
  for (let index = 1; index <= recordCount; index++) {
    cursor.next();
    const offset = baseOffset + cursor.offsetDelta;
    if (offset >= endOffset) break;
    if (offset >= startOffset && (batchSearch?.isCandidate(cursor) ?? true)) positions.push(cursor.start);
    if (index % CHEAP_ITEMS_PER_STEP === 0) yield;
  }
  let headerBytes = 0;
  while (positions.length > 0) {
    const found = new RecordCursor(bytes, positions.pop()!, bytes.length);
    found.next();
    const record = recordAt(batch, found);
    if (batchSearch === null || (yield* batchSearch.matches(record))) {
      records.push(record);
      headerBytes += record.headers.length * HEADER_BYTES;
    }
    const shouldStop = positions.length % RECORDS_PER_TIME_CHECK === 0 && search?.shouldStop === true;
    if (records.length === count || headerBytes > SELECTED_HEADER_BYTES_MAX || shouldStop) {
      return { records, bytes: bytes.length + headerBytes, unreadOffset: record.offset };
    }
    yield;
  }
  return { records, bytes: bytes.length + headerBytes, unreadOffset: null };
}

/** A large batch can only be read forwards, so each match displaces the oldest one that is not needed any more. */
function* lastOfLarge(batch: Buffer, stream: RecordStream, selection: Selection): Steps<Selected> {
  const { endOffset, search, count } = selection;
  // Without a search or gaps from compaction, the offsets of the result are known, and no other record is loaded.
  const isKnown = search === null && stream.count > header.lastOffsetDelta(batch, 0);
  const knownOffset = Math.min(endOffset, header.nextOffset(batch, 0)) - count;
  const startOffset = isKnown ? Math.max(selection.startOffset, knownOffset) : selection.startOffset;
  const records: Record[] = [];
  let bytes = 0;
  let isCut = false;
  for (const record of recordsOf(batch, { startOffset, endOffset }, stream)) {
    if (record === undefined || search !== null) yield;
    if (record === undefined) continue;
    search?.assertInTime(record);
    if (search !== null && !(yield* search.matches(record))) continue;
    records.push(record);
    bytes += loadedSize(record);
    while (records.length > count || (bytes > SELECTED_BYTES_MAX && records.length > 1)) {
      bytes -= loadedSize(records.shift()!);
      isCut = true;
    }
  }
  const unreadOffset = isCut || records.length === count ? records[0]!.offset : null;
  return { records: records.reverse(), bytes, unreadOffset };
}
