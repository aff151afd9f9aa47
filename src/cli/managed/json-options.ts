/** Parses `--options`: the options of `Broker.start` as JSON. No message here quotes the text, which holds passwords. */
import { errorMessage } from '../../base/error-text.ts';
import { runToCompletion } from '../../base/steps.ts';
import { decodeTextFile } from '../../base/text-file.ts';
import { isTooLarge, readLimited } from '../../io/limited-read.ts';
import { invalidOption } from '../../local/checked-options.ts';
import { readSnapshotFile } from '../../local/snapshot-file.ts';
import { isCallback, OPTION_ROWS } from '../../local/start/option-table.ts';
import { checkSource, type DefinedOptions, withTopicDefinitions } from '../../local/start-options.ts';
import { RecordSource } from '../../toolkit/control-api/seeds/seed.ts';
import {
  assertJson,
  JsonLimitError,
  JsonReader,
  JsonSyntaxError,
  OPEN_ARRAY,
  OPEN_OBJECT,
} from '../../toolkit/json/json-reader.ts';

/** The options can hold a snapshot, whose 64 MiB of records take 86 MiB as base64. */
export const OPTIONS_BYTES_MAX = 256 * 1024 * 1024;
const JSON_LIMITS = { depthMax: 1010, valuesMax: 2_000_000 } as const;
const EXAMPLE = '{"port":0,"ephemeral":true}';

type Fields = Record<string, unknown>;

export function optionsTooLarge(): Error {
  return invalidOption(
    `--options is limited to ${OPTIONS_BYTES_MAX / 2 ** 20} MiB. Give 'from' as the path of a file.`,
  );
}

export function readOptionsFile(path: string): Buffer {
  try {
    return readLimited(path, OPTIONS_BYTES_MAX);
  } catch (error) {
    throw isTooLarge(error)
      ? optionsTooLarge()
      : invalidOption(`cannot read --options ${path}: ${errorMessage(error)}`);
  }
}

/** Throws a StartError. */
export function parseJsonOptions(bytes: Buffer): DefinedOptions & { readonly brokers?: number } {
  const text = decodeTextFile(bytes, (line, problem) => invalidOption(`--options, line ${line}: ${problem}.`));
  const fields = fieldsOf(Buffer.from(text.trim()));
  const callback = OPTION_ROWS.find(([name, row]) => name in fields && isCallback(row))?.[0];
  if (callback !== undefined)
    throw invalidOption(`'${callback}' takes JavaScript functions, so --options cannot set it.`);
  if (typeof fields['from'] === 'string') fields['from'] = readSnapshotFile(fields['from']);
  const options = withTopicDefinitions(fields);
  checkSource(options);
  return options;
}

function fieldsOf(text: Buffer): Fields {
  const reader = new JsonReader(text, { depthMax: JSON_LIMITS.depthMax });
  if (reader.peek() !== OPEN_OBJECT) throw invalidOption(`--options needs a JSON object, such as ${EXAMPLE}.`);
  try {
    runToCompletion(assertJson(text, JSON_LIMITS));
    return readObject(reader, (name) => {
      if (name === 'topics' && reader.peek() === OPEN_ARRAY) return readTopics(reader);
      if (name === 'schemas' && reader.peek() === OPEN_OBJECT) return readObject(reader, () => readSchema(reader));
      return readOption(reader, name);
    });
  } catch (error) {
    if (error instanceof JsonLimitError) throw invalidOption(`--options has ${error.message}, which is its limit.`);
    if (!(error instanceof JsonSyntaxError)) throw invalidOption(errorMessage(error));
    const place = error.byteOffset === undefined ? 'at its end' : `at byte ${error.byteOffset}`;
    throw invalidOption(`--options is not valid JSON ${place}. On standard input, the object must be on one line.`);
  }
}

function readTopics(reader: JsonReader): unknown[] {
  const topics: unknown[] = [];
  for (let more = reader.enter(OPEN_ARRAY); more; more = reader.hasNext(OPEN_ARRAY)) {
    topics.push(reader.peek() === OPEN_OBJECT ? readTopic(reader, `topics[${topics.length}]`) : readValue(reader));
  }
  return topics;
}

/** Records stay text, because `JSON.parse` would round the large integers in their values. */
function readTopic(reader: JsonReader, subject: string): Fields {
  return readObject(reader, (name) =>
    name === 'records' && reader.peek() === OPEN_ARRAY
      ? RecordSource.ofJson(runToCompletion(reader.value()), subject)
      : readOption(reader, name),
  );
}

/** A schema that is given as an object stays text, so that its defaults keep their digits. */
function readSchema(reader: JsonReader): unknown {
  if (reader.peek() !== OPEN_OBJECT) return readValue(reader);
  return readObject(reader, (name) =>
    name === 'schema' && (reader.peek() === OPEN_OBJECT || reader.peek() === OPEN_ARRAY)
      ? runToCompletion(reader.value()).toString()
      : readValue(reader),
  );
}

/** A null field counts as absent, because many JSON libraries write an unset field that way. */
function readObject(reader: JsonReader, readField: (name: string) => unknown): Fields {
  const entries: [string, unknown][] = [];
  for (let more = reader.enter(OPEN_OBJECT); more; more = reader.hasNext(OPEN_OBJECT)) {
    const name: string = JSON.parse(runToCompletion(reader.name()).toString());
    const value = readField(name);
    if (value !== null) entries.push([name, value]);
  }
  return Object.fromEntries(entries);
}

/** In settings, a number keeps its digits, because one such as `retention.ms` can be as large as 2^63 - 1. */
function readOption(reader: JsonReader, name: string): unknown {
  if ((name !== 'config' && name !== 'configs') || reader.peek() !== OPEN_OBJECT) return readValue(reader);
  return readObject(reader, () => {
    const source = runToCompletion(reader.value()).toString();
    return /^-?\d+$/.test(source) ? source : JSON.parse(source);
  });
}

function readValue(reader: JsonReader): unknown {
  return JSON.parse(runToCompletion(reader.value()).toString());
}
