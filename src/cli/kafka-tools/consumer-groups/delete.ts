/** `kafka-consumer-groups --delete` and `--delete-offsets`. */

import type { TopicPartition } from '../../../base/topic-partition.ts';
import { byTopic } from '../../../toolkit/client/consumer/consumer-protocol.ts';
import { assertSuccess } from '../../../toolkit/client/request-errors.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { errorName } from '../../../wire/errors.ts';
import { deleteGroupsRequest, deleteGroupsResponse } from '../../../wire/schema/delete-groups.ts';
import { offsetDeleteRequest, offsetDeleteResponse } from '../../../wire/schema/offset-delete.ts';
import { exceptionOf } from '../exceptions.ts';
import { chosenGroups, type GroupsContext, inOrder, namedPartitions } from './context.ts';
import { errorLines, FITTED, REFUSALS, tableLines } from './report.ts';

interface Outcome extends TopicPartition {
  /** The name of Kafka's error code. */
  readonly error: string;
}

export async function deleteGroups(context: GroupsContext): Promise<void> {
  const { client, output, retrying } = context;
  const exchange = { request: deleteGroupsRequest, response: deleteGroupsResponse };
  const deleted: string[] = [];
  const failures: string[] = [];
  for (const id of await chosenGroups(context)) {
    try {
      await retrying(async () => {
        const { body } = await client.send(await client.coordinator('group', id), exchange, {
          body: { groupsNames: [id] },
        });
        assertSuccess('delete the group', body.results[0]!);
      });
      deleted.push(`'${id}'`);
    } catch (error) {
      failures.push(`* Group '${id}' could not be deleted due to: ${exceptionText(refusalOf(error))}`);
    }
  }
  const names = deleted.join(', ');
  if (failures.length === 0) return output.lines([`Deletion of requested consumer groups (${names}) was successful.`]);
  await output.lines([...errorLines('Deletion of some consumer groups failed:'), ...failures]);
  if (deleted.length > 0) await output.lines(['', `These consumer groups were deleted successfully: ${names}`]);
}

export async function deleteOffsets(context: GroupsContext): Promise<void> {
  const { options, output, retrying } = context;
  const id = options.required('group');
  const unknown: Outcome[] = [];
  const lookups = options.all('topic').map((topic) =>
    namedPartitions(context, topic).catch((error: unknown) => {
      unknown.push({ topic, partition: -1, error: refusalOf(error) });
      return [];
    }),
  );
  const partitions = inOrder((await Promise.all(lookups)).flat());
  const result = await retrying(() => sendOffsetDelete(context, id, partitions)).catch(refusalOf);
  const outcomes = typeof result === 'string' ? partitions.map((each) => ({ ...each, error: result })) : result;
  if (typeof result === 'string') await output.lines(errorLines(REFUSALS[result] ?? result));
  else if (result.some(({ error }) => error !== 'NONE')) {
    await output.lines(errorLines('Encountered some partition-level error, see the follow-up details.'));
  } else await output.lines([`Request succeeded for deleting offsets from group ${id}.`]);
  const lines = tableLines(inOrder([...unknown, ...outcomes]), [
    ['TOPIC', FITTED, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => (partition < 0 ? undefined : partition)],
    ['STATUS', 15, ({ error }) => (error === 'NONE' ? 'Successful' : `Error: ${exceptionText(error)}`)],
  ]);
  await output.lines(['', ...lines]);
}

async function sendOffsetDelete(
  { client }: GroupsContext,
  groupId: string,
  chosen: TopicPartition[],
): Promise<Outcome[]> {
  const topics = byTopic(chosen).map(({ topic, partitions }) => ({
    name: topic,
    partitions: partitions.map((partitionIndex) => ({ partitionIndex })),
  }));
  const exchange = { request: offsetDeleteRequest, response: offsetDeleteResponse };
  const { body } = await client.send(await client.coordinator('group', groupId), exchange, {
    body: { groupId, topics },
  });
  assertSuccess('delete the offsets', body);
  return body.topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, errorCode }) => ({ topic, partition, error: errorName(errorCode) })),
  );
}

/** Returns the broker's error code, and throws any other error again. */
function refusalOf(error: unknown): string {
  if (error instanceof TestkitError && error.kafkaError !== null) return error.kafkaError;
  throw error;
}

function exceptionText(error: string): string {
  return `${exceptionOf(error)}: ${REFUSALS[error] ?? error}`;
}
