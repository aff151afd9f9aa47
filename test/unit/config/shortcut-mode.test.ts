import { expect, test } from 'vitest';
import { loadConfig } from '../../../src/node/settings/load-config.ts';

const load = (shortcutsVariable: string, file = '') => loadConfig({ shortcutsVariable, file, clusterSize: 3 });

test.each([
  ['', '', 'true'],
  [' Minimal', '', 'minimal'],
  ['false', '', 'false'],
  ['minimal', 'ottla.shortcuts.enable=true', 'true'],
  ['minimal', 'ottla.shortcuts.enable=false', 'false'],
  ['minimal', 'ottla.instant.visibility.enable=false', 'false'],
  ['', 'ottla.shortcuts.enable=false\nottla.instant.visibility.enable=true', 'minimal'],
])('the variable %j and the settings %j give the mode %s', (variable, file, mode) => {
  expect(load(variable, file).shortcutMode).toBe(mode);
});

test('minimal differs from false only in the visibility of topics and ACLs', () => {
  const file = 'ottla.short.waits.enable=true';
  const names = [...load('false', file).settings.keys(), 'ottla.instant.visibility.enable'];
  expect(new Set(load('minimal', file).settings.keys())).toEqual(new Set(names));
});

test('the setting stays boolean', () => {
  expect(() => load('', 'ottla.shortcuts.enable=minimal')).toThrow('ottla.shortcuts.enable');
});
