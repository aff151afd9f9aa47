import { setTimeout } from 'node:timers/promises';
import { Consumer } from '@platformatic/kafka';
import axe from 'axe-core';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { browser, expectTexts, openConsole, rowsOf, screenshots } from '../../support/clients/browser.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { startProcess } from '../../support/processes.ts';
import { preparePython, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { orders } from './tools/records-page.ts';

const python = await preparePython();
const toolchain = browser.kind === 'missing' ? browser : python;

const SHOP = `
import sys, time
from confluent_kafka import Producer
producer = Producer({'bootstrap.servers': sys.argv[1]})
for number in range(3000):
    producer.produce('orders', str(number))
    producer.flush()
    time.sleep(0.1)
`;

/** The consumers start after these orders, whose timestamps are out of order. */
const OLD_ORDERS = { name: 'orders', records: orders(0, 100).map((order) => ({ ...order, partition: 0 })) };

/** The shop writes orders. Billing turns them into payments until it fails on one. Shipping misspells "payments". */
async function startPipeline({ bootstrapServers }: { bootstrapServers: string }): Promise<void> {
  const billing = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING });
  const producer = billing.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  // `explain` recognizes a handler's error by the default retries, which slow down and end in a restart.
  const consumer = billing.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
  let isEnding = false;
  onTestFinished(async () => {
    isEnding = true;
    await consumer.disconnect();
    await producer.disconnect();
  });
  await producer.connect();
  await consumer.subscribe({ topic: 'orders' });
  const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
  await consumer.run({
    async eachMessage({ message: { offset, value } }) {
      if (isEnding) return;
      if (offset === '105') throw new Error('no such customer');
      await producer.send({ topic: 'payments', messages: [{ value }] });
    },
  });

  // The shop starts only when billing has found the end of the topic, so that billing reaches the failing order.
  await fetched;
  const shop = startProcess(toolsOf(python).python, ['-c', SHOP, bootstrapServers]);
  onTestFinished(() => shop.stop());

  const shipping = new Consumer({
    // This library has no default client ID.
    clientId: 'shipping',
    groupId: 'shipping',
    bootstrapBrokers: [bootstrapServers],
    autocreateTopics: true,
  });
  onTestFinished(() => shipping.close(true));
  (await shipping.consume({ topics: ['paymnets'], maxWaitTime: 500 })).resume();
}

const itemsOf = (page: Page, list: string) => page.getByRole('list', { name: list, exact: true }).getByRole('listitem');
const expectItems = (page: Page, list: string, ...texts: RegExp[]) =>
  expectTexts(itemsOf(page, list)).toEqual(texts.map((text) => expect.stringMatching(text)));

