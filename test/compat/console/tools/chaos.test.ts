import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { browser, buttonOf, expectTexts, openConsole, rowsOf, screenshots } from '../../../support/clients/browser.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../../support/toolchain.ts';

const CLIENT_ID = '<b>billing</b>';

describe.skipIf(browser.kind === 'missing')(suiteTitle('chaos in the console', browser), () => {
  test('switches chaos on and off, finds the repeated record, and advises the producer', async () => {
    const order = { key: 'a', value: '1' };
    const kafka = await startTestkit('broker', { topics: [{ name: 'orders', records: [order] }, { name: 'paid' }] });
    const page = await openConsole(kafka, '#/cluster?tab=testing', { expectedErrors: /status of 409/ });
    await buttonOf(page, 'Start chaos').click();
    await page.getByLabel('Seed').fill('7');
    await page.getByLabel('Topic', { exact: true }).fill('paid');
    await screenshots(page, 'chaos-start');
    await buttonOf(page, 'Start').click();
    await buttonOf(page, 'Stop chaos').waitFor();

    const client = new Kafka({ clientId: CLIENT_ID, brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
    const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    onTestFinished(() => producer.disconnect());
    await producer.send({ topic: 'paid', acks: 1, messages: [order] });
    await expectTexts(rowsOf(page, 'Hits of chaos')).toEqual([
      expect.stringContaining('lost-response'),
      expect.stringContaining(CLIENT_ID),
    ]);
    await buttonOf(page, 'Stop chaos').click();
    await buttonOf(page, 'Start chaos').waitFor();
    expect((await kafka.chaosStatus()).run).toMatchObject({ state: 'stopped', seed: 7, topic: 'paid' });

    await buttonOf(page, 'Verify delivery').click();
    await page.getByLabel('Input topics').fill('orders');
    await page.getByLabel('Output topics').fill('paid');
    await screenshots(page, 'delivery-form');
    await buttonOf(page, 'Verify').click();
    await expectTexts(page.locator('.delivery-line')).toEqual([expect.stringContaining('1 input and 2 outputs')]);
    await buttonOf(page, 'Verify delivery').click();
    await page.getByLabel('Guarantee').selectOption('exactly-once');
    await buttonOf(page, 'Verify').click();
    await expectTexts(page.locator('.delivery-line')).toContainEqual(expect.stringMatching(/exactly-once/i));
    await screenshots(page, 'chaos');

    const advice = await openConsole(kafka, '#/clients/advice');
    await expectTexts(rowsOf(advice, 'Advice')).toContainEqual(expect.stringMatching(/^<b>billing<\/b>.*acks/));
    await screenshots(advice, 'advice');
  });
});
