/**
 * An admin client that keeps moving replicas between a node's log directories, deleting records from a dedicated topic, and adding
 * partitions to the short-lived topics.
 */
import { errorName } from '../../src/wire/errors.ts';
import {
  alterReplicaLogDirsRequest,
  alterReplicaLogDirsResponse,
} from '../../src/wire/schema/alter-replica-log-dirs.ts';
import { createPartitionsRequest, createPartitionsResponse } from '../../src/wire/schema/create-partitions.ts';
import { deleteRecordsRequest, deleteRecordsResponse } from '../../src/wire/schema/delete-records.ts';
import { createTopic, PASSING_TOPICS } from './administrator.ts';
import { Client, type ClientOptions } from './client.ts';
import { logOf } from './history.ts';

const TRIMMED_TOPIC = 'trimmed';
const TIMEOUT_MS = 1000;
const STEP_MAX = 5;

export async function runLogKeeper(
  options: ClientOptions,
  dataPaths: readonly string[],
  stopped: () => boolean,
): Promise<void> {
  const client = new Client(options);
  const { random } = options;
  await createTopic(client, { topic: { name: TRIMMED_TOPIC, numPartitions: 1, replicationFactor: 3 }, configs: [] });
  let deletedBefore = 0;
  while (!stopped()) {
    await client.think(random.nextInt(1000));
    const act = random.pick(['move', 'move', 'delete', 'delete', 'grow'] as const);
    if (act === 'move') await moveLogs(client, random.pick(dataPaths));
    else if (act === 'grow') await addPartition(client);
    else if (await deleteRecords(client, deletedBefore + 1)) deletedBefore += 1 + random.nextInt(STEP_MAX);
  }
}

/** Moves about half of a node's replicas to `path`. Another request may arrive while they are still moving. */
async function moveLogs(client: Client, path: string): Promise<void> {
  const { random } = client.options;
  const answer = await client.metadata(null);
  const topics = (answer?.topics ?? []).map(({ name, partitions }) => ({
    name: name!,
    partitions: partitions.map(({ partitionIndex }) => partitionIndex).filter(() => random.oneIn(2)),
  }));
  await client.ask(
    client.anyBroker(),
    { request: alterReplicaLogDirsRequest, response: alterReplicaLogDirsResponse },
    { body: { dirs: [{ path, topics }] } },
  );
}

async function addPartition(client: Client): Promise<void> {
  const name = client.options.random.pick(PASSING_TOPICS);
  await client.ask(
    client.anyBroker(),
    { request: createPartitionsRequest, response: createPartitionsResponse },
    { body: { topics: [{ name, count: 3, assignments: null }], timeoutMs: TIMEOUT_MS, validateOnly: false } },
  );
}

/** Returns false if the offset is not committed yet, or no response arrived. */
async function deleteRecords(client: Client, offset: number): Promise<boolean> {
  const { address, topicId } = await client.leaderOf(TRIMMED_TOPIC, 0);
  const { deletions } = client.options.history;
  const log = logOf({ topic: TRIMMED_TOPIC, topicId, partition: 0 });
  const deletion = deletions.get(log) ?? { wanted: 0, done: 0 };
  deletions.set(log, deletion);
  deletion.wanted = Math.max(deletion.wanted, offset);
  const answer = await client.ask(
    address,
    { request: deleteRecordsRequest, response: deleteRecordsResponse },
    { body: { topics: [{ name: TRIMMED_TOPIC, partitions: [{ partitionIndex: 0, offset }] }], timeoutMs: TIMEOUT_MS } },
  );
  const result = answer?.topics[0]?.partitions[0];
  if (result !== undefined && errorName(result.errorCode) === 'NONE') {
    deletion.done = Math.max(deletion.done, offset);
    return true;
  }
  client.forgetLeader(TRIMMED_TOPIC, 0);
  return false;
}
