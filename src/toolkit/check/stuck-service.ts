/** Finds out why a service has stopped working after a fault. */

import { reportedFindings } from '../client/findings/failure-findings.ts';
import { partitionName } from '../client/phrases.ts';
import { remedyFor } from '../control-api/advice/remedies.ts';
import { TestkitError } from '../public/errors.ts';
import type { KafkaEvent } from '../public/events.ts';
import type { Experiment } from './experiment.ts';
import type { Offsets } from './feeder.ts';
import type { Progress } from './progress.ts';
import type { Trial } from './trial.ts';
import { type Finding, Inconclusive } from './verdict.ts';

const REDELIVERY = {
  record: 'a record that is delivered again',
  description: 'The service then worked only while the records that it had not committed were skipped.',
  remedy: 'replay',
} as const;

export function hasStopped(error: unknown): boolean {
  return error instanceof Inconclusive && (error.missing === 'stuck' || error.missing === 'crashes');
}

/** Rejects with Inconclusive unless one record blocks the service. */
export async function explainStuckService(
  trial: Trial,
  { name, obstacle }: Experiment,
  { missing, message }: Inconclusive,
): Promise<{ description: string; finding: Finding }> {
  const { lastLines: output, lastExit } = trial.service;
  if (obstacle === undefined) {
    // The search restarts the service, which would replace this evidence.
    const evidence = { output, explanation: await findingLinesOf(trial) };
    const outcome = await tryReplay(trial);
    const advice = 'It works again after a restart, so look in its output for an error that it retries forever.';
    const isTransient = outcome === 'recovered' && missing === 'stuck';
    if (outcome !== 'blocked')
      throw new Inconclusive(missing, isTransient ? `${message} ${advice}` : message, evidence);
  }
  const { record, description, remedy } = obstacle ?? REDELIVERY;
  const symptom = missing === 'crashes' ? `it keeps exiting with ${lastExit}` : 'it made no progress within --timeout';
  const summary = `it never gets past ${record}: ${symptom}.`;
  const cause = obstacle === undefined ? 'replay' : name;
  return {
    description,
    finding: { verdict: 'FAIL', cause, summary, timeline: [], remedy: remedyFor(remedy, null), output },
  };
}

/** Returns what `explain` finds, without the check's own faults and kills, and without the progress that it expects. */
export async function findingLinesOf(
  { cluster, service }: Trial,
  omitted: readonly string[] = [],
  listed: readonly KafkaEvent[] = [],
): Promise<string[]> {
  const ownDoing = service.endCount > 0 ? ['no-members'] : [];
  const { lines } = await reportedFindings(
    { timer: cluster.session.timer, explain: (_, signal) => cluster.explain(listed, signal) },
    ['fault-hit', 'caught-up', ...ownDoing, ...omitted],
  );
  return lines;
}

/**
 * A port or a lock that is still taken looks the same from outside. The input is to blame only if the service works when
 * that input is skipped, and stops again when it is put back.
 */
async function tryReplay(trial: Trial): Promise<'blocked' | 'recovered' | 'unknown'> {
  const { cluster, feeder } = trial;
  const { groups, committed, byPartition } = trial.progress;
  const partitions = byPartition.map(([first]) => first!.input);
  const worksFrom = async (offsets: Offsets, timeoutMs: number): Promise<boolean> => {
    await trial.crash();
    for (const { id: group } of groups) {
      for (const { topic, partition } of partitions) {
        const offset = offsets.get(partitionName({ topic, partition })) ?? 0;
        await cluster.backend('seekGroup', { group, topic, partition, to: { offset } });
      }
    }
    const later = new Map(feeder.endOffsets);
    await feeder.feed(2);
    const works = (progress: Progress) => progress.hasPassed(later);
    return trial.until(works, { timeoutMs }).catch((error: unknown) => {
      if (error instanceof Inconclusive && error.missing === 'crashes') return false;
      throw error;
    });
  };
  try {
    const startMs = trial.nowMs;
    if (!(await worksFrom(new Map(feeder.endOffsets), trial.spec.timeoutMs + trial.startupMs))) return 'unknown';
    const neededMs = trial.nowMs - startMs;
    const timeoutMs = trial.stallMs + 2 * neededMs + (trial.commitIntervalMs ?? 0);
    return (await worksFrom(committed, timeoutMs)) ? 'recovered' : 'blocked';
  } catch (error) {
    if (error instanceof TestkitError || error instanceof Inconclusive) return 'unknown';
    throw error;
  }
}
