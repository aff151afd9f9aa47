import { describe, expect, test } from 'vitest';
import { browser, expectTexts, openConsole, rowsOf, screenshots } from '../../../support/clients/browser.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../../support/toolchain.ts';
import {
  button,
  downloadedKeys,
  enter,
  field,
  keysOf,
  oldestFirst,
  orderKeys,
  orders,
  panelOf,
  START_MS,
  valuesOf,
} from './records-page.ts';

const topics = [{ name: 'orders', partitions: 3 }];

describe.skipIf(browser.kind === 'missing')(suiteTitle('finding and reading records in the console', browser), () => {
  test('filters the list, new records and downloads, and explains errors and failures', async () => {
    const kafka = await startTestkit('broker', { topics });
    await kafka.produce('orders', orders(0, 16));
    const page = await openConsole(kafka, '#/topics/orders', { expectedErrors: /status of 400/ });
    await enter(page, 'Filter', 'value.total > > 10');
    await page.getByRole('alert').waitFor();
    expect(await field(page, 'Filter').getAttribute('aria-invalid')).toBe('true');
    await button(page, 'Filter help').click();
    await screenshots(page, 'filter-error');
    const examples = await page.getByRole('region', { name: 'Filter language' }).getByRole('button').all();
    for (const example of examples.toReversed()) {
      await example.click();
      const response = page.waitForResponse('**/browse');
      await page.keyboard.press('Enter');
      expect(await (await response).json(), page.url()).toMatchObject({ failures: { count: 0 } });
    }
    await page.reload();
    await expectTexts(keysOf(page)).toEqual(['order-12', 'order-14']);
    // Order 16 is late, so its timestamp is before that of order 12.
    await kafka.produce('orders', orders(16, 18));
    await expectTexts(keysOf(page)).toEqual(['order-16', 'order-12', 'order-14']);
    await page.getByRole('searchbox').fill('failed');
    await expectTexts(keysOf(page)).toEqual(['order-16', 'order-12']);
    expect(await downloadedKeys(page)).toEqual(['order-12', 'order-16']);

    await page.getByRole('searchbox').fill('');
    await enter(page, 'Filter', 'value.totl > 10');
    await expectTexts(page.locator('.empty')).toEqual([expect.stringMatching(/^No matches.* 18 records.*totl/)]);
    await kafka.produce('orders', orders(18, 19));
    await expectTexts(page.locator('.empty')).toEqual([expect.stringMatching(/ 19 records.*totl/)]);
    await screenshots(page, 'filter-failures');

    // The first page is made short and the second is withheld, as in the search of a large topic.
    await kafka.produce('orders', orders(19, 240));
    let pageCount = 0;
    await page.route('**/browse', async (route) => {
      if (++pageCount === 1) await route.continue({ postData: { ...route.request().postDataJSON(), limit: 1 } });
      else if (pageCount > 2) await route.continue();
    });
    await enter(page, 'Filter', 'value.total in [5, 200] || value.totl > 10');
    await expect.poll(() => pageCount, { timeout: 60_000 }).toBe(2);
    await page.getByRole('progressbar', { name: 'Search progress' }).waitFor();
    await screenshots(page, 'filter-progress');
    await button(page, 'Stop').click();
    await button(page, 'Continue the search').click();
    await expectTexts(keysOf(page)).toEqual(['order-200', 'order-5']);
    await expectTexts(page.locator('.record-failures')).toEqual([expect.stringMatching(/ 238 records/)]);
    await button(page, 'Clear the filter').click();
    await expectTexts(keysOf(page)).toHaveLength(50);
    await page.close();
  });

  test('lists the oldest first, and follows the end without a gap', async () => {
    const kafka = await startTestkit('cluster', { topics });
    const written = [
      ...orders(0, 64),
      ...orders(64, 140).map((order) => ({ ...order, partition: 0 })),
      ...orders(140, 600),
    ];
    const write = (start: number, end: number) => kafka.produce('orders', written.slice(start, end));
    await write(0, 60);
    const page = await openConsole(kafka, '#/topics/orders');
    await field(page, 'Order').selectOption('Oldest first');
    const listed = oldestFirst(written.slice(0, 60)).slice(0, 50);
    await expectTexts(keysOf(page)).toEqual(listed);
    // Order 62 is older than the last row, and is listed nevertheless.
    await write(60, 63);
    await button(page, 'Show newer').click();
    listed.push(...oldestFirst(written.slice(0, 63).filter(({ key }) => !listed.includes(key))));
    await expectTexts(keysOf(page)).toEqual(listed);
    await write(63, 64);
    listed.push('order-63');
    await expectTexts(keysOf(page)).toEqual(listed);
    await write(64, 140);
    listed.push(...orders(64, 140).map(({ key }) => key));
    await expectTexts(keysOf(page)).toEqual(listed);

    // Orders 136 and 137 follow order 135 in its partition, but have earlier timestamps.
    await enter(page, 'Go to offset or time', String(START_MS + 13_500));
    await page.reload();
    await expectTexts(keysOf(page)).toEqual(orderKeys(135, 138, 139));
    await expectTexts(page.locator('.record-status')).toEqual(['Live']);
    await screenshots(page, 'oldest-first');
    expect(await downloadedKeys(page)).toEqual(orderKeys(135, 138, 139));
    await enter(page, 'Go to offset or time', '98');
    await page.getByText('No records at or after this offset').waitFor();
    await write(140, 141);
    await write(141, 142);
    await expectTexts(keysOf(page)).toEqual(['order-141']);
    await button(page, 'Show the oldest').click();
    await write(142, 600);
    const all = oldestFirst(written);
    for (let end = 50; end <= 500; end += 50) {
      await expectTexts(keysOf(page).last()).toEqual([all[end - 1]]);
      await button(page, 'Show newer').click();
    }
    await expectTexts(keysOf(page)).toEqual(all.slice(50, 550));
    await button(page, 'Show the oldest').click();
    await expectTexts(keysOf(page)).toEqual(all.slice(0, 50));
    await page.close();
  });

  test.each([false, true])(
    'offers a column only on the current line, unless the screen has touch (%s)',
    async (hasTouch) => {
      const kafka = await startTestkit('broker', { topics });
      await kafka.produce('orders', orders(0, 8));
      const page = await openConsole(kafka, '#/topics/orders?record=1:2', { hasTouch });
      const opacities = () =>
        page
          .locator('.json-tree .column-button')
          .evaluateAll((all) => all.map((each) => getComputedStyle(each).opacity).join(''));
      await expect.poll(opacities).toMatch(hasTouch ? /^1{3,}$/ : /^0{3,}$/);
      await page.getByRole('treeitem').nth(1).hover();
      await page.getByRole('treeitem').nth(2).focus();
      expect(await opacities()).toMatch(hasTouch ? /^1+$/ : /^110+$/);
    },
  );

  test('shows chosen fields as columns, and remembers them', async () => {
    const kafka = await startTestkit('broker', { topics });
    await kafka.produce('orders', orders(0, 8));
    const page = await openConsole(kafka, '#/topics/orders?record=1:2', { expectedErrors: /status of 400/ });
    const cells = rowsOf(page, 'Records').first().locator('td:nth-child(n+5):not(:last-child)');
    await page.getByRole('treeitem').first().focus();
    for (const key of ['ArrowDown', 'Tab', 'Enter']) await page.keyboard.press(key);
    await button(page, 'Show value.customer["first-name"] as a column').click();
    await expectTexts(cells).toEqual(['7', 'Ada 7']);
    await screenshots(page, 'columns-record');

    await button(page, 'Columns').click();
    await field(page, 'value.total').uncheck();
    await field(page, 'value.items[0].quantity').check();
    await field(page, 'headers.source').check();
    await enter(page, 'Add an expression', 'size(');
    await page.getByRole('dialog').getByRole('alert').waitFor();
    await screenshots(page, 'columns-dialog');
    await enter(page, 'Add an expression', 'size(value.items)');
    await expectTexts(cells).toEqual(['Ada 7', '1', 'web', '1']);
    const linked = await openConsole(kafka, new URL(page.url()).hash);
    await linked.getByRole('columnheader', { name: 'size(value.items)' }).waitFor();
    await linked.close();
    await page.locator('a.parent').click();
    await page.reload();
    await page.getByRole('link', { name: 'orders', exact: true }).press('Enter');
    await expectTexts(cells).toEqual(['Ada 7', '1', 'web', '1']);
    await kafka.produce('orders', [{ value: { items: [] } }]);
    await expectTexts(cells).toEqual(['–', '–', '–', '0']);
    await screenshots(page, 'columns');
    await page.close();
  });

  test('shows JSON escapes as text, and each match within its row', async () => {
    const kafka = await startTestkit('broker', { topics });
    const escaped = '{"customer": "M\\u00fcller", "gr\\u00fc\\u00df": "\\u001b\\u202e"}';
    const padding = 'com.example.orders '.repeat(100);
    await kafka.produce('orders', [
      { key: 'escaped', value: escaped },
      { key: 'event', value: { specversion: '1.0', type: padding, data: { customer: 'Müller', note: padding } } },
      { key: `${padding}Müller`, value: { total: 3 } },
      { key: 'header', value: { total: 4 }, headers: { reason: `${padding}unknown customer Müller` } },
    ]);
    const page = await openConsole(kafka, '#/topics/orders');
    const row = rowsOf(page, 'Records').filter({ hasText: 'escaped' });
    await expectTexts(row.locator('.record-value')).toEqual(['{"customer": "Müller", "grüß": "\\u001b\\u202e"}']);
    await row.click();
    await expectTexts(page.getByRole('treeitem')).toEqual([
      '{2 keys}',
      '"customer": "Müller"',
      '"grüß": "\\u001b\\u202e"',
    ]);
    await button(page, 'Edit and resend').click();
    await button(page.getByRole('dialog'), 'Produce').click();
    const stored = await kafka.records('orders', { atLeast: 5 });
    expect(stored.filter((record) => record.text() === escaped)).toHaveLength(2);
    await page.getByRole('dialog').waitFor({ state: 'detached' });

    const marks = rowsOf(page, 'Records').locator('mark');
    for (const columns of [[], ['value.total', 'value.customer']]) {
      const query = new URLSearchParams({ search: 'müller', show: JSON.stringify({ columns }) });
      await page.evaluate(`location.hash = '#/topics/orders?${query}'`);
      await expectTexts(page.getByRole('columnheader')).toHaveLength(5 + columns.length);
      await expectTexts(marks).toEqual(Array(5).fill('Müller'));
      await screenshots(page, `matches-${columns.length}-columns`);
      for (const width of [400, 1280]) {
        await page.setViewportSize({ width, height: 800 });
        const areVisible = await marks.evaluateAll((all) =>
          all.map((mark) => {
            const { left, right, top } = mark.getBoundingClientRect();
            return [left + 3, right - 3].every((x) => mark.ownerDocument.elementFromPoint(x, top + 5) === mark);
          }),
        );
        expect(areVisible, `at ${width} pixels`).toEqual(Array(5).fill(true));
      }
    }
    await page.close();
  });

  test('reads binary keys, values and headers as numbers, and decodes committed offsets', async () => {
    const kafka = await startTestkit('broker', { topics: [{ name: 'counts' }] });
    const hex = (digits: string) => Buffer.from(digits, 'hex');
    const headers = {
      'kafka_dlt-exception-stacktrace': 'at com.example.Listener.receive '.repeat(40),
      'kafka_dlt-original-partition': hex('00000002'),
      'kafka_dlt-original-offset': hex('00000000000004d2'),
    };
    await kafka.produce('counts', [
      { key: 'text', value: 'other', partition: 0 },
      { key: hex('0020000000000001'), value: hex('fffffffe'), headers, partition: 0 },
    ]);
    const page = await openConsole(kafka, '#/topics/counts?record=0:1');
    await field(page, 'Read the key as').selectOption('int64');
    await field(page, 'Read the value as').selectOption('int32');
    await field(page, 'Read kafka_dlt-original-offset as').selectOption('int64');
    await button(page, 'Show headers["kafka_dlt-original-offset"] as a column').click();
    await page.reload();
    await expectTexts(keysOf(page)).toEqual(['9007199254740993', 'text']);
    await expectTexts(valuesOf(page)).toEqual(['-2', 'other']);
    await expectTexts(panelOf(page).locator('section > .value-view pre')).toEqual(['-2', '9007199254740993']);
    await expectTexts(panelOf(page).locator('dd > bdi')).toEqual(['0x00000002', '1234']);
    await field(page, 'Read kafka_dlt-original-offset as').focus();
    await screenshots(page, 'binary');
    await expectTexts(rowsOf(page, 'Records').locator('td:nth-child(5)')).toEqual(['1234', '–']);
    await field(page, 'Read the value as').selectOption('Automatic');
    await expectTexts(valuesOf(page)).toEqual(['0xfffffffe', 'other']);

    await kafka.seek('billing', { topic: 'counts', to: 'latest' });
    await page.evaluate("location.hash = '#/topics/__consumer_offsets'");
    await keysOf(page).filter({ hasText: '"counts"' }).click();
    await expectTexts(page.getByRole('treeitem')).toContain('"offset": 2');
    await screenshots(page, 'consumer-offsets');
    await page.close();
  });
});
