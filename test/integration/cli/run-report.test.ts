// The report of `ottla run` covers the whole command, however many tests it has.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { repositoryPath, run } from '../../support/processes.ts';

const library = pathToFileURL(join(repositoryPath, 'dist/bundle/index.js'));

async function reportOf(body: string, ...flags: string[]): Promise<string> {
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
  const args = [ottlaMainPath(), 'run', '--topic', 'orders', ...flags, '--', ...command];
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

test.each([
  ['fails', '', [], true],
  ['passes', 'process.exit(0);', [], false],
  ['fails without shortcuts', '', ['--no-shortcuts'], false],
  ['fails with a problem', "await kafka.seek('crm', { topic: 'orders', to: 'earliest' });", [], false],
])(
  'a command that %s ends with advice on shortcuts only if they may be the cause',
  { timeout: 60_000 },
  async (_, body, flags, isAdvised) => {
    const lines = (await reportOf(body, ...flags)).trimEnd().split('\n');
    expect(lines.filter((line) => line.includes('OTTLA_SHORTCUTS=minimal'))).toEqual(isAdvised ? [lines.at(-1)] : []);
  },
);

test('groups that have left with no lag share a line, and idle partitions are not listed', {
  timeout: 60_000,
}, async () => {
  const report = await reportOf(`
    await kafka.addPartitions('orders', { count: 3 });
    for (const groupId of ['a', 'b', 'c']) {
      const consumer = client.consumer({ groupId, maxWaitTimeInMs: 10 });
      await consumer.subscribe({ topic: 'orders', fromBeginning: true });
      await consumer.run({ eachMessage: async () => {} });
      await kafka.waitFor({ group: groupId, lag: 0, timeoutMs: 30_000 });
      if (groupId !== 'c') await consumer.disconnect();
    }`);
  expect(report.match(/(?<=^ {2})Groups? ".*/gm)).toEqual([
    'Group "c": 1 member; orders-0 committed none -> 1, lag 0; otherwise no lag in orders',
    'Groups "a" (orders), "b" (orders): no members, no lag',
  ]);
});
