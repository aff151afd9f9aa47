/** The runs that one broker has directed, and the steps through which all brokers reach them. No step waits. */
import { quoted } from '../../../base/phrases.ts';
import type { ChaosReport } from '../../public/chaos.ts';
import { TestkitError } from '../../public/errors.ts';
import type { NodeOperation } from '../link/cluster-links.ts';
import type { ChaosRun, Verdict } from './chaos-run.ts';
import type { Hit } from './hit-reports.ts';
import type { Sighting } from './sighting.ts';
import { type LogEnd, UntestedRanges } from './untested-ranges.ts';

const RUNS_MAX = 20;

export class DirectedRuns {
  runs: ChaosRun[] = [];

  add(run: ChaosRun): void {
    this.runs.push(run);
    if (this.runs.length > RUNS_MAX) this.runs.shift();
  }

  remove(run: ChaosRun): void {
    this.runs = this.runs.filter((each) => each !== run);
  }
}

export function unknownRun(id: string): TestkitError {
  return new TestkitError(
    'OTTLA_NOT_FOUND',
    `There is no run of chaos ${quoted(id)}. A run is lost if the process of the broker that started it ends.`,
  );
}

function onRun<Args, Result>(
  name: string,
  step: (run: ChaosRun, args: Args) => Result,
): NodeOperation<Args & { readonly id: string }, Result> {
  return {
    name: `chaos.${name}`,
    worksWhileDown: true,
    run(node, args) {
      const run = node.lasting(DirectedRuns).runs.findLast(({ settings }) => settings.id === args.id);
      if (run === undefined) throw unknownRun(args.id);
      return step(run, args);
    },
  };
}

type Reported = { readonly hit: Hit; readonly sighting: Sighting };
type Numbered = { readonly number: number };

export const director = {
  decide: onRun(
    'decide',
    (run, { sighting, wasWithheld }: { sighting: Sighting; wasWithheld: boolean }): Verdict =>
      run.decide(sighting, wasWithheld),
  ),
  record: onRun('record', (run, { hit, sighting }: Reported) => {
    run.record(hit, sighting);
    return null;
  }),
  offerCrash: onRun('offerCrash', (run, { hit, sighting }: Reported) => run.offerCrash(hit, sighting)),
  crashState: onRun('crashState', ({ crashes }, { number }: Numbered) => ({
    isHeld: crashes.current === number && crashes.holdsRequests,
    isCurrent: crashes.current === number,
    wasTaken: crashes.wasTaken(number),
  })),
  takeCrash: onRun('takeCrash', (run) => ({ moment: run.crashes.take(), running: run.progress.state === 'running' })),
  finishCrash: onRun('finishCrash', (run, { number }: Numbered) => run.crashes.finish(number)),
  refuteCrash: onRun('refuteCrash', (run) => run.refuteCrash()),
  hold: onRun('hold', (run) => run.hold),
  outlasted: onRun('outlasted', (run) => run.outlasted),
  progress: onRun('progress', (run) => run.progress),
  report: onRun('report', (run) => run.report()),
  endedWithoutFault: onRun('endedWithoutFault', (run, { ends }: { ends: readonly LogEnd[] }) => {
    const { node, settings, initialEnds, wasReset } = run;
    if (initialEnds !== null && !wasReset)
      node.lasting(UntestedRanges).add(settings.seed, { before: initialEnds, after: ends });
    run.initialEnds = null;
    return null;
  }),
  end: onRun('end', (run, how: { isReset: boolean }) => {
    run.end(how);
    return null;
  }),
};

/** Returns the last run that this broker has directed since the last reset. */
export const lastDirectedRun: NodeOperation<null, ChaosReport | null> = {
  name: 'chaos.last',
  worksWhileDown: true,
  run(node) {
    const run = node.lasting(DirectedRuns).runs.at(-1);
    return run === undefined || run.wasReset ? null : run.report();
  },
};
