/** `ottla snapshot` */
import type { Command } from 'commander';
import { counted } from '../../base/phrases.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';

export function defineSnapshot(snapshot: Command, select: Select): void {
  defaultSubcommand(snapshot, 'create')
    .description("save the state in the broker's memory, and print the snapshot's ID (the default)")
    .action(() =>
      select(async ({ http, output }) => {
        const saved = await http('snapshot', {});
        const content = `${counted(saved.topics, 'topic')} and ${counted(saved.records, 'record')}`;
        await output.result(saved, [output.isTerminal ? `Saved snapshot ${saved.id} with ${content}.` : saved.id]);
      }),
    );
  snapshot
    .command('delete <id>')
    .description('free the memory of a snapshot')
    .action((id: string) =>
      select(async ({ http, output }) => {
        await http('deleteSnapshot', { id });
        await output.done({ id, deleted: true }, `Deleted snapshot ${id}.`);
      }),
    );
  addExamples(snapshot, [
    ['seeded=$(ottla snapshot)', 'in a pipe, only the ID is printed'],
    ['ottla reset "$seeded"', ''],
  ]);
}
