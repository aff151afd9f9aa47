/** Version 1 of `ottla.yaml` loads with all of its fields. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { run, runOrThrow } from '../support/processes.ts';
import { CliProcess, cliOf, testedPackage } from './cli-process.ts';

const options = { cwd: join(import.meta.dirname, '35aa0e6/project'), env: {}, input: '' };
const main = cliOf(testedPackage);

test('a broker starts with the content of ottla.yaml', async () => {
  await using broker = new CliProcess([], options);
  const address = await broker.bootstrapServers();
  const login = ['--bootstrap', address, '--user', 'admin:007'];
  const output = (args: string) => runOrThrow(process.execPath, [main, ...args.split(' '), ...login], options);
  const json = async (args: string) => JSON.parse(await output(`${args} --json`));

  expect(await output('consume orders --until-end --decode')).toBe('{"total":12}\n');
  expect(await output('consume prices --until-end')).toBe('cheap\n');
  expect(await output('topics')).toMatch(/^orders\t3\t1\npayments\t6\t1\nprices\t4\t1$/m);
  expect(await json('topics describe prices')).toMatchObject({ configs: { 'cleanup.policy': 'compact' } });
  expect((await output('schemas')).match(/^\S+/gm)).toEqual(
    expect.arrayContaining(['count', 'invoice', 'order', 'orders-value']),
  );
  expect(await output('acls --topic orders')).toContain('User:bob');
  const headers = { Authorization: `Basic ${btoa('admin:007')}` };
  const cluster = await fetch(`http://${address}/api/v1/cluster`, { headers });
  expect(await cluster.json()).toMatchObject({ emulatedRelease: '4.0' });
  expect(await json('logins status')).toMatchObject({ tokenEndpoint: 'running' });
  expect(await broker.stop()).toBe(0);
});

test("run sets the file's variables, and exits with the command's code", async () => {
  const program = 'console.log(process.env.BROKER); process.exitCode = 42';
  const result = await run(process.execPath, [main, 'run', '--', process.execPath, '-e', program], options);
  expect(result).toMatchObject({ exitCode: 42, stdout: expect.stringMatching(/^(localhost|127\.0\.0\.1):\d+\n$/) });
});

test("a project file names a snapshot, and Kafka's commands run without Java", async () => {
  const list = ['/bin/sh', '-c', '"$0" "$1" kafka-topics --list --bootstrap-server "$OTTLA_BOOTSTRAP"'];
  const args = [main, 'run', '--project', 'copy.yaml', '--', ...list, process.execPath, main];
  expect(await runOrThrow(process.execPath, args, options)).toMatch(/^empty\norders$/m);
});
