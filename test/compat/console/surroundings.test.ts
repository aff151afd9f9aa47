// The console works while leaders change, and behind each kind of login.
import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { browser, buttonOf, closeDialog, expectTexts, openConsole, rowsOf } from '../../support/clients/browser.ts';
import { ORDERS } from '../../support/clients/default-groups.ts';
import { transactionalProducer } from '../../support/clients/open-transactions.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../support/toolchain.ts';
import { enter } from './tools/records-page.ts';

const PATIENT = { timeout: 60_000 };
const OUTAGE = { expectedErrors: /status of 50\d/ };
const admin = { username: 'admin', password: 'secret' };

/** Returns a partition of "orders" whose leader does not serve the page. */
async function foreignPartition(kafka) {
  return (await kafka.topic('orders')).partitions.find(({ leader }) => leader !== 1);
}

describe.skipIf(browser.kind === 'missing')(suiteTitle('the console', browser), () => {
  test('lists each new record once while its leader changes', async () => {
    const kafka = await startTestkit('cluster', { topics: [{ name: 'orders', partitions: 3, replicas: 3 }] });
    const { partition, leader } = await foreignPartition(kafka);
    const page = await openConsole(kafka, '#/topics/orders', OUTAGE);
    const expectShown = (values: string[]) =>
      expect
        .poll(async () => (await page.locator('.records').first().innerText()).match(/order-\w+/g), PATIENT)
        .toEqual(values);
    await kafka.produce('orders', [{ value: 'order-before', partition }]);
    await expectShown(['order-before']);
    await kafka.kill(leader);
    await kafka.produce('orders', [{ value: 'order-during', partition }]);
    await kafka.recover();
    await kafka.produce('orders', [{ value: 'order-after', partition }]);
    await expectShown(['order-after', 'order-during', 'order-before']);
  });

  test('copies each counted record once while its leader changes', async () => {
    const topics = [ORDERS, { name: 'copy', partitions: 3 }].map((each) => ({ ...each, replicas: 3 }));
    const kafka = await startTestkit('cluster', { topics });
    const { leader } = await foreignPartition(kafka);
    const page = await openConsole(kafka, '#/topics/orders', OUTAGE);
    await buttonOf(page, 'Copy to topic').click();
    await enter(page, 'To topic', 'copy');
    await buttonOf(page, 'Copy 60 records').waitFor();
    await kafka.pause(leader);
    await buttonOf(page, 'Copy 60 records').click();
    await kafka.kill(leader);
    await page.getByText('Copied 60 records to copy.').waitFor();
    const ids = (await kafka.records('copy')).map((record) => record.json().id);
    expect(ids.sort((a, b) => a - b)).toEqual(ORDERS.records.map(({ value }) => value.id));
  });

  test('says that an abort is decided while a partition has no leader', async () => {
    const kafka = await startTestkit('cluster', { topics: [{ name: 'orders', partitions: 3, replicas: 1 }] });
    const { partition, leader } = await foreignPartition(kafka);
    const begin = await transactionalProducer(kafka.bootstrapServers, 'billing');
    const open = await begin('orders');
    await open.send({ topic: 'orders', messages: [{ value: 'open', partition }] });
    await kafka.kill(leader);
    const page = await openConsole(kafka, '#/cluster?tab=transactions', OUTAGE);
    await buttonOf(page, 'Abort billing').click();
    await closeDialog(page, 'Abort transaction');
    await page.getByText('The abort is decided').waitFor();
    await kafka.recover();
    await page.getByText('No open transactions').waitFor();
    expect(await kafka.records('orders')).toEqual([]);
  });

  test.for(['a password over TLS', 'a token'])('reads and writes after a login with %s', async (login) => {
    const tls = login !== 'a token';
    const kafka = await Broker.start({ port: 0, ephemeral: true, topics: [ORDERS], users: [admin], tls, oidc: !tls });
    onTestFinished(() => kafka.stop());
    let httpCredentials = admin;
    if (!tls) {
      const form = { grant_type: 'client_credentials', client_id: 'admin', client_secret: 'secret' };
      const url = `http://${kafka.bootstrapServers}/oauth/token`;
      const issued = await (await fetch(url, { method: 'POST', body: new URLSearchParams(form) })).json();
      httpCredentials = { username: 'bearer-token', password: issued.access_token };
    }
    const page = await openConsole(kafka, '#/topics', { tls, httpCredentials });
    await expectTexts(rowsOf(page, 'Topics').getByRole('link')).toEqual(['orders']);
    await page.getByText('admin').first().waitFor();
    await page.getByRole('link', { name: 'orders' }).click();
    await buttonOf(page, 'Produce').click();
    await page.getByRole('textbox', { name: 'Value', exact: true }).fill('by-admin');
    await closeDialog(page, 'Produce');
    await page.getByText('by-admin').waitFor();
  });
});
