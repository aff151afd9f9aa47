// The application under test: it writes an invoice for each order, and sends unreadable orders to a dead-letter topic.
import { SchemaRegistry } from '@kafkajs/confluent-schema-registry';
import { Kafka, type KafkaConfig, type KafkaMessage, logLevel, Partitioners, type ProducerRecord } from 'kafkajs';

interface Order {
  readonly price: number;
  readonly quantity: number;
}

export interface Billing {
  stop(): Promise<void>;
}

export async function startBilling(connection: KafkaConfig, registryUrl: string): Promise<Billing> {
  const registry = new SchemaRegistry({ host: registryUrl });
  const invoiceSchemaId = await registry.getLatestSchemaId('invoices-value');

  async function outputFor({ key, value }: KafkaMessage): Promise<ProducerRecord> {
    try {
      const { price, quantity }: Order = await registry.decode(value ?? Buffer.alloc(0));
      const invoice = await registry.encode(invoiceSchemaId, { total: price * quantity });
      return { topic: 'invoices', messages: [{ key, value: invoice }] };
    } catch (error) {
      // The order may be valid, so kafkajs must try it again.
      if (isRegistryOutage(error)) throw error;
      return { topic: 'orders.dlq', messages: [{ key, value, headers: { error: String(error) } }] };
    }
  }

  const kafka = new Kafka({ ...connection, clientId: 'billing', logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const consumer = kafka.consumer({ groupId: 'billing' });
  await producer.connect();
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({
    // kafkajs commits an order only after this has finished, so a failed write loses nothing.
    async eachMessage({ message }) {
      await producer.send(await outputFor(message));
    },
  });

  return {
    async stop() {
      await consumer.disconnect();
      await producer.disconnect();
    },
  };
}

/** The status 404 means that the order names a schema which does not exist. */
function isRegistryOutage(error: unknown): boolean {
  return error instanceof Error && 'status' in error && error.status !== 404;
}
