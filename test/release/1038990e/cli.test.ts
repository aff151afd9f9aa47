/** What release 1038990e added to the command line, used as a script would. Do not change this test to make it pass. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { CliProcess, cliOf, testedPackage } from '../cli-process.ts';

const ottla = (...args: string[]) => runOrThrow(process.execPath, [cliOf(testedPackage), ...args], { env: {} });

test("kafka-delete-records ignores what follows its file's first JSON value", async () => {
  const { path, remove } = temporaryFolder('release-first-value');
  onTestFinished(remove);
  const file = join(path, 'offsets.json');
  const offsets = { version: 1, partitions: [{ topic: 'orders', partition: 0, offset: 1 }] };
  writeFileSync(file, `${JSON.stringify(offsets)}\nEOF\n`);
  await using broker = new CliProcess(['--ephemeral', '--host', '127.0.0.1', '--port', '0']);
  const address = await broker.bootstrapServers();
  await ottla('produce', 'orders', 'old', 'new', '-b', address);

  await ottla('kafka-delete-records', '--bootstrap-server', address, '--offset-json-file', file);
  expect(await ottla('consume', 'orders', '--until-end', '-b', address)).toBe('new\n');
});
