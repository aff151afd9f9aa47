/**
 * Refuses a metadata directory that has lost a file which startup cannot replace. It only reads, and runs before the
 * directory is locked. An interrupted format leaves no records, so it does not count as damage.
 */

import { printable } from '../base/printable.ts';
import type { Random } from '../base/random.ts';
import { isUuid, randomUuid } from '../base/uuid.ts';
import type { FileSystem } from '../io/file-system.ts';
import { META_PROPERTIES, readMetaProperties, readOwnFile } from '../log/directory/directory-files.ts';
import { isForeignLink } from '../log/directory/log-folders.ts';
import {
  CLEAN_SHUTDOWN_MARKER,
  isSegmentFile,
  LOG_SUFFIX,
  offsetOfFileName,
  PARTITION_METADATA,
} from '../log/log-files.ts';
import { lostSegments } from '../log/recovery/lost-segments.ts';
import { isDiskError } from '../log/storage-error.ts';
import { PEERS_FILE } from './directory-contents.ts';
import { FormatError, readBootstrapRecords } from './format.ts';
import { METADATA_DIRECTORY, parseSnapshotFileName, QuorumStateFile } from './quorum-storage.ts';
import { StoredLevels } from './stored-levels.ts';

export interface InspectedDirectory {
  readonly fileSystem: FileSystem;
  readonly path: string;
  /** Everything that must be moved away to start without data: the node's directories, or a local cluster's. */
  readonly dataPaths: readonly string[];
  readonly nodeId: number;
  readonly clusterId: string | undefined;
  /** Whether no quorum of other controllers can replace this copy of the metadata log. */
  readonly isIrreplaceable: boolean;
  /** Whether formatting would make this node the only voter of a new quorum. */
  readonly isStandalone: boolean;
  /** True if something outside the directory proves that the node has run. */
  readonly hasRun?: boolean;
  readonly random: Random;
}

/** The smallest quorum that keeps its majority while one voter is replaced. */
const TOLERANT_VOTERS_MIN = 3;

/** Throws an error that names the file and a remedy. */
export function refuseDamagedDirectory(directory: InspectedDirectory): void {
  const { fileSystem, path } = directory;
  const folder = `${path}/${METADATA_DIRECTORY}`;
  try {
    refuseBrokenLink(directory);
    if (isForeignLink(fileSystem, folder, { kind: 'metadata-log' })) return;
    const isFormatted = readMetaProperties(fileSystem, path) !== null;
    if (hasMetadataRecords(fileSystem, path)) {
      refuseLostIdentity(directory);
      refuseLostSegment(directory, folder);
    } else if (directory.isIrreplaceable && wasUsed(directory, isFormatted)) {
      throw refusal(directory, `The metadata log in ${folder}, which defines the topics, is missing or empty`);
    }
    new QuorumStateFile(fileSystem, folder).read();
    if (isFormatted) readBootstrapRecords(fileSystem, path);
  } catch (error) {
    // Opening the directory reports a failing disk, or the running broker that has just removed a file.
    if (!isDiskError(error)) throw error;
  }
}

function refuseBrokenLink({ fileSystem, path }: InspectedDirectory): void {
  if (fileSystem.exists(`${path}/${METADATA_DIRECTORY}`)) return;
  if (!namesIn(fileSystem, path).includes(METADATA_DIRECTORY)) return;
  throw new FormatError(
    `${path}/${METADATA_DIRECTORY} is a link to a folder that does not exist. Nothing was changed. Mount its disk, or correct the link.`,
  );
}

export function hasMetadataRecords(fileSystem: FileSystem, path: string): boolean {
  const folder = `${path}/${METADATA_DIRECTORY}`;
  return namesIn(fileSystem, folder).some(
    (name) =>
      (isSegmentFile(name, LOG_SUFFIX) || snapshotEnd(name) > 0) && fileSystem.stat(`${folder}/${name}`).size > 0,
  );
}

