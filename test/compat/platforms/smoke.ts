// The tests that the CLI must pass on every platform. The client is kcat, which runs on the host.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isFree } from '../../../src/net/free-ports.ts';
import { freePortRow, type RunningProcess, runOrThrow } from '../../support/processes.ts';
import { until } from '../../support/until.ts';

export interface Platform {
  /** The CLI's working directory, as a path of the host. */
  folder(): string;
  ottla(args: readonly string[]): RunningProcess;
  /** Ends the CLI's process without a shutdown. */
  kill(broker: RunningProcess): Promise<unknown>;
}

/** A codec's index is its id in the attributes of a batch. */
const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
/** The addons handle only large batches. */
export const LINE = `${Array.from({ length: 3000 }, (_, index) => `order ${index * 7919}`)}\n`;

export async function outputOf(program: Pick<RunningProcess, 'exited' | 'output'>, exitCode = 0): Promise<string> {
  expect(await program.exited, program.output()).toBe(exitCode);
  return program.output();
}

/** Starts a broker or a cluster, which is killed after the current test. */
export async function serve(platform: Platform, flags: readonly string[]) {
  const port = await freePortRow(3);
  const bootstrap = `127.0.0.1:${port}`;
  const broker = platform.ottla(['--host', '127.0.0.1', '--port', String(port), ...flags]);
  const isRunning = () => broker.child.exitCode === null && broker.child.signalCode === null;
  async function kill(): Promise<void> {
    if (isRunning()) await platform.kill(broker);
    await broker.exited;
  }
  onTestFinished(kill);
  await until(broker.output, (output) => /^ +stop /m.test(output) || !isRunning());
  expect(isRunning(), broker.output()).toBe(true);
  return {
    bootstrap,
    kill,
    output: broker.output,
    exited: broker.exited,
    cli: (...args: string[]) => outputOf(platform.ottla([...args, '--bootstrap', bootstrap])),
    produce: (topic: string, input: string, ...args: string[]) =>
      runOrThrow('kcat', ['-b', bootstrap, '-P', '-t', topic, ...args], { input }),
    consume: (topic: string) => runOrThrow('kcat', ['-b', bootstrap, '-C', '-t', topic, '-e', '-X', 'check.crcs=true']),
  };
}

export function storageTests(platform: Platform): void {
  test('it decompresses and compresses with every codec, without a fallback', async () => {
    const topics = CODECS.slice(1).flatMap((codec) => ['--topic', `to-${codec}:1:1:compression.type=${codec}`]);
    const broker = await serve(platform, ['--data-dir', 'codecs', ...topics]);
    for (const [id, codec] of CODECS.entries()) {
      await broker.produce(`from-${codec}`, LINE, '-z', codec);
      await broker.produce(`to-${codec}`, LINE);
      for (const topic of [`from-${codec}`, `to-${codec}`]) {
        expect(await broker.consume(topic)).toBe(LINE);
        const segment = readFileSync(join(platform.folder(), 'codecs', `${topic}-0`, `${'0'.repeat(20)}.log`));
        expect(segment.readInt16BE(21) & 7, topic).toBe(id);
      }
    }
    expect(await broker.cli('consume', 'from-zstd', '--until-end')).toBe(LINE);
    const page = await fetch(`http://${broker.bootstrap}/`, { headers: { accept: 'text/html' } });
    expect(await page.text()).toContain('<script');
    expect(broker.output()).not.toMatch(/"level":"(warn|error)"/);
  });

  test('it locks its data, and keeps records and committed offsets after a kill', async () => {
    const flags = ['--data-dir', 'killed dätä', '--topic', 'orders'];
    const readAsGroup = (bootstrap: string) =>
      runOrThrow('kcat', ['-b', bootstrap, '-X', 'auto.offset.reset=earliest', '-e', '-G', 'billing', 'orders']);
    const first = await serve(platform, flags);
    await first.produce('orders', 'before\n');
    expect(await readAsGroup(first.bootstrap)).toBe('before\n');
    expect(await outputOf(platform.ottla([...flags, '--port', '0']), 1)).toContain('is in use by Ottla');
    await first.kill();

    const second = await serve(platform, flags);
    await second.produce('orders', 'after\n');
    expect(await second.consume('orders')).toBe('before\nafter\n');
    expect(await readAsGroup(second.bootstrap)).toBe('after\n');
  });
}

