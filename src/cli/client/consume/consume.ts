/** `ottla consume`. Without `--group` it commits no offsets, so it does not disturb the application. */

import { type Command, InvalidArgumentError, Option } from 'commander';
import { BINARY_FORMATS } from '../../../base/binary-formats.ts';
import { ottlaClient, type Wording, wording } from '../../../base/suggestion.ts';
import { addExamples, addRegistryFlag, type Select } from '../client-command.ts';
import { usageText } from '../connection/connection-flags.ts';
import type { Context } from '../context.ts';
import { INT32_MAX, oneOf, subjectOrId, timeMs, timeoutMs, wholeNumber } from '../flags/flag-values.ts';
import { collectHeaderFormat } from '../flags/record-formats.ts';
import { keySeparator, separator } from '../flags/separators.ts';
import { type ConsumeFlags, consumeRecords } from './consume-records.ts';
import { blockedRecordsNote } from './open-transactions.ts';
import { FIELDS, parseTemplate, TOKENS_HELP } from './record-template.ts';

const GROUP_BYTES_MAX = 0x7fff;

export function defineConsume(consume: Command, select: Select): void {
  const starts = ['fromBeginning', 'offset', 'last', 'since'];
  const start = (option: Option) => option.conflicts(starts.filter((name) => name !== option.attributeName()));
  const textOnly = (option: Option) => option.conflicts('json');

  consume
    .argument('<topics...>')
    .optionsGroup('Where to start (default: after the newest record):')
    .addOption(start(new Option('--from-beginning', 'at the oldest record')))
    .addOption(start(new Option('--offset <offset>', 'at this offset').argParser(wholeNumber(0))))
    .addOption(
      start(
        new Option('--last <count>', 'this many records before the end of each partition').argParser(wholeNumber(0)),
      ),
    )
    .addOption(
      start(
        new Option('--since <time>', 'at a time, such as 2026-01-31T12:00Z, or an age such as 10m').argParser(timeMs),
      ),
    )
    .optionsGroup('When to stop (default: at Ctrl-C):')
    .option('-n, --max <count>', 'after printing this many records', wholeNumber(1))
    .option('-e, --until-end', 'at the end of the log; the default start is then the oldest record')
    .option('--until <time>', 'before a time or an age; the default start is then the oldest record', timeMs)
    .option('--timeout <seconds>', 'after this long; it is an error if one of the above is not reached', timeoutMs);

  consume
    .optionsGroup('Output:')
    .option('--json', 'print JSON Lines, which "ottla produce --json" reads without loss')
    .addOption(
      new Option('--encoding <base64>', 'print JSON Lines with fixed fields, and all data in base64')
        .argParser(oneOf(['base64']))
        .implies({ json: true }),
    )
    .addOption(
      textOnly(
        new Option('--print <field,…>', `print these fields, separated by tabs: ${FIELDS.join(', ')}`),
      ).argParser((text) => text.split(',').map(oneOf(FIELDS))),
    )
    .addOption(
      textOnly(new Option('-f, --format <text>', "print this for each record, such as '%p:%o %k %s\\n'"))
        .argParser(parseTemplate)
        .conflicts(['print', 'keySeparator', 'delimiter']),
    )
    .addOption(
      textOnly(new Option('--key-separator <text>', 'print the key and this text before the value')).argParser(
        keySeparator,
      ),
    )
    .addOption(
      textOnly(new Option('--delimiter <text>', "print this after each record (default '\\n')")).argParser(separator),
    )
    .addOption(textOnly(new Option('--null <text>', 'print this for a null key or value (default null)')))
    .option(
      '--decode',
      'print data with a schema, and internal topics, as JSON (the default on a terminal, or with --registry)',
    )
    .option('--no-decode', 'print the stored bytes, also on a terminal')
    .option('--schema-id-in <place>', 'none decodes records that have no schema id', oneOf(['none']))
    .option('--key-schema <subject|id>', 'with --schema-id-in none, the schema of each key', subjectOrId)
    .option('--value-schema <subject|id>', 'the same for each value', subjectOrId)
    .option('--key-message <name>', "the Protobuf message of each key (default: the schema's first)")
    .option('--value-message <name>', 'the same for each value')
    .option('--key-format <format>', `read each key as ${BINARY_FORMATS.join(', ')}`, oneOf(BINARY_FORMATS))
    .option('--value-format <format>', 'the same for each value', oneOf(BINARY_FORMATS))
    .option('--header-format <name=format>', 'the same for a header; repeatable', collectHeaderFormat)
    .optionsGroup('Options:')
    .option('--filter <expression>', "print only the records that match, such as 'value.total > 10'")
    .option('--search <text>', 'print only the records with this text in the key, the value or a header')
    .option('-g, --group <group>', 'join this consumer group, start at its offsets, and commit', groupName)
    .option('-p, --partition <number,…>', 'read only these partitions', collectPartitions)
    .option(
      '--isolation <level>',
      'read_committed (the default) or read_uncommitted',
      oneOf(['read_committed', 'read_uncommitted']),
    )
    .action((topics: string[], flags: ConsumeFlags) => {
      if (((flags.keySchema ?? flags.valueSchema) === undefined) !== (flags.schemaIdIn === undefined))
        consume.error('error: give --schema-id-in none together with --key-schema or --value-schema.');
      const conflict = conflictIn(flags);
      if (conflict !== null) consume.error(usageText(consume.parent!.args, ['error: ', conflict]));
      select(async (context) => {
        await consumeRecords(context, [...new Set(topics)], flags);
        await explainEarlyEnd(context, new Set(topics), flags);
      });
    });
  addRegistryFlag(consume);

  addExamples(
    consume,
    [
      ['ottla consume orders --from-beginning', 'all records, and then new ones'],
      ['ottla consume orders --until-end --json', 'all records, and then exit'],
      ['ottla consume orders --until-end --decode', 'decoded with their schemas'],
      ['ottla consume orders --max 1 --timeout 10', 'wait for the next record'],
      ['ottla consume orders --last 5 --print offset,key,value', ''],
      ["ottla consume orders -e --filter 'value.total > 10'", ''],
      ["ottla consume orders refunds -g audit -f '%t %s\\n'", ''],
    ],
    TOKENS_HELP,
  );
}

async function explainEarlyEnd(
  { session, output }: Context,
  topics: Iterable<string>,
  flags: ConsumeFlags,
): Promise<void> {
  if (flags.untilEnd !== true || flags.isolation === 'read_uncommitted') return;
  for (const topic of topics) {
    const note = await blockedRecordsNote(session, topic, flags.partition);
    if (note !== null) output.warn(note);
  }
}

function collectPartitions(text: string, partitions: readonly number[] = []): number[] {
  return [...new Set([...partitions, ...text.split(',').map(wholeNumber(0, INT32_MAX))])];
}

function groupName(text: string): string {
  if (text !== '' && Buffer.byteLength(text) <= GROUP_BYTES_MAX) return text;
  throw new InvalidArgumentError(`It must be a name of 1 to ${GROUP_BYTES_MAX} bytes.`);
}

function conflictIn({ group, partition, offset, last, since, until }: ConsumeFlags): Wording | null {
  if (since !== undefined && until !== undefined && until <= since) return '--until must be later than --since.';
  if (group === undefined) return null;
  if (partition !== undefined)
    return '--partition cannot be used with --group, because the group assigns the partitions.';
  if ((offset ?? last ?? since) === undefined) return null;
  return wording`--offset, --last and --since cannot be used with --group, which starts at its committed offsets. Move those with "${ottlaClient('groups', 'seek')}".`;
}
