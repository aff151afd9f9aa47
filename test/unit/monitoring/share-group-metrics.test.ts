import { expect, test } from 'vitest';
import { MetricCollection } from '../../../src/metrics/metric-family.ts';
import { groupMetrics } from '../../../src/node/monitoring/group-metrics.ts';
import { OneStepTurns } from '../../support/budgets.ts';
import { ShareFixture, settle } from '../coordinator/group/share-group-fixture.ts';

async function groupWithOffsets(): Promise<ShareFixture> {
  const f = await ShareFixture.start();
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, startOffset: 3 }));
  await f.service.offsets.alter('g', [{ topicName: 't', partitions }]);
  return f;
}

async function scrape(f: ShareFixture, offsets: number) {
  const samples = new MetricCollection();
  const partitions = { find: () => 'UNKNOWN_TOPIC_OR_PARTITION' as const };
  const share = { shareGroups: f.service, timer: f.base.time };
  await groupMetrics(f.base.service, partitions, new OneStepTurns(), { groups: 1, offsets }, share)(samples);
  const valuesOf = (family: string) =>
    (samples.families().find(({ name }) => name === family)?.samples ?? []).map(({ value }) => value);
  return { lags: valuesOf('kafka_sharegroup_lag'), omitted: valuesOf('ottla_metrics_omitted_groups')[1] };
}

test('the partitions of a share group count towards the limit on offsets', async () => {
  const f = await groupWithOffsets();
  expect(await scrape(f, 2)).toEqual({ lags: [6], omitted: 0 });
  expect(await scrape(f, 1)).toEqual({ lags: [], omitted: 1 });
});

test('a scrape waits at most a second for a share coordinator', async () => {
  const f = await groupWithOffsets();
  f.store.readSummary = () => new Promise(() => undefined);
  const scraping = scrape(f, 2);
  for (let i = 0; i < 5; i++) await settle();
  await f.advance(1000);
  expect(await scraping).toEqual({ lags: [], omitted: 1 });
});
