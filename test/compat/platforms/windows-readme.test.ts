// Follows the README in a fresh clone under Wine, through cmd.exe, and then the pages that continue in its project.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { examplesOf, stepsOf } from '../../support/page-steps.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { copyClone, isPublished, pageText } from '../readme/clone.ts';
import { Reader } from '../readme/reader.ts';
import { outputOf } from './smoke.ts';
import { startWindows, type Windows } from './windows-node.ts';
import { prepareWine } from './wine.ts';

const toolchain = await prepareWine();
const USES_BROKER = `test('it has a broker', async () => {
  const kafka = await require('ottla').connect();
  await kafka.produce('orders', [{ value: process.env.KAFKA_BROKERS }]);
  expect((await kafka.records('orders'))[0].text()).toContain('127.0.0.1:');
}, 60000);`;

describe.skipIf(toolchain.kind === 'missing')(
  suiteTitle('a new user under Wine', toolchain),
  { timeout: 1_800_000 },
  () => {
    let windows: Windows;
    let reader: Reader;
    let app: string;

    beforeAll(async () => {
      windows = await startWindows(toolsOf(toolchain));
      app = join(windows.drive, 'José/my-app');
      await copyClone(join(windows.drive, 'José/ottla'));
      reader = new Reader({ directory: join(windows.drive, 'José/ottla'), system: windows.system });
    });
    afterAll(() => windows?.stop());

    test('follows README.md', async () => {
      if (isPublished)
        await reader.follow(['npm test', 'npm pack', 'cd ..'].map((text) => ({ kind: 'command', text })));
      await reader.follow(stepsOf(pageText('README.md')));
      expect(reader.outputs.get('npm test')).toMatch(/^[1-9]\d* passed, 0 failed/m);
      expect(reader.outputs.get('npx ottla consume greetings --until-end')).toBe('hello\n');
    });

    test('uses the fixtures of Vitest and Jest', () =>
      reader.follow(stepsOf(pageText('docs/start/test-frameworks.md').split(/^## NestJS/m)[0]!)));

    test.each([
      ['vitest', 'vitest run', { test: { globals: true, globalSetup: 'ottla/global-setup' } }],
      ['jest', 'jest', { globalSetup: 'ottla/global-setup' }],
    ])('uses the global set-up of %s', async (runner, command, config) => {
      writeFileSync(join(app, `${runner}.setup.config.mjs`), `export default ${JSON.stringify(config)}`);
      writeFileSync(join(app, 'global.test.cjs'), USES_BROKER);
      const running = windows.cmd(`npx ${command} --config ${runner}.setup.config.mjs global.test.cjs`, app, {
        NO_COLOR: '1',
      });
      expect(await outputOf(running)).toMatch(/Tests:? +1 passed/);
    });

    test('gives an npm script a broker with "ottla run"', async () => {
      await reader.follow(examplesOf(pageText('docs/start/run.md')));
      const scripts = { test: 'ottla run --topic orders -- npm run list', list: 'ottla topics && exit 7' };
      writeFileSync(join(app, 'package.json'), JSON.stringify({ scripts }));
      expect(await outputOf(windows.cmd('npm test', app), 7)).toContain('orders\t1\t1');
    });
  },
);
