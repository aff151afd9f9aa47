import { describe, expect, test } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import type { QuorumState } from '../../../src/raft/quorum-log.ts';
import { RaftCore } from '../../../src/raft/raft-core.ts';
import type {
  FetchRequest,
  FetchResponse,
  RaftRequest,
  RaftResponse,
  ReplicaKey,
  VoteRequest,
} from '../../../src/raft/raft-message.ts';
import type { RaftEffect } from '../../../src/raft/raft-state.ts';
import { VoterSet } from '../../../src/raft/voter-set.ts';
import { FakeQuorumLog } from './fake-quorum-log.ts';

const timeouts = { electionTimeoutMs: 1000, fetchTimeoutMs: 2000, electionBackoffMaxMs: 1000, retryBackoffMs: 20 };
const at = (nowMs: number) => ({ nowMs, jitter: 0 });
const key = (replicaId: number): ReplicaKey => ({ replicaId, directoryId: ZERO_UUID });

function voters(...ids: number[]): VoterSet {
  return new VoterSet(
    ids.map((voterId) => ({ voterId, directoryId: ZERO_UUID, endpoints: [], kraftVersions: { min: 0, max: 1 } })),
  );
}

function replica(id: number, ids: number[], log = new FakeQuorumLog()): RaftCore {
  const mayVote = () => ids.includes(id);
  return new RaftCore({ self: key(id), log, voters: voters(...ids), mayVote, highWatermark: 0, timeouts });
}

/** Summarizes each effect as a short string. */
function told(effects: readonly RaftEffect[]): string[] {
  return effects.map((effect) => {
    switch (effect.kind) {
      case 'persistQuorumState': {
        const { leaderEpoch, leaderId, votedId } = effect.state;
        return `persist epoch ${leaderEpoch} leader ${leaderId} voted ${votedId}`;
      }
      case 'send':
        return `${effect.request.kind} to ${effect.to?.replicaId ?? 'anyone'}`;
      case 'respond':
        return `${effect.response.kind}: ${effect.response.error}`;
      case 'becomeLeader':
        return `lead ${effect.leaderEpoch} by ${effect.grantingVoterIds.join()}`;
      case 'leaderChanged':
        return `leader ${effect.leaderId} of ${effect.leaderEpoch}`;
      case 'committed':
        return `committed ${effect.highWatermark}`;
      default:
        return effect.kind;
    }
  });
}

const vote = (from: number, epoch: number, change: Partial<VoteRequest> = {}): VoteRequest => ({
  kind: 'vote',
  from: key(from),
  voter: null,
  epoch,
  preVote: false,
  lastEpoch: 0,
  lastEpochEndOffset: 0,
  ...change,
});

function response(effects: readonly RaftEffect[]): RaftResponse {
  const found = effects.find((effect) => effect.kind === 'respond');
  return found!.response;
}

function asked(effects: readonly RaftEffect[], kind: RaftRequest['kind'], to?: number): RaftRequest {
  const found = effects.find(
    (effect) =>
      effect.kind === 'send' && effect.request.kind === kind && (to ?? effect.to?.replicaId) === effect.to?.replicaId,
  );
  if (found?.kind !== 'send') throw new Error(`no ${kind}`);
  return found.request;
}

const granted = (epoch: number) => ({ kind: 'vote', error: 'NONE', epoch, leaderId: -1, granted: true }) as const;
const rejected = (epoch: number, leaderId = -1) =>
  ({ kind: 'vote', error: 'NONE', epoch, leaderId, granted: false }) as const;

const fetched = (change: Partial<FetchResponse> = {}): FetchResponse => ({
  kind: 'fetch',
  error: 'NONE',
  epoch: 1,
  leaderId: 2,
  highWatermark: 0,
  logStartOffset: 0,
  diverging: null,
  snapshotId: null,
  records: Buffer.alloc(0),
  ...change,
});

const beginEpoch = (from: number, epoch: number): RaftRequest => ({
  kind: 'beginQuorumEpoch',
  from: key(from),
  epoch,
  voter: null,
});

