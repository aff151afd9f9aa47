/** `kafka-delete-records`, which reports each partition's result, and exits with 0 even if the broker refuses. */

import type { PartitionOffset } from '../../../toolkit/client/admin/committed-offsets.ts';
import { REPLICATION_TIMEOUT_MS } from '../../../toolkit/client/admin/trim.ts';
import type { ClusterClient } from '../../../toolkit/client/cluster-client.ts';
import { locate } from '../../../toolkit/client/log-offsets.ts';
import { partitionName } from '../../../toolkit/client/phrases.ts';
import { isRetriable, partitionError } from '../../../toolkit/client/request-errors.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { errorName } from '../../../wire/errors.ts';
import { deleteRecordsRequest, deleteRecordsResponse } from '../../../wire/schema/delete-records.ts';
import { exceptionOf } from '../exceptions.ts';
import type { Tool } from '../tool.ts';
import { CONNECTION_OPTIONS } from '../tool-connection.ts';
import { readOffsets } from './json-files.ts';
import { sorted } from './partition-lists.ts';

const REASONS: Readonly<Record<string, string>> = {
  OFFSET_OUT_OF_RANGE: 'The offset must be -1, or from 0 to the high watermark.',
  POLICY_VIOLATION: 'Records can be deleted only if cleanup.policy includes "delete".',
  UNKNOWN_TOPIC_OR_PARTITION: 'kafka-topics --describe lists the partitions.',
};

/** Scripts search the standard output for Kafka's text. */
const KAFKA_MESSAGES: Readonly<Record<string, string>> = {
  OFFSET_OUT_OF_RANGE: 'The requested offset is not within the range of offsets maintained by the server.',
  POLICY_VIOLATION: 'Request parameters do not satisfy the configured policy.',
  TOPIC_AUTHORIZATION_FAILED: 'Topic authorization failed.',
};

/** The new start of the log, or the latest failure, by partition name. */
type Results = Map<string, number | TestkitError>;

export const kafkaDeleteRecords: Tool = {
  summary: 'Deletes the records of partitions before the given offsets.',
  options: {
    ...CONNECTION_OPTIONS,
    'offset-json-file': {
      value: 'file',
      help: 'the offsets, as {"partitions":[{"topic":"a","partition":0,"offset":-1}]}; -1 deletes all records',
    },
  },
  async run({ options, output, connect }) {
    options.required('bootstrap-server');
    const targets = sorted(readOffsets(options, options.required('offset-json-file')));
    const { client, timeoutMs } = await connect();

    const results: Results = new Map();
    const pending = () => targets.filter((each) => isPending(results.get(partitionName(each))));
    const reported = new Set<string>();
    const attempt = async (): Promise<void> => {
      await deleteRecords(client, pending(), results);
      const [first] = pending();
      if (first === undefined) return;
      const failure = results.get(partitionName(first)) as TestkitError;
      if (!reported.has(failure.message)) output.warn(`${failure.message} Retrying for up to ${timeoutMs} ms.`);
      reported.add(failure.message);
      throw failure;
    };
    await client.retrying(attempt, timeoutMs).catch((error: unknown) => {
      if (!isRetriable(error) || results.size < targets.length) throw error;
    });
    for (const result of results.values())
      if (typeof result !== 'number' && !isRetriable(result)) output.warn(result.message);
    await output.lines([
      'Executing records delete operation',
      'Records delete operation completed:',
      ...targets.map(partitionName).map((name) => `partition: ${name}\t${resultText(results.get(name)!)}`),
    ]);
    return 0;
  },
};

function isPending(result: number | TestkitError | undefined): boolean {
  return result === undefined || isRetriable(result);
}

/** Like Kafka's client, it reports a failure that outlasted the retries as a timeout. */
function resultText(result: number | TestkitError): string {
  if (typeof result === 'number') return `low_watermark: ${result}`;
  const error = isRetriable(result) ? 'REQUEST_TIMED_OUT' : result.kafkaError!;
  return `error: ${exceptionOf(error)}: ${KAFKA_MESSAGES[error] ?? result.message}`;
}

async function deleteRecords(
  client: ClusterClient,
  targets: readonly PartitionOffset[],
  results: Results,
): Promise<void> {
  const fail = (name: string, error: Parameters<typeof partitionError>[1]): void =>
    void results.set(name, partitionError(`delete the records of ${name}`, error, REASONS[error]));
  const { located, hiddenTopics } = await locate(
    client,
    targets.map(({ topic }) => topic),
  );
  const leaders = new Map(located.map((each) => [partitionName(each), each.leader]));

  const requests = [...Map.groupBy(targets, (each) => leaders.get(partitionName(each)))].map(async ([leader, led]) => {
    if (typeof leader !== 'number') {
      const missing = leader === null ? 'LEADER_NOT_AVAILABLE' : 'UNKNOWN_TOPIC_OR_PARTITION';
      for (const each of led)
        fail(partitionName(each), hiddenTopics.includes(each.topic) ? 'TOPIC_AUTHORIZATION_FAILED' : missing);
      return;
    }
    const topics = [...Map.groupBy(led, ({ topic }) => topic)].map(([name, ofTopic]) => ({
      name,
      partitions: ofTopic.map(({ partition, offset }) => ({ partitionIndex: partition, offset })),
    }));
    try {
      const exchange = { request: deleteRecordsRequest, response: deleteRecordsResponse };
      const { body } = await client.send(leader, exchange, { body: { topics, timeoutMs: REPLICATION_TIMEOUT_MS } });
      for (const { name: topic, partitions } of body.topics) {
        for (const { partitionIndex: partition, lowWatermark, errorCode } of partitions) {
          if (errorCode === 0) results.set(partitionName({ topic, partition }), lowWatermark);
          else fail(partitionName({ topic, partition }), errorName(errorCode));
        }
      }
    } catch (error) {
      if (!(error instanceof TestkitError && isRetriable(error))) throw error;
      for (const each of led) results.set(partitionName(each), error);
    }
  });
  await Promise.all(requests);
}
