import { expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { RaftDriver } from '../../../src/raft/driver.ts';
import type { VoteRequest } from '../../../src/raft/raft-message.ts';
import type { RaftTransport } from '../../../src/raft/raft-transport.ts';
import { VoterSet } from '../../../src/raft/voter-set.ts';
import { setPartitionLeaderEpoch } from '../../../src/wire/records/record-batch.ts';
import { buildBatch } from '../../../src/wire/records/records.ts';
import { VirtualTime } from '../../support/disks/logs.ts';
import { MemoryDisk, MemoryQuorumLog } from './memory-quorum-log.ts';

const DIRECTORY_ID = 'AAAAAAAAAAAAAAAAAAAACQ';

class BrokenDisk extends MemoryDisk {
  override write(): void {
    throw new Error('EIO: the state cannot be written');
  }
}

/** One of three voters, if not said otherwise, which reaches nobody. Its clock is ahead of its timers by what it slept. */
async function startedVoter({
  disk = new MemoryDisk(),
  sleptMs = (): number => 0,
  voterIds = [1, 2, 3],
  syncDelayMs = 0,
  transport = null as RaftTransport | null,
} = {}) {
  const time = new VirtualTime();
  const fatal: string[] = [];
  const unused = async () => undefined;
  const driver = await RaftDriver.open({
    self: { replicaId: 1, directoryId: DIRECTORY_ID },
    staticVoters: new VoterSet(
      voterIds.map((voterId) => ({
        voterId,
        directoryId: DIRECTORY_ID,
        endpoints: [{ name: 'CONTROLLER', host: 'localhost', port: 9090 + voterId }],
        kraftVersions: { min: 0, max: 1 },
      })),
    ),
    ...{ endpoints: [], listenerName: 'CONTROLLER', bootstrapServers: [], autoJoin: false, requestTimeoutMs: 100 },
    log: new MemoryQuorumLog({ disk, timer: time, syncDelayMs: () => syncDelayMs, lies: false }),
    stateStore: disk,
    timeouts: { electionTimeoutMs: 100, fetchTimeoutMs: 150, electionBackoffMaxMs: 80, retryBackoffMs: 10 },
    transport,
    listener: {
      ...{ handleSnapshot: unused, handleCommit: unused, handleLeadership: unused },
      handleLeadershipLost: () => undefined,
      handleLeaderChange: () => undefined,
    },
    clock: { nowMs: () => time.nowMs(), monotonicMs: () => time.monotonicMs() + sleptMs() },
    timer: time,
    random: { nextInt: () => 0, bytes: (count) => Buffer.alloc(count) },
    logger: silentLogger,
    onFatal: (error) => fatal.push(error.message),
  });
  driver.start();
  return { driver, fatal, time };
}

const vote: VoteRequest = {
  ...{ kind: 'vote', from: { replicaId: 2, directoryId: DIRECTORY_ID }, epoch: 7 },
  ...{ voter: { replicaId: 1, directoryId: DIRECTORY_ID }, preVote: false, lastEpoch: 0, lastEpochEndOffset: 0 },
};
const LIMITS = { maxWaitMs: 0, maxBytes: 1000 };

// Found by seed 12 of the simulation, as an error that left a timer; a request was answered with it, and the replica went on.
test('a replica whose vote cannot be written gives none, and ends', async () => {
  const { driver, fatal } = await startedVoter({ disk: new BrokenDisk() });
  await expect(driver.handle(vote, LIMITS)).rejects.toThrow('This controller is shutting down.');
  expect(fatal).toEqual(['EIO: the state cannot be written']);
  // In memory the vote is given: a second request must not find it there.
  await expect(driver.handle(vote, LIMITS)).rejects.toThrow('This controller is shutting down.');
  expect(fatal).toHaveLength(1);
});

test('a replica that slept itself first hears what the others have sent, and then looks for another leader', async () => {
  const awake = await startedVoter();
  awake.time.advance(99);
  expect(awake.driver.state).toBe('unattached');
  awake.time.advance(1);
  expect(awake.driver.state).toBe('prospective');

  let sleptMs = 0;
  const { driver, time } = await startedVoter({ sleptMs: () => sleptMs });
  sleptMs = 3_600_000;
  time.advance(100);
  expect(driver.state).toBe('unattached');
  time.advance(150);
  expect(driver.state).toBe('prospective');
});

test('a new leader tells no high watermark before something of its own epoch is committed', async () => {
  const { driver, time } = await startedVoter({ voterIds: [1], syncDelayMs: 10 });
  time.advance(5);
  expect(driver.describe()).toMatchObject({ leaderId: 1, highWatermark: -1 });
  time.advance(10);
  await expect.poll(() => driver.describe()?.highWatermark).toBe(1);
});

// KAFKA-18723: its log was cut and written anew, by another leader's fetches, while it read.
test('what a leader read from a log that was no longer its own is fetched again, and does no harm', async () => {
  const batch = (epoch: number, text: string): Buffer => {
    const bytes = buildBatch({ nowMs: 0, records: [{ key: null, value: Buffer.from(text) }] });
    setPartitionLeaderEpoch(bytes, 0, epoch);
    return bytes;
  };
  const broken = batch(7, 'half of it');
  broken.fill(0, broken.length - 4);
  const cut = batch(7, 'cut').subarray(0, 30);
  const answers = [batch(8, 'of the next leader'), broken, cut, batch(7, 'right')];
  const asked: number[] = [];
  let isElected = false;
  const leader: Partial<RaftTransport> = {
    ask: async (_address, request) => {
      if (request.kind !== 'fetch' || !isElected) throw new Error('not reached');
      asked.push(request.fetchOffset);
      const records = answers.shift();
      if (records === undefined) return new Promise(() => undefined);
      const response = {
        kind: 'fetch',
        error: 'NONE',
        epoch: 7,
        leaderId: 2,
        highWatermark: 0,
        logStartOffset: 0,
      } as const;
      return { response: { ...response, diverging: null, snapshotId: null, records }, leaderAddress: null };
    },
  };
  // The rest of it nobody asks for.
  const { driver, fatal, time } = await startedVoter({ transport: leader as RaftTransport });
  const from = { replicaId: 2, directoryId: DIRECTORY_ID };
  await driver.handle(vote, LIMITS);
  isElected = true;
  await driver.handle({ kind: 'beginQuorumEpoch', from, epoch: 7, voter: null }, LIMITS);
  for (let count = 1; count <= 5; count++) {
    await expect.poll(() => asked.length).toBe(count);
    time.advance(10);
  }
  expect(fatal).toEqual([]);
  expect(asked).toEqual([0, 0, 0, 0, 1]);
  expect(driver.endOffset).toBe(1);
});
