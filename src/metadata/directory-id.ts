/** Directory ids (KIP-858). Each log directory has a random id, and a few reserved ids have a special meaning. */
import { ONE_UUID, type Uuid, ZERO_UUID } from '../base/uuid.ts';

/** The replica was created before directories were tracked, so its directory is unknown. */
export const MIGRATING_DIRECTORY: Uuid = ZERO_UUID;
/** The broker has not yet reported the replica's directory. */
export const UNASSIGNED_DIRECTORY: Uuid = ONE_UUID;
/** The replica was in a directory that is no longer available. */
export const LOST_DIRECTORY: Uuid = 'AAAAAAAAAAAAAAAAAAAAAg';

/** Whether a replica in `directory` can be served by a broker that registered `onlineDirectories`. */
export function isOnlineDirectory(directory: Uuid, onlineDirectories: readonly Uuid[]): boolean {
  if (directory === UNASSIGNED_DIRECTORY || directory === MIGRATING_DIRECTORY) return true;
  if (directory === LOST_DIRECTORY) return false;
  // Before metadata.version 3.7-IV2, brokers register no directories.
  return onlineDirectories.length === 0 || onlineDirectories.includes(directory);
}