function wasUsed(
  { fileSystem, path, dataPaths, hasRun, isStandalone }: InspectedDirectory,
  isFormatted: boolean,
): boolean {
  if (hasRun) return true;
  const wasStopped = fileSystem.exists(`${path}/${CLEAN_SHUTDOWN_MARKER}`);
  const hasPartitions = (parent: string): boolean =>
    namesIn(fileSystem, parent).some(
      (name) =>
        /-\d+$/.test(name) &&
        name !== METADATA_DIRECTORY &&
        fileSystem.exists(`${parent}/${name}/${PARTITION_METADATA}`),
    );
  if (!isFormatted) return wasStopped && hasPartitions(path);

  // The marker alone proves nothing: `rm -r data/*` leaves it, and the directory may have been formatted again since.
  const folder = `${path}/${METADATA_DIRECTORY}`;
  const names = namesIn(fileSystem, folder);
  const lacksFiles = names.length === 0 ? isStandalone : lostSegments(fileSystem, folder, 0, names).length > 0;
  return (wasStopped && lacksFiles) || dataPaths.some(hasPartitions);
}

/** Formatting assigns a new directory id, with which a dynamic quorum no longer counts the node as its voter. */
export function refuseLostIdentity(directory: InspectedDirectory): void {
  const { fileSystem, path, dataPaths, nodeId, random } = directory;
  if (fileSystem.exists(`${path}/${META_PROPERTIES}`) || !hasMetadataRecords(fileSystem, path)) return;
  const { voters } = new StoredLevels(fileSystem, path);
  const own = voters.find(({ voterId }) => voterId === nodeId);
  const isNeeded = own !== undefined && (directory.isIrreplaceable || voters.length < TOLERANT_VOTERS_MIN);
  if (!isNeeded && !directory.isStandalone) return;

  const problem = `${path}/${META_PROPERTIES} is missing, but the directory holds data`;
  if (own === undefined) throw refusal(directory, problem);
  const sibling = dataPaths.map((each) => readMetaProperties(fileSystem, each)).find((found) => found !== null);
  const unknownId = directory.isIrreplaceable && voters.length === 1 ? randomUuid(random) : '<ID of the cluster>';
  const clusterId = printable(sibling?.clusterId ?? peersClusterId(directory) ?? directory.clusterId ?? unknownId);
  const lines = `"version=1", "node.id=${nodeId}", "directory.id=${own.directoryId}" and "cluster.id=${clusterId}"`;
  const note = clusterId === unknownId && isUuid(unknownId) ? ', which gives the cluster a new ID' : '';
  throw refusal(directory, problem, `create it with the four lines ${lines}${note}`);
}

function peersClusterId({ fileSystem, path }: InspectedDirectory): string | undefined {
  const file = `${path}/${PEERS_FILE}`;
  return fileSystem.exists(file) ? /"clusterId":\s*"([^"]+)"/.exec(readOwnFile(fileSystem, file))?.[1] : undefined;
}

function refuseLostSegment(directory: InspectedDirectory, folder: string): void {
  const { fileSystem, path, isIrreplaceable } = directory;
  const names = fileSystem.list(folder);
  const snapshots = names.filter((name) => snapshotEnd(name) > 0 && fileSystem.stat(`${folder}/${name}`).size > 0);
  const from = Math.max(0, ...snapshots.map(snapshotEnd));
  const first = names.find((name) => isSegmentFile(name, LOG_SUFFIX));
  if (first !== undefined && offsetOfFileName(first)! > from) {
    const remedy = isIrreplaceable ? undefined : `move ${folder} away to replicate it from the controllers`;
    throw refusal(directory, `The segment or snapshot before ${folder}/${first} is missing or empty`, remedy);
  }

  if (!isIrreplaceable || !fileSystem.exists(`${path}/${CLEAN_SHUTDOWN_MARKER}`)) return;
  const [lost] = lostSegments(fileSystem, folder, from, names);
  if (lost !== undefined)
    throw refusal(directory, `${folder}/${lost}, a part of the metadata log, is missing or empty`);
}

function refusal(
  { dataPaths }: InspectedDirectory,
  problem: string,
  remedy = `move ${dataPaths.join(' and ')} away to start without any data`,
): FormatError {
  return new FormatError(`${problem}. Nothing was changed. Restore it from a backup, or ${remedy}.`);
}

function snapshotEnd(name: string): number {
  return parseSnapshotFileName(name)?.endOffset ?? 0;
}

function namesIn(fileSystem: FileSystem, path: string): string[] {
  return fileSystem.exists(path) ? fileSystem.list(path) : [];
}
