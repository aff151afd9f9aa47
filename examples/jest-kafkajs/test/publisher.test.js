const { useKafka } = require('ottla/jest');
const { connectPublisher } = require('../src/publisher.js');

// A long limit suits a busy CI machine.
jest.setTimeout(60_000);

const kafka = useKafka({ topics: ['orders'], tls: true, users: [{ username: 'shop', password: 'secret' }] });
const orders = async () => (await kafka.records('orders')).map((record) => record.json());

let publisher;
beforeAll(async () => {
  publisher = await connectPublisher(kafka.kafkajsConfig());
});
afterAll(() => publisher.close());

test('an order is published', async () => {
  await publisher.publish({ id: 'order-1' });

  expect(await orders()).toStrictEqual([{ id: 'order-1' }]);
});

test('an order is published once although the broker refuses it at first', async () => {
  await kafka.fault({ api: 'Produce', topic: 'orders', error: 'NOT_ENOUGH_REPLICAS' });
  await publisher.publish({ id: 'order-2' });

  await kafka.verifyFaults();
  expect(await orders()).toStrictEqual([{ id: 'order-2' }]);
});
