import { expect, test } from 'vitest';
import type { Offset } from '../../../src/base/flavor.ts';
import type { QuorumChange } from '../../../src/raft/control-records.ts';
import { VoterChanges } from '../../../src/raft/voter-changes.ts';
import { type Voter, VoterSet } from '../../../src/raft/voter-set.ts';

const kraftVersions = { min: 0, max: 1 };

function voter(voterId: number): Voter {
  const endpoints = [{ name: 'CONTROLLER', host: 'localhost', port: 9090 + voterId }];
  return { voterId, directoryId: `directory-of-node-${voterId}---`, endpoints, kraftVersions };
}

test("adding a voter does not use the stale voter set of the leader's earlier epoch", async () => {
  const appended: QuorumChange[] = [];
  let leaderEpoch = 1;
  let voters = new VoterSet([voter(1), voter(2), voter(3)]);
  const highWatermark: Offset = 100;
  let answer!: (versions: typeof kraftVersions) => void;
  const changes = new VoterChanges({
    timer: { schedule: () => ({ cancel: () => {} }) },
    timeoutMs: 1000,
    listenerName: 'CONTROLLER',
    own: voter(1),
    leadership: () => ({
      leaderEpoch,
      hasCommittedInEpoch: true,
      highWatermark,
      quorum: { offset: 10, voters, kraftVersion: 1 },
    }),
    isCaughtUp: () => true,
    kraftVersions: () =>
      new Promise((resolve) => {
        answer = resolve;
      }),
    append: async (change) => {
      appended.push(change);
    },
  });
  const added = changes.add(voter(4), { timeoutMs: 1000, ackWhenCommitted: true });
  // Another replica led in between, and removed a voter.
  leaderEpoch = 3;
  voters = voters.removing(3);
  answer(kraftVersions);
  expect(await added).toMatchObject({ error: 'NOT_LEADER_OR_FOLLOWER' });
  expect(appended).toEqual([]);
});
