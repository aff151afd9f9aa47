import { describe, expect, test } from 'vitest';
import { logRetentionMs } from '../../../src/config/broker-settings.ts';
import { ConfigError } from '../../../src/config/config-key.ts';
import type { DynamicBrokerConfig } from '../../../src/config/dynamic-broker-config.ts';
import { applyBrokerChanges } from '../../../src/config/incremental-configs.ts';
import { testBrokerConfig } from './fixture.ts';

const none = new Map<string, string>();
const map = (configs: Record<string, string>) => new Map(Object.entries(configs));

function refusal(config: DynamicBrokerConfig, configs: Record<string, string>, scope: 'broker' | 'clusterDefault') {
  try {
    config.validate(map(configs), scope);
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
  return 'accepted';
}

test('a per-broker value overrides the cluster default, which overrides the file', () => {
  const config = testBrokerConfig('message.max.bytes=1');
  expect(config.current.number('message.max.bytes')).toBe(1);
  config.update({ broker: none, clusterDefault: map({ 'message.max.bytes': '2' }) });
  expect(config.current.number('message.max.bytes')).toBe(2);
  const { changed } = config.update({
    broker: map({ 'message.max.bytes': '3' }),
    clusterDefault: map({ 'message.max.bytes': '2' }),
  });
  expect(config.current.number('message.max.bytes')).toBe(3);
  expect(changed).toEqual(['message.max.bytes']);
  config.update({ broker: none, clusterDefault: none });
  expect(config.current.number('message.max.bytes')).toBe(1);
  expect(config.node.number('message.max.bytes')).toBe(1);
});

test('a dynamic value overrides a static synonym', () => {
  const config = testBrokerConfig('log.retention.ms=5');
  config.update({ broker: none, clusterDefault: map({ 'log.retention.ms': '7' }) });
  expect(logRetentionMs(config.current)).toBe(7);
});

test('a stored value that cannot take effect is skipped and reported', () => {
  const config = testBrokerConfig();
  const { ignored } = config.update({
    broker: none,
    clusterDefault: map({ 'num.partitions': '5', 'message.max.bytes': 'x', 'log.segment.bytes': '2097152' }),
  });
  expect(ignored.map(({ name }) => name)).toEqual(['num.partitions', 'message.max.bytes']);
  expect(config.current.number('num.partitions')).toBe(1);
  expect(config.current.number('log.segment.bytes')).toBe(2097152);
  expect([...config.dynamic.clusterDefault.keys()]).toEqual(['log.segment.bytes']);
});

test('a new list with duplicates is refused, and a stored one stays in effect', () => {
  const config = testBrokerConfig();
  const repeated = { 'log.cleanup.policy': 'compact, compact' };
  expect(refusal(config, repeated, 'broker')).toBe(
    'log.cleanup.policy has a duplicate element. List each element once.',
  );
  config.update({ broker: map(repeated), clusterDefault: none });
  expect(config.current.parsed('log.cleanup.policy').text).toBe('compact');
  expect(refusal(config, { ...repeated, 'message.max.bytes': '2' }, 'broker')).toBe('accepted');
});

describe("changes are validated by Kafka's rules", () => {
  const config = testBrokerConfig();

  test.each([
    [
      'broker',
      { 'num.partitions': '2' },
      'Cannot update these configs dynamically, as they need a restart with a changed static configuration: [num.partitions]',
    ],
    [
      'broker',
      { 'ssl.keystore.location': '/x' },
      'Prefix these TLS settings with the name of a listener to change them at run time: [ssl.keystore.location]',
    ],
    [
      'clusterDefault',
      { 'listener.name.x.ssl.keystore.location': '/x' },
      'These settings have no cluster-wide default, so set them for a specific broker ID: [listener.name.x.ssl.keystore.location]',
    ],
    [
      'broker',
      { 'message.max.bytes': 'many' },
      'message.max.bytes cannot be "many". Use an integer that fits the type INT.',
    ],
    [
      'clusterDefault',
      { 'leader.replication.throttled.rate': '-1' },
      'leader.replication.throttled.rate cannot be "-1". The minimum is 0.',
    ],
    [
      'broker',
      { 'num.io.threads': '100' },
      'num.io.threads cannot change from 8 to 100. One update can at most double it, so change it in steps.',
    ],
    ['broker', { 'num.io.threads': '16' }, 'accepted'],
    [
      'broker',
      { 'remote.log.manager.follower.thread.pool.size': '100' },
      'remote.log.manager.follower.thread.pool.size cannot change from 2 to 100. One update can at most double it, so change it in steps.',
    ],
    ['clusterDefault', { 'max.connections': '5', 'some.plugin.setting': 'x' }, 'accepted'],
    ['broker', { listeners: 'PLAINTEXT://127.0.0.1:1' }, 'controller.listener.names'],
  ] as const)('%s %j', (scope, configs, message) => {
    const answer = refusal(config, configs, scope);
    // The listeners of a KRaft broker cannot be changed at all, so the exact message does not matter.
    if ('listeners' in configs) expect(answer).not.toBe('accepted');
    else expect(answer).toBe(message);
  });
});

describe('incremental changes', () => {
  const start = map({ 'log.cleanup.policy': 'compact', 'message.max.bytes': '1' });

  test('support SET, DELETE, APPEND without duplicates, and SUBTRACT', () => {
    const result = applyBrokerChanges(start, [
      { name: 'message.max.bytes', operation: 1, value: null },
      { name: 'log.segment.bytes', operation: 0, value: '2097152' },
      { name: 'log.cleanup.policy', operation: 2, value: 'compact,delete' },
      { name: 'metric.reporters', operation: 3, value: 'org.apache.kafka.common.metrics.JmxReporter' },
    ]);
    expect(result).toEqual({
      kind: 'changed',
      configs: map({ 'log.cleanup.policy': 'compact,delete', 'log.segment.bytes': '2097152', 'metric.reporters': '' }),
    });
  });

  test('only lists can be appended to', () => {
    expect(applyBrokerChanges(start, [{ name: 'message.max.bytes', operation: 2, value: '2' }])).toEqual({
      kind: 'refused',
      error: 'INVALID_CONFIG',
      message: 'message.max.bytes is not a list, so APPEND does not apply to it. Use SET.',
    });
  });
});
