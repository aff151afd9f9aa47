import { expect, test } from 'vitest';
import { groupMetadataHash } from '../../../../src/coordinator/group/modern/metadata-hash.ts';
import { xxh3 } from '../../../../src/coordinator/group/modern/xxh3.ts';
import { imageOf } from './consumer-group-fixture.ts';

test('the hash of a group is the one that Apache Kafka 4.3.1 stored', () => {
  const image = imageOf({ name: 'segments', topicId: 'OHTiFoX5S-Wrqe5E-tMbVg', partitionCount: 2 });
  expect(groupMetadataHash(['segments', 'missing'], image)).toBe(4867598821147444268n);
});

test('two topics are hashed in the order of their names', () => {
  const image = imageOf(
    { name: 'codec-none', topicId: 'KCr-Tq-pSDeiAlpDBYHmQw', partitionCount: 2 },
    { name: 'codec-gzip', topicId: 'sIxiCmWPSWCZUpwbx8d0jg', partitionCount: 2 },
  );
  expect(groupMetadataHash(['codec-none', 'codec-gzip'], image)).toBe(8218305727125837247n);
});

test('the hash is 0 if there are no topics', () => {
  expect(groupMetadataHash([], imageOf())).toBe(0);
});

test('XXH3 of empty input is the published value', () => {
  expect(xxh3(Buffer.alloc(0))).toBe(BigInt.asIntN(64, 0x2d06800538d394c2n));
});

// The expected values come from hash4j, the library that Apache Kafka uses. Each range of lengths has its own algorithm.
test.each([
  [0, 3244421341483603138n],
  [3, 4220845925148102843n],
  [8, 6661810886802254788n],
  [16, 6365366148718706068n],
  [17, -4585305426674624306n],
  [64, -8634965352430037279n],
  [65, -4597767244634605016n],
  [97, -5475827101496197206n],
  [128, -1206499567921566397n],
  [129, -4613695335673765059n],
  [240, -4980374677954545181n],
  [241, 2346435474965860673n],
  [599, -8226578570106665380n],
])('XXH3 of %i bytes', (length, expected) => {
  expect(xxh3(Buffer.from(Array.from({ length }, (_, index) => index * 37 + 200)))).toBe(expected);
});
