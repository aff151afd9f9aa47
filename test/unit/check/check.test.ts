import { describe, expect, test } from 'vitest';
import { resultText } from '../../../src/cli/check/result-text.ts';
import { REMEDIES } from '../../../src/toolkit/control-api/advice/remedies.ts';
import { check } from './model-check.ts';

const STORE = { hasDependency: true };
const CLEAN_PASS = { verdict: 'PASS', partial: false, warnings: [] };
const lineOf = (result, name) => result.experiments.find((each) => each.name === name).description;

describe('a loss', () => {
  test.for([
    ['commit-overtakes-output', { awaits: false }, {}],
    ['slow-writes', { commitsBatch: true, workMs: 10 }, { latencyMs: 8000 }],
    ['write-outage', { onError: 'skips', deliveryMs: 5000 }, {}],
    ['write-rejected', { onError: 'skips' }, {}],
    ['dependency-hold', { writes: ['row'], awaits: false }, STORE],
    ['dependency-reset', { writes: ['row'], onError: 'skips' }, STORE],
    ['response-overtakes-output', { endpoint: 'direct', awaits: false }, {}],
  ])('is found by %s', async ([cause, habits, options]) => {
    expect(await check(habits, options)).toMatchObject({ verdict: 'FAIL', cause });
  });

  test.for([
    [['row', 'topic'], { onError: 'skips' }, {}, 'It is in the rows of --ids-command, but it is missing from "paid".'],
    [
      ['topic', 'row'],
      { onError: 'skips' },
      STORE,
      'It is in "paid", but it is missing from the rows of --ids-command.',
    ],
  ])('names the output that lacks the record, for the writes %j', async ([writes, habits, options, line]) => {
    expect((await check({ writes, ...habits }, options)).timeline.at(-1)).toContain(line);
  });

  test.for([
    [{ endpoint: 'direct' }, /^Use an outbox/],
    [{ endpoint: 'outbox-marks-first', table: 'payments_and_outbox' }, /^The relay of an outbox(?!.*Use an outbox)/],
    [{ endpoint: 'outbox-marks-first' }, /If it has one already, its relay/],
    [{ endpoint: 'outbox', onError: 'skips' }, /^Respond only after the row's transaction has committed/],
  ])('of the endpoint %j has a remedy that fits', async ([habits, remedy]) => {
    expect((await check({ ...habits, writes: ['row'] }, STORE)).remedy).toMatch(remedy);
  });
});

describe('a whole outage', () => {
  test('fails a service that skips an order if a lookup without its ID fails', async () => {
    const result = await check({ writes: ['row'], onLookupError: 'skips' }, STORE);
    expect(result).toMatchObject({ verdict: 'FAIL', cause: 'dependency-reset' });
    expect(result.summary).toMatch(/^it skips records while STORE is down/);
  });

  test.for(['exits', 'retries', 'dead-letters'])('passes a service that %s', async (onLookupError) => {
    const result = await check({ writes: ['row'], onLookupError }, STORE);
    expect(result).toMatchObject(CLEAN_PASS);
    expect(lineOf(result, 'dependency-reset')).toContain('STORE was down');
  });

  test.for([{ startMs: 4000 }, { startMs: 20_000, workMs: 1000 }])('lasts across a restart, with %j', async (times) => {
    const options = { ...STORE, timeoutMs: 30_000, latencyMs: 1500 };
    const lossy = await check({ writes: ['row'], onStartError: 'runs-without', ...times }, options);
    expect(lossy.summary).toMatch(/^it skips records while STORE is down/);
    const safe = await check({ writes: ['row'], onStartError: 'exits', ...times }, options);
    expect(safe).toMatchObject(CLEAN_PASS);
    expect(lineOf(safe, 'dependency-reset')).toMatch(/STORE was down for [\d.]+ s\.$/);
  });

  test('waits for a parked record, and fails for its order only if that was asked for', async () => {
    const habits = { writes: ['row', 'topic'], onLookupError: 'parks', parkedMs: 70_000 };
    const options = { ...STORE, key: 'same', hidesRows: true, delivery: { id: { header: 'id' } } };
    const ordered = await check(habits, { ...options, delivery: { ...options.delivery, ordered: true } });
    expect(ordered).toMatchObject({ verdict: 'FAIL', summary: expect.stringContaining('reorders') });
    const result = await check(habits, options);
    expect(result).toMatchObject(CLEAN_PASS);
    expect(lineOf(result, 'dependency-reset')).toMatch(/It lost nothing, but reordered \d+ records\.$/);
  });
});

describe('the warning stalled', () => {
  test('stands directly under the PASS of a service that stops consuming but stays alive', async () => {
    const result = await check({ onError: 'stalls' });
    expect(result).toMatchObject({ verdict: 'PASS', partial: false, warnings: [{ cause: 'stalled' }] });
    const [, evidence, remedy] = resultText(result).split('\n');
    expect(evidence).toMatch(/^Warning \(stalled\): After the fault of write-rejected .* for 60 s/);
    expect(remedy).toContain(REMEDIES.stalled.kafkajs);
  });

  test.for([
    [{ lastingBackoffMs: 2000, batchAfterError: 3 }, 8000],
    [{ lastingBackoffMs: 12_000 }, 15_000],
  ])('does not accuse a service that a fault slows down to %j', async ([habits, timeoutMs]) => {
    const result = await check({ writes: ['row'], onError: 'retries', ...habits }, { ...STORE, timeoutMs });
    expect(result).toMatchObject(CLEAN_PASS);
    expect(result.durationMs).toBeLessThan(300_000 + 10 * timeoutMs);
  });

  test('is given once, and fails the check if warnings do', async () => {
    const result = await check({ writes: ['row'], onError: 'stalls' }, { ...STORE, failsOnWarning: true });
    expect(result).toMatchObject({ verdict: 'FAIL', cause: 'stalled', warnings: [{ cause: 'stalled' }] });
  });

  test.for([{ onError: 'exits' }, { onError: 'retries', backoffMs: 50_000 }, { onError: 'exits', startMs: 50_000 }])(
    'does not accuse %j',
    async (habits) => {
      expect(await check(habits, { failsOnWarning: true })).toMatchObject(CLEAN_PASS);
    },
  );
});

test.for([
  [{ onTerm: 'leaves' }, null],
  [{ onTerm: 'exits', isStatic: true }, null],
  [{ onTerm: 'exits' }, /^An instance exited after SIGTERM. It did not leave group "billing"/],
  [{ onTerm: 'ignores' }, /^An instance was still running 10 s after SIGTERM.* It did not leave/],
  [{ onTerm: 'leaves-and-stays' }, /^An instance was still running 10 s after SIGTERM, and was killed\.$/],
])('the warning unclean-stop for %j is %s', async ([habits, evidence]) => {
  const warnings = evidence ? [{ cause: 'unclean-stop', evidence: expect.stringMatching(evidence) }] : [];
  expect(await check(habits, { instances: 2 })).toMatchObject({ verdict: 'PASS', warnings });
});

test.for([
  ['skips', { verdict: 'PASS' }],
  ['exits', { verdict: 'FAIL', cause: 'tombstone', remedy: REMEDIES.tombstone.principle }],
  ['stalls', { verdict: 'FAIL', summary: 'it never gets past a tombstone: it made no progress within --timeout.' }],
])('a service that %s at a tombstone gets %j', async ([onNull, expected]) => {
  expect(await check({ onNull }, { hasTombstone: true })).toMatchObject(expected);
});

describe('a result claims only what was compared:', () => {
  const SAME_KEY = { key: 'same', delivery: { id: { header: 'id' } } };

  test('order, only if two inputs have the same key', async () => {
    const result = await check({ reverses: true });
    expect(result).toMatchObject(CLEAN_PASS);
    expect(result.notes).toContainEqual(expect.stringMatching(/^Order was not tested.*--id value.id --key same/));
    expect((await check({ reverses: true }, SAME_KEY)).summary).toMatch(/^it reorders records/);
    expect((await check({}, SAME_KEY)).notes.join()).not.toContain('Order');
  });

  test('no repeated effect, if the rows cannot show one', async () => {
    const result = await check({ writes: ['row'] }, { ...STORE, delivery: { guarantee: 'exactly-once' } });
    expect(result).toMatchObject(CLEAN_PASS);
    expect(result.summary).not.toContain('repeated');
    expect(result.notes.join()).toMatch(/wrote \d+ inputs? to STORE again.*once for each time that it was applied/);
  });

  test('a repeated effect, if the rows show it', async () => {
    const result = await check(
      { writes: ['row'], deduplicates: false },
      { ...STORE, delivery: { guarantee: 'exactly-once' } },
    );
    expect(result).toMatchObject({ verdict: 'FAIL', remedy: REMEDIES['repeated-row'].principle });
    expect(result.timeline.at(-1)).toMatch(/The service was killed\.$/);
  });

  test('no safety from a kill that came too late', async () => {
    const queues = { writes: ['row'], awaits: false, workMs: 20 };
    expect(await check(queues, { latencyMs: 100 })).toMatchObject({ verdict: 'FAIL', cause: 'crash-after-commit' });
    const starved = await check({ ...queues, workMs: 10, roundTripMs: 2200 }, { latencyMs: 300 });
    expect(starved).toMatchObject({ verdict: 'FAIL', cause: 'crash-after-commit' });
    const late = await check(queues, { latencyMs: 4000, acceptsGaps: true });
    expect(late).toMatchObject({ verdict: 'PASS', partial: true });
    expect(lineOf(late, 'crash-after-commit')).toContain('could not have shown');
    const inTime = await check({ writes: ['row'] }, { latencyMs: 100 });
    expect(lineOf(inTime, 'crash-after-commit')).not.toContain('could not have shown');
  });
});

describe('an inconclusive check ends early, with its cause:', () => {
  test('a handler that is evicted again and again', async () => {
    const result = await check({ workMs: 500, pollIntervalMs: 6000 });
    expect(result).toMatchObject({ cause: 'slow-handler', summary: expect.stringContaining('Raise the limit.') });
    expect(result.durationMs).toBeLessThan(120_000);
  });

  test.for([
    ['no-output', { rekeys: true }, {}, '--id or --output-id'],
    ['ids-command', { writes: ['row'] }, { printed: (ids) => JSON.stringify(ids, null, 2).split('\n') }, 'prints JSON'],
    [
      'ids-command',
      { writes: ['row'] },
      { printed: (ids) => ['[', ids.join(',\n'), ']'].join('\n').split('\n') },
      'JSON',
    ],
  ])('%s', async ([cause, habits, options, text]) => {
    const result = await check(habits, options);
    expect(result).toMatchObject({ verdict: 'INCONCLUSIVE', cause, summary: expect.stringContaining(text) });
    expect(result.durationMs).toBeLessThan(10_000);
  });
});

test('a service that never reaches a proxy gets the likely reason', async () => {
  const { summary } = await check({ startMs: 1e9 }, { ...STORE, misdirection: 'DB_HOST names another machine.' });
  expect(summary).toMatch(/^it did not reach the proxy in STORE\. DB_HOST names another machine\./);
});

test('a handler that only a fault makes overrun passes', async () => {
  expect(await check({ workMs: 20, pollIntervalMs: 10_000 })).toMatchObject(CLEAN_PASS);
});
