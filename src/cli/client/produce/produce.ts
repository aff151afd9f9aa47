/** `ottla produce` */

import { type Command, Option } from 'commander';
import { BINARY_FORMATS } from '../../../base/binary-formats.ts';
import { hasSchema } from '../../../toolkit/client/schemas/schema-options.ts';
import { compressionTypes } from '../../../wire/records/record-batch.ts';
import { addExamples, addRegistryFlag, type Select } from '../client-command.ts';
import { collectPair, INT32_MAX, oneOf, subjectOrId, timeMs, wholeNumber } from '../flags/flag-values.ts';
import { collectHeaderFormat } from '../flags/record-formats.ts';
import { keySeparator, separator } from '../flags/separators.ts';
import { PARTITIONER_HELP, partitionerOption } from './partitioner-choice.ts';
import { type ProduceFlags, produceRecords } from './produce-records.ts';

export function defineProduce(produce: Command, select: Select): void {
  const textOnly = (option: Option) => option.conflicts('json');
  produce
    .argument('<topic>')
    .argument('[values...]', 'one record each (default: one record for each line of standard input)')
    .option('-k, --key <key>', 'the key of every record')
    .addOption(
      textOnly(new Option('--key-separator <text>', 'split each record into key and value at this text'))
        .argParser(keySeparator)
        .conflicts('key'),
    )
    .option('-H, --header <name=value>', 'add a header to every record; repeatable', collectPair)
    .option(
      '-p, --partition <number>',
      "the partition (default: the partitioner's choice for the key, or 0)",
      wholeNumber(0, INT32_MAX),
    )
    .addOption(partitionerOption().conflicts('partition'))
    .addOption(
      new Option('--spread', 'distribute records without a key over all partitions, round-robin').conflicts([
        'partition',
        'key',
      ]),
    )
    .option('-z, --compression <codec>', 'none (the default), gzip, snappy, lz4 or zstd', oneOf(compressionTypes))
    .option('--timestamp <time>', 'the time of every record, such as 2026-01-31T12:00Z, or an age such as 10m', timeMs)
    .addOption(
      textOnly(new Option('--tombstone', 'write a null value for --key, or for each key in the input')).conflicts(
        'keySeparator',
      ),
    )
    .addOption(textOnly(new Option('--null <text>', 'write null for a key or value that equals this text')))
    .addOption(
      textOnly(
        new Option('--delimiter <text>', "split the input at this text, such as '\\0'; with '', do not split it"),
      ).argParser(separator),
    )
    .option('--json', 'read records as JSON Lines or a JSON array, and print their positions as JSON Lines')
    .option('--keep-partitions', 'with --json, write each record of "ottla consume --json" to its original partition');

  defineFormats(produce);
  produce
    .option(
      '--key-schema <subject|id>',
      "encode each key, which must be JSON, with this subject's latest schema (default: the topic's mapping or subject)",
      subjectOrId,
    )
    .option('--value-schema <subject|id>', 'the same for each value', subjectOrId)
    .option(
      '--key-message <name>',
      "the Protobuf message of each key (default: a decoded record's own, or the schema's first)",
    )
    .option('--value-message <name>', 'the same for each value')
    .option('--keep-schema-ids', "the input's schema ids are valid in this cluster's registry, so do not check them")
    .option('--schema-id-in <place>', 'prefix (the default), header or none', oneOf(['prefix', 'header', 'none']))
    .option('--no-topic-schema', "do not encode with the topic's mapping or subject")
    .action((topic: string, values: string[], flags: ProduceFlags) => {
      if (flags.keepPartitions === true && flags.json !== true) produce.error('error: --keep-partitions needs --json.');
      if (flags.schemaIdIn === 'none' && !hasSchema(flags))
        produce.error('error: --schema-id-in none needs --key-schema or --value-schema.');

      const isOneTombstone = flags.tombstone === true && flags.key !== undefined;
      if (isOneTombstone && values.length > 0)
        produce.error('error: a tombstone has no value. Give either --key or a list of keys.');
      select((context) => produceRecords(context, { topic, values: isOneTombstone ? [''] : values, flags }));
    });
  addRegistryFlag(produce);

  addExamples(
    produce,
    [
      ['ottla produce greetings hello', ''],
      [`ottla produce orders '{"total":12}' --key a --header source=test`, ''],
      ['ottla produce prices --key apples --tombstone', ''],
      ['ottla produce prices --key-separator : < prices.txt', ''],
      ['ottla produce logs --spread --compression zstd < app.log', ''],
      ['ottla produce orders --json < orders.jsonl', ''],
      [`ottla produce orders '{"total":12}' --value-schema shop.Order`, ''],
    ],
    `With --json, each line is a record such as {"key":"a","value":{"total":12},"headers":{"source":"test"}}.\n\n${PARTITIONER_HELP}`,
  );
}

function defineFormats(produce: Command): void {
  const format = (field: string, help: string) =>
    new Option(`--${field}-format <format>`, help).argParser(oneOf(BINARY_FORMATS)).conflicts(`${field}Schema`);
  produce
    .addOption(format('key', `write each key as ${BINARY_FORMATS.join(', ')}`))
    .addOption(format('value', 'the same for each value'))
    .option('--header-format <name=format>', 'the same for a header; repeatable', collectHeaderFormat);
}
