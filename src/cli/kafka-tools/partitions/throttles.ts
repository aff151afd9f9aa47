/** Sets and clears the replication throttles of `kafka-reassign-partitions`. */
import { inHashOrder } from '../../../base/java-hash.ts';
import type { ClientSession } from '../../../toolkit/client/client-session.ts';
import { alterResource } from '../configs/resources.ts';
import type { Assignment } from './json-files.ts';
import { type Partition, plural } from './partition-lists.ts';

export interface Transfer extends Partition {
  /** The brokers that have the partition's data. */
  readonly sources: readonly number[];
  readonly destinations: readonly number[];
}

const RATES = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate'];
const LOG_DIR_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';
const REPLICA_LISTS = {
  sources: 'leader.replication.throttled.replicas',
  destinations: 'follower.replication.throttled.replicas',
};

export async function throttleTransfers(
  session: ClientSession,
  transfers: readonly Transfer[],
  rate: string,
): Promise<void> {
  for (const [name, group] of Map.groupBy(transfers, ({ topic }) => topic)) {
    const configs = (['sources', 'destinations'] as const).map((side): [string, string] => {
      const replicas = group.flatMap((each) => each[side].map((broker) => `${each.partition}:${broker}`));
      return [REPLICA_LISTS[side], replicas.sort().join(',')];
    });
    await alterResource(session, { type: 'topics', name }, configs);
  }
  const brokers = transfers.flatMap(({ sources, destinations }) => [...sources, ...destinations]);
  await setOnBrokers(session, brokers, RATES, rate);
}

export function throttleLogDirs(session: ClientSession, brokers: readonly number[], rate: string): Promise<void> {
  return setOnBrokers(session, brokers, [LOG_DIR_RATE], rate);
}

/** The file does not name the former replicas, so this clears the rates of every broker. */
export async function* clearThrottles(session: ClientSession, targets: readonly Assignment[]): AsyncGenerator<string> {
  const running = (await session.client.retrying(() => session.client.metadata([]))).brokers;
  const ids = [...running.map(({ nodeId }) => nodeId), ...targets.flatMap(({ replicas }) => replicas)];
  const brokers = [...new Set(ids)].sort((a, b) => a - b);
  yield `Clearing broker-level throttles on broker${plural(brokers)} ${brokers}`;
  await setOnBrokers(session, brokers, [...RATES, LOG_DIR_RATE], null);
  const topics = inHashOrder([...new Set(targets.map(({ topic }) => topic))], (name) => name);
  yield `Clearing topic-level throttles on topic${plural(topics)} ${topics}`;
  const configs = Object.values(REPLICA_LISTS).map((name): [string, null] => [name, null]);
  for (const name of topics) await alterResource(session, { type: 'topics', name }, configs);
}

async function setOnBrokers(
  session: ClientSession,
  brokers: readonly number[],
  names: readonly string[],
  value: string | null,
): Promise<void> {
  const configs = names.map((name): [string, string | null] => [name, value]);
  for (const id of new Set(brokers)) await alterResource(session, { type: 'brokers', name: String(id) }, configs);
}
