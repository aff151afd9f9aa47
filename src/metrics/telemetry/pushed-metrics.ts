/**
 * Stores the metrics that clients push, for `/metrics`. Each series is labelled with the client id and instance id.
 *
 * Dots in names become underscores. Kafka's own metrics begin with `org_apache_kafka_`. Any other name gets the prefix
 * `client_`, so that a client cannot write into one of the broker's metric families. Deltas are accumulated, because
 * Prometheus expects cumulative values.
 *
 * Memory and work are bounded for any input. There are limits on the number of clients, the series per client, the
 * series in total, and the length of each string. The amount of text in a scrape is also limited, both per push and in
 * total. Series beyond a limit are dropped and counted. At the client limit, the least recently active client is
 * evicted. A series expires when its client stops pushing it, and a client expires when it stops pushing altogether.
 */
import type { Clock } from '../../base/clock.ts';
import type { Uuid } from '../../base/uuid.ts';
import { addHistogramSamples, type Labels, type MetricCollection, type MetricFamily } from '../metric-family.ts';
import type { MetricKind } from '../metric-table.ts';
import type { OtlpPoint, OtlpValue } from './otlp-decoder.ts';

const CLIENTS_MAX = 1000;
const SERIES_PER_CLIENT_MAX = 1000;
const SERIES_MAX = 50_000;
const TEXT_LENGTH_MAX = 256;
/**
 * The limit on the total length of the names and labels in one push. Each name or label is counted once for every time
 * that it appears in a scrape. For comparison, a thousand series from Kafka's own clients total 400,000 characters.
 */
const TEXT_PER_PUSH_MAX = 2 ** 20;
const TEXT_OF_ALL_MAX = 2 ** 25;
const OWN_NAMES = 'org_apache_kafka_';
const OTHER_NAMES = 'client_';

interface HistogramState {
  count: number;
  sum: number;
  readonly bounds: readonly number[];
  readonly bucketCounts: number[];
}

interface Series {
  readonly name: string;
  readonly kind: MetricKind;
  readonly help: string;
  readonly labels: Labels;
  value: number;
  histogram: HistogramState | null;
  expiresAtMs: number;
  readonly textLength: number;
}

interface Client {
  expiresAtMs: number;
  readonly series: Map<string, Series>;
}

export interface PushingClient {
  readonly clientInstanceId: Uuid;
  readonly clientId: string | null;
}

export class PushedMetrics {
  readonly #clock: Clock;
  /** Ordered by last push, least recent first. */
  readonly #clients = new Map<Uuid, Client>();
  #seriesCount = 0;
  #textLength = 0;
  #droppedSeries = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get clientCount(): number {
    return this.#clients.size;
  }

  get seriesCount(): number {
    return this.#seriesCount;
  }

  get droppedSeries(): number {
    return this.#droppedSeries;
  }

  push(pushing: PushingClient, points: readonly OtlpPoint[], keepMs: number): void {
    this.#expire();
    const { clientInstanceId } = pushing;
    const client: Client = this.#clients.get(clientInstanceId) ?? { expiresAtMs: 0, series: new Map() };
    const nowMs = this.#clock.monotonicMs();
    client.expiresAtMs = nowMs + keepMs;
    for (const [key, series] of client.series) {
      if (series.expiresAtMs > nowMs) continue;
      client.series.delete(key);
      this.#untrack(series);
    }
    this.#clients.delete(clientInstanceId);
    if (this.#clients.size >= CLIENTS_MAX) this.#removeOldest();
    this.#clients.set(clientInstanceId, client);
    let textBudget = TEXT_PER_PUSH_MAX;
    for (const [index, point] of points.entries()) {
      const textLength = textLengthOf(point);
      textBudget -= textLength;
      if (textBudget < 0) {
        this.#droppedSeries += points.length - index;
        return;
      }
      this.#ingest(client, pushing, point, textLength);
    }
  }

  readonly collect = (samples: MetricCollection): void => {
    this.#expire();
    const families = new Map<string, MetricFamily>();
    for (const { series } of this.#clients.values()) {
      for (const one of series.values()) {
        const family = families.getOrInsertComputed(one.name, () => ({
          name: one.name,
          kind: one.kind,
          help: one.help,
          samples: [],
        }));
        // Clients may push the same name with different metric types. The first type wins.
        if (family.kind === one.kind) addSamples(family, one);
        else this.#droppedSeries++;
      }
    }
    samples.add('ottla_client_metrics_dropped_series_total', this.#droppedSeries);
    for (const family of families.values()) samples.addFamily(family);
  };

  #ingest(client: Client, { clientInstanceId, clientId }: PushingClient, point: OtlpPoint, textLength: number): void {
    const name = familyName(point.name);
    const labels: Record<string, string> = {};
    for (const [label, value] of attributesOf(point)) labels[labelName(label)] = truncated(value);
    labels['client_id'] = truncated(clientId ?? '');
    labels['client_instance_id'] = clientInstanceId;
    const key = JSON.stringify([name, Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1))]);
    const kind = kindOf(point.value);
    let series = client.series.get(key);
    if (series === undefined) {
      const isFull = this.#seriesCount >= SERIES_MAX || this.#textLength + textLength > TEXT_OF_ALL_MAX;
      if (client.series.size >= SERIES_PER_CLIENT_MAX || isFull) {
        this.#droppedSeries++;
        return;
      }
      series = { name, kind, help: helpOf(point), labels, value: 0, histogram: null, expiresAtMs: 0, textLength };
      client.series.set(key, series);
      this.#seriesCount++;
      this.#textLength += textLength;
    }
    series.expiresAtMs = client.expiresAtMs;
    if (series.kind !== kind || !update(series, point.value)) this.#droppedSeries++;
  }

  #expire(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [clientInstanceId, client] of this.#clients) {
      if (client.expiresAtMs <= nowMs) this.#remove(clientInstanceId, client);
    }
  }

  #removeOldest(): void {
    for (const [clientInstanceId, client] of this.#clients) {
      this.#droppedSeries += client.series.size;
      this.#remove(clientInstanceId, client);
      return;
    }
  }

  #remove(clientInstanceId: Uuid, client: Client): void {
    this.#clients.delete(clientInstanceId);
    for (const series of client.series.values()) this.#untrack(series);
  }

  #untrack(series: Series): void {
    this.#seriesCount--;
    this.#textLength -= series.textLength;
  }
}

