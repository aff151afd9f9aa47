/** Reads the JSON files that name topics, partitions, and their replicas or offsets. */

import * as v from 'valibot';
import { shortened } from '../../../base/phrases.ts';
import { runToCompletion } from '../../../base/steps.ts';
import { decodeText } from '../../../base/text-file.ts';
import type { PartitionOffset } from '../../../toolkit/client/admin/committed-offsets.ts';
import { partitionName } from '../../../toolkit/client/phrases.ts';
import { JsonLimitError, JsonReader, JsonSyntaxError } from '../../../toolkit/json/json-reader.ts';
import { readInputFile, tolerateEncoding } from '../input-file.ts';
import { ToolError } from '../tool-error.ts';
import type { ToolOptions } from '../tool-options.ts';
import type { Partition } from './partition-lists.ts';

export interface Assignment extends Partition {
  readonly replicas: readonly number[];
  /** It has an entry for each replica. */
  readonly log_dirs?: readonly string[] | undefined;
}

const FILE_BYTES_MAX = 64 * 1024 * 1024;
const JSON_LIMITS = { depthMax: 1000, valuesMax: 2_000_000 };
/** The protocol cannot carry a longer string. */
const NAME_BYTES_MAX = 32_767;
/** Kafka does not take `1.0` or `1e3` for an integer. */
const FLOATING_INTEGER = /"(?:(?:version|partition|offset)"\s*:\s*-?\d+|replicas"\s*:\s*\[[\s\d,-]*)[.eE]/;

const name = () => v.pipe(v.string(), v.maxBytes(NAME_BYTES_MAX, `A name has at most ${NAME_BYTES_MAX} bytes.`));
const int32 = () => v.pipe(v.number(), v.integer(), v.minValue(-(2 ** 31)), v.maxValue(2 ** 31 - 1));

export function readTopics(options: ToolOptions, path: string): string[] {
  const topics = v.optional(v.array(v.object({ topic: name() })), []);
  const names = read(options, path, { version: v.optional(v.literal(1)), topics }).topics.map(({ topic }) => topic);
  refuseRepeats(names, path);
  return names;
}

export function readPartitions(options: ToolOptions, path: string): Partition[] {
  const { partitions } = read(options, path, {
    partitions: v.array(v.object({ topic: name(), partition: int32() })),
  });
  refuseRepeats(partitions.map(partitionName), path);
  return partitions;
}

export function readOffsets(options: ToolOptions, path: string): PartitionOffset[] {
  // An offset that a `number` cannot hold is beyond the end of any log.
  const offset = v.pipe(
    v.number(),
    v.integer(),
    v.toMinValue(-Number.MAX_SAFE_INTEGER),
    v.toMaxValue(Number.MAX_SAFE_INTEGER),
  );
  const entry = v.object({ topic: name(), partition: int32(), offset });
  const { partitions } = read(options, path, { version: v.optional(v.literal(1)), partitions: v.array(entry) });
  refuseRepeats(partitions.map(partitionName), path);
  return partitions;
}

export function readAssignments(options: ToolOptions, path: string): Assignment[] {
  const entry = v.object({
    topic: name(),
    partition: int32(),
    replicas: v.array(int32()),
    log_dirs: v.optional(v.array(name())),
  });
  const { partitions } = read(options, path, {
    version: v.optional(v.literal(1)),
    partitions: v.optional(v.array(entry), []),
  });
  const uneven = partitions.find(({ replicas, log_dirs = replicas }) => log_dirs.length !== replicas.length);
  if (uneven !== undefined)
    throw new ToolError(`${path}: ${partitionName(uneven)} needs as many log_dirs as replicas.`);
  return partitions;
}

export function refuseRepeats(items: readonly (string | number)[], place: string): void {
  const seen = new Set<string | number>();
  for (const item of items) {
    if (seen.has(item)) throw new ToolError(`${place} names ${item} more than once.`);
    seen.add(item);
  }
}

function read<Entries extends v.ObjectEntries>(
  options: ToolOptions,
  path: string,
  entries: Entries,
): v.InferOutput<v.ObjectSchema<Entries, undefined>> {
  const bytes = readInputFile(path, FILE_BYTES_MAX);
  const text = firstValue(options, path, Buffer.from(decodeText(bytes)));
  const result = v.safeParse(v.object(entries), JSON.parse(text), { abortEarly: true });
  if (!result.success)
    throw new ToolError(
      `${path}, at ${v.getDotPath(result.issues[0]) ?? 'the top level'}: ${shortened(result.issues[0].message)}`,
    );
  tolerateEncoding(options, path, bytes);
  if (FLOATING_INTEGER.test(text))
    options.tolerate(`the numbers with a point or an exponent in ${path}`, 'Write only digits.');
  return result.output;
}

/** Kafka's tools ignore whatever follows the first value, such as the indented marker of a here-document. */
function firstValue(options: ToolOptions, path: string, utf8: Buffer): string {
  const reader = new JsonReader(utf8, JSON_LIMITS);
  try {
    const value = runToCompletion(reader.value());
    if (reader.peek() >= 0)
      options.onWarning(`As in Kafka, the text after the first JSON value in ${path} is ignored.`);
    return decodeText(value);
  } catch (error) {
    if (error instanceof JsonSyntaxError) throw new ToolError(`${path} is not valid JSON: ${error.message}.`);
    if (!(error instanceof JsonLimitError)) throw error;
    throw new ToolError(`${path} has ${error.message}. Check that it is the right file, or split it.`);
  }
}
