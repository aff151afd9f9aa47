// The application under test publishes orders.
const { Kafka, logLevel, Partitioners } = require('kafkajs');

/** @param {import('kafkajs').KafkaConfig} connection */
exports.connectPublisher = async (connection) => {
  const kafka = new Kafka({ ...connection, clientId: 'shop', logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  return {
    /** @param {{ id: string }} order */
    publish: (order) => producer.send({ topic: 'orders', messages: [{ key: order.id, value: JSON.stringify(order) }] }),
    close: () => producer.disconnect(),
  };
};
