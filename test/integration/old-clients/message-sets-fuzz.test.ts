import { expect, test } from 'vitest';
import { toLong } from '../../../src/base/long.ts';
import { compress } from '../../../src/wire/records/compression.ts';
import { RecordError } from '../../../src/wire/records/record-error.ts';
import {
  buildBatch,
  checkedCompressionType,
  ensureValidBatch,
  readRecords,
} from '../../../src/wire/records/records.ts';
import { messageOf, messageSetOf, messagesOf, oldCodecs, withCrc, wrapped } from '../../support/old-messages.ts';
import { fc } from '../../support/seeded-check.ts';
import { down, up } from '../../unit/old-clients/conversions.ts';

const field = fc.option(fc.uint8Array({ maxLength: 200, size: 'max' }).map((bytes) => Buffer.from(bytes)));
const timestamp = fc.oneof(fc.integer({ min: -1 }), fc.bigInt(0n, 2n ** 63n - 1n).map(toLong));
const messages = fc.array(fc.record({ key: field, value: field, timestamp, offset: fc.nat(50) }), { minLength: 1 });
const sets = fc.record({ magic: fc.constantFrom(0, 1), codec: fc.constantFrom(...oldCodecs), messages });

const summaryOf = (records, magic = 1) =>
  records.map(({ offset, key, value, timestamp }) => [
    offset,
    key?.toString('hex'),
    value?.toString('hex'),
    magic === 0 ? -1 : timestamp,
  ]);

test('any message set keeps its content and codec, and gets consecutive offsets', async () => {
  const property = fc.property(sets, ({ magic, codec, messages }) => {
    const batch = up(messageSetOf(magic, codec, messages));
    ensureValidBatch(batch, 0);
    expect(checkedCompressionType(batch)).toBe(codec);
    const expected = messages.map((message, offset) => ({ ...message, offset }));
    expect(summaryOf(readRecords(batch))).toEqual(summaryOf(expected, magic));
  });
  await fc.assert(property, { numRuns: 300 });
});

test('any batch keeps its content and its compacted gaps', async () => {
  const property = fc.property(sets, fc.constantFrom(0, 2 ** 40), ({ magic, codec, messages }, baseOffset) => {
    let offset = baseOffset - 1;
    const records = messages.map((message) => {
      offset += message.offset + 1;
      return { ...message, offset, headers: [{ key: 'dropped', value: null }] };
    });
    const batch = buildBatch({ nowMs: 0, baseOffset, compressionType: codec, records });
    expect(summaryOf(messagesOf(magic, down([batch], { magic }).messages))).toEqual(summaryOf(records, magic));
  });
  await fc.assert(property, { numRuns: 300 });
});

/** Most edits hit the first bytes, where the lengths are. */
const edit = fc.tuple(fc.oneof(fc.nat(40), fc.nat()), fc.oneof(fc.constantFrom(0, 1, 2, 127, 128, 255), fc.nat(255)));
const damages = fc.record({ edits: fc.array(edit, { maxLength: 3 }), cut: fc.oneof(fc.constant(0), fc.nat(30)) });

function damaged(bytes: Buffer, { edits, cut }): Buffer {
  const copy = Buffer.from(bytes);
  for (const [position, byte] of edits) copy[position % copy.length] = byte;
  return copy.subarray(0, Math.max(17, copy.length - cut));
}

/** The CRCs are repaired where that lets the damage reach the parser behind them. */
const layers = {
  set: ({ magic, codec, messages }, damage) => damaged(messageSetOf(magic, codec, messages), damage),
  wrapper: ({ magic, codec, messages }, damage) => withCrc(damaged(messageSetOf(magic, codec, messages), damage)),
  'compressed data'({ magic, codec, messages }, damage) {
    const value = damaged(compress(codec, null, messageSetOf(magic, 'none', messages)), damage);
    return messageOf(magic, { attributes: oldCodecs.indexOf(codec), value });
  },
  'inner message'({ magic, codec, messages: [first, ...rest] }, damage) {
    const inner = [withCrc(damaged(messageOf(magic, first), damage)), messageSetOf(magic, 'none', rest)];
    return wrapped(magic, codec, Buffer.concat(inner));
  },
};

test.each(Object.keys(layers))('damage to the %s gives a RecordError or a valid batch', async (layer) => {
  const outcomes = new Set<string>();
  const property = fc.property(sets, damages, (set, damage) => {
    let batch: Buffer | null;
    try {
      batch = up(layers[layer](set, damage));
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      outcomes.add('rejected');
      return;
    }
    if (batch === null) return;
    outcomes.add('converted');
    ensureValidBatch(batch, 0);
    expect(readRecords(batch).length).toBeGreaterThan(0);
  });
  await fc.assert(property, { numRuns: 1000 });
  expect(outcomes.size).toBe(2);
});
