// Derives which shards a change affects, and how directly. A shard depends on its tests and its `covers`, on everything that those
// import or name, and on the build, because every shard starts the broker.
import { posix } from 'node:path';
import { partOf } from '../scripts/bundle-parts.js';

/** @typedef {import('../test/support/gate/shards.ts').Shard} Shard */
/** @typedef {{ files: readonly string[], read(file: string): string }} Checkout */

const BUILD = ['src/', 'scripts/build.js', 'package.json', 'package-lock.json', 'tsconfig'];
/** This is longer than any chain of imports, so that a shard which only runs a file ranks after those that reach it. */
const BUILD_DISTANCE = 100;
const RELATIVE_PATH = /['"`](\.\.?\/[\w./-]+)/g;
const REPOSITORY_PATH =
  /['"`](docs\/[\w./-]*|README\.md|(?:bench|dist|examples|image|packages|scripts|test)\/[\w./-]+)/g;
/** The files in these folders have no common subject. */
const MIXED_FOLDERS = ['test/compat', 'test/support'];

/** @type {(file: string) => boolean} */
const isTest = (file) => file.endsWith('.test.ts');

/**
 * Whether the file is named by an entry of a shard: a prefix, or a pattern whose `*` stands for a part of a file name.
 * @type {(entry: string, file: string) => boolean}
 */
export function matches(entry, file) {
  const [prefix, suffix] = entry.split('*');
  if (!file.startsWith(prefix)) return false;
  return suffix === undefined || (file.endsWith(suffix) && !file.includes('/', prefix.length));
}

/**
 * Returns the paths, or their prefixes, that a module imports. Outside src/, it also returns the pages, scripts and fixtures that
 * the module names, and in test/ its own folder.
 * @type {(file: string, text: string) => string[]}
 */
function pathsUsedBy(file, text) {
  const folder = posix.dirname(file);
  const paths = [...text.matchAll(RELATIVE_PATH)].map(([, path]) => posix.join(folder, path));
  if (file.startsWith('src/')) return paths;
  // Comments only refer to pages, and the arguments of `join` are one path.
  const code = text.replace(/^ *(\/\/|\/?\*).*/gm, '');
  const joined = code.replace(/(?<=\w)', '(?=\w)/g, '/');
  paths.push(...[...`${code}\n${joined}`.matchAll(REPOSITORY_PATH)].map(([, path]) => path));
  if (file.startsWith('test/') && !MIXED_FOLDERS.includes(folder)) paths.push(`${folder}/`);
  return paths.map((path) => path.replace(/^dist\/(.*)\.js$/, '$1.ts'));
}

/** @type {<T>(compute: (key: string) => T) => (key: string) => T} */
function memoized(compute) {
  const values = new Map();
  return (key) => values.get(key) ?? values.set(key, compute(key)).get(key);
}

/**
 * Returns a function that gives a shard's distance to each file that it depends on. The distance is 0 for its tests, below 1 for its
 * `covers` (the longer the entry, the lower), and grows by 1 with each import or named path.
 * @param {Checkout} checkout
 * @returns {(shard: Shard) => Map<string, number>}
 */
function distancesIn({ files, read }) {
  const known = new Set(files);
  const named = memoized((entry) => (known.has(entry) ? [entry] : files.filter((file) => matches(entry, file))));
  const usedBy = memoized((file) => {
    const paths = /\.[cm]?[jt]sx?$/.test(file) ? pathsUsedBy(file, read(file)) : [];
    return [...new Set(paths)].flatMap((path) => named(path).filter((each) => !isTest(each)));
  });
  const bundlePartOf = memoized((file) => partOf(`/dist/${file.replace(/\.ts$/, '.js')}`));
  const sources = named('src/');

  return (shard) => {
    const distances = new Map();
    /** @type {(found: readonly string[], distance: number) => void} */
    const add = (found, distance) => {
      for (const file of found) if (!distances.has(file)) distances.set(file, distance);
    };
    // Iterating over a Map also visits the entries that are added meanwhile, which makes this a breadth-first search.
    const addUsedFiles = () => {
      for (const [file, distance] of distances) add(usedBy(file), distance + 1);
    };
    add([...shard.files, ...(shard.repeats ?? []), ...(shard.caseInsensitive ?? [])].flatMap(named), 0);
    for (const entry of shard.covers.toSorted((a, b) => b.length - a.length)) add(named(entry), 1 / (1 + entry.length));
    // A lazily loaded part of the bundle is one feature, so a shard that covers some of it is close to the rest.
    const parts = new Set(sources.filter((file) => distances.has(file)).map(bundlePartOf));
    parts.delete('core');
    add(
      sources.filter((file) => parts.has(bundlePartOf(file))),
      1,
    );
    addUsedFiles();
    add(BUILD.flatMap(named), BUILD_DISTANCE);
    addUsedFiles();
    // The configuration names the tests of all shards, so it is not followed.
    add(['vitest.config.ts'], BUILD_DISTANCE);
    return distances;
  };
}

/**
 * Returns the shards that depend on a changed file, the most affected first. Each file has one vote, which its closest shards
 * share. Shards with equal votes are ordered by their closeness to all the files.
 * @param {readonly string[]} changed
 * @param {readonly Shard[]} shards
 * @param {Checkout} checkout
 * @returns {Shard[]}
 */
export function affectedShards(changed, shards, { files, read }) {
  // A deleted file is no longer in the checkout.
  const distancesOf = distancesIn({ files: [...new Set([...files, ...changed])], read });
  const candidates = shards.map((shard) => ({ shard, distances: distancesOf(shard), votes: 0, closeness: 0 }));
  for (const file of changed) {
    const affected = candidates.filter(({ distances }) => distances.has(file));
    const least = Math.min(...affected.map(({ distances }) => distances.get(file)));
    const closest = affected.filter(({ distances }) => distances.get(file) === least);
    for (const candidate of closest) candidate.votes += 1 / closest.length;
    for (const candidate of affected) candidate.closeness += 1 / (1 + candidate.distances.get(file));
  }
  return candidates
    .filter(({ closeness }) => closeness > 0)
    .sort((a, b) => b.votes - a.votes || b.closeness - a.closeness)
    .map(({ shard }) => shard);
}
