// The native zstd decoder, and its agreement with the portable one.
import fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { compress, decompress } from '../../../../src/wire/records/compression.ts';
import { nativeZstd } from '../../../../src/wire/records/zstd-native.ts';
import { agreedOutcome } from './both-decoders.ts';

const MAX = 10_000_000;
const json = Buffer.from(Array.from({ length: 12_000 }, (_, i) => `{"id":${(i * 7919) % 100_003},"ok":true}`).join());
const outcome = (frame: Buffer, maxSize = MAX) => agreedOutcome(nativeZstd, 'zstd', frame, maxSize);

afterEach(() => void nativeZstd.use(true));

function nativeCalls(work: () => void): number {
  expect(nativeZstd.use(true)).toBe(true);
  const spy = vi.spyOn(nativeZstd.get()!, 'decodeSync');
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
test('frames with damaged headers or sequences get the same verdict from both decoders', () => {
  const frame = compress('zstd', null, json.subarray(0, 40_000));
  expect(nativeCalls(() => decompress('zstd', frame, MAX))).toBe(1);
  const verdicts = new Set<boolean>();
  const position = fc.oneof(fc.nat(9), fc.integer({ min: Math.ceil(frame.length * 0.7), max: frame.length - 1 }));
  fc.assert(
    fc.property(fc.array(fc.tuple(position, fc.nat(255)), { maxLength: 2 }), (changes) => {
      const damaged = Buffer.from(frame);
      for (const [at, byte] of changes) damaged[at] = byte;
      verdicts.add(outcome(damaged) === 'broken-compression');
    }),
    { numRuns: 2000, seed: 1 },
  );
  expect(verdicts.size).toBe(2);
});
