// Chooses the parts that one run of the gate consists of. A part is one run of Vitest.
import { readFileSync } from 'node:fs';
import type { Shard } from '../test/support/gate/shards.ts';

/** `shard` is the value of OTTLA_SHARD for the `command`. */
export type Part = Partial<Shard> & { readonly name: string; readonly command: string; readonly shard: string };

/** The core can use any number of cores and binds fixed ports, so nothing runs beside it. */
const CORE: readonly Part[] = [
  { name: 'core-quick', command: 'npm test', shard: 'core', alone: true },
  { name: 'core-integration', command: 'npm run test:integration', shard: 'core', alone: true },
  { name: 'core-compat', command: 'npm run test:compat', shard: 'core', alone: true },
];

export const readShards = (): Shard[] => JSON.parse(readFileSync('test/support/gate/shards.json', 'utf8'));

const partOfShard = (shard: Shard): Part => ({ ...shard, command: 'npm run test:compat', shard: shard.name });

/** The choice is a comma-separated list of shards' names, which may include `core`. */
export function namedShards(choice: string, shards: readonly Shard[]): Shard[] {
  const known = ['core', ...shards.map(({ name }) => name)];
  const names = [...new Set(choice.split(','))];
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return names.flatMap((name) => shards.filter((shard) => shard.name === name));
  throw new Error(`There is no shard "${unknown}". Use "all", or a comma-separated list from: ${known.join(',')}`);
}

export const partsOf = (choice: string, shards: readonly Shard[]): Part[] =>
  CORE.concat((choice === 'all' ? shards : namedShards(choice, shards)).map(partOfShard));
