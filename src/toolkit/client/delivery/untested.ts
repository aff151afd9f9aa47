/** Keeps a delivery check from passing for more than chaos has tested. */
import { counted } from '../../../base/phrases.ts';
import type { ChaosReport } from '../../public/chaos.ts';
import { invalid } from '../../public/errors.ts';
import type { ClientSession } from '../client-session.ts';
import { partitionName } from '../phrases.ts';
import type { Place } from './record-path.ts';

/** Rejects if one of the checked inputs was written during a run of chaos that ended without a fault. */
export async function assertTested(
  { client }: ClientSession,
  checked: () => readonly { readonly input: Place }[],
): Promise<void> {
  const ranges = Map.groupBy((await client.insight?.untestedRanges?.()) ?? [], partitionName);
  if (ranges.size === 0) return;

  const rangeOf = (input: Place) =>
    ranges
      .get(partitionName(input))
      ?.find(({ startOffset, endOffset }) => startOffset <= input.offset && input.offset < endOffset);
  const untested = checked().filter(({ input }) => rangeOf(input) !== undefined);
  if (untested.length === 0) return;

  const { input } = untested[0]!;
  throw invalid(
    `Could not verify delivery, because chaos ended without a fault, and so did not test ${counted(untested.length, 'input')} written while it ran. ` +
      `The first is at ${partitionName(input)} offset ${input.offset}, from the run with seed ${rangeOf(input)!.seed}. ` +
      'Stop chaos only after some faults, with afterFaults or --after-faults, and check the names that narrow it. ' +
      'Before you try again, reset the broker or exclude those inputs with a filter.',
  );
}

/** Returns the notes of a pass, which say what a run of chaos did not test. */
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
