import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { renderShortcuts, SHORTCUTS_PAGE } from '../../../scripts/generate-shortcut-table.ts';
import { servesOldClients } from '../../../src/node/old-clients.ts';
import { loadConfig } from '../../../src/node/settings/load-config.ts';

const load = (shortcutsVariable, file = '') => loadConfig({ shortcutsVariable, file, clusterSize: 3 });

test("the manual's list is up to date", () => {
  expect(readFileSync(SHORTCUTS_PAGE, 'utf8')).toContain(renderShortcuts());
});

test('the manual has the list once', () => {
  expect(readFileSync(SHORTCUTS_PAGE, 'utf8').match(/^\| Shortcut \|/gm)).toHaveLength(1);
});

test("without shortcuts, a cluster has Kafka's timing", () => {
  const names = [...load(' False', 'ottla.short.waits.enable=true').settings.keys()];
  expect(names.filter((name) => /\.ms$|rejoin/.test(name))).toEqual(['metadata.max.idle.interval.ms']);
});

test('a given setting wins over the variable', () => {
  expect(load('false', 'ottla.shortcuts.enable=true').hasShortcuts).toBe(true);
  expect(load('false', 'ottla.fast.rejoin.enable=true').isFastRejoinEnabled).toBe(true);
});

test('without shortcuts, old versions need their setting or an old release', () => {
  const files = ['', 'ottla.old.clients.enable=true', 'ottla.emulate.release=3.9'];
  expect(files.map((file) => servesOldClients(load('false', file)))).toEqual([false, true, true]);
});

test('an empty variable counts as unset, and an invalid one is refused', () => {
  expect(load('').hasShortcuts).toBe(true);
  expect(() => load('off')).toThrow("OTTLA_SHORTCUTS is 'off', but it must be true or false.");
});
