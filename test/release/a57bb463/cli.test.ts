/**
 * The flags and variables that release a57bb463 added, used as a script would.
 * `surface.txt` lists every new flag and field. Do not change these tests to make them pass.
 */
import { type Consumer, Kafka, logLevel } from 'kafkajs';
import { expect, test } from 'vitest';
import { runOrThrow } from '../../support/processes.ts';
import { CliProcess, cliOf, testedPackage } from '../cli-process.ts';

const START = ['--ephemeral', '--host', '127.0.0.1', '--port', '0'];

const consumerAt = (address: string): Consumer =>
  new Kafka({ brokers: [address], logLevel: logLevel.NOTHING }).consumer({ groupId: 'shop', maxWaitTimeInMs: 20 });

test.for([
  { name: '--no-shortcuts', flags: ['--no-shortcuts'], env: {} },
  { name: 'OTTLA_SHORTCUTS=false', flags: [], env: { OTTLA_SHORTCUTS: 'false' } },
  { name: 'ottla.shortcuts.enable=false', flags: ['--override', 'ottla.shortcuts.enable=false'], env: {} },
])('with $name, a subscription to a missing topic fails', async ({ flags, env }) => {
  await using broker = new CliProcess([...START, ...flags], { env });
  const consumer = consumerAt(await broker.bootstrapServers());
  const subscribing = consumer.subscribe({ topic: 'orders' }).finally(() => consumer.disconnect());
  await expect(subscribing).rejects.toMatchObject({ type: 'UNKNOWN_TOPIC_OR_PARTITION' });
});

test('by default that subscription succeeds, and advice lists it only with --shortcuts', async () => {
  await using broker = new CliProcess(START);
  const address = await broker.bootstrapServers();
  const consumer = consumerAt(address);
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: async () => undefined });
  await consumer.disconnect();

  const advice = (...flags: string[]) =>
    runOrThrow(process.execPath, [cliOf(testedPackage), 'advice', '--json', '-b', address, ...flags], { env: {} });
  expect(await advice('--shortcuts')).toContain('"fails-on-kafka"');
  expect(await advice()).not.toContain('"fails-on-kafka"');
});
