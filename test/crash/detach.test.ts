// `ottla start --detach`, with real processes, which these tests find in /proc.
import * as fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freePortRow, repositoryPath, run, startProcess, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

const main = join(repositoryPath, 'dist/bundle/main.cjs');
const pidOf = (banner: string) => Number(/process id +(\d+)/.exec(banner)![1]);

async function project() {
  const { path: cwd, remove } = temporaryFolder('detach');
  const port = await freePortRow(3);
  const ottla = (...args: string[]) => run(process.execPath, [main, ...args], { cwd });
  const processes = () =>
    fs.readdirSync('/proc').filter((pid) => {
      try {
        return fs.readlinkSync(`/proc/${pid}/cwd`) === cwd;
      } catch {
        return false;
      }
    });
  onTestFinished(async () => {
    for (const pid of processes()) await run('kill', ['-9', pid]);
    remove();
  });
  const detach = (...flags: string[]) => ottla('start', '--detach', '--port', `${port}`, ...flags);
  return { cwd, port, ottla, detach, processes, log: join(cwd, `.ottla/ottla-${port}.log`) };
}

describe.skipIf(process.platform !== 'linux')('a detached start', () => {
  test('concurrent starts run one broker, whose records survive kill -9 and the next start', async () => {
    const { port, ottla, detach, processes, log } = await project();
    const starts = await Promise.all([detach(), detach(), detach()]);
    expect(starts).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }, { exitCode: 0 }]);
    const printed = starts.map(({ stderr }) => stderr).join('');
    expect(printed.match(/already serves.*\n.*new options.* stop --port/g)).toHaveLength(2);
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

  test("a cluster holds none of its caller's pipes, survives a hangup, and answers status and stop", async () => {
    const { cwd, port, ottla, detach, processes } = await project();
    const script = `"$@" start --detach --ephemeral --brokers 3 --port ${port} 2>&1 5>&1 200>&1 | cat; kill -HUP 0`;
    const { stdout } = await run('setsid', ['-w', 'bash', '-c', script, 'bash', process.execPath, main], { cwd });
    expect(stdout).toContain('(supervisor)');
    expect((await detach('--brokers', '3')).stderr).toContain('already serves');
    expect(await ottla('status')).toMatchObject({ exitCode: 0 });
    await ottla('stop');
    expect(processes()).toEqual([]);
  });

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

  test.each(['SIGINT', 'SIGKILL'] as const)('%s while it waits leaves no process', async (signal) => {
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

  test('the log is private and replaces a symbolic link, and no password is shown', async () => {
    const { cwd, detach, log } = await project();
    const notes = join(cwd, 'notes.txt');
    fs.writeFileSync(notes, 'mine');
    fs.mkdirSync(join(cwd, '.ottla'));
    for (const path of [log, log.replace(/log$/, 'start.log')]) fs.symlinkSync(notes, path);
    const flags = ['--tls', '--kerberos', '--user', 'alice:swordfish', '--log-level', 'debug'];
    const { stderr } = await detach(...flags);
    expect(fs.readFileSync(notes, 'utf8')).toBe('mine');
    expect(fs.lstatSync(log).mode & 0o777).toBe(0o600);
    expect(stderr + fs.readFileSync(log) + fs.readFileSync(`/proc/${pidOf(stderr)}/cmdline`)).not.toContain(
      'swordfish',
    );
    expect((await detach(...flags)).stderr).toContain('already serves');
  });

  test('it refuses a linked log folder, and LOG_DIR names another', async () => {
    const { cwd, port, detach } = await project();
    fs.symlinkSync(cwd, join(cwd, '.ottla'));
    expect(await detach()).toMatchObject({ exitCode: 1, stderr: expect.stringMatching(/symbolic link.*LOG_DIR/) });
    await run('env', ['LOG_DIR=logs', process.execPath, main, '--detach', '--ephemeral', '--port', `${port}`], { cwd });
    expect(fs.readdirSync(join(cwd, 'logs'))).toEqual(['.gitignore', `ottla-${port}.log`]);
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
