/**
 * Writes the fixtures of a release into test/release/<name>, using the CLI of a built checkout of that release:
 *
 *     npm run build && node scripts/write-release-fixtures.ts <checkout> <name>
 *
 * It saves the data directories of one broker and of three, after a clean stop and, with logins and ACLs, after a kill.
 * It does the same, without logins, for two and three brokers that met at the ZooKeeper stand-in. It also saves a
 * directory with schemas and Kerberos keys, one whose `_schemas` the registry service wrote, one with saved records, one
 * with log boundaries, a schema export, and snapshots with and without schemas.
 */
import { deepStrictEqual, strictEqual } from 'node:assert';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ADMIN, writeAccessRules, writeShareState, writeStreamsGroup } from '../test/release/access-and-shares.ts';
import { packDirectory } from '../test/release/archive.ts';
import { writeBoundaries } from '../test/release/boundaries.ts';
import { CliProcess, cliOf, eventually, shiftedClock } from '../test/release/cli-process.ts';
import { ClusterClient } from '../test/release/cluster-client.ts';
import { exportedSnapshotOf } from '../test/release/exported-snapshot.ts';
import {
  type Expectation,
  type FixtureKind,
  fixtureKinds,
  releasesPath,
  startArguments,
} from '../test/release/fixture.ts';
import { writeServiceSchemas } from '../test/release/registry-service.ts';
import { writeSavedRecords } from '../test/release/saved-records.ts';
import { schemaExportOf, schemaSnapshotOf, writeSchemasAndKeys } from '../test/release/schemas-and-keys.ts';
import { StandInCluster } from '../test/release/stand-in-cluster.ts';
import { readStoredState, readVoters } from '../test/release/stored-state.ts';
import { WORKLOAD_ARGUMENTS, Workload } from '../test/release/workload.ts';
import { temporaryFolder } from '../test/support/processes.ts';

/** The data is years old from the start, so a test that depends on today's date fails at once and not some day. */
const WRITTEN_AT_MS = Date.UTC(2020, 0, 1);
/** With this the directory has metadata snapshots as well as a metadata log. */
const SNAPSHOT_ARGUMENTS = ['--override', 'metadata.log.max.record.bytes.between.snapshots=4096'];
/** Without this, a clean stop removes the workload's group members, because their client has disconnected. */
const MEMBER_ARGUMENTS = ['--override', 'ottla.fast.rejoin.enable=false'];

async function writeFixture(checkout: string, target: string, kind: FixtureKind): Promise<void> {
  const { brokers, isKilled, metAtStandIn } = kind;
  const folder = temporaryFolder('release-fixture');
  const shiftMs = WRITTEN_AT_MS - Date.now();
  // Securing the killed brokers covers both kinds of directory without doubling the number of fixtures.
  // A broker with --user cannot join a cluster at the stand-in.
  const isSecured = isKilled && !metAtStandIn;
  const args = [...WORKLOAD_ARGUMENTS, ...SNAPSHOT_ARGUMENTS, ...MEMBER_ARGUMENTS];
  const options = { checkout, env: shiftedClock(shiftMs) };
  const cli = metAtStandIn
    ? await StandInCluster.start(folder.path, { ...options, brokers, args, hasStandIn: true })
    : new CliProcess([...startArguments(brokers, folder.path, isSecured), ...args], options);
  try {
    const client = await ClusterClient.connect(await cli.bootstrapServers(brokers), isSecured ? ADMIN : undefined);
    // A broker that met the others at the stand-in serves before it has joined the quorum. Of two, only one votes.
    const voterCount = brokers === 2 ? 1 : brokers;
    if (metAtStandIn) await eventually(async () => strictEqual((await readVoters(client)).length, voterCount));
    const workload = new Workload(client, WRITTEN_AT_MS);
    const sessions = await workload.writeEverything();
    await writeShareState(client, workload);
    await writeStreamsGroup(client);
    if (isSecured) await writeAccessRules(client);
    // Transaction markers and metadata reach the brokers asynchronously.
    const state = await eventually(async () => {
      const before = await readStoredState(client, isSecured);
      await sleep(500);
      deepStrictEqual(await readStoredState(client, isSecured), before);
      return before;
    });
    const voters = metAtStandIn ? { voters: await readVoters(client) } : {};
    // The disconnect releases the share group's acquired record. A killed broker must not store that, and every replica
    // must have it before a clean stop.
    if (isKilled) await cli.kill();
    client.close();
    if (!isKilled) {
      await sleep(2000);
      strictEqual(await cli.stop(), 0);
    }
    const expectation: Expectation = {
      brokers,
      isSecured,
      endedAtMs: Date.now() + shiftMs,
      ...voters,
      sessions,
      state,
    };
    writeFileSync(`${target}.br`, packDirectory(folder.path, shiftMs));
    writeFileSync(`${target}.json`, `${JSON.stringify(expectation, null, 2)}\n`);
  } finally {
    await cli.kill();
    folder.remove();
  }
}

async function main([checkout, release]: readonly string[]): Promise<string | null> {
  if (checkout === undefined || release === undefined)
    return 'Usage: write-release-fixtures.js <built checkout> <name>';
  if (!existsSync(join(checkout, 'package.json')) || !existsSync(cliOf(checkout))) {
    return `${checkout} is not a built checkout of Ottla. Run "npm ci && npm run build" there.`;
  }
  const folder = join(releasesPath, release);
  mkdirSync(folder, { recursive: true });
  for (const kind of fixtureKinds) {
    const target = join(folder, kind.name);
    const isKept = existsSync(`${target}.br`);
    if (!isKept) await writeFixture(resolve(checkout), target, kind);
    console.log(`${target}.br ${isKept ? 'exists and is left as it is' : 'was written'}`);
  }
  const texts: Record<string, () => Promise<string>> = {
    'schemas-and-keys.json': () =>
      writeSchemasAndKeys(resolve(checkout), join(folder, 'schemas-and-keys.br'), WRITTEN_AT_MS),
    'registry-service.json': () =>
      writeServiceSchemas(resolve(checkout), join(folder, 'registry-service.br'), WRITTEN_AT_MS),
    'saved-records.json': () => writeSavedRecords(resolve(checkout), join(folder, 'saved-records.br'), WRITTEN_AT_MS),
    'boundaries.json': () => writeBoundaries(resolve(checkout), join(folder, 'boundaries.br'), WRITTEN_AT_MS),
    'schema-snapshot.json': () => schemaSnapshotOf(resolve(checkout)),
    'schema-export.txt': () => schemaExportOf(resolve(checkout)),
    'snapshot.json': () => exportedSnapshotOf(resolve(checkout)),
  };
  for (const [name, textOf] of Object.entries(texts)) {
    const target = join(folder, name);
    const isKept = existsSync(target);
    if (!isKept) writeFileSync(target, `${await textOf()}\n`);
    console.log(`${target} ${isKept ? 'exists and is left as it is' : 'was written'}`);
  }
  return null;
}

const problem = await main(process.argv.slice(2));
if (problem !== null) {
  console.error(problem);
  process.exitCode = 1;
}
