/**
 * The first passes of a new Ottla over a backlog, against an Apache Kafka that is already warm. A developer's broker
 * rarely serves enough fetches to reach the state that the headline benchmark measures. bench/README.md has the method.
 */
import type { BenchOptions, BenchRow, BenchSize } from '../harness/bench.ts';
import { hasSettled } from '../harness/settling.ts';
import { isOttlaAlone } from '../harness/side-by-side.ts';
import { backlogRows, backlogTable, PASSES, type Run } from './backlog-rows.ts';
import { CACHED, type Sample, SINGLES, type Workload } from './headline-rows.ts';
import {
  type Load,
  runWorkload,
  type Server,
  start,
  warmFetchPath,
  writeOlderData,
  writeSmallBatches,
} from './headline-workloads.ts';

interface Plan {
  readonly runs: number;
  /** Apache Kafka's warm-up ends between these numbers of rounds, once its CPU time per pass has settled. */
  readonly warmUpRounds: { readonly min: number; readonly max: number };
  readonly load: Load;
  /** The producing between two passes. */
  readonly between: readonly Workload[];
}

const FULL: Plan = {
  runs: 3,
  warmUpRounds: { min: 6, max: 20 },
  load: { uncompressed: 300_000, compressed: 100_000, singles: 3000, older: 1_430_000, smallFetches: 10_000 },
  between: ['uncompressed', 'lz4', SINGLES],
};
const PLANS: Readonly<Record<BenchSize, Plan>> = {
  full: FULL,
  quick: { ...FULL, runs: 1, warmUpRounds: { min: 2, max: 2 } },
  smoke: {
    runs: 1,
    warmUpRounds: { min: 1, max: 1 },
    load: { uncompressed: 200, compressed: 200, singles: 200, older: 2000, smallFetches: 200 },
    between: [],
  },
};

export async function benchBacklog(options: BenchOptions): Promise<BenchRow[]> {
  const plan = PLANS[options.size];
  const count = options.runs ?? plan.runs;
  const apache = isOttlaAlone() ? null : await start('apache');
  try {
    if (apache !== null) console.log(await warmUp(apache, plan));
    const runs: Run[] = [];
    while (runs.length < count) runs.push(await measureNewBroker(apache, plan, `run ${runs.length + 1}`));
    console.log(`\n${backlogTable(runs)}`);
    return backlogRows(runs);
  } finally {
    await apache?.remove();
  }
}

/** Returns a sentence that says whether the server settled. */
async function warmUp(apache: Server, { warmUpRounds, load, between }: Plan): Promise<string> {
  await writeSmallBatches(apache, load);
  await writeOlderData(apache, CACHED, load);
  const cpuPerPass: number[] = [];
  for (let round = 1; round <= warmUpRounds.max; round++) {
    const label = `warm-up round ${round}`;
    await warmFetchPath(apache, load);
    for (const workload of between) await runWorkload(apache, workload, load, label);
    cpuPerPass.push((await runWorkload(apache, CACHED, load, label)).cpuSeconds);
    if (round >= warmUpRounds.min && hasSettled(cpuPerPass)) return `Apache Kafka settled by warm-up round ${round}.`;
  }
  return `Apache Kafka did NOT settle by warm-up round ${warmUpRounds.max}.`;
}

async function measureNewBroker(apache: Server | null, { load, between }: Plan, title: string): Promise<Run> {
  const ottla = await start('ottla');
  try {
    await writeOlderData(ottla, CACHED, load);
    const servers = apache === null ? [ottla] : [ottla, apache];
    const passes: Sample[][] = [];
    for (let pass = 1; pass <= PASSES; pass++) {
      const label = `${title}, pass ${pass}`;
      // The two passes of a pair follow each other directly, because the speed of a shared machine drifts.
      for (const server of pass === 1 ? [] : servers) {
        for (const workload of between) await runWorkload(server, workload, load, label);
      }
      const pair: Sample[] = [];
      for (const server of servers) pair.push(await runWorkload(server, CACHED, load, label));
      passes.push(pair);
    }
    return passes;
  } finally {
    await ottla.remove();
  }
}
