/** Ends a group member's session through the coordinator's own handling of a session timeout. */

import { memberKey } from '../../../apis/pipeline/client-presence.ts';
import { Removals } from '../../../apis/pipeline/member-watch.ts';
import { quoted } from '../../../base/phrases.ts';
import type { MemberExpiry } from '../../../coordinator/group/commands.ts';
import type { ExpiryCause } from '../../../coordinator/group/group-events.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import { unknownGroup } from '../../client/admin/membership.ts';
import { suggestion } from '../../client/checked-input.ts';
import { requestError } from '../../client/request-errors.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Input } from '../../public/operations.ts';
import type { NodeOperation } from '../link/cluster-links.ts';
import { wasRemovedByReset } from '../reset/dead-clients.ts';
import type { Session } from '../session.ts';

type Member = Input<'expireMember'> & { readonly cause?: ExpiryCause };

export const expireInGroup: NodeOperation<Member, MemberExpiry | ErrorName> = {
  name: 'time.expireMember',
  async run(node, { group, memberId, cause = 'administrator' }) {
    const result = await node.groups.expireMember(group, memberId, cause);
    // A test cannot know whether a reset or a fast rejoin has removed its dead member first.
    const wasRemoved =
      wasRemovedByReset(node, group, memberId) || node.lasting(Removals).members.has(memberKey(group, memberId));
    return typeof result !== 'string' && wasRemoved ? { kind: 'expired' } : result;
  },
};

export async function expireMember({ client, cluster }: Session, member: Member): Promise<null> {
  const { group, memberId } = member;
  const result = await client.retrying(async () => {
    const result = await cluster.call(await client.coordinator('group', group), expireInGroup, member);
    if (typeof result === 'string') throw requestError(`expire a member of group ${quoted(group)}`, result);
    return result;
  });
  if (result.kind === 'expired') return null;
  if (result.kind === 'unknownGroup') throw await unknownGroup(client, group);
  const nearest = suggestion(memberId, result.memberIds);
  const advice = result.memberIds.length === 0 ? ' The group is empty.' : nearest;
  throw new TestkitError('OTTLA_NOT_FOUND', `Group ${quoted(group)} has no member ${quoted(memberId)}.${advice}`, {
    kafkaError: 'UNKNOWN_MEMBER_ID',
  });
}
