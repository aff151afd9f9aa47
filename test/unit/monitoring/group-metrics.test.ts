import { expect, test } from 'vitest';
import { MetricCollection } from '../../../src/metrics/metric-family.ts';
import { groupMetrics } from '../../../src/node/monitoring/group-metrics.ts';
import { OneStepTurns } from '../../support/budgets.ts';
import { ServiceFixture } from '../coordinator/group/service-fixture.ts';

test('a scrape of many groups yields to the event loop between them', async () => {
  const fixture = new ServiceFixture();
  await fixture.service.load(0, 1);
  for (const groupId of ['a', 'b', 'c']) await fixture.commit(5, { groupId });
  const timeBudget = new OneStepTurns();
  const samples = new MetricCollection();
  await groupMetrics(fixture.service, { find: () => 'UNKNOWN_TOPIC_OR_PARTITION' }, timeBudget, {
    groups: 3,
    offsets: 3,
  })(samples);
  expect(timeBudget.count).toBe(3);
  const offsets = samples.families().find(({ name }) => name === 'kafka_consumergroup_current_offset')!;
  expect(offsets.samples.map(({ labels, value }) => `${labels['consumergroup']} ${value}`)).toEqual([
    'a 5',
    'b 5',
    'c 5',
  ]);
});

test.each([
  { groups: 3, offsets: 3, shown: 3, omitted: { groups: 0, offsets: 0 } },
  { groups: 1, offsets: 3, shown: 1, omitted: { groups: 2, offsets: 0 } },
  { groups: 3, offsets: 1, shown: 1, omitted: { groups: 0, offsets: 2 } },
  { groups: 2, offsets: 0, shown: 0, omitted: { groups: 1, offsets: 2 } },
])('a scrape limited to $groups groups and $offsets offsets counts what it leaves out', async (limits) => {
  const fixture = new ServiceFixture();
  await fixture.service.load(0, 1);
  for (const groupId of ['a', 'b', 'c']) await fixture.commit(5, { groupId });
  const samples = new MetricCollection();
  await groupMetrics(
    fixture.service,
    { find: () => 'UNKNOWN_TOPIC_OR_PARTITION' },
    new OneStepTurns(),
    limits,
  )(samples);
  const samplesOf = (family: string) => samples.families().find(({ name }) => name === family)?.samples ?? [];
  expect(samplesOf('kafka_consumergroup_current_offset')).toHaveLength(limits.shown);
  const omitted = samplesOf('ottla_metrics_omitted_groups').map(({ labels, value }) => [labels['limit'], value]);
  expect(Object.fromEntries(omitted)).toEqual(limits.omitted);
});
