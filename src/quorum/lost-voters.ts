/**
 * Decides from the directories of a cluster on one machine whether its quorum can ever elect a leader again. It only reads.
 *
 * A voter is identified by its directory ID. A directory that was formatted again has a new one, and becomes a voter only
 * if a majority of the current voters commits that change. The IDs therefore come from the metadata logs.
 */
import type { Uuid } from '../base/uuid.ts';
import type { FileSystem } from '../io/file-system.ts';
import { attempt } from '../io/process-identity.ts';
import { lacksMetaProperties, readMetaProperties } from '../log/directory/directory-files.ts';
import { StoredLevels } from './stored-levels.ts';

export interface LocalQuorum {
  readonly clusterId: string;
  /** The directory of each controller, by its node ID. */
  readonly paths: ReadonlyMap<number, string>;
  /** The controllers that count as the voters if no log lists any. */
  readonly expectedIds: readonly number[];
}

/** Whether a running broker's directory is gone, or holds another cluster by now. */
export function isLostDirectory(fileSystem: FileSystem, path: string, clusterId: string): boolean {
  const found = attempt(() => readMetaProperties(fileSystem, path));
  return found ? found.clusterId !== clusterId : lacksMetaProperties(fileSystem, path);
}

/** Returns null if a majority may be left, and otherwise the directories of the voters that are gone. */
export function lostVoters(fileSystem: FileSystem, { clusterId, paths, expectedIds }: LocalQuorum): string[] | null {
  const surviving = [...paths.values()].filter((path) => !isLostDirectory(fileSystem, path, clusterId));
  const lost = new Set<string>();
  // A voter that runs elsewhere, or whose meta.properties cannot be read now, is not known to be gone.
  const isGone = (voterId: number, directoryId: Uuid | null): boolean => {
    const path = paths.get(voterId);
    if (path === undefined) return false;
    const currentId = attempt(() => readMetaProperties(fileSystem, path))?.directoryId;
    return !surviving.includes(path) || Boolean(currentId && directoryId && currentId !== directoryId);
  };
  const hasMajority = (voters: readonly { voterId: number; directoryId: Uuid | null }[]): boolean => {
    const gone = voters.filter(({ voterId, directoryId }) => isGone(voterId, directoryId));
    for (const { voterId } of gone) lost.add(paths.get(voterId)!);
    return gone.length < voters.length / 2;
  };

  // The logs differ while a change of the voters is in flight, and a majority of any one set is enough.
  for (const path of surviving) {
    if (hasMajority(new StoredLevels(fileSystem, path).voters)) return null;
  }
  const listsNoVoters = lost.size === 0;
  if (listsNoVoters && hasMajority(expectedIds.map((voterId) => ({ voterId, directoryId: null })))) return null;
  return [...lost].sort();
}
