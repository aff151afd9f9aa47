// Runs client commands against `ottla --brokers 3` with only the address of broker 1, while that broker is down.
import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../src/index.ts';
import { clientCli, outputOf } from '../support/clients/client-cli.ts';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { freePortRow, run, startProcess, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

const ottla = (line: string) => run(process.execPath, [ottlaMainPath(), ...line.split(' ')]);

async function startCluster(...security: string[]) {
  const port = await freePortRow(3);
  const address = `127.0.0.1:${port}`;
  const folder = temporaryFolder('find-cluster');
  const flags = ['--brokers', '3', '--port', String(port), '--data-dir', folder.path, '--topic', 'orders:1:3'];
  const cluster = startProcess(process.execPath, [ottlaMainPath(), ...flags, ...security]);
  onTestFinished(async () => {
    await cluster.stop();
    folder.remove();
  });
  await until(
    () => ottla(`status --port ${port}`),
    ({ exitCode }) => exitCode === 0,
  );
  const cli = clientCli('-b', address, ...security);
  return { port, address, cli, ok: (line: string) => outputOf(cli(line)) };
}

test.each(['kill', 'pause', 'isolate'])('commands reach a secured cluster after "broker %s 1"', async (action) => {
  const security = ['--tls', '--user', 'alice:secret'];
  const { port, address, cli, ok } = await startCluster(...security);
  await outputOf(cli('schemas register names - --type avro', { input: '"string"' }));
  await ok(`broker ${action} 1`);

  await ok('produce orders one');
  expect(await ok('consume orders --until-end')).toBe('one\n');
  expect(await ok('schemas')).toContain('names');
  for (const line of ['groups', 'explain', 'fault']) await ok(line);
  expect(await outputOf(clientCli(...security)('topics', { env: { OTTLA_BOOTSTRAP: address } }))).toContain('orders');
  expect(await outputOf(clientCli(...security)(`topics --port ${port}`))).toContain('orders');
  expect(await cli('wait --timeout 0.1')).toMatchObject({ exitCode: 5 });
});

test("running commands outlive the broker, but health checks and Kafka's commands keep to its address", async () => {
  const { port, address, cli, ok } = await startCluster();
  await ok('produce orders before');
  const stdout = new PassThrough();
  const consuming = cli('consume orders --from-beginning --max 2', { stdout });
  await new Promise((resolve) => stdout.once('data', resolve));
  await ok('broker kill 1');
  await ok('produce orders after');
  expect(await consuming).toMatchObject({ exitCode: 0 });

  for (const line of ['status', 'wait --timeout 0.1', 'wait --topic orders --timeout 0.1', 'cub kafka-ready 1 1']) {
    const { exitCode, stdout, stderr } = await ottla(`${line} ${line === 'status' ? '--bootstrap' : '-b'} ${address}`);
    expect(exitCode, line).toBe(line.includes('--topic') ? 5 : 1);
    expect(stdout + stderr).not.toMatch(/start (a broker|one)/i);
  }

  // Another broker takes the free port. Its refusal must not send the command on to the cluster.
  const other = await Broker.start({ port, ephemeral: true, users: [{ username: 'bob', password: 'secret' }] });
  onTestFinished(() => other.stop());
  expect(await cli('topics delete orders')).toMatchObject({ exitCode: 6 });
  expect(await ok('topics --user bob:secret')).toBe('');
});

test('a cluster whose brokers have all died gets no advice to start a broker on its port', async () => {
  const { port, cli } = await startCluster();
  const [{ pid, brokers }] = JSON.parse((await ottla(`status --json --port ${port}`)).stdout).instances;
  // The frozen supervisor neither restarts the brokers nor records their deaths.
  process.kill(pid, 'SIGSTOP');
  onTestFinished(() => void process.kill(pid, 'SIGCONT'));
  process.kill(brokers[0].pid, 'SIGKILL');
  expect(await outputOf(cli('cluster'))).toContain(String(port + 1));

  for (const broker of brokers.slice(1)) process.kill(broker.pid, 'SIGKILL');
  const { stderr } = await until(
    () => cli('topics'),
    (result) => result.stderr.includes('Nothing is listening'),
  );
  expect(stderr).toContain(`status --port ${port}`);
  expect(stderr).not.toContain('Start a broker');
});
