/** The fixtures with schemas: a data directory that also has the test KDC's keys, an exported snapshot and a schema export. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseKeytab } from '../../src/security/kerberos/keytab.ts';
import { overTcp, requestTicket } from '../support/clients/kerberos-client.ts';
import { runOrThrow, temporaryFolder } from '../support/processes.ts';
import { packDirectory } from './archive.ts';
import { CliProcess, cliOf, shiftedClock } from './cli-process.ts';
import { startArguments } from './fixture.ts';
import { httpAt, readSchemas, writeSchemas } from './schemas.ts';

export const KEYTAB_FILE = 'ottla-admin.keytab';
export const [KDC_SERVICE, KAFKA_SERVICE] = ['krbtgt/OTTLA.TEST', 'kafka/localhost'];

export const kerberosArguments = (dataDir: string): string[] => [...startArguments(1, dataDir, true), '--kerberos'];

/** Kills the broker and saves its directory as `archivePath`. Returns what it served and the tickets that it issued, as JSON. */
export async function writeSchemasAndKeys(checkout: string, archivePath: string, timeMs: number): Promise<string> {
  const folder = temporaryFolder('release-fixture');
  const shiftMs = timeMs - Date.now();
  const cli = new CliProcess(kerberosArguments(folder.path), { checkout, env: shiftedClock(shiftMs) });
  try {
    const call = httpAt(await cli.bootstrapServers(), true);
    await writeSchemas(call);
    const registry = await readSchemas(call);
    const kdc = overTcp(((await call('GET', '/api/v1/kdc')) as { kdcAddress: string }).kdcAddress);
    const [key] = parseKeytab(readFileSync(join(folder.path, KEYTAB_FILE))).entries;
    const grantingTicket = await requestTicket(kdc, key!, KDC_SERVICE, { timeMs });
    const serviceTicket = await requestTicket(kdc, grantingTicket, KAFKA_SERVICE, { timeMs });
    await cli.kill();
    writeFileSync(archivePath, packDirectory(folder.path, shiftMs));
    return JSON.stringify(
      { endedAtMs: Date.now() + shiftMs, registry, grantingTicket, serviceTicket },
      (_, value) => (value?.type === 'Buffer' ? { base64: Buffer.from(value).toString('base64') } : value),
      2,
    );
  } finally {
    await cli.kill();
    folder.remove();
  }
}

/** Returns a snapshot and what the registry served when it was taken, as JSON. */
export async function schemaSnapshotOf(checkout: string): Promise<string> {
  const cli = new CliProcess(['--ephemeral', '--host', '127.0.0.1', '--port', '0'], { checkout });
  try {
    const call = httpAt(await cli.bootstrapServers());
    await writeSchemas(call);
    const { id } = (await call('POST', '/api/v1/snapshots', {})) as { id: string };
    const snapshot = await call('GET', `/api/v1/snapshots/${id}`);
    return JSON.stringify({ registry: await readSchemas(call), snapshot }, null, 2);
  } finally {
    await cli.stop();
  }
}

/** Returns what `ottla schemas export` writes for the registry of `schemaSnapshotOf`. */
export async function schemaExportOf(checkout: string): Promise<string> {
  const cli = new CliProcess(['--ephemeral', '--host', '127.0.0.1', '--port', '0'], { checkout });
  try {
    const address = await cli.bootstrapServers();
    await writeSchemas(httpAt(address));
    const args = [cliOf(checkout), 'schemas', 'export', '--bootstrap', address];
    return (await runOrThrow(process.execPath, args, { env: {} })).trimEnd();
  } finally {
    await cli.stop();
  }
}
