// Results that are correct, but would mislead without a warning.
import { expect, onTestFinished, test, vi } from 'vitest';
import { Broker, connect } from '../../../../src/index.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { CONFIG, clientOf, fetchFrom } from '../../control-api/reset/clients.ts';
import { joinConsumerGroup } from '../../control-api/time/group-members.ts';

async function start() {
  const topics = ['orders', 'plain'].map((name) => ({ name, partitions: 1 }));
  const kafka = await Broker.start({ port: 0, ephemeral: true, schemaRegistry: true, topics, config: CONFIG });
  onTestFinished(() => kafka.stop());
  const stderrOf = async (line) => {
    const { exitCode, stderr } = await clientCli('-b', kafka.bootstrapServers)(line);
    expect(exitCode, stderr).toBe(0);
    return stderr;
  };
  return { kafka, stderrOf };
}

async function startWithSubjects() {
  const started = await start();
  for (const subject of ['orders-key', 'orders-value', 'plain-old-value'])
    await started.kafka.registerSchema(subject, { schema: '"int"' });
  return started;
}

test('produce does not ask to choose another topic after it has created one', async () => {
  const { stderrOf } = await start();
  expect(await stderrOf('produce greetings x')).toMatch(/"greetings"\. The other topics are .*"orders".*created/);
});

test("produce reports a broker's first topic without a warning", async () => {
  const kafka = await Broker.start({ port: 0, ephemeral: true });
  onTestFinished(() => kafka.stop());
  const { stderr } = await clientCli('-b', kafka.bootstrapServers)('produce greetings hello');
  expect(stderr).toBe('This command has created topic "greetings".\n');
});

test('produce names a topic that it creates, and seek a group', async () => {
  const { stderrOf } = await start();
  expect(await stderrOf('produce ordres x')).toMatch(/"ordres".*Did you mean "orders".*created/);
  expect(await stderrOf('produce ordres x')).toBe('');
  const seek = 'groups seek biling --topic orders --to earliest';
  expect(await stderrOf(`${seek} --dry-run`)).toBe('');
  expect(await stderrOf(seek)).toMatch(/"biling".*created/);
  expect(await stderrOf(seek)).toBe('');
});

test('a copy notes plain data for a topic that has a subject', async () => {
  const { kafka, stderrOf } = await startWithSubjects();
  await stderrOf('produce plain 1 --value-schema orders-value --schema-id-in header');
  expect(await stderrOf('copy plain orders')).toBe('');
  await stderrOf('produce plain 1');
  expect(await stderrOf('copy plain orders --dry-run')).toContain('ottla produce --json');
  expect((await kafka.copyRecords('plain', { to: 'orders' })).notes).toEqual([expect.stringContaining('orders-value')]);
  await (await clientOf(kafka.bootstrapServers)).setConfigs('topic', 'orders', {
    'ottla.value.schema': 'orders-value',
  });
  expect(await stderrOf('copy plain orders')).toBe('');
});

/** Returns the warning of a wait in the library, over HTTP and on the command line. */
async function waitWarnings({ kafka, stderrOf }) {
  const emitted = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => emitted.mockRestore());
  emitted.mockClear();
  for (const each of [kafka, await connect(kafka.bootstrapServers)])
    await each.waitFor({ group: 'g', lag: 0, timeoutMs: 30_000 });
  const printed = await stderrOf('wait --group g --lag 0');
  return [...emitted.mock.calls.map(([message]) => message), printed].filter(Boolean);
}

const thrice = (text) => new Array(3).fill(expect.stringContaining(text));
const two = [{ value: 'a' }, { value: 'b' }];

test.each([
  ['retention', (kafka) => kafka.advance('2d')],
  ['a trim', (kafka) => kafka.trimTopic('orders', { to: 'latest' })],
  ['emptyTopic', (kafka) => kafka.emptyTopic('orders')],
])('a wait says that %s deleted unread records', async (_, remove) => {
  const started = await start();
  const { kafka, stderrOf } = started;
  await (await clientOf(kafka.bootstrapServers)).setConfigs('topic', 'orders', { 'retention.ms': '3600000' });
  await kafka.produce('orders', two);
  await stderrOf('groups seek g --topic orders --to earliest');
  await remove(kafka);
  expect(await waitWarnings(started)).toEqual(thrice('2 offsets of orders-0 from offset 0'));
  expect(await stderrOf('consume orders --group g --until-end')).toContain('2 offsets of orders-0 from offset 0');
  await stderrOf('groups seek g --topic orders --to latest');
  expect(await waitWarnings(started)).toEqual([]);
});

test('a wait counts what a member has skipped after emptyTopic', async () => {
  const started = await start();
  const { kafka } = started;
  const client = await clientOf(kafka.bootstrapServers);
  await joinConsumerGroup(client, 'g', 'member');
  await kafka.produce('orders', two);
  await kafka.emptyTopic('orders');
  await kafka.produce('orders', two);
  expect(await fetchFrom(client, 'orders', 0)).toMatchObject({ firstOffset: 2 });
  const { groups } = await client.send('ConsumerGroupDescribe', 0, { groupIds: ['g'] });
  const member = { memberId: 'member', generationIdOrMemberEpoch: groups[0].members[0].memberEpoch };
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 4 }] }];
  await client.send('OffsetCommit', 9, { groupId: 'g', ...member, topics });
  expect(await waitWarnings(started)).toEqual(thrice('2 offsets of orders-0 from offset 0'));
});

test('a wait counts what a member never committed or has skipped, but not what a reset removed', async () => {
  const started = await start();
  const { kafka } = started;
  await kafka.produce('orders', two);
  await kafka.reset();
  const client = await clientOf(kafka.bootstrapServers);
  await joinConsumerGroup(client, 'g', 'member');
  expect(await waitWarnings(started)).toEqual([]);
  await kafka.produce('orders', two);
  await kafka.trimTopic('orders', { to: 'latest' });
  expect(await waitWarnings(started)).toEqual(thrice('2 offsets of orders-0 from offset 2'));
  await fetchFrom(client, 'orders', 3);
  const { groups } = await client.send('ConsumerGroupDescribe', 0, { groupIds: ['g'] });
  const member = { memberId: 'member', generationIdOrMemberEpoch: groups[0].members[0].memberEpoch };
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 4 }] }];
  await client.send('OffsetCommit', 9, { groupId: 'g', ...member, topics });
  expect(await waitWarnings(started)).toEqual(thrice('1 offset of orders-0 from offset 3'));
});
