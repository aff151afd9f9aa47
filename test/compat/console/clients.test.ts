import { Admin } from '@platformatic/kafka';
import kafkajs, { type KafkaConfig } from 'kafkajs';
import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { connect } from '../../../src/index.ts';
import { TESTKIT_CLIENT_ID } from '../../../src/toolkit/control-api/link/linked-cluster.ts';
import { browser, expectTexts, openConsole, rowsOf, screenshots } from '../../support/clients/browser.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../support/toolchain.ts';

const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, Kafka, logLevel, Partitioners, ResourcePatternTypes } =
  kafkajs;

const HOSTILE = '<img src=x onerror=alert(1)>\u202e/?&#';
const HOSTILE_SHOWN = '<img src=x onerror=alert(1)>\\u202e/?&#';
const PATIENT = { timeoutMs: 60_000 };
const containing = (...parts: string[]) =>
  expect.toSatisfy((text = '') => parts.every((part) => text.includes(part)), parts.join(' … '));

function eventsOf(page: Page, list: string) {
  return page.getByRole('list', { name: list, exact: true }).getByRole('listitem');
}

function clientOf({ bootstrapServers }: { bootstrapServers: string }, options: Partial<KafkaConfig>) {
  return new Kafka({ brokers: bootstrapServers.split(','), logLevel: logLevel.NOTHING, ...options });
}

async function producerOf(...client: Parameters<typeof clientOf>) {
  const producer = clientOf(...client).producer({ createPartitioner: Partitioners.DefaultPartitioner });
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  return producer;
}

