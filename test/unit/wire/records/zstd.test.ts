// The native zstd decoder, and its agreement with the portable one.

import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { compress, decompress } from '../../../../src/wire/records/compression.ts';
import { withSmallWindow } from '../../../../src/wire/records/zstd.ts';
import { nativeZstd } from '../../../../src/wire/records/zstd-native.ts';
import { fc } from '../../../support/seeded-check.ts';
import { agreedOutcome } from './both-decoders.ts';

const MAX = 10_000_000;
const json = Buffer.from(Array.from({ length: 12_000 }, (_, i) => `{"id":${(i * 7919) % 100_003},"ok":true}`).join());
const outcome = (frame: Buffer, maxSize = MAX) => agreedOutcome(nativeZstd, 'zstd', frame, maxSize);

afterEach(() => void nativeZstd.use(true));

function nativeCalls(work: () => void): number {
  expect(nativeZstd.use(true)).toBe(true);
  const spy = vi.spyOn(nativeZstd.get()!, 'decodeSync').mockClear();
  work();
  return spy.mock.calls.length;
}

test('an ordinary frame is decompressed natively', () => {
  const frame = compress('zstd', null, json);
  expect(nativeCalls(() => decompress('zstd', frame, MAX))).toBe(1);
  expect(outcome(frame)).toBe(json.toString('latin1'));
  expect(outcome(frame, json.length - 1)).toBe('too-large');
});

test('a frame that can decompress to far more than its size does not reach the decoder without a limit', () => {
  const frame = compress('zstd', null, Buffer.alloc(4_000_000));
  expect(nativeCalls(() => decompress('zstd', frame, MAX))).toBe(0);
  // The declared content size is no proof: this frame claims 1,000 bytes.
  const at = frame.indexOf(Buffer.from([0x00, 0x09, 0x3d, 0x00]));
  frame.writeUInt32LE(1000, at);
  expect(nativeCalls(() => expect(() => decompress('zstd', frame, MAX)).toThrow('Corrupt zstd data'))).toBe(0);
});

// The literals in the first half are left intact. The 64-bit libzstd, which Apache Kafka also uses, checks their Huffman streams
// less strictly than the 32-bit WebAssembly build.
test('frames with damaged headers or sequences get the same verdict from both decoders', async () => {
  const frame = compress('zstd', null, json.subarray(0, 40_000));
  expect(nativeCalls(() => decompress('zstd', frame, MAX))).toBe(1);
  const verdicts = new Set<boolean>();
  const position = fc.oneof(fc.nat(9), fc.integer({ min: Math.ceil(frame.length * 0.7), max: frame.length - 1 }));
  await fc.assert(
    fc.property(fc.array(fc.tuple(position, fc.nat(255)), { maxLength: 2 }), (changes) => {
      const damaged = Buffer.from(frame);
      for (const [at, byte] of changes) damaged[at] = byte;
      verdicts.add(outcome(damaged) === 'broken-compression');
    }),
    { numRuns: 2000, seed: 1 },
  );
  expect(verdicts.size).toBe(2);
});

const MAGIC = [0x28, 0xb5, 0x2f, 0xfd];
const EMPTY_LAST_BLOCK = [1, 0, 0];

// libzstd's streaming decoder skips its check of the content size if the last block is empty.
test('a frame that is shorter than it declares is corrupt, even if its last block is empty', () => {
  for (const content of [json.subarray(0, 40_000), Buffer.alloc(40_000)]) {
    const frame = Buffer.concat([compress('zstd', null, content), Buffer.from(EMPTY_LAST_BLOCK)]);
    // The first block header follows a content size of two bytes. Its lowest bit marks the last block.
    frame[7]! &= ~1;
    expect(outcome(frame)).toBe(content.toString('latin1'));
    frame.writeUInt16LE(frame.readUInt16LE(5) + 100, 5);
    expect(outcome(frame)).toBe('broken-compression');
  }
});

test('tiny frames do not reach the native decoder, which allocates the declared window for each', () => {
  const windowOf128MiB = 17 << 3;
  const frame = Buffer.from([...MAGIC, 0, windowOf128MiB, (1 << 3) | 1, 0, 0, 0x41]);
  const frames = Buffer.concat([frame, frame, frame]);
  expect(nativeCalls(() => expect(decompress('zstd', frames, MAX).toString()).toBe('AAA'))).toBe(0);
});

test('a small frame with many blocks does not get an output buffer for its upper bound', () => {
  // A small result would otherwise be a slice of Node's shared pool, which exceeds 64 KiB.
  const { poolSize } = Buffer;
  Buffer.poolSize = 0;
  onTestFinished(() => {
    Buffer.poolSize = poolSize;
  });
  const blockOfOneLiteral = [(3 << 3) | (2 << 1), 0, 0, 1 << 3, 0x41, 0];
  const blocks = Array.from({ length: 63 }, () => blockOfOneLiteral).flat();
  const result = decompress('zstd', Buffer.from([...MAGIC, 0, 0x38, ...blocks, ...EMPTY_LAST_BLOCK]), MAX);
  expect(result.toString()).toBe('A'.repeat(63));
  expect(result.buffer.byteLength).toBeLessThanOrEqual(64 * 1024);
});

test('a window is reduced to what the blocks can fill, unless it is too large to be valid', () => {
  const windowOf = (log: number, blocksSizeMax: number, descriptor = 0) => {
    const frame = Buffer.from([...MAGIC, descriptor, (log - 10) << 3, ...EMPTY_LAST_BLOCK]);
    const reduced = withSmallWindow(frame, blocksSizeMax);
    expect(frame[5]).toBe((log - 10) << 3);
    return (reduced[5]! >>> 3) + 10;
  };
  expect([windowOf(27, 0), windowOf(27, 2 ** 20), windowOf(27, 2 ** 20 + 1)]).toEqual([17, 20, 21]);
  expect([windowOf(10, 0), windowOf(20, 2 ** 30), windowOf(28, 0), windowOf(27, 0, 0x20)]).toEqual([10, 20, 28, 27]);
});

test('a frame with a huge window and distant matches is decompressed correctly', () => {
  const content = Buffer.concat([json, json, json]);
  // The frame's descriptor and four-byte content size are replaced with a descriptor and a window of 128 MiB.
  const frame = Buffer.concat([Buffer.from([...MAGIC, 0, 17 << 3]), compress('zstd', null, content).subarray(9)]);
  expect(outcome(frame)).toBe(content.toString('latin1'));
  expect(outcome(frame, content.length - 1)).toBe('too-large');
});
