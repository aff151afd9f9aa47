/** Puts the parts of a finding together, for every front end that shows one. */
import { counted, wrapped } from '../../../base/phrases.ts';
import { commandLine, ottlaClient, render, type Wording, wording } from '../../../base/suggestion.ts';
import type { Finding } from '../../public/explain.ts';

const LINES_MAX = 20;

export type Remedy = Pick<Finding, 'remedy' | 'command' | 'commandPurpose' | 'remedyWithoutCommand'>;

/** A name that no shell can take gets no command. */
export function remedyWith(advice: string, commandPurpose: string, command: readonly string[]): Remedy {
  if (commandLine(ottlaClient(...command)) === null) return { remedy: advice };
  const parts = { remedyWithoutCommand: advice, commandPurpose, command };
  return { remedy: render(remedyOf({ remedy: '', ...parts })), ...parts };
}

export function remedyOf(parts: Remedy): Wording {
  if (parts.command === undefined) return parts.remedy;
  return wording`${introductionOf(parts)} ${ottlaClient(...parts.command)}`;
}

export function withoutCommand({ command, commandPurpose, remedyWithoutCommand, ...finding }: Finding): Finding {
  return { ...finding, remedy: remedyWithoutCommand ?? finding.remedy };
}

export function lineOf(finding: Finding): Wording {
  return wording`${headOf(finding)}${finding.remedy && ' '}${remedyOf(finding)}`;
}

/** Returns one line for each finding, up to a limit. */
export function linesOf(findings: readonly Finding[]): Wording[] {
  const { shown, omission } = limited(findings);
  return [...shown.map(lineOf), ...omission];
}

/** Returns the cause, the remedy and the command of each finding on separate lines. A command is never wrapped. */
export function terminalLinesOf(findings: readonly Finding[], columns: number): Wording[] {
  const { shown, omission } = limited(findings);
  const blocks = shown.map((each): Wording[] => {
    const cause = wrapped(headOf(each), columns);
    if (each.command === undefined) return [...cause, ...wrapped(each.remedy, columns)];
    return [...cause, ...wrapped(introductionOf(each), columns), ottlaClient(...each.command)];
  });
  return [...blocks, ...omission.map((line) => [line])].flatMap((block, index) =>
    index === 0 ? block : ['', ...block],
  );
}

function headOf({ problem, message }: Finding): string {
  return `${problem ? 'Problem' : 'Note'}: ${message}`;
}

/** Returns the words of a remedy that precede its command. */
function introductionOf({ remedyWithoutCommand: advice, commandPurpose }: Remedy): string {
  return `${advice ? `${advice} ` : ''}${commandPurpose ?? 'Run'}:`;
}

function limited(findings: readonly Finding[]): { shown: readonly Finding[]; omission: string[] } {
  if (findings.length <= LINES_MAX) return { shown: findings, omission: [] };
  const shown = findings.slice(0, LINES_MAX - 1);
  return { shown, omission: [`This leaves out ${counted(findings.length - shown.length, 'finding')}.`] };
}
