/** The result of a check, and its text. */
import { printable } from '../../base/printable.ts';

export const EXIT_CODES = { PASS: 0, FAIL: 7, INCONCLUSIVE: 8 } as const;

export interface ExperimentResult {
  readonly name: string;
  readonly state: 'met' | 'missed' | 'failed' | 'not-tried';
  readonly description: string;
}

export interface Finding {
  readonly verdict: keyof typeof EXIT_CODES;
  /** The experiment that failed, or what was missing. */
  readonly cause: string | null;
  readonly summary: string;
  readonly timeline: readonly string[];
  readonly remedy: string | null;
}

/** What `--json` prints. */
export interface CheckResult extends Finding {
  readonly experiments: readonly ExperimentResult[];
  readonly groups: readonly string[];
  readonly commitIntervalMs: number | null;
  readonly durationMs: number;
  readonly notes: readonly string[];
  /** The end of the service's output, if the verdict is INCONCLUSIVE. */
  readonly output: readonly string[];
}

type Missing =
  | 'never-connected'
  | 'no-group'
  | 'no-output'
  | 'no-commit'
  | 'crashes'
  | 'stuck'
  | 'survived-kill'
  | 'ids-command'
  | 'experiment-missed';

export class Inconclusive extends Error {
  readonly missing: Missing;

  constructor(missing: Missing, summary: string) {
    super(summary);
    this.missing = missing;
  }
}

export function resultText({ verdict, summary, timeline, remedy, experiments, notes, output }: CheckResult): string {
  const section = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];
  return [
    [`${verdict}: ${summary}`],
    timeline,
    remedy === null ? [] : [`Remedy: ${remedy}`],
    section(
      'Experiments:',
      experiments.map(({ name, state, description }) => `${name} (${state.replace('-', ' ')}): ${description}`),
    ),
    notes,
    section("The end of the service's output:", output),
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map(printable).join('\n'))
    .join('\n\n');
}
