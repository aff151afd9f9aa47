/** Waits for the members of consumers that ended without leaving their group, as kafkajs does after Ctrl-C. */

import { pause } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { ClientSession } from '../client-session.ts';
import { membersPhrase } from '../phrases.ts';
import { findGroup } from './membership.ts';

const POLL_MS = 250;

/**
 * Returns as soon as the group is empty, or has a member that is not known to have closed all its connections. It removes
 * nobody, because a live client may also close its connections, and then returns within its session timeout.
 */
export async function awaitDepartedMembers(session: ClientSession, id: string, waitMs: number): Promise<void> {
  const { client, clock, warn } = session;
  const deadlineMs = clock.monotonicMs() + waitMs;
  for (let isFirst = true; ; isFirst = false) {
    const members = (await client.retrying(() => findGroup(client, id)))?.members ?? [];
    const memberIds = members.map(({ memberId }) => memberId);
    if (members.length === 0 || (await client.insight?.haveDeparted?.(id, memberIds)) !== true) return;
    const state = `Group ${quoted(id)} still has ${membersPhrase(members)} that disconnected without leaving.`;
    if (clock.monotonicMs() >= deadlineMs) {
      const message = `${state} Try again after the session timeout, or expire each member.`;
      throw new TestkitError('OTTLA_TIMEOUT', message, { kafkaError: 'NON_EMPTY_GROUP' });
    }
    if (isFirst) warn?.(`${state} Waiting up to ${Math.ceil(waitMs / 1000)} s for the session timeout.`);
    await pause(session, POLL_MS);
  }
}
