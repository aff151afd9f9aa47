// `ottla start --detach`, with real processes.
import * as fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { version } from '../../src/base/version.ts';
import { attempt } from '../../src/io/process-identity.ts';
import { install } from '../support/installation.ts';
import { freePortRow, repositoryPath, run, startProcess, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

const main = join(repositoryPath, 'dist/bundle/main.cjs');
const hasProc = process.platform === 'linux';
/** Windows has no signals or file modes, and cannot rename a folder that has open files. */
const unixTest = test.skipIf(process.platform === 'win32');
const pidOf = (banner: string) => Number(/process id +(\d+)/.exec(banner)![1]);

async function project() {
  const { path, remove } = temporaryFolder('detach');
  const cwd = fs.realpathSync(path);
  const port = await freePortRow(3);
  const pids = new Set<string>();
  async function node(args: string[], variables = {}) {
    const result = await run(process.execPath, args, { cwd, env: { ...process.env, ...variables } });
    for (const [, pid] of result.stderr.matchAll(/process id +(\d+)/g)) pids.add(pid!);
    return result;
  }
  const ottla = (...args: string[]) => node([main, ...args]);
  /** Without /proc, only the processes that a banner has named are known. */
  const processes = () =>
    hasProc
      ? fs.readdirSync('/proc').filter((pid) => attempt(() => fs.readlinkSync(`/proc/${pid}/cwd`)) === cwd)
      : [...pids].filter((pid) => attempt(() => process.kill(Number(pid), 0)));
  onTestFinished(async () => {
    for (const pid of processes()) attempt(() => process.kill(Number(pid), 'SIGKILL'));
    await until(() => processes().length === 0);
    remove();
  });
  /** Runs the command that a message suggests. */
  const follow = (text: string, command = 'stop') => ottla(...new RegExp(`${command} --.*`).exec(text)![0].split(' '));
  const detach = (...flags: string[]) => ottla('start', '--detach', '--port', `${port}`, ...flags);
  return { cwd, port, node, follow, ottla, detach, processes, log: join(cwd, `.ottla/ottla-${port}.log`) };
}

describe('a detached start', () => {
  test('concurrent starts run one broker, whose records survive kill -9 and the next start', async () => {
    const { port, ottla, detach, processes, log } = await project();
    const starts = await Promise.all([detach(), detach(), detach()]);
    expect(starts).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }, { exitCode: 0 }]);
    const printed = starts.map(({ stderr }) => stderr).join('');
    expect(printed.match(/already serves.*\n.*new options/g)).toHaveLength(2);
    expect(printed.match(/ stop --port/g)).toHaveLength(3);
    expect(printed).not.toContain('It runs');
    expect(printed).toContain(log);
    expect(printed).not.toContain('Ctrl-C');
    expect(processes()).toEqual([`${pidOf(printed)}`]);
    expect(fs.readFileSync(log, 'utf8').match(/"msg":"serving"/g)).toHaveLength(1);

    await ottla('produce', 'orders', 'hello', '--port', `${port}`);
    process.kill(pidOf(printed), 'SIGKILL');
    await until(() => processes().length === 0);
    await detach();
    expect((await ottla('consume', 'orders', '--until-end', '--port', `${port}`)).stdout).toBe('hello\n');
  });

  test.runIf(hasProc)(
    "a cluster holds none of its caller's pipes, survives a hangup, and answers status and stop",
    async () => {
      const { cwd, port, ottla, detach, processes } = await project();
      const script = `"$@" start --detach --ephemeral --brokers 3 --port ${port} 2>&1 5>&1 200>&1 | cat; kill -HUP 0`;
      const { stdout } = await run('setsid', ['-w', 'bash', '-c', script, 'bash', process.execPath, main], { cwd });
      expect(stdout).toContain('(supervisor)');
      expect((await detach('--brokers', '3')).stderr).toContain('already serves');
      expect(await ottla('status')).toMatchObject({ exitCode: 0 });
      await ottla('stop');
      expect(processes()).toEqual([]);
    },
  );

  test.each(['1', '3'])(
    "a start of %s brokers on another directory's port fails as in the foreground",
    async (count) => {
      const [other, { ottla, processes }] = [await project(), await project()];
      await other.detach('--ephemeral');
      const flags = ['--port', `${other.port}`, '--brokers', count];
      const foreground = await ottla(...flags);
      expect(foreground.stderr).toContain('in use');
      const stderr = expect.stringContaining(foreground.stderr);
      expect(await ottla('--detach', ...flags)).toMatchObject({ exitCode: foreground.exitCode, stderr });
      expect(processes()).toEqual([]);
    },
  );

  test("it finds a project file's port, and each broker on port 0 has its own log", async () => {
    const { cwd, port, ottla } = await project();
    fs.writeFileSync(join(cwd, 'ottla.yaml'), `port: ${port}\n`);
    expect((await ottla('--detach')).stderr.match(/using .*ottla.yaml/g)).toHaveLength(1);
    expect((await ottla('--detach')).stderr).toContain(`already serves port ${port}`);
    const { stderr } = await ottla('--detach', '--ephemeral', '--port', '0');
    expect(stderr).toMatch(/bootstrap +localhost:(\d+)\n.*ottla-\1\.log/s);
  });

  test.runIf(hasProc).each(['SIGINT', 'SIGKILL'] as const)('%s while it waits leaves no process', async (signal) => {
    const { cwd, port, ottla, processes } = await project();
    // The broker waits for a controller that does not exist.
    const settings = `process.roles=broker\nnode.id=1\nlog.dirs=data\nlisteners=PLAINTEXT://127.0.0.1:${port}
controller.listener.names=CONTROLLER\ncontroller.quorum.voters=2@127.0.0.1:${port + 1}`;
    fs.writeFileSync(join(cwd, 'server.properties'), settings);
    await ottla('format', '-c', 'server.properties', '-t', 'MkU3OEVBNTcwNTJENDM2Qk');
    const start = startProcess(process.execPath, [main, 'start', 'server.properties', '--detach'], { cwd });
    await until(async () => (await ottla('status')).stdout.includes('Ottla is starting'));
    start.child.kill(signal);
    if (signal === 'SIGINT') expect(await start.exited).toBe(130);
    else await until(() => processes().length === 0);
    expect(processes()).toEqual([]);
  });

  unixTest('the log is private and replaces a symbolic link, and no password is shown', async () => {
    const { cwd, detach, log } = await project();
    const notes = join(cwd, 'notes.txt');
    fs.writeFileSync(notes, 'mine');
    fs.mkdirSync(join(cwd, '.ottla'));
    for (const path of [log, log.replace(/log$/, 'start.log')]) fs.symlinkSync(notes, path);
    const flags = ['--tls', '--kerberos', '--user', 'alice:swordfish', '--log-level', 'debug'];
    const { stderr } = await detach(...flags);
    expect(fs.readFileSync(notes, 'utf8')).toBe('mine');
    expect(fs.lstatSync(log).mode & 0o777).toBe(0o600);
    const commandLine = hasProc ? fs.readFileSync(`/proc/${pidOf(stderr)}/cmdline`) : '';
    expect(stderr + fs.readFileSync(log) + commandLine).not.toContain('swordfish');
    expect((await detach(...flags)).stderr).toContain('already serves');
  });

  unixTest('it refuses a linked log folder, and LOG_DIR names another', async () => {
    const { cwd, port, node, detach } = await project();
    fs.symlinkSync(cwd, join(cwd, '.ottla'));
    expect(await detach()).toMatchObject({ exitCode: 1, stderr: expect.stringMatching(/symbolic link.*LOG_DIR/) });
    await node([main, '--detach', '--ephemeral', '--port', `${port}`], { LOG_DIR: 'logs' });
    expect(fs.readdirSync(join(cwd, 'logs')).filter((name) => !name.endsWith('.json'))).toEqual([
      '.gitignore',
      `ottla-${port}.log`,
    ]);
  });

  test.each([
    ['start --detach --port 0 --seed orders=/dev/stdin', 1, 'cannot read /dev/stdin'],
    ['start --detach --port 0 missing.properties', 1, 'no such file'],
    ['start --detach --port 0 --managed', 2, 'cannot be used with'],
    ['start -d --port 0', 2, 'start --detach'],
    ['run --detach -- true', 2, 'needs "ottla start"'],
  ])('"%s" is refused', async (line, exitCode, message) => {
    const { cwd, ottla } = await project();
    expect(await ottla(...line.split(' '))).toMatchObject({ exitCode, stderr: expect.stringContaining(message) });
    expect(fs.readdirSync(cwd)).toEqual([]);
  });
});

