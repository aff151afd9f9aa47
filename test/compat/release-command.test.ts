// Runs `npm run release` for this platform, with Node.js from a mirror on loopback.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { strFromU8, unzipSync } from 'fflate';
import { afterAll, expect, test } from 'vitest';
import { readTar } from '../../scripts/packaging/archive-formats.ts';
import { manifest } from '../../scripts/packaging/checkout.ts';
import { thisPlatform } from '../../scripts/packaging/node-runtime.ts';
import { checkNpmPackage } from '../../scripts/release/npm.ts';
import { mavenWith } from '../support/maven.ts';
import { mirroredNode, startNodeMirror } from '../support/node-mirror.ts';
import { repositoryPath, run, runOrThrow, temporaryFolder } from '../support/processes.ts';

const repository = 'https://example.com/team/ottla';
const { version } = manifest;
const folder = temporaryFolder('release');
const mirror = await startNodeMirror();
afterAll(() => {
  mirror.close();
  return folder.remove();
});

function release(out: string, ...args: string[]) {
  const shared = ['--repository', repository, '--platform', thisPlatform, '--node-mirror', mirror.url, '--out', out];
  return run(process.execPath, ['scripts/release/main.ts', ...shared, ...args], { timeoutMs: 900_000 });
}

const factsOf = (out: string) => JSON.parse(readFileSync(join(out, 'ottla-release.json'), 'utf8'));

async function expectExampleToPass(packages: { repository: string; group: string }) {
  const example = join(repositoryPath, 'examples/junit-kafka-clients');
  const project = join(folder.path, packages.group);
  cpSync(join(example, 'src'), join(project, 'src'), { recursive: true });
  cpSync(join(example, 'pom.xml'), join(project, 'pom.xml'));
  // Maven resolves the mirror's Node.js, but that is not a program.
  const maven = mavenWith({ ...packages, env: { OTTLA_NODE: process.execPath } });
  const printed = await maven(project, ['test', '-DargLine=-XX:TieredStopAtLevel=1']);
  expect(printed).toContain('Tests run: 3, Failures: 0, Errors: 0, Skipped: 0');
  const report = readFileSync(join(project, 'target/surefire-reports/TEST-example.billing.BillingTest.xml'), 'utf8');
  expect(report).toContain(join(...packages.group.split('.'), `ottla-node-${thisPlatform}`));
}

test('it builds every package with the address, reports what it did not check, and changes no source', async () => {
  const changes = () => runOrThrow('git', ['status', '--porcelain']);
  const before = await changes();
  const out = join(folder.path, 'my release');
  const result = await release(out, '--group', 'com.example');
  expect(result.exitCode, result.stderr).toBe(0);
  expect(await changes()).toBe(before);

  const read = (path: string) => readFileSync(join(out, path));
  const untar = (path: string) =>
    Object.fromEntries(readTar(gunzipSync(read(path))).map((file) => [file.path, file.content.toString()]));
  const tarball = untar(`npm/ottla-${version}.tgz`);
  expect(JSON.parse(tarball['package/package.json']).repository.url).toBe(`git+${repository}.git`);
  expect(tarball['package/README.md']).toContain(`](${repository}/blob/v${version}/CHANGELOG.md)`);

  const wheel = unzipSync(read(`python/ottla-${version}-py3-none-any.whl`));
  const metadata = strFromU8(wheel[`ottla-${version}.dist-info/METADATA`]);
  expect(metadata).toContain(`Project-URL: Source, ${repository}\n`);
  expect(metadata).toContain('License-File: LICENSE');
  expect(metadata).toContain(`](${repository}/blob/v${version}/docs/start/python.md)`);

  const archive = `ottla-${version}-${thisPlatform}`;
  expect(untar(`archives/${archive}.tar.gz`)[`${archive}/lib/node/node`]).toBe(mirroredNode(thisPlatform));
  expect(read('go/module/go.mod').toString()).toContain('module example.com/team/ottla/packages/go');
  expect(read(`maven/repository/com/example/ottla/${version}/ottla-${version}.pom`).toString()).toContain(repository);
  const javadoc = unzipSync(read(`maven/repository/com/example/ottla/${version}/ottla-${version}-javadoc.jar`));
  expect(Object.keys(javadoc)).toContain('dev/ottla/Ottla.html');
  await expectExampleToPass({ repository: join(out, 'maven/repository'), group: 'com.example' });

  expect(factsOf(out)).toEqual({ version, mavenGroup: 'com.example', isComplete: false });
  const report = read('REPORT.txt').toString();
  expect(report).toMatch(/^REHEARSAL.*platforms are missing.*not signed/m);
  // The shard that runs this test has not passed yet, unless an earlier run on the same files did.
  const hasCompletePass = (await run(process.execPath, ['.ci/status.ts'])).exitCode === 0;
  expect(report.includes('no complete pass')).toBe(!hasCompletePass);
  expect(report).toContain('Not checked: that these checksums');
}, 900_000);

test('without Maven, it builds the other packages and asks for no signature', async () => {
  const out = join(folder.path, 'my release');
  const result = await release(out, '--without-maven');
  expect(result.exitCode, result.stderr).toBe(0);
  expect(readdirSync(out).sort()).toEqual(['REPORT.txt', 'archives', 'go', 'npm', 'ottla-release.json', 'python']);
  expect(factsOf(out).mavenGroup).toBeNull();
  expect(result.stdout).toContain(`${repository}, without Maven\n`);
  expect(result.stdout).not.toContain('not signed');
}, 900_000);

test.each([
  ['--group', 'my group', 'not a Maven group'],
  ['--maven-published', 'central', '--maven-published must be'],
  ['--node-mirror', `${mirror.url}/missing`, 'Cannot download'],
])('a wrong %s stops it before it writes anything', async (flag, value, message) => {
  const out = join(folder.path, 'refused');
  expect(await release(out, flag, value)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(message) });
  expect(existsSync(out)).toBe(false);
});

test('it keeps a folder that is not a release', async () => {
  const out = join(folder.path, 'projects');
  mkdirSync(join(out, 'python'), { recursive: true });
  expect(await release(out)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('new or empty folder') });
  expect(readdirSync(out)).toEqual(['python']);
});

test.each([
  [{ private: true }, 'private package'],
  [{ exports: { '.': { types: './index.d.ts' } } }, 'lacks ./index.d.ts'],
  [{ version: 'one' }, 'Invalid version'],
  [{ repository }, 'auto-corrected'],
])('the check for npm refuses %j', (fields, message) => {
  const path = join(folder.path, 'package');
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, 'LICENSE'), '');
  writeFileSync(join(path, 'package.json'), JSON.stringify({ name: 'ottla', version, ...fields }));
  expect(() => checkNpmPackage(path)).toThrow(message);
});
