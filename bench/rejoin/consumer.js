// The kafkajs consumer of bench/cases/rejoin.ts.
import { Kafka } from 'kafkajs';

/** @type {string[]} */
const [bootstrap, topic] = process.argv.slice(2);
const consumer = new Kafka({ brokers: [bootstrap] }).consumer({ groupId: topic });
await consumer.connect();
await consumer.subscribe({ topic, fromBeginning: true });
await consumer.run({ eachMessage: async ({ message }) => console.log(String(message.value)) });
