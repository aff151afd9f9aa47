/**
 * Decides what became of the input so far. A lag of 0 decides nothing. A record is lost only if its offset is committed,
 * the process that fetched it is dead, a new process has delivered later records, and Kafka holds it nowhere else.
 */
import { counted } from '../../base/phrases.ts';
import { partitionName } from '../../toolkit/client/admin/phrases.ts';
import type { Case, ViolationKind } from '../../toolkit/client/delivery/ledger.ts';
import type { Offsets } from './feeder.ts';
import { hasArrived, isBelow, type Progress } from './progress.ts';
import type { Trial } from './trial.ts';
import { Inconclusive } from './verdict.ts';

export interface Violation {
  readonly kind: ViolationKind;
  readonly count: number;
  readonly total: number;
  readonly example: Case;
}

const QUIET_MS = 3000;

export async function settle(trial: Trial, { hasCrashed }: { hasCrashed: boolean }): Promise<Violation | null> {
  const { guarantee, to, ordered = to.length > 0 } = trial.command.delivery;
  const endOffsets = new Map(trial.feeder.endOffsets);
  const judged = () => trial.progress.cases.filter(({ input }) => isBelow(input, endOffsets));
  const missing = () => judged().filter((each) => !hasArrived(each));
  const violation = (
    kind: ViolationKind,
    cases: Case[],
    count = cases.length,
    total = judged().length,
  ): Violation | null => (cases[0] === undefined ? null : { kind, count, total, example: cases[0] });
  const waitFor = async (isDone: (progress: Progress) => boolean | Promise<boolean>, extraMs = 0): Promise<void> => {
    if (await trial.until(isDone, extraMs)) return;
    const waiting = counted(trial.progress.cases.length - trial.progress.arrivedCount, 'input');
    throw new Inconclusive(
      'stuck',
      `it is stuck after ${trial.step}, with ${waiting} waiting. If it is only slow, raise --timeout.`,
    );
  };

  for (let isFinal = hasCrashed; ; isFinal = true) {
    // Later input shows that the service has recovered, and that it has finished repeating work.
    const later = new Map(trial.feeder.endOffsets);
    await waitFor((progress) => progress.hasPassed(later) && progress.isStable && !trial.hasOldConnection);
    // A record can be repeated for as long as its offset is not committed.
    const undecided = guarantee === 'exactly-once' ? judged : missing;
    await waitFor(({ committed }) => undecided().every(({ input }) => isBelow(input, committed)));
    const quietMs = Math.max(QUIET_MS, 2 * trial.pace!.longestGapMs);
    for (let count = Infinity; missing().length > 0 && missing().length < count; ) {
      count = missing().length;
      const hasDrained = await watchDetours(trial);
      await waitFor(async () => missing().length === 0 || (await hasDrained()));
      const deadlineMs = trial.session.clock.monotonicMs() + quietMs;
      await waitFor(() => missing().length === 0 || trial.session.clock.monotonicMs() > deadlineMs, quietMs);
    }
    if (missing().length === 0) break;
    if (isFinal) return violation('lost', missing());
    // The process may still have the missing records in memory. Only its death shows that they are lost.
    await trial.crash();
  }
  const { repeated, reordered } = await trial.progress.comparison.findings();
  const total = trial.progress.cases.length;
  return (
    (guarantee === 'exactly-once' ? violation('repeated', repeated.cases, repeated.count, total) : null) ??
    (ordered ? violation('reordered', reordered.cases, reordered.count, total) : null)
  );
}

/**
 * A record may be in an open transaction, or in a retry or repartition topic. The returned function reports whether
 * what is there now has moved on. It may move to another such topic, so there is one pass for each.
 */
async function watchDetours(trial: Trial): Promise<() => Promise<boolean>> {
  const { from, to } = trial.command.delivery;
  const detours = async () =>
    (await trial.groups())
      .flatMap(({ partitions }) => partitions)
      .filter(({ topic }) => ![...from, ...to].includes(topic));
  const transactions = async () =>
    (await trial.backend('listTransactions', {})).flatMap(({ partitions }) =>
      partitions.flatMap((each) => (each.startOffset === null ? [] : `${partitionName(each)} ${each.startOffset}`)),
    );
  let passes = 1 + new Set((await detours()).map(({ topic }) => topic)).size;
  let endOffsets: Offsets = new Map();
  let open: string[] = [];
  return async () => {
    const [partitions, stillOpen] = [await detours(), await transactions()];
    const isBehind = partitions.some(
      (each) => each.lag !== 0 && isBelow({ ...each, offset: each.committedOffset ?? 0 }, endOffsets),
    );
    if (isBehind || stillOpen.some((each) => open.includes(each))) return false;
    endOffsets = new Map(partitions.map((each) => [partitionName(each), each.endOffset ?? 0]));
    open = stillOpen;
    return passes-- === 0;
  };
}
