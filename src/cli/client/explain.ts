/** `ottla explain` */

import type { Command } from 'commander';
import { linesOf, terminalLinesOf } from '../../toolkit/client/findings/finding-text.ts';
import { addExamples, type Select } from './client-command.ts';
import type { Context } from './context.ts';

export function defineExplain(explain: Command, select: Select): void {
  explain
    .argument('[group]', 'the group ID (default: every group)')
    .action((group: string | undefined) => select((context) => print(context, group)));
  addExamples(
    explain,
    [
      ['ottla explain billing', 'one group, even after its consumers have stopped'],
      ['ottla explain', 'every group, other consumers, and producers'],
    ],
    "This needs Ottla's HTTP API. The exit code is 0 even if it finds a problem.",
  );
}

async function print({ http, output }: Context, group: string | undefined): Promise<void> {
  const explanation = await http('explain', group === undefined ? {} : { group });
  const { findings } = explanation;
  if (findings.length === 0) {
    const sentence = 'No group was found, and no client that has reached this broker shows a known problem.';
    // Standard output has one line for each finding, so that a script can count them.
    if (!output.isTerminal && !output.isJson) return output.notice(sentence);
    return output.done(explanation, sentence);
  }
  const lines = output.isTerminal ? terminalLinesOf(findings, output.columns) : linesOf(findings);
  // A command that is pasted from a CI log must not change the broker on the default port instead.
  await output.result(
    explanation,
    lines.map((line) => output.worded(line)),
  );
}
