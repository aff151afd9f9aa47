/** The fixture of saved records: a cluster whose broker 1 has saved records after an election and during recovery. */
import { deepStrictEqual, strictEqual } from 'node:assert';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { batches } from '../../src/wire/records/records.ts';
import { runOrThrow, temporaryFolder } from '../support/processes.ts';
import { packDirectory } from './archive.ts';
import { CliProcess, cliOf, eventually, shiftedClock } from './cli-process.ts';
import { ClusterClient } from './cluster-client.ts';
import { startArguments } from './fixture.ts';
import { readLog, showBatch } from './stored-state.ts';
import { Workload } from './workload.ts';

/** The name is part of the format, so it is not imported from the source. */
const SAVED_FOLDER = 'broker-1/saved-records-0.00000000000000000000000000000000-stray';
export const REPLICAS_BY_TOPIC = { diverged: [1, 2], corrupt: [1] };

type Saves = Record<string, { readonly sha256: string; readonly lines: readonly string[] }>;

export interface SavedExpectation {
  readonly endedAtMs: number;
  readonly logs: Record<string, string[]>;
  readonly saves: Saves;
}

/** Decodes each saved segment file, by its path within the folder of saves. */
export function readSaves(dataDir: string): Saves {
  const saves: Saves = {};
  for (const path of readdirSync(join(dataDir, SAVED_FOLDER), { recursive: true, encoding: 'utf8' }).sort()) {
    if (!path.endsWith('.log')) continue;
    const bytes = readFileSync(join(dataDir, SAVED_FOLDER, path));
    const lines = [...batches(bytes)].flatMap(({ position, sizeInBytes }) =>
      showBatch(bytes.subarray(position, position + sizeInBytes)),
    );
    saves[path.replaceAll(sep, '/')] = { sha256: createHash('sha256').update(bytes).digest('hex'), lines };
  }
  return saves;
}

export async function readLogs(client: ClusterClient): Promise<SavedExpectation['logs']> {
  return { diverged: await readLog(client, 'diverged', 0), corrupt: await readLog(client, 'corrupt', 0) };
}

/** Breaks the CRC of the batch that has the value `damaged` in the topic `corrupt`. */
export function damageBatch(dataDir: string): void {
  const path = join(dataDir, 'broker-1/corrupt-0/00000000000000000000.log');
  const bytes = readFileSync(path);
  bytes.write('DAMAGED', bytes.indexOf('damaged'));
  writeFileSync(path, bytes);
}

export async function withClient<Result>(
  bootstrapServers: string,
  action: (client: ClusterClient) => Promise<Result>,
): Promise<Result> {
  const client = await ClusterClient.connect(bootstrapServers);
  return action(client).finally(() => client.close());
}

/** Writes each `key=value` as a batch of its own. */
export function produceBatches(address: string, nowMs: number, topic: string, texts: readonly string[]): Promise<void> {
  return withClient(address, async (client) => {
    for (const text of texts) await new Workload(client, nowMs).produce(topic, 0, [text]);
  });
}

/** Returns a function that runs `ottla broker` through broker 3, which is never killed. */
export function brokerChanger({ checkout, addresses }: { checkout: string; addresses: string }) {
  const flags = ['--bootstrap', addresses.split(',')[2]!];
  return (action: 'kill' | 'restart', id: number): Promise<string> =>
    runOrThrow(process.execPath, [cliOf(checkout), 'broker', action, String(id), ...flags]);
}

async function createTopics(client: ClusterClient): Promise<void> {
  const topics = Object.entries(REPLICAS_BY_TOPIC).map(([name, brokerIds]) => ({
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds }],
    configs: [
      { name: 'min.insync.replicas', value: '1' },
      { name: 'unclean.leader.election.enable', value: 'true' },
    ],
  }));
  await client.send('CreateTopics', 7, { topics, timeoutMs: 30_000 });
}

/** Saves the stopped cluster's directory as `archivePath`. Returns what it served and what it saved, as JSON. */
export async function writeSavedRecords(checkout: string, archivePath: string, timeMs: number): Promise<string> {
  const folder = temporaryFolder('release-fixture');
  const shiftMs = timeMs - Date.now();
  const cli = new CliProcess(startArguments(3, folder.path), { checkout, env: shiftedClock(shiftMs) });
  try {
    const addresses = await cli.bootstrapServers(3);
    const [first, second] = addresses.split(',') as [string, string];
    const change = brokerChanger({ checkout, addresses });
    await withClient(addresses, createTopics);
    await produceBatches(first, timeMs, 'diverged', ['a=kept']);
    await produceBatches(first, timeMs, 'corrupt', ['a=kept', 'b=damaged', 'c=saved', 'd=größe']);

    // Broker 2 wins an unclean election without the records that only broker 1 has.
    await change('kill', 2);
    await produceBatches(first, timeMs, 'diverged', ['b=saved', 'c']);
    await change('kill', 1);
    await change('restart', 2);
    await produceBatches(second, timeMs, 'diverged', ['d=elected']);

    damageBatch(folder.path);
    await change('restart', 1);
    await eventually(() => {
      const causes = Object.keys(readSaves(folder.path)).map((path) => /\/1-([a-z]+)/.exec(path)?.[1]);
      deepStrictEqual(causes, ['recovery', 'epoch']);
    });

    const logs = await withClient(addresses, readLogs);
    strictEqual(await cli.stop(), 0);
    writeFileSync(archivePath, packDirectory(folder.path, shiftMs));
    const expectation: SavedExpectation = { endedAtMs: Date.now() + shiftMs, logs, saves: readSaves(folder.path) };
    return JSON.stringify(expectation, null, 2);
  } finally {
    await cli.kill();
    folder.remove();
  }
}
