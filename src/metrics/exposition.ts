/**
 * Renders the Prometheus text format with the official client, which is loaded only if the metrics port is enabled.
 *
 * Each scrape builds its own registry from the sources. The client's global registry is not used, so several brokers
 * can share a process, and the series of a deleted topic disappear with the next scrape.
 */

import type { Gauge as PromGauge } from '@prometheus-io/client';
import type { Timer } from '../base/clock.ts';
import { loadPackage } from '../base/packages.ts';
import { requireFrom } from '../base/require.ts';
import { sleep } from '../base/sleep.ts';
import { MetricCollection, type MetricFamily, type MetricSource } from './metric-family.ts';

type PromFamily = Awaited<ReturnType<PromGauge<string>['get']>>;

export interface Exposition {
  readonly contentType: string;
  /** Rejects if a source throws. */
  render(): Promise<string>;
}

/** Rendering a family with this many samples blocks the event loop for about a millisecond. */
const SAMPLES_PER_SLICE = 500;

export function loadExposition(sources: readonly MetricSource[], timer: Timer): Exposition {
  const { Gauge, Registry } = loadPackage(
    { name: '@prometheus-io/client', consequence: 'the metrics port cannot be served' },
    () => requireFrom(import.meta.url)('@prometheus-io/client') as typeof import('@prometheus-io/client'),
  );

  /** Passes a family's collected values to the client unchanged, whichever labels each value has. */
  class CollectedFamily extends Gauge<string> {
    readonly #family: MetricFamily;

    constructor(family: MetricFamily, registry: InstanceType<typeof Registry>) {
      super({ name: family.name, help: family.help, registers: [registry] });
      this.#family = family;
    }

    override async get(): Promise<PromFamily> {
      const { name, help, kind, samples } = this.#family;
      return {
        name,
        help,
        // The client's types declare a numeric enum that does not exist at run time. It prints this string as it is.
        type: kind as unknown as PromFamily['type'],
        aggregator: 'sum',
        collect: () => {},
        values: samples.map((sample) => ({
          labels: sample.labels,
          value: sample.value,
          ...(sample.name === undefined ? {} : { metricName: sample.name }),
        })),
      };
    }
  }

  return {
    contentType: Registry.PROMETHEUS_CONTENT_TYPE,
    async render() {
      const collection = new MetricCollection();
      for (const source of sources) await source(collection);
      const registry = new Registry();
      const texts: string[] = [];
      for (const family of collection.families()) {
        new CollectedFamily(family, registry);
        texts.push(await registry.getSingleMetricAsString(family.name));
        // A family with ten thousand partitions is slow to render, so yield to the event loop to let requests run.
        if (family.samples.length >= SAMPLES_PER_SLICE) {
          await sleep(timer, 0);
        }
      }
      return texts.join('\n\n').concat('\n');
    },
  };
}
