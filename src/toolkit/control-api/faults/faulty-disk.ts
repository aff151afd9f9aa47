/** Turns a broker's disk faults into the condition that its log directories simulate. */
import type { SimulatedCondition } from '../../../log/directory/simulated-condition.ts';
import type { InstalledFault } from './installed-fault.ts';

export function diskCondition(
  faults: readonly InstalledFault[],
  onHit: (fault: InstalledFault) => void,
): SimulatedCondition {
  const full = faults.filter(({ rule }) => rule.disk === 'full');
  const slow = faults.filter(({ rule }) => rule.disk === 'slow');
  const refused = (): void => {
    for (const fault of full) onHit(fault);
  };
  const delay = async (): Promise<void> => {
    for (const fault of slow) {
      if (!fault.isRemoved) onHit(fault);
      await fault.wait();
    }
  };
  return { full: full.length === 0 ? null : { refused }, delay: slow.length === 0 ? null : delay };
}
