// Chooses the parts that one run of the gate consists of. A part is one run of Vitest.
import { readFileSync } from 'node:fs';

/** @typedef {import('../test/support/gate/shards.ts').Shard} Shard */
/**
 * `shard` is the value of OTTLA_SHARD for the `command`.
 * @typedef {Partial<Shard> & { name: string, command: string, shard: string }} Part
 */

/** The core can use any number of cores and binds fixed ports, so nothing runs beside it. */
const CORE = [
  { name: 'core-quick', command: 'npm test', shard: 'core', alone: true },
  { name: 'core-integration', command: 'npm run test:integration', shard: 'core', alone: true },
  { name: 'core-compat', command: 'npm run test:compat', shard: 'core', alone: true },
];

/** @type {() => Shard[]} */
export const readShards = () => JSON.parse(readFileSync('test/support/gate/shards.json', 'utf8'));

/** @type {(shard: Shard) => Part} */
const partOfShard = (shard) => ({ ...shard, command: 'npm run test:compat', shard: shard.name });

/**
 * The choice is a comma-separated list of shards' names, which may include `core`.
 * @type {(choice: string, shards: readonly Shard[]) => Shard[]}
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
  CORE.concat((choice === 'all' ? shards : namedShards(choice, shards)).map(partOfShard));
