import { Consumer } from '@platformatic/kafka';
import { Kafka, logLevel } from 'kafkajs';
import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { FindCoordinatorResponse } from '../../../src/wire/schema/find-coordinator.ts';
import type { JoinGroupResponse } from '../../../src/wire/schema/join-group.ts';
import { ALLOW, askAt, GROUP, LITERAL, TOPIC } from '../../support/clients/acls.ts';
import { browser, expectTexts, openConsole, rowsOf, screenshots } from '../../support/clients/browser.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../support/toolchain.ts';

const HOSTILE = '<img src=x onerror=alert(1)>/?#%\u202e';
const SHOWN = '<img src=x onerror=alert(1)>/?#%\\u202e';
const DESCRIBE = 8;
const PATIENT = { timeoutMs: 120_000 };
const START_MS = Date.UTC(2020, 0, 1);
/** A poll that is in flight while its group is deleted finds no group. */
const DELETED_GROUP = /status of 404.*\/groups\//;

/** Ten records for each of three partitions, a minute apart, except that the last ones are late. */
const ORDERS = Array.from({ length: 30 }, (_, index) => ({
  value: 'order',
  partition: index % 3,
  timestamp: START_MS + (Math.floor(index / 3) % 9) * 60_000,
}));

const link = (page: Page, name: string) => page.getByRole('main').getByRole('link', { name, exact: true });
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const column = (page: Page, table: string, index: number) => rowsOf(page, table).locator(`td:nth-child(${index})`);

async function submit(page: Page, label: string): Promise<void> {
  await page.getByRole('dialog').getByRole('button', { name: label }).press('Enter');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Starts a member that never commits, so that its group keeps its lag. */
async function classicMember(bootstrapServers: string, groupId: string, clientId?: string) {
  const client = new Kafka({ brokers: bootstrapServers.split(','), clientId, logLevel: logLevel.NOTHING });
  const consumer = client.consumer({ groupId, maxWaitTimeInMs: 100, heartbeatInterval: 100 });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ autoCommit: false, eachMessage: async () => undefined });
  return consumer;
}

/** Starts a member at the end. By default it never looks up its group's offsets, so the broker does not see where it starts. */
async function modernMember(
  bootstrapServers: string,
  groupId: string,
  options: { mode?: 'committed' } = {},
): Promise<void> {
  const bootstrapBrokers = bootstrapServers.split(',');
  const consumer = new Consumer({
    bootstrapBrokers,
    groupId,
    // This library has no default client ID.
    clientId: groupId,
    groupProtocol: 'consumer',
  });
  onTestFinished(() => consumer.close(true));
  const stream = await consumer.consume({ topics: ['orders'], autocommit: true, maxWaitTime: 100, ...options });
  // This runs before the consumer closes. A stream that fetches from a closing consumer fails with an uncaught error.
  onTestFinished(() => stream.close());
  stream.resume();
}

async function connectWorker(bootstrapServers: string, groupId: string): Promise<void> {
  using any = await askAt(bootstrapServers.split(',')[0]!);
  const { host, port } = await any<FindCoordinatorResponse>('FindCoordinator', 2, { key: groupId, keyType: 0 });
  using ask = await askAt(`${host}:${port}`);
  const { memberId, generationId } = await ask<JoinGroupResponse>('JoinGroup', 3, {
    groupId,
    memberId: '',
    protocolType: 'connect',
    protocols: [{ name: 'sessioned', metadata: Buffer.from('worker') }],
    sessionTimeoutMs: 300_000,
    rebalanceTimeoutMs: 300_000,
  });
  await ask('SyncGroup', 2, { groupId, memberId, generationId, assignments: [] });
}

