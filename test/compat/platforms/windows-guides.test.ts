// Follows the tutorial and the first guides under Wine, through cmd.exe, and types into a console.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { examplesOf, stepsOf } from '../../support/page-steps.ts';
import { freePort, runOrThrow } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { pageText } from '../readme/clone.ts';
import { Reader } from '../readme/reader.ts';
import { outputOf } from './smoke.ts';
import { startWindows, type Windows } from './windows-node.ts';
import { prepareWine } from './wine.ts';

const toolchain = await prepareWine();
const OTTLA = 'node node_modules\\ottla\\dist\\bundle\\main.cjs';
/** libuv's UV_FS_O_EXLOCK opens a file without sharing it. */
const HOLDER = "require('fs').openSync(process.argv[2], 0x10000000); console.log('held'); setInterval(() => {}, 1000);";

describe.skipIf(toolchain.kind === 'missing')(
  suiteTitle('a project under Wine', toolchain),
  { timeout: 1_800_000 },
  () => {
    let windows: Windows;
    let reader: Reader;
    let project: string;
    const ottla = (line: string) => outputOf(windows.cmd(`${OTTLA} ${line}`, project));

    async function detach(flags: string) {
      const port = await freePort();
      const start = () => ottla(`start --detach --port ${port} ${flags}`);
      await start();
      onTestFinished(() => ottla(`stop --port ${port}`));
      return { port, start };
    }

    async function hold(path: string): Promise<() => Promise<void>> {
      writeFileSync(join(project, 'hold.cjs'), HOLDER);
      const holder = windows.cmd(`node hold.cjs ${path}`, project);
      await until(() => holder.output().includes('held'));
      return async () => {
        process.kill(-holder.pid, 'SIGKILL');
        await holder.exited;
      };
    }

    beforeAll(async () => {
      windows = await startWindows(toolsOf(toolchain));
      const clone = join(windows.drive, 'José/ottla');
      mkdirSync(clone, { recursive: true });
      // windows-readme.test.ts packs a clone under Wine.
      await runOrThrow('npm', ['pack', '--ignore-scripts', '--pack-destination', clone]);
      reader = new Reader({ directory: clone, system: windows.system });
      const steps = stepsOf(pageText('docs/start/tutorial.md').split('## Start a cluster')[0]!);
      await reader.follow(steps.filter(({ text }) => text !== 'npm pack'));
      project = reader.directory;
    }, 900_000);
    afterAll(() => windows?.stop());

    test('follows the tutorial', () =>
      reader.follow(stepsOf(pageText('docs/start/tutorial.md').split('## Start a cluster')[1]!)));

    test.each(['cluster', 'operations'])('follows the guide %s.md', (name) =>
      reader.follow(examplesOf(pageText(`docs/guides/${name}.md`).split('## The log')[0]!)),
    );

    test("a console shows a folder's name in the log and the banner", async () => {
      const broker = windows.console(`${OTTLA} --port 0 --data-dir console`, project);
      await until(broker.output, (output) => output.includes('Ctrl-C'));
      expect(broker.output()).toContain('C:\\José\\kafka-tutorial\\console');
      expect(broker.output()).toMatch(/formatted.*José/);
      await ottla('stop --data-dir console');
      await outputOf(broker);
    });

    test('Ctrl-Z or Ctrl-D ends typed records, but is data in a pipe', async () => {
      const { port } = await detach('--ephemeral');
      const producers = [
        [`produce typed --port ${port}`, 'Ctrl-Z and then Enter', '\x1a'],
        [`produce typed --port ${port}`, 'Ctrl-Z and then Enter', '\x04'],
        [`kafka-console-producer --topic typed --bootstrap-server localhost:${port}`, '>', '\x1a'],
      ];
      for (const [command, prompt, key] of producers) {
        const producer = windows.console(`${OTTLA} ${command}`, project);
        await until(producer.output, (output) => output.includes(prompt));
        producer.child.stdin!.write(`é\r${key}\r`);
        await outputOf(producer);
      }
      writeFileSync(join(project, 'input.txt'), '\x1a\nb\n');
      await ottla(`produce typed --port ${port} < input.txt`);
      expect(await ottla(`consume typed --until-end --port ${port}`)).toBe('é\né\né\n\x1a\nb\n');
    });

    test("another program's open files stop neither a start nor the broker", async () => {
      const intervals = [
        'log.retention.check.interval.ms',
        'log.initial.task.delay.ms',
        'replica.high.watermark.checkpoint.interval.ms',
      ];
      const { port, start } = await detach(
        `--data-dir held --topic orders:1:1:segment.ms=1,retention.ms=-1 ${intervals.map((name) => `--override ${name}=200`).join(' ')}`,
      );
      for (const value of ['closed', 'active']) await ottla(`produce orders ${value} --port ${port}`);
      await ottla(`stop --port ${port}`);
      const releases = [await hold(`.ottla\\ottla-${port}.log`)];
      expect(await start()).toContain(`ottla-${port}.1.log`);

      const log = () => readFileSync(join(project, `.ottla/ottla-${port}.1.log`), 'utf8');
      releases.push(
        await hold('held\\replication-offset-checkpoint'),
        await hold(`held\\orders-0\\${'0'.repeat(20)}.timeindex`),
      );
      await ottla(`topics empty orders --port ${port}`);
      await until(log, (text) => text.includes('deletion of a segment postponed'));
      await ottla(`produce orders new --port ${port}`);
      await until(log, (text) => text.includes('checkpoint postponed'));
      expect(await ottla(`consume orders --until-end --port ${port}`)).toBe('new\n');
      expect(log().match(/"level":"(warn|error)"/g)).toHaveLength(2);

      for (const release of releases) await release();
      await until(log, (text) => text.includes('retention deleted old segments'));
      await until(() =>
        readFileSync(join(project, 'held/replication-offset-checkpoint'), 'utf8').includes('orders 0 3'),
      );
    });
  },
);
