import { kafkaTest } from 'ottla/vitest';
import { expect } from 'vitest';

const test = kafkaTest({ topics: ['orders'] });

test('sharedKafka has the options of its own kafkaTest', async ({ sharedKafka, kafka }) => {
  expect((await sharedKafka.topics()).map(({ name }) => name)).toEqual(['orders']);
  expect(kafka).toBe(sharedKafka);
});
