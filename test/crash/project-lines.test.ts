// The brokers of `ottla --brokers N` are other processes, so what an error blames must reach the supervisor.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { repositoryPath, run, temporaryFolder } from '../support/processes.ts';

test.each([
  'topics: [a]\nschemas:\n  a: {schema: {type: nope}}',
  'topics:\n- name: a\n  configs: {retention.ms: x}',
  'topics:\n- a\n- {name: b, records: [{value: x, partition: 9}]}',
  'tls: true\nconfig:\n  ssl.cipher.suites: nope',
])('a cluster names the line of the mistake in %j', async (text) => {
  const { path: cwd, remove } = temporaryFolder('project-lines');
  onTestFinished(remove);
  writeFileSync(join(cwd, 'ottla.yaml'), text);
  const args = [join(repositoryPath, 'dist/bundle/main.cjs'), ...'--brokers 2 --port 0 --ephemeral'.split(' ')];
  expect(await run(process.execPath, args, { cwd })).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('ottla.yaml, line 3: '),
  });
});
