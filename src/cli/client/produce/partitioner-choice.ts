/** Chooses the partitioner of `produce` and `copy`, and warns of a doubtful choice. */
import { Option } from 'commander';
import { quoted } from '../../../base/phrases.ts';
import { suggestion } from '../../../toolkit/client/checked-input.ts';
import { PARTITIONERS } from '../../../toolkit/client/records/partitioner.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { Partitioner } from '../../../toolkit/public/schemas.ts';
import type { Context } from '../context.ts';
import { oneOf } from '../flags/flag-values.ts';

export const PARTITIONER_HELP =
  "Clients hash keys differently, so keys follow the partitioner that the topic's\n" +
  'newest keys agree with, or else java. --partitioner overrides that. It also\n' +
  'takes the values of "partitioner" in librdkafka, and follows that setting in\n' +
  '--command-config.';

export function partitionerOption(): Option {
  return new Option(
    '--partitioner <name>',
    "hash keys like java, librdkafka (kcat) or sarama (default: like the topic's newest keys, or java)",
  ).argParser(oneOf(PARTITIONERS));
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

export function warnOfStrayTombstones({ output }: Context, partitioner: Partitioner | undefined): void {
  if (partitioner === 'random')
    output.warn('The partitioner "random" ignores keys, so a tombstone may delete nothing.');
}
