// The record commands against Ottla, including the failures that only Ottla can inject.
import { Writable } from 'node:stream';
import { afterAll, expect, test } from 'vitest';
import { formatBinary } from '../../../../src/base/binary-formats.ts';
import { runToCompletion } from '../../../../src/base/steps.ts';
import { parseTemplate } from '../../../../src/cli/client/consume/record-template.ts';
import { Broker, connect } from '../../../../src/index.ts';
import { assign } from '../../../../src/toolkit/client/consumer/assignors.ts';
import { decodeInternalRecord } from '../../../../src/toolkit/client/schemas/internal-records.ts';
import { encodeCoordinatorKey, encodeCoordinatorValue } from '../../../../src/wire/record-framing.ts';
import { shareUpdateKey, shareUpdateValue } from '../../../../src/wire/schema/share-update-record.ts';
import { until } from '../../../support/until.ts';
import { groupCommands, groupScenarios } from './group-scenarios.ts';
import { linesOf, numbers, recordScenarios } from './record-scenarios.ts';

const broker = await Broker.start({ port: 0, ephemeral: true });
afterAll(() => broker.stop());
const bootstrap = () => broker.bootstrapServers;
const { cli, ok, assigned } = groupCommands(bootstrap);

recordScenarios(bootstrap);
groupScenarios(bootstrap);

test('concurrent HTTP calls with one record each are spread and compressed', async () => {
  await ok('topics create calls --partitions 3 --config max.message.bytes=1000');
  const remote = await connect(bootstrap());
  const calls = numbers(6).map((n) =>
    remote.produce('calls', [{ value: n.repeat(5000) }], { spread: true, compression: 'gzip' }),
  );
  expect((await Promise.all(calls)).map(([position]) => position!.partition).sort()).toEqual([0, 0, 1, 1, 2, 2]);
});

test.each([
  ['JoinGroup', 'NOT_COORDINATOR'],
  ['SyncGroup', 'REBALANCE_IN_PROGRESS'],
  ['OffsetFetch', 'COORDINATOR_LOAD_IN_PROGRESS'],
  ['OffsetCommit', 'REBALANCE_IN_PROGRESS'],
  ['OffsetCommit', 'ILLEGAL_GENERATION'],
])('a member recovers if %s fails with %s', async (api, error) => {
  const group = `${api}-${error}`;
  await ok(`produce ${group} a b c`);
  const next = () => ok(`consume ${group} --group ${group} -e --max 1`);
  await next();
  const fault = await broker.fault({ api, error, group, times: 2 });
  expect([await next(), await fault.hits(), await next()]).toEqual(['b\n', 2, 'c\n']);
});

test('a commit that is denied fails the command', async () => {
  await ok('produce denied a b');
  await ok('consume denied -g denied -e -n 1');
  await broker.fault({ api: 'OffsetCommit', error: 'GROUP_AUTHORIZATION_FAILED', group: 'denied' });
  expect(await cli('consume denied -g denied -e')).toMatchObject({ exitCode: 6, stdout: 'b\n' });
});

test('a member whose session has expired joins again', async () => {
  await ok('topics create expired');
  const consuming = ok('consume expired -g expired -n 1');
  await broker.expireMember('expired', (await assigned('expired', [1])).members[0].memberId);
  await assigned('expired', [1]);
  await ok('produce expired a');
  expect(await consuming).toBe('a\n');
});

test('a member survives the death of each broker, including its coordinator and its bootstrap address', async () => {
  await using cluster = await Broker.start({ brokers: 3, port: 0, ephemeral: true });
  const first = groupCommands(() => cluster.bootstrapServers.split(',')[0]!);
  await first.ok('topics create moves --partitions 3 --replicas 3');
  let printed = '';
  const stdout = new Writable({
    write(chunk, _, done) {
      printed += chunk;
      done();
    },
  });
  const consuming = first.ok('consume moves -g moves -n 9', { stdout });
  await first.assigned('moves', [3]);
  for (const nodeId of [1, 2, 3]) {
    await cluster.kill(nodeId);
    await cluster.produce(
      'moves',
      numbers(3, 3 * nodeId).map((value) => ({ value })),
      { spread: true },
    );
    await until(() => linesOf(printed).length >= 3 * nodeId);
    await cluster.waitFor({ group: 'moves', lag: 0, timeoutMs: 60_000 });
    await cluster.restart(nodeId);
  }
  await consuming;
  expect(linesOf(printed).sort()).toEqual(numbers(9, 3).sort());
});

