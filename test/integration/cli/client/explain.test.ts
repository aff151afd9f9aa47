import kafkajs from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { systemTimer } from '../../../../src/base/system.ts';
import { Broker, connect } from '../../../../src/index.ts';
import { explainedTimeout } from '../../../../src/toolkit/client/findings/failure-findings.ts';
import { TestkitError } from '../../../../src/toolkit/public/errors.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';

async function start(groups, settings = {}) {
  const config = { 'offsets.topic.num.partitions': 1, ...settings };
  const kafka = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders' }], config });
  onTestFinished(() => kafka.stop());
  const cli = clientCli('-b', kafka.bootstrapServers);
  await kafka.produce('orders', [{ value: 'a' }, { value: 'b' }]);
  for (const group of groups) await outputOf(cli(`groups seek ${group} --topic orders --to earliest`));
  return { kafka, cli };
}

/** On a busy machine, a timeout may be reported without its findings. */
const eventually = (read) => expect.poll(read, { timeout: 30_000, interval: 200 });
const failureOf = (kafka, condition) =>
  kafka.waitFor({ ...condition, timeoutMs: 0 }).catch(({ code, message }) => `${code} ${message}`);

test('explain prints one group or all of them, as text or JSON', async () => {
  const { kafka, cli } = await start(['billing', 'crm']);
  expect(await outputOf(cli('explain crm'))).toMatch(/^Problem: Group "crm" has 2 records to read.*\n$/);
  expect(await outputOf(cli('explain'))).toMatch(/^Problem: Group "billing".*\nProblem: Group "crm".*\n$/);
  expect(await outputOf(cli('explain absent'))).toContain('"absent" does not exist');
  expect(JSON.parse(await outputOf(cli('explain crm --json')))).toEqual(await kafka.explain({ group: 'crm' }));
});

test('explain says that there is no group', async () => {
  const { cli } = await start([]);
  expect(await outputOf(cli('explain', { isTerminal: true }))).toContain('No group was found');
  expect(JSON.parse(await outputOf(cli('explain --json')))).toEqual({ findings: [], positions: [], text: '' });
});

test('without the HTTP API, explain names the flag, and wait reports only its timeout', async () => {
  const { cli } = await start(['crm'], { 'ottla.http.enable': false });
  expect(await cli('explain crm')).toMatchObject({ stdout: '', stderr: expect.stringContaining('--http') });
  for (const condition of ['--group crm --lag 0', '--topic orders --at-least 3']) {
    const result = await cli(`wait ${condition} --timeout 0.1`);
    expect(result).toMatchObject({ exitCode: 4, stderr: expect.stringMatching(/^ottla: (Timed out|Waited).*\n$/) });
  }
});

test('a wait that times out has the facts and the findings after its first line', async () => {
  const { kafka, cli } = await start(['billing', 'crm']);
  for (const each of [kafka, await connect(kafka.bootstrapServers)]) {
    await eventually(() => failureOf(each, { group: 'crm', lag: 0 })).toMatch(
      /^OTTLA_TIMEOUT Timed out after 0 ms .* with no members\.\nWritten since .*: orders \+2\nProblem: Group "crm".*$/,
    );
    await eventually(() => failureOf(each, { topic: 'orders', atLeast: 3 })).toMatch(
      /Waited.*\nWritten.*\n.*billing.*\n.*crm/,
    );
    expect(await failureOf(each, { topic: 'absent' })).toMatch(/\nWritten since [^\n]*$/);
  }
  const wait = 'wait --group crm --lag 0 --timeout 0.1';
  const explained = expect.stringMatching(/Timed out after 100ms .*\nWritten.*\nProblem: Group "crm"/);
  await eventually(() => cli(wait)).toMatchObject({ exitCode: 4, stderr: explained });
  await eventually(async () => JSON.parse((await cli(`${wait} --json`)).stderr)).toMatchObject({
    error: { code: 'OTTLA_TIMEOUT', message: explained },
  });
});

test.each([
  [
    'is not blamed for a skipped backlog',
    false,
    /\(client "kafkajs"\)\.\nWritten.*\nGroup.*\nNote: .*skipped 2 earlier records/,
  ],
  ['is mentioned if the group has only to commit', true, /every 5 seconds by default\.\nWritten.*\nGroup.*\nNote: /],
])('the commit interval %s', async (_, fromBeginning, message) => {
  const { kafka } = await start([]);
  const client = new kafkajs.Kafka({ brokers: [kafka.bootstrapServers], logLevel: kafkajs.logLevel.NOTHING });
  const consumer = client.consumer({ groupId: 'crm', maxWaitTimeInMs: 100 });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topic: 'orders', fromBeginning });
  await consumer.run({ autoCommit: false, eachMessage: async () => undefined });
  await eventually(() => failureOf(kafka, { group: 'crm', lag: 0 })).toMatch(message);
});

test.each([
  ['fails', () => Promise.reject(new Error('broken'))],
  ['never ends', () => new Promise<never>(() => undefined)],
])('an explanation that %s leaves the timeout unchanged', async (_, explain) => {
  const timeout = new TestkitError('OTTLA_TIMEOUT', 'Timed out.');
  expect(
    await explainedTimeout({ timer: systemTimer, limitMs: 1, explain, facts: explain }, { group: 'crm' }, timeout),
  ).toBe(timeout);
});
