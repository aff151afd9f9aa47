/** The records that a release saved may be their only copy, so every later release must leave them whole and readable. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../support/processes.ts';
import { unpackDirectory } from './archive.ts';
import { CliProcess, eventually, shiftedClock, testedPackage } from './cli-process.ts';
import { reserveControllerPorts } from './controller-ports.ts';
import { releasesSinceA57bb463, startArguments } from './fixture.ts';
import {
  brokerChanger,
  damageBatch,
  produceBatches,
  REPLICAS_BY_TOPIC,
  readLogs,
  readSaves,
  type SavedExpectation,
  withClient,
} from './saved-records.ts';

test.each(releasesSinceA57bb463)(
  'the records that release %s saved outlast a start, a crash, another save and the deletion of their topics',
  async (release) => {
    const fixture = join(import.meta.dirname, release, 'saved-records');
    const { endedAtMs, logs, saves } = JSON.parse(readFileSync(`${fixture}.json`, 'utf8')) as SavedExpectation;
    const { path, remove } = temporaryFolder('release-data');
    onTestFinished(remove);
    unpackDirectory(readFileSync(`${fixture}.br`), path);
    await reserveControllerPorts(JSON.parse(readFileSync(join(path, 'cluster.json'), 'utf8')).controllers);
    const nowMs = endedAtMs + 60_000;
    const env = shiftedClock(nowMs - Date.now());
    const args = [...startArguments(3, path), '--override', 'log.segment.delete.delay.ms=0'];

    await using cli = new CliProcess(args, { env });
    const addresses = await cli.bootstrapServers(3);
    await eventually(async () => expect(await withClient(addresses, readLogs)).toEqual(logs));
    expect(readSaves(path)).toEqual(saves);

    // The new save has the same cause and base offset as the release's, so only its number keeps them apart.
    await produceBatches(addresses, nowMs, 'corrupt', ['e=damaged', 'f=later']);
    const change = brokerChanger({ checkout: testedPackage, addresses });
    await change('kill', 1);
    damageBatch(path);
    await change('restart', 1);

    const topicNames = Object.keys(REPLICAS_BY_TOPIC);
    await withClient(addresses, (client) => client.send('DeleteTopics', 5, { topicNames, timeoutMs: 30_000 }));
    const isTopicFolder = (name: string) => topicNames.some((topic) => name.startsWith(topic));
    await eventually(() => expect(readdirSync(join(path, 'broker-1')).filter(isTopicFolder)).toEqual([]));
    expect(await cli.stop()).toBe(0);
    const { 'corrupt-0/2-recovery/00000000000000000002.log': added, ...earlier } = readSaves(path);
    expect(earlier).toEqual(saves);
    expect(added?.lines).toContainEqual(expect.stringContaining('f=later'));
  },
);
