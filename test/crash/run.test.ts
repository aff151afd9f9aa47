import { spawnSync } from 'node:child_process';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { repositoryPath, run, startProcess, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

const node = process.execPath;
const load = (path: string) => `require(${JSON.stringify(join(repositoryPath, path))})`;
const CONNECT = `const { connect } = ${load('dist/bundle/index.cjs')};`;

function project(files: Record<string, string> = {}) {
  const { path: cwd, remove } = temporaryFolder('run');
  onTestFinished(remove);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const env = { ...process.env, TMPDIR: cwd, MAIN: ottlaMainPath(), KAFKA_NUM_PARTITIONS: 'invalid' };
  const ottla = (flags: string, ...words: string[]) =>
    run(node, [ottlaMainPath(), 'run', ...flags.split(' '), ...words], { cwd, env, input: 'input' });
  return { cwd, env, ottla };
}

test('npm test passes in a project that knows only a variable', async () => {
  const { ottla } = project({
    'package.json': '{"scripts":{"test":"node test.cjs"}}',
    'test.cjs': `const { Kafka } = ${load('node_modules/kafkajs')};
      const producer = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') }).producer();
      producer.connect().then(() => producer.send({ topic: 'orders', messages: [{ value: 'a' }] }))
        .then(([{ baseOffset }]) => { console.log('offset ' + baseOffset); return producer.disconnect(); });`,
  });
  expect(await ottla('-- npm test')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('offset 0') });
});

test.each(['--', '--brokers 3 --'])('run %s warns once of a subscription that fails on Kafka', async (flags) => {
  // Under another host name, kafkajs does not reuse its first connection, so no broker of a cluster can decide alone.
  const script = `const { Kafka } = ${load('node_modules/kafkajs')};
    const brokers = process.env.KAFKA_BROKERS.split(',').map((each) => each.replace(/^[^:]+/, 'LOCALHOST'));
    const consumer = new Kafka({ brokers }).consumer({ groupId: 'g' });
    consumer.subscribe({ topics: ['a', 'b'] }).then(() => consumer.run({})).then(() => process.exit());`;
  const { exitCode, stderr } = await project().ottla(flags, node, '-e', script);
  expect(exitCode).toBe(0);
  expect(stderr.match(/WARN.*On Apache Kafka/g)).toHaveLength(1);
});

test.each([0, 3])('findings are shown only after a failure (exit code %i)', async (exitCode) => {
  const script = `${CONNECT} connect().then(async (kafka) => {
    await kafka.produce('t', [{ value: 'a' }]);
    await kafka.seek('crm', { to: 'earliest', topic: 't' });
    process.exit(${exitCode});
  });`;
  const stderr = exitCode === 0 ? '' : expect.stringContaining('t +1\n  Problem: Group "crm" has 1 record');
  expect(await project().ottla('--topic t --', node, '-e', script)).toEqual({ exitCode, stdout: '', stderr });
});

test.each([0, 3])('a shortcut is named only after a failure (exit code %i)', async (exitCode) => {
  const script = `const { Kafka } = ${load('node_modules/kafkajs')};
    const consumer = new Kafka({ brokers: [process.env.KAFKA_BROKERS] }).consumer({ groupId: 'g' });
    consumer.subscribe({ topic: 'missing' }).then(() => process.exit(${exitCode}));`;
  const stderr =
    exitCode === 0
      ? ''
      : expect.stringMatching(
          /Topic "missing" .*OTTLA_SHORTCUTS=minimal\.\n {2}Events:\n.* topic-created: .*\nottla: if .*=minimal.*\n$/,
        );
  // kafkajs sets a negative timeout, of which Node.js warns in the script's process.
  expect(await project().ottla('--', node, '--no-warnings', '-e', script)).toEqual({ exitCode, stdout: '', stderr });
});

test("the warning names the project file's port", async () => {
  const { stderr } = await project({ 'ottla.yaml': 'port: 29092' }).ottla('--', node, '-e', '0');
  expect(stderr).toMatch(/did not use port 29092.*--port 29092/);
});

