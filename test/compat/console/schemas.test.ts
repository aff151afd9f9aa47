import { readFile } from 'node:fs/promises';
import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { browser, expectTexts, openConsole, rowsOf, screenshots } from '../../support/clients/browser.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../support/toolchain.ts';

const MARKUP = '<img src=x onerror=alert(1)>';
const MONEY = '{"type":"record","name":"Money","fields":[{"name":"cents","type":"long","default":9007199254740993}]}';
const SHOP = 'syntax = "proto3"; package shop; message Cart { string id = 1; } message Line { int64 units = 1; }';

const order = (...fields: object[]) =>
  JSON.stringify({ type: 'record', name: 'Order', doc: MARKUP, fields: [{ name: 'id', type: 'long' }, ...fields] });
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const link = (page: Page, name: string) => page.getByRole('link', { name, exact: true });
const field = (page: Page, name: string) => page.getByRole('dialog').getByLabel(name, { exact: true });
const region = (page: Page, name: string) => page.getByRole('region', { name, exact: true });
const schemaBox = (page: Page) => page.getByRole('dialog').locator('textarea');
const expectNotice = (page: Page, pattern: RegExp) =>
  expectTexts(page.getByRole('dialog').locator('.notice')).toEqual([expect.stringMatching(pattern)]);
const press = (page: Page, name: string) => page.getByRole('dialog').getByRole('button', { name, exact: true }).click();

