import type { Finding } from '../../public/explain.ts';

/** Whether a finding only states the members and the lag of its group. The console runs this in a browser too. */
export function isHealthy({ cause, problem, remedy }: Finding): boolean {
  return (cause === 'unknown' || cause === 'caught-up') && !problem && remedy === '';
}
