// Chooses the parts that one run of the gate consists of.

/** @typedef {{ title: string, script: string, shard: string, node?: number | undefined }} Part */

/** @type {Part[]} */
const CORE = [
  { title: 'Core, Node.js only', script: 'test', shard: 'core' },
  { title: 'Core, compatibility', script: 'test:compat', shard: 'core' },
];

/**
 * Returns the core and the chosen shards, or a sentence that explains why the choice is invalid.
 * @param {string} choice A shard's number, counted from 1, a commit's full hash, `core` or `all`.
 * @param {readonly { title: string, node?: number }[]} shards
 * @returns {Part[] | string}
 */
export function partsOf(choice, shards) {
  const parts = shards.map(({ title, node }, index) => {
    return { title: `Shard ${index + 1}, ${title}`, script: 'test:compat', shard: String(index + 1), node };
  });
  if (choice === 'core') return CORE;
  if (choice === 'all') return [...CORE, ...parts];
  const isHash = /^[0-9a-f]{40,}$/.test(choice);
  const chosen = parts[isHash ? Number.parseInt(choice.slice(0, 8), 16) % parts.length : Number(choice) - 1];
  if (chosen !== undefined) return [...CORE, chosen];
  return `There is no shard "${choice}". Use a number from 1 to ${parts.length}, a commit's full hash, "core" or "all".`;
}