describe.skipIf(browser.kind === 'missing')(suiteTitle("the console's groups", browser), () => {
  test.for([
    { kind: 'broker', clientId: undefined, shownClientId: 'kafkajs' },
    { kind: 'processes', clientId: HOSTILE, shownClientId: SHOWN },
  ] as const)(
    'follow their members, and can be moved and deleted ($kind)',
    async ({ kind, clientId, shownClientId }) => {
      const kafka = await startTestkit(kind, {
        topics: [{ name: 'orders', partitions: 3, configs: { 'retention.ms': -1 } }],
      });
      const { bootstrapServers } = kafka;
      const page = await openConsole(kafka, '#/groups', { expectedErrors: DELETED_GROUP, timezoneId: 'Asia/Tokyo' });
      const look = (name: string) => (kind === 'broker' ? screenshots(page, name) : undefined);
      await page.getByText('No groups yet').waitFor();
      await look('groups-empty');

      await kafka.produce('orders', ORDERS);
      await kafka.seek(HOSTILE, { topic: 'orders', to: { offset: 4 } });
      await kafka.seek('archive', { topic: 'orders', partition: 1, to: { offset: 9 } });
      // The raw worker does not retry, so its coordinator must be loaded.
      await kafka.seek('workers', { topic: 'orders', to: 'latest' });
      await kafka.deleteGroup('workers');
      const [consumer] = await Promise.all([
        classicMember(bootstrapServers, HOSTILE, clientId),
        modernMember(bootstrapServers, 'shipping', { mode: 'committed' }),
        modernMember(bootstrapServers, 'tracking'),
        connectWorker(bootstrapServers, 'workers'),
      ]);
      await page.reload();
      await expectTexts(rowsOf(page, 'Groups')).toEqual([
        `${SHOWN} Stable Classic orders 1 18`,
        'archive Empty Problem Offsets only orders 0 1',
        'shipping Stable Consumer (KIP-848) orders 1 0',
        'tracking Stable Consumer (KIP-848) orders 1 –',
        'workers Stable Connect – 1 –',
      ]);
      await look('groups');
      await button(page, 'Lag').press('Enter');
      await expectTexts(column(page, 'Groups', 6)).toEqual(['18', '1', '0', '–', '–']);
      await page.getByLabel('Filter groups').fill('kip');
      await expectTexts(column(page, 'Groups', 1)).toEqual(['shipping', 'tracking']);
      expect(page.url()).toContain('search=kip');
      await link(page, 'shipping').click();
      await link(page, 'Members').click();
      await expectTexts(column(page, 'Members', 3)).toEqual(['orders 0–2']);

      await page.locator('a.parent').click();
      await link(page, SHOWN).press('Enter');
      await expectTexts(column(page, 'Partitions', 6)).toEqual(['6', '6', '6']);
      await page.getByText('To seek or delete the group, stop its members first').waitFor();
      expect([await button(page, 'Seek').isDisabled(), await button(page, 'Delete').isDisabled()]).toEqual([
        true,
        true,
      ]);
      await kafka.produce('orders', [{ value: 'late', partition: 2, timestamp: START_MS + 3_600_000 }]);
      await expectTexts(page.locator('.legend li')).toEqual([
        'All partitions 19',
        'orders-0 6',
        'orders-1 6',
        'orders-2 7',
      ]);
      await page.getByText('last fetched orders-0 from offset 10, and has committed offset 4.').waitFor();
      expect(await page.locator('table, .chart').first().getAttribute('aria-label')).toBe('Partitions');
      await look('group-lag');

      await link(page, 'Members').click();
      await expectTexts(rowsOf(page, 'Members')).toEqual([expect.stringContaining('orders 0–2 19 Expire')]);
      expect(await column(page, 'Members', 1).textContent()).toContain(shownClientId);
      await look('group-members');
      const [expired] = (await kafka.group(HOSTILE)).members;
      await button(page, 'Expire').click();
      await submit(page, 'Expire member');
      await kafka.waitFor({ group: HOSTILE, members: 1, ...PATIENT });
      expect((await kafka.group(HOSTILE)).members[0]!.memberId).not.toBe(expired!.memberId);
      await consumer.disconnect();
      await link(page, 'Rebalances').click();
      const timeline = page.getByRole('list', { name: 'Rebalances' });
      for (const text of [/rebalancing because member .* joined/, /administrator removed/, /left group/]) {
        await timeline.getByText(text).first().waitFor();
      }
      await look('group-rebalances');

      await link(page, 'Lag').click();
      const committed = () => expectTexts(column(page, 'Partitions', 3));
      const position = page.getByLabel('Position');
      await button(page, 'Seek orders-1').click();
      await position.selectOption('offset');
      await page.getByRole('textbox', { name: 'Offset' }).fill('7');
      await page.getByText('In orders-1, the group continues at this offset').waitFor();
      await look('group-seek');
      await submit(page, 'Seek');
      await committed().toEqual(['4', '7', '4']);
      await button(page, 'Seek').click();
      await position.selectOption('time');
      await page.getByLabel('Local time').fill('2020-01-01T09:02');
      await submit(page, 'Seek');
      await committed().toEqual(['2', '2', '2']);
      await button(page, 'Seek').click();
      await page.getByRole('combobox', { name: 'Topic' }).selectOption('All topics');
      await position.selectOption('latest');
      await submit(page, 'Seek');
      await committed().toEqual(['10', '10', '11']);

      await button(page, 'Delete').click();
      await submit(page, 'Delete group');
      await expectTexts(column(page, 'Groups', 1)).toEqual(['archive', 'shipping', 'tracking', 'workers']);
    },
  );

  test('work with any ID, and explain a refused seek and a missing group', async () => {
    const kafka = await startTestkit('broker', { topics: [{ name: 'orders', records: [{ value: 'a' }] }] });
    const ids = ['', '.', '..', 'a/../b', 'x'.repeat(30_000)];
    for (const id of ids) await kafka.seek(id, { topic: 'orders', to: 'latest' });
    const page = await openConsole(kafka, '#/groups/nobody', { expectedErrors: /status of 40[04].*\/groups\// });
    await page.getByText('There is no group "nobody"').waitFor();
    await page.locator('a.parent').click();
    await expectTexts(column(page, 'Groups', 6)).toEqual(ids.map(() => '0'));
    await screenshots(page, 'groups-odd');
    for (const [index, id] of ids.entries()) {
      await expect.poll(() => rowsOf(page, 'Groups').count(), { timeout: 60_000 }).toBe(ids.length - index);
      await column(page, 'Groups', 1).getByRole('link').first().press('Enter');
      await button(page, 'Seek').press('Enter');
      if (index === ids.length - 1) {
        await page.getByLabel('Position').selectOption('offset');
        await page.getByRole('textbox', { name: 'Offset' }).fill('5');
        await page.keyboard.press('Enter');
        await page.getByText('Offset 5 is outside orders-0').waitFor();
        await screenshots(page, 'group-long-id');
        await page.getByLabel('Position').selectOption('earliest');
      }
      await submit(page, 'Seek');
      expect((await kafka.group(id)).lag).toBe(1);
      await button(page, 'Delete').press('Enter');
      await submit(page, 'Delete group');
    }
    await page.getByText('No groups yet').waitFor();
  });

  test('show a restricted user only what the authorizer allows', async () => {
    const users = ['admin', 'bob'].map((username) => ({ username, password: `${username}-secret` }));
    const topics = ['orders', 'secret'].map((name) => ({ name, records: [{ value: 'a' }] }));
    const kafka = await startTestkit('broker', { users, acl: true, topics });
    for (const id of ['billing', 'hidden']) {
      for (const { name } of topics) await kafka.seek(id, { topic: name, to: 'earliest' });
    }
    const sasl = { mechanism: 'plain', ...users[0]! } as const;
    const admin = new Kafka({ brokers: [kafka.bootstrapServers], sasl, logLevel: logLevel.NOTHING }).admin();
    onTestFinished(() => admin.disconnect());
    const grant = {
      principal: 'User:bob',
      host: '*',
      operation: DESCRIBE,
      permissionType: ALLOW,
      resourcePatternType: LITERAL,
    };
    await admin.createAcls({
      acl: [
        { ...grant, resourceType: GROUP, resourceName: 'billing' },
        { ...grant, resourceType: TOPIC, resourceName: 'orders' },
      ],
    });
    const page = await openConsole(kafka, '#/groups', { httpCredentials: users[1]!, expectedErrors: /status of 403/ });
    await expectTexts(rowsOf(page, 'Groups')).toEqual(['billing Empty Problem Offsets only orders 0 1']);
    await link(page, 'billing').click();
    await expectTexts(column(page, 'Partitions', 1)).toEqual(['orders']);
    await link(page, 'Rebalances').click();
    await page.getByRole('status').getByText('needs the Describe permission on the cluster').waitFor();
    await button(page, 'Delete').click();
    await button(page, 'Delete group').click();
    await page.getByRole('dialog').getByText('GROUP_AUTHORIZATION_FAILED. Add an ACL').waitFor();
    await screenshots(page, 'group-restricted');
  });
});
