import { Kafka, logLevel, Partitioners } from 'kafkajs';
import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { browser, expectTexts, openConsole, rowsOf, screenshots } from '../../support/clients/browser.ts';
import { transactionalProducer } from '../../support/clients/open-transactions.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { temporaryFolder } from '../../support/processes.ts';
import { suiteTitle } from '../../support/toolchain.ts';

const HOSTILE = '<img src=x onerror=alert(1)>';

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const openTab = (page: Page, name: string) =>
  page.getByRole('navigation', { name: 'Sections' }).getByRole('link', { name }).press('Enter');
const field = (page: Page, label: string) =>
  page.locator('dialog .field', { has: page.getByText(label, { exact: true }) }).locator('input, select');

async function submit(page: Page): Promise<void> {
  await page.locator('dialog button[type="submit"]').press('Enter');
  await page.locator('dialog').waitFor({ state: 'detached' });
}

async function producerOf({ bootstrapServers }: { bootstrapServers: string }, clientId?: string) {
  const client = new Kafka({ clientId, brokers: bootstrapServers.split(','), logLevel: logLevel.NOTHING });
  const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  return producer;
}

describe.skipIf(browser.kind === 'missing')(suiteTitle("the console's cluster view", browser), () => {
  test('names the emulated release, and shows transactions although 2.8 cannot list them', async () => {
    const kafka = await startTestkit('broker', {
      config: { 'ottla.emulate.release': '2.8' },
      topics: [{ name: 'orders' }],
    });
    await (await transactionalProducer(kafka.bootstrapServers, 'billing', { clientId: undefined }))('orders');
    const page = await openConsole(kafka, '#/cluster');
    await page.getByText('emulates Kafka 2.8').waitFor();
    await openTab(page, 'Transactions');
    await page.getByText('billing', { exact: true }).waitFor();
  });

  test('creates a topic, holds a request, advances time and resets on one broker', async () => {
    const kafka = await startTestkit('broker');
    const page = await openConsole(kafka, '#/cluster?tab=partitions', { expectedErrors: /status of 400/ });
    await page.getByText('No topics yet').waitFor();
    await screenshots(page, 'partitions-empty');
    await button(page, 'Create topic').press('Enter');
    await field(page, 'Name').fill('orders');
    await submit(page);
    await expectTexts(rowsOf(page, 'Partitions')).toEqual(['orders 0 1 1 1 in sync Delete topic']);

    await openTab(page, 'Testing');
    await page.getByText('No faults').waitFor();
    await screenshots(page, 'testing-empty');
    await button(page, 'Add fault').click();
    await screenshots(page, 'fault-dialog');
    await field(page, 'Effect').selectOption('hold');
    await field(page, 'Client ID').fill(HOSTILE);
    await submit(page);
    const producer = await producerOf(kafka, HOSTILE);
    const sent = producer.send({ topic: 'orders', messages: [{ value: 'held' }] });
    await expectTexts(rowsOf(page, 'Faults')).toEqual([
      `Produce · client ID ${HOSTILE} hold holding 1 1 of 1 Release Remove`,
    ]);
    await button(page, 'Release').click();
    await sent;
    await button(page, 'Take snapshot').click();
    await expectTexts(rowsOf(page, 'Snapshots')).toEqual([expect.stringMatching(/^\w+ \d\d:\d\d:\d\d 1 1 \d+ B/)]);
    await screenshots(page, 'testing');
    await button(page, 'Remove').click();
    await page.getByText('No faults').waitFor();

    await button(page, 'Advance time').click();
    await field(page, 'Duration').fill('soon');
    await button(page, 'Advance').click();
    await page.locator('dialog').getByRole('alert').getByText('soon').waitFor();
    await field(page, 'Duration').fill('8d');
    await submit(page);
    expect(await kafka.records('orders')).toEqual([]);
    await button(page, 'Reset to this').click();
    await submit(page);
    expect((await kafka.records('orders')).map((record) => record.text())).toEqual(['held']);
    await button(page, 'Reset to startup').click();
    await page.getByLabel('Delete newer topics').check();
    await submit(page);
    expect(await kafka.topics()).toEqual([]);
  });

  test('shows traffic and changes settings across three processes', async () => {
    const kafka = await startTestkit('processes', { topics: [{ name: 'orders', partitions: 3 }] });
    const producer = await producerOf(kafka);
    const page = await openConsole(kafka, '#/cluster', { expectedErrors: /status of 422/ });
    await expectTexts(rowsOf(page, 'Brokers').locator('.badge')).toEqual(['running', 'running', 'running']);
    await expectTexts(rowsOf(page, 'Brokers').filter({ hasText: 'active controller' })).toHaveLength(1);
    const messages = [0, 1, 2].map((partition) => ({ partition, value: 'x'.repeat(2000 * (partition + 1)) }));
    const bytesIn = async () => {
      await producer.send({ topic: 'orders', messages });
      return rowsOf(page, 'Brokers').locator('td:nth-child(8)').allInnerTexts();
    };
    await expect.poll(bytesIn, { timeout: 60_000 }).toEqual(Array(3).fill(expect.stringMatching(/^[1-9]/)));
    await screenshots(page, 'overview');

    await page.getByRole('link', { name: 'Broker 2' }).click();
    await page.getByLabel('Filter settings').fill('replica');
    await expectTexts(rowsOf(page, 'Settings').first()).toEqual([expect.stringMatching(/^min\.insync\.replicas/)]);
    await screenshots(page, 'settings');
    await page.getByLabel('Filter settings').fill('log.retention.mss');
    await page.getByRole('button', { name: 'Did you mean log.retention.ms?' }).click();
    expect(page.url()).toContain('broker=2&setting=log.retention.ms');
    const row = rowsOf(page, 'Settings').first().locator('td:not(:first-child)');
    await button(page, 'Edit log.retention.ms').click();
    await field(page, 'Value').fill(HOSTILE);
    await button(page, 'Save').click();
    await page.locator('dialog').getByRole('alert').getByText(HOSTILE).waitFor();
    await screenshots(page, 'setting-dialog');
    await field(page, 'Value').fill('86400000');
    await submit(page);
    await expectTexts(row).toEqual(['86400000 1 day', 'All brokers', 'Revert Edit']);
    await button(page, 'Edit log.retention.ms').click();
    await field(page, 'Value').fill('7200000');
    await field(page, 'Apply to').selectOption('Broker 2 only');
    await submit(page);
    await expectTexts(row).toEqual(['7200000 2 hours', 'This broker', 'Revert Edit']);
    expect(await kafka.brokerConfigs(3)).toContainEqual(
      expect.objectContaining({ name: 'log.retention.ms', value: '86400000' }),
    );
    await button(page, 'Revert log.retention.ms').click();
    await page.getByText('The setting returns to 86400000 (1 day)').waitFor();
    await submit(page);
    await expectTexts(row).toEqual(['86400000 1 day', 'All brokers', 'Revert Edit']);
  });

  test('puts the partitions of a broker that is down first, and deletes a topic', async () => {
    const topics = [
      { name: 'orders', partitions: 2, replicas: 3 },
      { name: 'solo', partitions: 3, replicas: 1 },
    ];
    const cluster = await startTestkit('cluster', { topics });
    const killed = cluster.controllerId === 3 ? 2 : 3;
    await cluster.kill(killed);
    const page = await openConsole(cluster, '#/clients');
    await expectTexts(page.locator('.notice')).toContain(
      `Broker ${killed} is down. 1 partition has no leader. Show the cluster`,
    );
    await page.getByRole('link', { name: 'Show the cluster' }).click();
    await expectTexts(page.locator('.stats dd')).toEqual(['2 of 3', expect.stringMatching(/^Node \d$/), '5', '2', '1']);
    await screenshots(page, 'overview-degraded');
    await page.locator('.stats').getByRole('link', { name: '1' }).click();
    const states = rowsOf(page, 'Partitions').locator('td:nth-child(6)');
    await expectTexts(states).toEqual(['no leader', 'under-replicated', 'under-replicated']);
    await page.getByLabel('Show').selectOption('');
    await screenshots(page, 'partitions');
    await button(page, 'Delete topic orders').click();
    await submit(page);
    await expectTexts(states).toEqual(['no leader', 'in sync', 'in sync']);
  });

  test('kills, restarts, pauses, isolates and heals a broker', async () => {
    const cluster = await startTestkit('cluster');
    const page = await openConsole(cluster, '#/cluster');
    const states = rowsOf(page, 'Brokers').locator('.badge');
    for (const [action, state] of [
      ['Kill', 'down'],
      ['Restart', 'running'],
      ['Pause', 'paused'],
      ['Heal', 'running'],
      ['Isolate', 'isolated'],
    ]) {
      await button(page, `${action} broker 2`).click();
      await expectTexts(states).toEqual(['running', state, 'running']);
    }
    await screenshots(page, 'overview-isolated');
    await page.evaluate("location.hash = '#/clients'");
    await page.getByText('Broker 2 is isolated.').waitFor();
    await page.goBack();
    await button(page, 'Kill broker 2').click();
    await button(page, 'Kill broker 2').waitFor({ state: 'detached' });
    await button(page, 'Recover all').click();
    await button(page, 'Kill broker 2').waitFor();
    await button(page, 'Kill broker 1').click();
    await page.getByText('ottla broker restart 1').waitFor();
  });

  test('says which flag or permission a control needs', async () => {
    const users = ['admin', 'app'].map((username) => ({ username, password: 'secret' }));
    const { path: dataDir, remove } = temporaryFolder('console');
    onTestFinished(remove);
    const kafka = await Broker.start({ port: 0, dataDir, users, acl: true, topics: [{ name: 'orders' }] });
    onTestFinished(() => kafka.stop());
    const [admin, app] = await Promise.all(
      users.map((httpCredentials) =>
        openConsole(kafka, '#/cluster?tab=testing', { httpCredentials, expectedErrors: /status of 40[13]/ }),
      ),
    );
    await admin.getByText('ottla.reset.enable=true').waitFor();
    for (const name of ['Advance time', 'Reset to startup']) expect(await button(admin, name).isDisabled()).toBe(true);
    await screenshots(admin, 'testing-unavailable');

    await app.getByText('need the Alter permission on the cluster').waitFor();
    await openTab(app, 'Overview');
    await app.getByText('needs the Describe permission').waitFor();
    await openTab(app, 'Settings');
    await app.getByText(/needs the Describe ?Configs permission/).waitFor();
    await openTab(app, 'Partitions');
    await app.getByText('No topics yet').waitFor();
  });
});