/** Returns a leader elected with the vote of replica 2, in the epoch after that of its log or state file (epoch 1 if both are empty). */
function leader(log = new FakeQuorumLog(), epoch = 0): RaftCore {
  const core = replica(1, [1, 2, 3], log);
  core.start(
    epoch === 0 ? null : { leaderEpoch: epoch, leaderId: -1, votedId: -1, votedDirectoryId: ZERO_UUID },
    at(0),
  );
  const preVote = asked(core.tick(at(1000)), 'vote', 2);
  const real = asked(core.handleResponse(preVote, granted(epoch), at(1001)), 'vote', 2);
  core.handleResponse(real, granted(epoch + 1), at(1002));
  expect(core.state).toBe('leader');
  const startOffset = log.endOffset;
  log.appendAt(epoch + 1, 1);
  core.epochStarted(startOffset);
  core.flushed();
  return core;
}

/** Returns a follower of leader 2 in epoch 1, and the fetch that it sent. */
function follower(log = new FakeQuorumLog()): { core: RaftCore; fetch: RaftRequest } {
  const core = replica(1, [1, 2, 3], log);
  core.start(null, at(0));
  return { core, fetch: asked(core.receive(beginEpoch(2, 1), at(1)), 'fetch', 2) };
}

describe('elections', () => {
  test('a single voter elects itself at once, and commits what it has synced', () => {
    const log = new FakeQuorumLog();
    const core = replica(1, [1], log);
    expect(told(core.start(null, at(0)))).toEqual([
      'persist epoch 1 leader -1 voted 1',
      'persist epoch 1 leader 1 voted -1',
      'lead 1 by 1',
      'leader 1 of 1',
    ]);
    core.epochStarted(0);
    log.synced = 0;
    log.appendAt(1, 3);
    expect(told(core.flushed())).toEqual([]);
    log.synced = 3;
    expect(told(core.flushed())).toEqual(['committed 3']);
    expect(core.deadlineMs).toBe(Number.POSITIVE_INFINITY);
  });

  test('a restart begins an epoch later than those in the state file and the log', () => {
    const persisted: QuorumState = { leaderEpoch: 4, leaderId: 1, votedId: -1, votedDirectoryId: ZERO_UUID };
    const core = replica(1, [1]);
    core.start(persisted, at(0));
    expect(core.epoch).toBe(5);
    const log = new FakeQuorumLog();
    log.appendAt(9, 1);
    const behind = replica(1, [1], log);
    behind.start(persisted, at(0));
    expect(behind.epoch).toBe(10);
  });

  test('an observer discovers the leader and never requests votes', () => {
    const core = replica(9, [1, 2, 3]);
    const fetch = asked(core.start(null, at(0)), 'fetch');
    expect(told(core.failed(fetch, null, { moment: at(5), why: 'no-response' }))).toEqual([]);
    expect(told(core.tick(at(25)))).toEqual(['fetch to anyone']);
    expect(told(core.tick(at(10_000)))).toEqual(['fetch to anyone']);
    expect(core.state).toBe('unattached');
  });

  test('an election starts with a pre-vote, and is won with a majority (KIP-996)', () => {
    const core = replica(1, [1, 2, 3]);
    core.start(null, at(0));
    const first = core.tick(at(1000));
    expect(told(first)).toEqual(['vote to 2', 'vote to 3']);
    expect(core.epoch).toBe(0);
    const [preVote, other] = [asked(first, 'vote', 2), asked(first, 'vote', 3)];
    const second = core.handleResponse(preVote, granted(0), at(1001));
    expect(told(second)).toEqual(['persist epoch 1 leader -1 voted 1', 'vote to 2', 'vote to 3']);
    // A late pre-vote response does not count as a vote.
    expect(told(core.handleResponse(other, granted(1), at(1002)))).toEqual([]);
    expect(told(core.handleResponse(asked(second, 'vote', 2), granted(1), at(1003)))).toEqual([
      'persist epoch 1 leader 1 voted -1',
      'lead 1 by 1,2',
      'leader 1 of 1',
      'beginQuorumEpoch to 2',
      'beginQuorumEpoch to 3',
    ]);
  });

  test('a vote request to an unreachable voter is retried', () => {
    const core = replica(1, [1, 2, 3]);
    core.start(null, at(0));
    const asking = core.tick(at(1000));
    core.failed(asked(asking, 'vote', 3), key(3), { moment: at(1001), why: 'no-response' });
    expect(told(core.tick(at(1021)))).toEqual(['vote to 3']);
    expect(told(core.tick(at(1041)))).toEqual([]);
  });

  test('a voter grants one vote per epoch, and persists it before responding', () => {
    const core = replica(1, [1, 2, 3]);
    core.start(null, at(0));
    const first = core.receive(vote(2, 1), at(1));
    expect(told(first).filter((text) => !text.startsWith('fetch'))).toEqual([
      'persist epoch 1 leader -1 voted -1',
      'leader null of 1',
      'persist epoch 1 leader -1 voted 2',
      'vote: NONE',
    ]);
    expect(response(first)).toMatchObject({ granted: true });
    expect(response(core.receive(vote(3, 1), at(2)))).toMatchObject({ granted: false });
    expect(response(core.receive(vote(2, 1), at(3)))).toMatchObject({ granted: true });
    expect(response(core.receive(vote(3, 2), at(4)))).toMatchObject({ granted: true, epoch: 2 });
    expect(response(core.receive(vote(3, 1), at(5)))).toMatchObject({ granted: false, error: 'FENCED_LEADER_EPOCH' });
  });

  test('a vote survives a restart', () => {
    const core = replica(1, [1, 2, 3]);
    core.start({ leaderEpoch: 1, leaderId: -1, votedId: 2, votedDirectoryId: ZERO_UUID }, at(0));
    expect(response(core.receive(vote(3, 1), at(1)))).toMatchObject({ granted: false });
  });

  test('a vote request for another directory id is rejected (KIP-853)', () => {
    const core = replica(1, [1, 2, 3]);
    core.start(null, at(0));
    const other = { replicaId: 1, directoryId: 'hloYyovRSj-Y0Z7LtQuJ3A' };
    expect(response(core.receive(vote(2, 1, { voter: other }), at(1)))).toMatchObject({
      error: 'INVALID_VOTER_KEY',
      granted: false,
      epoch: 0,
    });
  });

  test('a former leader grants no vote in the epoch that it led', () => {
    const core = leader();
    core.resign(at(2000));
    core.tick(at(4000));
    expect(core.state).toBe('prospective');
    expect(core.epoch).toBe(1);
    expect(response(core.receive(vote(3, 1, { lastEpoch: 9 }), at(4001)))).toMatchObject({ granted: false });
    expect(response(core.receive(vote(3, 2, { lastEpoch: 9 }), at(4002)))).toMatchObject({ granted: true });
  });

  test('a leader that restarts requests votes at once, and does not lead its old epoch again', () => {
    const file = { leaderEpoch: 4, leaderId: 1, votedId: -1, votedDirectoryId: ZERO_UUID };
    const core = replica(1, [1, 2, 3]);
    const started = core.start(file, at(0));
    expect(told(started)).toEqual(['vote to 2', 'vote to 3']);
    expect(response(core.receive(vote(3, 4, { lastEpoch: 9 }), at(1)))).toMatchObject({ granted: false });
    const other = replica(2, [1, 2, 3]);
    other.start(file, at(0));
    const answer = response(other.receive(asked(started, 'vote', 2), at(1)));
    expect(answer).toMatchObject({ granted: true, epoch: 4, leaderId: 1 });
    expect(told(core.handleResponse(asked(started, 'vote', 2), answer, at(2)))).toEqual([
      'persist epoch 5 leader -1 voted 1',
      'vote to 2',
      'vote to 3',
    ]);
  });

  test('a candidate whose log is behind gets no vote', () => {
    const log = new FakeQuorumLog();
    log.appendAt(2, 5);
    const core = replica(1, [1, 2, 3], log);
    core.start(null, at(0));
    const isGranted = (change: Partial<VoteRequest>) => {
      const answer = response(core.receive(vote(2, 3, { preVote: true, ...change }), at(1)));
      return answer.kind === 'vote' && answer.granted;
    };
    expect(isGranted({ lastEpoch: 1, lastEpochEndOffset: 99 })).toBe(false);
    expect(isGranted({ lastEpoch: 2, lastEpochEndOffset: 4 })).toBe(false);
    expect(isGranted({ lastEpoch: 2, lastEpochEndOffset: 5 })).toBe(true);
    expect(isGranted({ lastEpoch: 3, lastEpochEndOffset: 1 })).toBe(true);
  });

  test('a follower rejects pre-votes once it has fetched from its leader', () => {
    const { core, fetch } = follower();
    expect(core.leaderId).toBe(2);
    expect(response(core.receive(vote(3, 1, { preVote: true }), at(2)))).toMatchObject({ granted: true });
    core.handleResponse(fetch, fetched(), at(3));
    expect(response(core.receive(vote(3, 1, { preVote: true }), at(4)))).toMatchObject({ granted: false });
  });

  test("a follower does not wait for the fetch timeout if the leader's process is dead", () => {
    const { core, fetch } = follower();
    const again = asked(core.handleResponse(fetch, fetched(), at(10)), 'fetch', 2);
    // A broken connection does not prove that the leader is dead.
    core.failed(again, key(2), { moment: at(20), why: 'no-response' });
    expect(core.deadlineMs).toBe(40);
    const third = asked(core.tick(at(40)), 'fetch', 2);
    expect(response(core.receive(vote(3, 1, { preVote: true }), at(41)))).toMatchObject({ granted: false });
    core.failed(third, key(2), { moment: { nowMs: 50, jitter: 0.5 }, why: 'down' });
    // Another voter that has also noticed may start its election first.
    expect(response(core.receive(vote(3, 1, { preVote: true }), at(51)))).toMatchObject({ granted: true });
    // The follower waits for one random backoff, which a second refused connection does not restart.
    const fourth = asked(core.tick(at(70)), 'fetch', 2);
    core.failed(fourth, key(2), { moment: at(71), why: 'down' });
    core.tick(at(174));
    expect(core.state).toBe('follower');
    expect(told(core.tick(at(175)))).toContain('vote to 3');
    expect(core.state).toBe('prospective');
  });

  test('a follower waits for a leader that it has never reached, because its address may have changed', () => {
    const { core, fetch } = follower();
    core.failed(fetch, key(2), { moment: at(5), why: 'down' });
    core.tick(at(1999));
    expect(core.state).toBe('follower');
  });

  test('an election that the reachable voters cannot decide ends early', () => {
    const core = replica(1, [1, 2, 3]);
    core.start(null, at(0));
    const preVotes = core.tick(at(1000));
    const votes = core.handleResponse(asked(preVotes, 'vote', 3), granted(0), at(1001));
    core.failed(asked(votes, 'vote', 2), key(2), { moment: at(1002), why: 'down' });
    expect(core.state).toBe('candidate');
    // Replica 3 is also a candidate.
    core.handleResponse(asked(votes, 'vote', 3), rejected(1), { nowMs: 1003, jitter: 0.2 });
    core.tick(at(1202));
    expect(core.state).toBe('candidate');
    core.tick(at(1203));
    expect(core.state).toBe('prospective');
  });

  test('a prospective voter does not return to its old leader after a single rejection', () => {
    const { core } = follower();
    const asking = core.tick(at(2001));
    expect(core.state).toBe('prospective');
    core.handleResponse(asked(asking, 'vote', 3), rejected(1, 2), at(2002));
    expect(core.state).toBe('prospective');
    // It does return when a majority rejects the pre-vote.
    core.handleResponse(asked(asking, 'vote', 2), rejected(1, 2), at(2003));
    expect(core.state).toBe('follower');
  });

  test('a prospective voter follows its old leader again if that leader says that it still leads', () => {
    const { core } = follower();
    const asking = core.tick(at(2001));
    expect(told(core.handleResponse(asked(asking, 'vote', 2), rejected(1, 2), at(2002)))).toContain('fetch to 2');
  });

  test('a voter that reaches no other voter also tries leader discovery, because the voters may have changed (KIP-853)', () => {
    const core = replica(1, [1, 2, 3]);
    core.start(null, at(0));
    expect(told(core.tick(at(1000)))).toEqual(['vote to 2', 'vote to 3']);
    const again = core.tick(at(2000));
    expect(told(again)).toEqual(['vote to 2', 'vote to 3', 'fetch to anyone']);
    core.handleResponse(
      asked(again, 'fetch'),
      fetched({ error: 'FENCED_LEADER_EPOCH', epoch: 7, leaderId: 5 }),
      at(2001),
    );
    expect(core.leaderId).toBe(5);
  });

  test('when a leader resigns, its first preferred successor starts an election and the others back off', () => {
    const end = (successors: number[]): RaftRequest => ({
      kind: 'endQuorumEpoch',
      from: key(2),
      epoch: 1,
      preferredSuccessors: successors.map(key),
    });
    const first = follower();
    first.core.handleResponse(first.fetch, fetched(), at(3));
    expect(told(first.core.receive(end([1, 3]), at(4)))).toContain('vote to 3');
    const second = follower();
    second.core.handleResponse(second.fetch, fetched(), at(3));
    second.core.receive(end([3, 1]), at(4));
    expect(second.core.deadlineMs).toBe(504);
    expect(response(second.core.receive(vote(3, 1, { preVote: true }), at(5)))).toMatchObject({ granted: true });
  });
});