async function submit(page: Page, name: string): Promise<void> {
  await press(page, name);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

describe.skipIf(browser.kind === 'missing')(suiteTitle("the console's schemas", browser), () => {
  test('leads from an empty registry through registration, evolution and comparison to deletion', async () => {
    const kafka = await startTestkit('broker');
    const page = await openConsole(kafka, '#/schemas', { expectedErrors: /status of 4\d\d/ });
    await page.getByText(`schema.registry.url=${kafka.schemaRegistryUrl}`).waitFor();
    await screenshots(page, 'schemas-empty');

    const money = `types/${MARKUP}?`;
    await kafka.registerSchema(money, { schema: MONEY });
    const total = { name: 'total', type: 'Money' };
    await button(page, 'Register schema').click();
    await field(page, 'Subject').fill('orders-value');
    await schemaBox(page).fill(order(total));
    await press(page, 'Check');
    await expectNotice(page, /Money/);
    await press(page, 'Add reference');
    await field(page, 'Reference 1 name').fill('Money');
    await field(page, 'Reference 1 subject').fill(money);
    await press(page, 'Check');
    await expectNotice(page, /valid and compatible/);
    await screenshots(page, 'schema-register');
    expect(await kafka.schemas()).toHaveLength(1);
    await submit(page, 'Register');
    await expectTexts(region(page, 'Schema')).toEqual([expect.stringContaining(`"doc": "${MARKUP}"`)]);
    await screenshots(page, 'subject');

    await region(page, 'References').getByRole('link').click();
    await expectTexts(page.locator('h1')).toEqual([money]);
    await expectTexts(region(page, 'Schema')).toEqual([expect.stringContaining('"default": 9007199254740993')]);
    await button(page, 'Delete').click();
    await press(page, 'Delete subject');
    await expectNotice(page, /refer/i);
    await press(page, 'Cancel');
    await region(page, 'Referenced by').getByRole('link', { name: 'orders-value, version 1' }).click();
    await expectTexts(page.locator('h1')).toEqual(['orders-value']);

    const [note, rank] = [
      { name: 'note', type: 'string' },
      { name: 'rank', type: 'int' },
    ];
    await button(page, 'New version').click();
    await schemaBox(page).fill(order(total, note, rank));
    await press(page, 'Register');
    await expectTexts(page.getByLabel('Problems').getByRole('listitem')).toEqual([
      expect.stringMatching(/note.*default/),
      expect.stringMatching(/rank.*default/),
    ]);
    await screenshots(page, 'schema-problems');
    await schemaBox(page).fill(order(total, { ...note, default: '' }));
    await submit(page, 'Register');
    await button(page, 'Delete version 2').waitFor();

    await button(page, 'Change').click();
    await page.getByRole('dialog').getByLabel('Level').selectOption('NONE');
    await screenshots(page, 'compatibility');
    await submit(page, 'Save');
    await expectTexts(page.locator('.stats dd')).toEqual(['2', '2', 'NONE Change']);
    await kafka.registerSchema('orders-value', { schema: order(rank) });
    await page.getByLabel('Version', { exact: true }).selectOption('3');
    await page.getByLabel('Compare with').selectOption('1');
    await page.reload();
    await expectTexts(page.getByRole('deletion')).toEqual([
      `// Reference Money: ${money}, version 1`,
      '{"name": "total", "type": "Money"}',
    ]);
    await expectTexts(page.getByRole('insertion')).toEqual(['{"name": "rank", "type": "int"}']);
    await screenshots(page, 'schema-difference');
    await button(page, 'Change').click();
    await page.getByRole('dialog').getByLabel('Level').selectOption('');
    await submit(page, 'Save');

    const { id } = await kafka.schema('orders-value');
    await button(page, 'Delete version 3').click();
    await screenshots(page, 'delete-version');
    await submit(page, 'Delete version');
    await expectTexts(page.locator('.stats dd')).toEqual(['2', '2', 'BACKWARD Change']);
    await page.getByLabel('Views').getByRole('link', { name: 'Schemas' }).click();
    await page.getByLabel('Filter subjects').waitFor();
    await screenshots(page, 'schemas');
    await page.getByLabel('Filter subjects').fill(String(id));
    await link(page, `Look up ID ${id}`).click();
    await page.getByText('All versions with this schema were deleted.').waitFor();
    await screenshots(page, 'schema-id');

    await page.evaluate(`location.hash = '#/schemas/orders-value'`);
    await button(page, 'Delete').click();
    await field(page, 'Delete permanently').check();
    await submit(page, 'Delete subject');
    await expectTexts(rowsOf(page, 'Subjects')).toEqual([`${money} Avro 1 1`]);
    await page.evaluate(`location.hash = '#/schemas?id=${id}'`);
    await page.getByText('No schema has this ID').waitFor();
  });

  test("links a refused registration to its subject, and an ID to the schema of the subject's context", async () => {
    const kafka = await startTestkit('broker');
    const subject = ':.test:money';
    await kafka.registerSchema('other', { schema: '"string"' });
    await kafka.registerSchema(subject, { schema: MONEY });
    const response = await fetch(`${kafka.schemaRegistryUrl}/subjects/${subject}/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema: '"int"' }),
    });
    expect(response.status).toBe(409);
    const page = await openConsole(kafka, '#/clients');
    await link(page, subject).click();
    await link(page, 'ID 1').click();
    await expectTexts(rowsOf(page, 'Registered as')).toEqual([`${subject}, version 1`]);
    await expectTexts(region(page, 'Schema')).toEqual([expect.stringContaining('cents')]);
  });

  test('filters 10,000 subjects', async () => {
    const kafka = await startTestkit('broker');
    await kafka.registerSchema('first', { schema: '"string"' });
    const records = Array.from({ length: 9999 }, (_, index) => {
      const version = { subject: `topic-${index}-value`, version: 1 };
      return {
        key: JSON.stringify({ keytype: 'SCHEMA', ...version, magic: 1 }),
        value: JSON.stringify({ ...version, id: 1, schema: '"string"', deleted: false }),
      };
    });
    await kafka.produce('_schemas', records);
    const page = await openConsole(kafka, '#/schemas');
    await page.getByText('10,000 subjects').waitFor();
    await button(page, 'Show more (9,800 left)').waitFor();
    await page.getByLabel('Filter subjects').fill('C-9876');
    await expectTexts(rowsOf(page, 'Subjects')).toEqual(['topic-9876-value Avro 1 1']);
  });

  test('produces, shows, searches and downloads records in decoded form', async () => {
    const kafka = await startTestkit('broker', { topics: [{ name: 'orders' }] });
    await kafka.registerSchema('orders-key', { schema: '"string"' });
    await kafka.registerSchema('orders-value', { schema: order({ name: 'note', type: 'string' }) });
    await kafka.produce('orders', [{ value: Buffer.from([0, 0, 0, 0, 99, 2]) }]);
    const page = await openConsole(kafka, '#/topics/orders', { expectedErrors: /status of 400/ });
    await button(page, 'Produce').click();
    await expect.poll(() => field(page, 'Value').inputValue(), { timeout: 10_000 }).toMatch(/"id": 0,\s+"note": ""/);
    await press(page, 'Send the value without a schema');
    await expect.poll(() => field(page, 'Key').inputValue(), { timeout: 10_000 }).toBe('""');
    await field(page, 'Key').fill('ann');
    await field(page, 'Value').fill('{"id": 9007199254740993, "note": 5}');
    await press(page, 'Encode with orders-value');
    await press(page, 'Produce');
    await expectNotice(page, /^value\.note must be a string/);
    await screenshots(page, 'produce-schema');
    const json = `{"id":9007199254740993,"note":"${MARKUP}"}`;
    await field(page, 'Value').fill(json);
    const [tab] = await Promise.all([
      page.waitForEvent('popup'),
      link(page, 'Show the schema in a new tab').last().click(),
    ]);
    await expectTexts(tab.locator('h1')).toEqual(['orders-value']);
    await tab.close();
    await submit(page, 'Produce');
    await expectTexts(rowsOf(page, 'Records')).toEqual([
      expect.stringContaining(`"ann" ${json}`),
      expect.stringMatching(/not decoded ?0x000000006302$/),
    ]);

    const value = region(page, 'Value');
    await button(page, 'Open offset 0 of partition 0').click();
    await expectTexts(value).toEqual([expect.stringMatching(/Not decoded: .*99.* 00 00 00 00 63 02/)]);
    await screenshots(page, 'record-not-decoded');
    await button(page, 'Open offset 1 of partition 0').click();
    await expectTexts(value.getByRole('treeitem')).toEqual([
      '{2 keys}',
      '"id": 9007199254740993',
      `"note": "${MARKUP}"`,
    ]);
    await link(page, 'orders-value, version 1').waitFor();
    await screenshots(page, 'record-decoded');
    await value.getByRole('button', { name: 'Hex' }).click();
    await expectTexts(value.locator('pre')).toEqual([expect.stringMatching(/^00000000 00 00 00 00 02 82 80 80 /)]);

    await page.getByLabel('Search', { exact: true }).fill('740993');
    await expectTexts(rowsOf(page, 'Records')).toEqual([expect.stringContaining(json)]);
    await button(page, 'Download').click();
    const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Download')]);
    expect(await readFile(await download.path(), 'utf8')).toContain(`"decodedValue":${json}`);
    await button(page, 'Open offset 1 of partition 0').click();
    await link(page, 'orders-key, version 1').click();
    await expectTexts(page.locator('.schema-text')).toEqual(['"string"']);
  });

  test("shows Avro's times as text, and resends their numbers", async () => {
    const kafka = await startTestkit('broker');
    const at = { name: 'at', type: ['string', { type: 'long', logicalType: 'timestamp-millis' }] };
    const days = { name: 'days', type: { type: 'array', items: { type: 'int', logicalType: 'date' } } };
    await kafka.registerSchema('orders-value', { schema: order(at, days) });
    const value = { id: 1, at: 1738315800000, days: [20119] };
    await kafka.produce('orders', [{ value }], { valueSchema: 'orders-value' });
    const page = await openConsole(kafka, '#/topics/orders?record=0:0');
    await expectTexts(region(page, 'Value').locator('time')).toEqual(['2025-01-31T09:30:00Z', '2025-01-31']);
    await screenshots(page, 'avro-times');
    await button(page, 'Edit and resend').click();
    await field(page, 'Value').fill((await field(page, 'Value').inputValue()).replace('"id": 1', '"id": 2'));
    await submit(page, 'Produce');
    expect((await kafka.records('orders', { decode: true }))[1]?.decodedValue).toEqual({ ...value, id: 2 });
    await button(page, 'Close').click();
    await page.mouse.move(0, 0);
    await expectTexts(page.locator('td.record-value')).toEqual(
      [2, 1].map((id) => `{"id":${id},"at":"2025-01-31T09:30:00Z","days":["2025-01-31"]}`),
    );
  });

  test('filters and resends an Any whose type is in another subject', async () => {
    const kafka = await startTestkit('broker');
    const schema =
      'syntax = "proto3"; import "google/protobuf/any.proto"; message Event { google.protobuf.Any body = 1; }';
    await kafka.registerSchema('events-value', { type: 'PROTOBUF', schema });
    await kafka.registerSchema('shop', { type: 'PROTOBUF', schema: SHOP });
    const event = (id: string) => ({ body: { '@type': 'x/shop.Cart', id } });
    await kafka.produce('events', [{ value: event('first') }, { value: event('other') }], {
      valueSchema: 'events-value',
    });
    const page = await openConsole(
      kafka,
      `#/topics/events?record=0:0&filter=${encodeURIComponent('value.body.id != "other"')}`,
    );
    await button(page, 'Edit and resend').click();
    await field(page, 'Value').fill((await field(page, 'Value').inputValue()).replace('first', 'edited'));
    await submit(page, 'Produce');
    await button(page, 'Close').click();
    await page.mouse.move(0, 0);
    await expectTexts(page.locator('td.record-value')).toEqual(
      ['edited', 'first'].map((id) => JSON.stringify(event(id))),
    );
  });

  test("resends a record with its own schema, message and place of the schema's ID", async () => {
    const kafka = await startTestkit('broker', { topics: [{ name: 'lines' }] });
    const { id } = await kafka.registerSchema('lines-value', { type: 'PROTOBUF', schema: SHOP });
    await kafka.registerSchema('lines-key', { type: 'JSON', schema: { type: 'object' } });
    const options = {
      keySchema: 'lines-key',
      valueSchema: id,
      valueMessage: 'shop.Line',
      schemaIdIn: 'header',
    } as const;
    await kafka.produce('lines', [{ key: { n: 1 }, value: { units: 1 }, headers: { trace: 'a' } }], options);
    await kafka.registerSchema('lines-value', { type: 'PROTOBUF', schema: `${SHOP} message Later {}` });
    const page = await openConsole(kafka, '#/topics/lines?record=0:0');
    await link(page, 'lines-value, version 1').waitFor();
    await button(page, 'Edit and resend').click();
    await screenshots(page, 'resend-decoded');
    await submit(page, 'Produce');
    await button(page, 'Edit and resend').click();
    const shown = await field(page, 'Value').inputValue();
    await field(page, 'Value').fill(shown.replace('"1"', '9223372036854775807'));
    await press(page, "Edit the value's bytes");
    expect(await field(page, 'Value').inputValue()).toBe('08 01');
    await press(page, 'Edit the decoded value');
    await field(page, 'Key').fill('{\n  "n": 9007199254740993\n}');
    await submit(page, 'Produce');

    const [stored, unchanged, edited] = await kafka.records('lines', { atLeast: 3, decode: true });
    expect([unchanged?.value, unchanged?.rawHeaders]).toEqual([stored?.value, stored?.rawHeaders]);
    expect(edited).toMatchObject({
      key: Buffer.from('{"n":9007199254740993}'),
      decodedValue: { units: '9223372036854775807' },
      valueSchema: { id, message: 'shop.Line', idIn: 'header' },
    });
    expect(edited?.rawHeaders.map(([name]) => name).sort()).toEqual(['__key_schema_id', '__value_schema_id', 'trace']);
  });

  test('explains a registry that is off, and still shows and produces records', async () => {
    const config = { 'ottla.schema.registry.enable': false };
    const kafka = await startTestkit('broker', { config, topics: [{ name: 'plain' }] });
    const page = await openConsole(kafka, '#/schemas', { expectedErrors: /status of \d+ .*\/schemas/ });
    await page.getByText('The schema registry is off').waitFor();
    await screenshots(page, 'schemas-off');
    await page.evaluate(`location.hash = '#/schemas?id=1'`);
    await expectTexts(page.locator('h1')).toEqual(['ID 1']);
    await page.getByText('The schema registry is off').waitFor();
    await page.evaluate(`location.hash = '#/topics/plain'`);
    await button(page, 'Produce').click();
    await field(page, 'Value').fill('hello');
    await submit(page, 'Produce');
    await expectTexts(rowsOf(page, 'Records')).toEqual([expect.stringMatching(/ hello$/)]);
  });

  test('names the permission that a user lacks', async () => {
    const [admin, bob] = [
      { username: 'admin', password: 'admin-secret' },
      { username: 'bob', password: 'bob-secret' },
    ];
    const kafka = await startTestkit('broker', { users: [admin, bob], acl: true });
    await kafka.registerSchema('money', { schema: MONEY });
    const expectedErrors = /status of 40[13]/;
    const restricted = await openConsole(kafka, '#/schemas', { httpCredentials: bob, expectedErrors });
    await restricted.getByText('They need the Read or Write permission on at least one topic.').waitFor();
    await screenshots(restricted, 'schemas-restricted');
    const page = await openConsole(kafka, '#/schemas?id=1', { httpCredentials: admin, expectedErrors });
    await link(page, 'money, version 1').waitFor();
  });
});
