// Each topic in which an input turns up has a role, and each write gets its own faults.
import { describe, expect, test } from 'vitest';
import { check } from './model-check.ts';

const CLEAN_PASS = { verdict: 'PASS', partial: false };
const RETRY = { retryTopic: 'orders.retry', takesRetry: (id) => id % 4 < 2 };
const TWICE = { topicsOf: () => ['paid', 'paid'] };
const AUDITED = { topicsOf: () => ['paid', 'audit'] };
const fast = (habits, options = {}) => check(habits, { latencyMs: 1500, ...options });
const gap = (pattern) => ({ verdict: 'INCONCLUSIVE', summary: expect.stringMatching(pattern) });

describe('a retry topic that was not named', () => {
  test.for([
    [{ ...RETRY, bug: ['unawaited', 'orders.retry'] }],
    [{ ...RETRY, bug: ['ignored', 'paid'], deliveryMs: 8000 }],
    [{ ...RETRY, bug: ['committed', 'retried paid'] }],
    [{ ...RETRY, ...TWICE, bug: ['unawaited', 'retried paid#2'] }],
    [{ onError: 'retries-later', retryTopic: 'orders.retry', bug: ['ignored', 'orders.retry'] }],
    [{ ...RETRY, onRetryError: 'dead-letters', retryMs: 5000, bug: ['unawaited', 'orders.dlq'] }],
  ])('hides no loss of %j', async ([habits]) => {
    expect(await fast(habits)).toMatchObject({ verdict: 'FAIL' });
  });

  test('is a gap if only early inputs take it, unless a failure leads there too', async () => {
    const rare = () => {
      let count = 0;
      return { retryTopic: 'orders.retry', takesRetry: () => ++count === 5 };
    };
    const result = await fast(rare());
    expect(result).toMatchObject(gap(/^no loss.*gaps\. Only 1 input reached "orders.retry"/));
    expect(result.durationMs).toBeLessThan(300_000);
    expect(await fast(rare(), { excludedTopics: ['orders.retry'] })).toMatchObject(CLEAN_PASS);
    expect(await fast({ ...rare(), onError: 'retries-later' })).toMatchObject(CLEAN_PASS);
  });

  test('does not cut an outage short', async () => {
    const { experiments, ...result } = await fast(RETRY);
    expect(result).toMatchObject({ ...CLEAN_PASS, summary: expect.stringContaining('reads "orders.retry" back') });
    const { description } = experiments.find(({ name }) => name === 'write-outage');
    expect(description.match(/[\d.]+(?= s)/g).map((seconds) => seconds >= 20)).toEqual([true, true, true]);
  });
});

describe('a topic with inputs that was not named', () => {
  test('is a gap until it is named or excluded', async () => {
    const habits = { ...AUDITED, bug: ['unawaited', 'audit'] };
    expect(await fast(habits)).toMatchObject(gap(/"audit", which was not named.*--exclude-topic audit/));
    expect(await fast(habits, { delivery: { to: ['paid', 'audit'] } })).toMatchObject({ verdict: 'FAIL' });
    const excluded = await fast(habits, { excludedTopics: ['audit'] });
    expect(excluded).toMatchObject({ ...CLEAN_PASS, summary: expect.stringContaining('"audit" were not compared') });
  });

  test('excuses no loss if it is a copy', async () => {
    expect(await fast({ ...AUDITED, bug: ['ignored', 'paid'] })).toMatchObject({ verdict: 'FAIL' });
  });

  test.for([
    ['billing-totals-changelog', 'PASS'],
    ['other-totals-changelog', 'INCONCLUSIVE'],
  ])('is excluded only if it belongs to the service in Kafka Streams, as %s', async ([topic, verdict]) => {
    expect(await fast({ topicsOf: () => ['paid', topic] })).toMatchObject({ verdict });
  });
});

describe('a log of errors', () => {
  const LOGS = { onError: 'dead-letters', deadLetterTopic: 'app-errors' };

  test('excuses no loss once it is excluded', async () => {
    expect(await fast(LOGS, { excludedTopics: ['app-errors'] })).toMatchObject({ verdict: 'FAIL' });
  });

  test('repeats no input', async () => {
    const onCluster = (cluster) =>
      cluster.session.timer.schedule(40_000, () => cluster.append('app-errors', 0, cluster.log('orders', 0)[5]));
    const result = await fast({ isTransactional: true }, { onCluster, delivery: { guarantee: 'exactly-once' } });
    expect(result).toMatchObject({ verdict: expect.not.stringMatching('FAIL') });
  });
});

test('a dead letter that is replayed after a crash is not out of order', async () => {
  const habits = { ...AUDITED, onError: 'dead-letters', commitMs: 30_000, deliveryMs: 8000, workMs: 800 };
  const delivery = { to: ['paid', 'audit'], id: { header: 'id' }, ordered: true };
  expect(await fast(habits, { key: 'same', delivery, latencyMs: 600 })).toMatchObject(CLEAN_PASS);
});

