import { expect, test } from 'vitest';
import { systemClock } from '../../../src/base/system.ts';
import type { Uuid } from '../../../src/base/uuid.ts';
import { MetricCollection } from '../../../src/metrics/metric-family.ts';
import type { OtlpValue } from '../../../src/metrics/telemetry/otlp-decoder.ts';
import { PushedMetrics } from '../../../src/metrics/telemetry/pushed-metrics.ts';

function push(metrics: PushedMetrics, client: number, value: OtlpValue): void {
  const point = { name: 'lag', description: '', resource: new Map(), attributes: new Map(), value };
  metrics.push({ clientInstanceId: `client-${client}` as Uuid, clientId: null }, [point], 3_600_000);
}

function scrapeDroppedSeries(metrics: PushedMetrics): number | undefined {
  const samples = new MetricCollection();
  metrics.collect(samples);
  return samples.families().find(({ name }) => name === 'ottla_client_metrics_dropped_series_total')?.samples[0]?.value;
}

test('the series of a client that is evicted for a newer one are counted as dropped', () => {
  const metrics = new PushedMetrics(systemClock);
  for (let client = 0; client < 1003; client++) push(metrics, client, { kind: 'gauge', number: 1 });
  expect(scrapeDroppedSeries(metrics)).toBe(3);
});

test('a series that a scrape leaves out because another client uses its name for another kind is counted', () => {
  const metrics = new PushedMetrics(systemClock);
  push(metrics, 0, { kind: 'gauge', number: 1 });
  push(metrics, 1, { kind: 'sum', number: 1, monotonic: true, delta: false });
  expect(scrapeDroppedSeries(metrics)).toBe(1);
});
