// 200 producers, each with a connection of its own and one record a request.
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { startProgram } from '../harness/java-clients.ts';
import { cpuSecondsOf, floorRateRows, rowOf, withContenders } from '../harness/side-by-side.ts';

const PRODUCERS = 200;
/** `records`: of each producer in each run. Two runs of one server may differ by a third, so there are many. */
const SIZES = {
  smoke: { records: 5, warmUpRuns: 0, runs: 1 },
  quick: { records: 125, warmUpRuns: 2, runs: 9 },
  full: { records: 1000, warmUpRuns: 2, runs: 9 },
};
/**
 * Callers wait for what is compiled. In the background the compiler is one of two hundred threads that want a core, and is not done for
 * minutes where many producers are answered at once.
 */
const COMPILED_FIRST = ['-XX:-BackgroundCompilation'];

export async function benchSmallProducers({ size }: BenchOptions): Promise<BenchRow[]> {
  const { records, warmUpRuns, runs } = SIZES[size];
  const samples = await withContenders({ 'num.partitions': '12' }, async (inTurn) => {
    // One virtual machine for all: it compiles for longer than the runs take.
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
