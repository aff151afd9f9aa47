// Which shards the gate runs for a change.
import { execFileSync } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { changedFiles } from '../../.ci/changed-files.js';
import { partsOf, partsOfChange, SHARD_SECONDS_MAX } from '../../.ci/parts.js';
import { SHARDS } from '../support/gate/shards.ts';
import { temporaryFolder } from '../support/processes.ts';

function plan(files: string[], rotating: number, shards = SHARDS) {
  const named = shards.map((each, index) => ({ name: `${index + 1}`, ...each }));
  const { parts, leftOut } = partsOfChange({ head: (rotating - 1).toString(16).padStart(8, '0'), files }, named);
  return [parts, leftOut].map((list) => list.map(({ shard }) => shard).join(' '));
}

const shard = (share: number, ...covers: string[]) => ({ files: [], covers, seconds: share * SHARD_SECONDS_MAX });

test('without a change, consecutive hashes choose each shard once, and each fits beside the core', () => {
  expect(SHARDS.map((_, index) => plan([], index + 1))).toEqual(SHARDS.map(({ name }) => [`core core ${name}`, '']));
});

test('the most affected shard runs first and the rotating one last, each once', () => {
  const shards = [shard(0.2, 'a/'), shard(0.2, 'a/'), shard(0.2, 'b/'), shard(0.2), shard(0.2)];
  expect(plan(['a/1', 'b/1'], 5, shards)).toEqual(['core core 3 1 2 5', '']);
  expect(plan(['a/1', 'a/2', 'a/3', 'b/1'], 2, shards)).toEqual(['core core 1 2 3', '']);
});

test('a shard that does not fit is reported, and a shorter one takes its place', () => {
  const shards = [shard(0.6, 'a'), shard(0.6, 'b'), shard(0.3, 'c'), shard(0.2)];
  expect(plan(['a', 'b', 'c'], 4, shards)).toEqual(['core core 1 3', '2 4']);
});

test('the most specific entry decides, and shards with a broader one follow', () => {
  const shards = [shard(0.2, 'a/'), shard(0.2, 'a/', 'a/b/'), shard(0.2, 'a/b/c'), shard(0.2)];
  expect(plan(['a/b/1', 'uncovered'], 4, shards)).toEqual(['core core 2 1 4', '']);
  expect(plan(['a/b/1', 'a/b/c1', 'a/b/c2'], 4, shards)).toEqual(['core core 3 2 1 4', '']);
});

test.each([
  ['src/toolkit/control-api/clients/fast-rejoin.ts', 'shortcuts'],
  ['packages/java/pom.xml', 'packages'],
  ['packages/python/pyproject.toml', 'packages'],
  ['src/security/kerberos/kdc.ts', 'kerberos'],
  ['test/compat/java/connect.test.ts', 'java-clients'],
])('a change to %s runs the shard %s first', (file, name) => {
  expect(plan([file], 1)[0].split(' ')[2]).toBe(name);
});

test('a list runs the core and each named shard once, in its order', () => {
  expect(partsOf('image,core,cost,image', SHARDS).map(({ shard }) => shard)).toEqual(['core', 'core', 'image', 'cost']);
});

test.each(['1', 'first', '', 'cost,', 'cost,first'])('the choice "%s" is refused with the names', (choice) => {
  expect(() => partsOf(choice, SHARDS)).toThrow(/There is no shard .*core,official-tools,/);
});

function repository(...creation: string[]) {
  const { path: cwd, remove } = temporaryFolder('changes');
  onTestFinished(remove);
  const git = (...args: string[]) => execFileSync('git', args, { cwd, stdio: 'pipe' });
  git(...creation, '.');
  const commit = (file: string, time: string) => {
    writeFileSync(join(cwd, file), file);
    execFileSync('git', ['add', '.'], { cwd });
    const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
    const env = { ...process.env, GIT_COMMITTER_DATE: `2020-01-01T${time}:00Z` };
    execFileSync('git', [...identity, 'commit', '-m', file], { cwd, env });
  };
  return { cwd, git, commit, changed: (base?: string) => changedFiles(cwd, base).files };
}

test('the base is the merge base with the upstream branch, unless nothing differs from that', () => {
  const origin = repository('init');
  origin.commit('old', '00:00');
  origin.commit('recent', '09:00');
  const { cwd, git, commit, changed } = repository('clone', origin.cwd);
  expect(changed()).toEqual(['recent']);
  writeFileSync(join(cwd, 'old'), 'edited');
  expect(changed()).toEqual(['old']);
  commit('mine', '09:30');
  origin.commit('theirs', '09:40');
  git('fetch');
  expect(changed()).toEqual(['mine', 'old']);
  git('checkout', '-b', 'feature');
  expect(changed()).toEqual(['mine', 'old']);
  git('push', '-u', 'origin', 'feature');
  expect(changed()).toEqual(['mine', 'old']);
  commit('unpushed', '09:50');
  expect(changed()).toEqual(['unpushed']);
  expect(changed('HEAD')).toEqual([]);
});

test('without an upstream, the change is the six hours before HEAD and the working tree', () => {
  const { cwd, commit } = repository('init');
  commit('moved', '00:00');
  commit('old', '03:59');
  expect(changedFiles(cwd, undefined).files).toEqual(['moved', 'old']);
  renameSync(join(cwd, 'moved'), join(cwd, 'renamed'));
  commit('größe', '04:01');
  commit('last', '10:00');
  writeFileSync(join(cwd, 'untracked'), '');
  expect(changedFiles(cwd, undefined).files).toEqual(['größe', 'last', 'moved', 'renamed', 'untracked']);
  expect(changedFiles(cwd, 'HEAD~1').files).toEqual(['last', 'untracked']);
  expect(() => changedFiles(cwd, 'nowhere')).toThrow(/nowhere.*Set OTTLA_BASE/s);
});
