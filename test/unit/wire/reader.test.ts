import { expect, test } from 'vitest';
import { Reader } from '../../../src/wire/reader.ts';

test('a string does not depend on the similar strings that were read before it', () => {
  const samples = ['', 'a', 'a-1-z', 'a-2-z', 'aéz', 'a\0z', 'x'.repeat(32), 'x'.repeat(33)].map((text) =>
    Buffer.from(text),
  );
  // These bytes are not UTF-8, but they equal the character codes of a string that is.
  samples.push(Buffer.from('aéz', 'latin1'));
  for (let byte = 0; byte < 256; byte++) samples.push(Buffer.from([byte, 0xe9]), Buffer.from([0x61, byte, 0x7a]));
  const sequence = samples.flatMap((bytes) => [bytes, bytes, Buffer.from(bytes.toString('latin1')), bytes]);
  const reader = new Reader(Buffer.concat(sequence.flatMap((bytes) => [Buffer.from([0, bytes.length]), bytes])));
  expect(sequence.map(() => reader.string())).toEqual(sequence.map(String));
});
