import { describe, onTestFinished, test } from 'vitest';
import { browser, expectTexts, openConsole, rowsOf } from '../../support/clients/browser.ts';
import { errorOf } from '../../support/clients/plain-client.ts';
import { ShareClient } from '../../support/clients/share-client.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

/** The raw members send no further heartbeats. */
const config = { 'group.share.session.timeout.ms': 60_000, 'group.streams.session.timeout.ms': 60_000 };

describe.skipIf(browser.kind === 'missing')(suiteTitle("the console's share and streams groups", browser), () => {
  test('show shared partitions and tasks', async () => {
    const kafka = await startTestkit('broker', { config, topics: [{ name: 'jobs', records: [{ value: 'job' }] }] });
    const page = await openConsole(kafka, '#/groups');
    const link = (name: string) => page.getByRole('main').getByRole('link', { name, exact: true });
    await kafka.seek('queue', { topic: 'jobs', to: 'earliest', share: true });
    const join = async (memberId: string) => {
      const member = await ShareClient.open(kafka.bootstrapServers, { groupId: 'queue', memberId, topic: 'jobs' });
      onTestFinished(() => member.close());
      await member.join();
      return member;
    };
    await join('a');
    const { plain } = await join('b');
    const heartbeat = {
      ...{ groupId: 'app', memberId: 'm', rebalanceTimeoutMs: 30_000 },
      ...{ activeTasks: [], standbyTasks: [], warmupTasks: [] },
      topology: { subtopologies: [{ subtopologyId: '0', sourceTopics: ['jobs'] }] },
    };
    await until(
      () => plain.send('StreamsGroupHeartbeat', 1, heartbeat),
      (response) => errorOf(response) === 'NONE',
    );

    await expectTexts(rowsOf(page, 'Groups')).toEqual([
      'app Stable Streams (KIP-1071) jobs 1 –',
      'queue Stable Share (KIP-932) jobs 2 1',
    ]);
    await link('queue').click();
    await expectTexts(rowsOf(page, 'Partitions')).toEqual(['jobs 0 0 1 1 a, b']);
    await page.getByRole('button', { name: 'Start offset' }).waitFor();
    await link('Members').click();
    await expectTexts(rowsOf(page, 'Members').locator('td:nth-child(4)')).toEqual(['1', '1']);
    await page.locator('a.parent').click();
    await link('app').click();
    await link('Members').click();
    await expectTexts(rowsOf(page, 'Members').locator('td:nth-child(n+3):nth-child(-n+4)')).toEqual(['jobs 0', '0_0']);
  });
});
