// Which shards the gate runs for a change, and when.
import { execFileSync } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { affectedShards } from '../../.ci/affected.js';
import { changedFiles, checkoutAt } from '../../.ci/changed-files.js';
import { partsOf, partsOfChange } from '../../.ci/parts.js';
import { LIMIT_SECONDS, runScheduled, SETUP_SECONDS, schedule } from '../../.ci/schedule.js';
import { SHARDS } from '../support/gate/shards.ts';
import { repositoryPath, temporaryFolder } from '../support/processes.ts';

const namesOf = (list) => list.map(({ name }) => name).join(' ');

/** Returns the numbers of the affected shards, in a checkout of these texts. */
function affected(changed: string[], shards: object[], texts: Record<string, string> = {}) {
  const named = shards.map((each, index) => ({ name: `${index + 1}`, files: [], covers: [], ...each }));
  return namesOf(affectedShards(changed, named, { files: Object.keys(texts), read: (file) => texts[file] ?? '' }));
}
const covering = (...covers: string[]) => ({ covers });

test('without a change, consecutive hashes choose each shard once, and each fits beside the core', () => {
  const chosen = SHARDS.map((_, index) => {
    const parts = partsOfChange({ head: index.toString(16).padStart(8, '0'), affected: [] }, SHARDS);
    const slots = schedule(parts, { cores: 2, now: SETUP_SECONDS });
    expect(slots.map(({ part }) => part)).toEqual(parts);
    return parts.at(-1).shard;
  });
  expect(chosen).toEqual(SHARDS.map(({ name }) => name));
});

test('the rotating shard comes last, and only once', () => {
  const [first, second] = SHARDS;
  const shardsOf = (affected) => partsOfChange({ head: '0', affected }, SHARDS).map(({ shard }) => shard);
  expect(shardsOf([second])).toEqual(['core', 'core', second.name, first.name]);
  expect(shardsOf([first, second])).toEqual(['core', 'core', first.name, second.name]);
});

test('the most affected shard comes first', () => {
  const shards = [covering('a/'), covering('a/'), covering('b/'), covering()];
  expect(affected(['a/1', 'b/1'], shards)).toBe('3 1 2');
  expect(affected(['a/1', 'a/2', 'a/3', 'b/1'], shards)).toBe('1 2 3');
});

test('the most specific entry decides, and shards with a broader one follow', () => {
  const shards = [covering('a/'), covering('a/', 'a/b/'), covering('a/b/c'), covering()];
  expect(affected(['a/b/1', 'uncovered'], shards)).toBe('2 1');
  expect(affected(['a/b/1', 'a/b/c1', 'a/b/c2'], shards)).toBe('3 2 1');
});

test.each([
  ['test/x/a.test.ts', '2'],
  ['test/x/other.test.ts', ''],
  ['test/x/services/main.py', '2'],
  ['test/support/helper.ts', '2'],
  ['test/support/unused.ts', ''],
  ['docs/read.md', '2'],
  ['docs/mentioned.md', ''],
  ['examples/shop/pom.xml', '2'],
  ['scripts/tool/main.ts', '2'],
  ['src/log/imported.ts', '2 1'],
  ['src/log/deleted.ts', '1 2'],
  ['package-lock.json', '1 2'],
])('without any covers, %s affects the shards "%s"', (file, names) => {
  const texts = {
    'test/x/a.test.ts': "import '../support/helper.ts';\n// See `docs/mentioned.md`.\nread('docs/read.md');",
    'test/support/helper.ts': "import '../../src/log/a.ts'; join(root, 'examples', 'shop'); run('scripts/tool.js');",
    'scripts/tool.js': "await import('../dist/scripts/tool/main.js');",
    'src/log/a.ts': "import { b } from './imported.ts';",
  };
  expect(affected([file], [{}, { files: ['test/x/a.test.ts'] }], texts)).toBe(names);
});

test('a shard that covers some of a bundle part is close to the rest of it', () => {
  const shards = [covering(), covering('src/coordinator/transaction/')];
  expect(affected(['src/apis/end-txn.ts'], shards, { 'src/coordinator/transaction/a.ts': '' })).toBe('2 1');
});

const affectedHere = (file: string) => affectedShards([file], SHARDS, checkoutAt(repositoryPath));

