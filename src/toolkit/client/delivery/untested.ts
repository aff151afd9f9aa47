import type { ChaosReport } from '../../public/chaos.ts';

/** Says what a run of chaos did not test, so that a pass is not taken for more than it shows. */
export function untestedBy(run: ChaosReport | null): string[] {
  if (run === null) return [];
  const unmet = run.experiments
    .filter(({ state }) => state !== 'met')
    .map(({ name, description }) => `The chaos experiment ${name} did not meet real work. ${description}`);
  if (run.faultCount > 0 || unmet.length > 0) return unmet;
  return [
    'Chaos caused no fault in its latest run. Check the names that narrow it, and stop it only after some faults.',
  ];
}