describe('a leader', () => {
  const fetch = (fetchOffset: number, lastFetchedEpoch: number, change: Partial<FetchRequest> = {}): FetchRequest => ({
    kind: 'fetch',
    from: key(2),
    epoch: 2,
    fetchOffset,
    lastFetchedEpoch,
    highWatermark: 0,
    ...change,
  });

  test('commits what a majority has, but only once that includes a record of its own epoch', () => {
    const log = new FakeQuorumLog();
    log.appendAt(1, 10);
    const core = leader(log, 1);
    expect(told(core.receive(fetch(10, 1), at(1003)))).toEqual(['serveFetch']);
    expect(told(core.receive(fetch(11, 2), at(1004)))).toEqual(['committed 11', 'serveFetch']);
    // This offset is beyond the end of epoch 1 on the leader, so the follower must truncate its log.
    expect(response(core.receive(fetch(15, 1), at(1005)))).toMatchObject({
      diverging: { leaderEpoch: 1, endOffset: 10 },
    });
  });

  test('returns a snapshot id to a follower that needs deleted records (KIP-630)', () => {
    const log = new FakeQuorumLog();
    log.startOffset = 8;
    log.snapshots = [
      { endOffset: 9, epoch: 1 },
      { endOffset: 8, epoch: 1 },
    ];
    log.appendAt(1, 2);
    const core = leader(log, 1);
    expect(response(core.receive(fetch(0, 0), at(1003)))).toMatchObject({ snapshotId: { endOffset: 9, epoch: 1 } });
    expect(response(core.receive(fetch(8, 0), at(1004)))).toMatchObject({ snapshotId: { endOffset: 9, epoch: 1 } });
    expect(told(core.receive(fetch(8, 1), at(1005)))).toEqual(['serveFetch']);
  });

  test('ignores a snapshot that ends before its log starts', () => {
    const log = new FakeQuorumLog();
    log.startOffset = 8;
    log.snapshots = [
      { endOffset: 8, epoch: 5 },
      { endOffset: 3, epoch: 1 },
    ];
    log.appendAt(5, 2);
    const core = leader(log, 5);
    expect(told(core.receive(fetch(8, 5, { epoch: 6 }), at(1003)))).toEqual(['serveFetch']);
    expect(response(core.receive(fetch(9, 4, { epoch: 6 }), at(1004)))).toMatchObject({
      diverging: null,
      snapshotId: { endOffset: 8, epoch: 5 },
    });
  });

  test('rejects a fetch with an older or newer epoch, and keeps its own epoch', () => {
    const core = leader(new FakeQuorumLog(), 1);
    expect(response(core.receive(fetch(0, 0, { epoch: 1 }), at(1003)))).toMatchObject({ error: 'FENCED_LEADER_EPOCH' });
    expect(response(core.receive(fetch(0, 0, { epoch: 9 }), at(1003)))).toMatchObject({
      error: 'UNKNOWN_LEADER_EPOCH',
    });
    expect(core.epoch).toBe(2);
  });

  test('resigns if no voter fetches from it', () => {
    const core = leader();
    expect(told(core.tick(at(2002)))).toEqual(['beginQuorumEpoch to 2', 'beginQuorumEpoch to 3']);
    expect(told(core.tick(at(1002 + 3000)))).toEqual(['leader null of 1']);
    expect(core.state).toBe('resigned');
  });

  test('that was the only voter also resigns if the added voters do not fetch (KIP-853)', () => {
    const log = new FakeQuorumLog();
    const core = replica(1, [1], log);
    core.start(null, at(0));
    log.appendAt(1, 1);
    core.epochStarted(0);
    core.flushed();
    core.setVoters(voters(1, 2, 3), 50_000);
    expect(core.deadlineMs).toBe(51_000);
    expect(told(core.tick(at(51_000)))).toEqual(['leader null of 1']);
  });

  test('forgets inactive observers but not voters, whose last fetch DescribeQuorum reports', () => {
    const core = leader();
    core.receive(fetch(1, 1, { from: key(3), epoch: 1 }), at(2000));
    core.receive(fetch(1, 1, { from: key(9), epoch: 1 }), at(2000));
    expect(core.observers(400_000)).toEqual([]);
    expect(core.progressOf(key(3))).toMatchObject({ endOffset: 1, lastFetchMs: 2000 });
  });

  test("counts neither observers nor a voter's node id with another directory id", () => {
    const log = new FakeQuorumLog();
    const core = leader(log);
    core.receive(fetch(1, 1, { from: key(9), epoch: 1 }), at(1003));
    expect(core.highWatermark).toBe(0);
    expect(core.observers(1004).map(({ replica: { replicaId } }) => replicaId)).toEqual([9]);
    core.receive(fetch(1, 1, { from: key(3), epoch: 1 }), at(1005));
    expect(core.highWatermark).toBe(1);
  });
});

