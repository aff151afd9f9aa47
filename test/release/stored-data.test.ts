/**
 * Every later release must open a release's stored data without loss. Each fixture is opened with the broker's clock set to a minute after
 * it was written, so no record, offset, producer or transaction expires however old the fixture gets.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { topicsSeenBy } from '../support/clients/secured-client.ts';
import { temporaryFolder } from '../support/processes.ts';
import { ADMIN, CAROL, shareFetch } from './access-and-shares.ts';
import { unpackDirectory } from './archive.ts';
import { CliProcess, eventually, shiftedClock } from './cli-process.ts';
import { ClusterClient } from './cluster-client.ts';
import { reserveControllerPorts } from './controller-ports.ts';
import { type Expectation, type FixtureKind, fixtureKindsOf, releases, startArguments } from './fixture.ts';
import { brokerDirectories, StandInCluster } from './stand-in-cluster.ts';
import { readLog, readOffsets, readStoredState, readVoters } from './stored-state.ts';
import { Workload } from './workload.ts';

const DOWNTIME_MS = 60_000;

function controllersOf(dataDir: string, { brokers, metAtStandIn }: FixtureKind): { port: number }[] {
  const read = (...path: string[]) => JSON.parse(readFileSync(join(...path), 'utf8'));
  if (!metAtStandIn) return brokers > 1 ? read(dataDir, 'cluster.json').controllers : [];
  return brokerDirectories(dataDir, brokers).flatMap((each) => read(each, 'ottla-peers.json').controller ?? []);
}

/** The release's clients resume where they stopped, and new clients start. */
async function writeMore(client: ClusterClient, { sessions, state }: Expectation, nowMs: number): Promise<void> {
  const workload = new Workload(client, nowMs);
  const { idempotent, open, classicMember, consumerMember } = sessions;
  const offsetOf = async (...args: Parameters<Workload['produce']>) => (await workload.produce(...args))['baseOffset'];

  // A retry of the last stored batch is recognized as a duplicate.
  expect(await offsetOf('orders', 2, ['once=1'], { ...idempotent, baseSequence: 1 })).toBe(1);
  expect(await offsetOf('orders', 2, ['once=2'], { ...idempotent, baseSequence: 2 })).toBe(2);
  expect(await offsetOf('trimmed', 0, ['d=new'])).toBe(3);
  expect(await offsetOf('compacted', 0, ['e=new'])).toBe(6);

  expect(await offsetOf('payments', 0, ['open=2'], { ...open, baseSequence: 1 })).toBe(5);
  await client.send('EndTxn', 5, { ...open, committed: true });
  await eventually(async () => {
    const log = await readLog(client, 'payments', 0);
    expect(log[0]).toBe('logStartOffset=0 lastStableOffset=7 highWatermark=7');
    expect(log.slice(1)).toEqual(expect.arrayContaining(state['log payments-0']!.slice(1)));
    expect(log.filter((line) => line.startsWith('aborted'))).toHaveLength(1);
    expect(await readOffsets(client, 'processor')).toEqual([expect.stringContaining('committedOffset=2 ')]);
  });
  const { producerId } = await workload.initProducer(null);
  expect(JSON.stringify(state)).not.toContain(`producerId=${producerId} `);

  await client.send('Heartbeat', 3, classicMember);
  await workload.commitOffset(classicMember, classicMember.generationId, 7);
  await client.send('ConsumerGroupHeartbeat', 1, consumerMember);
  await workload.commitOffset(consumerMember, consumerMember.memberEpoch, 7);
  for (const { groupId } of [classicMember, consumerMember]) {
    expect(await readOffsets(client, groupId)).toEqual(Array(2).fill(expect.stringContaining('committedOffset=7 ')));
  }

  await workload.createTopic('deleted', 1);
  expect(await offsetOf('deleted', 0, ['a=new'])).toBe(0);
}

describe.each(releases)('data stored by release %s', (release) => {
  test.each(fixtureKindsOf(release))('$name opens without loss and accepts new writes', async (kind) => {
    const { name, isKilled, metAtStandIn } = kind;
    const fixture = join(import.meta.dirname, release, name);
    const expectation = JSON.parse(readFileSync(`${fixture}.json`, 'utf8')) as Expectation;
    const { brokers, isSecured, endedAtMs, voters, state } = expectation;
    const folder = temporaryFolder('release-data');
    onTestFinished(() => folder.remove());
    unpackDirectory(readFileSync(`${fixture}.br`), folder.path);
    await reserveControllerPorts(controllersOf(folder.path, kind));

    const nowMs = endedAtMs + DOWNTIME_MS;
    const env = shiftedClock(nowMs - Date.now());
    // Brokers that have met restart with the stand-in or without it, so one fixture covers each.
    await using cli = metAtStandIn
      ? await StandInCluster.start(folder.path, { env, brokers, hasStandIn: !isKilled })
      : new CliProcess(startArguments(brokers, folder.path, isSecured), { env });
    const bootstrapServers = await cli.bootstrapServers(brokers);
    const client = await ClusterClient.connect(bootstrapServers, isSecured ? ADMIN : undefined);
    onTestFinished(() => client.close());
    // Followers rejoin the ISR, and coordinators load, after the brokers start serving. Subjects added since the release are not compared.
    await eventually(async () => expect(await readStoredState(client, isSecured)).toMatchObject(state));
    await writeMore(client, expectation, nowMs);
    if (metAtStandIn) {
      // The leader reduces a stored quorum of two to one, because two voters tolerate no loss either.
      const expected = voters!.length === 2 ? [expect.toBeOneOf([...voters!])] : voters;
      await eventually(async () => expect(await readVoters(client)).toEqual(expected));
    }

    if ('log jobs-0' in state) {
      // An acquisition is not stored, so the first delivery of offset 4 counts only if a clean stop has released it.
      expect((await shareFetch(client, 'second')).acquired).toEqual([
        '2-2 delivery 2',
        `4-4 delivery ${isKilled ? 1 : 2}`,
      ]);
    }
    if (isSecured) {
      const carol = { user: CAROL, mechanism: 'scram-sha-256' } as const;
      expect(await topicsSeenBy(bootstrapServers, carol)).toEqual(['jobs']);
    }
  });
});
