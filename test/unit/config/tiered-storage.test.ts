import { expect, test } from 'vitest';
import { DynamicBrokerConfig } from '../../../src/config/dynamic-broker-config.ts';
import { loadNodeConfig } from '../../../src/config/node-config.ts';
import { DATA_STAYS_LOCAL } from '../../../src/config/tiered-storage.ts';
import { validateTopicConfigs } from '../../../src/config/topic-config.ts';

const ENABLED = 'remote.log.storage.system.enable=true';
const load = (...lines: string[]) => loadNodeConfig({ file: lines.join('\n') });
const tiered = (more: Record<string, string> = {}) =>
  new Map(Object.entries({ 'remote.storage.enable': 'true', ...more }));

test.each([
  ['developer', '', true],
  ['developer', 'remote.log.storage.system.enable=false', false],
  ['kafka', '', false],
  ['kafka', ENABLED, true],
] as const)('the %s profile with "%s" accepts a tiered topic: %s', (profile, setting, isAccepted) => {
  expect(validateTopicConfigs(load(setting), tiered(), new Map(), profile) === null).toBe(isAccepted);
});

test.each<[Record<string, string>, RegExp]>([
  [{ 'cleanup.policy': 'delete,compact' }, /cannot be compacted/],
  [{ 'local.retention.ms': '-1' }, /at most 604800000, the effective retention.ms/],
  [{ 'retention.bytes': '9223372036854775806', 'local.retention.bytes': '9223372036854775807' }, /at most \d+806/],
  [{ 'local.retention.ms': '5', 'remote.copy.lag.ms': '6' }, /at most 5, the effective local.retention.ms/],
  [{ 'local.retention.ms': '5', 'remote.log.copy.disable': 'true' }, /use -2 or 604800000/],
  [{ 'remote.storage.enable': 'false' }, /remote.log.delete.on.disable=true/],
])('a tiered topic cannot have %j', (configs, message) => {
  expect(validateTopicConfigs(load(ENABLED), tiered(configs), tiered())).toMatch(message);
});

test("a tiered broker's local retention is checked at startup and at run time", () => {
  expect(() => load(ENABLED, 'log.retention.hours=1', 'log.local.retention.ms=3600001')).toThrow(/at most 3600000/);
  const config = new DynamicBrokerConfig(load(ENABLED, 'log.local.retention.bytes=10'));
  expect(() => config.validate(new Map([['log.retention.bytes', '9']]), 'broker')).toThrow(/at most 9/);
});

test('one warning covers the settings of tiered storage and its plug-ins', () => {
  const { notes } = load(
    ENABLED,
    'remote.log.storage.manager.class.name=com.example.Storage',
    'remote.log.storage.manager.impl.prefix=bucket.',
    'bucket.secret.key=hidden',
    'rlmm.config.remote.log.metadata.common.client.sasl.mechanism=PLAIN',
    'log.local.retention.ms=1000',
  );
  expect(notes.map(({ message }) => message)).toEqual([DATA_STAYS_LOCAL]);
});