test.each([
  ['src/toolkit/control-api/clients/fast-rejoin.ts', 'client-libraries'],
  ['packages/java/pom.xml', 'packages'],
  ['packages/python/pyproject.toml', 'packages'],
  ['src/security/kerberos/kdc.ts', 'client-libraries'],
  ['test/compat/java/connect.test.ts', 'java-clients'],
  ['docs/migrate/zookeeper.md', 'processes'],
])('a change to %s runs the shard %s first', (file, name) => {
  expect(affectedHere(file)[0].name).toBe(name);
});

test('a change to the broker affects every shard', () => {
  expect(new Set(affectedHere('src/apis/produce.ts'))).toEqual(new Set(SHARDS));
});

test('a list runs the core and each named shard once, in its order, and on each of its releases of Node.js', () => {
  expect(namesOf(partsOf('image,core,newer-node,image', SHARDS))).toBe(
    'core-quick core-compat image newer-node-24 newer-node-26',
  );
});

test.each(['1', 'first', '', 'cost,', 'cost,first'])('the choice "%s" is refused with the names', (choice) => {
  expect(() => partsOf(choice, SHARDS)).toThrow(/There is no shard .*core,tools,/);
});

const part = (name: string, seconds: number, share: number, more = {}) => ({
  name,
  seconds,
  cpuSeconds: seconds * share,
  ...more,
});
const optional = { isOptional: true };
const startsOf = (parts, cores = 2, now = 0) =>
  schedule(parts, { cores, now })
    .map(({ part, start }) => `${part.name}@${start}`)
    .join(' ');

const allOptional = (...parts) => parts.map((each) => ({ ...each, ...optional }));

test('optional parts run concurrently while their CPU shares fit the cores, and a part that needs more runs alone', () => {
  const parts = allOptional(part('a', 100, 1.5), part('b', 50, 0.5), part('c', 100, 1), part('d', 100, 1));
  expect(startsOf(parts)).toBe('a@0 b@0 c@100 d@100');
  expect(startsOf(parts, 4)).toBe('a@0 b@0 c@0 d@0');
  expect(startsOf(parts, 1)).toBe('a@0 b@100 c@150 d@250');
});

test('parts without a time limit may need half as much again as the cores have', () => {
  expect(startsOf([part('a', 100, 1.5), part('b', 100, 1.5), part('c', 100, 0.1)])).toBe('a@0 b@0 c@100');
});

test('nothing overlaps the core or a shard that runs alone, on any number of cores', () => {
  const slots = schedule(partsOf('all', SHARDS), { cores: 64, now: 0 });
  const overlaps = (a, b) => a !== b && a.start < b.end && b.start < a.end;
  const alone = slots.filter((slot) => !slots.some((other) => overlaps(slot, other)));
  expect(alone.map(({ part }) => part.name)).toEqual(expect.arrayContaining(['core-quick', 'core-compat', 'check']));
});

test('a later part fills a gap only if that delays no earlier part', () => {
  const parts = allOptional(part('a', 100, 1), part('b', 100, 2), part('c', 101, 1), part('d', 100, 1));
  expect(startsOf(parts)).toBe('a@0 b@100 c@200 d@0');
});

test('exclusive parts never overlap', () => {
  const parts = [part('a', 100, 1, { exclusive: true }), part('b', 100, 1, { exclusive: true }), part('c', 100, 1)];
  expect(startsOf(parts, 16)).toBe('a@0 b@100 c@0');
});

test('an optional part needs a margin before the limit, and a shorter one takes its place', () => {
  const parts = [part('a', 95, 2, optional), part('b', 50, 2, optional), part('required', 500, 2)];
  expect(startsOf(parts, 2, LIMIT_SECONDS - 100)).toBe(`b@${LIMIT_SECONDS - 100} required@${LIMIT_SECONDS - 50}`);
});

test.each([
  [100, 'core long short'],
  [LIMIT_SECONDS - 500, 'core short'],
  [LIMIT_SECONDS, 'core'],
])('if the core really takes %d s, the gate runs "%s"', async (coreSeconds, names) => {
  let now = 0;
  const parts = [part('core', 1000, 2), part('long', 1500, 2, optional), part('short', 100, 2, optional)];
  const run = async ({ name, seconds }) => {
    now += name === 'core' ? coreSeconds : seconds;
  };
  expect(namesOf([...(await runScheduled(parts, { cores: 2, clock: () => now, run })).keys()])).toBe(names);
});

test('an overdue part keeps its share of the cores', () => {
  const running = [{ part: part('late', 10, 2), start: 0, end: 10 }];
  expect(schedule([part('a', 10, 1, optional)], { cores: 2, now: 60, running })[0].start).toBeGreaterThan(60);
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
