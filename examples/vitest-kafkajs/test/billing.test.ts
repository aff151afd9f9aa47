import { kafkaTest } from 'ottla/vitest';
import { expect } from 'vitest';
import { startBilling } from '../src/billing.ts';

// A wait ends as soon as its condition holds, so a long limit costs nothing and suits a busy CI machine.
const timeoutMs = 30_000;

// Before each test, a reset empties the topics and removes the faults. The schemas stay, and so does the application.
const test = kafkaTest({
  topics: [{ name: 'orders', partitions: 3 }, 'invoices', 'orders.dlq'],
  schemaDir: 'src/schemas',
});

test.beforeAll(async ({ sharedKafka }) => {
  const billing = await startBilling(sharedKafka.kafkajsConfig(), sharedKafka.schemaRegistryUrl);
  return () => billing.stop();
});

// Work that is still in progress would otherwise write its output during the next test.
test.afterEach(({ kafka }) => kafka.waitFor({ group: 'billing', lag: 0, timeoutMs }));

test('an order gets an invoice', async ({ kafka }) => {
  // An object is encoded with the topic's schema, and `json()` decodes the invoice.
  await kafka.produce('orders', [{ key: 'order-1', value: { price: 4, quantity: 3 } }]);

  const [invoice] = await kafka.records('invoices', { atLeast: 1, timeoutMs });
  expect(String(invoice.key)).toBe('order-1');
  expect(invoice.json()).toEqual({ total: 12 });
});

test('an unreadable order becomes a dead letter, and does not block the next one', async ({ kafka }) => {
  // Text is written as it is, so this record is not Avro.
  await kafka.produce('orders', [
    { key: 'order-2', value: 'not Avro' },
    { key: 'order-2', value: { price: 7 } },
  ]);

  // With a lag of 0, the application has handled every order. That is how to test that something does not happen.
  await kafka.waitFor({ group: 'billing', lag: 0, timeoutMs });
  expect((await kafka.records('invoices')).map((invoice) => invoice.json())).toEqual([{ total: 7 }]);
  const [letter] = await kafka.records('orders.dlq');
  expect(letter.text()).toBe('not Avro');
  expect(letter.headers).toEqual({ error: expect.stringContaining('magic byte') });
});

test('an invoice that the broker refuses at first is written once, and is no dead letter', async ({ kafka }) => {
  await kafka.fault({ api: 'Produce', topic: 'invoices', error: 'NOT_ENOUGH_REPLICAS' });
  await kafka.produce('orders', [{ key: 'order-3', value: { price: 5 } }]);

  await kafka.waitFor({ group: 'billing', lag: 0, timeoutMs });
  await kafka.verifyFaults();
  expect((await kafka.records('invoices')).map((invoice) => invoice.json())).toEqual([{ total: 5 }]);
  expect(await kafka.records('orders.dlq')).toEqual([]);
});
