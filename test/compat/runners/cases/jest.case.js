const { afterAll, beforeEach, describe, expect, jest: runner, test } = require('@jest/globals');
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

describe('an enclosing hook', () => {
  let kafka;
  beforeEach(() => kafka.produce('orders', [{ value: 'arranged' }]));
  describe('and an inner fixture', () => {
    kafka = useKafka({ topics: ['orders'] });
    test('the reset comes first', async () => expect(await kafka.records('orders')).toHaveLength(1));
  });
});

describe('a concurrent test', () => {
  useKafka();
  test.concurrent('is refused', async () => {});
});
