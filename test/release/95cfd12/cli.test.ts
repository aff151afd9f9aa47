/**
 * The commands, output formats and exit codes that release 95cfd12 added, used as a script would.
 * `surface.txt` lists every new flag and field. Do not change these tests to make them pass.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { run, temporaryFolder } from '../../support/processes.ts';
import { CliProcess, cliOf, testedPackage } from '../cli-process.ts';

const folder = temporaryFolder('release-client-cli');
const cwd = folder.path;
let broker: CliProcess;
let address: string;

beforeAll(async () => {
  const args =
    '--ephemeral --host 127.0.0.1 --port 0 --user admin:secret --acl --kerberos --topic in --topic out --topic orders';
  broker = new CliProcess(args.split(' '), { cwd });
  address = await broker.bootstrapServers();
});
afterAll(async () => {
  await broker.stop();
  folder.remove();
});

/** Arguments are separated by spaces. */
async function output(args: string, expectedExitCode = 0): Promise<string> {
  const all = [cliOf(testedPackage), ...args.split(' '), '--bootstrap', address, '--user', 'admin:secret'];
  const { exitCode, stdout, stderr } = await run(process.execPath, all, { cwd, env: {}, input: '' });
  expect(exitCode, stderr).toBe(expectedExitCode);
  return stdout;
}
const json = async (args: string) => JSON.parse(await output(`${args} --json`));

test('schemas are registered and checked, and encode records', async () => {
  writeFileSync(join(cwd, 'order.avsc'), '{"type":"record","name":"Order","fields":[{"name":"total","type":"int"}]}');
  writeFileSync(join(cwd, 'other.avsc'), '"int"');
  expect(await json('schemas register order order.avsc')).toMatchObject({ id: 1, version: 1, type: 'AVRO' });
  await output('schemas check order other.avsc', 7);
  await output('produce orders {"total":2} {"total":12} --value-schema order');
  expect(await output('consume orders --until-end --decode --filter value.total>10')).toBe('{"total":12}\n');
});

test('records are copied, verified and deleted', async () => {
  await output('produce in {"id":1} {"id":2}');
  await output('verify in out --id value.id', 7);
  expect(await json('copy in out')).toMatchObject({ copied: 2, scanned: 2 });
  expect(await json('verify in out --id value.id --guarantee exactly-once')).toMatchObject({ inputs: 2, outputs: 2 });
  await output('topics trim in --to 1');
  expect(await output('topics empty in --dry-run')).toBe('in\t0\t2\t1\n');
  expect(await json('topics add-partitions in --count 2')).toMatchObject({ partitionCount: 3 });
  expect(await json('transactions')).toEqual([]);
});

test('ACLs and the KDC are changed', async () => {
  const rule = '--principal User:bob --topic in --operation read';
  await output(`acls check ${rule}`, 7);
  await output(`acls add ${rule}`);
  expect(await json(`acls check ${rule}`)).toMatchObject({ allowed: true, reason: 'acl' });
  await output('kdc set --ticket-lifetime 30s');
  expect(await json('kdc')).toMatchObject({ realm: 'OTTLA.TEST', running: true, ticketLifetimeMs: 30_000 });
});
