import type { Finding } from '../../public/explain.ts';

/** Whether a finding only says that its group is doing well. The console runs this in a browser too. */
export function isHealthy({ cause, problem, remedy }: Finding): boolean {
  return (cause === 'unknown' || cause === 'caught-up') && !problem && remedy === '';
}