test.each([
  ['--', 2, 'name the command'],
  ['--data-dir x -- node', 2, 'is temporary'],
  ['--acl -- node', 2, '--acl needs --user'],
  ['--env A={prot} -- node', 1, 'unknown placeholder {prot}'],
  ['--chaos -- no-such-command', 127, 'command not found'],
])('run %s exits with %i', async (flags, exitCode, text) => {
  expect(await project().ottla(flags)).toEqual({ exitCode, stdout: '', stderr: expect.stringContaining(text) });
});

test.each(['--', '--brokers 3 --tls --topic t:3 --'])('run %s warns only if no client connected', async (flags) => {
  const { ottla } = project();
  expect(await ottla(flags, node, '-e', 'process.exit(3)')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringMatching(/no client connected.*Turborepo/s),
  });
  expect(await ottla(flags, node, ottlaMainPath(), 'topics')).toMatchObject({
    exitCode: 0,
    stderr: expect.not.stringContaining('no client connected'),
  });
});

describe.skipIf(process.platform === 'win32')('with a POSIX shell', () => {
  test.each(['run', 'check a b'])("Ctrl-C during %s ends a shell's loop, and leaves no file", async (command) => {
    const { cwd, env } = project();
    const script = `for i in 1 2; do node "$MAIN" ${command} --tls -- sh -c ': > started; exec sleep 600'; exit 9; done`;
    const running = startProcess('bash', ['-c', script], { cwd, env, ownSession: true });
    onTestFinished(() => running.stop());
    await until(() => readdirSync(cwd).includes('started'));
    process.kill(-running.child.pid!, 'SIGINT');
    await running.exited;
    expect(running.child.signalCode, running.output()).toBe('SIGINT');
    expect(readdirSync(cwd)).toEqual(['started']);
  });

  test('the streams, later flags and the exit code belong to the command', async () => {
    const { ottla } = project({ plain: '' });
    const script = 'sleep 600 & cat; test "$A $B" = "$KAFKA_BROKERS $SCHEMA_REGISTRY_URL" && echo " $0 $1"; exit 42';
    const result = await ottla('--env A --env B=http://{host}:{port} sh -c', script, '-v', '--help');
    expect(result).toMatchObject({ exitCode: 42, stdout: 'input -v --help\n' });
    expect((await ottla('-- sh -c', 'kill -9 $$')).exitCode).toBe(137);
    expect((await ottla('-- ./plain')).exitCode).toBe(126);
  });

  test('clients find a secured cluster, a failure lists problems, and no file is left', async () => {
    const { ottla, cwd } = project({
      'read.cjs': `${CONNECT} (async () => {
        console.log((await (await connect()).records('t')).length);
        await (await connect(undefined, { username: 'b', password: 'y' })).records('t').catch(() => console.log('denied'));
      })();`,
    });
    const { stdout, stderr } = await ottla(
      '--brokers 3 --tls --user a:x --user b:y --acl --topic t:1 -- sh -ec',
      `test -n "$OTTLA_BOOTSTRAP"; node "$MAIN" wait; node "$MAIN" produce t one >&2; node "$MAIN" events >/dev/null
       node read.cjs; node "$MAIN" produce t two --user b:y`,
    );
    expect(stdout, stderr).toBe('1\ndenied\n');
    expect(stderr).toMatch(/^ {2}Problem: User:b was denied /m);
    expect(readdirSync(cwd)).toEqual(['read.cjs']);
  });

  const TERMINAL = 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))';
  const SERVICE = `${CONNECT} let count = 0;
    if (process.stdin.isTTY) require('fs').openSync('/dev/tty');
    for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => count++ || setTimeout(async () => {
      await connect(); console.log('served after ' + count); process.exit();
    }, 300));
    setTimeout(() => {}, 600000); console.log('ready ' + JSON.parse(process.env.OTTLA_BROKER_INFO).pid + '.');`;

  test.for([
    ['Ctrl-C', 'terminal', 130],
    ['SIGINT', 'terminal', 130],
    ['SIGTERM', 'terminal', 143],
    ['SIGTERM', 'pipe', 143],
    ['SIGKILL', 'pipe', null],
  ] as const)('%s on a %s ends the grandchildren', async ([signal, kind, code], { skip }) => {
    if (kind === 'terminal' && spawnSync('python3', ['-V']).status !== 0) skip();
    const { cwd, env } = project({ 'service.cjs': SERVICE });
    const wrapper = `child_process.spawn('sh', ['-c', 'sleep 600 & exec node service.cjs'], { stdio: 'inherit' })`;
    const words = [node, ottlaMainPath(), 'run', '--', node, '-e', wrapper];
    const [program, ...args] = kind === 'terminal' ? ['python3', '-c', TERMINAL, ...words] : words;
    const running = startProcess(program!, args, { cwd, env, stdin: true, ownSession: true });
    onTestFinished(() => running.stop());
    const pid = await until(() => /ready (\d+)\./.exec(running.output())?.[1]);
    if (signal === 'Ctrl-C') running.child.stdin!.write('\x03');
    else process.kill(Number(pid), signal);
    // A surviving process would keep the output open.
    expect(await running.exited).toBe(code);
    if (code !== null) expect(running.output()).toContain('served after 1');
  });
});

