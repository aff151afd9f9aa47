// A batch must get the same verdict on every platform, so the native library and the JavaScript code must agree.
import fc from 'fast-check';
import { compressSync } from 'lz4-napi';
import { afterAll, expect, test } from 'vitest';
import { compress } from '../../../../src/wire/records/compression.ts';
import { decompressBlockNatively, nativeLz4 } from '../../../../src/wire/records/lz4-native.ts';
import { xxHash32 } from '../../../../src/wire/records/xx-hash32.ts';
import { agreedOutcome } from './both-decoders.ts';

const MAX = 10_000_000;
const json = Buffer.from(Array.from({ length: 12_000 }, (_, i) => `{"id":${(i * 7919) % 100_003},"ok":true}`).join());
const blockOf = (bytes: Buffer) => compressSync(bytes).subarray(4);

afterAll(() => void nativeLz4.use(true));

/** Id 4 declares blocks of up to 64 KiB, and id 7 of up to 4 MiB, as Go clients do. */
function frameOf(blockSizeId: number, ...blocks: Buffer[]): Buffer {
  const head = Buffer.from([0x04, 0x22, 0x4d, 0x18, 0x60, blockSizeId << 4, 0]);
  head[6] = xxHash32(head, 4, 6) >>> 8;
  const sizeOf = ({ length }: Buffer) => Buffer.from([length, length >> 8, length >> 16, 0]);
  return Buffer.concat([head, ...blocks.flatMap((block) => [sizeOf(block), block]), Buffer.alloc(4)]);
}

const outcome = (frame: Buffer, maxSize = MAX) => agreedOutcome(nativeLz4, 'lz4', frame, maxSize);

test.each([true, false])('both decoders read what the encoder writes (native encoder: %s)', (use) => {
  nativeLz4.use(use);
  const frame = compress('lz4', null, json);
  expect(frame.length).toBeLessThan(json.length / 2);
  expect(outcome(frame)).toBe(json.toString('latin1'));
});

test('the library decompresses blocks whose ratio is much higher than that of the previous blocks', () => {
  nativeLz4.use(true);
  const repetitive = Buffer.alloc(60_000, json.subarray(0, 10_000));
  for (const input of [...Array.from({ length: 30 }, () => json), repetitive, json]) {
    const block = blockOf(input);
    expect(decompressBlockNatively(block, 0, block.length, MAX)?.equals(input)).toBe(true);
  }
});

test('a block with a ratio beyond the library’s limit is decompressed in JavaScript', () => {
  const input = Buffer.alloc(3_000_000, json.subarray(0, 5000));
  const block = blockOf(input);
  nativeLz4.use(true);
  expect(decompressBlockNatively(block, 0, block.length, MAX)).toBeNull();
  expect(outcome(frameOf(7, block))).toBe(input.toString('latin1'));
});

test('a block is limited by the frame’s block size and by the output limit', () => {
  const block = blockOf(json);
  expect(outcome(frameOf(7, block, block), 2 * json.length)).toHaveLength(2 * json.length);
  expect(outcome(frameOf(7, block, block), 2 * json.length - 1)).toBe('too-large');
  expect(outcome(frameOf(4, blockOf(json.subarray(0, 65_536))))).toHaveLength(65_536);
  expect(outcome(frameOf(4, blockOf(json.subarray(0, 65_537))))).toBe('broken-compression');
});

test.each([
  ['a distance of 0', [0, 0, 0x50, 1, 2, 3, 4, 5]],
  ['a match in the previous block', [0x59, 0x02, 0x50, 1, 2, 3, 4, 5]],
  ['a match at its end', [1, 0]],
  ['a truncated distance', [1]],
])('a block with %s is corrupt', (_, rest) => {
  // The token and the length bytes declare 600 literals.
  const block = Buffer.concat([Buffer.from([0xf0, 255, 255, 75]), json.subarray(0, 600), Buffer.from(rest)]);
  expect(outcome(frameOf(4, blockOf(json.subarray(0, 5000)), block))).toBe('broken-compression');
});

test('damaged blocks get the same verdict from both decoders', () => {
  const block = blockOf(json.subarray(0, 4000));
  const verdicts = new Set<boolean>();
  const changes = fc.array(fc.tuple(fc.nat(block.length - 1), fc.nat(255)), { maxLength: 3 });
  fc.assert(
    fc.property(changes, fc.oneof(fc.constant(0), fc.nat(40)), (bytes, cut) => {
      const damaged = Buffer.from(block.subarray(0, block.length - cut));
      for (const [position, byte] of bytes) damaged[position] = byte;
      verdicts.add(outcome(frameOf(4, damaged)) === 'broken-compression');
    }),
    { numRuns: 3000, seed: 1 },
  );
  expect(verdicts.size).toBe(2);
});
