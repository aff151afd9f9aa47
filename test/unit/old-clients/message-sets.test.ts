import { compressSync } from 'snappy';
import { describe, expect, test } from 'vitest';
import { downConvert } from '../../../src/releases/old-clients/message-sets/down-conversion.ts';
import { upConvert } from '../../../src/releases/old-clients/message-sets/up-conversion.ts';
import { compress } from '../../../src/wire/records/compression.ts';
import { buildBatch, checkedCompressionType, readRecords } from '../../../src/wire/records/records.ts';
import {
  LZ4_CHECKSUMS,
  messageOf,
  messageSetOf,
  messagesOf,
  oldCodecs,
  outerMessagesOf,
  withCrc,
  wrapped,
} from '../../support/old-messages.ts';
import { down, fetching, MIB, rules, up } from './conversions.ts';

const value = Buffer.from('value');
const one = messageOf(1, { value });
const failure = (kind: string) => expect.objectContaining({ kind });
const changed = (bytes: Buffer, position: number, byte: number) =>
  Buffer.from(bytes).fill(byte, position, position + 1);
const offsetsOf = ({ messages }) => messagesOf(1, messages).map(({ offset }) => offset);

function batchOf(offsets: number[], options = {}) {
  const records = offsets.map((offset) => ({ offset, timestamp: 1000 - offset, key: null, value }));
  return buildBatch({ nowMs: 5000, baseOffset: offsets[0], records, ...options });
}

describe('a produced message set', () => {
  test('may use a raw snappy block', () => {
    expect(readRecords(up(messageOf(1, { attributes: 2, value: compressSync(one) })))).toMatchObject([{ value }]);
  });

  test('may have either LZ4 header checksum in v0, but only the standard one in v1', () => {
    const set = (magic: number, checksum: number) =>
      messageOf(magic, { attributes: 3, value: changed(compress('lz4', null, messageOf(magic)), 6, checksum) });
    for (const checksum of LZ4_CHECKSUMS) expect(readRecords(up(set(0, checksum)))).toHaveLength(1);
    expect(() => up(set(1, LZ4_CHECKSUMS[0]))).toThrow(failure('broken-compression'));
  });

  test.each(oldCodecs)('ends at a truncated message, with %s', (codec) => {
    expect(readRecords(up(wrapped(1, codec, Buffer.concat([one, one.subarray(0, -1)]))))).toHaveLength(1);
  });

  test("takes the wrapper's timestamp if the wrapper is marked LogAppendTime", () => {
    expect(readRecords(up(wrapped(1, 'gzip', one, { attributes: 9, timestamp: 77 })))[0].timestamp).toBe(77);
  });

  test.each([
    ['a wrong CRC', changed(one, 36, 0), 'corrupt-batch'],
    ['a wrong inner CRC', wrapped(1, 'gzip', changed(one, 36, 0)), 'corrupt-batch'],
    ['a negative inner length', wrapped(1, 'gzip', changed(one, 8, 255)), 'corrupt-batch'],
    ['an inner length of 2 GB', wrapped(1, 'gzip', changed(one, 8, 126)), 'oversized-record'],
    ['a value beyond its message', withCrc(changed(one, 33, 6)), 'invalid-record'],
    ['two formats', Buffer.concat([one, messageOf(0)]), 'invalid-record'],
    ['a v2 batch after a message', Buffer.concat([one, batchOf([0])]), 'invalid-record'],
    ['another format in the wrapper', wrapped(0, 'gzip', one), 'invalid-record'],
    ['a message beside a wrapper', Buffer.concat([one, wrapped(1, 'gzip', one)]), 'invalid-record'],
    ['nested wrappers', wrapped(1, 'gzip', wrapped(1, 'gzip', one)), 'invalid-record'],
    ['an empty wrapper', wrapped(1, 'gzip', Buffer.alloc(0)), 'invalid-record'],
    ['a null wrapper', messageOf(1, { attributes: 1 }), 'invalid-record'],
    ['a low wrapper offset', wrapped(1, 'gzip', messageOf(1, { offset: 2 }), { offset: 1 }), 'invalid-record'],
    ['a negative timestamp', messageOf(1, { timestamp: -2 }), 'invalid-record'],
    ['zstd', wrapped(1, 'zstd', one), 'invalid-record'],
    ['an unknown codec', messageOf(1, { attributes: 5, value }), 'unknown-compression'],
  ])('is rejected with %s', (_name, set, kind) => {
    expect(() => up(set)).toThrow(failure(kind));
  });

  test("may exceed max.message.bytes if the topic's compression makes it fit", () => {
    const set = Buffer.concat(Array(100).fill(messageOf(1, { value: Buffer.alloc(500) })));
    const batch = up(set, { maxMessageBytes: 1000, compressionType: 'zstd' });
    expect([checkedCompressionType(batch), readRecords(batch).length]).toEqual(['zstd', 100]);
    expect(() => up(set, { maxMessageBytes: 533, compressionType: 'zstd' })).toThrow(failure('too-large'));
  });

  test('is not read to its end once the result is too large', () => {
    const inner = [...Array(12).fill(messageOf(1, { value: Buffer.alloc(MIB) })), changed(one, 36, 0)];
    const set = wrapped(1, 'lz4', Buffer.concat(inner));
    expect(() => up(set, { maxMessageBytes: MIB, compressionType: 'uncompressed' })).toThrow(failure('too-large'));
  });
});

