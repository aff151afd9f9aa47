import { Kafka, logLevel } from 'kafkajs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemTimer } from '../../../src/base/system.ts';
import { connect } from '../../../src/index.ts';
import { BrokerPool } from '../../../src/local/fixtures/broker-pool.ts';
import { failureReport, markStart } from '../../../src/local/fixtures/failure-report.ts';
import { planOf, prepare, startKafka } from '../../../src/local/fixtures/lifecycle.ts';
import { reportedFindings } from '../../../src/toolkit/client/findings/failure-findings.ts';
import { readCondition } from '../../../src/toolkit/control-api/explain/evidence.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { clientOf } from '../control-api/reset/clients.ts';

const plan = planOf({ topics: [{ name: 'orders', records: [{ value: 'early' }] }] });

const findingLines = async (...args) => (await reportedFindings(...args)).lines;

async function start() {
  const kafka = await startKafka(plan.start);
  onTestFinished(() => kafka.stop());
  return kafka;
}

test('the report explains a closed consumer until the reset', async () => {
  const kafka = await start();
  const consumer = new Kafka({ ...kafka.kafkajsConfig(), logLevel: logLevel.NOTHING }).consumer({ groupId: 'crm' });
  const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: async () => undefined });
  await fetched;
  await consumer.disconnect();
  expect(await failureReport(kafka)).toContain('\nNote: Group "crm" started at the end of "orders"');
  await prepare(kafka, plan);
  expect(await failureReport(kafka)).not.toContain('crm');
});

test.each([
  ['fails', () => Promise.reject(new Error('refused'))],
  ['never ends', () => new Promise<never>(() => undefined)],
])('an explanation that %s is left out', async (outcome, explain) => {
  const lines = await findingLines({ timer: systemTimer, limitMs: 1, explain }, []);
  expect(lines.join().includes('did not finish')).toBe(outcome === 'never ends');
});

test('a late explanation leaves the facts and the events, even under fake timers', async () => {
  const kafka = await start();
  await kafka.createTopic('evidence');
  const run = vi.spyOn(readCondition, 'run').mockImplementation(() => new Promise<never>(() => undefined));
  onTestFinished(() => run.mockRestore());
  vi.useFakeTimers();
  const report = await failureReport(kafka).finally(() => vi.useRealTimers());
  expect(report).toMatch(/\nWritten since .*evidence \+0.*did not finish.*topic-created: .*evidence/s);
});

