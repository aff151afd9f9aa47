/** Chooses the partitioner of `produce` and `copy`, and warns of a doubtful choice. */
import { Option } from 'commander';
import { quoted } from '../../base/phrases.ts';
import { suggestion } from '../../toolkit/client/checked-input.ts';
import {
  CLIENT_PARTITIONERS,
  otherPartitionerNote,
  PARTITIONERS,
  partitionersThatFit,
} from '../../toolkit/client/records/partitioner.ts';
import { Reader } from '../../toolkit/client/records/reader.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { Partitioner } from '../../toolkit/public/schemas.ts';
import type { Context } from './context.ts';
import { oneOf } from './flag-values.ts';

export const PARTITIONER_HELP =
  'Clients hash keys differently, and a record replaces or deletes a key only in\n' +
  "its own partition. Set --partitioner to the client of the topic's other\n" +
  'producers. It also takes the values of "partitioner" in librdkafka, and follows\n' +
  'that setting in --command-config.';

export function partitionerOption(): Option {
  return new Option('--partitioner <name>', 'hash keys like java (the default), librdkafka (kcat) or sarama').argParser(
    oneOf(PARTITIONERS),
  );
}

/** Only the commands that write check these settings, so that the others work with any producer's file. */
export function configuredPartitioner({ properties, output }: Context): Partitioner | undefined {
  const { path, partitioner: name, partitionerClass } = properties;
  if (name === undefined) {
    if (partitionerClass !== undefined && !partitionerClass.endsWith('.internals.DefaultPartitioner')) {
      output.warn(`partitioner.class in ${path} is ignored, because it needs Java. Use --partitioner instead.`);
    }
    return undefined;
  }
  const partitioner = PARTITIONERS.find((each) => each === name);
  if (partitioner !== undefined) return partitioner;
  const problem = `partitioner cannot be ${quoted(name)}.${suggestion(name, PARTITIONERS)}`;
  throw new TestkitError('OTTLA_INVALID_CONFIG', `--command-config ${path}: ${problem}`);
}

/** A tombstone in the wrong partition deletes nothing, so the default is compared with a sample of the topic. */
export async function warnOfStrayTombstones(
  { session, output }: Context,
  { topic, partitioner }: { topic: string; partitioner: Partitioner | undefined },
): Promise<void> {
  if (partitioner === 'random')
    output.warn('The partitioner "random" ignores keys, so a tombstone may delete nothing.');
  if (partitioner !== undefined) return;
  try {
    const { partitions } = await session.client.topic(topic);
    if (partitions.length === 1) return;
    const reader = await Reader.open(session, { topic }, 0);
    const records = await reader.poll({ waitMs: 0, retryMs: 0 });
    // Earlier tombstones may have missed their keys too.
    const values = records.filter(({ value }) => value !== null);
    const note = otherPartitionerNote(topic, partitionersThatFit(CLIENT_PARTITIONERS, values, partitions.length));
    if (note !== null) output.warn(`The tombstones may delete nothing. ${note}`);
  } catch (error) {
    // The user may be allowed to write but not to read.
    if (!(error instanceof TestkitError)) throw error;
  }
}
