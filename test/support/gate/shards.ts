// The gate runs a fixed core and some shards of shards.json. The table is JSON because .ci/tests.js reads it too.
import { readFileSync } from 'node:fs';

export interface Shard {
  /** Selects the shard in OTTLA_SHARD, and names its job in the GitHub workflow. */
  readonly name: string;
  readonly title: string;
  /** The shard's duration on two 2 GHz cores. */
  readonly seconds: number;
  /** A change to a path that begins with one of these, or to one of the shard's tests, makes the gate run the shard. */
  readonly covers: readonly string[];
  /** The test files, or folders with a trailing slash, that the core leaves to this shard. */
  readonly files: readonly string[];
  /** Files, or folders with a trailing slash, that run again with this shard's `env` or `node`. */
  readonly repeats?: readonly string[];
  /** Files that the core runs once, and this shard repeats on disks that ignore case. */
  readonly caseInsensitive?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The major version of Node.js that the shard needs. */
  readonly node?: number;
}

export const SHARDS: readonly Shard[] = JSON.parse(readFileSync(new URL('./shards.json', import.meta.url), 'utf8'));

export function owns(shard: Shard, path: string): boolean {
  return shard.files.some((entry) => (entry.endsWith('/') ? path.startsWith(entry) : path === entry));
}
