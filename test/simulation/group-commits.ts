/** A consumer that commits increasing offsets, and checks that the committed offset is never below the last acknowledged one. */
import { errorName } from '../../src/wire/errors.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../src/wire/schema/offset-commit.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../../src/wire/schema/offset-fetch.ts';
import { Client, type ClientOptions, PARTITION_COUNT, TOPIC } from './client.ts';

interface Committed {
  /** It is -1 until the first commit is acknowledged. */
  acknowledged: number;
  attempted: number;
}

/** Commits until `stopped`, then checks the offsets once more. */
export async function runCommitter(options: ClientOptions, group: string, stopped: () => boolean): Promise<void> {
  const client = new Client(options);
  const { random, history } = options;
  const states = Array.from({ length: PARTITION_COUNT }, (): Committed => {
    return { acknowledged: -1, attempted: -1 };
  });
  for (let count = 0; !stopped(); count++) {
    await client.think(random.nextInt(300));
    const partition = random.nextInt(PARTITION_COUNT);
    const state = states[partition]!;
    if (random.oneIn(4)) {
      await look(client, group, partition, state);
      continue;
    }
    state.attempted = count;
    const { error } = await client.askCoordinator(
      { type: 'group', name: group },
      { request: offsetCommitRequest, response: offsetCommitResponse },
      {
        versions: { min: 7, max: 9 },
        body: {
          groupId: group,
          topics: [
            { name: TOPIC, partitions: [{ partitionIndex: partition, committedOffset: count, committedMetadata: '' }] },
          ],
        },
      },
      ({ topics }) => topics[0]?.partitions[0]?.errorCode,
    );
    if (error !== 'NONE') history.violated(`a commit of group ${group} failed with ${error}`);
    state.acknowledged = count;
    history.commits.push({ group, partition, offset: count });
  }
  for (const [partition, state] of states.entries()) await look(client, group, partition, state);
}

async function look(client: Client, group: string, partition: number, state: Committed): Promise<void> {
  const offset = await committedOffset(client, group, partition);
  const { acknowledged, attempted } = state;
  if (offset >= acknowledged && offset <= attempted) return;
  client.options.history.violated(
    `group ${group} has ${offset} for partition ${partition}, where ${acknowledged} is acknowledged`,
  );
}

/** Returns the group's committed offset once no transaction is about to change it, or -1 if there is none. */
export async function committedOffset(client: Client, group: string, partition: number): Promise<number> {
  const { answer } = await client.askCoordinator(
    { type: 'group', name: group },
    { request: offsetFetchRequest, response: offsetFetchResponse },
    {
      versions: { min: 8, max: 9 },
      body: {
        groups: [{ groupId: group, topics: [{ name: TOPIC, partitionIndexes: [partition] }] }],
        requireStable: true,
      },
    },
    ({ groups }) => {
      const found = groups[0];
      if (found === undefined || errorName(found.errorCode) !== 'NONE') return found?.errorCode;
      return found.topics[0]?.partitions[0]?.errorCode;
    },
  );
  return Number(answer.groups[0]?.topics[0]?.partitions[0]?.committedOffset ?? -1);
}
