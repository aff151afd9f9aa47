import { expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { OwnVoterUpkeep } from '../../../src/raft/own-voter.ts';
import type { RaftCore } from '../../../src/raft/raft-core.ts';
import type { RaftResponse } from '../../../src/raft/raft-message.ts';
import { QuorumRefusal, type RaftTransport } from '../../../src/raft/raft-transport.ts';
import { VoterSet } from '../../../src/raft/voter-set.ts';

/** Returns the errors that a non-voter logs when it learns that the leader of epoch 3 has its node id. */
function said(state: RaftCore['state'], epoch: number): string[] {
  const messages: string[] = [];
  const logger = { error: (message: string) => messages.push(message) };
  const upkeep = new OwnVoterUpkeep(
    {
      self: { replicaId: 1, directoryId: ZERO_UUID },
      endpoints: [],
      autoJoin: false,
      requestTimeoutMs: 1000,
      transport: null,
      timer: { schedule: () => ({ cancel: () => undefined }) },
      // Only `error` is called.
      logger: logger as never,
    },
    {
      core: () => ({ isVoter: false, state, epoch }) as RaftCore,
      quorum: () => {
        throw new Error('not asked');
      },
      leaderAddress: () => null,
    },
  );
  upkeep.reportDuplicateNodeId({ leaderId: 1, epoch: 3 } as RaftResponse);
  return messages;
}

test('a replica logs once that the leader has the same node id', () => {
  expect(said('unattached', 0)).toEqual([
    expect.stringContaining('another controller with node.id 1 already leads the quorum'),
  ]);
  expect(said('unattached', 3)).toHaveLength(1);
});

test('a leader that removed itself from the voters does not mistake its own epoch for a duplicate node id', () => {
  expect(said('resigned', 3)).toEqual([]);
  expect(said('unattached', 4)).toEqual([]);
});

test('with kraft.version 0, a voter sends UpdateRaftVoter once to each leader, and retries if there is no response', async () => {
  const endpoints = [{ name: 'CONTROLLER', host: 'a', port: 1 }];
  const reports: number[] = [];
  const answers: (Error | null)[] = [new Error('no answer'), null, new QuorumRefusal('UNSUPPORTED_VERSION')];
  let again = () => {};
  let epoch = 3;
  const voters = new VoterSet([
    { voterId: 1, directoryId: ZERO_UUID, endpoints, kraftVersions: { min: 0, max: 0 } },
    { voterId: 2, directoryId: ZERO_UUID, endpoints, kraftVersions: { min: 0, max: 0 } },
  ]);
  const transport: Partial<RaftTransport> = {
    updateVoter: async (_address, voter, leaderEpoch) => {
      expect(voter).toEqual({ voterId: 1, directoryId: 'disk', endpoints, kraftVersions: { min: 0, max: 1 } });
      reports.push(leaderEpoch);
      const answer = answers.shift();
      if (answer instanceof Error) throw answer;
    },
  };
  const upkeep = new OwnVoterUpkeep(
    {
      self: { replicaId: 1, directoryId: 'disk' },
      endpoints,
      autoJoin: false,
      requestTimeoutMs: 1000,
      // Only `updateVoter` is called.
      transport: transport as RaftTransport,
      timer: {
        schedule: (_delayMs, action) => {
          again = action;
          return { cancel: () => undefined };
        },
      },
      logger: silentLogger,
    },
    {
      core: () => ({ isVoter: true, state: 'follower', epoch }) as RaftCore,
      quorum: () => ({ offset: -1, voters, kraftVersion: 0 }),
      leaderAddress: () => ({ host: 'b', port: 2 }),
    },
  );
  const fetched = async () => {
    upkeep.maybeUpdateVoterSet();
    await new Promise((resolve) => setImmediate(resolve));
    again();
  };
  await fetched();
  await fetched();
  await fetched();
  epoch = 4;
  await fetched();
  await fetched();
  expect(reports).toEqual([3, 3, 4]);
});
