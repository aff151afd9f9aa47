const { afterAll, describe, expect, jest: runner, test } = require('@jest/globals');
const { useKafka } = require('ottla/jest');
const scenarios = require('./scenarios.cjs');

function withKafka(options) {
  const kafka = useKafka(options);
  return (name, body) => test(name, async () => void (await body(kafka)));
}
scenarios({ describe, expect, timers: runner, withKafka });

describe('hooks', () => {
  const kafka = useKafka();
  expect(() => kafka.bootstrapServers).toThrow('has not started');
  afterAll(() => kafka.createTopic('still-running'));
  test('a later afterAll has the broker', () => kafka.topics());
});

describe('a concurrent test', () => {
  useKafka();
  test.concurrent('is refused', async () => {});
});
