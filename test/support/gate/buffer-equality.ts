// A setup file: `toEqual` and its relatives compare two Buffers natively. By default they recurse into every byte.
import { expect } from 'vitest';

const isAdded = Symbol.for('ottla.bufferEquality');

// A worker that runs several test files runs this file before each of them.
if (!(isAdded in globalThis)) {
  Object.defineProperty(globalThis, isAdded, { value: true });
  expect.addEqualityTesters([(a, b) => (Buffer.isBuffer(a) && Buffer.isBuffer(b) ? a.equals(b) : undefined)]);
}
