import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { Kafka, logLevel } from 'kafkajs';
import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { browser, buttonOf, expectTexts, openConsole, rowsOf, screenshots } from '../../support/clients/browser.ts';
import { errorOf } from '../../support/clients/plain-client.ts';
import { ShareClient } from '../../support/clients/share-client.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { freePortRow, startProcess } from '../../support/processes.ts';
import { suiteTitle } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

const records = ['book', 'desk', 'lamp', 'mug', 'pen'].map((value) => ({ value }));
const topics = [{ name: 'orders', records }];

const findingsOf = (page: Page) => page.getByRole('list', { name: 'Findings' }).getByRole('listitem');
const expectFinding = (page: Page, text: RegExp) =>
  expectTexts(findingsOf(page)).toContainEqual(expect.stringMatching(text));
const offsetsOf = (page: Page) => rowsOf(page, 'Partitions').locator('td:nth-child(3), td:nth-child(4)');

/** Starts a member whose handler fails for the record "lamp", and waits until it has found the end of the topic. */
async function startMember({ bootstrapServers }: { bootstrapServers: string }, groupId: string) {
  const client = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING });
  // `explain` recognizes a handler's error by the default retries, which slow down and end in a restart.
  const consumer = client.consumer({ groupId, maxWaitTimeInMs: 100 });
  let isEnding = false;
  onTestFinished(() => {
    isEnding = true;
    return consumer.disconnect();
  });
  await consumer.subscribe({ topic: 'orders' });
  const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
  await consumer.run({
    async eachMessage({ message }) {
      if (String(message.value) === 'lamp' && !isEnding) throw new Error('out of stock');
    },
  });
  await fetched;
  return consumer;
}