describe.skipIf(browser.kind === 'missing')(suiteTitle('the view of clients and problems', browser), () => {
  test.each(['broker', 'processes'] as const)('shows who is connected and what to change (%s)', async (kind) => {
    const kafka = await startTestkit(kind, { topics: [{ name: 'orders', configs: { 'max.message.bytes': 1000 } }] });
    const page = await openConsole(kafka, '#/clients');
    const look = (name: string) => (kind === 'broker' ? screenshots(page, name) : undefined);
    await expectTexts(page.locator('.empty strong')).toEqual(['No client problems', 'No clients are connected']);
    await look('clients-empty');

    const producer = await producerOf(kafka, { clientId: 'checkout' });
    const consumer = clientOf(kafka, { clientId: HOSTILE }).consumer({ groupId: HOSTILE, maxWaitTimeInMs: 100 });
    const admin = new Admin({
      clientId: 'dashboard',
      bootstrapBrokers: kafka.bootstrapServers.split(','),
    });
    onTestFinished(async () => void (await Promise.all([consumer.disconnect(), admin.close()])));
    await admin.listTopics();
    await consumer.subscribe({ topic: 'orders' });
    await consumer.run({ eachMessage: async () => {} });
    await kafka.waitFor({ group: HOSTILE, members: 1, ...PATIENT });
    await kafka.expireMember(HOSTILE, (await kafka.group(HOSTILE)).members[0]!.memberId);
    const sendTooMuch = () =>
      expect(producer.send({ topic: 'orders', messages: [{ value: 'x'.repeat(2000) }] })).rejects.toThrow();
    await expect(kafka.createTopic('typo', { configs: { 'retention.ms': 'soon' } })).rejects.toThrow();
    await sendTooMuch();
    const problems = eventsOf(page, 'Problems');
    const removal = containing('Member removed', 'An administrator removed', `Group ${HOSTILE_SHOWN}`);
    await expectTexts(problems).toEqual([containing('Record rejected', 'Topic setting max.message.bytes')]);
    await sendTooMuch();
    await expectTexts(problems).toEqual([containing('Client checkout', 'MESSAGE_TOO_LARGE', '2 times')]);
    await expectTexts(rowsOf(page, 'Connected clients')).toEqual([
      containing(`${HOSTILE_SHOWN} not reported User:ANONYMOUS 127.0.0.1 PLAINTEXT`),
      containing('checkout not reported'),
      expect.stringMatching(/^dashboard platformatic-kafka \d+\.\d+/),
    ]);
    await look('clients');

    await page.getByLabel('Filter clients').fill('PLATFORMATIC');
    await expectTexts(rowsOf(page, 'Connected clients')).toEqual([containing('dashboard')]);
    await problems.getByRole('link', { name: 'max.message.bytes' }).click();
    await expectTexts(rowsOf(page, 'Settings')).toEqual([containing('max.message.bytes', 'Edit')]);
    await page.goBack();

    await problems.getByRole('link', { name: 'checkout' }).click();
    const events = eventsOf(page, 'Events');
    await expectTexts(events).toEqual([containing('Record rejected')]);
    await page.getByRole('button', { name: 'Client checkout' }).click();
    await expectTexts(events).toContainEqual(containing('Topic created'));
    await expectTexts(events).toContainEqual(
      containing('The console or control API could not', 'Client console or control API'),
    );
    expect(await page.locator('main').textContent()).not.toContain(TESTKIT_CLIENT_ID);
    await look('events');
    await page.getByLabel('Kind').selectOption('problems');
    await expectTexts(events).toEqual([containing('Record rejected')]);
    await page.getByLabel('Kind').selectOption('member-timed-out');
    await page.getByLabel('Search events').fill('administrator REMOVED');
    await page.reload();
    await expectTexts(events).toEqual([removal]);
    await events.getByRole('link', { name: HOSTILE_SHOWN }).first().press('Enter');
    await expectTexts(page.locator('h1')).toEqual([HOSTILE_SHOWN]);
    await page.goBack();
    await page.getByLabel('Search events').fill('nothing like this');
    await page.getByRole('button', { name: 'Clear the filters' }).click();

    await consumer.disconnect();
    await kafka.reset();
    await expectTexts(events).toContainEqual(containing('The cluster was reset'));
    expect(await events.filter({ hasText: 'Record rejected' }).count()).toBe(0);
  });

  test('names the missing ACL, and shows a principal only what it may describe', async () => {
    const users = ['admin', 'bob', 'carol'].map((username) => ({ username, password: `${username}-secret` }));
    const kafka = await startTestkit('processes', {
      users,
      acl: true,
      topics: [{ name: 'open' }, { name: 'payroll' }],
    });
    const loginOf = (index: number) => ({ sasl: { mechanism: 'plain', ...users[index]! } }) as const;
    const admin = clientOf(kafka, loginOf(0)).admin();
    onTestFinished(() => admin.disconnect());
    const resources = [
      { resourceType: AclResourceTypes.CLUSTER, resourceName: 'kafka-cluster' },
      { resourceType: AclResourceTypes.TOPIC, resourceName: 'open' },
    ];
    const entry = {
      resourcePatternType: ResourcePatternTypes.LITERAL,
      principal: 'User:bob',
      host: '*',
      operation: AclOperationTypes.DESCRIBE,
      permissionType: AclPermissionTypes.ALLOW,
    };
    await admin.createAcls({ acl: resources.map((resource) => ({ ...resource, ...entry })) });
    const producer = await producerOf(kafka, loginOf(2));
    for (const topic of ['payroll', 'open']) {
      await expect(producer.send({ topic, messages: [{ value: 'a' }] })).rejects.toThrow('Not authorized');
    }

    // The page reads each event once, so the broker that has the event must also have the ACLs by then.
    const asBob = await connect(kafka.bootstrapServers, users[1]);
    await expect
      .poll(() => asBob.events({ kind: 'access-denied', topic: 'open' }), { timeout: 60_000 })
      .toHaveProperty('0');

    const open = (index: number) =>
      openConsole(kafka, '#/clients', { httpCredentials: users[index]!, expectedErrors: /status of 40[13]/ });
    const bob = await open(1);
    await expectTexts(eventsOf(bob, 'Problems')).toContainEqual(
      containing('Access denied', 'main.cjs acls add', 'carol', '--topic open'),
    );
    await expectTexts(rowsOf(bob, 'Connected clients')).toContainEqual(containing('kafkajs not reported User:carol'));
    expect(await kafka.events({ kind: 'access-denied', topic: 'payroll' })).not.toEqual([]);
    expect(await bob.locator('main').textContent()).not.toContain('payroll');
    await screenshots(bob, 'clients-denied');

    const carol = await open(2);
    const note = 'This call needs the Describe permission on the cluster.';
    await expectTexts(carol.locator('.notice.neutral')).toEqual([
      containing('needs the Describe permission on a group'),
      note,
      note,
    ]);
    await screenshots(carol, 'clients-forbidden');

    process.kill(kafka.processId(3), 'SIGKILL');
    await expect(kafka.clients()).resolves.toBeInstanceOf(Array);
  });
});
