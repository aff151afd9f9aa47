/** Protects the records that an Apache Kafka broker moved to remote storage before Ottla took over its directories. */
import type { LogDirectories } from '../log/directory/log-directories.ts';
import { LOG_START_OFFSET_CHECKPOINT } from '../log/log-files.ts';
import { UnsupportedFormatError } from '../log/storage-error.ts';
import { isOttlaRegistration } from '../metadata/broker-kinds.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import { isTieredTopic } from '../metadata/tiered-topics.ts';

const LISTED_LOGS_MAX = 10;

/**
 * Throws UnsupportedFormatError if a replica has records only in remote storage. Call this before the broker registers,
 * because the previous registration shows who wrote the directories. Ottla's own logs are exempt: after a crash during
 * retention, their checkpoints can also begin before their first segment.
 */
export function refuseRemoteRecords(image: MetadataImage, brokerId: number, directories: LogDirectories): void {
  const previous = image.brokers.get(brokerId);
  if (previous !== undefined && isOttlaRegistration(previous)) return;
  const found = [...image.topicsByName.values()]
    .filter(({ name }) => isTieredTopic(image.configs.topic(name)))
    .flatMap(({ name, topicId, partitions }) =>
      [...partitions]
        .filter(([, { replicas }]) => replicas.includes(brokerId))
        .flatMap(([index]) => directories.live.flatMap((each) => each.remoteRecords(name, index, topicId) ?? [])),
    );
  if (found.length === 0) return;
  const listed = found
    .slice(0, LISTED_LOGS_MAX)
    .map(({ folder, startOffset, endOffset }) => `offsets ${startOffset} to ${endOffset - 1} of ${folder}`);
  if (found.length > listed.length) listed.push(`and records of ${found.length - listed.length} more partitions`);
  throw new UnsupportedFormatError(
    `Apache Kafka moved records to remote storage, which Ottla cannot read: ${listed.join(', ')}. No topic was changed. ` +
      'With Apache Kafka, copy what you need and then set remote.storage.enable=false,remote.log.delete.on.disable=true on these topics. ' +
      `To start without these records, set each partition's entry in ${LOG_START_OFFSET_CHECKPOINT} to its first local offset.`,
  );
}
