// Shows that the delivery check takes linear time. bench/README.md describes the method.
import { Broker } from '../../src/index.ts';
import { type BenchOptions, type BenchRow, median } from '../harness/bench.ts';

const LOADS = {
  smoke: { counts: [1000, 2000], rounds: 1 },
  quick: { counts: [20_000, 200_000], rounds: 3 },
  full: { counts: [100_000, 300_000, 1_000_000], rounds: 3 },
} as const;
const RECORDS_PER_WRITE = 1000;
const GROWTH_TARGET = 1.5;
const IDENTITIES = { 'by key': {}, 'by value.id': { id: { expression: 'value.id' } } };

export async function benchDelivery({ size }: BenchOptions): Promise<BenchRow[]> {
  const { counts, rounds } = LOADS[size];
  const topics = ['orders', 'paid'].map((name) => ({ name, partitions: 10 }));
  const kafka = await Broker.start({ port: 0, ephemeral: true, topics });
  const series = Object.entries(IDENTITIES).map(([name, identity]) => ({ name, identity, times: [] as number[] }));
  try {
    let written = 0;
    for (const count of counts) {
      for (; written < count; written += RECORDS_PER_WRITE) {
        const records = Array.from({ length: RECORDS_PER_WRITE }, (_, index) => orderAt(written + index));
        for (const { name } of topics) await kafka.produce(name, records);
      }
      for (const { identity, times } of series) {
        const samples: number[] = [];
        while (samples.length <= rounds) samples.push(await cpuMsOfCheck(kafka, identity, count));
        times.push(median(samples.slice(1)));
      }
    }
  } finally {
    await kafka.stop();
  }
  return series.flatMap(({ name, times }) => [
    ...counts.map((count, index) => ({ name: `${name}, ${count} inputs, CPU time`, value: times[index]!, unit: 'ms' })),
    {
      name: `${name}, growth of the time per input`,
      value: times.at(-1)! / counts.at(-1)! / (times[0]! / counts[0]),
      unit: '×',
      target: GROWTH_TARGET,
    },
  ]);
}

function orderAt(id: number): { key: string; value: string } {
  return { key: `order-${id}`, value: JSON.stringify({ id, total: id % 1000 }) };
}

async function cpuMsOfCheck(kafka: Broker, identity: object, count: number): Promise<number> {
  const start = process.cpuUsage();
  const { inputs } = await kafka.verifyDelivery({ from: 'orders', to: 'paid', guarantee: 'exactly-once', ...identity });
  if (inputs !== count) throw new Error(`The check read ${inputs} inputs instead of ${count}.`);
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000;
}