describe('a start that finds a broker', () => {
  unixTest.each([[[]], [['--brokers=3']]])('starts a new one after the data was removed (%j)', async (flags) => {
    const { cwd, port, ottla, detach, processes } = await project();
    const old = pidOf((await detach(...flags)).stderr);
    for (const name of ['data', '.ottla']) fs.renameSync(join(cwd, name), join(cwd, `${name}.trash`));
    expect((await detach(...flags)).stderr).toContain('process id');
    expect(processes()).not.toContain(`${old}`);
    expect(await ottla('produce', 'orders', 'a', '--port', `${port}`)).toMatchObject({ exitCode: 0 });
  });

  test("names another project's folder, and a command that stops its broker", async () => {
    const [other, { port, ottla, follow, detach }] = [await project(), await project()];
    const taken = `--port=${port + 1}`;
    await other.ottla('--detach', '--ephemeral', taken);
    const results = [await detach('--brokers=3'), await ottla(taken), await ottla('run', taken, '--', 'true')];
    for (const { exitCode, stderr } of results) {
      expect(stderr).toContain(`started in ${other.cwd}.\n  Its data is in memory only`);
      expect(stderr).toContain(`stop --port ${port + 1}`);
      expect(exitCode).toBe(1);
    }
    expect((await follow(results[0]!.stderr)).stdout).toContain('Stopped');
  });

  test('leaves the port of a killed broker to its cluster, and says how to bring it back', async () => {
    const [other, { port, ottla, follow, detach }] = [await project(), await project()];
    await detach('--brokers=3', '--ephemeral');
    await ottla('broker', 'kill', '1', `--port=${port + 1}`);
    expect((await other.ottla('--detach', `--port=${port}`)).stderr).toContain('belongs to Ottla');
    const refused = await detach('--brokers=3');
    expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('Broker 1 is down') });
    await follow(refused.stderr, 'broker recover');
    expect(await detach('--brokers=3')).toMatchObject({ exitCode: 0 });
  });

  test("names the broker that has taken a killed broker's port, and can stop each of the two", async () => {
    const [other, { port, ottla, follow, detach }] = [await project(), await project()];
    await detach('--brokers=3', '--ephemeral');
    await ottla('broker', 'kill', '1', `--port=${port}`);
    const intruder = startProcess(process.execPath, [main, `--port=${port}`], { cwd: other.cwd });
    onTestFinished(() => intruder.stop());
    await until(async () => (await other.ottla('status')).exitCode === 0);
    const { stderr: choices } = await ottla('stop', `--port=${port}`);
    expect(choices).toContain(`stop --bootstrap localhost:${port + 1}`);
    expect(choices).toContain(`stop --data-dir ${other.cwd}`);
    expect((await follow((await detach('--brokers=3')).stderr)).stdout).toContain(`(process ${intruder.pid})`);
  });

  const YAML = 'users:\n  - { username: alice, password: secret }\ntopics:\n  - orders\n';
  test.each(['1', '3'])('says whether the options of %s brokers have changed, and changes nothing', async (count) => {
    const { cwd, port, node, detach, processes } = await project();
    const start = async (
      yaml: string,
      flags = '--override=num.partitions=2 --override=log.retention.hours=1',
      env = {},
    ) => {
      fs.writeFileSync(join(cwd, 'ottla.yaml'), yaml);
      const result = await node([main, '--detach', `--port=${port}`, `--brokers=${count}`, ...flags.split(' ')], env);
      expect(result.exitCode, result.stderr).toBe(0);
      return /older options.*ottla\.yaml.*\n.* stop --port/.test(result.stderr);
    };
    await start(YAML);
    const before = processes();
    const reordered = '--override=log.retention.hours=1 --data-dir=./data --override=num.partitions=2';
    expect(await start(`# A comment\n${YAML}`, reordered)).toBe(false);
    expect(await start(`${YAML}  - refunds\n`)).toBe(true);
    expect(await start(YAML.replace('secret', 'other'))).toBe(true);
    expect(await start(YAML, '--override=num.partitions=2')).toBe(true);
    expect(await start(YAML, undefined, { KAFKA_NUM_IO_THREADS: '4' })).toBe(true);
    expect(await start(YAML)).toBe(false);
    expect((await detach('--no-project')).stderr).toContain('older options');
    expect(processes()).toEqual(before);
  });

  test.each(['1', '3'])('fails if %s brokers lack the security or the directory that it asks for', async (count) => {
    const { detach, follow, processes } = await project();
    const start = (flags: string) => detach(`--brokers=${count}`, ...flags.split(' '));
    const expectRefusal = async (flags: string, lacking: string) => {
      const { exitCode, stderr } = await start(flags);
      expect([exitCode, stderr], flags).toEqual([
        1,
        expect.stringMatching(`lacks what this start asks for: ${lacking}\\.`),
      ]);
      return stderr;
    };
    const authorizer = '--override=authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer';
    await start('--ephemeral');
    const before = processes();
    await expectRefusal('--data-dir=data', 'the data directory .*data');
    await expectRefusal(authorizer, 'ACLs');
    const refusal = await expectRefusal('--tls --user=a:secret --acl', 'TLS, a login, ACLs');
    expect(processes()).toEqual(before);
    await follow(refusal);

    await start(`--user=a:secret ${authorizer}`);
    await expectRefusal('--user=a:secret --oidc --data-dir=other', 'OIDC, the data directory .*other');
    for (const flags of ['--user=a:secret --acl --data-dir=./data', '--user=b:secret', '--ephemeral'])
      expect(await start(flags), flags).toMatchObject({
        exitCode: 0,
        stderr: expect.stringContaining('older options'),
      });
  });

  test('fails if the broker lacks the listener or the directory that settings ask for', async () => {
    const { port, ottla, detach } = await project();
    await detach();
    const login = [`listeners=SASL_PLAINTEXT://localhost:${port}`, 'sasl.enabled.mechanisms=SCRAM-SHA-256'];
    expect(await ottla('--detach', ...login.map((each) => `--override=${each}`))).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('asks for: a login.'),
    });
    expect((await detach('--override=log.dirs=data,second')).stderr).toMatch(
      /asks for: the data directory \S*second\./,
    );
  });

  test('notices a changed properties file of a broker that runs in the foreground', async () => {
    const { cwd, port, ottla } = await project();
    const settings = `process.roles=broker,controller\nnode.id=1\nlog.dirs=data\ncontroller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 1}\ncontroller.quorum.voters=1@127.0.0.1:${port + 1}`;
    const file = join(cwd, 'server.properties');
    fs.writeFileSync(file, settings);
    const broker = startProcess(process.execPath, [main, 'server.properties'], { cwd });
    onTestFinished(() => broker.stop());
    await until(() => broker.output().includes('process id'));
    fs.appendFileSync(file, '\n# A comment');
    expect((await ottla('--detach', 'server.properties')).stderr).not.toContain('older options');
    fs.appendFileSync(file, '\nnum.partitions=2');
    expect((await ottla('--detach', 'server.properties')).stderr).toContain('older options');
  });

  test('finds a broker that only the log folder knows', async () => {
    const { bundle } = install();
    const { cwd, port, node, ottla, detach } = await project();
    const file = join(bundle, fs.readdirSync(bundle).find((name) => name.startsWith('ottla-'))!);
    // The bundle's parts are found by their positions, so no length may change.
    const unpublished = (line: string) => 'this.#record = null;'.padEnd(line.length);
    const code = fs.readFileSync(file, 'utf8').replace(/this\.#record = .*publishRecord.*/, unpublished);
    fs.writeFileSync(file, code);
    const pid = pidOf((await node([join(bundle, 'main.cjs'), '--detach', '--ephemeral', `--port=${port}`])).stderr);
    expect(fs.existsSync(join(cwd, `.ottla/ottla-${port}.json`))).toBe(true);
    const { exitCode, stderr } = await detach('--topic=orders');
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('already serves')]);
    expect(stderr).toContain('older options');
    expect(await ottla('stop')).toMatchObject({ exitCode: 4, stderr: expect.stringContaining(`process ${pid}`) });
    process.kill(pid, 'SIGKILL');
    await until(async () => (await ottla('status')).exitCode === 3);
  });

  const otherVersion = version.replace(/\d/g, '9');
  unixTest.each([
    [`It runs Ottla ${otherVersion}, but this command is ${version}`, `"${version}"`, `"${otherVersion}"`],
    ['It runs a different build', 'build: BUILD', 'other: BUILD'],
  ])('succeeds, and says "%s"', async (warning, text, replacement) => {
    const { bundle } = install();
    const { port, node, ottla, follow, detach } = await project();
    const file = join(bundle, fs.readdirSync(bundle).find((name) => name.startsWith('ottla-'))!);
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll(text, replacement));
    await node([join(bundle, 'main.cjs'), '--detach', `--port=${port}`]);
    const repeated = await detach();
    expect(repeated).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(warning) });
    expect((await ottla('status')).stdout).toContain(warning);
    expect((await follow(repeated.stderr)).stdout).toContain('Stopped');
  });

  unixTest.each([
    [[], ['data']],
    [['--brokers=3'], ['data/broker-2', 'data/broker-3']],
  ])('gives the stop command if a broker without data does not end (%j)', async (flags, lost) => {
    const { cwd, detach } = await project();
    process.kill(pidOf((await detach(...flags)).stderr), 'SIGSTOP');
    for (const name of lost) fs.renameSync(join(cwd, name), join(cwd, `${name}.trash`));
    const stderr = expect.stringMatching(/was deleted or moved.\n.* stop --port/);
    expect(await detach(...flags)).toMatchObject({ exitCode: 1, stderr });
  });
});

test("children inherit no watch mode or debugger, and a preloaded module's messages are ignored", async () => {
  const { cwd, port, node, log } = await project();
  fs.writeFileSync(join(cwd, 'pre load.cjs'), "console.log('preloaded'); process.send?.(null); process.send?.({});");
  const env = { WATCH_REPORT_DEPENDENCIES: '1', NODE_OPTIONS: '--inspect=0 --require "./pre load.cjs"' };
  const flags = ['--detach', '--ephemeral', '--brokers=2', `--port=${port}`];
  expect(await node(['--inspect', '--inspect-port', '0', main, ...flags], env)).toMatchObject({ exitCode: 0 });
  expect(fs.readFileSync(log, 'utf8')).toContain('broker-2 | preloaded');
  expect(fs.readFileSync(log, 'utf8')).not.toContain('Debugger');
});
