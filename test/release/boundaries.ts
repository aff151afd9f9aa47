/** The fixture of `ottla-boundaries.json`: a broker with an emptied topic, and with a seed whose timestamps are past retention. */
import { strictEqual } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow, temporaryFolder } from '../support/processes.ts';
import { packDirectory } from './archive.ts';
import { CliProcess, cliOf, shiftedClock } from './cli-process.ts';
import type { ClusterClient } from './cluster-client.ts';
import { startArguments } from './fixture.ts';
import { produceBatches, withClient } from './saved-records.ts';
import { readLog } from './stored-state.ts';
import { Workload } from './workload.ts';

const SEED_AGE_MS = 30 * 86_400_000;

export interface BoundariesExpectation {
  readonly endedAtMs: number;
  readonly logs: Record<string, string[]>;
}

export async function readBoundedLogs(client: ClusterClient): Promise<BoundariesExpectation['logs']> {
  return { seeded: await readLog(client, 'seeded', 0), emptied: await readLog(client, 'emptied', 0) };
}

/** Saves the stopped broker's directory as `archivePath`. Returns what it served, as JSON. */
export async function writeBoundaries(checkout: string, archivePath: string, timeMs: number): Promise<string> {
  const folder = temporaryFolder('release-fixture');
  const [dataDir, seedPath] = [join(folder.path, 'data'), join(folder.path, 'seeded.jsonl')];
  writeFileSync(seedPath, `${JSON.stringify({ key: 'a', value: 'old', timestamp: timeMs - SEED_AGE_MS })}\n`);
  const shiftMs = timeMs - Date.now();
  const args = [...startArguments(1, dataDir), '--seed', `seeded=${seedPath}`];
  const cli = new CliProcess(args, { checkout, env: shiftedClock(shiftMs) });
  try {
    const address = await cli.bootstrapServers();
    await withClient(address, (client) => new Workload(client, timeMs).createTopic('emptied', 1));
    await produceBatches(address, timeMs, 'emptied', ['a=deleted', 'b=deleted']);
    const empty = ['topics', 'empty', 'emptied', '--yes', '--bootstrap', address];
    await runOrThrow(process.execPath, [cliOf(checkout), ...empty]);
    await produceBatches(address, timeMs, 'emptied', ['c=kept']);

    const logs = await withClient(address, readBoundedLogs);
    strictEqual(await cli.stop(), 0);
    writeFileSync(archivePath, packDirectory(dataDir, shiftMs));
    const expectation: BoundariesExpectation = { endedAtMs: Date.now() + shiftMs, logs };
    return JSON.stringify(expectation, null, 2);
  } finally {
    await cli.kill();
    folder.remove();
  }
}
