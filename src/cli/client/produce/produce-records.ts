/** The loop of `ottla produce`: split, parse, encode and write, until the input ends. */

import { counted, quoted } from '../../../base/phrases.ts';
import type { EncodedRecord } from '../../../toolkit/client/records/encoded-record.ts';
import { InputProgress } from '../../../toolkit/client/records/failed-write.ts';
import { Producer } from '../../../toolkit/client/records/producer.ts';
import { afterLookups } from '../../../toolkit/client/schemas/registered-messages.ts';
import { mayCarryId } from '../../../toolkit/client/schemas/schema-ids.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { RecordPosition } from '../../../toolkit/public/records.ts';
import type { Context } from '../context.ts';
import type { Separator } from '../flags/separators.ts';
import { asUtf8 } from '../input/input-encoding.ts';
import { splitInput, splitText } from '../input/split-input.ts';
import { checkedChunksOf, endOfInputKeys } from '../input/standard-input.ts';
import { splitJson } from './json-input.ts';
import { type PieceParser, parseAhead } from './parse-ahead.ts';
import { configuredPartitioner, warnOfStrayTombstones } from './partitioner-choice.ts';
import { encoderOf, type SchemaFlags, schemaIdWarner } from './produce-schemas.ts';
import { checkedLines, expiryPreventer, expiryWarner } from './produce-warnings.ts';
import { recordParser } from './record-input.ts';

export interface ProduceFlags extends SchemaFlags {
  delimiter?: Separator;
}

interface Input {
  /** One piece per record, in the groups in which they arrive. */
  readonly pieces: AsyncIterable<Buffer[]> | Buffer[][];
  /** Names the piece with this number, such as "line 3". */
  readonly nameOf: (number: number) => string;
}

export async function produceRecords(
  context: Context,
  { topic, values, flags }: { topic: string; values: readonly string[]; flags: ProduceFlags },
): Promise<void> {
  const { session, output } = context;
  const partitioner = flags.partition === undefined ? (flags.partitioner ?? configuredPartitioner(context)) : undefined;
  const producer = new Producer(session, { ...flags, partitioner, isStreaming: true, omitsPositions: !output.isJson });

  // A wrong schema, address or topic is reported before the command waits for input.
  const encoder = await encoderOf(context, topic, flags);
  const missing = await session.client.topic(topic, 'The other topics are').catch((error: unknown) => error);
  await producer.prepare([{ topic, records: [] }]);
  const { partitions } = (await producer.targets([topic]))[0]!.metadata;
  const isNew = missing instanceof TestkitError && missing.code === 'OTTLA_NOT_FOUND';
  if (isNew) {
    // The name of a broker's first topic cannot be a typing error for another.
    const { topics } = await session.client.retrying(() => session.client.metadata(null));
    if (topics.every(({ name, isInternal }) => isInternal || name === topic))
      output.notice(`This command has created topic ${quoted(topic)}.`);
    else output.warn(`${missing.message} This command has created ${quoted(topic)}.`);
  }
  if (flags.tombstone === true) warnOfStrayTombstones(context, partitioner);

  const hasValueSchema = encoder.schemaOf('value') !== undefined;
  const parseText = recordParser(flags, hasValueSchema, (number) => input.nameOf(number));
  const warnOfSchemaId = schemaIdWarner(context, flags);
  // An old --timestamp may be meant to expire.
  const checkExpiry = (isNew && flags.timestamp === undefined ? expiryPreventer : expiryWarner)(context, topic);
  const input: Input =
    values.length > 0
      ? { pieces: [values.map((value) => Buffer.from(value))], nameOf: numbered('value') }
      : await splitStandardInput(context, flags, hasValueSchema);
  const encoded = (given: EncodedRecord, piece: Buffer, name: string): EncodedRecord | Promise<EncodedRecord> =>
    afterLookups(() => {
      const written = encoder.encode(given, 0, name);
      warnOfSchemaId({ given, written, piece }, name);
      return written;
    });
  const parse: PieceParser<Buffer> = (piece, number) => {
    const given = parseText(piece, number);
    if (given === null || !(encoder.mayAffect(given) || mayCarryId(given))) return given;
    return encoded(given, piece, input.nameOf(number));
  };

  const progress = new InputProgress();
  try {
    for await (const { records, numbers } of parseAhead(input.pieces, parse, partitions.length)) {
      if (records.length === 0) continue;
      const nameOf = (index: number): string => input.nameOf(numbers[index]!);
      if (flags.json === true || flags.timestamp !== undefined) await checkExpiry(records, nameOf);
      const positions = await progress.track(numbers, () => producer.send({ topic, records, nameOf }));

      if (output.isJson) await output.print(positions.map(positionLine).join(''));
      if (values.length === 0 && context.input().isTTY !== true)
        output.progress(`Wrote ${counted(progress.written, 'record')}`);
    }
  } catch (error) {
    if (!(error instanceof TestkitError)) throw error;
    throw progress.failure(error, {
      nameOf: input.nameOf,
      count: values.length || Infinity,
      advice: adviceOn(error, flags),
    });
  } finally {
    output.clearProgress();
    if (values.length === 0) context.input().destroy();
  }

  if (!output.isJson) await output.done(null, `Wrote ${counted(progress.written, 'record')} to ${quoted(topic)}.`);
}

/** This is faster than JSON.stringify. The name of a topic needs no escapes, and has nothing that a terminal acts on. */
function positionLine({ topic, partition, offset, timestamp }: RecordPosition): string {
  return `{"topic":"${topic}","partition":${partition},"offset":${offset},"timestamp":${timestamp}}\n`;
}

const numbered = (unit: string) => (number: number) => `${unit} ${number}`;

async function splitStandardInput(context: Context, flags: ProduceFlags, hasValueSchema: boolean): Promise<Input> {
  const { delimiter, json, valueFormat } = flags;
  const isText = (delimiter !== '' && !Buffer.isBuffer(delimiter)) || hasValueSchema || valueFormat !== undefined;
  const remedy = "Save it as UTF-8, or write it unchanged as one record with --delimiter ''.";
  const stdin = context.input();
  if (stdin.isTTY === true) context.output.hint(`Type one record per line. Press ${endOfInputKeys()} to finish.`);
  const bytes = isText ? asUtf8(checkedChunksOf(stdin), remedy) : checkedChunksOf(stdin);
  const split = isText ? splitText : splitInput;
  if (delimiter !== undefined) return { pieces: split(bytes, Buffer.from(delimiter)), nameOf: numbered('record') };
  if (json !== true) return { pieces: checkedLines(context, bytes), nameOf: numbered('line') };
  const { pieces, isArray } = await splitJson(bytes);
  return { pieces, nameOf: isArray ? (number) => `records[${number - 1}]` : numbered('line') };
}

function adviceOn({ code, kafkaError }: TestkitError, { keepPartitions, partition }: ProduceFlags): string[] {
  const lacksPartition = code === 'OTTLA_INVALID_ARGUMENT' && kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION';
  if (!lacksPartition || keepPartitions !== true || partition !== undefined) return [];
  return ['Create the topic with enough partitions, or leave out --keep-partitions.'];
}
