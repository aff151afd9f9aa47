/** The result of a check. */
import { counted } from '../../base/phrases.ts';

export interface ExperimentResult {
  readonly name: string;
  readonly state: 'met' | 'missed' | 'failed' | 'not-tried';
  readonly description: string;
}

export interface Finding {
  readonly verdict: 'PASS' | 'FAIL' | 'INCONCLUSIVE';
  /** The experiment that failed, or what was missing. */
  readonly cause: string | null;
  readonly summary: string;
  readonly timeline: readonly string[];
  readonly remedy: string | null;
  /** Whether this is a PASS that only `--no-strict` gives. */
  readonly partial?: boolean;
  /** The end of the service's output, if it has stopped working or the verdict is INCONCLUSIVE. */
  readonly output?: readonly string[];
  /** What `explain` found when the service stopped working. */
  readonly explanation?: readonly string[];
}

/** A bug that loses no record. */
export interface Warning {
  readonly cause: 'stalled' | 'unclean-stop';
  readonly evidence: string;
  readonly remedy: string;
}

export interface OutputCount {
  readonly name: string;
  /** The number of inputs that arrived here. */
  readonly records: number;
  /** The number of further copies of those. */
  readonly duplicates: number;
}

export interface Pass {
  readonly claim: string;
  /** Each of these says what was not tested. */
  readonly gaps: readonly string[];
  readonly remarks: readonly string[];
}

/** What `--json` prints. */
export interface CheckResult extends Required<Omit<Finding, 'explanation'>> {
  readonly warnings: readonly Warning[];
  readonly outputs: readonly OutputCount[];
  readonly experiments: readonly ExperimentResult[];
  readonly groups: readonly string[];
  readonly commitIntervalMs: number | null;
  readonly durationMs: number;
  readonly notes: readonly string[];
}

type Missing =
  | 'never-connected'
  | 'no-group'
  | 'no-output'
  | 'no-commit'
  | 'crashes'
  | 'stuck'
  | 'slow-handler'
  | 'survived-kill'
  | 'ids-command'
  | 'feed-command'
  | 'saved-command'
  | 'dependency-bypassed'
  | 'dependency-unreachable'
  | 'only-dead-letters'
  | 'unnamed-topic'
  | 'partial'
  | 'time-limit'
  | 'broker-unavailable';

export class Inconclusive extends Error {
  readonly missing: Missing;
  readonly evidence: Pick<Finding, 'output' | 'explanation'> | undefined;

  constructor(missing: Missing, summary: string, evidence?: Inconclusive['evidence']) {
    super(summary);
    this.evidence = evidence;
    this.missing = missing;
  }
}

/** Gives the verdict after no experiment has failed. */
export function conclude(
  results: readonly ExperimentResult[],
  { claim, gaps, remarks, acceptsGaps }: Pass & { acceptsGaps: boolean },
): Finding {
  const missed = results.filter(({ state }) => state === 'missed');
  const allGaps = [
    ...gaps,
    ...missed.map(({ name, description }) => `The experiment ${name} decided nothing. ${description}`),
  ];
  const partial = allGaps.length > 0;
  if (partial && !acceptsGaps) {
    throw new Inconclusive(
      'partial',
      `no loss was found, but the check has gaps. ${allGaps.join(' ')} To accept a gap that you cannot close, add --no-strict.`,
    );
  }
  // The first result is that of the run without faults.
  const faults = results.slice(1).filter(({ state }) => state === 'met').length;
  const summary = [`${claim} in ${counted(faults, 'experiment')} with faults.`, ...allGaps, ...remarks].join(' ');
  return { verdict: 'PASS', cause: null, summary, timeline: [], remedy: null, partial };
}

/** Turns a warning into a FAIL. */
export function withWarnings(finding: Finding, warnings: readonly Warning[]): Finding {
  const [first] = warnings;
  if (first === undefined || finding.verdict === 'FAIL') return finding;
  const causes = warnings.map(({ cause }) => cause).join(' and ');
  const summary = `it has ${counted(warnings.length, 'warning')} (${causes}). Without --fail-on-warning, the verdict is ${finding.verdict}: ${finding.summary}`;
  return { ...finding, verdict: 'FAIL', cause: first.cause, remedy: first.remedy, summary, partial: false };
}
