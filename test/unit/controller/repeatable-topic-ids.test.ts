import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { randomUuid } from '../../../src/base/uuid.ts';
import { RepeatableTopicIds } from '../../../src/controller/repeatable-topic-ids.ts';

test("a topic's id depends only on its name", () => {
  const bytes = (count) => createHash('sha256').update('0 orders').digest().subarray(0, count);
  expect(new RepeatableTopicIds().of('orders')).toBe(randomUuid({ bytes }));
});
