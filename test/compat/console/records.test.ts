import { readFile } from 'node:fs/promises';
import { Producer } from '@platformatic/kafka';
import kafkajs from 'kafkajs';
import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { LIVE_ENTRIES_MAX, PAGE_SIZE } from '../../../src/toolkit/console/records/feed.ts';
import { browser, expectTexts, openConsole, rowsOf, screenshots } from '../../support/clients/browser.ts';
import { asAdmin, securedClient } from '../../support/clients/secured-client.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../support/toolchain.ts';
import { oldestFirst, orderKeys, orders, START_MS } from './tools/records-page.ts';

const HOSTILE = '<img src=x onerror=alert(1)>\u202e';
const HOSTILE_SHOWN = '<img src=x onerror=alert(1)>\\u202e';

const keysOf = (page: Page) => rowsOf(page, 'Records').locator('td:nth-child(4)');
const valuesOf = (page: Page) => rowsOf(page, 'Records').locator('td:nth-child(5)');
const statusOf = (page: Page) => page.locator('.record-status');
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const panelOf = (page: Page) => page.getByRole('complementary', { name: 'Record' });

/** Returns the size of the newest gap in a burst. A poll has a time limit, so it may list less than a full page. */
async function skippedOf(page: Page, burstSize: number): Promise<number> {
  const text = (await page.locator('.record-gap').first().textContent()) ?? '';
  const skipped = Number(/([\d,]+) records not shown/.exec(text)?.[1]?.replaceAll(',', ''));
  expect(burstSize - skipped).toBeGreaterThan(0);
  expect(burstSize - skipped).toBeLessThanOrEqual(PAGE_SIZE);
  return skipped;
}

async function connectedProducer(bootstrapServers: string, options: kafkajs.ProducerConfig = {}) {
  const producer = securedClient(bootstrapServers, {}).producer(options);
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  return producer;
}

