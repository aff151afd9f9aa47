import { expect, it } from 'vitest';
import { murmur2, partitionOf } from '../../../../src/toolkit/client/records/partitioner.ts';

// The Java client's Utils.murmur2 and BuiltInPartitioner.partitionForKey returned these values.
it.each([
  ['', 275646681, 9],
  ['a', -1563381124, 4],
  ['ab', 316155434, 2],
  ['abc', 479470107, 3],
  ['abcd', -1323649548, 8],
  ['order-12345', -1747359319, 1],
  ['grüße €', -965398446, 2],
  ['ÿÿÿ', -1764751655, 9],
])('the key %j has the same hash and partition as in the Java client', (key, hash, partitionOfTwelve) => {
  expect(murmur2(Buffer.from(key))).toBe(hash);
  expect(partitionOf(Buffer.from(key), 12)).toBe(partitionOfTwelve);
});
