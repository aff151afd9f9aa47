// A batch must get the same verdict on every platform, so the libraries and the JavaScript code must agree.
import { createHash } from 'node:crypto';
import { compressSync } from 'lz4-napi';
import { afterAll, expect, test } from 'vitest';
import { compress, decompress } from '../../../../src/wire/records/compression.ts';
import { nativeLz4 } from '../../../../src/wire/records/lz4-native.ts';
import { decompressBlockInWasm, wasmLz4 } from '../../../../src/wire/records/lz4-wasm.ts';
import { xxHash32 } from '../../../../src/wire/records/xx-hash32.ts';
import { fc } from '../../../support/seeded-check.ts';
import { agreedOutcome } from './both-decoders.ts';

const MAX = 10_000_000;
const json = Buffer.from(Array.from({ length: 12_000 }, (_, i) => `{"id":${(i * 7919) % 100_003},"ok":true}`).join());
const blockOf = (bytes: Buffer) => compressSync(bytes).subarray(4);

afterAll(() => {
  nativeLz4.use(true);
  wasmLz4.use(true);
});

/** Id 4 declares blocks of up to 64 KiB, and id 7 of up to 4 MiB, as Go clients do. */
function frameOf(blockSizeId: number, ...blocks: Buffer[]): Buffer {
  const head = Buffer.from([0x04, 0x22, 0x4d, 0x18, 0x60, blockSizeId << 4, 0]);
  head[6] = xxHash32(head, 4, 6) >>> 8;
  const sizeOf = ({ length }: Buffer) => Buffer.from([length, length >> 8, length >> 16, 0]);
  return Buffer.concat([head, ...blocks.flatMap((block) => [sizeOf(block), block]), Buffer.alloc(4)]);
}

const outcome = (frame: Buffer, maxSize = MAX) => agreedOutcome(wasmLz4, 'lz4', frame, maxSize);

test.each([true, false])('both decoders read what the encoder writes (native encoder: %s)', (use) => {
  nativeLz4.use(use);
  const frame = compress('lz4', null, json);
  expect(frame.length).toBeLessThan(json.length / 2);
  expect(outcome(frame)).toBe(json.toString('latin1'));
});

test('the library decompresses the largest block, whether its ratio is high or low', () => {
  const size = 4 * 1024 * 1024;
  const incompressible = createHash('shake128', { outputLength: size - 50_000 }).digest();
  for (const input of [Buffer.alloc(size), Buffer.concat([incompressible], size)]) {
    const block = blockOf(input);
    wasmLz4.use(true);
    expect(decompressBlockInWasm(block, 0, block.length, MAX)?.equals(input)).toBe(true);
    expect(outcome(frameOf(7, block))).toHaveLength(size);
  }
  expect(outcome(frameOf(7, blockOf(Buffer.alloc(size + 1))))).toBe('broken-compression');
});

test('the library still works after it has rejected blocks', () => {
  wasmLz4.use(true);
  const block = blockOf(json);
  for (let cut = 1; cut <= 5; cut++) {
    expect(decompressBlockInWasm(block, 0, block.length - cut, MAX)).toBeNull();
    expect(decompressBlockInWasm(block, 0, block.length, MAX)?.equals(json)).toBe(true);
  }
});

test('a result is not overwritten by the next decompression', () => {
  wasmLz4.use(true);
  const first = decompress('lz4', frameOf(7, blockOf(json)), MAX);
  decompress('lz4', frameOf(7, blockOf(json.subarray(1))), MAX);
  expect(first.equals(json)).toBe(true);
});

test('a block is limited by the frame’s block size and by the output limit', () => {
  const block = blockOf(json);
  expect(outcome(frameOf(7, block, block), 2 * json.length)).toHaveLength(2 * json.length);
  expect(outcome(frameOf(7, block, block), 2 * json.length - 1)).toBe('too-large');
  expect(outcome(frameOf(4, blockOf(json.subarray(0, 65_536))))).toHaveLength(65_536);
  expect(outcome(frameOf(4, blockOf(json.subarray(0, 65_537))))).toBe('broken-compression');
});

