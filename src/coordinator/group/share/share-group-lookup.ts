/** Finds a share group by its id, or explains why there is none. */
import type { Offset } from '../../../base/flavor.ts';
import { SnapshotRegistry } from '../../../base/timeline-map.ts';
import { groupNotFoundMessage } from '../group-errors.ts';
import type { GroupStore } from '../group-store.ts';
import { type ShareFailure, shareFailure } from './share-commands.ts';
import { ShareGroup } from './share-group.ts';

export function findShareGroup(store: GroupStore, groupId: string, atOffset?: Offset): ShareGroup | ShareFailure {
  const group = store.get(groupId, atOffset);
  if (group?.kind === 'share') return group;
  return shareFailure('GROUP_ID_NOT_FOUND', groupNotFoundMessage(groupId, 'share', group !== undefined));
}

/**
 * If the id is unused, returns a group in its initial state. That object is not stored, because only the replay of a
 * record creates a group. A group of another type is never converted, even if it is empty.
 */
export function findOrNewShareGroup(store: GroupStore, groupId: string): ShareGroup | ShareFailure {
  if (store.get(groupId) === undefined) return new ShareGroup(groupId, new SnapshotRegistry());
  return findShareGroup(store, groupId);
}
