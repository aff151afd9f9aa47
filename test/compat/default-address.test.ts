// Two projects use the default port, on a machine with a network of its own.
import { mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { temporaryFolder } from '../support/processes.ts';
import { prepareNamespaces, suiteTitle } from '../support/toolchain.ts';
import { until } from '../support/until.ts';
import { startMachine } from './machines/machine.ts';
import { outputOf } from './platforms/smoke.ts';

const namespaces = await prepareNamespaces();

async function projects() {
  const folder = temporaryFolder('default-address');
  onTestFinished(folder.remove);
  const machine = await startMachine({ setUp: '', hasOwnNetwork: true });
  onTestFinished(machine.stop);
  const project = (cwd) => {
    mkdirSync(cwd);
    const spawn = (line, env?) =>
      machine.start(['sh', '-c', `exec "$0" "$1" ${line}`, process.execPath, ottlaMainPath()], cwd, env);
    return {
      cwd,
      at: (name) => project(join(cwd, name)),
      stderrOf: (line, { exitCode = 0, env = {} } = {}) => outputOf(spawn(`${line} >/dev/null`, env), exitCode),
      async start(flags) {
        const broker = spawn(`--ephemeral --topic orders ${flags}`);
        onTestFinished(() => broker.stop());
        await until(broker.output, (output) => output.includes('process id'));
      },
    };
  };
  return ['shop', 'shop/tests', 'shop-2'].map((name) => project(join(realpathSync(folder.path), name)));
}

describe.skipIf(namespaces.kind === 'missing')(suiteTitle('a command without an address', namespaces), () => {
  test("is refused if it would delete data or move offsets in another project's broker", async () => {
    const [owner, below, other] = await projects();
    await owner.start('');
    writeFileSync(join(other.cwd, 'login.properties'), 'client.id=a');
    writeFileSync(join(other.cwd, 'address.properties'), 'bootstrap.servers=localhost:9092');
    for (const line of [
      'topics empty orders',
      'topics trim orders --to 0',
      'groups seek billing --topic orders --to earliest',
      'consume orders --group billing --until-end',
      'groups delete billing',
      'advance 1d',
      'produce orders --key a --tombstone',
      'configs set --topic orders segment.ms=60000 retention.ms=1',
      'configs remove --topic orders cleanup.policy',
      'quotas remove producer_byte_rate --principal bob',
      'topics delete orders',
      'reset',
      'reset --json',
      'reset --command-config login.properties',
    ]) {
      const stderr = await other.stderrOf(line, { exitCode: 2 });
      expect(stderr.split(`started in ${owner.cwd}.`), line).toHaveLength(2);
      expect(stderr).toContain('--bootstrap localhost:9092');
    }
    for (const line of ['topics empty orders', 'groups seek billing --topic orders --to earliest'])
      expect(await other.stderrOf(`${line} --dry-run`)).toContain(`started in ${owner.cwd}.`);
    const suggesting = ['configs --topic orders segment.ms=60000', { exitCode: 2 }] as const;
    expect(await other.stderrOf(...suggesting)).toContain('-b localhost:9092');
    expect(await owner.stderrOf(...suggesting)).not.toContain('-b localhost:9092');
    for (const line of [
      'topics',
      'consume orders --until-end',
      'configs --topic orders retention.ms',
      'configs set --topic orders segment.ms=60000',
      'reset --port 9092',
      'reset --command-config address.properties',
    ]) {
      expect(await other.stderrOf(line), line).not.toContain('started in');
    }
    expect(await other.stderrOf('reset', { env: { OTTLA_BOOTSTRAP: 'localhost:9092' } })).toBe('');
    for (const { stderrOf } of [owner, below]) expect(await stderrOf('reset')).toBe('');
  });

  test('may change a broker that was started in the same Git repository', async () => {
    const [owner, below, other] = await projects();
    await below.start('');
    await owner.stderrOf('reset');
    mkdirSync(join(owner.cwd, '../.git'));
    expect(await other.stderrOf('reset')).toContain(`started in ${below.cwd}.`);
    mkdirSync(join(owner.cwd, 'data'));
    writeFileSync(join(owner.cwd, 'data/meta.properties'), '');
    await owner.stderrOf('reset', { exitCode: 2 });
    writeFileSync(join(other.cwd, '.git'), 'gitdir: ../.git/worktrees/shop-2');
    await other.stderrOf('reset', { exitCode: 2 });
  });

  test("may change a parent folder's broker from a repository, unless a nearer folder has a broker or data", async () => {
    const [owner, below] = await projects();
    await owner.start('');
    writeFileSync(join(below.cwd, '.git'), 'gitdir: ../.git/modules/tests');
    const inner = below.at('src');
    const submodule = below.at('vendor');
    writeFileSync(join(submodule.cwd, '.git'), 'gitdir: ../../.git/modules/vendor');
    const all = [below, inner, submodule];
    for (const { stderrOf } of all) expect(await stderrOf('topics empty orders')).not.toContain('started in');

    mkdirSync(join(below.cwd, 'data'));
    writeFileSync(join(below.cwd, 'data/meta.properties'), '');
    for (const { stderrOf } of all) await stderrOf('reset', { exitCode: 2 });
    rmSync(join(below.cwd, 'data'), { recursive: true });
    await below.start('--port 29092');
    for (const { stderrOf } of all) await stderrOf('reset', { exitCode: 2 });
  });

  test("prints one message if this directory has a broker too, also when it follows the other's cluster", async () => {
    const [owner, , other] = await projects();
    await Promise.all([owner.start('--brokers 3 --topic paid:1:3'), other.start('--port 29092')]);
    const notice = new RegExp(`^ottla: .*started in ${owner.cwd}\\..*--bootstrap localhost:29092.*\\n$`);
    expect(await other.stderrOf('topics empty paid', { exitCode: 2 })).toMatch(notice);
    await owner.stderrOf('broker kill 1');
    expect(await other.stderrOf('topics delete paid', { exitCode: 2 })).toMatch(notice);
    expect(await other.stderrOf('topics describe paid')).toMatch(notice);
  });

  test("advises a start only while this directory's broker is not running", async () => {
    const [{ start, stderrOf }] = await projects();
    expect(await stderrOf('topics', { exitCode: 5 })).toContain('Start a broker');
    await start('--port 29092');
    for (const line of ['topics', 'topics --json', 'reset']) {
      const stderr = await stderrOf(line, { exitCode: line === 'reset' ? 2 : 5 });
      expect(stderr).toContain('localhost:29092');
      expect(stderr).not.toMatch(/Start a broker|Is the broker running/);
    }
  });
});
