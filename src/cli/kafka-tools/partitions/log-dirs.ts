/** The part of `kafka-reassign-partitions` that moves replicas between the log directories of a broker. */

import { pause } from '../../../base/abortable-waits.ts';
import type { ClusterClient } from '../../../toolkit/client/cluster-client.ts';
import { partitionName } from '../../../toolkit/client/phrases.ts';
import { assertSuccess } from '../../../toolkit/client/request-errors.ts';
import { errorName } from '../../../wire/errors.ts';
import {
  alterReplicaLogDirsRequest,
  alterReplicaLogDirsResponse,
} from '../../../wire/schema/alter-replica-log-dirs.ts';
import { describeLogDirsRequest, describeLogDirsResponse } from '../../../wire/schema/describe-log-dirs.ts';
import { ToolError } from '../tool-error.ts';
import type { Assignment } from './json-files.ts';
import { idsByTopic, type Partition, sorted } from './partition-lists.ts';

export interface Replica extends Partition {
  readonly broker: number;
}

export interface Move extends Replica {
  readonly path: string;
}

/** `future` is the directory to which the replica is being copied. */
type Location = { current?: string; future?: string };

export const ANY_DIRECTORY = 'any';
const RETRY_MS = 100;

export function movesOf(assignments: readonly Assignment[]): Move[] {
  return sorted(assignments)
    .flatMap(({ topic, partition, replicas, log_dirs = [] }) =>
      log_dirs.flatMap((path, index) =>
        path === ANY_DIRECTORY ? [] : { topic, partition, broker: replicas[index]!, path },
      ),
    )
    .sort((a, b) => a.broker - b.broker);
}

/** The location of a replica is empty if its broker is not running. */
export async function locate(
  client: ClusterClient,
  replicas: readonly Replica[],
): Promise<(replica: Replica) => Location> {
  const locations = new Map<string, Location>();
  for (const [broker, own] of Map.groupBy(replicas, ({ broker }) => broker)) {
    const results = await client.retrying(async () => {
      if (!(await client.metadata([])).brokers.some(({ nodeId }) => nodeId === broker)) return [];
      const exchange = { request: describeLogDirsRequest, response: describeLogDirsResponse };
      const { body } = await client.send(broker, exchange, { body: { topics: idsByTopic(own) } });
      assertSuccess(`read the log directories of broker ${broker}`, body);
      return body.results;
    });
    for (const { logDir, topics } of results) {
      for (const { name: topic, partitions } of topics) {
        for (const { partitionIndex: partition, isFutureKey } of partitions) {
          const key = replicaName({ topic, partition, broker });
          locations.set(key, { ...locations.get(key), [isFutureKey ? 'future' : 'current']: logDir });
        }
      }
    }
  }
  return (replica) => locations.get(replicaName(replica)) ?? {};
}

export function moveStatus(move: Move, { current, future }: Location): string {
  const { broker, path } = move;
  const partition = `Partition ${partitionName(move)}`;
  if (current === undefined) {
    return `${partition} is not found in any live log dir on broker ${broker}. There is likely an offline log directory on the broker.`;
  }
  if ((future ?? current) === path) {
    return `Reassignment of replica ${replicaName(move)} ${future ? 'is still in progress' : 'completed successfully'}.`;
  }
  return future === undefined
    ? `${partition} on broker ${broker} is not being moved from log dir ${current} to ${path}.`
    : `${partition} on broker ${broker} is being moved to log dir ${future} instead of ${path}.`;
}

/** Yields a line for each move that has started. A broker refuses a move until it has created the replica. */
export async function* startMoves(
  client: ClusterClient,
  moves: readonly Move[],
  timeoutMs: number,
): AsyncGenerator<string> {
  const { clock } = client.waits;
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  for (let pending = moves; ; await pause(client.waits, RETRY_MS)) {
    const started = new Set<string>();
    for (const [broker, own] of Map.groupBy(pending, ({ broker }) => broker)) {
      for (const name of await requestMoves(client, broker, own)) started.add(name);
    }
    for (const move of pending.filter((each) => started.has(replicaName(each)))) {
      yield `Successfully started moving log directory to ${move.path} for replica ${partitionName(move)} with broker ${move.broker} `;
    }
    pending = pending.filter((each) => !started.has(replicaName(each)));
    if (pending.length === 0) return;
    if (clock.monotonicMs() >= deadlineMs) {
      throw new ToolError(
        `The replicas ${pending.map(replicaName)} did not exist within the --timeout of ${timeoutMs} ms.`,
      );
    }
  }
}

/** Returns the names of the replicas whose moves have started. */
async function requestMoves(client: ClusterClient, broker: number, moves: readonly Move[]): Promise<string[]> {
  const dirs = [...Map.groupBy(moves, ({ path }) => path)].map(([path, group]) => ({
    path,
    topics: idsByTopic(group).map(({ topic, partitions }) => ({ name: topic, partitions })),
  }));
  const exchange = { request: alterReplicaLogDirsRequest, response: alterReplicaLogDirsResponse };
  const { body } = await client.retrying(() => client.send(broker, exchange, { body: { dirs } }));
  return body.results.flatMap(({ topicName: topic, partitions }) =>
    partitions.flatMap((result) => {
      if (errorName(result.errorCode) === 'REPLICA_NOT_AVAILABLE') return [];
      const replica = { topic, partition: result.partitionIndex, broker };
      assertSuccess(`move ${partitionName(replica)} to another log directory of broker ${broker}`, result);
      return replicaName(replica);
    }),
  );
}

function replicaName(replica: Replica): string {
  return `${partitionName(replica)}-${replica.broker}`;
}
