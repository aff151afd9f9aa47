import { expect } from 'vitest';
import type { OptionalPackage } from '../../../../src/base/packages.ts';
import { decompress } from '../../../../src/wire/records/compression.ts';
import type { CompressionType } from '../../../../src/wire/records/record-batch.ts';
import { RecordError } from '../../../../src/wire/records/record-error.ts';

/** Decompresses with and without the library, and returns each result or error kind. */
function outcomes(library: OptionalPackage<unknown>, type: CompressionType, frame: Buffer, maxSize: number) {
  return [true, false].map((isUsed) => {
    expect(library.use(isUsed)).toBe(isUsed);
    try {
      return decompress(type, frame, maxSize).toString('latin1');
    } catch (error) {
      if (error instanceof RecordError) return error.kind;
      throw error;
    }
  });
}

export function agreedOutcome(...args: Parameters<typeof outcomes>) {
  const frame = args[2];
  const before = Buffer.from(frame);
  const [native, portable] = outcomes(...args);
  expect(native === portable, `${native?.slice(0, 20)} | ${portable?.slice(0, 20)}`).toBe(true);
  expect(frame.equals(before)).toBe(true);
  return native;
}
