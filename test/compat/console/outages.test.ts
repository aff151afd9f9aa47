import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import {
  browser,
  buttonOf,
  closeDialog,
  expectTexts,
  openConsole,
  rowsOf,
  screenshots,
} from '../../support/clients/browser.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../support/toolchain.ts';
import { field, valuesOf } from './tools/records-page.ts';

const topics = [{ name: 'orders', records: [{ value: 'first' }] }];

describe.skipIf(browser.kind === 'missing')(suiteTitle('the console during an outage', browser), () => {
  test('says on each page that there is no quorum', async () => {
    const cluster = await startTestkit('cluster', { topics: [{ name: 'orders', partitions: 3 }] });
    await cluster.seek('billing', { topic: 'orders', to: 'earliest' });
    const options = { expectedErrors: /status of [45]\d\d/ };
    const page = await openConsole(cluster, '#/cluster?tab=partitions', options);
    const topic = await openConsole(cluster, '#/topics/orders?tab=partitions', options);
    for (const each of [page, topic]) await expectTexts(rowsOf(each, 'Partitions')).toHaveLength(3);
    await Promise.all([cluster.kill(2), cluster.kill(3)]);
    await expectTexts(rowsOf(page, 'Partitions').locator('td:nth-child(6)')).toEqual(Array(3).fill('unknown'));
    await field(page, 'Show').selectOption('problems');
    await expectTexts(rowsOf(page, 'Partitions').locator('td:nth-child(6)')).toContain('unknown');
    await expectTexts(rowsOf(topic, 'Partitions').locator('td:nth-child(5)')).toEqual(Array(3).fill('unknown'));
    await topic.close();
    for (const view of ['cluster', '', 'topics', 'topics/orders', 'groups', 'groups/billing', 'schemas', 'clients']) {
      await page.evaluate(`location.hash = '#/${view}'`);
      await page.getByText('The cluster has no quorum').waitFor();
      await expectTexts(page.getByText('Loading…')).toEqual([]);
      await screenshots(page, `no-quorum-${view.replace('/', '-')}`);
    }
    await page.evaluate("location.hash = '#/cluster'");
    await expectTexts(page.locator('.stats dd')).toEqual(['1 of 3', 'none', '53', 'unknown', 'unknown']);
    await cluster.restart(2);
    await page.getByText('The cluster has no quorum').waitFor({ state: 'detached' });
    await page.close();
  });

  test('keeps the drafts of a record and a schema across a restart', async () => {
    const first = await Broker.start({ port: 0, ephemeral: true, topics });
    onTestFinished(() => first.stop());
    const options = { expectedErrors: /net::ERR_|status of (404|503)/ };
    const [record, schema] = [
      await openConsole(first, '#/topics/orders', options),
      await openConsole(first, '#/schemas', options),
    ];
    await buttonOf(record, 'Produce').click();
    await record.getByRole('textbox', { name: 'Value', exact: true }).fill('draft');
    await buttonOf(schema, 'Register schema').click();
    await field(schema, 'Subject').fill('orders-key');
    await schema.locator('dialog textarea').fill('"string"');

    await first.stop();
    for (const page of [record, schema]) await page.getByText('The page reconnects').waitFor();
    const second = await Broker.start({ port: Number(first.bootstrapServers.split(':')[1]), ephemeral: true, topics });
    onTestFinished(() => second.stop());
    for (const page of [record, schema]) await page.getByText('The broker restarted').waitFor();
    await closeDialog(record, 'Produce');
    await expectTexts(valuesOf(record)).toEqual(['draft', 'first']);
    await closeDialog(schema, 'Register');
    expect(await second.schemas()).toMatchObject([{ subject: 'orders-key' }]);
    for (const page of [record, schema]) await page.close();
  });

  test('keeps the drafts of a resent record and a new version when a restart replaces their originals', async () => {
    const first = await Broker.start({ port: 0, ephemeral: true, topics });
    onTestFinished(() => first.stop());
    await first.registerSchema('orders-key', { schema: '"int"' });
    const options = { expectedErrors: /net::ERR_|status of (400|404|503)/ };
    const [record, schema] = [
      await openConsole(first, '#/topics/orders?record=0:0', options),
      await openConsole(first, '#/schemas/orders-key', options),
    ];
    await buttonOf(record, 'Edit and resend').click();
    await record.getByRole('textbox', { name: 'Value', exact: true }).fill('draft');
    await buttonOf(schema, 'New version').click();
    await schema.locator('dialog textarea').fill('"long"');

    await first.stop();
    for (const page of [record, schema]) await page.getByText('The page reconnects').waitFor();
    const port = Number(first.bootstrapServers.split(':')[1]);
    const second = await Broker.start({ port, ephemeral: true });
    onTestFinished(() => second.stop());
    // A poll begins only after the page has shown the result of the previous one.
    for (const [page, url] of [
      [record, /topic-statistics/],
      [schema, /orders-key/],
    ] as const) {
      for (let count = 0; count < 2; count++) await page.waitForResponse(url);
      expect(await page.locator('dialog').count(), String(url)).toBe(1);
    }
    await second.createTopic('orders');
    for (const page of [record, schema]) await buttonOf(page, 'Continue anyway').click();
    await closeDialog(record, 'Produce');
    await expectTexts(valuesOf(record)).toEqual(['draft']);
    await closeDialog(schema, 'Register');
    expect(await second.schemas()).toMatchObject([{ subject: 'orders-key' }]);
    for (const page of [record, schema]) await page.close();
  });

  test('keeps an unfinished filter and the dialog of a seek across a restart that deletes the group', async () => {
    const first = await Broker.start({ port: 0, ephemeral: true, topics });
    onTestFinished(() => first.stop());
    await first.seek('billing', { topic: 'orders', to: 'earliest' });
    const options = { expectedErrors: /net::ERR_|status of (404|503)/ };
    const list = await openConsole(first, '#/topics/orders', options);
    await field(list, 'Filter').fill('value.total >');
    const group = await openConsole(first, '#/groups/billing', options);
    await buttonOf(group, 'Seek').click();
    await group.getByLabel('Position').selectOption('offset');
    await group.getByRole('textbox', { name: 'Offset' }).fill('1');

    await first.stop();
    const second = await Broker.start({ port: Number(first.bootstrapServers.split(':')[1]), ephemeral: true, topics });
    onTestFinished(() => second.stop());
    for (const page of [list, group]) await page.getByText('The broker restarted').waitFor();
    expect(await field(list, 'Filter').inputValue()).toBe('value.total >');
    // The page has handled the first response when it polls again.
    for (const _poll of [1, 2]) await group.waitForResponse('**/groups/billing');
    await group.getByText('was deleted or replaced').waitFor();
    expect(await group.getByRole('textbox', { name: 'Offset' }).inputValue()).toBe('1');
    for (const page of [list, group]) await page.close();
  });

  test('shows the failure of a dialog that was closed, and says when an outcome is unknown', async () => {
    const kafka = await startTestkit('broker', {
      topics: [{ name: 'orders', configs: { 'cleanup.policy': 'compact' } }],
    });
    const page = await openConsole(kafka, '#/topics/orders', { expectedErrors: /net::ERR_|status of 4\d\d/ });
    const dialog = page.getByRole('dialog');
    await page.route('**/records', (route) => page.keyboard.press('Escape').then(() => route.continue()), { times: 1 });
    await buttonOf(page, 'Produce').click();
    await closeDialog(page, 'Produce');
    await page.getByText(/^Produce to orders: .*key/).waitFor();
    await screenshots(page, 'closed-dialog');

    await page.route('**/records', (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await buttonOf(page, 'Produce').click();
    await dialog.getByRole('textbox', { name: 'Key', exact: true }).fill('key');
    await buttonOf(dialog, 'Produce').click();
    await dialog.getByText('It is unknown whether this was done').waitFor();
    expect(await kafka.records('orders')).toHaveLength(1);

    const json = { code: 'OTTLA_REQUEST_FAILED', message: 'Timed out.', kafkaError: 'REQUEST_TIMED_OUT' };
    await page.route('**/records', (route) => route.fulfill({ status: 409, json }), { times: 1 });
    await buttonOf(dialog, 'Produce').click();
    await dialog.getByText('Timed out. It is unknown whether this was done').waitFor();
    await page.close();
  });

  test('says that its data is stale when the password has changed', async () => {
    const kafka = await startTestkit('broker', { topics, users: [{ username: 'admin', password: 'secret' }] });
    const httpCredentials = { username: 'carol', password: 'old' };
    await kafka.setUser('carol', { password: 'old' });
    const page = await openConsole(kafka, '#/topics/orders', { httpCredentials, expectedErrors: /status of 401/ });
    await expectTexts(valuesOf(page)).toEqual(['first']);
    await kafka.setUser('carol', { password: 'new' });
    await page.getByText('The broker no longer accepts this login').waitFor();
    await screenshots(page, 'password-changed');
    await kafka.setUser('carol', { password: 'old' });
    await page.getByText('The broker no longer accepts this login').waitFor({ state: 'detached' });
    await page.close();
  });
});
