/** Runs an experiment whose fault chaos causes, and kills the service at the moment that chaos chooses. */
import type { ChaosExperimentName, ChaosReport } from '../public/chaos.ts';
import { TestkitError } from '../public/errors.ts';
import type { Outcome, Rounds } from './experiment.ts';
import { survived } from './subject.ts';
import type { Trial } from './trial.ts';

export function byChaos(trial: Trial, name: ChaosExperimentName): Rounds {
  return { rounds: [{ directed: name, run: (id) => follow(trial, id) }] };
}

async function follow(trial: Trial, id: string): Promise<Outcome> {
  const { backend } = trial.cluster;
  let report!: ChaosReport;
  await trial.until(async () => {
    const { moment } = await backend('waitForCrash', { id, timeoutMs: 0 });
    if (moment !== null) {
      await trial.crash();
      await backend('finishCrash', { id, number: moment.number }).catch((error: unknown) => {
        // Chaos refuses a crash that closed no connection. The survivor may disconnect before the trial notices it.
        throw error instanceof TestkitError && error.code === 'OTTLA_CRASH_SURVIVED' ? survived() : error;
      });
    }
    report = await backend('describeChaos', { id });
    trial.measured(report);
    return report.experiments[0]!.state !== 'pending';
  });
  // An experiment that is still pending must not inject its fault while its outcome is judged.
  if (report.experiments[0]!.state === 'pending') report = await backend('stopChaos', { id });
  const { state, description } = report.experiments[0]!;
  // Chaos does not see a commit that came before the first held write, so a failure must not claim that there was none.
  const outlasted = await trial.cluster.outlastedInterval(id);
  const descriptionIfFailed = outlasted === null ? undefined : `${outlasted}, and the service was then killed.`;
  return { isMet: state === 'met', description, descriptionIfFailed };
}