export function smokeTests(platform: Platform): void {
  storageTests(platform);

  test("it removes a deleted topic's files, and the name can be used again", async () => {
    const broker = await serve(platform, ['--data-dir', 'deleted', '--override', 'log.segment.delete.delay.ms=0']);
    const folders = () => readdirSync(join(platform.folder(), 'deleted')).filter((name) => name.startsWith('orders'));
    await broker.produce('orders', 'old\n');
    expect(await broker.consume('orders')).toBe('old\n');
    await broker.cli('topics', 'delete', 'orders');
    await until(folders, (names) => names.length === 0);
    await broker.produce('orders', 'new\n');
    expect(await broker.consume('orders')).toBe('new\n');
    expect(folders()).toEqual(['orders-0']);
    expect(broker.output()).not.toMatch(/"level":"error"/);
  });

  test('it accepts a login over TLS', async () => {
    const login = ['--tls', '--user', 'alice:secret'];
    const broker = await serve(platform, ['--data-dir', 'secured', ...login]);
    const ca = 'secured/ottla-ca.pem';
    const settings = [
      'security.protocol=SASL_SSL',
      'sasl.mechanism=SCRAM-SHA-256',
      'sasl.username=alice',
      'sasl.password=secret',
      `ssl.ca.location=${join(platform.folder(), ca)}`,
    ];
    await broker.produce('orders', LINE, ...settings.flatMap((setting) => ['-X', setting]));
    expect(await broker.cli('consume', 'orders', '--until-end', ...login, '--ca', ca)).toBe(LINE);
  });

  test('it compacts a topic', async () => {
    const topic = 'prices:1:1:cleanup.policy=compact,segment.ms=1,min.cleanable.dirty.ratio=0';
    const broker = await serve(platform, [
      '--data-dir',
      'compacted',
      '--topic',
      topic,
      '--override',
      'log.cleaner.backoff.ms=100',
    ]);
    for (const line of ['a:1\n', 'a:2\n', 'b:3\n']) await broker.produce('prices', line, '-K:');
    await until(
      () => broker.consume('prices'),
      (values) => values === '2\n3\n',
    );
    expect(broker.output()).not.toMatch(/"level":"(warn|error)"/);
  });

  test('a cluster survives the kill of a leader, which then rejoins the ISR', async () => {
    const cluster = await serve(platform, ['--brokers', '3', '--data-dir', 'cluster', '--topic', 'orders:3:3']);
    async function partitions(): Promise<{ partition: number; leader: number; isrs: unknown[] }[]> {
      const metadata = await runOrThrow('kcat', ['-b', cluster.bootstrap, '-L', '-J', '-t', 'orders']);
      return JSON.parse(metadata).topics[0].partitions;
    }
    const inSync = () => until(partitions, (all) => all.filter(({ isrs }) => isrs.length === 3).length === 3);
    // Broker 1 is the bootstrap server.
    const { partition, leader } = (await inSync()).find(({ leader }) => leader > 1)!;
    await cluster.produce('orders', 'before\n', '-p', String(partition));
    await cluster.cli('broker', 'kill', String(leader));
    await until(partitions, (all) => all.every((state) => ![leader, -1].includes(state.leader)));
    await cluster.produce('orders', 'after\n', '-p', String(partition));
    await cluster.cli('broker', 'restart', String(leader));
    await inSync();
    expect(await cluster.consume('orders')).toBe('before\nafter\n');

    // The brokers must not outlive the CLI.
    await cluster.kill();
    await until(() => isFree(Number(cluster.bootstrap.split(':')[1])));
  });
}
