/** Words the bugs that lose no record. */
import { quoted } from '../../base/phrases.ts';
import { remedyFor } from '../control-api/advice/remedies.ts';
import { consumerOf } from './failure.ts';
import { GRACE_MS } from './subject.ts';
import type { Trial } from './trial.ts';
import type { Warning } from './verdict.ts';

export async function stalled(trial: Trial, experiment: string): Promise<Warning> {
  const seconds = trial.spec.timeoutMs / 1000;
  // The remedies of the libraries are about their consumers.
  const remedy = remedyFor('stalled', trial.feeder.redelivers ? await consumerOf(trial) : null);
  return {
    cause: 'stalled',
    evidence: `After the fault of ${experiment} had ended, the service stayed alive but made no progress for ${seconds} s. It went on only when the check restarted it.`,
    remedy: `${remedy} If it only waits longer between its attempts, raise --timeout.`,
  };
}

/** `group` is one that the instance did not leave. */
export async function uncleanStop(trial: Trial, wasKilled: boolean, group: string | undefined): Promise<Warning> {
  const sentences = [
    wasKilled
      ? `An instance was still running ${GRACE_MS / 1000} s after SIGTERM, and was killed.`
      : 'An instance exited after SIGTERM.',
  ];
  if (group !== undefined)
    sentences.push(
      `It did not leave group ${quoted(group)}, so in a deployment its partitions are idle until its session times out.`,
    );
  return {
    cause: 'unclean-stop',
    evidence: sentences.join(' '),
    remedy: remedyFor('unclean-stop', await consumerOf(trial)),
  };
}
