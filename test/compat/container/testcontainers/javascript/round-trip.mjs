// Starts the given image with Testcontainers, produces the given value, and prints what a group consumer reads.
import { KafkaContainer } from '@testcontainers/kafka';
import kafkajs from 'kafkajs';

const [image, value] = process.argv.slice(2);
// On Podman, Testcontainers waits for a mapping of every port that the image exposes.
const definition = new KafkaContainer(image).withExposedPorts(9092);
const container = await definition.start();
const brokers = [`${container.getHost()}:${container.getMappedPort(9093)}`];
const kafka = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING });
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: 'readers', maxWaitTimeInMs: 100 });
try {
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value }] });
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const { message } = await new Promise((eachMessage, reject) => consumer.run({ eachMessage }).catch(reject));
  console.log(String(message.value));
} finally {
  await Promise.allSettled([producer.disconnect(), consumer.disconnect()]);
  await container.stop();
}
