/** `npm run bench -- cost`: the CPU time, memory and longest stall of every case of the cost table. */
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { noteRaw } from '../harness/raw.ts';
import type { Figures } from './meter.ts';
import { type CostCase, type CostRow, casesOf, isQuick, nameOf } from './row.ts';
import { CostRunner } from './runner.ts';
import { costTable } from './table.ts';

const STALL_TARGET_MS = 100;
/** Ten times the input should cost ten times the CPU time. The margin is for garbage collection. */
const GROWTH_TARGET = 15;
/** Less CPU time than this is mostly noise, so growth is computed from at least this much. */
const CPU_FLOOR_MS = 20;

interface Measured extends Figures {
  readonly name: string;
  readonly costCase: CostCase;
  /** The CPU time relative to the usual size. Null except at ten times that size. */
  readonly growth: number | null;
}

export async function benchCost({ size, only }: BenchOptions): Promise<BenchRow[]> {
  const runner = new CostRunner({ isMetered: true });
  const problems: string[] = [];
  const summary: BenchRow[] = [];
  try {
    for (const [kind, rows] of Object.entries(costTable)) {
      const selected = rows.filter((row) => only?.test(`${kind} ${nameOf(row)}`) ?? true);
      const measured: Measured[] = [];
      for (const row of size === 'smoke' ? selected.slice(0, 1) : selected) {
        const cases = casesOf(row).filter((each) => size === 'full' || isQuick(each));
        measured.push(...(await measureRow(runner, row, cases, problems)));
      }
      if (measured.length > 0) summary.push(...summarize(kind, measured));
    }
  } finally {
    await runner.stopBroker();
  }
  if (problems.length > 0) throw new Error(`These cases failed:\n${problems.join('\n')}`);
  return summary;
}

async function measureRow(
  runner: CostRunner,
  row: CostRow,
  cases: readonly CostCase[],
  problems: string[],
): Promise<Measured[]> {
  const measured: Measured[] = [];
  for (const costCase of cases) {
    const name = `${nameOf(row)}, ${costCase.size.toLocaleString('en')}`;
    const { outcome, problem, figures } = await runner.run(costCase);
    if (problem !== null) problems.push(`${name}: ${problem}`);
    if (figures === null) continue;
    const usual = costCase.scale === 'tenfold' ? measured[0] : undefined;
    const growth = usual === undefined ? null : figures.cpuMs / Math.max(usual.cpuMs, CPU_FLOOR_MS);
    const result = { ...figures, name, costCase, growth };
    measured.push(result);
    const line = `${lineOf(result)}  ${name} (${outcome.kind})`;
    console.log(line);
    noteRaw(line);
  }
  // A process keeps memory that it has freed, which would hide what the next row needs.
  if (measured.some(({ memoryMegabytes }) => memoryMegabytes > 50)) await runner.stopBroker();
  return measured;
}

/** The stall target applies only to brokers, because a CLI command has no other clients to stall. */
const servesClients = ({ costCase }: Measured): boolean =>
  costCase.row.broker !== undefined && !costTable['files']!.includes(costCase.row);

function lineOf(measured: Measured): string {
  const { cpuMs, stallMs, memoryMegabytes, growth } = measured;
  const column = (value: number, width: number): string => value.toFixed(0).padStart(width);
  const isMissed = (servesClients(measured) && stallMs > STALL_TARGET_MS) || (growth ?? 0) > GROWTH_TARGET;
  return [
    isMissed ? '!' : ' ',
    `CPU ${column(cpuMs, 5)} ms`,
    `stall ${column(stallMs, 4)} ms`,
    `memory ${column(memoryMegabytes, 4)} MB`,
    growth === null ? ' '.repeat(11) : `growth ${growth.toFixed(1).padStart(4)}`,
  ].join('  ');
}

function summarize(kind: string, measured: readonly Measured[]): BenchRow[] {
  const most = (cases: readonly Measured[], figure: (each: Measured) => number): number =>
    Math.max(0, ...cases.map(figure));
  const served = measured.filter(servesClients);
  const rows: BenchRow[] = [
    { name: `${kind}: cases`, unit: '', value: measured.length },
    { name: `${kind}: most CPU time of a case`, unit: 'ms', value: most(measured, ({ cpuMs }) => cpuMs) },
    { name: `${kind}: most added memory`, unit: 'MB', value: most(measured, (each) => each.memoryMegabytes) },
    {
      name: `${kind}: most growth of CPU time with ten times the input`,
      unit: 'times',
      value: most(measured, ({ growth }) => growth ?? 0),
      target: GROWTH_TARGET,
    },
  ];
  if (served.length === 0) return rows;
  const stallMs = most(served, (each) => each.stallMs);
  return [...rows, { name: `${kind}: longest stall`, unit: 'ms', value: stallMs, target: STALL_TARGET_MS }];
}
