import { kafkaTest } from 'ottla/vitest';
import { expect } from 'vitest';
import { startBilling } from '../src/billing.js';

// A wait ends as soon as its condition holds, so a long limit costs nothing and suits a busy CI machine.
const timeoutMs = 30_000;
const order = (key, price, quantity = 1) => ({ key, value: { items: [{ price, quantity }] } });

// Before each test, a reset empties the topics and removes the faults. The application stays connected.
const test = kafkaTest({ topics: [{ name: 'orders', partitions: 3 }, 'invoices', 'rejected-orders'] });

test.beforeAll(async ({ sharedKafka }) => {
  const billing = await startBilling(sharedKafka.kafkajsConfig());
  return () => billing.stop();
});

// Work that is still in progress would otherwise write its output during the next test.
test.afterEach(({ kafka }) => kafka.waitFor({ group: 'billing', lag: 0, timeoutMs }));

test('an order gets an invoice', async ({ kafka }) => {
  await kafka.produce('orders', [order('order-1', 4, 3)]);

  const [invoice] = await kafka.records('invoices', { atLeast: 1, timeoutMs });
  expect(String(invoice.key)).toBe('order-1');
  expect(invoice.json()).toEqual({ total: 12 });
});

test('an unreadable order is rejected and gets no invoice', async ({ kafka }) => {
  await kafka.produce('orders', [{ key: 'order-2', value: 'not JSON' }]);

  // With a lag of 0, the application has handled every order. That is how to test that something does not happen.
  await kafka.waitFor({ group: 'billing', lag: 0, timeoutMs });
  expect(await kafka.records('invoices')).toEqual([]);
  const [rejected] = await kafka.records('rejected-orders');
  expect(rejected.text()).toBe('not JSON');
  expect(rejected.headers).toEqual({ error: 'SyntaxError' });
});

test('an invoice is written once although the broker refuses it at first', async ({ kafka }) => {
  const fault = await kafka.fault({ api: 'Produce', topic: 'invoices', error: 'NOT_ENOUGH_REPLICAS' });
  await kafka.produce('orders', [order('order-3', 5)]);

  await kafka.waitFor({ group: 'billing', lag: 0, timeoutMs });
  expect(await fault.hits()).toBe(1);
  expect((await kafka.records('invoices')).map((invoice) => invoice.json())).toEqual([{ total: 5 }]);
});
