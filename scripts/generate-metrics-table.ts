/**
 * Generates docs/reference/metrics.md from `src/metrics/metric-table.ts`. Run `npm run docs` in the repository root. A test
 * checks that the page is up to date.
 */
import { writeFileSync } from 'node:fs';
import { type MetricRow, metricTable } from '../src/metrics/metric-table.ts';

const introduction = `# Metrics and health

Generated from \`src/metrics/metric-table.ts\` by \`scripts/generate-metrics-table.ts\`; a test checks that it is up to date.

The metrics port is off by default. Enable it in one of these ways:

| where | setting |
| --- | --- |
| command line | \`--metrics-port 9464\` |
| properties file | \`ottla.metrics.port=9464\` (Apache Kafka warns about the unknown setting and still starts) |
| environment | \`KAFKA_OTTLA_METRICS_PORT=9464\` |
| \`Broker.start()\` | \`metricsPort: 9464\` |

Port 0 selects a free port, which the startup log and \`broker.metricsPort\` report. The port has no authentication, so it is
bound to 127.0.0.1 unless \`ottla.metrics.host\` names another address. Each broker in a process has its own port and metrics,
but they all report the same \`process_…\` and \`nodejs_…\` values.

On loopback, the port refuses a foreign \`Host\` header with 403, so that a web page cannot read it through DNS rebinding. It accepts
\`localhost\`, IP addresses, \`host.docker.internal\`, \`host.containers.internal\`, the listeners' names, and the names in \`ottla.http.allowed.hosts\`.

| path | response |
| --- | --- |
| \`/metrics\` | the metrics in the Prometheus text format |
| \`/healthz\` | 200 while the process is alive and its event loop is responsive |
| \`/readyz\` | 200 while the broker's logs are open and it is not fenced; otherwise 503 with the reason |

The names are those that the JMX exporter usually gives Kafka's MBeans. Kafka's \`…PerSec\` metrics are counters here, so use
Prometheus's \`rate()\` on them. Times and sizes are histograms. Each \`BrokerTopicMetrics\` metric also has a series without a
topic label, which holds the total of all topics, including deleted ones. Exclude that series when you sum over topics.
[grafana/ottla.json](../grafana/ottla.json) is a Grafana dashboard.

A scrape shows at most 2,000 groups (\`ottla.metrics.max.groups\`) and 20,000 committed offsets (\`ottla.metrics.max.group.offsets\`).
\`ottla_metrics_omitted_groups\` is above 0 when either limit leaves something out. Topics and partitions have no limit.`;

const pushed = `## Client metrics

While the metrics port is enabled, clients can push their own metrics (KIP-714), and \`/metrics\` shows them. As with Apache
Kafka, create subscriptions with \`kafka-client-metrics\` or \`kafka-configs --entity-type client-metrics\`. A subscription has
metric name prefixes, a push interval and patterns that select clients. The Java clients push by default, and librdkafka 2.6 and
later pushes with \`enable.metrics.push\`.

The metric \`org.apache.kafka.producer.record.send.total\` is shown as \`org_apache_kafka_producer_record_send_total\`, with the
labels \`client_id\` and \`client_instance_id\` and the client's own attributes. A name that does not begin with
\`org.apache.kafka.\` gets the prefix \`client_\`. Gauges, sums and histograms are accepted, and deltas are accumulated. A series
expires when it has not been pushed for three push intervals or one minute, whichever is longer.

The broker keeps at most 1,000 clients, 1,000 series per client and 50,000 series in total. Names and labels are limited to
1 MiB per push and 32 MiB in total. A histogram's name and labels count once per bucket. Series beyond these limits are
dropped and counted in \`ottla_client_metrics_dropped_series_total\`.`;

export function renderMetrics(): string {
  const rows = Object.entries<MetricRow>(metricTable).map(([name, { kind, labels, help }]) =>
    row([`\`${name}\``, kind, labels.map((label) => `\`${label}\``).join(', '), help]),
  );
  return [
    introduction,
    pushed,
    '## The metrics',
    [row(['name', 'kind', 'labels', 'meaning']), row(['---', '---', '---', '---']), ...rows].join('\n'),
  ]
    .join('\n\n')
    .concat('\n');
}

function row(cells: readonly string[]): string {
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
}

if (import.meta.main) writeFileSync('docs/reference/metrics.md', renderMetrics());
