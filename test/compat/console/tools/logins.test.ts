import { describe, expect, onTestFinished, test } from 'vitest';
import { browser, buttonOf, openConsole, screenshots } from '../../../support/clients/browser.ts';
import { securedClient } from '../../../support/clients/secured-client.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../../support/toolchain.ts';

describe.skipIf(browser.kind === 'missing')(suiteTitle('logins in the console', browser), () => {
  test('shortens sessions and refuses a renewal', async () => {
    const alice = { username: 'alice', password: 'secret' };
    const kafka = await startTestkit('broker', { users: [alice] });
    const page = await openConsole(kafka, '#/cluster?tab=testing', { httpCredentials: alice });
    await buttonOf(page, 'Refuse next renewal').click();
    await buttonOf(page, 'Change lifetimes').click();
    await page.getByLabel('Session lifetime').fill('5s');
    await buttonOf(page, 'Save').click();
    await page.getByText('session lifetime: 5s').waitFor();
    await screenshots(page, 'logins');
    expect(await kafka.logins()).toMatchObject({ sessionLifetimeMs: 5000, refuseRenewals: 1 });

    // kafkajs renews a session that has less than its threshold left, and reconnects after the refusal.
    const producer = securedClient(kafka.bootstrapServers, { user: alice }).producer();
    onTestFinished(() => producer.disconnect());
    await producer.connect();
    const write = async () => {
      await producer.send({ topic: 'orders', messages: [{ value: 'v' }] }).catch(() => undefined);
      const { refusedRenewals, renewals } = await kafka.logins();
      return [refusedRenewals, renewals > 0];
    };
    await expect.poll(write, { timeout: 60_000 }).toEqual([1, true]);
    await buttonOf(page, 'Refuse next renewal').waitFor();
  });
});
