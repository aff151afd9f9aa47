/** `ottla advice` */
import type { Command } from 'commander';
import type { Advice } from '../../toolkit/public/delivery.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { NegativeResultError } from './exit-codes.ts';

export function defineAdvice(advice: Command, select: Select): void {
  defaultSubcommand(advice, 'list')
    .description('list the risks seen since the start or the last reset (the default)')
    .option('--check', 'exit with code 7 if there are any')
    .action(({ check = false }) => select((context) => list(context, check)));
  addExamples(
    advice,
    [
      ['ottla advice', 'after your application has run'],
      ['ottla advice --check', 'exit with code 7 if there is a risk'],
    ],
    "This needs Ottla's HTTP API.",
  );
}

async function list({ http, output }: Context, isCheck: boolean): Promise<void> {
  const entries = await http('advice', {});
  const columns = ['KIND', 'CLIENT', 'TOPIC', 'GROUP', 'SETTING', 'EVIDENCE'];
  const rows = entries.map((each) => [each.kind, each.clientId, each.topic, each.group, each.setting, each.evidence]);
  await output.result(
    entries,
    output.isTerminal && entries.length > 0
      ? entries.flatMap(paragraphOf).slice(1)
      : output.table({ columns, rows }, 'No risk has been seen since the start or the last reset.'),
  );
  if (isCheck && entries.length > 0) throw new NegativeResultError();
}

function paragraphOf({ kind, group, evidence, risk, remedy }: Advice): string[] {
  return [
    '',
    `${kind}: ${evidence}`,
    ...(group === null ? [] : [`  Group:  ${group}`]),
    `  Risk:   ${risk}`,
    `  Remedy: ${remedy}`,
  ];
}
