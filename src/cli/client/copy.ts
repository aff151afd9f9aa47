/** `ottla copy` */
import type { Command } from 'commander';
import { counted, quoted } from '../../base/phrases.ts';
import { checkedInput } from '../../toolkit/client/checked-input.ts';
import { decodeCursor } from '../../toolkit/client/copy/copy-cursor.ts';
import { copyRecords } from '../../toolkit/client/copy/copy-records.ts';
import { failuresSentence } from '../../toolkit/client/filter/failures.ts';
import { KAFKA_OPERATIONS } from '../../toolkit/control-api/kafka-operations.ts';
import type { CopyOptions, CopyStep } from '../../toolkit/public/copy.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { addExamples, addRegistryFlag, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { given, INT32_MAX, timeMs, wholeNumber } from './flags/flag-values.ts';
import { interruptibly } from './interruption.ts';
import { type Output, scanProgress } from './output/output.ts';
import { configuredPartitioner, PARTITIONER_HELP, partitionerOption } from './produce/partitioner-choice.ts';

type Copy = CopyOptions & { readonly topic: string };

export function defineCopy(copy: Command, select: Select): void {
  copy
    .argument('<from-topic>', 'the topic to read')
    .argument('<to-topic>', 'the topic to write to')
    .optionsGroup('Which records (default: all that are committed when the copy begins):')
    .option('--filter <expression>', "those that match, such as 'value.total > 10'")
    .option('--search <text>', 'those with this text in the key, the value or a header')
    .option('-p, --partition <number>', 'those in this partition', wholeNumber(0, INT32_MAX))
    .option('--start-offset <offset>', 'from this offset of each partition', wholeNumber(0))
    .option('--end-offset <offset>', 'before this offset of each partition', wholeNumber(0))
    .option('--since <time>', 'from a time, such as 2026-01-31T12:00Z, or an age such as 10m', timeMs)
    .option('--until <time>', 'before a time or an age', timeMs)
    .option('-n, --max <count>', 'at most this many', wholeNumber(1))
    .optionsGroup('Options:')
    .option('--keep-partitions', 'write to the partition of the same number (default: the key chooses)')
    .addOption(partitionerOption().conflicts('keepPartitions'))
    .option('--keep-timestamps', 'keep the timestamps (default: the current time)')
    .option(
      '--drop-header <name>',
      "leave out this header, or with 'prefix*' those that begin so; repeatable",
      (name: string, names: string[] = []) => [...names, name],
    )
    .option('--dry-run', 'count the records, and write nothing')
    .action((topic: string, to: string, flags: Omit<CopyOptions, 'to'> & { dropHeader?: string[] }) => {
      const {
        filter,
        search,
        partition,
        startOffset,
        endOffset,
        since,
        until,
        max,
        keepPartitions,
        keepTimestamps,
        dropHeader: dropHeaders,
        dryRun,
      } = flags;
      const selection = given({ filter, search, partition, startOffset, endOffset, since, until, max });
      const input = { topic, to, ...selection, ...given({ keepPartitions, keepTimestamps, dropHeaders, dryRun }) };

      select((context) => {
        const partitioner = keepPartitions === true ? undefined : (flags.partitioner ?? configuredPartitioner(context));
        return interruptibly(context.output, (interrupted) =>
          copyAll(context, { ...input, ...given({ partitioner }) }, interrupted),
        );
      });
    });
  addRegistryFlag(copy);

  addExamples(
    copy,
    [
      ['ottla copy orders-dlq orders --since 1h --drop-header attempt', 'retry recent dead letters'],
      ["ottla copy orders large --filter 'value.total > 10' --dry-run", ''],
      ['ottla copy orders backup --keep-partitions --keep-timestamps', ''],
    ],
    `Keys, values and headers are copied byte for byte. The originals stay where they are.\n\n${PARTITIONER_HELP}`,
  );
}

async function copyAll({ output, session }: Context, copy: Copy, interrupted: AbortSignal): Promise<void> {
  const missing: unknown = await session.client.topic(copy.to).then(
    () => null,
    (error: unknown) => error,
  );
  // Ctrl-C takes effect between two writes, so that the count of copied records is exact.
  const step = await copyRecords(
    session,
    checkedInput<'copyRecords'>(KAFKA_OPERATIONS.copyRecords, copy),
    (progress) => {
      output.progress(
        `Read ${scanProgress(progress)}: ${progress.copied} ${copy.dryRun === true ? 'found' : 'copied'}`,
      );
      return !interrupted.aborted;
    },
  );
  for (const note of step.notes) output.warn(note);
  if (step.copied > 0 && missing instanceof TestkitError && missing.code === 'OTTLA_NOT_FOUND') {
    output.warn(
      copy.dryRun === true ? missing.message : `Topic ${quoted(copy.to)} did not exist, so the copy created it.`,
    );
  }
  await report(output, copy, step);
}

async function report(output: Output, { topic, to, dryRun = false }: Copy, step: CopyStep): Promise<void> {
  const { copied, scanned, failures, notes, remaining, cursor } = step;
  const sentence = `${dryRun ? 'Would copy' : 'Copied'} ${counted(copied, 'record')} from ${quoted(topic)} to ${quoted(to)}.`;
  const failed = failuresSentence(failures);
  if (failed !== null && !output.isJson) output.warn(failed);
  const result = { copied, scanned, failures, ...(notes.length > 0 && { notes }) };
  if (cursor !== null) {
    const places = decodeCursor(cursor).ranges.map(
      ({ partition, offset }) => `partition ${partition} from offset ${offset}`,
    );
    output.warn(`Stopped early. ${sentence} Still to copy: ${places.join(', ')}.`);
    await output.result({ ...result, remaining }, []);
  } else if (dryRun) await output.result(result, [output.isTerminal ? sentence : String(copied)]);
  else await output.done(result, sentence);
}
