import kafkajs from 'kafkajs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { buildBatch } from '../../../../src/wire/records/records.ts';
import {
  browser,
  buttonOf,
  closeDialog,
  expectTexts,
  openConsole,
  openTab,
  rowsOf,
  screenshots,
} from '../../../support/clients/browser.ts';
import { RawConnection } from '../../../support/clients/raw-client.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../../support/toolchain.ts';

const { Kafka, logLevel, Partitioners } = kafkajs;

const START_MS = Date.UTC(2020, 0, 1, 9);
/** Each of two partitions has ten records, a minute apart, except that the last ones are late. */
const ORDERS = {
  name: 'orders',
  partitions: 2,
  configs: { 'retention.ms': -1 },
  records: Array.from({ length: 20 }, (_, index) => ({
    value: `order ${index}`,
    partition: index % 2,
    timestamp: START_MS + (Math.floor(index / 2) % 9) * 60_000,
  })),
};
const REFUNDS = { name: 'refunds', records: [{ value: 'a' }] };
const OPTIONS = { timezoneId: 'UTC', expectedErrors: /status of 40[04]/ };

/** Writes a transactional record of a producer that no coordinator knows, two hours ago. */
async function leaveHanging(bootstrapServers: string, topic: string): Promise<void> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port: Number(bootstrapServers.split(':')[1]) });
  onTestFinished(() => connection.close());
  const timestamp = Date.now() - 2 * 3_600_000;
  const producer = { producerId: 4242, producerEpoch: 3, baseSequence: 0, transactional: true };
  const records = buildBatch({ ...producer, nowMs: timestamp, records: [{ timestamp, key: null, value: null }] });
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
  await connection.send({
    api: 'Produce',
    version: 11,
    body: { transactionalId: 'nobody', acks: -1, timeoutMs: 30_000, topicData },
  });
}

