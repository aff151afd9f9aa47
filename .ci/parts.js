// Chooses the parts that one run of the gate consists of. Durations are those on two 2 GHz cores.

/** @typedef {import('../test/support/gate/shards.ts').Shard} Shard */
/** @typedef {{ title: string, script: string, shard: string, node?: number | undefined }} Part */

const GATE_SECONDS = 40 * 60;
/** The installation, the linters and both parts of the core. */
const CORE_SECONDS = 1400;
export const SHARD_SECONDS_MAX = GATE_SECONDS - CORE_SECONDS;

/** @type {Part[]} */
const CORE = [
  { title: 'Core, Node.js only', script: 'test', shard: 'core' },
  { title: 'Core, compatibility', script: 'test:compat', shard: 'core' },
];

/** @type {(shard: Shard) => Part} */
const partOf = ({ name, title, node }) => ({ title: `${title} (${name})`, script: 'test:compat', shard: name, node });

/**
 * @param {string} choice A comma-separated list of shards' names, which may include `core`.
 * @param {readonly Shard[]} shards
 * @returns {Shard[]}
 */
export function namedShards(choice, shards) {
  const known = ['core', ...shards.map(({ name }) => name)];
  const names = [...new Set(choice.split(','))];
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return names.flatMap((name) => shards.filter((shard) => shard.name === name));
  throw new Error(`There is no shard "${unknown}". Use "all", or a comma-separated list from: ${known.join(',')}`);
}

/** @type {(choice: string, shards: readonly Shard[]) => Part[]} */
export const partsOf = (choice, shards) =>
  CORE.concat((choice === 'all' ? shards : namedShards(choice, shards)).map(partOf));

/**
 * Returns the length of the shard's longest entry that covers the file, or 0.
 * @type {(shard: Shard, file: string) => number}
 */
export function specificity({ covers, files, repeats = [], caseInsensitive = [] }, file) {
  const entries = [...covers, ...files, ...repeats, ...caseInsensitive];
  return Math.max(0, ...entries.filter((prefix) => file.startsWith(prefix)).map(({ length }) => length));
}

/**
 * Returns the core, the shards that cover the changed files, and the shard that the commit's hash selects, as far as they fit.
 * A file's weight is divided among the shards with the most specific entry for it. Shards with a broader entry follow.
 * @param {{ head: string, files: readonly string[] }} change
 * @param {readonly Shard[]} shards
 * @returns {{ parts: Part[], leftOut: Part[] }}
 */
export function partsOfChange({ head, files }, shards) {
  const candidates = shards.map((shard) => ({ shard, part: partOf(shard), weight: 0 }));
  const affected = candidates.filter(({ shard }) => files.some((file) => specificity(shard, file) > 0));
  for (const file of files) {
    const longest = Math.max(1, ...shards.map((shard) => specificity(shard, file)));
    const closest = affected.filter(({ shard }) => specificity(shard, file) === longest);
    for (const candidate of closest) candidate.weight += 1 / closest.length;
  }
  affected.sort((a, b) => b.weight - a.weight);
  const rotating = candidates[Number.parseInt(head.slice(0, 8), 16) % candidates.length];
  const [parts, leftOut] = [[...CORE], []];
  let freeSeconds = SHARD_SECONDS_MAX;
  for (const { shard, part } of new Set([...affected, rotating])) {
    const fits = shard.seconds <= freeSeconds;
    (fits ? parts : leftOut).push(part);
    if (fits) freeSeconds -= shard.seconds;
  }
  return { parts, leftOut };
}
