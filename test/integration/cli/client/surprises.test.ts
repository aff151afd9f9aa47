// Commands that would otherwise succeed after doing something other than what the user meant.
import { Readable } from 'node:stream';
import { afterAll, expect, test } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { ACL_SETTINGS } from '../../../support/clusters/secured.ts';
import { transactionalProducer } from '../../client/browse/browser.ts';

const topics = ['orders', 'dlq', 'retry'].map((name) => ({ name, records: [{ value: 'a' }] }));
const config = { ...ACL_SETTINGS, 'super.users': 'User:ANONYMOUS' };
const broker = await Broker.start({ port: 0, ephemeral: true, topics, config });
afterAll(() => broker.stop());
const cli = clientCli('-b', broker.bootstrapServers);

test.each([
  'consume orders -e --filter false --filter true',
  'copy orders retry --search b --search a',
  'topics empty orders --partition 1 --partition 0',
  'groups seek g --topic dlq --topic orders --to latest',
])('refuses %s', async (line) => {
  expect(await cli(line)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('only once') });
});

test('warns of another repeated flag, unless it is repeatable', async () => {
  expect(await cli('consume orders -e --max 2 --max 1')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('--max is given more than once'),
  });
  expect(await cli('produce retry b --header a=1 --header b=2')).toMatchObject({ exitCode: 0, stderr: '' });
});

test('copy warns of a target that does not exist', async () => {
  expect((await cli('copy orders rtry --dry-run')).stderr).toContain('"rtry"');
  expect((await cli('copy orders rtry')).stderr).toContain('the copy created it');
  expect((await cli('copy orders rtry')).stderr).toBe('');
});

test('copy and consume say that an open transaction hides later records', async () => {
  const transaction = await (await transactionalProducer(broker.bootstrapServers, 'stuck')).transaction();
  await transaction.send({ topic: 'dlq', messages: [{ value: 'open' }] });
  await broker.produce('dlq', [{ value: 'late' }]);
  for (const result of [await cli('copy dlq retry'), await cli('consume dlq -e')]) {
    expect(result.stderr).toContain('hides the records of partition 0 from offset 1');
  }
});

test('acls add warns of a list of principals, but not of a distinguished name', async () => {
  expect((await cli('acls add --principal bob,eve --producer --topic t')).stderr).toContain('one principal');
  expect((await cli('acls add --principal CN=bob,O=shop --producer --topic t')).stderr).toBe('');
});

test('a group whose offset is beyond an open transaction does not repeat its records', async () => {
  await broker.createTopic('ahead');
  const transaction = await (await transactionalProducer(broker.bootstrapServers, 'ahead')).transaction();
  await transaction.send({ topic: 'ahead', messages: [{ value: 'old' }] });
  await broker.seek('ahead', { topic: 'ahead', to: { offset: 1 } });
  const fetching = await broker.fault({ api: 'Fetch', topic: 'ahead', delayMs: 1 });
  const consuming = cli('consume ahead --group ahead --max 1');
  await fetching.hit({ timeoutMs: 120_000 });
  await transaction.commit();
  await broker.produce('ahead', [{ value: 'new' }]);
  expect((await consuming).stdout).toBe('new\n');
});

test.each([
  ['configs', 'retention.ms', 'segment.ms', '--topic orders', '--topic dlq'],
  ['configs', 'log.retention.ms', 'log.roll.ms', '--broker 1', '--broker all'],
  ['configs', 'log.retention.ms', 'log.roll.ms', '--broker all', '--broker 1'],
  ['quotas', 'producer_byte_rate', 'consumer_byte_rate', '--principal bob --client-id a', '--principal bob'],
])('%s remove reports only what it removed (%s, %s, %s)', async (command, name, unset, target, other) => {
  await cli(`${command} set ${name}=900000000 ${target}`);
  const missed = `${command} remove ${name} ${other}`;
  expect(await cli(missed)).toMatchObject({ exitCode: 3, stderr: expect.stringContaining('--if-exists') });
  expect(await cli(`${missed} --if-exists`, { isTerminal: true })).toMatchObject({
    exitCode: 0,
    stdout: expect.not.stringContaining('Removed'),
  });
  const { stdout } = await cli(`${command} remove ${name} ${unset} ${target} --json`);
  expect([stdout.includes(name), stdout.includes(unset)]).toEqual([true, false]);
});

test('reset refuses a missing topic to keep if it resembles one that would be emptied', async () => {
  await using kafka = await Broker.start({ port: 0, ephemeral: true });
  const own = clientCli('-b', kafka.bootstrapServers);
  await kafka.produce('keepme', [{ value: 'a' }]);
  expect(await own('reset --keep-topics keepmee')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('Did you mean "keepme"?'),
  });
  await own('fault add --api Metadata --disconnect --times always');
  expect(await own('reset --keep-topics keepme,keepmee,later')).toMatchObject({ exitCode: 0 });
  expect(await kafka.records('keepme')).toHaveLength(1);
});

test.each([false, true])('an abort spares a producer that commits during the question (next: %s)', async (hasNext) => {
  const id = `asked-${hasNext}`;
  const producer = await transactionalProducer(broker.bootstrapServers, id);
  const begin = async () => {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'retry', messages: [{ value: id }] });
    return transaction;
  };
  let transaction = await begin();
  async function* answer(): AsyncGenerator<string> {
    await transaction.commit();
    if (hasNext) transaction = await begin();
    yield 'y\n';
  }
  const input = Object.assign(Readable.from(answer()), { isTTY: true });
  expect(await cli(`transactions abort ${id}`, { isTerminal: true, input })).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('Nothing was changed'),
  });
  await (hasNext ? transaction : await begin()).commit();
});

test('a permanent deletion that is refused changes nothing', async () => {
  const schema = { type: 'record', name: 'Money', fields: [] };
  await broker.registerSchema('money', { schema });
  const order = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'Money' }] };
  await broker.registerSchema('order', {
    schema: order,
    references: [{ name: 'Money', subject: 'money', version: 1 }],
  });
  const stderrOf = async (line: string): Promise<string> => (await cli(`schemas delete ${line}`)).stderr;
  expect(await stderrOf('money --permanent')).not.toContain('soft-deleted');
  await stderrOf('order');
  expect(await stderrOf('money --permanent')).toContain('Nothing was changed');
});
