import { describe, expect, test } from 'vitest';
import { browser, expectTexts, openConsole, screenshots } from '../../../support/clients/browser.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../../support/toolchain.ts';
import { button, enter, field, keysOf, orders, panelOf, START_MS } from './records-page.ts';

const topics = [
  { name: 'orders-dlt', partitions: 3 },
  { name: 'orders', partitions: 3 },
  { name: 'small', configs: { 'max.message.bytes': 1000 } },
];

describe.skipIf(browser.kind === 'missing')(suiteTitle('writing records in the console', browser), () => {
  test('counts and copies a filtered range', async () => {
    const kafka = await startTestkit('cluster', { topics });
    await kafka.produce('orders-dlt', orders(0, 30));
    // The range ends at the time of order 12. Order 16 is within it, although it follows order 13, which is not.
    const page = await openConsole(kafka, `#/topics/orders-dlt?at=${START_MS + 1200}`);
    const dialog = page.getByRole('dialog');
    await enter(page, 'Filter', 'value.status == "failed"');
    await button(page, 'Copy to topic').click();
    await enter(page, 'To topic', 'orders');
    await button(page, 'Copy 6 records').waitFor();
    await enter(page, 'First offset or time', 'noon');
    await expectTexts(dialog.getByRole('alert')).toEqual([expect.stringContaining('cannot start at "noon"')]);
    await enter(page, 'First offset or time', '9');
    await dialog.getByText('There are no records to copy.').waitFor();
    await field(page, 'Keep partitions').check();
    await field(page, 'Keep timestamps').check();
    await enter(page, 'First offset or time', '4');
    await button(page, 'Copy 3 records').waitFor();
    await screenshots(page, 'copy-count');
    expect(await kafka.records('orders')).toEqual([]);
    await page.keyboard.press('Enter');
    await page.getByText('Copied 3 records to orders.').waitFor();
    await screenshots(page, 'copy-result');
    expect(await kafka.records('orders')).toMatchObject(
      [
        { key: Buffer.from('order-20'), partition: 2, timestamp: START_MS - 50 },
        { key: Buffer.from('order-16'), partition: 1, timestamp: START_MS + 580 },
        { key: Buffer.from('order-12'), partition: 0, timestamp: START_MS + 1200 },
      ].map((record) => ({ ...record, rawHeaders: [['source', Buffer.from('test')]] })),
    );
    await page.getByRole('link', { name: 'orders', exact: true }).click();
    await expectTexts(keysOf(page)).toEqual(['order-12', 'order-16', 'order-20']);
    await page.close();
  });

  test('notes that the keys fit another partitioner, and copies with it', async () => {
    const kafka = await startTestkit('cluster', { topics });
    const records = Array.from({ length: 20 }, (_, key) => ({ key, value: key }));
    await kafka.produce('orders-dlt', records, { partitioner: 'sarama' });
    const page = await openConsole(kafka, '#/topics/orders-dlt');
    await button(page, 'Copy to topic').click();
    await enter(page, 'To topic', 'orders');
    await page.getByText('partitioned as by sarama').waitFor();
    await page.getByLabel(/^Partitioner/).selectOption('sarama');
    await button(page, 'Count').click();
    await button(page, 'Copy 20 records').press('Enter');
    await page.getByText('Copied 20 records to orders.').waitFor();
    const placesIn = async (topic) => (await kafka.records(topic)).map((each) => `${each.key} ${each.partition}`);
    expect((await placesIn('orders')).sort()).toEqual((await placesIn('orders-dlt')).sort());
    await page.close();
  });

  test('stops a copy with an exact count, continues it without duplicates, and reports a failure', async () => {
    const kafka = await startTestkit('broker', { topics });
    await kafka.produce('orders-dlt', orders(0, 6000));
    const page = await openConsole(kafka, '#/topics/orders-dlt', { expectedErrors: /status of 4\d\d/ });
    const dialog = page.getByRole('dialog');
    await button(page, 'Copy to topic').click();
    await field(page, 'Keep partitions').check();
    await enter(page, 'To topic', 'small');
    await expectTexts(dialog.getByRole('alert')).toEqual([expect.stringContaining('has 1 partition')]);
    // The count cannot check a topic that is created after it.
    await enter(page, 'To topic', 'absent');
    await button(page, 'Copy 6,000 records').waitFor();
    await kafka.createTopic('absent');
    await button(page, 'Copy 6,000 records').click();
    await expectTexts(dialog.getByRole('alert')).toEqual([expect.stringContaining('has 1 partition')]);
    await screenshots(page, 'copy-error');
    await enter(page, 'To topic', 'orders');
    await button(page, 'Copy 6,000 records').waitFor();

    // The first step is made short, and is withheld until the user has stopped the copy.
    await page.route(
      '**/copy',
      async (route) => {
        await screenshots(page, 'copy-progress');
        await button(dialog, 'Stop').click();
        await route.continue({ postData: { ...route.request().postDataJSON(), stepMs: 1 } });
      },
      { times: 1 },
    );
    await button(page, 'Copy 6,000 records').click();
    await button(page, 'Continue').waitFor();
    const { length } = await kafka.records('orders');
    await expectTexts(dialog.getByRole('status')).toEqual([
      `Stopped. Copied ${length.toLocaleString('en')} of 6,000 records.`,
    ]);
    await page.keyboard.press('Enter');
    await page.getByText('Copied 6,000 records to orders.').waitFor();
    const keys = (await kafka.records('orders')).map(({ key }) => String(key));
    expect([keys.length, new Set(keys).size]).toEqual([6000, 6000]);
    await page.close();
  });

  test('resends to another topic, compresses and spreads', async () => {
    const kafka = await startTestkit('broker', { topics });
    // This value fits the small topic only if it is compressed.
    await kafka.produce('orders-dlt', [{ ...orders(2, 3)[0], value: 'retry '.repeat(300) }]);
    const page = await openConsole(kafka, '#/topics/orders-dlt?record=2:0');
    const dialog = page.getByRole('dialog');
    await button(page, 'Edit and resend').click();
    await field(page, 'To topic').fill('small');
    await dialog.getByLabel('Compression').selectOption('gzip');
    await screenshots(page, 'resend-elsewhere');
    await button(dialog, 'Produce').click();
    await page.getByRole('link', { name: 'Open the new record' }).click();
    await expectTexts(panelOf(page).locator('h2')).toEqual(['Partition 0, offset 0']);
    const { key, value, rawHeaders } = (await kafka.records('orders-dlt'))[0]!;
    expect(await kafka.records('small')).toMatchObject([{ key, value, rawHeaders }]);

    await page.evaluate("location.hash = '#/topics/orders'");
    await page.getByText('This topic has no records').waitFor();
    for (let count = 0; count < 3; count++) {
      await button(page, 'Produce').click();
      await dialog.getByLabel(/^Partition(?!er)/).selectOption('spread');
      await button(dialog, 'Produce').click();
      await dialog.waitFor({ state: 'detached' });
    }
    expect((await kafka.records('orders')).map(({ partition }) => partition).sort()).toEqual([0, 1, 2]);
    await page.close();
  });
});