test('a slow search and a slow copy show progress on a terminal only, and erase it', async () => {
  await broker.produce(
    'slow',
    numbers(2).map((n) => ({ value: n.repeat(700_000) })),
  );
  await broker.createTopic('slow-copy');
  await broker.fault({ api: 'Fetch', topic: 'slow', delayMs: 350, times: 'always' });
  for (const line of ['consume slow -e --filter offset==1 -f %o\\n', 'copy slow slow-copy']) {
    const { stderr } = await cli(line, { isTerminal: true });
    expect(stderr).toContain('1 of 2 offsets (50%)');
    expect(stderr.endsWith('\r\x1b[K')).toBe(true);
    expect(await cli(line)).toMatchObject({ exitCode: 0, stderr: '' });
  }
  await broker.fault({ api: 'Produce', topic: 'slow-copy', error: 'TOPIC_AUTHORIZATION_FAILED', skip: 1 });
  expect(await cli('copy slow slow-copy')).toMatchObject({
    exitCode: 6,
    stderr: expect.stringMatching(/copied 1 record/i),
  });
});

test('a format string does not let a record control the terminal', async () => {
  await ok('produce escapes \x1b[2J --header h=\x1b[2J');
  expect(await ok('consume escapes -e -f %s%h%h[h]%s{int16}', { isTerminal: true })).not.toContain('\x1b');
});

test.each([
  ['%z', 'not a token'],
  ['%s%', 'not a token'],
  ['json', '--json'],
  ['%o{hex}', 'not supported'],
  ['%k{int}', 'int64'],
])('the format %s is refused', (format, advice) => {
  expect(() => parseTemplate(format)).toThrow(advice);
});

test.each([
  ['int16', 'fffe', '-2'],
  ['int32', '00000100', '256'],
  ['int32', '0001', null],
  ['int64', '8000000000000000', '-9223372036854775808'],
  ['double', '3ff8000000000000', '1.5'],
  ['uuid', '00112233445566778899aabbccddeeff', '00112233-4455-6677-8899-aabbccddeeff'],
  ['base64', 'ff00', '/wA='],
] as const)('%s shows %s as %s', (format, hex, text) => {
  expect(formatBinary(Buffer.from(hex, 'hex'), format)).toBe(text);
});

test('share state is decoded, and an unknown or truncated internal record gets a reason', () => {
  const decode = (key: Buffer, value: Buffer | null) =>
    runToCompletion(decodeInternalRecord({ topic: '__share_group_state', key, value }));
  const key = encodeCoordinatorKey(shareUpdateKey, { groupId: 'g' });
  const value = encodeCoordinatorValue(shareUpdateValue, 0, { startOffset: 7 });
  expect(JSON.parse(decode(key, value).decodedValueJson!)).toMatchObject({ version: 0, startOffset: 7 });
  expect(decode(key, null)).toEqual({ decodedKeyJson: expect.stringContaining('"type":"ShareUpdate","groupId":"g"') });
  expect(decode(Buffer.from([0, 99]), value).keyError).toContain('type 99');
  for (const size of key.keys()) expect(decode(key.subarray(0, size), value)).toHaveProperty('keyError');
  for (const size of value.keys()) expect(decode(key, value.subarray(0, size))).toHaveProperty('valueError');
});

test.each([
  ['range', 5, [[0, 1], [2, 3], [4]]],
  ['range', 2, [[0], [1], []]],
  ['roundrobin', 5, [[0, 3], [1, 4], [2]]],
  ['cooperative-sticky', 5, [[0, 3], [4], [2]]],
])('%s divides %i partitions, of which the first member owns two', (assignor, count, expected) => {
  const owned = [0, 1].map((partition) => ({ topic: 't', partition }));
  const members = ['c', 'a', 'b'].map((memberId) => ({
    memberId,
    topics: ['t'],
    owned: memberId === 'a' ? owned : [],
  }));
  const assignments = assign(assignor, members, new Map([['t', count]]));
  expect([...assignments.values()].map((each) => each.map(({ partition }) => partition))).toEqual(expected);
});
