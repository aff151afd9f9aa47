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

/** @type {(shard: Shard, index: number) => Part} */
const partOf = ({ title, node }, index) => {
  return { title: `Shard ${index + 1}, ${title}`, script: 'test:compat', shard: String(index + 1), node };
};

/**
 * Returns the core and the named shards.
 * @param {string} choice A shard's number, counted from 1, `core` or `all`.
 * @param {readonly Shard[]} shards
 * @returns {Part[]}
 */
export function partsOf(choice, shards) {
  const parts = shards.map(partOf);
  if (choice === 'core') return CORE;
  if (choice === 'all') return [...CORE, ...parts];
  const chosen = parts[Number(choice) - 1];
  if (chosen !== undefined) return [...CORE, chosen];
  throw new Error(`There is no shard "${choice}". Use a number from 1 to ${parts.length}, "core" or "all".`);
}

/** @type {(shard: Shard, file: string) => boolean} */
export const isCovered = ({ covers, files, repeats = [], caseInsensitive = [] }, file) =>
  [...covers, ...files, ...repeats, ...caseInsensitive].some((prefix) => file.startsWith(prefix));

/**
 * Returns the core, the shards that cover the changed files, and the shard that the commit's hash selects, as far as they fit.
 * A file's weight is divided among its shards, so the only shard that tests a file goes before several that overlap.
 * @param {{ head: string, files: readonly string[] }} change
 * @param {readonly Shard[]} shards
 * @returns {{ parts: Part[], leftOut: Part[] }}
 */
export function partsOfChange({ head, files }, shards) {
  const candidates = shards.map((shard, index) => ({ shard, part: partOf(shard, index), weight: 0 }));
  for (const file of files) {
    const covering = candidates.filter(({ shard }) => isCovered(shard, file));
    for (const candidate of covering) candidate.weight += 1 / covering.length;
  }
  const affected = candidates.filter(({ weight }) => weight > 0).sort((a, b) => b.weight - a.weight);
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
