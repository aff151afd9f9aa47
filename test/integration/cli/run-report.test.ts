// The report of `ottla run` covers the whole command, however many tests it has.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { repositoryPath, run } from '../../support/processes.ts';

const library = pathToFileURL(join(repositoryPath, 'dist/bundle/index.js'));

async function reportOf(body: string): Promise<string> {
  const script = `
    import { Kafka } from 'kafkajs';
    import { connect } from '${library}';
    const kafka = await connect();
    const client = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') });
    await client.admin().listTopics();
    await kafka.produce('orders', [{ value: 'a' }]);
    ${body}
    process.exit(1);`;
  const command = [process.execPath, '--input-type=module', '--eval', script];
  const args = [ottlaMainPath(), 'run', '--topic', 'orders', '--', ...command];
  return (await run(process.execPath, args, { cwd: repositoryPath })).stderr;
}

test('the counts outlast the marks of a large test suite', { timeout: 60_000 }, async () => {
  const report = await reportOf('for (let count = 0; count < 1001; count++) await kafka.mark();');
  expect(report).toContain('Written since the command began: orders +1\n');
});

test('a consumer that owes its offsets to an earlier one gets advice', { timeout: 60_000 }, async () => {
  const report = await reportOf(`
    for (const turn of [1, 2]) {
      const consumer = client.consumer({ groupId: 'billing', maxWaitTimeInMs: 10 });
      await consumer.subscribe({ topic: 'orders', fromBeginning: true });
      await consumer.run({ eachMessage: async () => {} });
      await kafka.waitFor({ group: 'billing', lag: 0, timeoutMs: 30_000 });
      await consumer.disconnect();
    }`);
  expect(report).toContain('Group "billing": no members; orders-0 committed none -> 1, lag 0\n');
  expect(report).toContain('use a new group ID');
});
