// Two projects use the default port, on a machine with a network of its own.
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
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
  return ['shop', 'shop/tests', 'shop-2'].map((name) => {
    const cwd = join(realpathSync(folder.path), name);
    mkdirSync(cwd);
    const spawn = (line, env?) =>
      machine.start(['sh', '-c', `exec "$0" "$1" ${line}`, process.execPath, ottlaMainPath()], cwd, env);
    return {
      cwd,
      stderrOf: (line, { exitCode = 0, env = {} } = {}) => outputOf(spawn(`${line} >/dev/null`, env), exitCode),
      async start(flags) {
        const broker = spawn(`--ephemeral --topic orders ${flags}`);
        onTestFinished(() => broker.stop());
        await until(broker.output, (output) => output.includes('process id'));
      },
    };
  });
}

describe.skipIf(namespaces.kind === 'missing')(suiteTitle('a command without an address', namespaces), () => {
  test("names another project's directory if it deletes data or moves offsets", async () => {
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
      'topics delete orders',
      'reset',
      'reset --command-config login.properties',
    ]) {
      expect((await other.stderrOf(line)).split(`started in ${owner.cwd}.`), line).toHaveLength(2);
    }
    for (const line of [
      'topics',
      'consume orders --until-end',
      'reset --json',
      'reset --port 9092',
      'reset --command-config address.properties',
    ]) {
      expect(await other.stderrOf(line), line).not.toContain('started in');
    }
    expect(await other.stderrOf('reset', { env: { OTTLA_BOOTSTRAP: 'localhost:9092' } })).toBe('');
    for (const { stderrOf } of [owner, below]) expect(await stderrOf('reset')).toBe('');
  });

  test("prints one notice if this directory has a broker too, also when it follows the other's cluster", async () => {
    const [owner, , other] = await projects();
    await Promise.all([owner.start('--brokers 3 --topic paid:1:3'), other.start('--port 29092')]);
    const notice = new RegExp(`^ottla: .*started in ${owner.cwd}\\..*--bootstrap localhost:29092\\n$`);
    expect(await other.stderrOf('topics empty paid')).toMatch(notice);
    await owner.stderrOf('broker kill 1');
    expect(await other.stderrOf('topics delete paid')).toMatch(notice);
  });

  test("advises a start only while this directory's broker is not running", async () => {
    const [{ start, stderrOf }] = await projects();
    expect(await stderrOf('topics', { exitCode: 5 })).toContain('Start a broker');
    await start('--port 29092');
    for (const line of ['topics', 'topics --json', 'reset']) {
      const stderr = await stderrOf(line, { exitCode: 5 });
      expect(stderr).toContain('localhost:29092');
      expect(stderr).not.toMatch(/Start a broker|Is the broker running/);
    }
  });
});
