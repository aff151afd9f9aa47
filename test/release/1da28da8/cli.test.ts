/**
 * The commands and exit codes that release 1da28da8 added, used as a script would.
 * `surface.txt` lists every new flag and field. Do not change these tests to make them pass.
 */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { run, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { CliProcess, cliOf, testedPackage } from '../cli-process.ts';
import { addressOf, startService } from '../registry-service.ts';
import { httpAt } from '../schemas.ts';
import { StandInCluster } from '../stand-in-cluster.ts';

const options = { env: {}, input: '' };
const main = cliOf(testedPackage);
const output = (args: string) => runOrThrow(process.execPath, [main, ...args.split(' ')], options);
const EPHEMERAL = ['--ephemeral', '--host', '127.0.0.1', '--port', '0'];

test('explain reports the cause as JSON, and exits with 0', async () => {
  await using broker = new CliProcess([...EPHEMERAL, '--topic', 'orders:1']);
  const at = `--bootstrap ${await broker.bootstrapServers()}`;
  await output(`produce orders first second ${at}`);
  expect(await output(`consume orders --group billing --from-beginning --until-end ${at}`)).toBe('first\nsecond\n');
  const { findings, positions, text } = JSON.parse(await output(`explain billing --json ${at}`));
  expect(findings).toContainEqual(expect.objectContaining({ cause: 'caught-up', problem: false, group: 'billing' }));
  expect({ positions, text }).toEqual({ positions: expect.any(Array), text: expect.stringContaining('billing') });
});

test('check fails a service that loses records, with exit code 7', async () => {
  const service = [process.execPath, join(import.meta.dirname, 'service.cjs')];
  const args = [main, 'check', 'orders', 'paid', '--strict', '--json', '--', ...service];
  const { exitCode, stdout, stderr } = await run(process.execPath, args, { ...options, ownSession: true });
  expect(exitCode, stdout + stderr).toBe(7);
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'FAIL',
    cause: 'commit-overtakes-output',
    groups: ['billing'],
    outputs: [{ name: 'paid', records: expect.any(Number), duplicates: expect.any(Number) }],
  });
});

test('schemas serve keeps its schemas in the given topic, where a read-only instance finds them', async () => {
  await using broker = new CliProcess([...EPHEMERAL, '--no-registry']);
  const address = await broker.bootstrapServers();
  const flags = ['--topic', 'contracts', '--group', 'contracts', '--compatibility', 'FULL'];
  await using writer = startService(address, {}, ...flags);
  const write = httpAt(await addressOf(writer));
  expect(await write('POST', '/subjects/count/versions', { schema: '"int"' })).toMatchObject({ id: 1 });
  // The default level, BACKWARD, would accept this change.
  await expect(write('POST', '/subjects/count/versions', { schema: '"long"' })).rejects.toThrow('409');
  expect(await output(`consume contracts --until-end --bootstrap ${address}`)).toContain('"subject":"count"');

  await using reader = startService(address, {}, ...flags, '--read-only');
  const read = httpAt(await addressOf(reader));
  expect(await read('GET', '/schemas/ids/1')).toMatchObject({ schema: '"int"' });
  await expect(read('POST', '/subjects/other/versions', { schema: '"string"' })).rejects.toThrow('42205');
  expect([await reader.stop(), await writer.stop()]).toEqual([0, 0]);
});

test('brokers with zookeeper.connect form one cluster at the stand-in, where --zookeeper finds it', async () => {
  const folder = temporaryFolder('release-data');
  onTestFinished(() => folder.remove());
  await using cluster = await StandInCluster.start(folder.path, { brokers: 2, hasStandIn: true });
  const [first, second] = (await cluster.bootstrapServers()).split(',');
  await output(`cub kafka-ready -z ${cluster.zooKeeperAddress} 2 60`);
  const topics = `kafka-topics --zookeeper ${cluster.zooKeeperAddress} --topic orders`;
  await output(`${topics} --create --partitions 1 --replication-factor 2`);
  await output(`produce orders first --bootstrap ${first}`);
  expect(await output(`consume orders --until-end --bootstrap ${second}`)).toBe('first\n');
  expect(await output(`${topics} --describe`)).toMatch(/Replicas: (1,1001|1001,1)\b/);
});
