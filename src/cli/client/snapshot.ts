/** `ottla snapshot` */

import type { Command } from 'commander';
import { counted } from '../../base/phrases.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { writeOutputFile } from './output/output-file.ts';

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
    .command('list')
    .description('list the snapshots that the broker has')
    .action(() =>
      select(async ({ http, output }) => {
        const snapshots = await http('listSnapshots', {});
        const rows = snapshots.map(({ id, topics, records, bytes }) => [id, topics, records, bytes]);
        const columns = ['ID', 'TOPICS', 'RECORDS', 'BYTES'];
        await output.result(snapshots, output.table({ columns, rows }, 'There are no snapshots.'));
      }),
    );

  snapshot
    .command('export <file>')
    .description('write the current state to a file, for "ottla start --from"')
    .option('--id <id>', 'write this snapshot instead of the current state')
    .action((path: string, { id }: { id?: string }) => select((context) => exportSnapshot(context, path, id)));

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
    ['ottla snapshot export seeded.json', 'for "ottla start --from seeded.json"'],
  ]);
}

async function exportSnapshot({ http, output }: Context, path: string, givenId: string | undefined): Promise<void> {
  const id = givenId ?? (await http('snapshot', {})).id;
  try {
    writeOutputFile({ path, text: `${JSON.stringify(await http('exportSnapshot', { id }))}\n` });
  } finally {
    // A broker keeps only a limited number of snapshots. If it cannot be reached now, the file is still valid.
    if (givenId === undefined) await http('deleteSnapshot', { id }).catch(() => undefined);
  }
  await output.done({ file: path }, `Wrote the snapshot to ${path}.`);
}