/** Yields the point's own attributes last, so that they override resource attributes of the same name. */
function* attributesOf({ resource, attributes }: OtlpPoint): Iterable<[string, string]> {
  yield* resource;
  yield* attributes;
}

/**
 * Returns the total length of the names and labels that the point adds to a scrape. They are repeated in every sample,
 * and a histogram has one sample per bucket, plus one each for its sum and its count.
 */
function textLengthOf(point: OtlpPoint): number {
  let length = Math.min(point.name.length, TEXT_LENGTH_MAX);
  for (const [label, value] of attributesOf(point)) {
    length += Math.min(label.length, TEXT_LENGTH_MAX) + Math.min(value.length, TEXT_LENGTH_MAX);
  }
  return point.value.kind === 'histogram' ? length * (point.value.bucketCounts.length + 2) : length;
}

/** Applies a pushed value. Returns false if a histogram delta has different bucket bounds than the series. */
function update(series: Series, value: OtlpValue): boolean {
  switch (value.kind) {
    case 'gauge':
      series.value = value.number;
      return true;
    case 'sum':
      series.value = value.delta ? series.value + value.number : value.number;
      return true;
    case 'histogram': {
      const { bounds, bucketCounts, count, sum, delta } = value;
      const known = series.histogram;
      if (!delta || known === null) {
        series.histogram = { count, sum, bounds, bucketCounts: [...bucketCounts] };
        return true;
      }
      if (known.bounds.length !== bounds.length || known.bounds.some((bound, index) => bound !== bounds[index]))
        return false;
      known.count += count;
      known.sum += sum;
      bucketCounts.forEach((added, index) => {
        known.bucketCounts[index]! += added;
      });
      return true;
    }
  }
}

function addSamples(family: MetricFamily, { labels, value, histogram }: Series): void {
  if (histogram === null) {
    family.samples.push({ labels, value });
    return;
  }
  let total = 0;
  addHistogramSamples(family, labels, {
    bounds: histogram.bounds,
    cumulativeCounts: histogram.bounds.map((_bound, index) => {
      total += histogram.bucketCounts[index] ?? 0;
      return total;
    }),
    count: histogram.count,
    sum: histogram.sum,
  });
}

function kindOf(value: OtlpValue): MetricKind {
  switch (value.kind) {
    case 'gauge':
      return 'gauge';
    case 'sum':
      return value.monotonic ? 'counter' : 'gauge';
    case 'histogram':
      return 'histogram';
  }
}

function familyName(name: string): string {
  const plain = truncated(name).replace(/[^a-zA-Z0-9_]/g, '_');
  return plain.startsWith(OWN_NAMES) ? plain : `${OTHER_NAMES}${plain}`;
}

function labelName(name: string): string {
  const plain = truncated(name).replace(/[^a-zA-Z0-9_]/g, '_');
  // Prometheus reserves `le` for histogram buckets, and names that start with two underscores for itself.
  return /^[a-zA-Z]/.test(plain) && plain !== 'le' ? plain : `attribute_${plain}`;
}

function helpOf({ name, description }: OtlpPoint): string {
  return description === '' ? `Pushed by clients as ${truncated(name)}.` : truncated(description);
}

/** Truncates a string. The result is copied, because a V8 substring keeps the whole original in memory. */
function truncated(text: string): string {
  return text.length <= TEXT_LENGTH_MAX ? text : Buffer.from(text.slice(0, TEXT_LENGTH_MAX)).toString();
}
