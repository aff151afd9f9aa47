// A dialog acts on the object that it showed. If that is gone or was replaced, nothing happens.
import { describe, expect, test } from 'vitest';
import { browser, buttonOf, openConsole, screenshots } from '../../../support/clients/browser.ts';
import { ORDERS } from '../../../support/clients/default-groups.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../../support/toolchain.ts';

const replaceTopic = async (kafka) => {
  await kafka.deleteTopic('orders');
  await kafka.createTopic('orders', { partitions: 3 });
  await kafka.produce('orders', ORDERS.records);
};
const replaceGroup = async (kafka) => {
  await kafka.deleteGroup('billing');
  await kafka.seek('billing', { topic: 'orders', to: 'latest' });
};
const replaceSubject = async (kafka) => {
  await kafka.deleteSubject('orders-key');
  await kafka.registerSchema('orders-key', { schema: '"long"' });
};
const stateOf = async (kafka) => [
  await Promise.all((await kafka.topics()).map(({ name }) => kafka.topic(name))),
  await Promise.all((await kafka.groups()).map(({ id }) => kafka.group(id))),
  await kafka.users(),
  await kafka.schemas(),
];

describe.skipIf(browser.kind === 'missing')(suiteTitle('a dialog whose object has changed', browser), () => {
  test.for([
    ['#/topics/orders', 'Produce', 'Produce', (kafka) => kafka.deleteTopic('orders')],
    ['#/topics/orders', 'Delete', 'Delete topic', replaceTopic],
    ['#/topics/orders', 'Empty', 'Delete records', replaceTopic],
    ['#/topics/orders?tab=partitions', 'Add partitions', 'Add', replaceTopic],
    ['#/topics', 'Delete orders', 'Delete topic', replaceTopic],
    ['#/groups/billing', 'Seek', 'Seek', (kafka) => kafka.deleteGroup('billing')],
    ['#/groups/billing', 'Delete', 'Delete group', replaceGroup],
    ['#/security?tab=users', 'Change password of bob', 'Save', (kafka) => kafka.deleteUser('bob')],
    ['#/schemas/orders-key', 'Delete', 'Delete subject', replaceSubject],
  ] as const)('does nothing at %s, %s', async ([view, opener, submit, change]) => {
    const kafka = await startTestkit('broker', { topics: [ORDERS] });
    await kafka.seek('billing', { topic: 'orders', to: { offset: 3 } });
    await kafka.setUser('bob', { password: 'old' });
    await kafka.registerSchema('orders-key', { schema: '"int"' });
    const page = await openConsole(kafka, view, { expectedErrors: /status of 404/ });
    await buttonOf(page, opener).click();
    const dialog = page.getByRole('dialog');
    await dialog.waitFor();
    if (submit === 'Save') await page.getByLabel('New password').fill('new');

    await change(kafka);
    const before = await stateOf(kafka);
    // A preview that ran while the object was missing disables the button, so a click could wait forever.
    await buttonOf(dialog, submit).evaluate((button) => button.form.requestSubmit());
    await dialog.getByText('was deleted or replaced after this dialog opened').waitFor();
    await page.locator('dialog [aria-busy="false"]').waitFor();
    expect(await stateOf(kafka)).toEqual(before);
    await screenshots(page, `replaced-${submit}`);
  });
});