test.each([false, true])("the report begins with the set-up's deleted topics (lazy set-up: %s)", async (isLazy) => {
  const pool = new BrokerPool();
  onTestFinished(() => pool.close());
  const first = isLazy ? await pool.acquire(plan, 'test') : null;
  const file = await pool.acquire(plan, 'file');
  await file.kafka.createTopic('payments');
  await first?.release();
  for (const name of ['of-one-test', 'of-another']) {
    const { kafka, release } = await pool.acquire(plan, 'test');
    await kafka.createTopic(name);
    expect(await failureReport(kafka)).toMatch(/^Ottla's reset deleted 1 topic .*: "payments"\..*deleteTopics: false/s);
    await release();
  }
  await file.release();
  expect(await failureReport((await pool.acquire(plan, 'test')).kafka)).toMatch(
    /^Ottla's report:\nWritten since this test began/,
  );
});

test('reports leave out the many groups that got everything', async () => {
  const kafka = await start();
  const lines = () => findingLines({ timer: systemTimer, explain: () => kafka.explain() }, []);
  const commit = (group, to) => kafka.seek(group, { topic: 'orders', to });
  await commit('done', 'latest');
  expect(await lines()).toEqual([expect.stringContaining('committed everything')]);
  await Promise.all([commit('done-2', 'latest'), commit('done-3', 'latest'), commit('behind', 'earliest')]);
  const timeout = await kafka.waitFor({ topic: 'orders', atLeast: 2, timeoutMs: 0 }).catch((error) => error.message);
  for (const text of [(await lines()).join(), await failureReport(kafka), timeout]) {
    expect(text).toContain('Group "behind"');
    expect(text).not.toContain('committed everything');
  }
});

test('the groups of tests that passed without committing share one line in every report', async () => {
  const kafka = await start();
  const client = new Kafka({ ...kafka.kafkajsConfig(), logLevel: logLevel.NOTHING });
  for (let index = 0; index < 12; index++) {
    const consumer = client.consumer({ groupId: `test-${index}`, maxWaitTimeInMs: 10 });
    let fetchCount = 0;
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    consumer.on(consumer.events.FETCH, () => fetchCount++);
    await consumer.run({ autoCommit: false, eachMessage: async () => undefined });
    await expect.poll(() => fetchCount, { interval: 5 }).toBeGreaterThan(1);
    await consumer.disconnect();
  }
  await expect.poll(async () => (await kafka.explain()).endedGroups).toHaveLength(12);

  const { text, findings } = await kafka.explain({ relevant: true });
  expect(text).toMatch(/^Note: The consumers of 12 groups have left.*without committing them\.$/);
  expect(findings).toHaveLength(24);
  expect(JSON.stringify(findings)).not.toMatch(/poll/);
  expect(await findingLines({ timer: systemTimer, explain: () => kafka.explain() }, [])).toEqual([text]);
  expect(await failureReport(kafka)).toContain(`\n${text}\n`);
});

async function autoCreate(kafka, ...names) {
  const client = await clientOf(kafka.bootstrapServers.split(',').at(-1));
  await client.send('Metadata', 9, { topics: names.map((name) => ({ name })), allowAutoTopicCreation: true });
  for (const topic of names) await kafka.waitFor({ topic });
}

test.each(['broker', 'processes'])('the report names the auto-created topics that are empty (%s)', async (kind) => {
  const kafka = await startTestkit(kind, { topics: [{ name: 'declared' }], config: { 'num.partitions': 3 } });
  await autoCreate(kafka, 'declared', 'empty', 'written', 'recreated', 'deleted');
  await kafka.produce('written', [{ value: 'a' }]);
  for (const topic of ['recreated', 'deleted']) await kafka.deleteTopic(topic);
  await kafka.createTopic('recreated');
  expect(await failureReport(kafka)).toMatch(/Topic "empty" was auto-created .*OTTLA_SHORTCUTS=minimal\.$/m);
  expect(await kafka.explain()).toEqual({ findings: [], positions: [], text: '' });
  await kafka.reset({ deleteTopics: false });
  expect(await failureReport(kafka)).not.toContain('auto-created');
});

test('an auto-created topic is named only to a caller that may describe it', async () => {
  let hidden = null;
  const kafka = await startTestkit('broker', { authorizer: ({ resourceName }) => resourceName !== hidden });
  await autoCreate(kafka, 'open', 'secret');
  hidden = 'secret';
  const explanation = await (await connect(kafka.bootstrapServers)).explain({ relevant: true });
  expect(explanation.emptyAutoCreatedTopics).toEqual(['open']);
  expect(explanation.text).not.toContain('secret');
  expect((await kafka.explain({ relevant: true })).emptyAutoCreatedTopics).toEqual(['secret', 'open']);
});

test('a broker without shortcuts names none', async () => {
  const kafka = await startTestkit('broker', { config: { 'ottla.shortcuts.enable': false } });
  await autoCreate(kafka, 'empty');
  expect(await kafka.explain({ relevant: true })).not.toHaveProperty('emptyAutoCreatedTopics');
});

test('a report never rejects, even if its broker has stopped', async () => {
  const kafka = await start();
  await kafka.stop();
  expect(await failureReport(kafka)).toMatch(/^Ottla's report is not available\. .*stopped/);
});

test.each([
  ['a reset', {}, 1, ''],
  ['the only mark', { reset: false }, 1, ''],
  ['a reset and a mark', {}, 0, '. If there is a later mark, the counts begin there.'],
  ['one of several marks', { reset: false }, 2, '. If there is a later mark, the counts begin there.'],
])('a timed-out wait and the report have each fact once, after %s', async (_, options, testCount, caveat) => {
  const kafka = await start();
  const ownPlan = planOf(options);
  await prepare(kafka, ownPlan);
  let mark = {};
  for (let count = 0; count < testCount; count++) mark = await markStart(kafka, ownPlan);
  if (testCount === 0) await kafka.mark();
  await kafka.produce('orders', [{ value: 'late' }]);
  await kafka.seek('crm', { topic: 'orders', to: 'earliest' });

  const { message } = await kafka.waitFor({ group: 'crm', lag: 0, timeoutMs: 1 }).catch((error) => error);
  const printed = `${message}\n${await failureReport(kafka, mark, message)}`;
  expect(printed.match(/^Written since.*/gm)).toEqual([`Written since this test began: orders +1${caveat}`]);
  expect(printed.match(/^Problem: Group "crm"/gm)).toHaveLength(1);
  expect(printed).toContain('\nEvents:');
});
