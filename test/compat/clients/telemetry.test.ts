// Unmodified librdkafka pushes its metrics (KIP-714), and they appear at /metrics.

import { expect, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { RawConnection } from '../../support/clients/raw-client.ts';
import { startProcess } from '../../support/processes.ts';
import { preparePython, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { parseExposition } from '../../unit/http/exposition-parser.ts';

const toolchain = await preparePython();

/** Produces until its standard input ends. Closing the producer triggers a final push. */
const program = `
import sys, threading
from confluent_kafka import Producer
producer = Producer({'bootstrap.servers': sys.argv[1], 'client.id': 'rd-1'})
reading = threading.Thread(target=sys.stdin.read, daemon=True)
reading.start()
while reading.is_alive():
    producer.produce('telemetry', b'x')
    producer.poll(0.05)
producer.flush()
`;

test.skipIf(toolchain.kind === 'missing')(
  suiteTitle("a librdkafka producer's metrics appear at /metrics", toolchain),
  async () => {
    const { python } = toolsOf(toolchain);
    await using broker = await Broker.start({
      port: 0,
      ephemeral: true,
      metricsPort: 0,
      topics: [{ name: 'telemetry' }],
    });
    const [host, port] = broker.bootstrapServers.split(':');
    const connection = await RawConnection.open({ host: host!, port: Number(port) });
    const configs = { metrics: 'org.apache.kafka.producer.', 'interval.ms': '100', match: 'client_id=rd-.*' };
    await connection.send({
      api: 'IncrementalAlterConfigs',
      version: 1,
      body: {
        resources: [
          {
            resourceType: 16,
            resourceName: 'rd',
            configs: Object.entries(configs).map(([name, value]) => ({ name, configOperation: 0, value })),
          },
        ],
      },
    });
    connection.close();
    const scraped = async () => {
      const answer = await fetch(`http://127.0.0.1:${broker.metricsPort}/metrics`);
      return parseExposition(await answer.text());
    };
    const exports = async () => (await scraped()).value('kafka_server_client_metrics_plugin_export_count', {});
    const producer = startProcess(python, ['-c', program, broker.bootstrapServers], { stdin: true });
    await expect.poll(exports, { timeout: 120_000 }).toBeGreaterThan(1);
    producer.child.stdin!.end();
    expect(await producer.exited, producer.output()).toBe(0);
    const scrape = await scraped();
    const pushed = scrape.families.filter(({ name }) => name.startsWith('org_apache_kafka_producer_'));
    expect(pushed.map(({ name }) => name)).toEqual(
      expect.arrayContaining([
        'org_apache_kafka_producer_connection_creation_total',
        'org_apache_kafka_producer_request_latency_max',
      ]),
    );
    for (const { labels } of pushed.flatMap(({ samples }) => samples)) {
      expect(labels).toMatchObject({ client_id: 'rd-1', client_instance_id: expect.stringMatching(/^[\w-]{22}$/) });
    }
    expect(scrape.value('kafka_server_client_metrics_plugin_error_count', {})).toBe(0);
  },
);
