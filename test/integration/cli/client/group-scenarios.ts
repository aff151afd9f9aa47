/** `ottla consume --group` must behave the same on Ottla and on Apache Kafka. */
import { Writable } from 'node:stream';
import kafkajs from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { type Cli, type CliOptions, clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { until } from '../../../support/until.ts';
import { linesOf, numbers } from './record-scenarios.ts';

export function groupCommands(bootstrap: () => string) {
  const cli: Cli = (line, options) => clientCli('--bootstrap', bootstrap())(line, options);
  const ok = (line: string, options?: CliOptions) => outputOf(cli(line, options));
  /** Waits until the members have these numbers of partitions. */
  const assigned = (group: string, counts: number[]) =>
    until(
      async () => JSON.parse((await cli(`groups describe ${group} --json`)).stdout || '{}'),
      ({ state, members }) =>
        state === 'Stable' &&
        String(members.map(({ assignment }) => assignment.flatMap(({ partitions }) => partitions).length).sort()) ===
          String(counts),
    );
  return { cli, ok, assigned };
}

/** Starts another client in the group and on the topic of this name, and returns the values that it has received. */
export type StartMember = (name: string) => Promise<string[]>;

/** The member that joins first becomes the leader, which assigns the partitions. */
export async function expectSharing(bootstrap: () => string, name: string, leader: string, start: StartMember) {
  const { ok, assigned } = groupCommands(bootstrap);
  await ok(`topics create ${name} --partitions 4`);
  const consume = () => ok(`consume ${name} --group ${name} --from-beginning --max 4`);
  const first = leader === 'ottla' ? consume() : null;
  if (first !== null) await assigned(name, [4]);
  const theirs = await start(name);
  if (first === null) await assigned(name, [4]);
  const consuming = first ?? consume();
  await assigned(name, [2, 2]);
  await ok(`produce ${name} --spread ${numbers(8).join(' ')}`);
  const ours = linesOf(await consuming);
  await assigned(name, [4]);
  await ok(`produce ${name} --spread ${numbers(4, 8).join(' ')}`);
  await until(() => numbers(4, 8).every((value) => theirs.includes(value)));
  // Whether the other client repeats its own records after a rebalance is up to it.
  expect([...ours, ...new Set(theirs)].sort()).toEqual(numbers(12).sort());
}

export function groupScenarios(bootstrap: () => string): void {
  const { ok, assigned } = groupCommands(bootstrap);

  test('a group that has offsets commits nothing that was not printed', async () => {
    const committed = async () =>
      JSON.parse(await ok('groups describe partial --json')).partitions.filter((each) => each.committedOffset > 0);
    await ok('topics create partial --partitions 3');
    await ok('produce partial --spread a b c');
    await ok('produce unrelated d');
    await ok('groups seek partial --topic partial --partition 0 --to earliest');
    const first = await ok('consume partial --group partial --max 1');
    expect(await committed()).toHaveLength(1);
    expect(await ok('consume unrelated --group partial --max 1')).toBe('d\n');
    expect(await committed()).toHaveLength(2);
    const rest = await ok('consume partial --group partial --max 2');
    expect(linesOf(first + rest).sort()).toEqual(['a', 'b', 'c']);
  });

  test('a member commits exactly what it has printed or filtered out, and leaves', async () => {
    await ok(`produce exact ${numbers(10).join(' ')}`);
    const consume = 'consume exact --group exact';
    expect(await ok(`${consume} --from-beginning --max 2`)).toBe('0\n1\n');
    expect(await ok(`${consume} --from-beginning --max 1 --filter offset>3`)).toBe('4\n');
    const closed = Object.assign(new Error('closed'), { code: 'EPIPE' });
    await ok(consume, {
      stdout: new Writable({ write: (chunk, _, done) => done(chunk.includes('7') ? closed : null) }),
    });
    expect(await ok(`${consume} --max 1 --filter offset<8`)).toBe('7\n');
    expect(await ok(`${consume} -e --filter offset<9`)).toBe('8\n');
    expect(JSON.parse(await ok('groups describe exact --json'))).toMatchObject({ members: [], lag: 0 });
  });

  test('a new group starts after the existing records, and reads added partitions from their start', async () => {
    await ok('produce growing old');
    await ok('produce steady old');
    const consuming = ok('consume growing steady --group growing --max 2');
    await assigned('growing', [2]);
    await ok('topics add-partitions growing --total 2');
    await ok('produce growing a --partition 1');
    await ok('produce steady b');
    expect(linesOf(await consuming).sort()).toEqual(['a', 'b']);
  });

  test('a member whose pipe is blocked takes part in rebalances, and repeats nothing', async () => {
    await ok('produce blocked a b c');
    await ok('produce unblocked x');
    let printed = '';
    let release: (() => void) | undefined;
    const stdout = new Writable({
      write(chunk, _, done) {
        printed += chunk;
        if (release === undefined && chunk.includes('b')) release = done;
        else done();
      },
    });
    const consuming = ok('consume blocked --group blocked -e', { stdout });
    await until(() => release);
    const { members } = await assigned('blocked', [1]);
    expect(await ok('consume unblocked --group blocked -e')).toBe('x\n');
    expect(await assigned('blocked', [1])).toMatchObject({ members, lag: 2 });
    release!();
    await consuming;
    expect(printed).toBe('a\nb\nc\n');
  });

  test('a member waits for the offsets of an open transaction', async () => {
    await ok('produce pending a b');
    const kafka = new kafkajs.Kafka({ brokers: bootstrap().split(','), logLevel: kafkajs.logLevel.NOTHING });
    const producer = kafka.producer({ transactionalId: 'pending' });
    onTestFinished(() => producer.disconnect());
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.sendOffsets({
      consumerGroupId: 'pending',
      topics: [{ topic: 'pending', partitions: [{ partition: 0, offset: '1' }] }],
    });
    const consuming = ok('consume pending --group pending -e');
    await assigned('pending', [1]);
    await transaction.commit();
    expect(await consuming).toBe('b\n');
  });

  test('two commands share the partitions', () =>
    expectSharing(bootstrap, 'pair', 'ottla', async (name) => {
      const values: string[] = [];
      const stdout = new Writable({ write: (chunk, _, done) => done(void values.push(...linesOf(String(chunk)))) });
      const consuming = ok(`consume ${name} --group ${name} --max 8`, { stdout });
      onTestFinished(async () => void (await consuming));
      return values;
    }));

  test.each(['ottla', 'kafkajs'])('a group is shared with kafkajs while %s leads', (leader) =>
    expectSharing(bootstrap, `kafkajs-${leader}`, leader, async (name) => {
      const kafka = new kafkajs.Kafka({ brokers: bootstrap().split(','), logLevel: kafkajs.logLevel.NOTHING });
      const consumer = kafka.consumer({ groupId: name, heartbeatInterval: 100, maxWaitTimeInMs: 100 });
      onTestFinished(() => consumer.disconnect());
      const values: string[] = [];
      await consumer.subscribe({ topic: name, fromBeginning: true });
      await consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) });
      return values;
    }),
  );
}
