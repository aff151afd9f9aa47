// Compares the switches in the manual's table of defaults with the configuration that each front end builds.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { SHORTCUTS_PAGE } from '../../../scripts/generate-shortcut-table.ts';
import { FRONT_ENDS } from '../../../src/local/start/front-ends.ts';
import { withPlan } from '../../../src/local/start/plan.ts';
import { sourcesOf } from '../../../src/local/start/plan-config.ts';
import { loadConfig } from '../../../src/node/settings/load-config.ts';

const LABELS: Record<keyof typeof FRONT_ENDS, string> = {
  start: '`ottla start`',
  temporary: '`ottla run`',
  fixture: '`ottla/vitest`',
  managedOptions: 'pytest',
  managedFlags: '`ottla --managed`',
  library: '`Broker.start`',
};
const cases = [
  ...Object.entries(FRONT_ENDS).map(([name, frontEnd]) => ({ label: LABELS[name], frontEnd, file: null })),
  { label: '`process.roles`', frontEnd: FRONT_ENDS.start, file: readFileSync('image/server.properties', 'utf8') },
];

const rows = /^\| Front end \|.*?\n\n/ms.exec(readFileSync(SHORTCUTS_PAGE, 'utf8'))![0].split('\n');
const yesOrNo = (isOn: boolean): string => (isOn ? 'Yes' : 'No');

test.each(cases)('the manual has the defaults of $label', async ({ label, frontEnd, file }) => {
  const sources = await withPlan({ ephemeral: true }, frontEnd, async (plan) => sourcesOf(plan));
  const config = loadConfig({ ...sources, file, environment: {}, shortcutsVariable: '' });
  const row = rows.find((each) => each.includes(label));
  expect(row?.split(' | ').slice(1, 5)).toEqual([
    yesOrNo(config.profile === 'developer'),
    config.hasShortcuts && !config.hasDeveloperShortcuts ? 'Some' : yesOrNo(config.hasShortcuts),
    yesOrNo(config.settings.get('ottla.fetch.max.wait.ms') === '500'),
    yesOrNo(config.isFastRejoinEnabled),
  ]);
});
