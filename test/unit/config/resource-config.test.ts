import { describe, expect, test } from 'vitest';
import { ConfigValidator } from '../../../src/config/config-validator.ts';
import { effectiveGroupConfigs } from '../../../src/config/group-config.ts';
import { resolveTopicConfig } from '../../../src/config/topic-config.ts';
import type { LogConfig } from '../../../src/log/log-config.ts';
import type { MetadataImage } from '../../../src/metadata/metadata-image.ts';
import { consumerGroupConfig } from '../../../src/node/settings/consumer-group-settings.ts';
import { testBrokerConfig } from './fixture.ts';

const map = (configs: Record<string, string>) => new Map(Object.entries(configs));
const none = new Map<string, string>();

describe("a topic uses its own configs, and falls back to the broker's", () => {
  const broker = testBrokerConfig('log.retention.hours=2\nlog.roll.ms=9\nlog.flush.scheduler.interval.ms=77');

  test('broker defaults apply in any unit', () => {
    const config = resolveTopicConfig(broker.current, none);
    expect(config).toMatchObject({
      retentionMs: 7_200_000,
      segmentMs: 9,
      flushMs: 77,
      flushMessages: Number.MAX_SAFE_INTEGER,
      segmentBytes: 1_073_741_824,
      maxMessageBytes: 1_048_588,
      maxDecompressedMessageBytes: 2_147_483_639,
      compressionType: 'producer',
      cleanupPolicy: { compact: false, delete: true },
      minInsyncReplicas: 1,
    });
  });

  test.each([
    ['', { retentionMs: 604_800_000, segmentMs: 604_800_000, segmentJitterMs: 0, flushMs: Number.MAX_SAFE_INTEGER }],
    ['log.retention.hours=1', { retentionMs: 3_600_000 }],
    ['log.retention.minutes=2\nlog.retention.hours=1', { retentionMs: 120_000 }],
    ['log.retention.ms=3\nlog.retention.minutes=2\nlog.retention.hours=1', { retentionMs: 3 }],
    ['log.retention.hours=1\nlog.retention.ms=-1', { retentionMs: -1 }],
    ['log.retention.hours=-1', { retentionMs: -1 }],
    ['log.retention.minutes=-1\nlog.retention.hours=1', { retentionMs: -1 }],
    ['log.roll.hours=2', { segmentMs: 7_200_000 }],
    ['log.roll.hours=2\nlog.roll.ms=5', { segmentMs: 5 }],
    ['log.roll.jitter.hours=2', { segmentJitterMs: 7_200_000 }],
    ['log.roll.jitter.hours=2\nlog.roll.jitter.ms=0', { segmentJitterMs: 0 }],
    ['log.flush.scheduler.interval.ms=9', { flushMs: 9 }],
    ['log.flush.scheduler.interval.ms=9\nlog.flush.interval.ms=4', { flushMs: 4 }],
  ])('the smaller unit takes precedence: %j', (lines, wanted) => {
    const given = testBrokerConfig(lines);
    expect(resolveTopicConfig(given.current, none)).toMatchObject(wanted);
    // A dynamic value overrides all static synonyms, which apply again when it is deleted.
    given.update({ broker: none, clusterDefault: map({ 'log.retention.ms': '77', 'log.roll.ms': '78' }) });
    expect(resolveTopicConfig(given.current, none)).toMatchObject({ retentionMs: 77, segmentMs: 78 });
    given.update({ broker: none, clusterDefault: none });
    expect(resolveTopicConfig(given.current, none)).toMatchObject(wanted);
  });

  test('topic overrides win', () => {
    const config = resolveTopicConfig(
      broker.current,
      map({ 'cleanup.policy': 'compact', 'retention.ms': '-1', 'segment.bytes': '2097152', 'max.message.bytes': 'x' }),
    );
    expect(config).toMatchObject({
      cleanupPolicy: { compact: true, delete: false },
      retentionMs: -1,
      segmentBytes: 2_097_152,
      // A stored value that is not valid counts as absent.
      maxMessageBytes: 1_048_588,
      maxDecompressedMessageBytes: 2_147_483_639,
    });
  });

  test('the internal segment size wins, for tests with small segments', () => {
    const overrides = map({ 'segment.bytes': '2097152', 'internal.segment.bytes': '100' });
    expect(resolveTopicConfig(broker.current, overrides).segmentBytes).toBe(100);
  });

  test('the result is a complete LogConfig', () => {
    const config: LogConfig = resolveTopicConfig(broker.current, none);
    expect(config.segmentIndexBytes).toBe(10_485_760);
  });
});

