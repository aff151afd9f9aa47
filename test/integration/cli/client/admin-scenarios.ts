/** The administration commands, which must behave the same against Ottla and Apache Kafka. */

import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { splitLine } from '../../../../src/cli/completion/shell-words.ts';
import { isBefore, type Release } from '../../../../src/releases/emulation/tables/releases.ts';
import { type Cli, type CliOptions, clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { acquire } from '../../../support/clients/dead-letters.ts';
import { hangTransaction, transactionalProducer } from '../../../support/clients/open-transactions.ts';
import { ShareClient } from '../../../support/clients/share-client.ts';
import { stepsOf } from '../../../support/page-steps.ts';
import { until } from '../../../support/until.ts';

export function commandsAt(bootstrap: () => string, ...flags: string[]) {
  const cli: Cli = (line, options) => clientCli('--bootstrap', bootstrap(), ...flags)(line, options);
  const ok = (line: string | string[], options?: CliOptions) => outputOf(cli(line, options));
  const json = async (line: string) => JSON.parse(await ok(`${line} --json`));
  const fails = async (line: string, exitCode: number, text: string, options?: CliOptions) =>
    expect(await cli(line, options)).toMatchObject({ exitCode, stderr: expect.stringContaining(text) });
  return { cli, ok, json, fails };
}

const answering = (answer: string): CliOptions => ({
  isTerminal: true,
  input: Object.assign(Readable.from([`${answer}\n`]), { isTTY: true }),
});

/** The scenarios that need a later release than `release` are left out. */
export function adminScenarios(bootstrap: () => string, release: Release = '4.4'): void {
  const { cli, ok, json, fails } = commandsAt(bootstrap);

  test('a command for several topics continues after a failure, and says what it did', async () => {
    await ok('topics create one two');
    await fails('topics create one three', 1, 'failed for 1 of 2 topics. It succeeded for "three".');
    expect(await ok('topics describe one three')).toMatch(/^one\t0\t.*\nthree\t0\t.*\n$/);
    const { exitCode, stdout, stderr } = await cli('topics delete absent one one bad/name two --json');
    expect(exitCode).toBe(3);
    expect(stdout).toBe('{"topic":"one","deleted":true}\n{"topic":"two","deleted":true}\n');
    expect(stderr).toMatch(/absent.*\n.*bad\/name.*\n.*2 of 4/);
  });

  test('added partitions can be written at once', async () => {
    await ok('topics create grown');
    expect(await json('topics add-partitions grown --count 2')).toMatchObject({ partitionCount: 3 });
    expect(await json('topics add-partitions grown --total 4')).toMatchObject({ partitionCount: 4 });
    await ok('produce grown x --partition 3');
    await fails('topics add-partitions grown --total 2', 2, 'already has 4 partitions');
  });

  test('records that arrive while the question is open are not deleted', async () => {
    await ok('topics create confirmed');
    await ok('produce confirmed a b');
    async function* lateAnswer() {
      await ok('produce confirmed c');
      yield 'y\n';
    }
    const input = Object.assign(Readable.from(lateAnswer()), { isTTY: true });
    expect((await cli('topics empty confirmed', { input })).stderr).toContain('(2 records)?');
    expect(await ok('consume confirmed --until-end')).toBe('c\n');
  });

  test('a topic is trimmed to an offset or a time, and emptied', async () => {
    await ok('topics create trimmed --partitions 2');
    const startMs = Date.now() - 10_000;
    const lines = [...'abcd'].map((value, index) =>
      JSON.stringify({ value, partition: 0, timestamp: startMs + index }),
    );
    await ok('produce trimmed --json', { input: lines.join('\n') });
    const left = async () => (await ok('consume trimmed --until-end')).replaceAll('\n', '');
    await fails('topics trim trimmed --to 1', 2, 'outside trimmed-1');
    await fails('topics empty trimmed --partition 2', 3, 'no partition 2');
    expect(await ok('topics empty trimmed --dry-run')).toBe('trimmed\t0\t4\t4\ntrimmed\t1\t0\t0\n');
    await fails('topics empty trimmed', 1, 'topic "trimmed" (4 records)?', answering('n'));
    await fails('topics empty trimmed absent', 3, 'Nothing was changed.', answering('y'));
    expect(await left()).toBe('abcd');
    await ok('topics trim trimmed --to 1 --partition 0');
    expect((await json('topics trim trimmed --to 0')).partitions[0]).toEqual({
      partition: 0,
      startOffset: 1,
      deleted: 0,
    });
    await ok(`topics trim trimmed --to-time ${startMs + 2}`);
    expect(await left()).toBe('cd');
    expect(await ok('topics empty trimmed', answering('y'))).toBe('Deleted 2 records from topic "trimmed".\n');
    expect(await left()).toBe('');
  });

  test('a compacted topic can be emptied after the command that its error names', async () => {
    await ok('topics create table --config cleanup.policy=compact');
    await ok('produce table v --key k');
    await fails('topics empty table --dry-run', 1, 'is compacted');
    const [, suggested] = /run: ottla (.*)/.exec((await cli('topics empty table')).stderr)!;
    await ok(splitLine(`${suggested} `).words);
    // Apache Kafka reports a setting slightly before its logs apply it.
    await until(
      () => cli('topics empty table'),
      ({ exitCode }) => exitCode === 0,
    );
    expect(await ok('consume table --until-end')).toBe('');
  });

  const settings: [target: string, name: string, source: string, inheritedValue: string | null][] = [
    ['--topic tuned', 'max.message.bytes', 'topic', '1048588'],
    ['--broker 1', 'log.cleaner.backoff.ms', 'broker', '15000'],
    ['--broker all', 'log.cleaner.delete.retention.ms', 'cluster', null],
  ];
  if (!isBefore(release, '4.0')) settings.push(['--group tuned', 'consumer.session.timeout.ms', 'group', '45000']);
  test.each(settings)('the settings of %s are set, shown and removed', async (target, name, source, inheritedValue) => {
    await ok('topics create tuned --if-not-exists');
    const before = await ok(`configs ${target}`);
    await fails(`configs set ${target} ${name}=50000 ${name}s=1`, 2, `Did you mean "${name}"?`);
    await fails(`configs set ${target} ${name}=soon`, 1, 'soon');
    expect(await ok(`configs ${target}`)).toBe(before);
    await ok(`configs set ${target} ${name}=50000`);
    expect(await ok(`configs ${target}`)).toContain(`${name}\t${source}\t50000\n`);
    expect(await json(`configs show ${name} ${target}`)).toMatchObject([{ value: '50000', inheritedValue }]);
    await ok(`configs remove ${target} ${name}`);
    expect(await ok(`configs ${target}`)).toBe(before);
  });

  const groupTypes = isBefore(release, '4.2') ? ['classic'] : ['classic', 'share'];
  test.each(groupTypes)('a %s group is shifted within the log, and takes the offsets of another', async (id) => {
    const flag = id === 'share' ? ' --share' : '';
    await ok(`topics create ${id} --partitions 2`);
    await ok(`produce ${id} a b c d e --partition 0`);
    await ok(`topics trim ${id} --to 1 --partition 0`);
    const at = (offset: number) => `${id}\t0\t${offset}\t5\t${5 - offset}\t-\n`;
    await ok(`groups seek ${id} --topic ${id} --partition 0 --to 3${flag}`);
    expect(await ok(`groups seek ${id} --shift -1 --dry-run`)).toBe(at(2));
    expect(await ok(`groups seek ${id} --shift +1`)).toBe(at(4));
    expect(await ok(`groups seek ${id}-new --to-group ${id} --dry-run`, { isTerminal: true })).toMatch(/ 4 +5 +1 /);
    await fails(`groups describe ${id}-new`, 3, 'There is no group');
    expect(await ok(`groups seek ${id}-new --to-group ${id}`)).toBe(at(4));
    expect(await ok(`groups seek ${id} --shift 99`)).toBe(at(5));
    expect(await ok(`groups seek ${id} --shift -99`)).toBe(at(1));
    expect(await ok(`groups seek ${id} --to-group ${id}-new`)).toBe(at(4));
    await fails(`groups seek ${id} --shift 1 --topic ${id} --partition 1`, 2, `no committed offsets for ${id}-1`);
    await fails(`groups seek ${id} --to-group absent`, 3, 'no group "absent"');
    await fails('topics empty __consumer_offsets', 2, 'internal topic');
    await fails('topics add-partitions __consumer_offsets --count 1', 2, 'internal topic');
  });

  test('the cluster is shown with its active controller', async () => {
    const { clusterId, brokers, controllers, activeController } = await json('cluster');
    expect(clusterId).toMatch(/^[\w-]{22}$/);
    expect(brokers.map(({ port }) => `:${port}`)).toEqual(bootstrap().match(/:\d+/g));
    expect(controllers).toContain(activeController);
    expect(await ok('cluster', { isTerminal: true })).toMatch(/^active +\d$/m);
    await fails('configs --broker 7', 3, 'There is no broker 7. Choose from 1');
  });

  if (isBefore(release, '3.0')) return;

  test('an open transaction is listed, and is aborted only by its ID', async () => {
    await ok('topics create billed');
    await ok('produce billed before');
    const transaction = await (await transactionalProducer(bootstrap(), 'billing'))('billed');
    await ok('produce billed after');
    await fails('transactions abort biling', 3, 'Did you mean "billing"?');
    await fails('transactions abort --topic billed --partition 0 --start-offset 1', 2, 'is not hanging');
    await fails('transactions abort billing', 1, 'Cancelled', answering(''));
    expect(await ok('transactions')).toMatch(/^billing\t\d+\tOngoing\t\d+\t600000\tbilled-0@1\n$/);
    expect(await json('transactions abort billing')).toMatchObject({ aborted: true });
    expect(await ok('consume billed --until-end')).toBe('before\nafter\n');
    await expect(transaction.commit()).rejects.toThrow(/epoch/);
    expect(await ok('transactions')).toBe('');
  });

  test('hanging transactions are found with and without an ID, and are aborted by position', async () => {
    await ok('topics create stuck healthy');
    const transaction = await (await transactionalProducer(bootstrap(), 'late'))('healthy');
    await hangTransaction(bootstrap(), 'stuck', (await json('transactions'))[0]);
    await hangTransaction(bootstrap(), 'stuck', { producerId: 987_654 });
    await ok('produce stuck after');
    const listed = await json('transactions');
    expect(listed).toMatchObject([
      { transactionalId: 'late', state: 'Hanging', partitions: [{ topic: 'stuck', startOffset: 0 }] },
      { transactionalId: null, state: 'Hanging', timeoutMs: null, partitions: [{ startOffset: 1 }] },
      { transactionalId: 'late', state: 'Ongoing', partitions: [{ topic: 'healthy' }] },
    ]);
    expect(listed[0].ageMs).toBeGreaterThanOrEqual(59_000);
    await transaction.commit();
    const abortAt = 'transactions abort --topic stuck --partition 0 --start-offset';
    await fails('transactions abort late', 0, `${abortAt} 0`);
    await fails(`${abortAt} 2`, 3, 'Open transactions start at');
    await fails(`${abortAt} 0`, 1, 'Cancelled', answering('no'));
    for (const offset of [0, 1]) await ok(`${abortAt} ${offset}`);
    expect(await ok('consume stuck --until-end')).toBe('after\n');
    expect(await ok('transactions')).toBe('');
  });

  test('transactions that are starting or ending are not reported as hanging', async () => {
    await ok('topics create busy');
    const begin = await transactionalProducer(bootstrap(), 'busy');
    let isPolling = true;
    const producing = (async () => {
      while (isPolling) await (await begin('busy')).commit();
    })();
    let reported = '';
    for (let count = 0; count < 30; count++) reported += await ok('transactions --hanging');
    isPolling = false;
    await producing;
    expect(reported).toBe('');
  });
}

/** It needs a single broker with `share.version` 2. */
export function deadLetterScenario(bootstrap: () => string): void {
  const { ok, json } = commandsAt(bootstrap);

  test("with the dead-letter page's commands, a rejected record reaches the queue and is delivered again", async () => {
    const page = readFileSync(new URL('../../../../docs/guides/dead-letters.md', import.meta.url), 'utf8');
    const run = async (pattern: RegExp) => {
      for (const step of stepsOf(page)) {
        if (step.kind !== 'command' || !pattern.test(step.text)) continue;
        const words = step.text.replace(/^.*?ottla /, '').match(/'[^']*'|\S+/g)!;
        await ok(words.map((word) => word.replaceAll("'", '')));
      }
    };
    await run(/ottla (topics create|configs) /);
    await ok('produce jobs {"type":"email"} --key job-1');
    const member = await ShareClient.open(bootstrap(), {
      groupId: 'workers',
      memberId: 'AAAAAAAAAAAAAAAAAAAABw',
      topic: 'jobs',
    });
    onTestFinished(() => member.close());
    await member.join();
    await acquire(member);
    expect(await member.acknowledge([[0, 0, 'reject']])).toBe('NONE');
    expect(await json('consume dlq.jobs --from-beginning --max 1')).toMatchObject({
      key: 'job-1',
      headers: { '__dlq.errors.topic': 'jobs', '__dlq.errors.delivery.count': '1' },
    });
    await run(/ottla copy dlq\.jobs jobs --filter /);
    expect((await acquire(member)).acquired).toEqual([[1, 1, 1]]);
  });
}
