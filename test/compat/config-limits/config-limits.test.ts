// Every numeric broker, topic and group config at both ends of its range. A config that Ottla acts on needs a row in rows.ts.

import { describe, expect, test } from 'vitest';
import { LONG_MAX } from '../../../src/base/long.ts';
import { ConfigError, type ConfigKey, type ConfigTable } from '../../../src/config/config-key.ts';
import { parseConfig } from '../../../src/config/config-value.ts';
import { brokerConfigs } from '../../../src/config/definitions/broker-configs.ts';
import { groupConfigs } from '../../../src/config/definitions/group-configs.ts';
import { ottlaConfigs } from '../../../src/config/definitions/ottla-configs.ts';
import { topicConfigs } from '../../../src/config/definitions/topic-configs.ts';
import { StartError } from '../../../src/node/node-options.ts';
import { errorOf } from '../../support/clients/plain-client.ts';
import { until } from '../../support/until.ts';
import { Outcome, type Probe } from './probes.ts';
import { brokerRows, type End, groupRows, type Rows, topicRows } from './rows.ts';
import { GROUP, Scene, TOPIC } from './scene.ts';

type Kind = 'broker' | 'topic' | 'group';

const typeRanges: Partial<Record<ConfigKey['type'], readonly [string, string]>> = {
  SHORT: ['-32768', '32767'],
  INT: ['-2147483648', '2147483647'],
  LONG: [`${-LONG_MAX - 1n}`, `${LONG_MAX}`],
  DOUBLE: ['-1.7976931348623157E308', '1.7976931348623157E308'],
};

/** The declared range, or that of the type, as DescribeConfigs prints it. */
function rangeOf({ type, valid }: ConfigKey): readonly [string, string] {
  const [lowest, highest] = typeRanges[type]!;
  const [, min, max] = /^\[(-?[\d.]+),\.\.\.(?:,(-?[\d.]+))?\]/.exec(valid ?? '') ?? [];
  const printed = (text: string) => (type === 'DOUBLE' && /^\d+$/.test(text) ? `${text}.0` : text);
  return [printed(min ?? lowest), printed(max ?? highest)];
}

async function outcomeOf(scene: Scene, probe: Probe, kind: Kind, name: string, value: string): Promise<string> {
  try {
    await scene.start();
    if (kind === 'group') {
      const response = await scene.client.setConfigs('group', GROUP, { [name]: value });
      if (errorOf(response) === 'INVALID_CONFIG') throw new ConfigError(response['errorMessage'] as string);
    }
    // DescribeConfigs does not list Ottla's own settings.
    if (!(name in ottlaConfigs) && probe.isLockedOut === undefined) {
      const resource = { topic: TOPIC, group: GROUP, broker: `${scene.nodeId}` }[kind];
      await until(
        async () => (await scene.client.describeConfigs(kind, resource)).get(name),
        (described) => described === value,
      );
    }
    return await probe.run(scene);
  } catch (error) {
    if (error instanceof Outcome) return error.message;
    if (error instanceof ConfigError) return error.message.includes(name) ? 'refused' : error.message;
    if (error instanceof StartError) return 'not started';
    if (error instanceof Error && error.message.endsWith(': closed')) return 'disconnected';
    throw error;
  }
}

const kinds: readonly (readonly [Kind, ConfigTable, Rows])[] = [
  ['topic', topicConfigs, topicRows],
  ['group', groupConfigs, groupRows],
  ['broker', { ...brokerConfigs, ...ottlaConfigs }, brokerRows],
];

describe.each(kinds)('%s configs', (kind, table, rows) => {
  const numeric = Object.entries(table).filter(([, { type }]) => type in typeRanges);

  test('each one that has an effect has a row', () => {
    const acting = numeric.filter(([, { acts }]) => acts).map(([name]) => name);
    expect(Object.keys(rows).sort()).toEqual(acting.sort());
  });

  test('each one, with or without an effect, keeps the exact text of its limits', () => {
    for (const [name, configKey] of numeric) {
      for (const value of rangeOf(configKey)) expect(parseConfig(name, configKey, value).text, name).toBe(value);
    }
  });

  for (const [name, [rowProbe, ...ends]] of Object.entries(rows)) {
    for (const [index, cases] of ends.entries()) {
      for (const each of [cases].flat()) {
        const end: End = typeof each === 'string' ? { outcome: each } : each;
        const probe = end.probe ?? rowProbe;
        const value = end.value ?? rangeOf(table[name]!)[index]!;
        test.concurrent(`${name}=${value}: ${end.outcome}`, async () => {
          const scene = new Scene({
            broker: { ...probe.broker, ...end.with, ...(kind === 'broker' ? { [name]: value } : {}) },
            topic: kind === 'topic' ? { [name]: value } : {},
            isCluster: probe.isCluster ?? false,
            isEphemeral: probe.isEphemeral ?? false,
            expected: end.outcome,
          });
          try {
            const outcome = await outcomeOf(scene, probe, kind, name, value);
            if (end.ifTimedOut?.includes(outcome)) return;
            expect(outcome).toBe(end.outcome);
            if (end.ifTimedOut === undefined) expect(scene.errors).toEqual([]);
          } finally {
            await scene.stop();
          }
        });
      }
    }
  }
});
