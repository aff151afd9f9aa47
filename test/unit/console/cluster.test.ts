import { describe, expect, it } from 'vitest';
import { effectOf, INITIAL_FORM, ruleOf, targetOf } from '../../../src/toolkit/console/cluster/fault-form.ts';
import { rateBetween } from '../../../src/toolkit/console/cluster/traffic.ts';
import { readableValue } from '../../../src/toolkit/console/configs/config-values.ts';

describe('the readable form of a setting', () => {
  it.each([
    ['retention.ms', '604800000', '7 days'],
    ['retention.ms', '60001', 'about 1 minute'],
    ['retention.ms', '-1', 'unlimited'],
    ['log.retention.hours', '36', '1.5 days'],
    ['flush.ms', '9223372036854775807', 'unlimited'],
    ['segment.bytes', '1073741824', '1 GiB'],
    ['segment.ms', '500', null],
    ['local.retention.ms', '-2', null],
    ['num.partitions', '5000', null],
    ['retention.ms', 'soon', null],
  ])('of %s=%s is %s', (name, value, readable) => {
    expect(readableValue(name, value)).toBe(readable);
  });
});

describe("a broker's rate", () => {
  const reading = (timeMs: number, bytesIn: number | null) => ({
    timeMs,
    brokers: [{ nodeId: 1, traffic: bytesIn === null ? null : { bytesIn, bytesOut: 0, recordsIn: 0 } }],
  });

  it('is the increase per second', () => {
    expect(rateBetween([reading(0, 100), reading(2000, 700)], 1, 'bytesIn')).toBe(300);
  });

  it('is unknown at first, while the broker is down and across a restart', () => {
    for (const readings of [[reading(0, 1)], [reading(0, 1), reading(1, null)], [reading(0, 9), reading(1, 2)]]) {
      expect(rateBetween(readings, 1, 'bytesIn')).toBeNull();
    }
  });
});

describe('the fault form', () => {
  const form = { ...INITIAL_FORM, topic: 'orders', partition: '0', group: 'billing', nodeId: '2' };

  it('leaves out the fields that are hidden', () => {
    expect(ruleOf({ ...form, effect: 'slow' }, ['topic'])).toEqual({ disk: 'slow', delayMs: 1000, nodeId: 2 });
    for (const effect of ['full', 'slow', 'error'] as const)
      expect(effectOf(ruleOf({ ...form, effect, atRestart: 'end' }, []))).toContain('until a restart');
    const rule = ruleOf({ ...form, effect: 'hold', times: '', when: 'after' }, ['topic', 'partition']);
    expect(rule).toEqual({
      api: 'Produce',
      topic: 'orders',
      partition: 0,
      nodeId: 2,
      hold: true,
      times: 'always',
      when: 'after',
    });
    expect(targetOf(rule)).toBe('Produce · topic orders · partition 0 · broker 2');
    expect(effectOf(rule)).toBe('hold · after the request is applied');
  });
});
