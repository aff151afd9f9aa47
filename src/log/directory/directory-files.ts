/** Reads and writes `meta.properties`, `partition.metadata` and the clean-shutdown marker. */
import type { Uuid } from '../../base/uuid.ts';
import { isUuid } from '../../base/uuid.ts';
import { atomicWriteFile } from '../../io/atomic-write.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { isTooLarge, readSmallFile } from '../../io/limited-read.ts';
import { CLEAN_SHUTDOWN_MARKER, PARTITION_METADATA } from '../log-files.ts';
import { CorruptFileError } from '../storage-error.ts';

export const META_PROPERTIES = 'meta.properties';

export interface MetaProperties {
  /** The format version of `meta.properties`, which is 1 in KRaft mode. */
  readonly version: number;
  readonly clusterId: string;
  readonly nodeId: number;
  /** Null if the directory was formatted by a Kafka release that predates KIP-858. */
  readonly directoryId: Uuid | null;
}

/** Reads a small file that a broker writes. Throws CorruptFileError if it is so large that it must be something else. */
export function readOwnFile(fileSystem: FileSystem, path: string): string {
  try {
    return readSmallFile(fileSystem, path);
  } catch (error) {
    if (!isTooLarge(error)) throw error;
    throw new CorruptFileError(`${error.message}, so no broker wrote it. Choose another data directory.`);
  }
}

/** Only ENOENT counts. Another error, such as a network share's timeout, is no evidence of a deletion. */
export function lacksMetaProperties(fileSystem: FileSystem, directory: string): boolean {
  try {
    fileSystem.stat(`${directory}/${META_PROPERTIES}`);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}

/** Null when the folder is not formatted. */
export function readMetaProperties(fileSystem: FileSystem, directory: string): MetaProperties | null {
  const path = `${directory}/${META_PROPERTIES}`;
  if (!fileSystem.exists(path)) return null;
  const properties = parseProperties(readOwnFile(fileSystem, path));
  const version = properties.get('version');
  if (version === '0') {
    throw new CorruptFileError(
      `${directory} was written by Apache Kafka in ZooKeeper mode, and its topics cannot be opened without the metadata in ` +
        'ZooKeeper. Migrate that cluster to KRaft with Apache Kafka 3.9 first, or choose an empty directory with --data-dir.',
    );
  }
  const corrupt = (problem: string): CorruptFileError =>
    new CorruptFileError(`${path}: ${problem}. Restore it from a backup, or delete it and start again.`);
  if (version === undefined) throw corrupt('version is missing');
  if (version !== '1') throw new CorruptFileError(`${path}: version=${version} is not supported, only 1`);
  const clusterId = properties.get('cluster.id');
  if (clusterId === undefined || clusterId === '') throw corrupt('cluster.id is missing');
  const nodeId = properties.get('node.id');
  if (nodeId === undefined || !/^\d+$/.test(nodeId)) throw corrupt('node.id is missing');
  const directoryId = properties.get('directory.id') ?? null;
  if (directoryId !== null && !isUuid(directoryId)) throw corrupt('malformed directory.id');
  return { version: 1, clusterId, nodeId: Number(nodeId), directoryId };
}

export function writeMetaProperties(fileSystem: FileSystem, directory: string, properties: MetaProperties): void {
  const lines = [
    '#',
    `cluster.id=${properties.clusterId}`,
    ...(properties.directoryId === null ? [] : [`directory.id=${properties.directoryId}`]),
    `node.id=${properties.nodeId}`,
    `version=${properties.version}`,
  ];
  atomicWriteFile(fileSystem, `${directory}/${META_PROPERTIES}`, `${lines.join('\n')}\n`);
}

/** Parses the subset of Java's properties format that is needed: comments, `=` or `:`, whitespace and escapes. */
function parseProperties(text: string): Map<string, string> {
  const properties = new Map<string, string>();
  for (const line of text.split(/[\r\n]+/)) {
    const match = /^\s*([^#!\s=:][^=:\s]*)\s*[=:]?\s*(.*)/.exec(line);
    if (match) properties.set(match[1]!, match[2]!.replace(/\\(.)/g, '$1'));
  }
  return properties;
}

const PARTITION_METADATA_START = 'version: 0\ntopic_id: ';
/** A torn write leaves no data beyond the length of a complete file. */
const PARTITION_METADATA_LENGTH = PARTITION_METADATA_START.length + 22;

/**
 * Returns the topic id of a partition folder, or null if `partition.metadata` is missing or torn. Kafka did not write
 * the file before 2.8. A power loss just after the log was created can leave the file empty, incomplete or with NUL
 * bytes in it.
 */
export function readPartitionMetadata(fileSystem: FileSystem, directory: string): Uuid | null {
  const path = `${directory}/${PARTITION_METADATA}`;
  if (!fileSystem.exists(path)) return null;
  const text = fileSystem.readFile(path).toString('utf8');
  const match = /^\s*version: 0\s+topic_id: (\S+)\s*$/.exec(text);
  const isTorn =
    (text.includes('\0') && /^\0*$/.test(text.slice(PARTITION_METADATA_LENGTH))) ||
    PARTITION_METADATA_START.startsWith(text) ||
    (text.startsWith(PARTITION_METADATA_START) && /^[\w-]{0,21}$/.test(text.slice(PARTITION_METADATA_START.length)));
  if (isTorn) return null;
  if (!match || !isUuid(match[1]!)) throw new CorruptFileError(`${path}: malformed content ${JSON.stringify(text)}`);
  return match[1]!;
}

/**
 * Creates `partition.metadata` in a folder that has none. The write is neither synced nor atomic, which is safe for two
 * reasons. The file is synced together with the log's first records, so it can be lost only while the log has no synced
 * records. Also, `readPartitionMetadata` detects a torn file.
 */
export function writePartitionMetadata(fileSystem: FileSystem, directory: string, topicId: Uuid): void {
  fileSystem.writeFile(`${directory}/${PARTITION_METADATA}`, `version: 0\ntopic_id: ${topicId}`);
}

/** Returns the broker epoch of the last clean shutdown, -1 if the marker has no epoch, or null if it is missing. */
export function readCleanShutdownMarker(fileSystem: FileSystem, directory: string): number | null {
  const path = `${directory}/${CLEAN_SHUTDOWN_MARKER}`;
  if (!fileSystem.exists(path)) return null;
  const match = /"brokerEpoch"\s*:\s*(-?\d+)/.exec(fileSystem.readFile(path).toString('utf8'));
  return match ? Number(match[1]) : -1;
}

export function writeCleanShutdownMarker(fileSystem: FileSystem, directory: string, brokerEpoch: number): void {
  atomicWriteFile(fileSystem, `${directory}/${CLEAN_SHUTDOWN_MARKER}`, `{"version":0,"brokerEpoch":${brokerEpoch}}`);
}

/**
 * Removes the clean-shutdown marker durably. This must precede all other changes to the directory. If the marker
 * survived a crash, the next start would skip recovery.
 */
export function removeCleanShutdownMarker(fileSystem: FileSystem, directory: string): void {
  fileSystem.remove(`${directory}/${CLEAN_SHUTDOWN_MARKER}`);
  fileSystem.syncDirectory(directory);
}
