// The Vitest fixture resets the broker before a test's first hook, and only for the tests that use it.

import type { Broker } from 'ottla';
import { kafkaTest } from 'ottla/vitest';
import { afterEach, beforeEach, describe, expect } from 'vitest';

const test = kafkaTest({ topics: ['orders'] });
let application: Broker;

const orders = async (): Promise<unknown[]> => (await application.records('orders')).map((order) => order.text());

test.beforeAll(({ sharedKafka }) => {
  application = sharedKafka;
});
beforeEach(() => application.produce('orders', [{ value: 'arranged' }]));

test('a test keeps what its hook arranged', async ({ kafka }) => {
  expect([kafka, await orders()]).toEqual([application, ['arranged']]);
});

test('a test that uses only sharedKafka gets no reset', async ({ sharedKafka: kafka }) => {
  expect(await kafka.records('orders')).toHaveLength(2);
});

test.skipIf(false).runIf(true).for([1, 2])('case %i keeps it too', async (_, { kafka: _kafka }) => {
  expect(await orders()).toEqual(['arranged']);
});

let attempts = 0;
test('each attempt is reset first', { retry: 1 }, async ({ kafka: _kafka }) => {
  expect([await orders(), ++attempts]).toEqual([['arranged'], 2]);
});

const extended = test
  .extend<{ address: string }>({ address: ({ kafka }, use) => use(kafka.bootstrapServers) })
  .extend('port', ({ address }) => address.split(':')[1]);

extended('a test that depends on kafka through its fixtures keeps it', async ({ port: _port }) => {
  expect(await orders()).toEqual(['arranged']);
});

describe('a later hook that names kafka', () => {
  test.beforeEach(({ kafka }) => kafka.produce('orders', [{ value: 'later' }]));

  test('does not undo the earlier one', async () => {
    expect(await orders()).toEqual(['arranged', 'later']);
  });
});

describe('a plain afterEach that alone names kafka', () => {
  afterEach<{ kafka: Broker }>(async ({ kafka }) => {
    await expect(kafka.verifyFaults()).rejects.toThrow('never hit');
    expect(await orders()).toContain('written');
    await kafka.reset();
  });

  test('sees what the test has done', async ({ sharedKafka }) => {
    await sharedKafka.fault({ topic: 'ordres', disconnect: true });
    await sharedKafka.produce('orders', [{ value: 'written' }]);
  });
});

describe('an overridden fixture', () => {
  const based = test.extend({ address: '' });

  describe('that depends on kafka', () => {
    based.override({ address: ({ kafka }, use) => use(kafka.bootstrapServers) });

    describe('in an inner block', () => {
      based('keeps what the hook arranged', async ({ address: _address }) => {
        expect(await orders()).toEqual(['arranged']);
      });
    });
  });

  based('causes no reset outside its block', async ({ address: _address }) => {
    expect(await orders()).toEqual(['arranged', 'arranged']);
  });
});
