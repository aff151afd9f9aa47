/** Notes what administrators do to groups, so that `explain` does not blame a client for it. The control API counts as one. */
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { deleteGroupsRequest, deleteGroupsResponse } from '../../wire/schema/delete-groups.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../wire/schema/offset-commit.ts';
import { observerOf, type ResponseObserver } from '../events/response-observer.ts';
import type { GroupNotes } from './group-notes.ts';

export function adminObservers(notes: GroupNotes, image: () => MetadataImage): (readonly [number, ResponseObserver])[] {
  return [
    observerOf(deleteGroupsRequest, deleteGroupsResponse, (_request, { results = [] }, context) => {
      for (const { groupId, errorCode } of results) if (groupId && !errorCode) notes.deleted(context, groupId);
    }),

    observerOf(offsetCommitRequest, offsetCommitResponse, ({ groupId, memberId }, { topics = [] }, context) => {
      if (memberId !== '') return;
      for (const { name, topicId = '', partitions = [] } of topics) {
        const topic = name ? image().topicsByName.get(name) : image().topicsById.get(topicId);
        for (const { partitionIndex = 0, errorCode } of partitions)
          if (topic !== undefined && !errorCode) notes.committedFromOutside(context, groupId, topic, partitionIndex);
      }
    }),
  ];
}
