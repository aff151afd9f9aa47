// The summary is a fast path for RecordCursor, so it may accept only what the cursor accepts, with the same result.

import { expect, test } from 'vitest';
import { RecordCursor } from '../../../../src/wire/records/record-cursor.ts';
import { summarizeRecords } from '../../../../src/wire/records/record-summary.ts';
import { buildBatch, recordBytes } from '../../../../src/wire/records/records.ts';
import { fc } from '../../../support/seeded-check.ts';

const NOW_MS = 1_760_000_000_000;
const field = fc.option(fc.oneof(fc.nat(3), fc.constantFrom(63, 64, 8191, 8192)).map((size) => Buffer.alloc(size)));
const records = fc.array(
  fc.record({
    timestamp: fc.oneof(fc.nat(100), fc.nat(1_000_000)).map((delta) => NOW_MS + delta),
    key: field,
    value: field,
    headers: fc.array(fc.record({ key: fc.constantFrom('', 'h'), value: field }), { maxLength: 2 }),
  }),
  { minLength: 1, maxLength: 4 },
);

/** Throws if the records are malformed. */
function summaryByCursor(bytes: Buffer, count: number) {
  const cursor = new RecordCursor(bytes, 0, bytes.length);
  const deltas: number[] = [];
  let hasNullKey = false;
  for (let i = 0; i < count; i++) {
    cursor.next();
    expect(cursor.offsetDelta).toBe(i);
    deltas.push(Number(cursor.timestampDelta));
    hasNullKey ||= cursor.keySize < 0;
  }
  expect(cursor.hasRemaining).toBe(false);
  return { timestampDeltaMin: Math.min(...deltas), timestampDeltaMax: Math.max(...deltas), hasNullKey };
}

test('ordinary records are summarized as the cursor reads them', async () => {
  await fc.assert(
    fc.property(records, (list) => {
      const bytes = recordBytes(buildBatch({ nowMs: NOW_MS, records: list }), 0);
      expect(summarizeRecords(bytes, 0, list.length)).toEqual(summaryByCursor(bytes, list.length));
      expect(summarizeRecords(bytes, 0, list.length + 1)).toBeNull();
      expect(summarizeRecords(bytes.subarray(0, -1), 0, list.length)).toBeNull();
      expect(summarizeRecords(Buffer.concat([bytes, Buffer.alloc(1)]), 0, list.length)).toBeNull();
    }),
    { numRuns: 500, seed: 1 },
  );
});

test('a varint of more than three bytes is left to the cursor', () => {
  const list = [0, 1 << 20].map((delta) => ({ timestamp: NOW_MS + delta, key: null, value: null }));
  expect(summarizeRecords(recordBytes(buildBatch({ nowMs: NOW_MS, records: list }), 0), 0, 2)).toBeNull();
});

test('records with any one or two damaged bytes are summarized only if the cursor accepts them', () => {
  const list = [
    { key: null, value: Buffer.alloc(2), headers: [{ key: 'h', value: null }] },
    { key: Buffer.alloc(1), value: null, timestamp: NOW_MS + 9000 },
  ];
  const intact = recordBytes(buildBatch({ nowMs: NOW_MS, records: list }), 0);
  const changes = [...intact.keys()].flatMap((at) =>
    [0, 1, 2, 3, 4, 6, 0x7f, 0x80, 0x81, 0xff].map((byte) => [at, byte]),
  );
  let accepted = 0;
  for (const first of changes) {
    for (const second of changes) {
      const bytes = Buffer.from(intact);
      for (const [at, byte] of [first, second]) bytes[at] = byte;
      const summary = summarizeRecords(bytes, 0, 2);
      if (summary === null) continue;
      accepted++;
      expect(summary).toEqual(summaryByCursor(bytes, 2));
    }
  }
  expect(accepted).toBeGreaterThan(1000);
});
