// Measures 200 producers that each have their own connection and send one record per request.
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { startProgram } from '../harness/java-clients.ts';
import { cpuSecondsOf, floorRateRows, rowOf, withContenders } from '../harness/side-by-side.ts';

const PRODUCERS = 200;
/** `records` is the count per producer and run. There are many runs, because two runs of one server may differ by a third. */
const SIZES = {
  smoke: { records: 5, warmUpRuns: 0, runs: 1 },
  quick: { records: 125, warmUpRuns: 2, runs: 9 },
  full: { records: 1000, warmUpRuns: 2, runs: 9 },
};
/** Makes JIT compilation synchronous. A background compiler would compete with 200 busy threads for a core, and take minutes to finish. */
const COMPILED_FIRST = ['-XX:-BackgroundCompilation'];

export async function benchSmallProducers({ size }: BenchOptions): Promise<BenchRow[]> {
  const { records, warmUpRuns, runs } = SIZES[size];
  const samples = await withContenders({ 'num.partitions': '12' }, async (inTurn) => {
    // All runs share one JVM, because its JIT compilation takes longer than a run.
    const args = ['small', String(PRODUCERS), String(records)];
    const program = await startProgram('SmallProducersProgram', args, COMPILED_FIRST);
    try {
      await inTurn(warmUpRuns, async ({ bootstrap }) => ({ warmUp: Number(await program.ask(bootstrap)) }));
      return await inTurn(runs, async ({ bootstrap, pid }) => {
        const { result, seconds } = await cpuSecondsOf(pid, () => program.ask(bootstrap));
        return { rate: Number(result), cpu: (seconds * 1e6) / (PRODUCERS * records) };
      });
    } finally {
      await program.stop();
    }
  });
  return [
    rowOf(samples, 'rate', { name: '200 one-record producers', unit: 'records/s', targetAtLeast: 1.5 }),
    ...floorRateRows(samples, 'rate', '200 one-record producers'),
    rowOf(samples, 'cpu', { name: '200 one-record producers: broker CPU per record', unit: 'µs' }),
  ];
}
