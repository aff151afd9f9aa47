// What Node prints when a program does not catch an error of the built library, in a copy of the package at another path.
import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { repositoryPath, run, temporaryFolder } from '../support/processes.ts';

const project = temporaryFolder('uncaught');
const bundle = join(project.path, 'bundle');

beforeAll(() => cpSync(join(repositoryPath, 'dist/bundle'), bundle, { recursive: true }));
afterAll(() => project.remove());

test('no built file, the code cache included, holds the path of the checkout', () => {
  const paths = readdirSync(bundle, { recursive: true, encoding: 'utf8' });
  const names = paths.filter((name) => statSync(join(bundle, name)).isFile());
  expect(names.filter((name) => name.endsWith('.cache'))).not.toEqual([]);
  expect(names.filter((name) => readFileSync(join(bundle, name)).includes(join(repositoryPath, 'dist')))).toEqual([]);
});

test.each([
  ['Broker.start({ prot: 0 })', "StartError: Broker.start has no option 'prot'", 'checkOptions'],
  [
    "Broker.start({ config: { 'num.partitions': 'many' } })",
    'ConfigError: num.partitions cannot be "many"',
    'ConfigError.invalid|Function.invalid|loadNodeConfig',
  ],
  [
    'Broker.start({ port: 0, ephemeral: true, brokers: 1 }).then((cluster) => cluster.kill(2))',
    'ClusterError: There is no broker 2',
    'Cluster.kill',
  ],
])('%s prints the message and a readable stack', async (call, message, frame) => {
  writeFileSync(join(project.path, 'program.cjs'), `const { Broker } = require('./bundle/index.cjs');\n${call};\n`);
  const { exitCode, stderr } = await run(process.execPath, ['program.cjs'], { cwd: project.path });
  expect(exitCode).toBe(1);
  expect(stderr.length).toBeLessThan(3000);
  expect(stderr).toContain(message);
  expect(stderr).toMatch(new RegExp(`at .*(${frame}) \\(.*ottla.*:\\d+:\\d{1,3}\\)`));
  expect(stderr).not.toContain(join(repositoryPath, 'dist'));
});

test('no built script has a line so long that Node would bury a message under it', () => {
  for (const name of readdirSync(bundle).filter((file) => /\.c?js$/.test(file))) {
    // A library exports Unicode tables as regular expressions, and such a line cannot throw.
    const lines = readFileSync(join(bundle, name), 'utf8')
      .split('\n')
      .filter((line) => !/^\s*exports\.\w+ = \/.*\/u?;$/.test(line));
    expect(
      lines.reduce((longest, { length }) => Math.max(longest, length), 0),
      name,
    ).toBeLessThan(2000);
  }
});