/** Runs a line in `sh`, in a project that has this build installed. */
async function paste(line: string): Promise<void> {
  const cwd = await mkdtemp(join(tmpdir(), 'ottla-paste-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await mkdir(join(cwd, 'node_modules/.bin'), { recursive: true });
  const script = `#!/bin/sh\nexec node "${resolve('dist/bundle/main.cjs')}" "$@"`;
  await writeFile(join(cwd, 'node_modules/.bin/ottla'), script, { mode: 0o755 });
  await promisify(execFile)('sh', ['-c', line], { cwd, env: { ...process.env, npm_config_offline: 'true' } });
}

describe.skipIf(browser.kind === 'missing')(suiteTitle("the console's findings", browser), () => {
  test('show a skipped backlog in place of "No client problems"', async () => {
    const kafka = await startTestkit('broker', { topics });
    const page = await openConsole(kafka, '#/clients');
    await page.getByText('No client problems').waitFor();
    await startMember(kafka, 'crm');
    await expectFinding(page, /^Note .*started at the end of "orders"/);
    expect(await page.getByText('No client problems').count()).toBe(0);

    await page.getByRole('link', { name: 'Show the group' }).click();
    await expectTexts(offsetsOf(page).last()).toEqual(['5']);
    await expectTexts(findingsOf(page).locator('code')).toEqual([
      expect.stringMatching(/^npx ottla groups seek crm .* -b /),
    ]);
    expect(await offsetsOf(page).getByRole('link').count()).toBe(0);
    await screenshots(page, 'group-findings');
  });

  test.for([`Tom's "crm" $HOME; *`, '-crm eu'])('have a command that works when pasted (%s)', async (group) => {
    const kafka = await startTestkit('broker', { topics });
    const member = await startMember(kafka, group);
    const permissions = ['clipboard-read', 'clipboard-write'];
    const page = await openConsole(kafka, `#/groups/${encodeURIComponent(group)}`, { permissions });
    await buttonOf(findingsOf(page), 'Copy').press('Enter');
    await page.getByText('Copied.').waitFor();
    await page.getByText('last fetched orders-0 from offset 5, and has committed no offset.').waitFor();
    await screenshots(page, 'group-command');
    await member.disconnect();
    await paste(await page.evaluate<string>('navigator.clipboard.readText()'));
    expect((await kafka.group(group)).partitions).toMatchObject([{ committedOffset: 0 }]);
  });

  test.for([1, 2])(
    'have a command that logs in from any directory (%i brokers)',
    { timeout: 120_000 },
    async (count) => {
      const port = await freePortRow(count);
      const flags = ['--ephemeral', '--port', String(port), '--user', 'admin:secret', '--topic', 'orders'];
      const cli = startProcess('node', ['dist/bundle/main.cjs', ...flags, ...(count > 1 ? ['--brokers', '2'] : [])]);
      onTestFinished(() => cli.stop());
      await expect.poll(() => cli.output(), { timeout: 60_000 }).toContain('Ctrl-C');
      const httpCredentials = { username: 'admin', password: 'secret' };
      const page = await openConsole({ bootstrapServers: `localhost:${port}` }, '', { httpCredentials });
      const produce = (await page.locator('.first-record pre').textContent())!;
      await paste(produce);
      await paste(produce.replace('produce orders hello --key a', 'groups seek crm --topic orders --to latest'));
      await page.evaluate("location.hash = '#/groups/crm'");
      const seek = (await findingsOf(page).locator('code').textContent())!;
      expect(seek).toMatch(/^node .* groups seek crm /);
      await paste(seek);
    },
  );

  test('lead to the record at which a group is stuck', async () => {
    const kafka = await startTestkit('broker', { topics });
    const group = '<img src=x onerror=alert(1)>&#';
    await startMember(kafka, group);
    await kafka.produce('orders', records);
    const page = await openConsole(kafka, `#/groups/${encodeURIComponent(group)}`);
    await expectFinding(page, /^Problem .*<img src=x.*offset 7/);
    await expectTexts(offsetsOf(page)).toEqual(['7', '7']);
    expect(await page.getByText('The group last fetched').count()).toBe(0);
    await screenshots(page, 'group-stuck');
    const problem = findingsOf(page).filter({ hasText: /^Problem/ });
    for (const scope of [problem, offsetsOf(page).first(), offsetsOf(page).last()]) {
      await scope.getByRole('link').click();
      const panel = page.getByRole('complementary', { name: 'Record' });
      await expectTexts(panel.locator('h2')).toEqual(['Partition 0, offset 7']);
      await panel.getByText('lamp').waitFor();
      await page.goBack();
    }
  });

  test('mark a group in the list, which also works without them', async () => {
    const kafka = await startTestkit('broker', { topics });
    await startMember(kafka, 'billing');
    await kafka.produce('orders', records);
    await kafka.seek('archive', { topic: 'orders', to: 'latest' });
    const page = await openConsole(kafka, '#/groups', { expectedErrors: /status of (403|500).*overview/ });
    const states = rowsOf(page, 'Groups').locator('td:nth-child(2)');
    const marked = expect.stringMatching(/ Problem$/);
    await expectTexts(states).toEqual(['Empty', marked]);
    await screenshots(page, 'groups-problem');
    await buttonOf(page, 'State').click();
    await expectTexts(states).toEqual([marked, 'Empty']);
    await page.getByLabel('Filter groups').fill('problem');
    await expectTexts(states).toEqual([marked]);
    await page.getByLabel('Filter groups').clear();
    for (const status of [500, 403]) {
      await page.route('**/overview', (route) => route.fulfill({ status }));
      if (status === 403) await page.reload();
      await page.getByText('Not every group could be checked').waitFor();
      await expectTexts(states).toEqual(['Empty', expect.not.stringContaining('Problem')]);
    }
  });

  test('appear for share and streams groups', async () => {
    const kafka = await startTestkit('broker', { topics, config: { 'group.streams.session.timeout.ms': 60_000 } });
    await kafka.seek('queue', { topic: 'orders', to: 'earliest', share: true });
    const page = await openConsole(kafka, '#/groups/queue');
    await expectFinding(page, /"queue" has 5 records to read, but no members/);

    const client = await ShareClient.open(kafka.bootstrapServers, { groupId: 'queue', memberId: 'a', topic: 'orders' });
    onTestFinished(() => client.close());
    const heartbeat = {
      ...{ groupId: 'app', memberId: 'm', rebalanceTimeoutMs: 30_000 },
      ...{ activeTasks: [], standbyTasks: [], warmupTasks: [] },
      topology: { subtopologies: [{ subtopologyId: '0', sourceTopics: ['ordres'] }] },
    };
    await until(
      () => client.plain.send('StreamsGroupHeartbeat', 1, heartbeat),
      (response) => errorOf(response) === 'NONE',
    );
    await page.evaluate("location.hash = '#/groups/app'");
    await expectFinding(page, /ordres/);
  });
});
