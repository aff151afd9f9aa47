/** Puts the result of a check together, with the evidence that belongs to its verdict. */
import { errorMessage } from '../../base/error-text.ts';
import { counted } from '../../base/phrases.ts';
import { isProblem, mostSevere } from '../control-api/events/severity.ts';
import { isOwnRemoval } from './cluster.ts';
import { misdirected, unreachable } from './dependency.ts';
import { acknowledgementRisks } from './gaps.ts';
import { uncomparedNotes } from './pass.ts';
import { findingLinesOf } from './stuck-service.ts';
import type { Trial } from './trial.ts';
import { type CheckResult, type Finding, Inconclusive, withWarnings } from './verdict.ts';

const PROBLEMS_MAX = 5;

/** `error` is Inconclusive, or says that a broker did not respond. */
export function inconclusive(trial: Trial, error: unknown, hasWorked: boolean): Finding {
  const { dependencies, service } = trial;
  const symptom = error instanceof Inconclusive ? error : null;
  const cause = symptom && (unreachable(dependencies) ?? (hasWorked ? null : misdirected(dependencies, symptom)));
  const { missing, message } = cause ?? symptom ?? brokerUnavailable(trial, error);
  const evidence = symptom?.evidence ?? { output: service.lastLines };
  return { verdict: 'INCONCLUSIVE', cause: missing, summary: message, timeline: [], remedy: null, ...evidence };
}

function brokerUnavailable({ step }: Trial, error: unknown): Inconclusive {
  return new Inconclusive(
    'broker-unavailable',
    `the check's own broker stopped responding during ${step}. ${errorMessage(error)} If the machine is overloaded, run the check again with less load.`,
  );
}

export async function resultOf(
  trial: Trial,
  { explanation, ...finding }: Finding,
  { experiments, warnings }: Pick<CheckResult, 'experiments' | 'warnings'>,
): Promise<CheckResult> {
  const { service, progress } = trial;
  const notes: string[] = [];
  if (finding.verdict === 'INCONCLUSIVE') {
    notes.push(...(await brokerNotes(trial, finding.cause, { explanation, hasWorked: experiments.length > 0 })));
  } else if (service.exitCount > 0 && finding.output === undefined) {
    notes.push(
      `The service exited ${counted(service.exitCount, 'time')} and was restarted, so it needs a supervisor in production.`,
    );
  }
  if (finding.verdict === 'PASS')
    notes.push(...uncomparedNotes(trial), ...(await acknowledgementRisks(trial)).notes.slice(0, 1));
  await service.kill().catch(() => notes.push('A process of the service could not be ended.'));
  const final = trial.spec.failsOnWarning ? withWarnings(finding, warnings) : finding;
  return {
    ...final,
    partial: final.partial ?? false,
    warnings,
    experiments,
    outputs: trial.outputs.counts(progress.cases),
    groups: progress.groups.map(({ id }) => id),
    commitIntervalMs: trial.commitIntervalMs,
    durationMs: Math.round(trial.nowMs - trial.startMs),
    notes,
    output: final.output ?? [],
  };
}

async function brokerNotes(
  trial: Trial,
  cause: string | null,
  { explanation, hasWorked }: { explanation: Finding['explanation']; hasWorked: boolean },
): Promise<string[]> {
  const showsEvents = !hasWorked && cause !== 'broker-unavailable' && cause !== 'slow-handler';
  const events = showsEvents ? (await trial.cluster.backend('events', {})).events : [];
  const unintended = events.filter((each) => isProblem(each) && !isOwnRemoval(each));
  const problems = mostSevere(unintended, PROBLEMS_MAX);
  const notes = problems.map(({ message }) => `The broker saw: ${message}`);
  if (cause === 'partial') return notes;
  const omitted = [String(cause), ...problems.map(({ kind }) => kind)];
  return [...notes, ...(explanation ?? (await findingLinesOf(trial, omitted, problems)))];
}
