import { expect, jest, test } from '@jest/globals';
import { useKafka } from 'ottla/jest';

const kafka = useKafka();
jest.retryTimes(1);

let attempts = 0;
test('a retry is reset', async () => {
  await kafka.createTopic('once');
  expect(++attempts).toBe(2);
});