test.each([
  ['a match in the previous block', [0x59, 0x02, 0x50, 1, 2, 3, 4, 5]],
  ['a match at its end', [1, 0]],
  ['a truncated distance', [1]],
])('a block with %s is corrupt', (_, rest) => {
  // The token and the length bytes declare 600 literals.
  const block = Buffer.concat([Buffer.from([0xf0, 255, 255, 75]), json.subarray(0, 600), Buffer.from(rest)]);
  expect(outcome(frameOf(4, blockOf(json.subarray(0, 5000)), block))).toBe('broken-compression');
});

test.each([4, 7, 8, 17, 18, 19, 100, 273])(
  'as in Kafka, a match of %i bytes at distance 0 is a run of zeros',
  (length) => {
    const literals = json.subarray(0, 600);
    const start = Buffer.from([0xf0 | Math.min(15, length - 4), 255, 255, 75]);
    const match = Buffer.from(length < 19 ? [0, 0] : [0, 0, length - 19]);
    const block = Buffer.concat([start, literals, match, Buffer.from('\x50final')]);
    const expected = `${literals}${'\0'.repeat(length)}final`;
    // The output of an earlier block must not show through.
    wasmLz4.use(true);
    decompress('lz4', frameOf(7, blockOf(json)), MAX);
    expect(decompressBlockInWasm(block, 0, block.length, MAX)?.toString()).toBe(expected);
    expect(outcome(frameOf(4, block))).toBe(expected);
  },
);

// The verdicts are those of lz4-java 1.11.2 with a buffer of 64 KiB, as Apache Kafka 4.4.0 uses it.
test.each([
  { literals: 5, lastLiterals: 1, isFull: false, isAccepted: false },
  { literals: 5, lastLiterals: 4, isFull: false, isAccepted: false },
  { literals: 5, lastLiterals: 5, isFull: false, isAccepted: true },
  { literals: 12, lastLiterals: 4, isFull: false, isAccepted: true },
  { literals: 12, lastLiterals: 4, isFull: true, isAccepted: false },
  { literals: 5, lastLiterals: 5, isFull: true, isAccepted: false },
  { literals: 5, lastLiterals: 8, isFull: true, isAccepted: true },
])('the end of a produced block is checked as in Kafka: %j', ({ literals, lastLiterals, isFull, isAccepted }) => {
  const more = (length: number) =>
    length < 15 ? [] : [...Array(Math.floor((length - 15) / 255)).fill(255), (length - 15) % 255];
  const sequence = (count: number, match: number) => [
    (Math.min(count, 15) << 4) | Math.min(match - 4, 15),
    ...more(count),
    ...json.subarray(0, count),
    ...[1, 0, ...more(match - 4)],
  ];
  const size = isFull ? 65_536 : 1000;
  const start = sequence(600, size - 600 - literals - 4 - lastLiterals);
  const frame = frameOf(
    4,
    Buffer.from([...start, ...sequence(literals, 4), lastLiterals << 4, ...json.subarray(0, lastLiterals)]),
  );
  expect(outcome(frame)).toHaveLength(size);
  for (const isUsed of [true, false]) {
    wasmLz4.use(isUsed);
    const produce = () => decompress('lz4', frame, MAX, { isStrict: true });
    if (isAccepted) expect(produce()).toHaveLength(size);
    else expect(produce).toThrow('Corrupt lz4 data');
  }
});

test('damaged blocks get the same verdict from both decoders', async () => {
  const block = blockOf(json.subarray(0, 4000));
  const verdicts = new Set<boolean>();
  const changes = fc.array(fc.tuple(fc.nat(block.length - 1), fc.nat(255)), { maxLength: 3 });
  await fc.assert(
    fc.property(changes, fc.oneof(fc.constant(0), fc.nat(40)), (bytes, cut) => {
      const damaged = Buffer.from(block.subarray(0, block.length - cut));
      for (const [position, byte] of bytes) damaged[position] = byte;
      verdicts.add(outcome(frameOf(4, damaged)) === 'broken-compression');
    }),
    { numRuns: 3000, seed: 1 },
  );
  expect(verdicts.size).toBe(2);
});
