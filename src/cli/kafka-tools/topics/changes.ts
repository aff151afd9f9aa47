/** `kafka-topics --create`, `--alter` and `--delete`. */
import { javaSplit } from '../../../base/java-split.ts';
import { changeTopic } from '../../../toolkit/client/admin/topics.ts';
import { requestError } from '../../../toolkit/client/request-errors.ts';
import { errorName } from '../../../wire/errors.ts';
import { createPartitionsRequest, createPartitionsResponse } from '../../../wire/schema/create-partitions.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../wire/schema/create-topics.ts';
import { deleteTopicsRequest, deleteTopicsResponse } from '../../../wire/schema/delete-topics.ts';
import type { ToolContext } from '../tool.ts';
import { ToolError } from '../tool-error.ts';
import { parseInteger, type ToolOptions } from '../tool-options.ts';
import { selectedTopics } from './selection.ts';

const CONTROLLER_TIMEOUT_MS = 25_000;
const BROKER_DEFAULT = -1;
const COLLISION_WARNING =
  "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. To avoid issues it is best to use either, but not both.";

interface Result {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

const SUCCESS: Result = { errorCode: 0, errorMessage: null };

export async function createTopic({ options, output, connect }: ToolContext): Promise<void> {
  const name = options.required('topic');
  const partitions = options.integer('partitions');
  const factor = options.integer('replication-factor');
  const topic = {
    name,
    numPartitions: partitions ?? BROKER_DEFAULT,
    replicationFactor: factor ?? BROKER_DEFAULT,
    assignments: assignmentOf(options)?.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })) ?? [],
    configs: configsOf(options),
  };
  if (/[._]/.test(name)) await output.lines([COLLISION_WARNING]);
  if (factor !== undefined && (factor < 1 || factor > 32_767)) {
    throw new ToolError('The replication factor must be between 1 and 32767 inclusive');
  }
  if (partitions !== undefined && partitions < 1) throw new ToolError('The partitions must be greater than 0');
  if (name === '')
    throw new ToolError("The given topic name '' cannot be represented in a request.", {
      kafkaError: 'INVALID_TOPIC_EXCEPTION',
    });
  const { client } = await connect();
  const action = `create topic ${name}`;
  const response = await changeTopic(client, {
    action,
    exchange: { request: createTopicsRequest, response: createTopicsResponse },
    body: { topics: [topic], timeoutMs: CONTROLLER_TIMEOUT_MS },
    resultOf: ({ topics: [result] }) =>
      options.has('if-not-exists') && errorName(result!.errorCode) === 'TOPIC_ALREADY_EXISTS'
        ? SUCCESS
        : checked(action, [result!]),
    errorIfApplied: null,
  });
  if (response.topics[0]!.errorCode === 0) await output.lines([`Created topic ${name}.`]);
}

export async function alterTopics({ options, connect }: ToolContext): Promise<void> {
  const count = options.integer('partitions')!;
  const assignment = assignmentOf(options);
  const { client } = await connect();
  const topics = (await selectedTopics(client, options)).map(({ name, partitions }) => ({
    name: name!,
    count,
    // The option also lists the existing partitions, which stay as they are.
    assignments: assignment?.slice(partitions.length).map((brokerIds) => ({ brokerIds })) ?? null,
  }));
  if (topics.length === 0) return;
  const action = 'add partitions';
  await changeTopic(client, {
    action,
    exchange: { request: createPartitionsRequest, response: createPartitionsResponse },
    body: { topics, timeoutMs: CONTROLLER_TIMEOUT_MS },
    resultOf: ({ results }) => checked(action, results),
    errorIfApplied: null,
  });
}

export async function deleteTopics({ options, connect }: ToolContext): Promise<void> {
  const { client } = await connect();
  const topicNames = (await selectedTopics(client, options)).map(({ name }) => name!);
  if (topicNames.length === 0) return;
  const action = `delete ${topicNames.join(', ')}`;
  await changeTopic(client, {
    action,
    exchange: { request: deleteTopicsRequest, response: deleteTopicsResponse },
    body: (version) => ({
      ...(version >= 6 ? { topics: topicNames.map((name) => ({ name })) } : { topicNames }),
      timeoutMs: CONTROLLER_TIMEOUT_MS,
    }),
    resultOf: ({ responses }) => checked(action, responses),
    errorIfApplied: null,
  });
}

/** Throws the first failure in the broker's own words. Kafka's tool retries only NOT_CONTROLLER, so that is returned. */
function checked(action: string, results: readonly Result[]): Result {
  const failure = results.find(({ errorCode }) => errorCode !== 0);
  if (failure === undefined) return SUCCESS;
  const error = errorName(failure.errorCode);
  if (error === 'NOT_CONTROLLER') return failure;
  throw new ToolError(failure.errorMessage ?? requestError(action, error).message, { kafkaError: error });
}

function assignmentOf(options: ToolOptions): number[][] | undefined {
  const text = options.get('replica-assignment');
  if (!text) return undefined;
  const assignment = javaSplit(text, ',').map((replicas) =>
    javaSplit(replicas, ':').map((id) => parseInteger(id.trim(), 'A broker ID in --replica-assignment')),
  );
  for (const [partition, ids] of assignment.entries()) {
    const repeated = [...new Set(ids.filter((id, index) => ids.indexOf(id) !== index))];
    if (repeated.length > 0)
      throw new ToolError(`Partition replica lists may not contain duplicate entries: ${repeated}`);
    if (ids.length !== assignment[0]!.length) {
      throw new ToolError(`Partition ${partition} has different replication factor: [${ids.join(', ')}]`);
    }
  }
  return assignment;
}

function configsOf(options: ToolOptions): { name: string; value: string }[] {
  if (options.all('config').some((pair) => javaSplit(pair.trim(), '=').length !== 2)) {
    throw new ToolError(
      'requirement failed: Invalid topic config: all configs to be added must be in the format "key=val".',
    );
  }
  return [...options.pairs('config')].map(([name, value]) => ({ name: name.trim(), value: value.trim() }));
}