async function seriousViolations(page: Page): Promise<string[]> {
  await page.evaluate(axe.source);
  const found: axe.Result[] = [];
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    found.push(...(await page.evaluate<axe.Result[]>('axe.run().then((result) => result.violations)')));
  }
  return found
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle("the console's overview", toolchain), () => {
  test('shows where a pipeline stops, among 3 and among 300 topics', { timeout: 180_000 }, async () => {
    const kafka = await startTestkit('broker', { topics: [OLD_ORDERS, { name: 'payments' }] });
    await startPipeline(kafka);
    const page = await openConsole(kafka);
    await expectItems(
      page,
      'Groups',
      /^billing .*Stuck lag \d+ .*Reads orders\.$/,
      /^shipping .*No input .*Reads paymnets\.$/,
    );
    await expectItems(
      page,
      'Producers',
      /^rdkafka (?!.*same service).*Writes to orders\.$/,
      /^kafkajs (?!.*same service).*Writes to payments\.$/,
    );
    await expectItems(
      page,
      'Topics',
      /^orders [1-9][\d.]* records\/s Written by rdkafka\. Read by billing\.$/,
      /^payments No reader/,
      /^paymnets Never written/,
    );
    await expectItems(page, 'Findings', /^Problem .*offset 105/, /paymnets/);
    await screenshots(page, 'overview-3');
    expect(await seriousViolations(page)).toEqual([]);

    for (let index = 0; index < 297; index++) await kafka.createTopic(`archive-${index}`);
    await page.getByText('Not shown: 297 idle topics · 1 internal topic').waitFor();
    expect(await itemsOf(page, 'Topics').count()).toBe(3);
    await screenshots(page, 'overview-300');
    await page.getByLabel('Idle topics').check();
    await page.getByText('260 more, which the filter finds').waitFor();
    await screenshots(page, 'overview-300-idle');

    await page.locator('h1').click();
    await page.keyboard.press('/');
    await page.keyboard.type('archive-296');
    await expectItems(page, 'Topics', /^archive-296 /);
    for (const key of ['Tab', 'Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
    await expectTexts(page.locator('h1')).toEqual(['archive-296']);
  });

  test('marks a hanging sink, and shows its busy topic before its quiet ones', { timeout: 120_000 }, async () => {
    const quiet = Array.from({ length: 45 }, (_, index) => `com.example.warehouse.inventory.changes.region-${index}`);
    const kafka = await startTestkit('broker', { topics: [...quiet.map((name) => ({ name })), OLD_ORDERS] });
    const shop = startProcess(toolsOf(python).python, ['-c', SHOP, kafka.bootstrapServers]);
    onTestFinished(() => shop.stop());
    const client = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
    const sink = client.consumer({ groupId: 'sink', maxWaitTimeInMs: 100, sessionTimeout: 120_000 });
    let release: () => void;
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    onTestFinished(() => {
      release();
      return sink.disconnect();
    });
    await sink.subscribe({ topics: [...quiet, 'orders'] });
    await sink.run({ eachMessage: () => released });

    const page = await openConsole(kafka);
    await itemsOf(page, 'Groups').getByText('Behind').waitFor({ timeout: 60_000 });
    await expectTexts(itemsOf(page, 'Topics').first()).toEqual([expect.stringMatching(/^orders [1-9]/)]);
    await expectTexts(itemsOf(page, 'Findings').first()).toEqual([expect.stringMatching(/^Note .*orders-0/)]);
    await expect.poll(() => page.locator('.flow svg').first().locator('.active').count(), { timeout: 20_000 }).toBe(1);
    expect(await page.locator('.flow svg').last().locator('.active').count()).toBe(0);
    await screenshots(page, 'overview-behind');
  });

  test('ties a producer to the group that has its chosen client ID', async () => {
    const kafka = await startTestkit('broker', { topics: [OLD_ORDERS, { name: 'payments' }] });
    const client = new Kafka({ clientId: 'biller', brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
    const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    const consumer = client.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
    onTestFinished(async () => void (await Promise.all([consumer.disconnect(), producer.disconnect()])));
    await consumer.subscribe({ topic: 'orders' });
    await consumer.run({ eachMessage: async () => undefined });
    await producer.connect();
    await producer.send({ topic: 'payments', messages: [{ value: 'a' }] });
    await expectItems(await openConsole(kafka), 'Producers', /^biller same service as group billing/);
  });

  test("shows a producer's failure, although there is no topic to draw", async () => {
    const kafka = await startTestkit('broker', { config: { 'auto.create.topics.enable': false } });
    const client = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING, retry: { retries: 3 } });
    const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    onTestFinished(() => producer.disconnect());
    await producer.connect();
    await expect(producer.send({ topic: 'orders', messages: [{ value: 'a' }] })).rejects.toThrow();
    const page = await openConsole(kafka);
    await expectItems(page, 'Findings', /orders.*Show the clients/);
    await screenshots(page, 'overview-producer');
  });

  test('finds the running test among finished ones', async () => {
    const kafka = await startTestkit('broker');
    for (const name of ['a', 'b', 'c', 'd', 'e', 'running']) {
      await kafka.produce(name, [{ value: 'v' }]);
      await kafka.seek(name, { topic: name, to: 'earliest' });
    }
    const client = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
    const consumer = client.consumer({ groupId: 'running', maxWaitTimeInMs: 100 });
    onTestFinished(() => consumer.disconnect());
    await consumer.subscribe({ topic: 'running' });
    await consumer.run({ eachMessage: async () => undefined });
    const page = await openConsole(kafka);
    await page.getByText('Not shown: 5 ended groups').waitFor();
    await expectItems(page, 'Groups', /^running /);
    await expectItems(page, 'Findings');
    await page.getByLabel('Ended groups').check();
    await expectItems(page, 'Groups', /^running /, ...Array(5).fill(/^[a-e] /));

    await kafka.produce('running', [{ value: 'v', timestamp: 1 }]);
    for (const [list, column] of [
      ['Topics', 'Last written'],
      ['Groups', 'Members'],
    ]) {
      await page.getByRole('link', { name: list, exact: true }).click();
      await page.getByRole('button', { name: column }).click();
      await expectTexts(rowsOf(page, list).getByRole('link').first()).toEqual(['running']);
    }
  });

  test('shows the newest topic first, and moves no row while the user reads', { timeout: 120_000 }, async () => {
    const kafka = await startTestkit('broker');
    const client = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
    const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    onTestFinished(() => producer.disconnect());
    await producer.connect();
    // The pause exceeds the resolution of a file's modification time.
    const write = (topic: string) => setTimeout(20).then(() => producer.send({ topic, messages: [{ value: 'v' }] }));
    for (let index = 0; index < 45; index++) await write(`test-${index}`);
    const page = await openConsole(kafka);
    const names = itemsOf(page, 'Topics').locator('strong');
    const paused = page.getByText('Rows stay in place');
    await expectTexts(names.first()).toEqual(['test-44']);
    await screenshots(page, 'overview-newest');

    const ways = {
      pointer: [() => names.nth(1).hover(), () => page.mouse.move(0, 0)],
      keyboard: [
        () => itemsOf(page, 'Topics').getByRole('link').first().focus(),
        () => page.getByRole('searchbox').focus(),
      ],
      scrolling: [() => page.evaluate('scrollTo(0, 900)'), () => page.evaluate('scrollTo(0, 0)')],
    };
    for (const [way, [start, stop]] of Object.entries(ways)) {
      await start();
      const before = await names.allInnerTexts();
      await write(way);
      await paused.waitFor();
      expect(await names.allInnerTexts(), way).toEqual(before);
      await stop();
      await expectTexts(names.first()).toEqual([way]);
      await paused.waitFor({ state: 'detached' });
    }
  });

  test('leads from an empty broker to a first record, and keeps links to the list of topics', async () => {
    const kafka = await startTestkit('broker');
    const page = await openConsole(kafka);
    await page.getByRole('heading', { name: 'Send a first record' }).waitFor();
    await screenshots(page, 'overview-empty');
    await kafka.createTopic('orders');
    await kafka.produce('orders', [{ value: 'a' }]);
    const group = '<img src=x onerror=alert(1)>&#';
    await kafka.seek(group, { topic: 'orders', to: 'earliest' });
    await expectTexts(page.locator('.first-record')).toEqual([]);
    await itemsOf(page, 'Groups').getByRole('link').click();
    await expectTexts(page.locator('h1')).toEqual([group]);
    await page.evaluate("location.hash = '#/topics?filter=ord'");
    await expectTexts(rowsOf(page, 'Topics').getByRole('link')).toEqual(['orders']);
  });
});
