// Fast rejoin with real clients: live members stay, and dead ones do not delay their successors.

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { freePortRow, startProcess, temporaryFolder } from '../../support/processes.ts';
import { prepareGo, preparePython, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

const { connect }: typeof import('../../../src/index.ts') = createRequire(import.meta.url)('ottla');
const programs = join(import.meta.dirname, 'rejoin');
const [go, python] = await Promise.all([prepareGo(join(programs, 'go')), preparePython()]);
/** A successor that had to wait for these timeouts would fail its test. */
const LONG_SESSION = { 'session.timeout.ms': 900_000, 'max.poll.interval.ms': 900_000 };

function start(command: string, ...args: string[]) {
  const lines: string[] = [];
  const running = startProcess(command, args, { stdin: true, onStdoutLine: (line) => lines.push(line) });
  onTestFinished(async () => void (await running.stop(command === process.execPath ? 'SIGTERM' : 'SIGKILL')));
  return { ...running, lines, printed: (line: string) => until(() => lines.includes(line)) };
}

async function ottla(brokers = 1) {
  const folder = temporaryFolder('rejoin');
  onTestFinished(() => folder.remove());
  const port = await freePortRow(2 * brokers);
  const address = `127.0.0.1:${port}`;
  const flags = `--port ${port} --topic orders:3 --override ottla.fast.rejoin.enable=true --override ottla.fetch.max.wait.ms=500`;
  const size = brokers > 1 ? ['--brokers', `${brokers}`] : [];
  const launch = async () => {
    const broker = start(process.execPath, ottlaMainPath(), '--data-dir', folder.path, ...size, ...flags.split(' '));
    const kafka = await until(() => {
      expect(broker.child.exitCode, broker.output()).toBeNull();
      return connect(address)
        .then((each) => each.topic('orders').then(() => each))
        .catch(() => null);
    });
    return { broker, kafka: kafka! };
  };
  const { broker, kafka } = await launch();
  return {
    address,
    broker,
    kafka,
    launch,
    write: (value: string) => kafka.produce('orders', [{ value, partition: 0 }]),
    removals: () => kafka.events({ kind: 'member-timed-out' }),
    joins: (count: number) => until(async () => (await kafka.events({ kind: 'member-joined' })).length >= count),
    stable: () => until(async () => (await kafka.group('orders')).state === 'Stable'),
    consumer: (settings: object) =>
      start(toolsOf(python).python, join(programs, 'consumer.py'), address, 'orders', JSON.stringify(settings)),
  };
}

describe.skipIf(go.kind === 'missing')(suiteTitle('kafka-go', go), () => {
  test('readers that reconnect for a rebalance stay members while the broker is starved', async () => {
    const { address, broker, write, removals, joins, stable } = await ottla();
    const readers = start(toolsOf(go).program, address, 'orders');
    readers.child.stdin!.write('\n');
    await write('before');
    await readers.printed('before');
    for (let round = 0; round < 30; round++) {
      if (round % 3 === 0) readers.child.stdin!.write('\n');
      broker.child.kill('SIGSTOP');
      await sleep(600);
      broker.child.kill('SIGCONT');
      await sleep(2);
    }
    await joins(11);
    await stable();
    expect((await removals()).filter(({ details }) => details['cause'] === 'disconnected')).toEqual([]);
    await write('after');
    await readers.printed('after');
    expect(readers.lines.filter((line) => line === 'before')).toHaveLength(1);
  });
});

describe.skipIf(python.kind === 'missing')(suiteTitle('librdkafka', python), () => {
  test('a slow consumer that closes idle connections is removed at most once, and Ottla says so', async () => {
    const { kafka, write, removals, joins, consumer } = await ottla();
    const slow = consumer({ 'connections.max.idle.ms': 1000, 'client.id': 'slow' });
    await write('slow');
    await slow.printed('slow');
    // The joins fall into different phases of the heartbeat interval.
    for (let count = 2; count <= 5; count++) {
      await sleep(1700);
      consumer({});
      await joins(count);
    }
    slow.child.stdin!.end();
    await until(() => slow.lines.length > 1);
    const removed = await removals();
    const admitted = (await kafka.events({ kind: 'request-rejected' })).filter(({ message }) => /^Ottla/.test(message));
    expect(removed.length).toBeLessThanOrEqual(1);
    expect(admitted.map(({ details }) => details['member'])).toEqual(removed.map(({ details }) => details['member']));
    if (removed.length === 0) expect(slow.lines[1]).toBe('committed');
  });

  test.each([1, 3])('a killed consumer is not waited for after a restart of %i brokers', async (brokers) => {
    const { broker, launch, write, consumer } = await ottla(brokers);
    const old = consumer(LONG_SESSION);
    await write('first');
    await old.printed('committed');
    await old.stop('SIGKILL');
    await broker.stop('SIGTERM');
    const { kafka } = await launch();
    expect((await kafka.group('orders')).members).toEqual([]);
    await write('second');
    await consumer(LONG_SESSION).printed('second');
  });

  test.each([
    ['running', 3],
    ['suspended', 1],
    ['slow', 1],
  ])('a %s consumer that dies long after its successor joined is removed, with %i brokers', async (state, brokers) => {
    const { write, removals, joins, stable, consumer } = await ottla(brokers);
    const old = consumer({ ...LONG_SESSION, 'heartbeat.interval.ms': 500 });
    await write(state);
    await old.printed(state);
    if (state === 'suspended') old.child.kill('SIGSTOP');
    const next = consumer(LONG_SESSION);
    next.child.stdin!.end();
    await joins(2);
    if (state === 'running') await stable();
    await sleep(4000);
    expect(await removals()).toEqual([]);
    await old.stop('SIGKILL');
    await write('second');
    await next.printed('second');
    expect(await until(removals, ({ length }) => length > 0)).toMatchObject([{ details: { cause: 'disconnected' } }]);
  });
});
