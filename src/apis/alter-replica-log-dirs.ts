/**
 * AlterReplicaLogDirs, key 34, versions 1-2 (KIP-113): moves this broker's replicas to other log directories, or
 * chooses the directory for a replica that does not exist yet.
 *
 * A successful result means that the replica is in the requested directory or is being moved there. DescribeLogDirs
 * reports the progress of a move. Version 2 is flexible (KIP-482).
 * Errors: A partition can fail with LOG_DIR_NOT_FOUND, KAFKA_STORAGE_ERROR, REPLICA_NOT_AVAILABLE,
 * UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION or, for a cordoned directory, INVALID_REPLICA_ASSIGNMENT.
 */

import type { ReplicaMoves } from '../replication/replica-moves.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import {
  type AlterReplicaLogDirsRequest,
  alterReplicaLogDirsRequest,
  alterReplicaLogDirsResponse,
} from '../wire/schema/alter-replica-log-dirs.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export interface AlterReplicaLogDirsServices {
  readonly logDirs: Pick<ReplicaMoves, 'alter'>;
}

export function alterReplicaLogDirsHandler(
  services: AlterReplicaLogDirsServices,
): Handler<typeof alterReplicaLogDirsRequest, typeof alterReplicaLogDirsResponse> {
  return {
    request: alterReplicaLogDirsRequest,
    response: alterReplicaLogDirsResponse,
    access: [onCluster('ALTER')],

    handle: ({ dirs }) => responseOf(dirs, (topic, partition, path) => services.logDirs.alter(topic, partition, path)),

    failed: ({ dirs }, error) => responseOf(dirs, () => error),
  };
}

/** If a partition is listed twice, its last directory wins, as in Apache Kafka. */
function responseOf(
  dirs: AlterReplicaLogDirsRequest['dirs'],
  alter: (topic: string, partition: number, path: string) => ErrorName,
) {
  const wanted = new Map<string, Map<number, string>>();
  for (const { path, topics } of dirs) {
    for (const { name, partitions } of topics) {
      const paths = wanted.getOrInsertComputed(name, () => new Map());
      for (const partition of partitions) paths.set(partition, path);
    }
  }
  return {
    results: [...wanted].map(([topicName, paths]) => ({
      topicName,
      partitions: [...paths].map(([partitionIndex, path]) => ({
        partitionIndex,
        errorCode: errorCode(alter(topicName, partitionIndex, path)),
      })),
    })),
  };
}
