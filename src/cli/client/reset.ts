/** `ottla reset` */
import type { Command } from 'commander';
import { refuseMisspeltTopics } from '../../toolkit/control-api/reset/kept-topics.ts';
import type { ResetOptions } from '../../toolkit/public/snapshots.ts';
import { addExamples, type Select } from './client-command.ts';
import { given } from './flags/flag-values.ts';

export function defineReset(reset: Command, select: Select): void {
  reset
    .argument('[snapshot]', 'an ID that "ottla snapshot" printed (default: the state at startup)')
    .option('--delete-topics', 'delete the topics that were created since, instead of emptying them')
    .option('--keep-topics <topic,…>', 'leave these topics alone, besides _schemas; repeatable', collectTopics)
    .option('--schemas', "also restore the schema registry's subjects; no id is reused")
    .action((snapshot: string | undefined, { deleteTopics, keepTopics, schemas }: ResetOptions) =>
      select(async ({ http, output }) => {
        if (keepTopics !== undefined) {
          const existing = (await http('listTopics', {})).map(({ name }) => name);
          refuseMisspeltTopics(keepTopics, existing);
        }
        await http('reset', given({ snapshot, deleteTopics, keepTopics, schemas }));
        const target = snapshot === undefined ? 'the state at startup' : `snapshot ${snapshot}`;
        await output.done({ reset: true, snapshot: snapshot ?? null }, `Reset to ${target}.`);
      }),
    );
  addExamples(
    reset,
    [
      ['ottla reset', 'to the topics and seeds given at startup'],
      ['ottla reset "$seeded"', 'to the result of seeded=$(ottla snapshot)'],
      ['ottla reset --keep-topics jobs,users', 'without touching these two topics'],
    ],
    'This deletes records, including those that a data directory had before the start, so the broker must be ephemeral or have ottla.reset.enable=true. Clients stay connected.',
  );
}

function collectTopics(text: string, topics: readonly string[] = []): string[] {
  return [...topics, ...text.split(',')];
}
