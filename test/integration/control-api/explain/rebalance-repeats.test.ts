import kafkajs from 'kafkajs';
import { expect, test } from 'vitest';
import { start, summary } from './replayed-consumer.ts';

const { MemberMetadata, MemberAssignment } = kafkajs.AssignerProtocol;

test.for([
  ['a rebalance repeats uncommitted records', { rebalances: true, commitsFirst: false }, true],
  ['a seek without a rebalance is no repeat', { rebalances: false, commitsFirst: false }, false],
  ['a replay of committed records is no repeat', { rebalances: true, commitsFirst: true }, false],
] as const)('%s', async ([, { rebalances, commitsFirst }, isRepeat]) => {
  const { consumer, pass, findings } = await start();
  const { client, fetch, lookUp, commit } = await consumer();
  const join = async (knownId: string) => {
    pass(10);
    const { memberId, generationId } = await client.send('JoinGroup', 3, {
      groupId: 'workers',
      memberId: knownId,
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 60_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: MemberMetadata.encode({ version: 0, topics: ['jobs'] }) }],
    });
    const assignments = [{ memberId, assignment: MemberAssignment.encode({ version: 0, assignment: { jobs: [0] } }) }];
    await client.send('SyncGroup', 2, { groupId: 'workers', memberId, generationId, assignments });
    await lookUp();
    return { memberId, generationIdOrMemberEpoch: generationId };
  };
  let member = await join('');
  await fetch([0]);
  if (commitsFirst) await commit(5, member);
  if (rebalances) member = await join(member.memberId);
  await fetch([0]);
  await commit(5, member);
  const found = await findings();
  expect(summary(found)).toEqual(isRepeat ? ['not-committing', 'caught-up'] : ['caught-up']);
  expect(found.some(({ command }) => command)).toBe(false);
});
