// The rules for the configs of share groups, streams groups and tiered storage, and the limit on decompressed records.

import { ask, batch, createTopic, produce, RECORD_TIMESTAMP, type RequestStep, type Script } from '../script.ts';
import { APPEND, alter, BROKER, change, check, GROUP, resource, SET, TOPIC, UNORDERED } from './configs.ts';
import { appending, at } from './record-requests.ts';

function checkEach(type: number, name: string, values: Readonly<Record<string, readonly string[]>>): RequestStep[] {
  return Object.entries(values).flatMap(([key, texts]) =>
    texts.map((text) => check(`${key}=${text}`, change(type, name, [SET, key, text]))),
  );
}

const DURATIONS = [
  '',
  'P',
  'PT',
  'P1DT',
  'P1W',
  'P1M',
  'p1dt2h3m4.5s',
  'PT1,5S',
  '+PT1S',
  '-PT1S',
  '-PT-1S',
  'PT1H-1M',
];
const groupDescribed = (name: string): RequestStep =>
  ask(name, 'DescribeConfigs', { resources: [resource(GROUP, '@g')], includeSynonyms: true }, { unordered: UNORDERED });

const configRules: Script = {
  name: 'config-rules',
  steps: [
    ...checkEach(GROUP, '@g', {
      'errors.deadletterqueue.copy.record.enable': ['TRUE', '1'],
      'errors.deadletterqueue.topic.name': ['', 'dlq.a', 'no prefix', '__a', ' __a', '_a'],
      'share.assignment.interval.ms': ['-1', '0', '15000', '15001'],
      'share.assignor.offload.enable': ['false', 'x'],
      'share.auto.offset.reset': [
        ...['none', 'EARLIEST', 'by_duration', 'BY_DURATION:PT1S', `by_duration:P${'9'.repeat(16)}D`],
        ...DURATIONS.map((duration) => `by_duration:${duration}`),
      ],
      'share.delivery.count.limit': ['1', '2', '10', '11'],
      'share.heartbeat.interval.ms': ['4999', '15000', '15001'],
      'share.isolation.level': ['read_committed', 'READ_COMMITTED'],
      'share.partition.max.record.locks': ['99', '100', '4000', '4001'],
      'share.record.lock.duration.ms': ['14999', '15000', '60000', '60001'],
      'share.session.timeout.ms': ['44999', '60001'],
      'streams.acceptable.recovery.lag': ['-1', '9223372036854775807'],
      'streams.assignor.name': ['sticky', '', 'range', 'Sticky'],
      'streams.initial.rebalance.delay.ms': ['-1', '2147483647'],
      'streams.num.standby.replicas': ['2', '3'],
      'streams.num.warmup.replicas': ['0', '20', '21'],
      'streams.rack.aware.assignment.tags': ['', 'a,b', 'a, a', 'a,,b', ','],
      'streams.session.timeout.ms': ['44999', '60001'],
      'streams.task.offset.interval.ms': ['14999', '15000'],
    }),
    alter(
      'group',
      change(
        GROUP,
        '@g',
        [SET, 'errors.deadletterqueue.topic.name', 'dlq.a'],
        [SET, 'streams.assignor.name', 'sticky'],
        [SET, 'streams.num.warmup.replicas', '3'],
        [SET, 'streams.rack.aware.assignment.tags', 'a, b'],
      ),
    ),
    alter('one more tag', change(GROUP, '@g', [APPEND, 'streams.rack.aware.assignment.tags', 'b,c'])),
    { settled: true },
    groupDescribed('group described'),
    createTopic('@t', { configs: { 'retention.ms': '1000' } }),
    ...checkEach(TOPIC, '@t', {
      'errors.deadletterqueue.group.enable': ['true', 'x'],
      'max.decompressed.message.bytes': ['0', '1', '2147483640'],
      'remote.copy.lag.bytes': ['-2', '-1'],
      'remote.copy.lag.ms': ['-2', '1001'],
    }),
    ...checkEach(BROKER, '', {
      'errors.deadletterqueue.topic.name.prefix': ['', '__'],
      'group.share.assignment.interval.ms': ['15000', '15001'],
      'group.streams.assignor.offload.enable': ['false'],
      'group.streams.num.warmup.replicas': ['1'],
      'log.remote.copy.lag.ms': ['-2', '1001'],
      'max.decompressed.message.bytes': ['0', '1000'],
    }),
    ...(['ms', 'bytes'] as const).flatMap((unit) =>
      [`log.retention.${unit}`, `log.local.retention.${unit}`].flatMap((retention) =>
        ['1000', '1001'].map((lag) =>
          check(
            `a copy lag of ${lag} with ${retention}`,
            change(BROKER, '', [SET, retention, '1000'], [SET, `log.remote.copy.lag.${unit}`, lag]),
          ),
        ),
      ),
    ),
  ],
};

const LIMIT = 'max.decompressed.message.bytes';
/** A record with a value of this size has 112 bytes without its length prefix. */
const VALUE_BYTES = 100;
const searching = (topic: string, timestamp: number) => ({ replicaId: -1, topics: [at(topic, { timestamp })] });

const recordSizeLimit: Script = {
  name: 'config-rules-record-size',
  steps: [
    createTopic('@t', { configs: { [LIMIT]: '112' } }),
    createTopic('@zstd', { configs: { [LIMIT]: '112', 'compression.type': 'zstd' } }),
    ...(['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const).flatMap((compressionType) =>
      [VALUE_BYTES, VALUE_BYTES + 1].flatMap((valueBytes) =>
        ['t', 'zstd'].map((topic) =>
          ask(
            `${compressionType} values of ${valueBytes} bytes to ${topic}`,
            'Produce',
            appending(`@${topic}`, `$${topic}Id`, 0, batch({ count: 3, valueBytes, compressionType })),
          ),
        ),
      ),
    ),
    createTopic('@lowered'),
    ...produce(
      '@lowered',
      0,
      batch({ valueBytes: 200 }),
      batch({ compressionType: 'gzip', firstTimestamp: RECORD_TIMESTAMP + 1 }),
      batch({ valueBytes: 200, compressionType: 'gzip', firstTimestamp: RECORD_TIMESTAMP + 2 }),
    ),
    alter('lower the limit', change(TOPIC, '@lowered', [SET, LIMIT, '112'])),
    { settled: true },
    ...[0, 1, 2, 3].map((ms) => ask(`${ms} ms later`, 'ListOffsets', searching('@lowered', RECORD_TIMESTAMP + ms))),
    ...[-1, -2, -3].map((timestamp) => ask(`position ${timestamp}`, 'ListOffsets', searching('@lowered', timestamp))),
  ],
};

export const configRuleScripts: readonly Script[] = [configRules, recordSizeLimit];