describe("the controller's validation of configs", () => {
  const broker = testBrokerConfig();
  const validator = new ConfigValidator(() => broker.current);
  const validate = (kind: Parameters<ConfigValidator['validate']>[0], name: string, configs: Record<string, string>) =>
    validator.validate(kind, name, map(configs), none);

  test.each([
    ['topic', 't', { 'retention.ms': '-1', 'cleanup.policy': 'compact,delete' }, null],
    [
      'topic',
      't',
      { 'retention.days': '1' },
      ['INVALID_CONFIG', 'Unknown topic config name: retention.days. Check its spelling.'],
    ],
    ['topic', 't', { toString: '1' }, ['INVALID_CONFIG', 'Unknown topic config name: toString. Check its spelling.']],
    ['topic', 't', { 'retention.ms': '-2' }, ['INVALID_CONFIG', 'retention.ms cannot be "-2". The minimum is -1.']],
    [
      'topic',
      't',
      { 'cleanup.policy': 'compress' },
      ['INVALID_CONFIG', 'cleanup.policy cannot be "compress". Use one of: compact, delete.'],
    ],
    [
      'topic',
      't',
      { 'min.compaction.lag.ms': '10', 'max.compaction.lag.ms': '5' },
      ['INVALID_CONFIG', 'min.compaction.lag.ms (10) cannot exceed max.compaction.lag.ms (5).'],
    ],
    [
      'topic',
      't',
      { 'remote.storage.enable': 'true' },
      [
        'INVALID_CONFIG',
        'remote.storage.enable is true, but tiered storage is off. Start every node with remote.log.storage.system.enable=true.',
      ],
    ],
    [
      'topic',
      '',
      {},
      ['INVALID_REQUEST', 'The topic name is empty. Set defaults for all topics in the broker configs.'],
    ],
    [
      'topic',
      'a/b',
      {},
      [
        'INVALID_TOPIC_EXCEPTION',
        "Cannot use this topic name: 'a/b' has an illegal character. Use only ASCII letters, digits, '.', '_' and '-'.",
      ],
    ],
    ['broker', '7', { anything: 'x' }, null],
    [
      'broker',
      'x',
      {},
      ['INVALID_REQUEST', 'The name of a broker resource must be a broker ID, or empty for the cluster default.'],
    ],
    ['broker', '-1', {}, ['INVALID_REQUEST', 'A broker ID cannot be negative.']],
    ['group', 'g', { 'consumer.session.timeout.ms': '50000' }, null],
    [
      'group',
      'g',
      { 'consumer.session.timeout.ms': '1000' },
      [
        'INVALID_CONFIG',
        "consumer.session.timeout.ms is below the broker's group.consumer.min.session.timeout.ms. Use a value from 45000 to 60000.",
      ],
    ],
    ['group', 'g', { x: '1' }, ['INVALID_CONFIG', 'x is not a group config. Check its spelling.']],
    [
      'group',
      '',
      {},
      ['INVALID_REQUEST', 'The group name is empty. Set defaults for all groups in the broker configs.'],
    ],
    ['client-metrics', 's', { 'interval.ms': '1000', match: 'client_id=a.*', metrics: 'a,b' }, null],
    ['client-metrics', '', {}, ['INVALID_REQUEST', 'A client metrics subscription needs a name.']],
    ['client-metrics', 's', { x: '1' }, ['INVALID_REQUEST', 'x is not a config of client metrics subscriptions.']],
    [
      'client-metrics',
      's',
      { metrics: 'a,,b' },
      ['INVALID_CONFIG', 'metrics has an empty element. Remove the extra comma.'],
    ],
    [
      'client-metrics',
      's',
      { 'interval.ms': '1' },
      ['INVALID_REQUEST', 'interval.ms cannot be 1. Use a value from 100 to 3600000 (1 hour).'],
    ],
    [
      'client-metrics',
      's',
      { match: 'x=1' },
      [
        'INVALID_CONFIG',
        'The match pattern "x=1" is not valid. Write attribute=regex, where the attribute is one of client_instance_id, client_id, client_software_name, client_software_version, client_source_address, client_source_port.',
      ],
    ],
  ] as const)('%s %j %j', (kind, name, configs, expected) => {
    const problem = validate(kind, name, configs);
    expect(problem === null ? null : [problem.error, problem.message]).toEqual(expected);
  });

  test('null values are not stored', () => {
    expect(validator.validate('topic', 't', new Map([['retention.ms', null]]), none)).toEqual({
      error: 'INVALID_CONFIG',
      message: 'These topic configs are null: retention.ms. Give each a value, or leave it out.',
    });
  });

  test("APPEND and SUBTRACT can look up a config's type and default", () => {
    expect(validator.isList('topic', 'cleanup.policy')).toBe(true);
    expect(validator.isList('topic', 'retention.ms')).toBe(false);
    expect(validator.isList('topic', 'toString')).toBe(false);
    expect(validator.defaultText('topic', 'cleanup.policy')).toBe('delete');
    expect(validator.isSensitive('broker', 'ssl.key.password')).toBe(true);
    expect(validator.isSensitive('broker', 'who.knows')).toBe(true);
  });
});

test("a group's stored config is clamped to the broker's current bounds", () => {
  const overrides = new Map([['consumer.session.timeout.ms', '60000']]);
  const timesOf = (max: number) => {
    const brokerConfig = testBrokerConfig(`group.consumer.max.session.timeout.ms=${max}`);
    const image = { configs: { group: () => overrides } } as unknown as MetadataImage; // no other field is read
    return consumerGroupConfig({ config: brokerConfig.node, brokerConfig }, () => image).timesOf('g');
  };
  expect(timesOf(60_000).sessionTimeoutMs).toBe(60_000);
  expect(timesOf(50_000).sessionTimeoutMs).toBe(50_000);
});

test("a group's defaults are the broker's", () => {
  const broker = testBrokerConfig('group.consumer.session.timeout.ms=46000');
  const configs = effectiveGroupConfigs(broker.current, map({ 'share.session.timeout.ms': '47000' }));
  expect(configs.get('consumer.session.timeout.ms')?.value).toBe(46_000);
  expect(configs.get('share.session.timeout.ms')?.value).toBe(47_000);
  expect(configs.get('share.isolation.level')?.value).toBe('read_uncommitted');
});
