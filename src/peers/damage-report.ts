/**
 * Tells the controller which replicas have lost records, by assigning them to the LOST directory (KIP-858). The loss is
 * then in the metadata log, so it outlives restarts, and Apache Kafka's controller does not elect such a replica either.
 * The broker reports the real directory when the replica is back in the ISR.
 */
import type { Timer } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import { sleep } from '../base/sleep.ts';
import type { Uuid } from '../base/uuid.ts';
import type { BrokerOfEpoch } from '../controller/commands.ts';
import { LOST_DIRECTORY } from '../metadata/directory-id.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { DamagedReplica } from '../replication/damaged-replicas.ts';
import type { ControllerChannel } from './controller-channel.ts';
import { ASSIGNMENTS_PER_REQUEST_MAX, groupByDirectory } from './directory-reports.ts';

export interface DamageReportOptions {
  readonly broker: BrokerOfEpoch;
  readonly channel: Pick<ControllerChannel, 'assignReplicasToDirs' | 'isClosed'>;
  readonly image: () => MetadataImage;
  /** Whether the broker stopped before it had created this log. */
  readonly isUncreated: (topicId: Uuid, partition: number) => boolean;
  readonly timer: Timer;
  readonly logger: Logger;
}

const RETRY_MS = 50;
const LISTED_LOGS_MAX = 20;

/** Resolves when the broker's metadata image has the report. The broker must stay fenced until then. */
export async function reportDamage(damaged: readonly DamagedReplica[], options: DamageReportOptions): Promise<void> {
  const { broker, channel, image, isUncreated, timer, logger } = options;
  const stateOf = ({ topicId, partition }: DamagedReplica) =>
    image().topicsById.get(topicId)?.partitions.get(partition);
  const sole = damaged.filter((replica) => stateOf(replica)?.replicas.length === 1);
  const shared = damaged.filter((replica) => (stateOf(replica)?.replicas.length ?? 0) > 1);
  // A log that was never created is still reported, because a directory that was restored from a backup looks the same.
  const hadLog = ({ isOnlyMissing, topicId, partition }: DamagedReplica) =>
    !isOnlyMissing || !isUncreated(topicId, partition);
  warn(logger, sole.filter(hadLog), 'they have no other replica, so they are served as they are');
  warn(logger, shared.filter(hadLog), 'they will be restored from the other replicas, if those have the records');

  // Before metadata.version 3.7-IV2, the metadata has no directories.
  if (!image().brokers.get(broker.brokerId)?.logDirs.length) return;
  const isUnreported = (replica: DamagedReplica): boolean => {
    const state = stateOf(replica);
    const directory = state?.directories[state.replicas.indexOf(broker.brokerId)];
    return directory !== undefined && directory !== LOST_DIRECTORY;
  };
  while (shared.some(isUnreported) && !channel.isClosed) {
    const sent = shared.filter(isUnreported).slice(0, ASSIGNMENTS_PER_REQUEST_MAX);
    const directories = groupByDirectory(sent.map((replica) => ({ ...replica, directoryId: LOST_DIRECTORY })));
    await channel.assignReplicasToDirs({ ...broker, directories }).catch((error: unknown) => {
      logger.debug('failed to report damaged replicas; retrying', { error: String(error) });
    });
    if (sent.some(isUnreported)) await sleep(timer, RETRY_MS);
  }
}

function warn(logger: Logger, replicas: readonly DamagedReplica[], outcome: string): void {
  if (replicas.length === 0) return;
  // The many partitions of the internal topics must not hide the user's.
  const logs = replicas
    .toSorted((a, b) => Number(a.topic.startsWith('__')) - Number(b.topic.startsWith('__')))
    .slice(0, LISTED_LOGS_MAX)
    .map(({ topic, partition }) => `${topic}-${partition}`);
  logger.warn(`logs are missing or shorter than when the broker last ran; ${outcome}`, {
    logs,
    logCount: replicas.length,
  });
}
