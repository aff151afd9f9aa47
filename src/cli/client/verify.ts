/** `ottla verify` */

import { type Command, Option } from 'commander';
import { errorMessage } from '../../base/error-text.ts';
import { counted, quoted } from '../../base/phrases.ts';
import { decodeTextFile, numberedLines } from '../../base/text-file.ts';
import { untestedBy } from '../../toolkit/client/delivery/untested.ts';
import { IDS_MAX } from '../../toolkit/control-api/delivery/operations.ts';
import type { DeliveryCheck, DeliveryGuarantee, DeliveryReport } from '../../toolkit/public/delivery.ts';
import { invalid, TestkitError } from '../../toolkit/public/errors.ts';
import { addExamples, addRegistryFlag, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { NegativeResultError } from './exit-codes.ts';
import { given, oneOf } from './flags/flag-values.ts';
import { readInput } from './input/standard-input.ts';

export interface DeliveryFlags {
  guarantee?: DeliveryGuarantee;
  id?: string;
  idHeader?: string;
  outputId?: string;
  outputIdHeader?: string;
  filter?: string;
  ordered?: boolean;
}

interface Flags extends DeliveryFlags {
  ids?: string;
}

const FILE_MIB_MAX = 64;

export function defineVerify(verify: Command, select: Select): void {
  verify
    .argument('<from-topic,…>', "the application's input topics, separated by commas")
    .argument('[to-topics...]', 'its output topics')
    .addOption(
      new Option('--ids <file>', 'the IDs that arrived outside Kafka, one per line (- for standard input)').conflicts([
        'outputId',
        'outputIdHeader',
      ]),
    );
  addDeliveryOptions(verify).action((from: string, to: string[], flags: Flags) =>
    select(async (context) => report(context, await checkOf(context, { from, to }, flags))),
  );
  addRegistryFlag(verify);
  addExamples(
    verify,
    [
      ['ottla verify orders paid orders.dlq', 'every order is in one of the two topics'],
      ['ottla verify orders paid --id value.id --guarantee exactly-once', ''],
      ['ottla verify orders --ids arrived.txt', 'compare with the rows of a database'],
    ],
    'Only committed records count. If the guarantee is violated, the exit code is 7.',
  );
}

export function addDeliveryOptions(command: Command): Command {
  return command
    .option('--guarantee <name>', 'at-least-once (default) or exactly-once', oneOf(['at-least-once', 'exactly-once']))
    .option('--id <expression>', "what identifies a record, such as 'value.id' (default: its key)")
    .addOption(new Option('--id-header <name>', 'the header that identifies a record').conflicts('id'))
    .option('--output-id <expression>', 'what identifies an output, if that differs')
    .addOption(new Option('--output-id-header <name>', 'the header that identifies an output').conflicts('outputId'))
    .option('--filter <expression>', 'only the inputs that match need an output')
    .option('--ordered', 'check the order within each key (default, if the output is a topic)')
    .option('--no-ordered', 'allow any order');
}

export function deliveryRules(flags: DeliveryFlags): Omit<DeliveryCheck, 'from' | 'to' | 'ids'> {
  const { guarantee, filter, ordered } = flags;
  const identity = (fields: Record<'expression' | 'header', string | undefined>) =>
    (fields.expression ?? fields.header) === undefined ? undefined : given(fields);
  const id = identity({ expression: flags.id, header: flags.idHeader });
  const outputId = identity({ expression: flags.outputId, header: flags.outputIdHeader });
  return given({ guarantee, filter, ordered, id, outputId });
}

async function checkOf(context: Context, topics: { from: string; to: string[] }, flags: Flags): Promise<DeliveryCheck> {
  const { ids } = flags;
  if ((topics.to.length === 0) === (ids === undefined)) {
    throw invalid('Give either the output topics, as in "ottla verify orders paid", or --ids.');
  }
  return {
    from: topics.from.split(','),
    ...(ids === undefined
      ? { to: topics.to.flatMap((each) => each.split(',')) }
      : { ids: await readIds(context, ids) }),
    ...deliveryRules(flags),
  };
}

async function readIds({ input }: Context, path: string): Promise<string[]> {
  const source = path === '-' ? 'standard input' : quoted(path);
  const unreadable = (reason: string) => invalid(`Cannot read the IDs from ${source}: ${reason}.`);
  const bytesMax = FILE_MIB_MAX * 1024 * 1024;
  const stream = path === '-' ? input() : process.getBuiltinModule('node:fs').createReadStream(path);
  const bytes = await readInput(stream, bytesMax).catch(({ cause }: TestkitError) => {
    throw unreadable(errorMessage(cause));
  });
  if (bytes.length > bytesMax) throw unreadable(`it exceeds the limit of ${FILE_MIB_MAX} MiB`);
  const text = decodeTextFile(bytes, (line, problem) => unreadable(`in line ${line}, ${problem}`));
  const ids: string[] = [];
  for (const [, line] of numberedLines(text)) {
    // Database shells pad their columns.
    const id = line.trim();
    if (id !== '' && ids.push(id) > IDS_MAX) throw unreadable(`it exceeds the limit of ${IDS_MAX} IDs`);
  }
  return ids;
}

async function report(context: Context, check: DeliveryCheck): Promise<void> {
  const { kafka, output } = context;
  let result = await kafka('verifyDelivery', check).catch(asViolation);
  if (result instanceof TestkitError || result.notes.length > 0 || (await hasUntestedChaos(context)))
    result = await withBrokerDetail(context, check, result);
  if (result instanceof TestkitError) {
    const { code, message, kafkaError } = result;
    await output.result({ error: { code, message, kafkaError } }, message.split('\n'));
    throw new NegativeResultError();
  }
  const { inputs, outputs, repeated, reordered, excluded, unmatched, notes } = result;
  if (!output.isJson) for (const note of notes) output.warn(note);
  await output.result(result, [
    `Delivered ${counted(inputs, 'input')} in ${counted(outputs, 'output')}: 0 lost, ${repeated} repeated, ${reordered} reordered, ${excluded} excluded, ${unmatched} unmatched.`,
  ]);
}

async function hasUntestedChaos({ http, session }: Context): Promise<boolean> {
  if (session.client.insight?.explain === undefined) return false;
  const status = await http('chaosStatus', {}).catch(() => null);
  return untestedBy(status?.run ?? null).length > 0;
}

type Outcome = DeliveryReport | TestkitError;

/** Only a broker has the history of chaos and knows what a reset deleted, so it repeats the check if it can. */
async function withBrokerDetail({ http, session }: Context, check: DeliveryCheck, own: Outcome): Promise<Outcome> {
  if (session.client.insight?.explain === undefined) return own;
  try {
    const detailed = await http('verifyDelivery', check).catch(asViolation);
    // The broker may see other records by now, or decode them with another registry.
    return totalsOf(detailed) === totalsOf(own) ? detailed : own;
  } catch (error) {
    if (error instanceof TestkitError) return own;
    throw error;
  }
}

function totalsOf(outcome: Outcome): string {
  return outcome instanceof TestkitError ? outcome.message.split('\n')[0]! : JSON.stringify({ ...outcome, notes: [] });
}

function asViolation(error: unknown): TestkitError {
  if (error instanceof TestkitError && error.code === 'OTTLA_DELIVERY_VIOLATED') return error;
  throw error;
}
