/** The workloads of the headline benchmark, the names of its rows, and the tables that are made from those rows. */
import type { BenchRow } from '../harness/bench.ts';
import { markdownTable } from '../report/markdown-table.ts';

export const CONSUME = 'consume from the start';
export const SINGLES = '100 producers, one record a request';
export const WORKLOADS = ['uncompressed', 'lz4', 'zstd', 'snappy', 'gzip', CONSUME, SINGLES] as const;
export type Workload = (typeof WORKLOADS)[number];

export const MEMORY_ROW = 'peak resident memory of Ottla';

export type Phase = 'warm' | 'cold';

export const rateRowName = (phase: Phase, workload: Workload): string => `${phase}, ${workload}`;
export const cpuRowName = (phase: Phase, workload: Workload): string => `${phase}, ${workload}: CPU time per record`;

const HEAD = [
  'Workload',
  'Ottla, records/s',
  'Apache Kafka',
  'kfake',
  'Ottla ÷ Apache Kafka',
  'CPU time ÷ Apache Kafka',
  'Ottla ÷ kfake',
];

/** Returns null if the rows have no comparison for this phase. */
export function headlineTable(rows: readonly BenchRow[], phase: Phase): string | null {
  const lines: string[][] = [];
  for (const workload of WORKLOADS) {
    const rate = rows.find(({ name }) => name === rateRowName(phase, workload));
    const cpu = rows.find(({ name }) => name === cpuRowName(phase, workload));
    if (rate?.apache === undefined || rate.kfake === undefined || cpu?.apache === undefined) return null;
    const ratios = [rate.value / rate.apache, cpu.value / cpu.apache, rate.value / rate.kfake];
    const rates = [rate.value, rate.apache, rate.kfake].map((value) =>
      Number(value.toPrecision(3)).toLocaleString('en'),
    );
    lines.push([workload, ...rates, ...ratios.map((ratio) => ratio.toFixed(2))]);
  }
  return markdownTable(HEAD, lines);
}

export function printHeadlineTables(rows: readonly BenchRow[]): void {
  for (const phase of ['warm', 'cold'] as const) {
    const table = headlineTable(rows, phase);
    if (table !== null) console.log(`\nWith ${phase} servers\n\n${table}`);
  }
}
