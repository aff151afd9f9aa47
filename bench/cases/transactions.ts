// Measures a transactional Java producer that commits transactions of 100 records, one at a time.
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { runCold } from '../harness/java-clients.ts';
import { alternate, ROUNDS, rowOf, startServer } from '../harness/side-by-side.ts';

const RECORDS = 100;

export async function benchTransactions({ size }: BenchOptions): Promise<BenchRow[]> {
  const transactions = { smoke: 20, quick: 1000, full: 5000 }[size];
  const samples = await alternate(ROUNDS[size], async (kind) => {
    const broker = await startServer(kind, { 'num.partitions': '3' });
    try {
      const warmUp = Math.ceil(transactions / 3);
      const args = [broker.bootstrap, 'transactions', String(warmUp), String(transactions), String(RECORDS)];
      const printed = await runCold('TransactionsProgram', args);
      const [rate, p50, p99] = printed.trim().split(' ').map(Number);
      return { rate: rate!, p50: p50!, p99: p99! };
    } finally {
      await broker.remove();
    }
  });
  const what = `transactions of ${RECORDS} records`;
  return [
    rowOf(samples, 'rate', { name: what, unit: 'transactions/s', targetAtLeast: 1 }),
    rowOf(samples, 'p50', { name: `${what}: p50`, unit: 'µs' }),
    rowOf(samples, 'p99', { name: `${what}: p99`, unit: 'µs', target: 1 }),
  ];
}
