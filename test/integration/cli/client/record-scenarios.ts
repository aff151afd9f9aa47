/** `produce`, `consume`, `copy` and `wait` must treat records the same on Ottla and on Apache Kafka. */
import { randomBytes } from 'node:crypto';
import kafkajs from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { type Cli, type CliOptions, clientCli, outputOf } from '../../../support/clients/client-cli.ts';

export const linesOf = (text: string): string[] => text.split('\n').slice(0, -1);
export const numbers = (count: number, first = 0): string[] =>
  Array.from({ length: count }, (_, index) => String(first + index));

export function recordScenarios(bootstrap: () => string): void {
  const cli: Cli = (line, options) => clientCli('--bootstrap', bootstrap())(line, options);
  const ok = (line: string | string[], options?: CliOptions) => outputOf(cli(line, options));
  const sorted = async (line: string) => linesOf(await ok(line)).sort();
  const produce = (topic: string, records: object[]) =>
    ok(`produce ${topic} --json`, { input: JSON.stringify(records) });
  const failure = (exitCode: number, pattern: RegExp) => ({ exitCode, stderr: expect.stringMatching(pattern) });

  test.each(['gzip', 'snappy', 'lz4', 'zstd'])('max.message.bytes limits the size after %s', async (codec) => {
    await ok(`topics create ${codec} --config max.message.bytes=500000`);
    const input = `small\n${'x'.repeat(3_000_000)}\n`;
    expect(await cli(`produce ${codec}`, { input: input.slice(6) })).toMatchObject(failure(2, /max.message.bytes/));
    await ok(`produce ${codec} --compression ${codec}`, { input });
    expect((await ok(`consume ${codec} -e`)) === input).toBe(true);
    const random = (size: number) => cli(`produce ${codec} -z ${codec} --delimiter=`, { input: randomBytes(size) });
    expect(await random(600_000)).toMatchObject(failure(2, new RegExp(`bytes with ${codec}`)));
    // This fills the batch exactly, and grows when it is compressed.
    await outputOf(random(500_000 - 72));
  });

  test('records without a key are spread within a command and across commands', async () => {
    await ok('topics create spread --partitions 3');
    for (const values of ['a b c d', 'e', 'f']) await ok(`produce spread --spread ${values}`);
    await ok('produce spread g h');
    await ok('produce spread --spread --key-separator : a:i a:j');
    expect((await sorted('consume spread -e -f %s%p\\n')).join(' ')).toBe('a0 b1 c2 d0 e1 f2 g0 h0 i1 j1');
  });

  test('several topics are printed with a format string', async () => {
    for (const topic of ['left', 'right']) await ok(`topics create ${topic} --config retention.ms=-1`);
    await ok('produce left é --key k --header a=1 --header a=2 --timestamp 2020-01-01');
    await ok('produce right v --timestamp 2020-01-01');
    expect(await sorted('consume left right left -e -f %t|%p|%o|%T|%k|%K|%s|%V|%v{hex}|%h|%h[a]|%%\\x21\\n')).toEqual([
      'left|0|0|1577836800000|k|1|é|2|c3a9|a=1,a=2|2|%!',
      'right|0|0|1577836800000||-1|v|1|76|||%!',
    ]);
    const following = sorted('consume left right --from-beginning --max 3 --print topic');
    await ok('produce right w');
    expect(await following).toEqual(['left', 'right', 'right']);
    expect(await cli('consume left rihgt -e')).toMatchObject({ ...failure(3, /"right"/), stdout: '' });
  });

  test('--until ends each partition before a time, and waits for one in the future', async () => {
    await ok('topics create timed --partitions 3');
    const startMs = Date.now() - 60_000;
    await produce(
      'timed',
      [0, 1, 2, 3, 4].map((value) => ({ value, partition: value % 2, timestamp: startMs + value })),
    );
    expect(await sorted(`consume timed --until ${startMs + 3}`)).toEqual(['0', '1', '2']);
    expect(await sorted(`consume timed --since ${startMs + 1} --until ${startMs + 3}`)).toEqual(['1', '2']);
    const endMs = Date.now() + 500;
    expect(await sorted(`consume timed --until ${endMs}`)).toEqual(numbers(5));
    expect(Date.now()).toBeGreaterThanOrEqual(endMs);
    await ok(`consume timed --group timed --until ${startMs + 3}`);
    expect(await sorted('consume timed --group timed -e')).toEqual(['3', '4']);
  });

  test('a time range selects records whose timestamps are out of order, but a group stops at a later one', async () => {
    await ok('topics create unordered');
    const startMs = Date.now() - 60_000;
    await produce(
      'unordered',
      [1, 4, 0, 5, 2, 3].map((value) => ({ value, timestamp: startMs + value })),
    );
    expect(await sorted(`consume unordered --until ${startMs + 3}`)).toEqual(['0', '1', '2']);
    expect(await sorted(`consume unordered -e --since ${startMs + 3}`)).toEqual(['3', '4', '5']);
    expect(await ok(`consume unordered --group unordered --until ${startMs + 3}`)).toBe('1\n');
    expect(await ok(`consume unordered --group unordered -e`)).toBe('4\n0\n5\n2\n3\n');
  });

  test('--max counts matches, and a search explains its failures', async () => {
    await ok('produce totals {"total":5} {} {"total":20} {"total":30} {"total":40}');
    expect(await cli('consume totals -e --filter value.total>10 --max 2')).toMatchObject({
      stdout: '{"total":20}\n{"total":30}\n',
      stderr: expect.stringContaining('failed on 1 record: value.total is missing'),
    });
    expect(await cli('consume totals -e --filter value.totl>10')).toMatchObject(
      failure(0, /failed on 5 records.*totl/),
    );
    expect(await cli('consume totals -e --filter offset>10')).toMatchObject({ exitCode: 0, stdout: '', stderr: '' });
    expect(await cli('consume totals --filter value.total>')).toMatchObject(failure(2, /filter/));
    // On a busy machine, the timeout may come before the first fetch.
    await expect
      .poll(() => cli('consume totals --from-beginning --filter value.totl>10 -n 1 --timeout 300ms'), {
        timeout: 200_000,
      })
      .toMatchObject(failure(4, /0 of 1 matching record.*failed on 5 records.*totl/));
  });

  test('binary keys and headers are printed and filtered as numbers, and JSON keeps their bytes', async () => {
    const headers = [{ name: 'n', valueBase64: 'f/////////8=' }];
    await produce('binary', [
      { keyBase64: 'AAAAAAAAACo=', value: 'v', headers },
      { key: 'abc', value: 'w' },
    ]);
    const consume = 'consume binary -e --key-format int64 --header-format n=int64';
    for (const filter of ['key==42', 'int64(key)==42&&int64(headers.n)>0']) {
      expect(await cli(`${consume} --filter ${filter}`, { isTerminal: true })).toMatchObject({
        stdout: 'n=9223372036854775807\t42\tv\n',
        stderr: expect.stringContaining('failed on 1 record'),
      });
    }
    expect(await cli(`${consume} --offset 1`)).toMatchObject({ ...failure(0, /3 bytes.*int64/), stdout: '\tabc\tw\n' });
    const json = await ok(`${consume} --json`);
    expect(json).toContain('"decodedKey":42,"decodedHeaders":{"n":9223372036854775807}}');
    await ok('produce binary-again --json', { input: json });
    expect(await ok('consume binary-again -e -n 1 -f %k{int64}/%h[n]{hex}')).toBe('42/7fffffffffffffff');
  });

  test('the records of the coordinators are decoded', async () => {
    await ok('topics create logged');
    const kafka = new kafkajs.Kafka({ brokers: bootstrap().split(','), logLevel: kafkajs.logLevel.NOTHING });
    const producer = kafka.producer({ transactionalId: 'logger' });
    onTestFinished(() => producer.disconnect());
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'logged', messages: [{ value: 'a' }] });
    await transaction.commit();
    await ok('wait --topic logged --at-least 1');
    await ok('consume logged -e --group logged');
    const decoded = async (line: string) =>
      linesOf(await ok(`consume ${line} -e --decode --json`)).map((each) => JSON.parse(each));
    const records = await decoded('__consumer_offsets --filter key.group=="logged"');
    expect(await ok('consume __consumer_offsets -e', { isTerminal: true })).toContain(
      '"topic":"logged","partition":0}\t{"version":',
    );
    // The commit includes the transaction's marker.
    expect(records.findLast(({ decodedKey }) => decodedKey.type === 'OffsetCommit')).toMatchObject({
      decodedKey: { topic: 'logged', partition: 0 },
      decodedValue: { offset: 2 },
    });
    expect(records.flatMap(({ decodedValue }) => decodedValue.members ?? [])).toMatchObject([
      {
        subscription: { topics: ['logged'] },
        assignment: { assignedPartitions: [{ topic: 'logged', partitions: [0] }] },
      },
    ]);
    expect(await decoded('__transaction_state --filter value.transactionStatus=="PrepareCommit"')).toMatchObject([
      { decodedKey: { type: 'TransactionLog', transactionalId: 'logger' } },
    ]);
  });

  test('copy selects records and keeps their keys and headers, and wait sees them', async () => {
    for (const topic of ['dead', 'retried', 'mirror']) await ok(`topics create ${topic} --partitions 2`);
    const startMs = Date.now() - 60_000;
    await produce(
      'dead',
      [0, 1, 2, 3].map((n) => ({
        key: `k${n}`,
        value: { n },
        headers: { h: 'x' },
        partition: 1,
        timestamp: startMs + n,
      })),
    );
    const counts = {
      '--search K2': 1,
      '-p 0': 0,
      '--start-offset 1 --end-offset 3': 2,
      '-n 3': 3,
      [`--since ${startMs + 1} --until ${startMs + 2}`]: 1,
    };
    for (const [flags, count] of Object.entries(counts))
      expect(await ok(`copy dead retried --dry-run ${flags}`)).toBe(`${count}\n`);
    const waiting = ok('wait --topic retried --filter headers.h=="x" --at-least 2');
    expect(await ok('copy dead retried --filter value.n>1', { isTerminal: true })).toBe(
      'Copied 2 records from "dead" to "retried".\n',
    );
    await waiting;
    expect(await sorted('consume retried -e -f %k,%s,%h\\n')).toEqual(['k2,{"n":2},h=x', 'k3,{"n":3},h=x']);
    for (const flags of ['--at-least 3', '--filter value.n==0'])
      expect(await cli(`wait --topic retried ${flags} --timeout 300ms`)).toMatchObject(failure(4, /retried/));
    expect(JSON.parse(await ok('copy dead mirror --keep-partitions --keep-timestamps --json'))).toMatchObject({
      copied: 4,
    });
    expect(await ok('consume mirror -e -f %p,%T;')).toBe(await ok('consume dead -e -f %p,%T;'));
    expect(await cli('copy dead retried --filter value.m>1')).toMatchObject(failure(0, /failed on 4 records/));
  });
}
