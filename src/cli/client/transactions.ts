/** `ottla transactions` */

import type { Command } from 'commander';
import { quoted } from '../../base/phrases.ts';
import { flagWith, ottlaClient, type Suggestion, wording } from '../../base/suggestion.ts';
import {
  fenceProducer,
  hangingAt,
  type TransactionPosition,
  transactionOf,
} from '../../toolkit/client/admin/transactions/abort.ts';
import { checkedInput } from '../../toolkit/client/checked-input.ts';
import { listed, partitionName } from '../../toolkit/client/phrases.ts';
import { transactionOperations } from '../../toolkit/control-api/transactions/operations.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { TransactionPartition } from '../../toolkit/public/transactions.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { INT32_MAX, wholeNumber } from './flags/flag-values.ts';
import { addYesFlag, type ConfirmationFlags, confirm } from './input/confirmation.ts';
import { durationCell } from './output/duration-cell.ts';

export function defineTransactions(transactions: Command, select: Select): void {
  defaultSubcommand(transactions, 'list')
    .description('list the open transactions, oldest first (the default)')
    .option('--hanging', 'only those that no coordinator will ever end')
    .action(({ hanging = false }) => select((context) => list(context, hanging)));
  const abort = transactions
    .command('abort [transactional-id]')
    .description('abort a transaction and fence its producer, or abort a hanging one')
    .option('--topic <topic>', 'the topic of a hanging transaction')
    .option('--partition <number>', 'its partition', wholeNumber(0, INT32_MAX))
    .option('--start-offset <offset>', 'its first offset', wholeNumber(0))
    .action((id: string | undefined, flags: Partial<TransactionPosition> & ConfirmationFlags) => {
      const { topic, partition, startOffset } = flags;
      if (id !== undefined && (topic ?? partition ?? startOffset) === undefined) {
        select((context) => abortById(context, id, flags));
      } else if (id === undefined && topic !== undefined && partition !== undefined && startOffset !== undefined) {
        select((context) => abortAt(context, { topic, partition, startOffset }, flags));
      } else {
        transactions.error(
          'error: give either a transactional ID, or --topic, --partition and --start-offset of a hanging transaction.',
        );
      }
    });
  addYesFlag(abort);
  addExamples(transactions, [
    ['ottla transactions', ''],
    ['ottla transactions abort billing-1', ''],
    ['ottla transactions abort --topic orders --partition 0 --start-offset 42', ''],
  ]);
}

async function list({ kafka, output }: Context, onlyHanging: boolean): Promise<void> {
  const open = await kafka('listTransactions', {});
  const hanging = open.filter(({ state }) => state === 'Hanging');
  const shown = onlyHanging ? hanging : open;
  const positionOf = (each: TransactionPartition): string =>
    `${partitionName(each)}${each.startOffset === null ? '' : `@${each.startOffset}`}`;
  const rows = shown.map(({ transactionalId, producerId, state, ageMs, timeoutMs, partitions }) => [
    transactionalId,
    producerId,
    state,
    durationCell(output, ageMs),
    durationCell(output, timeoutMs),
    output.isTerminal ? listed(partitions, positionOf) : partitions.map(positionOf).join(','),
  ]);
  const columns = ['ID', 'PRODUCER', 'STATE', 'AGE', 'TIMEOUT', 'PARTITIONS'];
  await output.result(
    shown,
    output.table({ columns, rows }, `There are no ${onlyHanging ? 'hanging' : 'open'} transactions.`),
  );
  const first = hanging[0]?.partitions[0];
  if (first !== undefined)
    output.hint(wording`A hanging transaction never times out. Abort it in each partition: ${abortCommand(first)}`);
}

function abortCommand({ topic, partition, startOffset }: TransactionPartition): Suggestion {
  const position = ['--partition', String(partition), '--start-offset', String(startOffset)];
  return ottlaClient('transactions', 'abort', ...flagWith('--topic', topic), ...position);
}

async function abortById(context: Context, transactionalId: string, flags: ConfirmationFlags): Promise<void> {
  const { kafka, output } = context;
  const { client } = context.session;
  checkedInput(transactionOperations.abortTransaction, { transactionalId });
  const name = quoted(transactionalId);
  /** The start time identifies the ongoing transaction. It is null if there is none. */
  const ongoingSinceMs = async (): Promise<number | null> => {
    const found = await client.retrying(() => transactionOf(client, transactionalId));
    return found.transactionState === 'Ongoing' ? found.transactionStartTimeMs : null;
  };
  let confirmedSinceMs: number | null | undefined;
  await confirm(context, flags, async () => {
    confirmedSinceMs = await ongoingSinceMs();
    return confirmedSinceMs === null
      ? `${name} has no ongoing transaction. Fence its producer anyway?`
      : `Abort the transaction of ${name}, discard its records and fence its producer?`;
  });
  const sinceMs = await ongoingSinceMs();
  if (confirmedSinceMs !== undefined && confirmedSinceMs !== sinceMs) {
    throw new TestkitError(
      'OTTLA_REQUEST_FAILED',
      `Nothing was changed, because ${name} has ended or begun a transaction since the question. To fence its producer in any state, add --yes.`,
    );
  }
  const aborted = sinceMs !== null;
  await (aborted ? kafka('abortTransaction', { transactionalId }) : fenceProducer(client, transactionalId));
  await output.done(
    { transactionalId, aborted },
    aborted
      ? `Aborted the transaction of ${name}, and fenced its producer.`
      : `Fenced the producer of ${name}, which had no ongoing transaction.`,
  );
  if ((await client.retrying(() => transactionOf(client, transactionalId))).transactionState === 'PrepareAbort')
    output.warn('The abort is decided, and completes when each of its partitions has a leader.');
  if (aborted) return;
  const open = await kafka('listTransactions', {});
  const left = open.find((each) => each.state === 'Hanging' && each.transactionalId === transactionalId);
  if (left !== undefined)
    output.warn(wording`${name} still has a hanging transaction. Run: ${abortCommand(left.partitions[0]!)}`);
}

async function abortAt(context: Context, position: TransactionPosition, flags: ConfirmationFlags): Promise<void> {
  const { client } = context.session;
  const subject = `the hanging transaction at offset ${position.startOffset} of ${partitionName(position)}`;
  await confirm(context, flags, async () => {
    await client.retrying(() => hangingAt(client, position));
    return `Abort ${subject}, and discard its records?`;
  });
  await context.kafka('abortTransaction', position);
  await context.output.done({ ...position, aborted: true }, `Aborted ${subject}.`);
}
