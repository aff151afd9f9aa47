/** Describes and deletes groups. */

import { quoted } from '../../../base/phrases.ts';
import { errorName } from '../../../wire/errors.ts';
import { deleteGroupsRequest, deleteGroupsResponse } from '../../../wire/schema/delete-groups.ts';
import { TestkitError } from '../../public/errors.ts';
import type { GroupDetails } from '../../public/groups.ts';
import type { Input } from '../../public/operations.ts';
import type { ClientSession } from '../client-session.ts';
import { membersPhrase } from '../phrases.ts';
import { assertSuccess } from '../request-errors.ts';
import type { Membership } from './group-type.ts';
import { lagOf } from './lag.ts';
import { existingGroup } from './membership.ts';

export function describeGroup(session: ClientSession, { group }: Input<'describeGroup'>): Promise<GroupDetails> {
  return groupDetails(session, group, { fromStarts: true });
}

/** By default, this has the strict lag of a wait, in which the records that a group has skipped still count. */
export function groupDetails(
  { client }: ClientSession,
  groupId: string,
  { fromStarts = false } = {},
): Promise<GroupDetails> {
  return client.retrying(async () => {
    const group = await existingGroup(client, groupId);
    const { id, type, protocolType, state } = group;
    const { partitions, lag } = await lagOf(group, { fromStarts });
    const members = [...group.members].sort((a, b) => (a.memberId < b.memberId ? -1 : 1));
    return { id, type, protocolType, state, members, partitions, lag };
  });
}

export function deleteGroup({ client }: ClientSession, { group: id }: Input<'deleteGroup'>): Promise<null> {
  let mayBeDeleted = false;
  return client.retrying(async () => {
    const group = await existingGroup(client, id).catch((error: unknown) => {
      if (mayBeDeleted && error instanceof TestkitError && error.code === 'OTTLA_NOT_FOUND') return null;
      throw error;
    });
    if (group === null) return null;
    mayBeDeleted = true;
    const { body } = await client.send(
      group.coordinator,
      { request: deleteGroupsRequest, response: deleteGroupsResponse },
      { body: { groupsNames: [id] } },
    );
    const result = body.results[0]!;
    if (errorName(result.errorCode) === 'NON_EMPTY_GROUP') throw groupInUse('delete', await existingGroup(client, id));
    assertSuccess(`delete group ${quoted(id)}`, result);
    return null;
  });
}

/** `action` completes the sentence "Could not … group". */
export function groupInUse(action: string, { id, members }: Membership): TestkitError {
  return new TestkitError(
    'OTTLA_REQUEST_FAILED',
    `Could not ${action} group ${quoted(id)}, because it has ${members.length > 0 ? membersPhrase(members) : 'members'}. ` +
      'Stop its consumers first. A consumer that was killed, or that has a group.instance.id, stays a member until its ' +
      'session times out.',
    { kafkaError: 'NON_EMPTY_GROUP' },
  );
}