describe.skipIf(browser.kind === 'missing')(suiteTitle("the console's records", browser), () => {
  test.each(['broker', 'processes'] as const)('pages, searches, opens and downloads records: %s', async (kind) => {
    const kafka = await startTestkit(kind, { topics: [{ name: 'orders', partitions: 3 }] });
    const page = await openConsole(kafka, '#/topics/orders');
    await page.getByText('This topic has no records').waitFor();
    await screenshots(page, `${kind}-empty`);

    const producer = await connectedProducer(kafka.bootstrapServers);
    const note = `${'long '.repeat(2000)}needle`;
    const written = orders(0, 120);
    const newestFirst = oldestFirst(written).reverse();
    const messages = written.map(({ partition, timestamp, key }, id) => ({
      partition,
      timestamp: String(timestamp),
      key,
      value: JSON.stringify({ id, status: id % 4 === 0 ? 'paid' : 'open', total: id * 7.5, ...(id === 4 && { note }) }),
      headers: { source: id === 9 ? 'Needle' : 'web' },
    }));
    await button(page, 'Pause').click();
    await producer.send({ topic: 'orders', messages });
    await expectTexts(statusOf(page)).toEqual(['Paused · 120 new']);
    await button(page, 'Resume').click();
    const skipped = await skippedOf(page, 120);
    await expectTexts(keysOf(page)).toEqual(newestFirst.slice(0, 120 - skipped));
    await expectTexts(page.locator('.stats dd').first()).toEqual(['120']);
    await screenshots(page, `${kind}-list`);
    await button(page, 'Show').click();
    for (let count = 120 - skipped + PAGE_SIZE; count < 120; count += PAGE_SIZE) {
      await expectTexts(keysOf(page)).toEqual(newestFirst.slice(0, count));
      await button(page, 'Show older').click();
    }
    await expectTexts(keysOf(page)).toEqual(newestFirst);
    await button(page, 'Resume').click();

    await page.getByLabel('Partition', { exact: true }).selectOption('1');
    await expectTexts(keysOf(page)).toEqual(Array.from({ length: 40 }, (_, index) => `order-${118 - 3 * index}`));
    const jumpBox = page.getByLabel('Go to offset or time');
    await jumpBox.fill('2');
    await jumpBox.press('Enter');
    await expectTexts(keysOf(page)).toEqual(orderKeys(7, 4, 1));
    await page.getByLabel('Partition', { exact: true }).selectOption('');
    // This is the time of order 6, which is late. Order 26 is late too, and both follow orders with later timestamps.
    await jumpBox.fill(new Date(START_MS - 420).toISOString());
    await jumpBox.press('Enter');
    await expectTexts(keysOf(page)).toEqual(orderKeys(6, 26, 14, 1, 11, 8, 5, 2));
    await button(page, 'Show the newest').click();

    await page.getByRole('searchbox').fill(HOSTILE);
    await expectTexts(page.locator('.empty')).toEqual([
      `No matches No key, value or header contains “${HOSTILE_SHOWN}”.`,
    ]);
    await page.getByRole('searchbox').fill('"id": 119');
    await expectTexts(keysOf(page)).toEqual(['order-119']);
    await page.getByRole('searchbox').fill('NEEDLE');
    await expectTexts(keysOf(page)).toEqual(['order-9', 'order-4']);
    await button(page, 'Open offset 3 of partition 0').press('Enter');
    await expectTexts(panelOf(page).locator('dl')).toEqual(['source Needle']);
    await expectTexts(panelOf(page).locator('h3')).toEqual(['Value', 'Key', 'Headers (1)']);
    await screenshots(page, `${kind}-record`);
    await page.keyboard.press('ArrowDown');
    await expectTexts(panelOf(page).locator('h2')).toEqual(['Partition 1, offset 1']);
    await page.reload();
    await expectTexts(keysOf(page)).toEqual(['order-9', 'order-4']);
    await panelOf(page).getByRole('region', { name: 'Value' }).getByText('Text', { exact: true }).click();
    await panelOf(page).getByText(note).waitFor();

    await button(page, 'Download').click();
    const downloaded = page.waitForEvent('download');
    await page.getByRole('dialog').getByRole('button', { name: 'Download' }).click();
    const lines = (await readFile(await (await downloaded).path(), 'utf8')).trimEnd().split('\n');
    expect(lines.map((line) => JSON.parse(line))).toMatchObject([
      { key: 'order-4', value: { note } },
      { key: 'order-9', headers: { source: 'Needle' } },
    ]);

    await button(page, 'Edit and resend').click();
    await page.getByRole('dialog').getByRole('textbox', { name: 'Key', exact: true }).fill('again');
    await page.getByRole('dialog').getByRole('button', { name: 'Produce' }).click();
    await expectTexts(statusOf(page)).toEqual(['Paused · 1 new']);
    await expectTexts(keysOf(page)).toEqual(['order-9', 'order-4']);
    await button(page, 'Open the new record').click();
    await expectTexts(panelOf(page).locator('h2')).toEqual(['Partition 1, offset 40']);
    await panelOf(page).getByRole('button', { name: 'Close' }).click();
    // The arrow key has paused the list, so that it stays still without an open record too.
    await button(page, 'Resume').click();
    await expectTexts(keysOf(page)).toEqual(['again', 'order-9', 'order-4']);
    expect((await kafka.records('orders', { partition: 1 })).at(-1)?.text()).toBe(messages[4]?.value);
    await page.close();
  });

  test('marks transactions and odd records, and follows a flood, a reset and a deletion', async () => {
    const kafka = await startTestkit('broker', { topics: [{ name: 'orders' }] });
    const page = await openConsole(kafka, '#/topics/orders', { expectedErrors: /status of 404/ });
    const producer = await connectedProducer(kafka.bootstrapServers, { transactionalId: 'billing', idempotent: true });
    const aborted = await producer.transaction();
    await aborted.send({ topic: 'orders', messages: [{ value: 'first' }] });
    await expectTexts(valuesOf(page)).toEqual(['open transactionfirst']);
    await aborted.abort();
    const committed = await producer.transaction();
    const odd = { key: HOSTILE, value: HOSTILE, headers: { [HOSTILE]: HOSTILE } };
    await committed.send({ topic: 'orders', messages: [odd] });
    await kafka.produce('orders', [{ key: 'gone', value: null }, { value: Buffer.from([0xff, 0]) }]);
    const listed = (mark: string) => ['0xff00', 'tombstone', `${mark}${HOSTILE_SHOWN}`, 'abortedfirst'];
    await expectTexts(valuesOf(page)).toEqual(listed('open transaction'));
    await keysOf(page).nth(2).click();
    await expectTexts(panelOf(page).locator('dl')).toEqual([`${HOSTILE_SHOWN} ${HOSTILE_SHOWN}`]);
    await expectTexts(panelOf(page).locator('.badge')).toEqual(['open transaction']);
    expect(await button(page, 'Edit and resend').isDisabled()).toBe(true);
    await screenshots(page, 'marks');
    await committed.commit();
    await expectTexts(valuesOf(page)).toEqual(listed(''));
    await expectTexts(panelOf(page).locator('.badge')).toEqual([]);
    expect(await button(page, 'Edit and resend').isDisabled()).toBe(false);

    // The rows stay in place while a record is open.
    await kafka.reset();
    await expectTexts(rowsOf(page, 'Records').getByText('deleted')).toHaveLength(4);
    // They also stay while the mouse is over them.
    await keysOf(page).first().hover();
    await page.keyboard.press('Escape');
    await expectTexts(statusOf(page)).toEqual(['Paused on hover']);
    const stale = await openConsole(kafka, '#/topics/orders?record=0:0', { expectedErrors: /status of 404/ });
    await panelOf(stale).getByText('There is no record at offset 0').waitFor();
    await stale.getByText('This topic has no records').waitFor();
    const laterUrls: string[] = [];
    stale.on('request', (request) => laterUrls.push(request.url()));
    await expectTexts(keysOf(page)).toHaveLength(4);
    await page.locator('h1').hover();
    await page.getByText('This topic has no records').waitFor();

    const flooder = new Producer({ clientId: 'flood', bootstrapBrokers: [kafka.bootstrapServers] });
    onTestFinished(() => flooder.close());
    let skippedInAll = 0;
    for (let burst = 1; burst <= 5; burst++) {
      const value = Buffer.from(`burst ${burst}`);
      await flooder.send({ messages: Array.from({ length: 2000 }, () => ({ topic: 'orders', value })) });
      await expectTexts(valuesOf(page).first()).toEqual([`burst ${burst}`]);
      const skipped = await skippedOf(page, 2000);
      expect(await valuesOf(page).getByText(`burst ${burst}`).count()).toBe(2000 - skipped);
      skippedInAll += skipped;
      await expectTexts(statusOf(page)).toEqual([`Live · ${skippedInAll.toLocaleString('en')} skipped`]);
    }
    expect(await rowsOf(page, 'Records').count()).toBeLessThanOrEqual(LIVE_ENTRIES_MAX);
    // The other page has kept polling during the flood, but not for its deleted record.
    await expectTexts(statusOf(stale)).toEqual(['Paused · 10,000 new']);
    expect(laterUrls.filter((url) => url.includes('/record-at'))).toEqual([]);
    await stale.close();

    // A search is cancelled while its request is withheld, and can then be continued.
    await page.route('**/browse', () => undefined, { times: 1 });
    const withheld = page.waitForRequest('**/browse');
    await page.getByRole('searchbox').fill('burst 1');
    await withheld;
    await button(page, 'Stop').click();
    await button(page, 'Continue the search').click();
    await expectTexts(valuesOf(page).locator('mark')).toEqual(Array(50).fill('burst 1'));
    await screenshots(page, 'search');

    await kafka.deleteTopic('orders');
    await page.getByText('This topic was deleted').waitFor();
    await screenshots(page, 'deleted');
    await kafka.produce('orders', [{ value: 'burst 1 again' }]);
    await expectTexts(valuesOf(page)).toEqual(['burst 1 again']);
    await page.close();
  });

  test('says that a partition has no leader, and shows its records when it is back', async () => {
    const cluster = await startTestkit('cluster', { topics: [{ name: 'orders', partitions: 3, replicas: 1 }] });
    await cluster.produce(
      'orders',
      [0, 1, 2].map((partition) => ({
        partition,
        key: partition,
        value: 'x',
        timestamp: Date.now() - partition * 1000,
      })),
    );
    const lost = (await cluster.topic('orders')).partitions.find(({ leader }) => leader === 3)!.partition;
    await cluster.kill(3);
    const page = await openConsole(cluster, '#/topics/orders');
    await page.getByText(`Records of partition ${lost} may be missing`).waitFor();
    await page.getByText('1 partition without a leader').waitFor();
    await expectTexts(keysOf(page)).toEqual(['0', '1', '2'].toSpliced(lost, 1));
    await screenshots(page, 'leaderless');
    await cluster.restart(3);
    await expectTexts(keysOf(page)).toEqual(['0', '1', '2']);
    await expectTexts(page.locator('.notice')).toEqual([]);
    await page.close();
  });

  test('says that a read is denied or a topic is missing', async () => {
    const [admin, guest] = [
      { username: 'admin', password: 'secret' },
      { username: 'guest', password: 'secret' },
    ];
    const kafka = await startTestkit('broker', { users: [admin, guest], acl: true });
    await kafka.produce('orders', [{ value: 'confidential' }]);
    const rule = {
      resourceType: kafkajs.AclResourceTypes.TOPIC,
      resourceName: '*',
      resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
      principal: 'User:guest',
      host: '*',
      operation: kafkajs.AclOperationTypes.DESCRIBE,
      permissionType: kafkajs.AclPermissionTypes.ALLOW,
    };
    await asAdmin(kafka.bootstrapServers, { user: admin }, (client) => client.createAcls({ acl: [rule] }));
    const options = { httpCredentials: guest, expectedErrors: /status of 40[134]/ };
    const page = await openConsole(kafka, '#/topics/orders?record=0:0', options);
    const denial = expect.stringMatching(/"orders"/);
    await expectTexts(page.locator('.notice.neutral')).toEqual([denial, denial]);
    await expectTexts(page.locator('.stats dd').first()).toEqual(['1']);
    expect(await page.locator('main').textContent()).not.toMatch(/confidential|no records/);
    await screenshots(page, 'denied');
    await page.getByRole('link', { name: 'Partitions' }).click();
    await expectTexts(rowsOf(page, 'Partitions')).toHaveLength(1);
    await page.evaluate("location.hash = '#/topics/nowhere'");
    await page.getByText('There is no such topic').waitFor();
    await page.close();
  });
});
