// Chooses the parts that one run of the gate consists of. A part is one run of Vitest. Durations are those on two 2 GHz cores.
import { readFileSync } from 'node:fs';

/** @typedef {import('../test/support/gate/shards.ts').Shard} Shard */
/**
 * @typedef {object} Part
 * @property {string} name
 * @property {string} title
 * @property {string} script The npm script that runs it.
 * @property {string} shard The value of OTTLA_SHARD.
 * @property {number} seconds
 * @property {number} cpuSeconds
 * @property {boolean} [exclusive]
 * @property {number} [node]
 * @property {boolean} [isOptional] Whether it is left out if time is short.
 * @property {boolean} [isAffected]
 */

/**
 * The core can use any number of cores and binds fixed ports, so nothing runs beside it.
 * @type {Part[]}
 */
const CORE = [
  { name: 'core-quick', title: 'Core, Node.js only', script: 'test', seconds: 270 },
  { name: 'core-compat', title: 'Core, compatibility', script: 'test:compat', seconds: 550 },
].map((part) => ({ ...part, shard: 'core', cpuSeconds: Number.POSITIVE_INFINITY }));

/** @type {() => Shard[]} */
export const readShards = () => JSON.parse(readFileSync('test/support/gate/shards.json', 'utf8'));

/** @type {(shard: Shard) => Part[]} */
function partsOfShard({ name, title, seconds, exclusive, nodes, ...shard }) {
  const cpuSeconds = shard.alone ? Number.POSITIVE_INFINITY : shard.cpuSeconds;
  const part = { name, title, script: 'test:compat', shard: name, seconds, cpuSeconds, exclusive };
  return (
    nodes?.map((node) => ({ ...part, name: `${name}-${node}`, title: `${title} on Node.js ${node}`, node })) ?? [part]
  );
}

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
  CORE.concat((choice === 'all' ? shards : namedShards(choice, shards)).flatMap(partsOfShard));

/**
 * Returns the core, and as optional parts the affected shards and the shard that the commit's hash selects.
 * @param {{ head: string, affected: readonly Shard[] }} change
 * @param {readonly Shard[]} shards
 * @returns {Part[]}
 */
export function partsOfChange({ head, affected }, shards) {
  const rotating = shards[Number.parseInt(head.slice(0, 8), 16) % shards.length];
  const optional = [...new Set([...affected, rotating])].flatMap((shard) =>
    partsOfShard(shard).map((part) => ({ ...part, isOptional: true, isAffected: affected.includes(shard) })),
  );
  return [...CORE, ...optional];
}
