import { describe, expect, test } from 'vitest';
import { compress, decompress } from '../../../../src/wire/records/compression.ts';
import { compressionTypes } from '../../../../src/wire/records/record-batch.ts';
import { RecordError } from '../../../../src/wire/records/record-error.ts';
import { REUSED_SIZE } from '../../../../src/wire/records/reused-memory.ts';
import { xxHash32 } from '../../../../src/wire/records/xx-hash32.ts';
import { fc } from '../../../support/seeded-check.ts';

const text = Buffer.from(Array.from({ length: 30_000 }, (_, i) => `line ${i % 97} of ${i >> 5}`).join('\n'));
const noise = Buffer.alloc(200_000);
for (let i = 0, x = 1; i < noise.length; i++) {
  x = (Math.imul(x, 1_103_515_245) + 12_345) | 0;
  noise[i] = x >>> 16;
}
const MAX = 10_000_000;

describe('codecs', () => {
  for (const type of compressionTypes) {
    test(`${type} round-trips sample inputs`, () => {
      for (const input of [
        Buffer.from('x'),
        text,
        noise,
        Buffer.alloc(300_000),
        text.subarray(0, 65_536),
        noise.subarray(0, 65_537),
      ]) {
        expect(decompress(type, compress(type, null, input), MAX).equals(input)).toBe(true);
      }
    });

    test(`${type} round-trips arbitrary bytes`, async () => {
      await fc.assert(
        fc.property(fc.uint8Array({ minLength: 1, maxLength: 3000, max: 4 }), (bytes) => {
          const input = Buffer.from(bytes);
          expect(decompress(type, compress(type, null, input), MAX).equals(input)).toBe(true);
        }),
        { numRuns: 300 },
      );
    });

    if (type === 'none') continue;
    test(`${type} shrinks text`, () => {
      expect(compress(type, null, text).length).toBeLessThan(text.length / 2);
    });

    test(`${type} returns results that later calls do not overwrite`, () => {
      const packed = compress(type, null, text);
      const first = decompress(type, packed, MAX);
      decompress(type, compress(type, null, noise), MAX);
      expect(first.equals(text)).toBe(true);
      expect(decompress(type, packed, MAX).equals(text)).toBe(true);
    });

    test(`${type} decompresses output that is larger than the reused buffer`, () => {
      const large = Buffer.alloc(REUSED_SIZE + 70_000, text);
      expect(decompress(type, compress(type, null, large), large.length).equals(large)).toBe(true);
      expect(decompress(type, compress(type, null, text), MAX).equals(text)).toBe(true);
    });

    test(`${type} decompresses up to the limit, but not beyond it`, () => {
      const bomb = compress(type, null, Buffer.alloc(4_000_000));
      expect(decompress(type, bomb, 4_000_000).length).toBe(4_000_000);
      for (const limit of [3_999_999, 65_536, 100]) {
        expect(() => decompress(type, bomb, limit)).toThrow(
          expect.objectContaining({ name: 'RecordError', kind: 'too-large' }),
        );
      }
    });
  }

  test('an empty snappy-java stream decompresses to nothing', () => {
    expect(decompress('snappy', compress('snappy', null, Buffer.alloc(0)), MAX).length).toBe(0);
  });

  test('concatenated snappy-java streams are decompressed', () => {
    const both = Buffer.concat([compress('snappy', null, text), compress('snappy', null, noise)]);
    expect(decompress('snappy', both, MAX).equals(Buffer.concat([text, noise]))).toBe(true);
  });

  test('a snappy block that declares more than it can hold is rejected before anything is allocated', () => {
    expect(() => decompress('snappy', Buffer.from([0xff, 0xff, 0xff, 0xff, 0x0f, 0, 0]), 2 ** 40)).toThrow(RecordError);
  });

  test('concatenated zstd frames, including skippable ones, and concatenated gzip members are decompressed', () => {
    const skippable = Buffer.from([0x53, 0x2a, 0x4d, 0x18, 2, 0, 0, 0, 9, 9]);
    const frames = Buffer.concat([compress('zstd', 1, text), skippable, compress('zstd', 9, noise)]);
    expect(decompress('zstd', frames, MAX).equals(Buffer.concat([text, noise]))).toBe(true);
    const members = Buffer.concat([compress('gzip', 1, text), compress('gzip', 9, noise)]);
    expect(decompress('gzip', members, MAX).equals(Buffer.concat([text, noise]))).toBe(true);
  });

  test.each([0, 1, 0xffff_ffff])('gzip data that declares %i bytes is corrupt', (declared) => {
    const packed = compress('gzip', null, text);
    packed.writeUInt32LE(declared, packed.length - 4);
    expect(() => decompress('gzip', packed, MAX)).toThrow(expect.objectContaining({ kind: 'broken-compression' }));
  });

  test('a zstd frame that declares more than its blocks hold is rejected', () => {
    const frame = Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0xe0, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f, 1, 0, 0]);
    expect(() => decompress('zstd', frame, MAX)).toThrow(RecordError);
  });

  test('lz4 ignores data after the first frame, as Kafka does', () => {
    const frame = compress('lz4', null, text);
    expect(decompress('lz4', Buffer.concat([frame, Buffer.from('more')]), MAX).equals(text)).toBe(true);
  });
});

test('xxHash32 matches known test vectors', () => {
  expect(xxHash32(Buffer.alloc(0), 0, 0)).toBe(0x02cc5d05);
  expect(xxHash32(Buffer.from('abc'), 0, 3)).toBe(0x32d153ff);
  const long = Buffer.from('Nobody inspects the spammish repetition');
  expect(xxHash32(long, 0, long.length)).toBe(0xe2293b2f);
});
