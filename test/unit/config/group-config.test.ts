/** The rules for the configs of share groups and streams groups, and for the broker settings behind them. */
import { expect, test } from 'vitest';
import { groupEntries } from '../../../src/config/config-entries.ts';
import { effectiveGroupConfigs, validateGroupConfigs } from '../../../src/config/group-config.ts';
import { resetDurationMs } from '../../../src/config/reset-duration.ts';
import { testBrokerConfig } from './fixture.ts';

const map = (configs: Record<string, string>) => new Map(Object.entries(configs));
const none = map({});

test.each([
  ['errors.deadletterqueue.topic.name', 'any.name', '__dlq', "cannot start with '__'"],
  ['errors.deadletterqueue.topic.name', '', 'dlq a', 'illegal character'],
  ['share.delivery.count.limit', '10', '11', 'Use a value from 2 to 10.'],
  ['share.record.lock.duration.ms', '15000', '14999', "below the broker's group.share.min.record.lock.duration.ms"],
  ['streams.assignor.name', 'sticky', 'range', 'Use one of: sticky.'],
  ['streams.num.warmup.replicas', '20', '21', 'Use 20 or less.'],
  ['streams.rack.aware.assignment.tags', 'zone,rack', 'zone, zone', 'duplicate tag'],
  ['streams.task.offset.interval.ms', '15000', '14999', 'Use 15000 or more.'],
])('%s may be %j, but not %j', (name, valid, invalid, message) => {
  const { current } = testBrokerConfig();
  expect(validateGroupConfigs(current, map({ [name]: valid }))).toBeNull();
  expect(validateGroupConfigs(current, map({ [name]: invalid }))).toContain(message);
});

test.each([
  ['group.streams.num.warmup.replicas=21', 'cannot exceed group.streams.max.warmup.replicas'],
  ['group.streams.task.offset.interval.ms=1', 'cannot be lower than group.streams.min.task.offset.interval.ms'],
  ['group.streams.rack.aware.assignment.tags=a,a', 'duplicate tag'],
  ['group.streams.assignors=com.example.Assignor', 'runs no Java classes'],
])('a broker does not start with %s', (line, message) => {
  expect(() => testBrokerConfig(line)).toThrow(message);
});

test('a default of share groups outside its bounds is clamped, with a warning', () => {
  const { current, node } = testBrokerConfig('group.share.record.lock.duration.ms=2000');
  expect(effectiveGroupConfigs(current, none).get('share.record.lock.duration.ms')?.value).toBe(15_000);
  expect(JSON.stringify(node.notes)).toContain('set group.share.min.record.lock.duration.ms=2000');
  expect(validateGroupConfigs(current, map({ 'share.isolation.level': 'read_committed' }))).toBeNull();
});

test('a stored assignment interval outside its bounds is clamped, and the other dynamic values still apply', () => {
  const config = testBrokerConfig('group.share.max.assignment.interval.ms=2000');
  const clusterDefault = map({ 'group.share.assignment.interval.ms': '9000', 'message.max.bytes': '5' });
  expect(config.update({ broker: none, clusterDefault }).ignored).toEqual([]);
  expect(config.current.number('group.share.assignment.interval.ms')).toBe(2000);
  expect(config.current.number('message.max.bytes')).toBe(5);
  expect(() => config.validate(clusterDefault, 'clusterDefault')).toThrow('cannot exceed');
});

test('an internal group config is described only if the group or the broker sets it', () => {
  const assignor = 'group.streams.assignors=org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor';
  const config = testBrokerConfig(`group.streams.num.warmup.replicas=3\n${assignor}`);
  const entries = groupEntries(config, map({ 'streams.acceptable.recovery.lag': '7' }));
  const described = (name: string) => entries.find((entry) => entry.name === `streams.${name}`)?.value;
  const names = ['num.warmup.replicas', 'acceptable.recovery.lag', 'task.offset.interval.ms', 'assignor.name'];
  expect(names.map(described)).toEqual(['3', '7', undefined, 'sticky']);
});

test.each([
  ['P1DT2H3M4.5S', 93_784_500],
  ['pt1h-1m', 3_540_000],
  ['-PT-0,5S', 500],
  ['-PT0S', 0],
  ['P99999999999999D', Number.MAX_SAFE_INTEGER],
  ['P9999999999999999D', null],
  ['-PT1S', null],
  ['P1M', null],
  ['P1DT', null],
])('by_duration:%s is %s ms', (duration, expected) => {
  expect(resetDurationMs(`by_duration:${duration}`)).toBe(expected);
});
