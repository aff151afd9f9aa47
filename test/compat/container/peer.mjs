// The programs around the container, each run inside a network namespace of the test. The argument is JSON:
//   forward: [from, to]    relays connections, with `from` and `to` as `net` takes them
//   bootstrap, value       produces the value, prints all values of the topic as a group consumer reads them, and exits
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const { forward, bootstrap, value } = JSON.parse(process.argv[2]);

if (forward !== undefined) {
  const server = createServer((incoming) => {
    const outgoing = connect(forward[1]).on('error', () => incoming.destroy());
    incoming.on('error', () => outgoing.destroy());
    incoming.pipe(outgoing).pipe(incoming);
  });
  await once(server.listen(forward[0]), 'listening');
  console.error('forwarding');
}

if (bootstrap !== undefined) {
  const { Kafka, logLevel } = (await import('kafkajs')).default;
  const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value }] });
  const consumer = kafka.consumer({ groupId: value });
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      console.log(String(message.value));
      if (String(message.value) === value) process.exit(0);
    },
  });
}