describe('fetched batches', () => {
  test.each(oldCodecs)('report LogAppendTime in v1 only, with %s', (compressionType) => {
    const batch = batchOf([0], { compressionType, timestampType: 'LogAppendTime' });
    const id = oldCodecs.indexOf(compressionType);
    expect(outerMessagesOf(1, down([batch]).messages)).toMatchObject([{ attributes: 8 + id, timestamp: 5000 }]);
    expect(outerMessagesOf(0, down([batch], { magic: 0 }).messages)).toMatchObject([{ attributes: id }]);
  });

  test('give a wrapper the last offset and the highest timestamp', () => {
    const { messages } = down([batchOf([3, 5], { compressionType: 'gzip', lastOffset: 9 })]);
    expect(outerMessagesOf(1, messages)).toMatchObject([{ offset: 5, timestamp: 997, key: null }]);
  });

  test('start at the fetch offset unless they are compressed', () => {
    expect(offsetsOf(down([batchOf([0, 1, 2])], { fetchOffset: 1 }))).toEqual([1, 2]);
    expect(offsetsOf(down([batchOf([0, 1, 2], { compressionType: 'lz4' })], { fetchOffset: 1 }))).toEqual([0, 1, 2]);
  });

  test.each(oldCodecs)(
    'are skipped if they hold only earlier records, markers or nothing, with %s',
    (compressionType) => {
      const batches = [
        batchOf([0, 1], { compressionType, lastOffset: 4 }),
        batchOf([5], { control: true }),
        batchOf([], { baseOffset: 6, lastOffset: 8 }),
      ];
      expect(down(batches, { fetchOffset: 2 })).toEqual({ kind: 'skipped', nextOffset: 9 });
      expect(offsetsOf(down([...batches, batchOf([9])], { fetchOffset: 2, maxBytes: 0 }))).toEqual([9]);
    },
  );

  test('respect the size limit after the first batch', () => {
    const batches = [batchOf([0, 1]), batchOf([2]), batchOf([3])];
    expect(offsetsOf(down(batches, { maxBytes: 1 }))).toEqual([0, 1]);
    expect(offsetsOf(down(batches, { maxBytes: 4 * one.length - 1 }))).toEqual([0, 1, 2]);
  });

  test.each([
    ['zstd', batchOf([1], { compressionType: 'zstd' }), 'unknown-compression'],
    ['corrupt', changed(batchOf([1]), 69, 0), 'corrupt-batch'],
  ])('end before a %s batch, which then fails', (_name, batch, kind) => {
    expect(offsetsOf(down([batchOf([0]), batch, batchOf([2])]))).toEqual([0]);
    expect(() => down([batch])).toThrow(failure(kind));
  });

  test('arrive in parts without a gap if they are large', () => {
    const records = Array(12).fill({ key: null, value: Buffer.alloc(MIB) });
    const batches = [buildBatch({ nowMs: 0, records }), batchOf([12])];
    expect(offsetsOf(down(batches))).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
    expect(offsetsOf(down(batches, { fetchOffset: 8 }))).toEqual([8, 9, 10, 11]);
  });
});

test.each(oldCodecs)('large and small messages survive both conversions in many steps, with %s', (codec) => {
  const sizes = [10, 9 * MIB, 0, 300_000, ...Array(5000).fill(200), 600_000];
  const values = sizes.map((size, index) => Buffer.alloc(size, `${index} `));
  const set = messageSetOf(
    0,
    codec,
    values.map((each) => ({ key: value, value: each })),
  );
  const batch = up(set);
  const options = { ...fetching, magic: 0, maxBytes: 32 * MIB } as const;
  const read = messagesOf(0, down([batch], options).messages);
  expect(read.map((each, index) => each.offset === index && each.value.equals(values[index]))).toEqual(
    sizes.map(() => true),
  );
  expect([...upConvert(set, rules)].length).toBeGreaterThan(40);
  expect([...downConvert(batch, options)].length).toBeGreaterThan(40);
});
