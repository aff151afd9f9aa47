// `ottla chaos` and `ottla --chaos`, with real processes, shells and signals.
import kafkajs from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../../../src/index.ts';
import { clientCli, outputOf } from '../../support/clients/client-cli.ts';
import { RawConnection } from '../../support/clients/raw-client.ts';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { startManaged } from '../../support/clusters/managed.ts';
import { startProcess } from '../../support/processes.ts';

const PATIENT = { timeout: 60_000 };

function ottla(...args: string[]) {
  const running = startProcess(process.execPath, [ottlaMainPath(), ...args]);
  onTestFinished(() => running.stop());
  return running;
}

/** The application writes each record back to its topic, so it never runs out of work. */
async function brokerWithApplication() {
  const kafka = await startTestkit('broker', { topics: [{ name: 'loop', partitions: 1 }] });
  await kafka.produce('loop', [{ value: 'v' }]);
  const client = new kafkajs.Kafka({ brokers: [kafka.bootstrapServers], clientId: 'app', logLevel: 0 });
  const [producer, consumer] = [client.producer(), client.consumer({ groupId: 'billing', maxWaitTimeInMs: 20 })];
  onTestFinished(() => consumer.disconnect().then(() => producer.disconnect()));
  await producer.connect();
  await consumer.subscribe({ topic: 'loop', fromBeginning: true });
  await consumer.run({ eachMessage: () => producer.send({ topic: 'loop', messages: [{ value: 'v' }] }) });
  return kafka;
}

test('starts and stops a run, and prints a report that runs as JavaScript', async () => {
  const kafka = await brokerWithApplication();
  const cli = clientCli('-b', kafka.bootstrapServers);
  expect(await outputOf(cli('chaos', { isTerminal: true }))).toContain('Chaos is off');
  expect(await cli('chaos stop')).toMatchObject({ exitCode: 3 });
  expect(await cli('chaos start --kinds leader-change')).toMatchObject({ exitCode: 2 });
  expect(await outputOf(cli('chaos start --seed 7 --client-id app --kinds delay,error --intensity harsh'))).toBe('7\n');
  expect(await cli('chaos start')).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('already running') });
  expect(await outputOf(cli('chaos'))).toContain('// Chaos is running: seed 7, intensity harsh, clientId "app".');
  const report = await outputOf(cli('chaos stop --after-faults 3'));
  const { run } = JSON.parse(await outputOf(cli('chaos status --json')));
  expect(run).toMatchObject({ state: 'stopped', kinds: ['delay', 'error'] });
  const rules = [];
  await new Function('kafka', `return (async () => {${report}})()`)({ fault: (rule) => rules.push(rule) });
  expect(rules.length).toBeGreaterThanOrEqual(3);
  expect(rules).toEqual(run.faults.map(({ rule }) => rule));

  await outputOf(cli('chaos start --client-id nobody'));
  expect(await cli('chaos stop --after-faults 1 --timeout 10ms')).toMatchObject({ exitCode: 4 });
});

test.each(['stop', 'reset', 'Ctrl-C'])('--crash runs its command until %s', async (end) => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'loop', partitions: 1 }] });
  const flags = ['--seed', '1', '--kinds', 'crash', '--crash', 'echo "ran $CRASH_CLIENT_ID"'];
  const attached = ottla('chaos', 'start', '-b', kafka.bootstrapServers, ...flags);
  await expect.poll(async () => (await kafka.chaosStatus()).run, PATIENT).not.toBeNull();
  const application = await RawConnection.open({
    host: '127.0.0.1',
    port: Number(kafka.bootstrapServers.split(':')[1]),
  });
  onTestFinished(() => application.close());
  const body = {
    groupId: 'billing',
    topics: [{ name: 'loop', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }],
  };
  const commit = () => application.send({ api: 'OffsetCommit', version: 5, body, clientId: 'app' }, PATIENT.timeout);
  // A commit gets a response only if it arrives before the run has reached the broker.
  void (async () => {
    while ((await commit()).body !== undefined);
  })();
  await expect.poll(attached.output, PATIENT).toContain('ran app\n');
  application.close();
  if (end === 'stop') await outputOf(clientCli('-b', kafka.bootstrapServers)('chaos stop'));
  else await (end === 'reset' ? kafka.reset() : attached.stop('SIGINT'));
  expect(await attached.exited, attached.output()).toBe(end === 'Ctrl-C' ? null : 0);
  expect(attached.output()).toContain('// Chaos has stopped: seed 1');
  expect((await kafka.chaosStatus()).run?.state).not.toBe('running');
});

test('a crash command that kills nothing ends the run', async () => {
  const kafka = await brokerWithApplication();
  const result = await clientCli('-b', kafka.bootstrapServers, '--crash', 'exit 0')('chaos start --kinds crash');
  expect(result).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('survived crash 1') });
});

test('a crash command that fails ends the run', async () => {
  const kafka = await brokerWithApplication();
  const result = await clientCli(
    '-b',
    kafka.bootstrapServers,
    '--crash',
    'exit 9',
  )('chaos start --seed 1 --kinds crash');
  expect(result).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('exited with code 9') });
  expect((await kafka.chaosStatus()).run.state).toBe('stopped');
});

test.each([
  ['--chaos', /chaos +seed (\d+), gentle/],
  ['--chaos 0 --brokers 3', /chaos +seed (0), gentle/],
])('%s starts a gentle run, and the banner names its seed', async (flags, banner) => {
  const broker = ottla(...flags.split(' '), '--ephemeral', '--port', '0');
  await expect.poll(broker.output, PATIENT).toMatch(banner);
  const kafka = await connect(/ bootstrap +(\S+)/.exec(broker.output())[1]);
  const seed = Number(banner.exec(broker.output())[1]);
  expect((await kafka.chaosStatus()).run).toMatchObject({ state: 'running', intensity: 'gentle', seed });
  await broker.stop();
  expect(await broker.exited).toBe(0);
});

test.each(['--ephemeral --port 0 --brokers 3', '--options -'])('--managed %s reports the seed', async (flags) => {
  const managed = await startManaged([...flags.split(' '), '--chaos', '5'], { input: '{"port":0,"ephemeral":true}\n' });
  expect(managed.line).toMatchObject({ event: 'ready', chaosSeed: 5 });
  expect((await managed.call('/chaos')).run).toMatchObject({ state: 'running', intensity: 'gentle', seed: 5 });
});

test.each([
  ['--chaos server.properties', 2, 'Put a properties file before --chaos'],
  ['--chaos 2147483648', 2, 'from 0 to 2147483647'],
  ['chaos start --kinds eror', 2, 'Did you mean'],
  ['chaos start --kinds crash', 2, 'needs --crash'],
  ['chaos start --crash=', 2, 'kills and restarts'],
  ['--chaos --ephemeral --brokers 2 --override ottla.http.enable=false', 1, 'Start it with --http'],
])('refuses %s', async (line, code, message) => {
  const refused = ottla(...line.split(' '), '--port', '0');
  expect(await refused.exited).toBe(code);
  expect(refused.output()).toContain(message);
});
