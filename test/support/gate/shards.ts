// Divides the slowest files of `npm run test:compat` into shards. The gate runs every file that no shard names, and one shard,
// which it chooses from the commit's hash. Without OTTLA_SHARD, `npm run test:compat` runs everything.

export const SHARDS: readonly (readonly string[])[] = [
  [
    'test/compat/java/tools.test.ts',
    'test/compat/java/connect.test.ts',
    'test/compat/java/quorum.test.ts',
    'test/compat/security/authorization.test.ts',
  ],
  ['test/compat/java/handover.test.ts', 'test/compat/readme/readme.test.ts', 'test/compat/java/streams.test.ts'],
  [
    'test/compat/tools/tools.test.ts',
    'test/chaos/sim/sim.test.ts',
    'test/compat/java/mixed-cluster.test.ts',
    'test/compat/install/npm.test.ts',
  ],
];

/** `choice` is a shard's number, counted from 1, a commit's full hash, or `all`. Returns the files that do not run. */
export function filesOutside(choice = 'all'): string[] {
  if (choice === 'all') return [];
  const isHash = /^[0-9a-f]{40,}$/.test(choice);
  const chosen = isHash ? Number.parseInt(choice.slice(0, 8), 16) % SHARDS.length : Number(choice) - 1;
  if (SHARDS[chosen] === undefined) {
    throw new Error(
      `OTTLA_SHARD is "${choice}". Use a number from 1 to ${SHARDS.length}, a commit's full hash, or "all".`,
    );
  }
  return SHARDS.filter((_, index) => index !== chosen).flat();
}