test('a topic that the service reads back is a gap if inputs arrive without it', async () => {
  const habits = { topicsOf: () => ['paid', 'emails'], readsDeadLetters: true, deadLetterTopic: 'emails' };
  expect(await fast({ ...habits, bug: ['unawaited', 'emails'] })).toMatchObject(gap(/Every input reached "emails"/));
  expect(await fast(habits)).toMatchObject(CLEAN_PASS);
});

test('a topic without IDs gets a remark', async () => {
  const record = { key: null, value: Buffer.from('alive'), rawHeaders: [] };
  const onCluster = (cluster) => cluster.session.timer.schedule(30_000, () => cluster.append('pulse', 0, record));
  const result = await fast({}, { onCluster });
  expect(result).toMatchObject({ ...CLEAN_PASS, summary: expect.stringContaining('"pulse", but with no input') });
});

test('an output that gets records without faults gets its own faults, whatever it is called', async () => {
  const habits = { topicsOf: (id) => [id % 3 ? 'paid' : 'payment-failed'], bug: ['ignored', 'payment-failed'] };
  for (const seed of [1, 2, 3, 4, 5]) {
    const result = await fast(habits, { seed, delivery: { to: ['paid', 'payment-failed'] } });
    expect(result).toMatchObject({ verdict: 'FAIL' });
  }
});

describe('several records for one input', () => {
  test.for(['unawaited', 'ignored', 'committed'])('are all required, if the second is %s', async (kind) => {
    expect(await fast({ ...TWICE, bug: [kind, 'paid#2'] })).toMatchObject({ verdict: 'FAIL' });
  });

  test('are required if the second has a key of its own', async () => {
    const habits = { ...TWICE, secondKey: 'shipment' };
    expect(await fast({ ...habits, bug: ['unawaited', 'paid#2'] })).toMatchObject({ verdict: 'FAIL' });
    expect(await fast(habits)).toMatchObject(CLEAN_PASS);
  });

  test('are a gap if the second comes after the run without faults', async () => {
    const result = await fast({ ...TWICE, bug: ['unawaited', 'paid#2'], unawaitedMs: 25_000 });
    expect(result).toMatchObject(gap(/got a further record after the service had promised them/));
  });

  test('are no repetition', async () => {
    const result = await fast({ ...TWICE, isTransactional: true }, { delivery: { guarantee: 'exactly-once' } });
    expect(result).toMatchObject({ ...CLEAN_PASS, summary: expect.stringContaining('lost or repeated none') });
  });

  test('are a gap if their number varies', async () => {
    const result = await fast({ topicsOf: (id) => (id % 3 ? ['paid'] : ['paid', 'paid']) });
    expect(result).toMatchObject(gap(/from 1 to 2 records in "paid"/));
  });
});

test('a failed request that is never sent again is a gap, which the rows close', async () => {
  const habits = { writes: ['row', 'topic'], bug: ['ignored', 'row'] };
  const hidden = await fast(habits, { hasDependency: true, hidesRows: true });
  expect(hidden).toMatchObject(gap(/request to STORE had failed.*add --ids-command/));
  expect(await fast(habits, { hasDependency: true })).toMatchObject({ verdict: 'FAIL' });
  expect(await fast({ ...habits, bug: null }, { hasDependency: true, hidesRows: true })).toMatchObject(CLEAN_PASS);
});

test('a skipped request is noticed although its commit comes late', async () => {
  const habits = { writes: ['row', 'topic'], bug: ['ignored', 'row'], onError: 'stalls', commitMs: 30_000 };
  const result = await fast({ ...habits, deliveryMs: 8000 }, { hasDependency: true, hidesRows: true });
  expect(result).toMatchObject(gap(/request to STORE had failed/));
});

test.for([
  [3, 'paid', 'gap'],
  [3, 'metrics', 'note'],
  [1, 'paid', 'note'],
])('with %i brokers, acks=1 for %s is a %s', async ([brokerCount, topic, kind]) => {
  const advice = { kind: 'acks-below-all', topic, evidence: 'It has acks=1.', risk: '', remedy: '' };
  const onCluster = (cluster) => Object.assign(cluster, { brokerCount }).advice.push(advice);
  const { summary, notes } = await fast({}, { onCluster, acceptsGaps: true });
  const texts = Object.entries({ gap: summary, note: notes.join() });
  expect(texts.flatMap(([name, text]) => (text.includes('acks=1') ? name : []))).toEqual([kind]);
});

test('a service that stops for good in an outage passes, with a warning', async () => {
  const result = await fast({ onError: 'stalls', deliveryMs: 5000 });
  expect(result).toMatchObject({ ...CLEAN_PASS, warnings: [{ cause: 'stalled' }] });
});