describe.skipIf(browser.kind === 'missing')(suiteTitle('administration in the console', browser), () => {
  test("lists a topic's groups, and trims, extends and empties the topic in a cluster", async () => {
    const kafka = await startTestkit('cluster', { topics: [ORDERS, REFUNDS] });
    await kafka.seek('billing', { topic: 'orders', to: { offset: 4 } });
    await kafka.seek('queue', { topic: 'orders', to: 'earliest', share: true });
    for (const group of ['billing', 'support']) await kafka.seek(group, { topic: 'refunds', to: 'earliest' });
    const starts = async () => (await kafka.topic('orders')).partitions.map(({ startOffset }) => startOffset);
    const page = await openConsole(kafka, '#/topics/orders?tab=groups', OPTIONS);
    const dialog = page.getByRole('dialog');
    await expectTexts(rowsOf(page, 'Groups')).toEqual([
      'billing Empty Offsets only 0 12',
      'queue Empty Share (KIP-932) 0 20',
    ]);
    await screenshots(page, 'topic-groups');

    await openTab(page, 'Partitions');
    await buttonOf(page, 'Trim').press('Enter');
    await dialog.getByLabel('First offset to keep').fill('99');
    await dialog.getByRole('alert').getByText('99').waitFor();
    expect(await buttonOf(dialog, 'Delete records').isDisabled()).toBe(true);
    await dialog.getByLabel('First offset to keep').fill('3');
    await dialog.getByText('This deletes 6 records from 2 partitions').waitFor();
    await screenshots(page, 'topic-trim');
    expect(await starts()).toEqual([0, 0]);
    await dialog.getByLabel('Partition').selectOption('1');
    await dialog.getByText('This deletes 3 records from 1 partition').waitFor();
    await closeDialog(page, 'Delete records');
    expect(await starts()).toEqual([0, 3]);
    await buttonOf(page, 'Trim').press('Enter');
    await dialog.getByLabel('Records to delete').selectOption('Before a time');
    await dialog.getByLabel('Local time').fill('2020-01-01T09:05');
    await dialog.getByText('This deletes 7 records').waitFor();
    await closeDialog(page, 'Delete records');
    expect(await starts()).toEqual([5, 5]);

    await buttonOf(page, 'Add partitions').press('Enter');
    await dialog.getByLabel('New total').fill('4');
    await screenshots(page, 'topic-add-partitions');
    await closeDialog(page, 'Add');
    await expectTexts(rowsOf(page, 'Partitions')).toHaveLength(4);

    await openTab(page, 'Records');
    await page.getByText('order 19').waitFor();
    await buttonOf(page, 'Empty').press('Enter');
    await dialog.getByText('This deletes 10 records from 2 partitions').waitFor();
    await expectTexts(page.locator(':focus')).toEqual(['Cancel']);
    await screenshots(page, 'topic-empty');
    await closeDialog(page, 'Delete records');
    expect(await starts()).toEqual([10, 10, 0, 0]);
    await expectTexts(page.getByText('order 19')).toEqual([]);
    await buttonOf(page, 'Empty').press('Enter');
    await dialog.getByText('There are no records to delete.').waitFor();
  });

  test('configures a group before it exists', async () => {
    const setting = 'errors.deadletterqueue.topic.name';
    const queue = { name: 'dlq.refunds', configs: { 'errors.deadletterqueue.group.enable': true } };
    const kafka = await startTestkit('broker', { topics: [REFUNDS, queue] });
    const own = async () => (await kafka.groupConfigs('eu/workers')).filter(({ source }) => source === 'group');
    const page = await openConsole(kafka, '#/groups', OPTIONS);
    await buttonOf(page, 'Configure a group').press('Enter');
    await page.getByLabel('Group ID').fill('eu/workers');
    await page.keyboard.press('Enter');
    await page.getByText('This group does not exist yet').waitFor();
    await buttonOf(page, `Edit ${setting}`).press('Enter');
    await page.getByRole('dialog').getByLabel('Value').fill(queue.name);
    await closeDialog(page, 'Save');
    await expectTexts(rowsOf(page, 'Settings').first()).toEqual([expect.stringContaining('dlq.refunds This group')]);
    expect(await own()).toMatchObject([{ name: setting, value: queue.name }]);
    await screenshots(page, 'group-settings');

    await kafka.seek('eu/workers', { topic: 'refunds', to: 'earliest', share: true });
    await page.getByText('Share (KIP-932)').waitFor();
    await buttonOf(page, `Revert ${setting}`).press('Enter');
    await closeDialog(page, 'Revert');
    expect(await own()).toEqual([]);
  });

  test("previews a shift and another group's offsets before it commits them", async () => {
    const kafka = await startTestkit('broker', { topics: [ORDERS] });
    await kafka.seek('billing', { topic: 'orders', partition: 0, to: { offset: 2 } });
    await kafka.seek('billing', { topic: 'orders', partition: 1, to: { offset: 8 } });
    await kafka.seek('archive', { topic: 'orders', to: { offset: 9 } });
    const committed = async () => (await kafka.group('billing')).partitions.map((each) => each.committedOffset);
    const page = await openConsole(kafka, '#/groups/billing', OPTIONS);
    const preview = () => expectTexts(rowsOf(page, 'Preview'));
    await buttonOf(page, 'Seek').press('Enter');
    await page.getByLabel('Position').selectOption('Shift');
    await page.getByLabel('Shift by').pressSequentially('-3');
    await preview().toEqual(['orders-0 2 0 10', 'orders-1 8 5 5']);
    await screenshots(page, 'group-shift');
    expect(await committed()).toEqual([2, 8]);
    await closeDialog(page, 'Seek');
    expect(await committed()).toEqual([0, 5]);

    await buttonOf(page, 'Seek').press('Enter');
    await page.getByLabel('Position').selectOption('Another group');
    await page.getByLabel('Source group').fill('nobody');
    await page.keyboard.press('Enter');
    await expectTexts(page.getByRole('alert')).toEqual([expect.stringContaining('"nobody"')]);
    await screenshots(page, 'group-source-missing');
    await page.getByLabel('Source group').fill('archive');
    await preview().toEqual(['orders-0 0 9 1', 'orders-1 5 9 1']);
    await expectTexts(page.getByRole('alert')).toEqual([]);
    await closeDialog(page, 'Seek');
    expect(await committed()).toEqual([9, 9]);
  });

  test('lists open and hanging transactions, and aborts them', async () => {
    const config = { 'transaction.partition.verification.enable': false };
    const kafka = await startTestkit('broker', { topics: [REFUNDS], config });
    const page = await openConsole(kafka, '#/cluster');
    await openTab(page, 'Transactions');
    await page.getByText('No open transactions').waitFor();
    const producer = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING }).producer({
      transactionalId: 'checkout-1',
      transactionTimeout: 900_000,
      createPartitioner: Partitioners.DefaultPartitioner,
    });
    onTestFinished(() => producer.disconnect());
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'refunds', messages: [{ value: 'open' }] });
    await leaveHanging(kafka.bootstrapServers, 'refunds');
    await kafka.produce('refunds', [{ value: 'blocked' }]);
    const rows = () => expectTexts(rowsOf(page, 'Open transactions'));
    const hanging = expect.stringMatching(/^producer 4242 Hanging refunds-0 from offset 2 4242 2h.* never Abort$/);
    await rows().toEqual([
      hanging,
      expect.stringMatching(/^checkout-1 Ongoing refunds-0 from offset 1 .*\ds 15m Abort$/),
    ]);
    await screenshots(page, 'transactions');

    await buttonOf(page, 'Abort checkout-1').press('Enter');
    await page.getByText('Its producer is fenced').waitFor();
    await screenshots(page, 'transaction-abort');
    await closeDialog(page, 'Abort transaction');
    await rows().toEqual([hanging]);
    await expect(transaction.commit()).rejects.toThrow();
    await buttonOf(page, 'Abort producer 4242').press('Enter');
    await closeDialog(page, 'Abort transaction');
    await page.getByText('No open transactions').waitFor();
    expect((await kafka.records('refunds')).map(({ offset }) => offset)).toEqual([0, 3]);
  });
});
