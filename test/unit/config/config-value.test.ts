import { describe, expect, test } from 'vitest';
import { ConfigError, type ConfigKey, key } from '../../../src/config/config-key.ts';
import { doubleText, parseConfig } from '../../../src/config/config-value.ts';
import { brokerConfigs } from '../../../src/config/definitions/broker-configs.ts';
import { groupConfigs } from '../../../src/config/definitions/group-configs.ts';
import { topicConfigs } from '../../../src/config/definitions/topic-configs.ts';

function parse(type: ConfigKey['type'], text: string, valid?: string) {
  return parseConfig('x', key(type, null, 'LOW', 'read-only', valid === undefined ? {} : { valid }), text);
}

function refusal(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
  return 'accepted';
}

describe('values are parsed as Kafka parses them', () => {
  test.each([
    ['BOOLEAN', ' TRUE ', true, 'true'],
    ['STRING', '  a b ', 'a b', 'a b'],
    ['INT', '+5', 5, '5'],
    ['INT', ' -2147483648', -2147483648, '-2147483648'],
    ['SHORT', '32767', 32767, '32767'],
    ['LONG', '9223372036854775807', Number.MAX_SAFE_INTEGER, '9223372036854775807'],
    ['LONG', '-9223372036854775808', Number.MIN_SAFE_INTEGER, '-9223372036854775808'],
    ['DOUBLE', '2', 2, '2.0'],
    ['DOUBLE', '.5d', 0.5, '0.5'],
    ['DOUBLE', '1.7976931348623157E308', Number.MAX_VALUE, '1.7976931348623157E308'],
    ['LIST', 'a , b,c', ['a', 'b', 'c'], 'a,b,c'],
    ['LIST', ' ', [], ''],
    ['PASSWORD', ' secret ', 'secret', 'secret'],
  ] as const)('%s %j', (type, text, value, shown) => {
    // An empty list is allowed if the default is empty.
    expect(parseConfig('x', key(type, '', 'LOW', 'read-only'), text)).toEqual({ value, text: shown });
  });

  test.each([
    ['BOOLEAN', 'yes', 'x cannot be "yes". Use true or false.'],
    ['INT', '2147483648', 'x cannot be "2147483648". Use an integer that fits the type INT.'],
    ['INT', ' 1 2', 'x cannot be " 1 2". Use an integer that fits the type INT.'],
    ['SHORT', '32768', 'x cannot be "32768". Use an integer that fits the type SHORT.'],
    ['LONG', '9223372036854775808', 'x cannot be "9223372036854775808". Use an integer that fits the type LONG.'],
    ['LONG', '', 'x cannot be "". Use an integer that fits the type LONG.'],
    ['DOUBLE', '0x1', 'x cannot be "0x1". Use a decimal number (type DOUBLE).'],
  ] as const)('%s %j is refused with a message that names the key and the value', (type, text, message) => {
    expect(refusal(() => parse(type, text))).toBe(message);
  });

  test('doubles print as Java prints them', () => {
    expect([0, -0, 1, 0.001, 0.00099, 12345678, 1e7, 123.25, Infinity].map(doubleText)).toEqual([
      '0.0',
      '-0.0',
      '1.0',
      '0.001',
      '9.9E-4',
      '1.2345678E7',
      '1.0E7',
      '123.25',
      'Infinity',
    ]);
  });
});

describe('values are validated as Kafka validates them', () => {
  test.each([
    ['num.partitions', '0', 'num.partitions cannot be "0". The minimum is 1.'],
    ['group.share.delivery.count.limit', '11', 'group.share.delivery.count.limit cannot be "11". The maximum is 10.'],
    ['compression.gzip.level', '0', 'compression.gzip.level cannot be "0". Use a value from 1 to 9, or -1.'],
    ['compression.gzip.level', '-1', 'accepted'],
    [
      'compression.type',
      'brotli',
      'compression.type cannot be "brotli". Use one of: uncompressed, zstd, lz4, snappy, gzip, producer.',
    ],
    [
      'group.consumer.migration.policy',
      'sometimes',
      'group.consumer.migration.policy cannot be "sometimes". Use one of these, in upper or lower case: DISABLED, DOWNGRADE, UPGRADE, BIDIRECTIONAL.',
    ],
    ['group.consumer.migration.policy', 'Upgrade', 'accepted'],
    ['process.roles', 'broker,observer', 'process.roles cannot be "observer". Use one of: broker, controller.'],
    ['process.roles', '', 'process.roles cannot be empty. List at least one value from [broker, controller].'],
    ['process.roles', 'broker,broker', 'accepted'],
    ['process.roles', 'a,,b', 'process.roles cannot be "a". Use one of: broker, controller.'],
    ['sasl.enabled.mechanisms', '', 'accepted'],
    ['log.dirs', '/a,,/b', 'log.dirs has an empty element. Remove the extra comma.'],
    ['log.cleanup.policy', '', 'accepted'],
    [
      'remote.log.storage.manager.class.name',
      '',
      'remote.log.storage.manager.class.name cannot be "". Use a non-empty string.',
    ],
  ] as const)('%s = %j', (name, text, message) => {
    expect(refusal(() => parseConfig(name, brokerConfigs[name], text))).toBe(message);
  });

  test('throttled replicas are a list of partition:broker, or *', () => {
    const name = 'leader.replication.throttled.replicas';
    const check = (text: string) => refusal(() => parseConfig(name, topicConfigs[name], text));
    expect(check('0:1,1:2')).toBe('accepted');
    expect(check('*')).toBe('accepted');
    expect(check('')).toBe('accepted');
    expect(check('0:1,x')).toBe(
      `${name} cannot be "[0:1, x]". Use '*' for all replicas, or list them as [partitionId]:[brokerId],[partitionId]:[brokerId],...`,
    );
  });

  test('share.auto.offset.reset takes two words or a duration', () => {
    const name = 'share.auto.offset.reset';
    const check = (text: string) => refusal(() => parseConfig(name, groupConfigs[name], text));
    for (const text of ['latest', 'earliest', 'by_duration:PT1H', 'by_duration:P1DT2H3M4.5S']) {
      expect(check(text), text).toBe('accepted');
    }
    for (const text of ['none', 'by_duration:', 'by_duration:P', 'by_duration:PT', 'by_duration:-PT1H']) {
      expect(check(text), text).not.toBe('accepted');
    }
  });

  test('a class that is not built into Ottla is refused with an explanation', () => {
    const name = 'principal.builder.class';
    expect(refusal(() => parseConfig(name, brokerConfigs[name], 'com.example.Mine'))).toBe(
      'principal.builder.class cannot be "com.example.Mine". ' +
        'Ottla runs no Java classes, and has only these built in: ' +
        'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder.',
    );
  });
});

test('a very long value is refused without blocking the event loop', () => {
  const length = 1_000_000;
  const [spaces, digits] = [' '.repeat(length), '1'.repeat(length)];
  for (const [name, text] of [
    ['cleanup.policy', `compact${spaces}x`],
    ['cleanup.policy', `compact,${spaces}x${spaces},delete`],
    ['compression.type', `x${spaces}x`],
    ['min.cleanable.dirty.ratio', `${digits}x`],
    ['retention.ms', digits],
    ['retention.ms', `${digits}x`],
    ['leader.replication.throttled.replicas', `${digits}x`],
  ] as const) {
    expect(() => parseConfig(name, topicConfigs[name], text)).toThrow(ConfigError);
  }
  expect(parseConfig('retention.ms', topicConfigs['retention.ms'], `${'0'.repeat(length)}7`).text).toBe('7');
});
