// An action does what its dialog said when it was confirmed, or nothing.
import { describe, expect, test } from 'vitest';
import {
  browser,
  buttonOf,
  closeDialog,
  expectTexts,
  openConsole,
  rowsOf,
  screenshots,
} from '../../../support/clients/browser.ts';
import { ORDERS } from '../../../support/clients/default-groups.ts';
import { transactionalProducer } from '../../../support/clients/open-transactions.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../../support/toolchain.ts';
import { enter, orders } from './records-page.ts';

const REFUSALS = { expectedErrors: /status of 4\d\d/ };

describe.skipIf(browser.kind === 'missing')(suiteTitle("the console's confirmations", browser), () => {
  test('copy the counted records, and abort the listed transaction or none', async () => {
    const kafka = await startTestkit('broker', { topics: [{ name: 'orders', partitions: 3 }, { name: 'copy' }] });
    await kafka.produce('orders', orders(0, 3));
    const page = await openConsole(kafka, '#/topics/orders', REFUSALS);
    await buttonOf(page, 'Copy to topic').click();
    await enter(page, 'To topic', 'copy');
    await buttonOf(page, 'Copy 3 records').waitFor();
    await kafka.produce('orders', orders(3, 7));
    await buttonOf(page, 'Copy 3 records').click();
    await page.getByText('Copied 3 records to copy.').waitFor();
    expect(await kafka.records('copy')).toHaveLength(3);

    const begin = await transactionalProducer(kafka.bootstrapServers, 'billing', { clientId: undefined });
    const listed = await begin('orders');
    await page.evaluate("location.hash = '#/cluster?tab=transactions'");
    await buttonOf(page, 'Abort billing').click();
    await listed.commit();
    const next = await begin('orders');
    await buttonOf(page, 'Abort transaction').click();
    await page.getByRole('dialog').getByText('has already ended').waitFor();
    await next.commit();

    await page.goBack();
    await page.locator('dialog').waitFor({ state: 'detached' });
  });

  test('download and copy with a filter that was typed without Enter', async () => {
    const kafka = await startTestkit('broker', { topics: [ORDERS, { name: 'copy' }] });
    const page = await openConsole(kafka, '#/topics/orders');
    await page.getByRole('textbox', { name: 'Filter' }).fill('value.id < 7');
    await buttonOf(page, 'Download').click();
    await closeDialog(page, 'Download');
    await page.getByText('Downloaded 7 records.').waitFor();
    await page.getByRole('textbox', { name: 'Filter' }).fill('value.id < 9');
    await page.getByLabel('Go to offset or time').fill('1');
    await buttonOf(page, 'Copy to topic').click();
    await enter(page, 'To topic', 'copy');
    await buttonOf(page, 'Copy 6 records').waitFor();
  });

  test('copy up to the second pass of the hour that autumn repeats', async () => {
    const records = ['00:30', '01:15', '01:45'].map((time) => ({
      value: 1,
      timestamp: Date.parse(`2026-10-25T${time}Z`),
    }));
    const kafka = await startTestkit('broker', { topics: [{ name: 'orders', records }, { name: 'copy' }] });
    const page = await openConsole(kafka, '#/topics/orders?at=2026-10-25T01:20:00.000Z', {
      timezoneId: 'Europe/Berlin',
    });
    await buttonOf(page, 'Copy to topic').click();
    await enter(page, 'To topic', 'copy');
    await buttonOf(page, 'Copy 2 records').waitFor();
  });

  test('question a principal that no login has, and say that a user has no ACLs', async () => {
    const httpCredentials = { username: 'admin', password: 'secret' };
    const kafka = await startTestkit('broker', { users: [httpCredentials], acl: true });
    const page = await openConsole(kafka, '#/security?principal=User:bob', { httpCredentials });
    await buttonOf(page, 'Add ACLs').click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Principal').fill('bob');
    await dialog.getByLabel('Topic').fill('orders*');
    await buttonOf(dialog, 'Add').click();
    await dialog.getByText('match by Prefix').waitFor();
    await dialog.getByLabel('Topic').fill('orders');
    for (const principal of ['bob, bobby', 'Usr:bob', 'svc:app']) {
      await dialog.getByLabel('Principal').fill(principal);
      await buttonOf(dialog, 'Add').click();
      await dialog.getByText(`"${principal}"`).waitFor();
    }
    expect(await kafka.acls()).toEqual([]);
    await screenshots(page, 'acl-question');
    await closeDialog(page, 'Add anyway');
    await page.getByText('No ACL names this user').waitFor();
  });

  test('refuse a misspelt topic to keep, survive a second Enter, and say what the registry loses', async () => {
    const kafka = await startTestkit('broker');
    await kafka.produce('keepme', [{ value: 'v' }]);
    await kafka.registerSchema('keepme-key', { schema: '"string"' });
    const page = await openConsole(kafka, '#/cluster?tab=testing', REFUSALS);
    await buttonOf(page, 'Reset to startup').press('Enter');
    await expectTexts(page.locator(':focus')).toEqual(['Cancel']);
    await page.getByText('including those that a data directory had before the start').waitFor();
    await enter(page, 'Topics to keep', 'keepmee');
    await page.getByText('Did you mean "keepme"?').waitFor();
    await closeDialog(page, 'Cancel');
    expect(await kafka.records('keepme')).toHaveLength(1);

    await page.evaluate("location.hash = '#/topics'");
    await expectTexts(rowsOf(page, 'Topics').getByRole('link')).toEqual(['keepme']);
    await page.evaluate("location.hash = '#/cluster?tab=partitions'");
    await expectTexts(rowsOf(page, 'Partitions').getByRole('link')).toEqual(['keepme']);
    await page.evaluate("location.hash = '#/topics/_schemas'");
    await buttonOf(page, 'Delete').click();
    await page.getByText('All subjects and schemas are lost').waitFor();
    await screenshots(page, 'delete-registry-topic');
  });

  test("remove only one user's ACLs, and do not count existing ones as added", async () => {
    const admin = { username: 'admin', password: 'secret' };
    const kafka = await startTestkit('broker', { users: [admin], acl: true });
    await kafka.setUser('bob', { password: 'secret' });
    for (const principal of ['bob', 'bobby']) await kafka.addAcls({ principal, topic: 'orders', producer: true });
    const page = await openConsole(kafka, '#/security?tab=users', { httpCredentials: admin, ...REFUSALS });
    await page.getByRole('link', { name: 'bob', exact: true }).click();
    await buttonOf(page, 'Remove these').click();
    await closeDialog(page, 'Remove');
    expect((await kafka.acls()).map(({ principal }) => principal)).toEqual(Array(3).fill('User:bobby'));

    await buttonOf(page, 'Add ACLs').click();
    await page.getByRole('textbox', { name: 'Principal', exact: true }).fill('bobby');
    await page.getByRole('textbox', { name: 'Topic', exact: true }).fill('orders, secret');
    await buttonOf(page, 'Add').click();
    await page.getByText('No ACL was added.').waitFor();
    await page.getByRole('textbox', { name: 'Topic', exact: true }).fill('orders');
    await closeDialog(page, 'Add');
    await page.getByText('Added 0 ACLs. 3 existed already.').waitFor();
  });
});
