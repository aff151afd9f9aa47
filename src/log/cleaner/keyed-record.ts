/** Gives compaction the key of a record of any size, without loading the record's value. */
import type { Steps } from '../../base/steps.ts';
import { LargeRecord } from '../../wire/records/large-record.ts';
import { type RecordStream, SMALL_RECORD_SIZE_MAX } from '../../wire/records/record-stream.ts';

/** A RecordCursor is a KeyedRecord too. */
export interface KeyedRecord {
  readonly offsetDelta: number;
  /** The buffer that holds the key. If it is absent, the key is in the stream's buffer. */
  readonly keyBytes?: Buffer;
  readonly keyPosition: number;
  /** Each size is negative for null. */
  readonly keySize: number;
  readonly valueSize: number;
}

/**
 * Reads the next record of the stream. A key that only a large record can have is replaced with a digest. The digest
 * depends on `secret`, so a producer cannot send it as another record's key. Throws RecordError.
 */
export function* keyedRecord(records: RecordStream, secret: Uint8Array): Steps<KeyedRecord> {
  const record = yield* records.nextInSteps();
  if (!(record instanceof LargeRecord)) return record;
  const digest = process.getBuiltinModule('node:crypto').createHmac('sha256', secret);
  const parts: Buffer[] = [];
  yield* record.inspect((part) => {
    if (record.keySize > SMALL_RECORD_SIZE_MAX) digest.update(part);
    else parts.push(Buffer.from(part));
    return undefined;
  });
  const keyBytes = record.keySize > SMALL_RECORD_SIZE_MAX ? digest.digest() : Buffer.concat(parts);
  const { offsetDelta, valueSize } = record;
  return { offsetDelta, keyBytes, keyPosition: 0, keySize: record.keySize < 0 ? -1 : keyBytes.length, valueSize };
}
