// The console's dialog writes what `ottla produce` writes, and Confluent's deserializers read it.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { browser, expectTexts, openConsole, screenshots } from '../../support/clients/browser.ts';
import { clientCli, outputOf } from '../../support/clients/client-cli.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { runOrThrow } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { preparePrograms, SCHEMA_FILES } from './clients/programs.ts';

const programs = await preparePrograms();
const toolchain = programs.kind === 'missing' ? programs : browser;
const ORDER = { id: 2, customer: { name: '李' }, note: 'gift' };
const TEXT = JSON.stringify(ORDER, null, 1);
const EXTENSIONS = { AVRO: 'avsc', PROTOBUF: 'proto', JSON: 'json' };

const field = (page: Page, name: string) => page.getByRole('dialog').getByLabel(name, { exact: true });
const press = (page: Page, name: string) => page.getByRole('dialog').getByRole('button', { name, exact: true }).click();
const open = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const recordOf = (name: string, fields: object[]) => ({ schema: { type: 'record', name, fields } });

async function submit(page: Page): Promise<void> {
  await press(page, 'Produce');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

async function resend(page: Page, topic: string): Promise<void> {
  await open(page, 'Edit and resend');
  await page.getByLabel('To topic').fill(topic);
  await submit(page);
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle("the console's writes", toolchain), () => {
  test.each(Object.entries(EXTENSIONS))(
    'are read as %s, also if the dialog knows no schema yet',
    async (type, extension) => {
      const kafka = await startTestkit('broker', { topics: [{ name: 'orders' }] });
      const source = (name: string) => readFileSync(join(SCHEMA_FILES, `${name}.${extension}`), 'utf8');
      const name = type === 'AVRO' ? 'shop.Customer' : `customer.${extension}`;
      await kafka.registerSchema('customer', { type, schema: source('customer') });
      const references = [{ name, subject: 'customer', version: 1 }];
      await kafka.registerSchema('orders-value', { type, schema: source('order-2'), references });
      await kafka.registerSchema('orders-key', { schema: '"string"' });
      await kafka.registerSchema('other-value', { type: 'JSON', schema: {} });
      await kafka.produce('plain', [{ key: '123', value: ORDER }]);
      await kafka.produce('other', [{ key: '123', value: ORDER }], {
        valueSchema: 'other-value',
        schemaIdIn: 'header',
      });
      await outputOf(clientCli('-b', kafka.bootstrapServers)(`produce orders --key 123 ${JSON.stringify(ORDER)}`));

      const page = await openConsole(kafka, '#/topics/orders');
      await page.route('**/topics/orders/schemas', () => {});
      await open(page, 'Produce');
      await field(page, 'Key').fill('123');
      await field(page, 'Value').fill(TEXT);
      await submit(page);
      await page.unrouteAll();
      for (const topic of ['plain', 'other']) {
        await page.evaluate(`location.hash = '#/topics/${topic}?record=0:0'`);
        await expectTexts(page.locator('h1')).toEqual([topic]);
        await resend(page, 'orders');
      }

      const [first, ...written] = await kafka.records('orders');
      const contentOf = ({ key, value, rawHeaders }) => ({ key, value, rawHeaders });
      expect(written.map(contentOf)).toEqual(Array(3).fill(contentOf(first)));
      const { commands, descriptors } = toolsOf(programs);
      const input = `read\t${type}\torders\t${written[0]!.value!.toString('hex')}\t\n`;
      for (const [command, ...args] of [commands.python, commands['confluent-js']]) {
        const printed = await runOrThrow(
          command!,
          [...args, kafka.schemaRegistryUrl, '', '', SCHEMA_FILES, descriptors],
          { input },
        );
        expect(JSON.parse(printed)).toEqual(ORDER);
      }
    },
  );

  test('follow a mapping to an older ID, and can do without it', async () => {
    const kafka = await startTestkit('broker');
    const total = { name: 'total', type: 'long' };
    const { id } = await kafka.registerSchema('shop', recordOf('Order', [total]));
    await kafka.registerSchema('shop', recordOf('Order', [total, { name: 'note', type: 'string', default: '' }]));
    await kafka.registerSchema('name', { schema: '"string"' });
    await kafka.createTopic('orders', { configs: { 'ottla.value.schema': id } });
    const page = await openConsole(kafka, '#/topics/orders', { expectedErrors: /status of 400/ });

    await open(page, 'Produce');
    await expect.poll(() => field(page, 'Value').inputValue(), { timeout: 10_000 }).toMatch(/^\{\s*"total": 0\s*\}$/);
    expect(await field(page, 'Value schema').inputValue()).toBe(String(id));
    await press(page, 'Encode the key with a schema');
    await field(page, 'Key schema').fill('name');
    await field(page, 'Key').fill('7');
    await field(page, 'Value').fill('{"total":12}');
    await screenshots(page, 'produce-mapped');
    await submit(page);

    await open(page, 'Produce');
    await field(page, 'Value').fill('poison');
    await press(page, 'Produce');
    await page.getByText('send it without a schema').waitFor();
    await press(page, 'Send the value without a schema');
    await submit(page);
    const [mapped, poison] = await kafka.records('orders');
    expect([mapped!.decodedKey, mapped!.value, poison!.text()]).toEqual(['7', Buffer.of(24), 'poison']);
  });

  test('keep the record of an Avro union, and the own schema in a topic that has none', async () => {
    const kafka = await startTestkit('broker');
    const [placed, cancelled] = ['Placed', 'Cancelled'].map((name) => recordOf(name, [{ name: 'id', type: 'int' }]));
    await kafka.registerSchema('cancelled-value', cancelled!);
    await kafka.registerSchema('events-value', { schema: [placed!.schema, cancelled!.schema] });
    await kafka.produce('cancelled', [{ value: { id: 1 } }]);
    const page = await openConsole(kafka, '#/topics/cancelled?record=0:0');
    for (const topic of ['events', 'retries']) await resend(page, topic);

    expect((await kafka.records('events'))[0]!.json()).toEqual({ Cancelled: { id: 1 } });
    expect((await kafka.records('retries'))[0]!.value).toEqual((await kafka.records('cancelled'))[0]!.value);
  });
});
