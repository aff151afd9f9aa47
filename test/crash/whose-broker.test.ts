// Several projects share a machine. A command must not act on another project's broker without saying so.
import { cpSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { freePortRow, run, startProcess, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

/** The default port is fixed, so the commands run with a preloaded module that sends its connections elsewhere. */
const REDIRECT = `const { Socket } = require('node:net');
const { connect } = Socket.prototype;
Socket.prototype.connect = function (...args) {
  const [options] = [args[0]].flat();
  if (Number(options.port) === 9092) options.port = Number(process.env.DEFAULT_PORT);
  return connect.apply(this, args);
};`;

function project(variables = {}) {
  const folder = temporaryFolder('whose-broker');
  const cwd = realpathSync(folder.path);
  onTestFinished(folder.remove);
  const env = { ...process.env, ...variables };
  const ottla = (line: string, more = {}) =>
    run(process.execPath, [ottlaMainPath(), ...line.split(' ')], { cwd, env: { ...env, ...more } });
  async function start(flags: string, command = [process.execPath, ottlaMainPath()]) {
    const broker = startProcess(command[0], [...command.slice(1), ...flags.split(' ')], { cwd, env });
    onTestFinished(() => broker.stop());
    await until(() => broker.output().includes('process id') || broker.child.exitCode !== null);
    expect(broker.child.exitCode, broker.output()).toBeNull();
    return broker;
  }
  return { cwd, ottla, start };
}

test("a command without an address says first that this directory's broker is another one", async () => {
  const [first, second] = [project(), project()];
  const port = await freePortRow(2);
  await first.start(`--ephemeral --port ${port} --topic first`);
  writeFileSync(join(second.cwd, 'redirect.cjs'), REDIRECT);
  writeFileSync(join(second.cwd, 'ottla.yaml'), `port: ${port + 1}\n`);
  writeFileSync(join(second.cwd, 'client.properties'), 'client.id=a');
  const env = { NODE_OPTIONS: '--require ./redirect.cjs', DEFAULT_PORT: `${port}` };
  const ottla = (line: string, more = {}) => second.ottla(line, { ...env, ...more });
  expect(await ottla('topics')).toEqual({ exitCode: 0, stdout: 'first\t1\t1\n', stderr: '' });

  await second.start('--ephemeral --topic second');
  const { stdout, stderr } = await ottla('topics');
  expect(stdout).toBe('first\t1\t1\n');
  expect(stderr).toMatch(/^ottla: this command uses localhost:9092, but this directory's broker is another one.*\n$/);
  expect(await ottla(`topics ${/--.*/.exec(stderr)}`)).toMatchObject({ stdout: 'second\t1\t1\n', stderr: '' });
  expect(await ottla('wait')).toEqual({ exitCode: 0, stdout: '', stderr });
  expect((await ottla('produce new a')).stderr.startsWith(stderr)).toBe(true);

  for (const line of [
    'topics --json',
    `topics --port ${port}`,
    'topics --command-config client.properties',
    'completion bash',
  ]) {
    expect(await ottla(line), line).toMatchObject({ exitCode: 0, stderr: '' });
  }
  expect(await ottla('wait', { OTTLA_BOOTSTRAP: `localhost:${port}` })).toMatchObject({ exitCode: 0, stderr: '' });

  const refused = { exitCode: 2, stderr: expect.stringContaining(`--bootstrap localhost:${port + 1}`) };
  for (const line of ['topics empty first', 'topics delete first --json', 'reset --command-config client.properties'])
    expect(await ottla(line), line).toMatchObject(refused);
  expect(await ottla('topics empty first --dry-run')).toMatchObject({ exitCode: 0, stdout: 'first\t0\t0\t0\n' });
  expect(await ottla('topics delete first --bootstrap localhost:9092')).toMatchObject({ exitCode: 0 });
});

test("a command follows a killed broker into another directory's cluster only if it has no data of its own", async () => {
  const [owner, other, copy, bystander] = [project(), project(), project(), project()];
  const port = await freePortRow(3);
  const at = `--port ${port}`;
  await owner.start(`--brokers 3 ${at} --topic orders:1:3`);
  await owner.ottla(`produce orders kept ${at}`);
  await owner.ottla(`broker kill 1 ${at}`);
  await (await other.start(at)).stop();
  cpSync(join(owner.cwd, 'data/cluster.json'), join(copy.cwd, 'data/cluster.json'));

  for (const { ottla } of [other, copy]) {
    expect(await ottla(`reset ${at}`)).toMatchObject({ exitCode: 5, stderr: expect.stringContaining(owner.cwd) });
  }
  const consume = `consume orders --until-end ${at}`;
  expect(await owner.ottla(consume)).toEqual({ exitCode: 0, stdout: 'kept\n', stderr: '' });
  const stderr = expect.stringContaining(`started in ${owner.cwd}.`);
  expect(await bystander.ottla(consume)).toEqual({ exitCode: 0, stdout: 'kept\n', stderr });
  expect(await bystander.ottla(`topics --json ${at}`)).toMatchObject({ exitCode: 0, stderr: '' });

  // A paused broker still has its port, so the address can mean nothing else.
  await owner.ottla(`broker restart 1 ${at}`);
  await owner.ottla(`broker pause 1 ${at}`);
  expect(await other.ottla(`broker heal 1 ${at}`)).toMatchObject({ exitCode: 0, stderr });
  expect((await other.ottla(`stop ${at}`)).stdout).toEqual(stderr);
});

test('"ottla broker" restarts a broker of another directory, although this one has data', async () => {
  const [owner, other] = [project(), project()];
  const port = await freePortRow(3);
  await (await other.start('--port 0')).stop();
  await owner.start(`--brokers 3 --port ${port}`);
  for (const action of ['kill 1', 'list', 'restart 1', 'kill 1', 'recover']) {
    expect(await other.ottla(`broker ${action} --port ${port}`), action).toMatchObject({ exitCode: 0 });
  }
});

test.each([
  ['kill', 'restart', 'broker.cjs'],
  ['pause', 'heal', 'ottla'],
])('a cluster under any executable is found after "broker %s 1"', async (failure, repair, script) => {
  const { cwd, ottla, start } = project();
  cpSync(process.execPath, join(cwd, 'bin/electron'));
  // Some builds of Node.js, such as conda-forge's, load libnode from ../lib.
  symlinkSync(join(process.execPath, '../../lib'), join(cwd, 'lib'));
  symlinkSync(ottlaMainPath(), join(cwd, script));
  const port = await freePortRow(3);
  // The first command line has no word that names Ottla.
  const command = ['sh', '-c', 'exec bin/electron "$@"', 'sh', script];
  await start(`--brokers 3 --ephemeral --port ${port}`, command);
  for (const action of [failure, repair]) {
    expect(await ottla(`broker ${action} 1 --port ${port}`)).toMatchObject({ exitCode: 0 });
  }
});

test('another $TMPDIR hides neither a broker nor its CA', async () => {
  const { cwd, ottla, start } = project();
  const [TMPDIR, port] = [join(cwd, 'tmp'), await freePortRow(1)];
  mkdirSync(TMPDIR);
  const waiting = ottla(`wait --tls --port ${port}`, { TMPDIR });
  const broker = await start(`--tls --port ${port}`);
  expect(await waiting).toMatchObject({ exitCode: 0 });
  for (const line of ['status', `topics --tls --port ${port}`, 'stop']) {
    expect(await ottla(line, { TMPDIR, HOME: TMPDIR }), line).toMatchObject({ exitCode: 0 });
  }
  expect(await broker.exited).toBe(0);
});
