// Produces and consumes for half an hour while retention deletes segments, and checks that memory stays flat. SOAK_MINUTES and
// SOAK_RECORDS_PER_SECOND change the load.
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';
import { type BenchOptions, type BenchRow, median } from '../harness/bench.ts';
import { createTopic, waitForEnd } from '../harness/log-data.ts';
import { produceRecords } from '../harness/producer-tool.ts';
import { startServer } from '../harness/side-by-side.ts';
import { cpuSeconds, residentMegabytes } from '../harness/watch.ts';

const TOPIC = 'soaked';
const RECORDS_PER_SECOND = Number(process.env['SOAK_RECORDS_PER_SECOND'] ?? 20_000);
const SAMPLE_MS = 2000;
/** The allowed growth of memory. The margin covers the heap's variation between garbage collections. */
const FLAT = 1.1;
const workload = { recordBytes: 1000, acks: 'all', batchBytes: 16_384, compression: 'none' } as const;

export async function benchSoak({ size }: BenchOptions): Promise<BenchRow[]> {
  const minutes = size === 'smoke' ? 0.2 : Number(process.env['SOAK_MINUTES'] ?? 30);
  const broker = await startServer('ottla', { 'log.retention.check.interval.ms': '10000' });
  const consumer = new Kafka({ brokers: [broker.bootstrap], logLevel: logLevel.NOTHING }).consumer({ groupId: 'soak' });
  try {
    // Retention keeps only a few segments, so that files are constantly created and deleted.
    const configs = { 'retention.bytes': '268435456', 'segment.bytes': '67108864', 'file.delete.delay.ms': '1000' };
    await createTopic(broker, TOPIC, configs, 4);
    await waitForEnd(broker, TOPIC);
    await consumer.connect();
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    let consumed = 0;
    await consumer.run({
      eachBatch: async ({ batch }) => {
        consumed += batch.messages.length;
      },
    });
    const records = Math.round(minutes * 60 * RECORDS_PER_SECOND);
    const samples: number[] = [];
    let isProducing = true;
    const sampling = (async () => {
      while (isProducing) {
        samples.push(residentMegabytes(broker.pid));
        await sleep(SAMPLE_MS);
      }
    })();
    const before = cpuSeconds(broker.pid);
    const rate = await produceRecords(broker.bootstrap, TOPIC, workload, {
      records,
      recordsPerSecond: RECORDS_PER_SECOND,
    });
    const cpu = cpuSeconds(broker.pid) - before;
    isProducing = false;
    await sampling;
    const third = Math.floor(samples.length / 3);
    const [second, last] = [median(samples.slice(third, 2 * third)), median(samples.slice(2 * third))];
    const what = `resident memory over ${minutes} minutes`;
    return [
      { name: 'produced', value: rate, unit: 'records/s' },
      { name: 'share of the records consumed', value: (100 * consumed) / records, unit: '%' },
      { name: 'broker CPU', value: (cpu * 1000) / (minutes * 60), unit: 'ms/s' },
      { name: 'resident memory in the middle third, median', value: second, unit: 'MB' },
      { name: 'resident memory in the last third, median', value: last, unit: 'MB' },
      { name: `${what}: last third relative to the middle third`, value: last / second, unit: '×', target: FLAT },
    ];
  } finally {
    await consumer.disconnect();
    await broker.remove();
  }
}
