/** Puts a record that needs no output between good ones. */
import type { Outcome } from './experiment.ts';
import { isBelow } from './feeder.ts';
import type { Progress } from './progress.ts';
import type { Trial } from './trial.ts';

const BATCH = 4;

/** Until the records after the odd one are committed, a restart would bring it back. */
export async function sendOddRecord(trial: Trial, value: string | null, description: string): Promise<Outcome> {
  await trial.feeder.feed(BATCH, value);
  const endOffsets = new Map(trial.feeder.endOffsets);
  const isPast = (progress: Progress) =>
    progress.cases.every((each) => !isBelow(each.input, endOffsets) || progress.isPromised(each));
  if (!(await trial.until(isPast))) throw trial.stuck();
  return { isMet: true, description };
}
