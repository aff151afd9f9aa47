import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { renderSettings } from '../../../scripts/generate-config-table.ts';
import { brokerConfigs } from '../../../src/config/definitions/broker-configs.ts';

test('docs/reference/settings.md matches the definitions (npm run docs)', () => {
  const page = readFileSync(new URL('../../../docs/reference/settings.md', import.meta.url), 'utf8');
  expect(page).toBe(renderSettings());
});

test('every broker setting has a row', () => {
  const page = renderSettings();
  expect(Object.keys(brokerConfigs).filter((name) => !page.includes(`\n| \`${name}\` |`))).toEqual([]);
});
