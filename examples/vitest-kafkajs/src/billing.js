// The application under test: it writes an invoice for each order, and sets unreadable orders aside.
import { Kafka, logLevel, Partitioners } from 'kafkajs';

export async function startBilling(connection) {
  const kafka = new Kafka({ ...connection, clientId: 'billing', logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const consumer = kafka.consumer({ groupId: 'billing' });

  await producer.connect();
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage: ({ message }) => producer.send(outputFor(message)) });

  return {
    async stop() {
      await consumer.disconnect();
      await producer.disconnect();
    },
  };
}

function outputFor({ key, value }) {
  try {
    const { items } = JSON.parse(value);
    const total = items.reduce((sum, { price, quantity }) => sum + price * quantity, 0);
    return { topic: 'invoices', messages: [{ key, value: JSON.stringify({ total }) }] };
  } catch (error) {
    return { topic: 'rejected-orders', messages: [{ key, value, headers: { error: error.name } }] };
  }
}
