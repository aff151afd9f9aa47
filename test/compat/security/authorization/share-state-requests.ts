// The requests of the share coordinator. The group id is empty, so an authorized request gets the same response whether or not
// `__share_group_state` exists yet.

import { ask, type RequestStep, ZERO_ID } from '../../differential/script.ts';
import { shareStateApis } from '../../differential/scripts/share-state.ts';

export const shareStateCases: readonly RequestStep[] = shareStateApis.map((api) =>
  ask('', api, { groupId: '', topics: [{ topicId: ZERO_ID, partitions: [{ partition: 0 }] }] }),
);