test('the project file applies under the flags, except for its port and data directory', async () => {
  const { ottla, cwd } = project({
    'ottla.yaml': `port: 1\ndataDir: kept\nusers: [{ username: a, password: x }]
env: { A: "{username}:{password}", B: file, PORT: "{port}" }`,
  });
  const { stdout, stderr } = await ottla('--env B=flag -- node -p', 'e = process.env, [e.A, e.B, e.PORT > 1].join()');
  expect(stdout, stderr).toBe('a:x,flag,true\n');
  expect(stderr).toMatch(/^ottla: using .*ottla.yaml\n/);
  expect(readdirSync(cwd)).toEqual(['ottla.yaml']);
});

test('ottla.yml is found too, but not beside ottla.yaml or with --no-project', async () => {
  const { ottla, cwd } = project({ 'ottla.yml': 'env: { FOUND: yml }' });
  const print = '-- node -p String(process.env.FOUND)';
  expect((await ottla(print)).stdout).toBe('yml\n');
  writeFileSync(join(cwd, 'ottla.yaml'), '');
  expect(await ottla(print)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('Both') });
  expect((await ottla(`--no-project ${print}`)).stdout).toBe('undefined\n');
});

test.skipIf(process.platform === 'win32')(
  'fast rejoin on a secured cluster removes a killed consumer, and keeps a suspended one',
  async () => {
    const { ottla } = project({
      'service.cjs': `const { Kafka } = ${load('node_modules/kafkajs')};
        const sasl = { mechanism: 'plain', username: 'a', password: 'x' };
        const consumer = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(','), ssl: { ca: process.env.CA }, sasl })
          .consumer({ groupId: 'g', sessionTimeout: 600000, rebalanceTimeout: 600000 });
        consumer.connect().then(() => consumer.subscribe({ topic: 'orders' }))
          .then(() => consumer.run({ eachMessage() {} })).then(() => process.send('joined'));`,
      'test.cjs': `${CONNECT}
        const { setTimeout: sleep } = require('node:timers/promises');
        const start = () => require('node:child_process').fork('service.cjs', { silent: true });
        const joined = (child) => new Promise((resolve) => child.once('message', () => resolve(child)));
        (async () => {
          const kafka = await connect();
          const members = async () => (await kafka.group('g')).members.map(({ memberId }) => memberId);
          (await joined(start())).kill('SIGKILL');
          const suspended = await joined(start());
          const [id] = await members();
          suspended.kill('SIGSTOP');
          start();
          while ((await members()).every((each) => each === id)) await sleep(50);
          await sleep(1500);
          const events = await kafka.events({ kind: 'member-timed-out' });
          console.log([(await members()).includes(id), events.length].join());
          suspended.kill('SIGKILL');
          process.exit();
        })();`,
    });
    const flags = '--brokers 3 --tls --user a:x --acl --topic orders:3 --env CA={caCertificate}';
    const { stdout, stderr } = await ottla(`${flags} -- node test.cjs`);
    expect(stdout, stderr).toBe('true,1\n');
  },
);
