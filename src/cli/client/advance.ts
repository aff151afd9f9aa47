/** `ottla advance` */
import { type Command, InvalidArgumentError } from 'commander';
import { formatDuration } from '../../toolkit/client/duration.ts';
import { addExamples, type Select } from './client-command.ts';
import { durationMs } from './flags/flag-values.ts';

export function defineAdvance(advance: Command, select: Select): void {
  advance.argument('<duration>', 'such as 8d, 1h30m or 500ms', durationWithUnit).action((duration: number) =>
    select(async ({ http, output }) => {
      await http('advance', { duration });
      await output.done({ advancedMs: duration }, `Advanced by ${formatDuration(duration)}.`);
    }),
  );
  addExamples(
    advance,
    [
      ['ottla advance 8d', 'past the default retention of 7 days'],
      ['ottla advance 2m', 'past the timeout of open transactions'],
    ],
    'The broker must be ephemeral. The command returns when the work that became due is done.',
  );
}

/** `ottla advance 8` would succeed and change nothing that the user could see. */
function durationWithUnit(text: string): number {
  if (/^\d+$/.test(text)) throw new InvalidArgumentError(`It needs a unit, as in ${text}d, ${text}s or ${text}ms.`);
  return durationMs(text);
}