describe('a follower', () => {
  test('neither commits nor fetches until its log is synced', () => {
    const log = new FakeQuorumLog();
    const { core, fetch } = follower(log);
    expect(told(core.handleResponse(fetch, fetched({ records: Buffer.from('x'), highWatermark: 2 }), at(2)))).toEqual([
      'appendFetched',
    ]);
    log.synced = 0;
    log.appendAt(1, 3);
    expect(told(core.flushed())).toEqual([]);
    log.synced = 3;
    expect(told(core.flushed())).toEqual(['committed 2', 'fetch to 2']);
  });

  test('sends no request and starts no election while it truncates its log', () => {
    const log = new FakeQuorumLog();
    log.appendAt(0, 5);
    const { core, fetch } = follower(log);
    const diverging = { leaderEpoch: 0, endOffset: 3 };
    expect(told(core.handleResponse(fetch, fetched({ diverging }), at(2)))).toEqual(['truncate']);
    expect(told(core.tick(at(9000)))).toEqual([]);
    expect(core.state).toBe('follower');
    log.epochs.length = 3;
    expect(told(core.truncated())).toEqual(['fetch to 2']);
  });

  test('that is a voter requests votes after the fetch timeout', () => {
    const { core } = follower();
    expect(told(core.tick(at(2001)))).toContain('vote to 2');
  });

  test('fetches a snapshot in chunks, and then fetches the log after it', () => {
    const { core, fetch } = follower();
    const snapshotId = { endOffset: 40, epoch: 1 };
    const first = core.handleResponse(fetch, fetched({ snapshotId }), at(2));
    const ask = asked(first, 'fetchSnapshot', 2);
    expect(ask).toMatchObject({ snapshotId, position: 0 });
    const piece = (position: number, data: string): RaftResponse => ({
      kind: 'fetchSnapshot',
      error: 'NONE',
      epoch: 1,
      leaderId: 2,
      snapshotId,
      size: 6,
      position,
      data: Buffer.from(data),
    });
    const second = core.handleResponse(ask, piece(0, 'abcd'), at(3));
    expect(told(second)).toEqual(['snapshotPiece', 'fetchSnapshot to 2']);
    const third = core.handleResponse(asked(second, 'fetchSnapshot', 2), piece(4, 'ef'), at(4));
    expect(third).toMatchObject([{ kind: 'snapshotPiece', last: true, position: 4 }]);
    expect(told(core.snapshotInstalled(snapshotId))).toEqual(['committed 40', 'fetch to 2']);
  });

  test('retries FetchSnapshot after a lost response, and falls back to Fetch if the leader refuses it', () => {
    const { core, fetch } = follower();
    const first = core.handleResponse(fetch, fetched({ snapshotId: { endOffset: 40, epoch: 1 } }), at(2));
    core.failed(asked(first, 'fetchSnapshot', 2), key(2), { moment: at(3), why: 'no-response' });
    const again = core.tick(at(30));
    expect(told(again)).toEqual(['fetchSnapshot to 2']);
    core.failed(asked(again, 'fetchSnapshot', 2), key(2), { moment: at(31), why: 'refused' });
    expect(told(core.tick(at(60)))).toEqual(['fetch to 2']);
  });

  test('ignores the response to an earlier fetch', () => {
    const { core, fetch } = follower();
    core.receive(beginEpoch(3, 2), at(2));
    expect(told(core.handleResponse(fetch, fetched({ records: Buffer.from('x') }), at(3)))).toEqual([]);
    expect(core.leaderId).toBe(3);
  });
});
