import { describe, expect, test } from 'vitest';
import { conclude } from '../../../src/toolkit/check/verdict.ts';
import { check } from './model-check.ts';

const STORE = { hasDependency: true };
const CLEAN_PASS = { verdict: 'PASS', partial: false };
const to = (...topics: string[]) => ({ delivery: { to: topics } });

describe('a gap makes the check inconclusive, unless gaps are accepted:', () => {
  test.for([
    ['rows without a proxy', { writes: ['row'], onError: 'skips' }, {}, /--dependency/],
    ['saved rows without a proxy', { writes: ['row'], endpoint: 'outbox', onError: 'skips' }, {}, /--dependency/],
    ['a misspelt output', {}, to('paid', 'audti'), /No input reached "audti"/],
    ['an order that was asked for', { reverses: true }, { delivery: { ordered: true } }, /Order was not tested/],
    [
      'a service that a rejected write breaks',
      { onError: 'breaks' },
      {},
      /write-rejected decided nothing.*keeps crashing/,
    ],
    [
      'a service that the last outage breaks',
      { writes: ['row'], onLookupError: 'breaks' },
      STORE,
      /dependency-reset decided nothing.*keeps crashing/,
    ],
    [
      'an output whose loss another hides',
      { topicsOf: (id) => (id % 3 ? ['audit'] : ['paid', 'audit']), bug: ['ignored', 'paid'] },
      to('paid', 'audit'),
      /Only some inputs reach "paid"/,
    ],
    [
      'a retry topic as an output',
      { onError: 'retries-later', retryTopic: 'orders.retry' },
      to('paid', 'orders.retry'),
      /reads "orders.retry" itself/,
    ],
  ])('%s', async ([, habits, options, gap]) => {
    const summary = expect.stringMatching(gap);
    const strict = await check(habits, options);
    expect(strict).toMatchObject({ verdict: 'INCONCLUSIVE', cause: 'partial', summary });
    expect(strict.summary).toContain('--no-strict');
    const accepted = await check(habits, { ...options, acceptsGaps: true });
    expect(accepted).toMatchObject({ verdict: 'PASS', partial: true, summary });
  });

  test('an experiment that met no work', () => {
    const results = [{ name: 'write-outage', state: 'missed', description: 'The service wrote nothing.' }] as const;
    const decide = (acceptsGaps) => conclude(results, { claim: 'it lost none', gaps: [], remarks: [], acceptsGaps });
    expect(() => decide(false)).toThrow(/write-outage decided nothing/);
    expect(decide(true)).toMatchObject({ verdict: 'PASS', partial: true });
  });
});

test('accepting gaps does not excuse a record that a rejected write has reordered', async () => {
  const options = { key: 'same', delivery: { id: { header: 'id' } }, acceptsGaps: true };
  const result = await check({ onError: 'parks', parkedMs: 25_000 }, options);
  expect(result).toMatchObject({
    verdict: 'FAIL',
    cause: 'write-rejected',
    summary: expect.stringMatching(/reorders/),
  });
});

describe('dead letters', () => {
  test.for([
    [{}, {}],
    [{ writes: ['row'] }, STORE],
  ])('in a topic that was not named are a remark, for %j', async ([habits, options]) => {
    const result = await check({ ...habits, onError: 'dead-letters' }, options);
    expect(result).toMatchObject({
      ...CLEAN_PASS,
      summary: expect.stringContaining('"orders.dlq", which was not named'),
    });
  });

  test.for([
    [{ onError: 'dead-letters' }, {}],
    [{ writes: ['row'], onLookupError: 'dead-letters' }, STORE],
  ])('need a topic whose name says so, for %j', async ([habits, options]) => {
    const result = await check({ ...habits, deadLetterTopic: 'other' }, { ...options, acceptsGaps: true });
    expect(result).toMatchObject({ verdict: 'INCONCLUSIVE', cause: 'unnamed-topic' });
  });

  test.for([
    ['write-rejected', {}, to('paid', 'orders.dlq')],
    ['write-rejected', {}, {}],
    ['dependency-reset', { writes: ['row'] }, STORE],
  ])('that may fail unnoticed are found by %s, for %j and %j', async ([cause, habits, options]) => {
    const result = await check({ ...habits, onError: 'dead-letters', bug: ['ignored', 'orders.dlq'] }, options);
    expect(result).toMatchObject({ verdict: 'FAIL', cause, summary: expect.stringContaining('dead letter') });
  });
});

describe('a service with several outputs', () => {
  const BOTH = { topicsOf: () => ['paid', 'audit'] };
  const ROUTES = { topicsOf: (id: number) => [id % 3 ? 'paid' : 'audit'] };
  const OUTPUTS = to('paid', 'audit');

  test.for([
    ['write-rejected', { ...BOTH, bug: ['ignored', 'audit'] }],
    ['write-rejected', { ...BOTH, bug: ['ignored', 'paid'] }],
    ['write-rejected', { ...ROUTES, bug: ['ignored', 'audit'] }],
    ['write-outage', { ...BOTH, bug: ['ignored', 'audit'], deliveryMs: 5000 }],
    ['commit-overtakes-output', { ...BOTH, bug: ['unawaited', 'audit'] }],
    ['commit-overtakes-output', { ...BOTH, bug: ['unawaited', 'audit'], unawaitedMs: 8000 }],
    ['response-overtakes-output', { ...BOTH, bug: ['unawaited', 'audit'], endpoint: 'direct' }],
  ])('fails %s with %j', async ([cause, habits]) => {
    expect(await check(habits, OUTPUTS)).toMatchObject({ verdict: 'FAIL', cause });
  });

  test('is told which one lacks the record', async () => {
    const { timeline } = await check({ ...BOTH, bug: ['ignored', 'audit'] }, OUTPUTS);
    expect(timeline.at(-1)).toContain('It is in "paid", but it is missing from "audit".');
  });

  test('fails if it loses a routed record that another output has', async () => {
    const habits = { topicsOf: (id) => ['audit', id % 3 ? 'eu' : 'us'], bug: ['ignored', 'us'] };
    expect(await check(habits, to('eu', 'us', 'audit'))).toMatchObject({ verdict: 'FAIL' });
  });

  test('fails if the output that it neglects has the name of a dead-letter topic', async () => {
    const habits = { topicsOf: () => ['errors', 'paid'], bug: ['ignored', 'paid'] };
    expect(await check(habits, to('paid', 'errors'))).toMatchObject({ verdict: 'FAIL' });
  });

  test.for([
    ['writes both', BOTH],
    ['routes', ROUTES],
    ['retries', { ...BOTH, onError: 'retries' }],
    ['writes dead letters', { ...BOTH, onError: 'dead-letters' }],
    ['is an endpoint', { ...BOTH, endpoint: 'direct' }],
  ])('passes if it %s', async ([, habits]) => {
    expect(await check(habits, OUTPUTS)).toMatchObject(CLEAN_PASS);
  });

  test('has the time for eight of them', async () => {
    const topics = Array.from({ length: 8 }, (_, index) => `paid-${index}`);
    const result = await check({ topicsOf: () => topics, startMs: 8000 }, { ...to(...topics), latencyMs: 3000 });
    expect(result).toMatchObject(CLEAN_PASS);
  });

  test('does not repeat a record by writing it to each', async () => {
    const { experiments } = await check(BOTH, { delivery: { ...OUTPUTS.delivery, guarantee: 'exactly-once' } });
    expect(experiments[0]).toMatchObject({ name: 'no-faults', state: 'met' });
  });
});
