/**
 * DescribeLogDirs, key 35, versions 1-5: lists this broker's log directories and the replicas in them.
 *
 * Version 2 is flexible (KIP-482), and version 3 adds a top-level error. Version 4 adds the size of each volume
 * (KIP-827), and version 5 reports cordoned directories (KIP-1066).
 * Errors: A directory can fail with KAFKA_STORAGE_ERROR.
 */

import { runTimeSliced, type SliceBudget, type Steps } from '../base/steps.ts';
import type { DescribedDirectory, DescribedLog, ReplicaMoves } from '../replication/replica-moves.ts';
import type { InputOf } from '../wire/codec.ts';
import { errorCode } from '../wire/errors.ts';
import {
  type DescribeLogDirsRequest,
  describeLogDirsRequest,
  describeLogDirsResponse,
} from '../wire/schema/describe-log-dirs.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export interface DescribeLogDirsServices {
  readonly logDirs: Pick<ReplicaMoves, 'describe'>;
  /** The event-loop time budget for handling requests. A response about thousands of partitions is time-sliced. */
  readonly timeBudget: SliceBudget;
}

export function describeLogDirsHandler(
  services: DescribeLogDirsServices,
): Handler<typeof describeLogDirsRequest, typeof describeLogDirsResponse> {
  return {
    request: describeLogDirsRequest,
    response: describeLogDirsResponse,
    access: [onCluster('DESCRIBE')],

    handle: (request) => runTimeSliced(respondInSteps(services, request), services.timeBudget),

    failed: (_, error) => ({ errorCode: errorCode(error) }),
  };
}

function* respondInSteps(
  { logDirs }: DescribeLogDirsServices,
  { topics }: DescribeLogDirsRequest,
): Steps<InputOf<typeof describeLogDirsResponse>> {
  const directories = yield* logDirs.describe(topics === null ? null : oneOf(topics));
  yield;
  const results = directories.map((directory: DescribedDirectory) =>
    directory.error === null
      ? {
          logDir: directory.path,
          topics: byTopic(directory.logs),
          totalBytes: directory.totalBytes,
          usableBytes: directory.usableBytes,
          isCordoned: directory.isCordoned,
        }
      : { logDir: directory.path, errorCode: errorCode(directory.error) },
  );
  yield;
  return { results };
}

function oneOf(topics: NonNullable<DescribeLogDirsRequest['topics']>) {
  const wanted = new Map<string, Set<number>>();
  for (const { topic, partitions } of topics) {
    const known = wanted.getOrInsertComputed(topic, () => new Set());
    for (const partition of partitions) known.add(partition);
  }
  return (topic: string, partition: number): boolean => wanted.get(topic)?.has(partition) === true;
}

function byTopic(logs: readonly DescribedLog[]) {
  const topics = Map.groupBy(logs, (log) => log.topic);
  return [...topics].map(([name, partitions]) => ({
    name,
    partitions: partitions.map(({ partition, sizeInBytes, offsetLag, isFuture }) => ({
      partitionIndex: partition,
      partitionSize: sizeInBytes,
      offsetLag,
      isFutureKey: isFuture,
    })),
  }));
}
