// Measures third-party clients with mostly default settings: kafkajs in this process, and confluent-kafka (librdkafka) in Python.
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import { repositoryPath, runOrThrow } from '../../test/support/processes.ts';
import { preparePython } from '../../test/support/toolchain.ts';
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { createTopic, waitForEnd } from '../harness/log-data.ts';
import { alternate, ROUNDS, rowOf, startServer } from '../harness/side-by-side.ts';
import { cpuSeconds } from '../harness/watch.ts';

const RECORD_BYTES = 1000;
const RECORDS_IN_SEND = 100;
/** confluent-kafka gets this many times as many records, because it is about that much faster. */
const CONFLUENT_TIMES = 5;
/** The number of concurrent `send` calls of kafkajs. */
const SENDS = 4;

interface Rates {
  readonly produce: number;
  readonly consume: number;
  /** The broker's CPU time for producing and consuming, in microseconds per record. */
  readonly cpu: number;
}

interface Client {
  readonly name: string;
  readonly records: number;
  readonly rates: (broker: RunningBroker) => Promise<{ produce: number; consume: number }>;
}

async function kafkajsRates(
  { bootstrap }: RunningBroker,
  records: number,
): Promise<{ produce: number; consume: number }> {
  const topic = 'kafkajs';
  const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  const messages = Array.from({ length: RECORDS_IN_SEND }, () => ({ value: Buffer.alloc(RECORD_BYTES, 'o') }));
  await producer.send({ topic, messages });
  const startMs = performance.now();
  let left = Math.ceil(records / RECORDS_IN_SEND);
  const sent = left * RECORDS_IN_SEND;
  await Promise.all(
    Array.from({ length: SENDS }, async () => {
      while (left-- > 0) await producer.send({ topic, messages });
    }),
  );
  const produce = (sent * 1000) / (performance.now() - startMs);
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: 'bench' });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  let seen = 0;
  // The clock starts after the join, because a broker's first group must wait for the offsets topic to be created.
  let joinedMs = 0;
  consumer.on(consumer.events.GROUP_JOIN, () => {
    joinedMs = performance.now();
  });
  const consume = await new Promise<number>((resolve, reject) => {
    const eachBatch = async ({ batch }: { batch: { messages: readonly unknown[] } }): Promise<void> => {
      seen += batch.messages.length;
      if (seen >= sent) resolve((seen * 1000) / (performance.now() - joinedMs));
    };
    consumer.run({ eachBatch }).catch(reject);
  });
  await consumer.disconnect();
  return { produce, consume };
}

async function confluentRates(
  python: string,
  { bootstrap }: RunningBroker,
  records: number,
): Promise<{ produce: number; consume: number }> {
  const script = join(repositoryPath, 'bench', 'cases', 'confluent.py');
  const args = [script, bootstrap, 'confluent', String(records), String(RECORD_BYTES)];
  const [produce, consume] = (await runOrThrow(python, args, { timeoutMs: 300_000 })).trim().split(' ').map(Number);
  return { produce: produce!, consume: consume! };
}

export async function benchClients({ size }: BenchOptions): Promise<BenchRow[]> {
  const python = await preparePython();
  const records = { smoke: 1000, quick: 100_000, full: 500_000 }[size];
  const clients: Client[] = [{ name: 'kafkajs', records, rates: (broker) => kafkajsRates(broker, records) }];
  if (python.kind === 'ready') {
    const more = records * CONFLUENT_TIMES;
    const rates = (broker: RunningBroker) => confluentRates(python.tools.python, broker, more);
    clients.push({ name: 'confluent', records: more, rates });
  } else console.log(`  Skipped confluent-kafka: ${python.what} missing`);
  const rows: BenchRow[] = [];
  for (const { name, records: count, rates } of clients) {
    const samples = await alternate(ROUNDS[size], async (kind): Promise<Rates & Record<string, number>> => {
      const broker = await startServer(kind);
      try {
        await createTopic(broker, name, {});
        await waitForEnd(broker, name);
        const before = cpuSeconds(broker.pid);
        const { produce, consume } = await rates(broker);
        return { produce, consume, cpu: ((cpuSeconds(broker.pid) - before) * 1e6) / count };
      } finally {
        await broker.remove();
      }
    });
    const client = name === 'kafkajs' ? 'kafkajs' : 'confluent-kafka';
    rows.push(
      rowOf(samples, 'produce', { name: `${client} produces ${RECORD_BYTES} B`, unit: 'records/s' }),
      rowOf(samples, 'consume', { name: `${client} consumes ${RECORD_BYTES} B`, unit: 'records/s' }),
      rowOf(samples, 'cpu', { name: `${client}: broker CPU per record produced and consumed`, unit: 'µs' }),
    );
  }
  return rows;
}
