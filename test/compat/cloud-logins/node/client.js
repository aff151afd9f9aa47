// The kafkajs set-ups. The head of logins.test.ts describes the input and output.
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';

const [project, setup, tls] = process.argv.slice(2);
const require = createRequire(`${project}/`);
const { Kafka, logLevel } = require('kafkajs');
const region = process.env.AWS_REGION;
const oauthBearerProvider = async () => ({
  value: (await require('aws-msk-iam-sasl-signer-js').generateAuthToken({ region })).token,
});
const producer = new Kafka({
  brokers: process.env.KAFKA_BROKERS.split(','),
  ssl: tls !== undefined,
  sasl:
    setup === 'signer' ? { mechanism: 'oauthbearer', oauthBearerProvider } : require(setup).createMechanism({ region }),
  connectionTimeout: 30_000,
  retry: { retries: 1 },
  logLevel: logLevel.NOTHING,
}).producer();
try {
  await producer.connect();
  for await (const topic of createInterface(process.stdin)) {
    await producer.send({ topic, messages: [{ value: 'v' }] });
    console.log('sent');
  }
} catch (error) {
  console.log(`failed ${error}`);
}
await producer.disconnect();
