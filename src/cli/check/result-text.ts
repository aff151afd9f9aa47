/** The result of a check, for a terminal. */
import { counted } from '../../base/phrases.ts';
import { printable } from '../../base/printable.ts';
import type { CheckResult } from '../../toolkit/check/verdict.ts';

export function resultText(result: CheckResult): string {
  const { verdict, summary, timeline, remedy, warnings, experiments, outputs, notes, output } = result;
  const section = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];
  return [
    section("The end of the service's output:", output),
    [
      `${verdict}: ${summary}`,
      ...warnings.flatMap((each) => [`Warning (${each.cause}): ${each.evidence}`, `  Remedy: ${each.remedy}`]),
    ],
    timeline,
    remedy === null || remedy === warnings[0]?.remedy ? [] : [`Remedy: ${remedy}`],
    section(
      'Experiments:',
      experiments.map(({ name, state, description }) => `${name} (${state.replace('-', ' ')}): ${description}`),
    ),
    section(
      'Outputs:',
      outputs.map(
        ({ name, records, duplicates }) =>
          `${name}: ${counted(records, 'record')}, ${counted(duplicates, 'duplicate')}`,
      ),
    ),
    notes,
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map(printable).join('\n'))
    .join('\n\n');
}
