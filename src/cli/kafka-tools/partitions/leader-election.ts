/** `kafka-leader-election`, and `kafka-preferred-replica-election`, which it replaced in Kafka 3.0. */

import { inHashOrder, javaHashCode } from '../../../base/java-hash.ts';
import { counted } from '../../../base/phrases.ts';
import { partitionName } from '../../../toolkit/client/phrases.ts';
import { type ErrorName, errorName } from '../../../wire/errors.ts';
import { exceptionOf } from '../exceptions.ts';
import type { Tool, ToolContext } from '../tool.ts';
import { CONNECTION_OPTIONS } from '../tool-connection.ts';
import { ToolError } from '../tool-error.ts';
import { parseInteger } from '../tool-options.ts';
import { ELECTION_TYPES, electLeaders, reasonOf } from './controller-requests.ts';
import { readPartitions } from './json-files.ts';
import type { Partition } from './partition-lists.ts';

const SHARED_OPTIONS = {
  ...CONNECTION_OPTIONS,
  'command-config': { ...CONNECTION_OPTIONS['command-config'], aliases: ['admin.config'] },
  'path-to-json-file': { value: 'file', help: 'the partitions, as {"partitions":[{"topic":"a","partition":0}]}' },
};

export const kafkaLeaderElection: Tool = {
  summary: 'Elects the leaders of partitions.',
  options: {
    ...SHARED_OPTIONS,
    'election-type': { value: 'preferred|unclean', help: 'the first replica, or any replica if there is no leader' },
    topic: { value: 'name', help: 'the topic of --partition' },
    partition: { value: 'number', help: 'one partition' },
    'all-topic-partitions': { help: 'every partition that needs an election' },
  },
  run(context) {
    const { options } = context;
    const type = options.required('election-type').toUpperCase();
    if (!ELECTION_TYPES.includes(type)) throw new ToolError('--election-type must be preferred or unclean.');
    const selection = options.oneOf(['topic', 'all-topic-partitions', 'path-to-json-file']);
    options.refuseWith('partition', ['all-topic-partitions', 'path-to-json-file']);
    const partitions =
      selection === 'topic'
        ? [{ topic: options.required('topic'), partition: parseInteger(options.required('partition'), '--partition') }]
        : partitionsInFile(context);
    return elect(context, { type, partitions, election: `leader election (${type})`, replica: 'Valid' });
  },
};

export const kafkaPreferredReplicaElection: Tool = {
  summary: 'Makes the first replica the leader of every partition, or of those in a file.',
  options: SHARED_OPTIONS,
  run(context) {
    const partitions = partitionsInFile(context);
    return elect(context, {
      type: 'PREFERRED',
      partitions,
      election: 'preferred leader election',
      replica: 'Preferred',
    });
  },
};

function partitionsInFile({ options }: ToolContext): Partition[] | null {
  const path = options.get('path-to-json-file');
  return path === undefined ? null : readPartitions(options, path);
}

interface Election {
  readonly type: string;
  readonly partitions: readonly Partition[] | null;
  /** The two tools differ in these words of their output. */
  readonly election: string;
  readonly replica: string;
}

async function elect({ output, connect }: ToolContext, { type, partitions, election, replica }: Election): Promise<0> {
  const results = await electLeaders((await connect()).client, type, partitions);
  const outcomes: Partial<Record<ErrorName, string>> = {
    NONE: `Successfully completed ${election}`,
    ELECTION_NOT_NEEDED: `${replica} replica already elected`,
  };
  for (const [error, outcome] of Object.entries(outcomes)) {
    const names = inHashOrder(
      results.filter(({ errorCode }) => errorName(errorCode) === error),
      hashCodeOf,
    ).map(partitionName);
    if (names.length > 0) await output.lines([`${outcome} for partitions ${names.join(', ')}`]);
  }
  const failed = results.filter(({ errorCode }) => !(errorName(errorCode) in outcomes));
  await output.lines(
    failed.map(
      (each) =>
        `Error completing ${election} for partition: ${partitionName(each)}: ${exceptionOf(errorName(each.errorCode))}: ${reasonOf(each)}`,
    ),
  );
  if (failed.length === 0) return 0;
  const kafkaError = errorName(failed[0]!.errorCode);
  throw new ToolError(`The election failed for ${counted(failed.length, 'partition')}.`, { kafkaError });
}

/** The hash code of Java's TopicPartition. */
function hashCodeOf({ topic, partition }: Partition): number {
  return (31 * (31 + partition) + javaHashCode(topic)) | 0;
}
