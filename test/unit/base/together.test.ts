import { expect, test } from 'vitest';
import { together } from '../../../src/base/together.ts';

test('actions run in order in one callback, and those that they add run in the next', () => {
  const callbacks: (() => void)[] = [];
  const done: string[] = [];
  const schedule = together((callback) => callbacks.push(callback));
  schedule(() => {
    done.push('a');
    schedule(() => done.push('c'));
  });
  schedule(() => done.push('b'));
  expect(callbacks).toHaveLength(1);
  callbacks.shift()!();
  expect(done).toEqual(['a', 'b']);
  callbacks.shift()!();
  expect(done).toEqual(['a', 'b', 'c']);
  expect(callbacks).toEqual([]);
});
