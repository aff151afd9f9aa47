import { kafkaTest, test } from 'ottla/vitest';
import { describe, expect, vi } from 'vitest';
import scenarios from './scenarios.cjs';

function withKafka(options) {
  const own = kafkaTest(options);
  return (name, body) => own(name, ({ kafka }) => body(kafka));
}
scenarios({ describe, expect, timers: vi, withKafka });

const running = new Set();
test.concurrent.for([1, 2, 3])('concurrent test %i has its own broker', async (_, { kafka }) => {
  await kafka.createTopic('own');
  running.add(kafka.bootstrapServers);
  await vi.waitUntil(() => running.size === 3, 30_000);
  await kafka.topic('own');
});

test('a test stops its broker', ({ kafka }) => kafka.stop());

let attempts = 0;
test('a retry is reset', { retry: 1 }, async ({ kafka }) => {
  await kafka.createTopic('once');
  expect(++attempts).toBe(2);
});

test('sharedKafka is the same broker', ({ sharedKafka, kafka }) => expect(kafka).toBe(sharedKafka));
test.concurrent('is refused', ({ kafka }) => kafka.topics());
