import { expect, test } from 'vitest';
import { duration } from '../../../../src/toolkit/control-api/explain/wording.ts';

test('a long age is given in minutes or hours', () => {
  expect([119, 120, 852, 7199].map((seconds) => duration(seconds * 1000))).toEqual(['119 s', '2 min', '14 min', '2 h']);
});
