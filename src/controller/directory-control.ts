/** Tracks the log directory of each replica, and handles directory failures (KIP-858). */
import type { Steps } from '../base/steps.ts';
import type { Uuid } from '../base/uuid.ts';
import { isOnlineDirectory, LOST_DIRECTORY, UNASSIGNED_DIRECTORY } from '../metadata/directory-id.ts';
import { NO_LEADER } from '../metadata/metadata-image.ts';
import { errorCode } from '../wire/errors.ts';
import type {
  AssignReplicasToDirsRequest,
  assignReplicasToDirsResponse,
} from '../wire/schema/assign-replicas-to-dirs.ts';
import type { InputOf } from '../wire/schema.ts';
import type { BrokerControl } from './broker-control.ts';
import type { ControlRecord, ControlResult } from './control-record.ts';
import type { PartitionControl } from './partition-control.ts';
import type { TopicControl, TopicState } from './topic-control.ts';

type RequestedDirectory = AssignReplicasToDirsRequest['directories'][number];
type ResponseDirectory = NonNullable<InputOf<typeof assignReplicasToDirsResponse>['directories']>[number];

export class DirectoryControl {
  readonly #topics: TopicControl;
  readonly #brokers: BrokerControl;
  readonly #partitions: PartitionControl;

  constructor(options: {
    readonly topics: TopicControl;
    readonly brokers: BrokerControl;
    readonly partitions: PartitionControl;
  }) {
    this.#topics = options.topics;
    this.#brokers = options.brokers;
    this.#partitions = options.partitions;
  }

  /** Handles AssignReplicasToDirs. The caller has checked the broker epoch. */
  assign(brokerId: number, directories: readonly RequestedDirectory[]): ControlResult<readonly ResponseDirectory[]> {
    const records: ControlRecord[] = [];
    const response = directories.map(({ id, topics }) => ({
      id,
      topics: topics.map(({ topicId, partitions }) => {
        const topic = this.#topics.topicOf(topicId);
        return {
          topicId,
          partitions: partitions.map(({ partitionIndex }) => {
            const error =
              topic === undefined ? 'UNKNOWN_TOPIC_ID' : this.#assign(brokerId, topic, partitionIndex, id, records);
            return { partitionIndex, errorCode: errorCode(error) };
          }),
        };
      }),
    }));
    return { records, response, append: 'batches' };
  }

  #assign(brokerId: number, topic: TopicState, partitionId: number, directoryId: Uuid, records: ControlRecord[]) {
    const partition = topic.partitions.get(partitionId);
    if (partition === undefined) return 'UNKNOWN_TOPIC_OR_PARTITION';
    if (!partition.replicas.includes(brokerId)) return 'NOT_LEADER_OR_FOLLOWER';
    const logDirs = this.#brokers.broker(brokerId)?.logDirs ?? [];
    const before = partition.directories[partition.replicas.indexOf(brokerId)] ?? UNASSIGNED_DIRECTORY;
    // If the replica's old directory is gone, for example because a failed disk was removed from log.dirs, the broker
    // has recreated the replica empty. An empty replica must not be elected leader.
    const wasRecreated = before !== directoryId && before !== LOST_DIRECTORY && !isOnlineDirectory(before, logDirs);
    const hasCaughtUp = partition.isr.includes(brokerId) && partition.leader !== NO_LEADER;
    const isLost = directoryId === LOST_DIRECTORY;
    const record = this.#partitions.change(
      topic,
      partitionId,
      {
        directory: { brokerId, directoryId },
        damagedReplica: isLost || (wasRecreated && !hasCaughtUp) ? brokerId : undefined,
      },
      (replica) => this.#brokers.isActive(replica) && !(isLost && replica === brokerId),
    );
    if (record !== null) records.push(record);

    const isOffline = !isLost && !isOnlineDirectory(directoryId, logDirs);
    const left = isOffline ? this.#partitions.replicaLeaves(topic, partitionId, brokerId) : null;
    if (left !== null) records.push(left);
    return 'NONE';
  }

  /** Handles the `directories` that a broker's heartbeat reports as failed. */
  *directoriesOffline(brokerId: number, directories: readonly Uuid[]): Steps<ControlRecord[]> {
    const broker = this.#brokers.broker(brokerId);
    const failed = broker?.logDirs.filter((directory) => directories.includes(directory)) ?? [];
    if (broker === undefined || failed.length === 0) return [];
    const online = broker.logDirs.filter((directory) => !failed.includes(directory));
    const left = yield* this.#partitions.directoriesLeave(brokerId, failed);
    return [...left, this.#brokers.onlineLogDirsRecord(broker, online)];
  }
}
