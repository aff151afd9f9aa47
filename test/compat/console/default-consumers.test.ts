// Consumers with their default settings start at the end of a topic, and share their library's client ID.
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  browser,
  buttonOf,
  closeDialog,
  expectTexts,
  openConsole,
  rowsOf,
  screenshots,
} from '../../support/clients/browser.ts';
import { ORDERS, startStuckAndHealthy } from '../../support/clients/default-groups.ts';
import { securedClient } from '../../support/clients/secured-client.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { startProcess } from '../../support/processes.ts';
import { javaArguments, prepareJava, preparePython, suiteTitle, toolsOf } from '../../support/toolchain.ts';

const [java, python] = [await prepareJava(), await preparePython()];
const toolchain = [browser, java].find(({ kind }) => kind === 'missing') ?? python;

const PATIENT = { timeout: 60_000 };
const CONSUMER = `
import sys
from confluent_kafka import Consumer
consumer = Consumer({'bootstrap.servers': sys.argv[1], 'group.id': 'librdkafka'})
consumer.subscribe(['orders', *sys.argv[2:]])
while True:
    consumer.poll(1)
`;
/** A backlog in three partitions, with timestamps out of order. */
const BACKLOG = Array.from({ length: 300 }, (_, id) => ({
  value: id,
  partition: id % 3,
  timestamp: Date.now() - (id % 7) * 5000,
}));

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('default consumers in the console', toolchain), () => {
  test('have no lag and no mark, and a disconnected one can be expired', { timeout: 240_000 }, async () => {
    const kafka = await startTestkit('broker', { topics: [{ name: 'orders', partitions: 3, records: BACKLOG }] });
    const { bootstrapServers } = kafka;
    const flags = ['--bootstrap-server', bootstrapServers, '--topic', 'orders', '--group', 'java'];
    const processes = [
      startProcess(toolsOf(python).python, ['-c', CONSUMER, bootstrapServers]),
      startProcess(
        'java',
        javaArguments(toolsOf(java), '128m', 'org.apache.kafka.tools.consumer.ConsoleConsumer', flags),
      ),
    ];
    for (const each of processes) onTestFinished(() => each.stop('SIGKILL'));
    const consumer = securedClient(bootstrapServers, {}).consumer({ groupId: 'kafkajs' });
    onTestFinished(() => consumer.disconnect());
    await consumer.subscribe({ topic: 'orders' });
    await consumer.run({ eachMessage: async () => undefined });
    const ids = ['java', 'kafkajs', 'librdkafka'];
    const lags = () => Promise.all(ids.map(async (id) => (await kafka.group(id)).partitions.map(({ lag }) => lag)));
    await expect.poll(lags, PATIENT).toEqual(ids.map(() => [0, 0, 0]));

    const page = await openConsole(kafka);
    const groups = page.getByRole('list', { name: 'Groups', exact: true }).getByRole('listitem');
    // This lasts longer than a group may stand still. Only one partition gets records, and therefore commits.
    for (let count = 0; count < 24; count++) {
      await kafka.produce('orders', [{ key: 'same', value: count }]);
      await sleep(500);
      const text = (await groups.allInnerTexts()).join();
      expect(text).not.toMatch(/Behind|lag \d{3}|\d\d+(\.\d)? records\/s/);
    }
    await expectTexts(groups).toEqual(ids.map(() => expect.stringMatching(/ lag 0 /)));
    await screenshots(page, 'default-consumers');
    await page.getByRole('link', { name: 'Groups', exact: true }).click();
    await expectTexts(rowsOf(page, 'Groups')).toEqual(ids.map((id) => `${id} Stable Classic orders 1 0`));

    await page.getByRole('link', { name: 'librdkafka', exact: true }).click();
    await processes[0]!.stop('SIGKILL');
    await page.getByText('Its member has disconnected without leaving').waitFor();
    await screenshots(page, 'group-disconnected');
    await page.getByRole('link', { name: 'Expire' }).click();
    await buttonOf(page, 'Expire').click();
    await closeDialog(page, 'Expire member');
    await expect.poll(() => buttonOf(page, 'Seek').isEnabled(), PATIENT).toBe(true);
    expect((await kafka.group('librdkafka')).lag).toBe(0);
  });

  test('are marked if one is stuck beside another, or subscribes to a misspelt topic', {
    timeout: 240_000,
  }, async () => {
    const kafka = await startTestkit('broker', {
      topics: [ORDERS, { name: 'payments', records: BACKLOG.slice(0, 1) }],
    });
    const misspelt = startProcess(toolsOf(python).python, ['-c', CONSUMER, kafka.bootstrapServers, 'paymnets']);
    onTestFinished(() => misspelt.stop('SIGKILL'));
    await startStuckAndHealthy(kafka);

    const page = await openConsole(kafka);
    const groups = page.getByRole('list', { name: 'Groups', exact: true }).getByRole('listitem');
    await expectTexts(groups.filter({ hasText: 'billing' })).toEqual([expect.stringContaining('Behind')]);
    expect(await groups.filter({ hasText: 'shipping' }).innerText()).not.toContain('Behind');
    await screenshots(page, 'default-consumers-stuck');
    const findings = page.getByRole('list', { name: 'Findings' });
    await page.evaluate("location.hash = '#/groups/billing'");
    await findings.getByRole('link', { name: 'Show the record at offset 14' }).waitFor();
    await screenshots(page, 'group-behind');
    await page.evaluate("location.hash = '#/groups/librdkafka'");
    await findings.getByText(/"paymnets".*"payments"/).waitFor();
  });
});
