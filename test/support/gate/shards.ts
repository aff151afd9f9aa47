// The shards of shards.json run by name. That file is JSON because .ci/ and the workflow read it too.
// Correct their times from the table that the gate prints at its end. Use a run with at most two concurrent shards: CPU contention
// inflates the wall times, and the scheduler would then overlap even more shards. The table's CPU time can omit processes that detach,
// as under Wine or a container engine, so `platforms`, `wine` and `image` declare estimates.
import { readFileSync } from 'node:fs';

export interface Shard {
  /** Selects the shard in OTTLA_SHARD, and names its job in the GitHub workflow. */
  readonly name: string;
  /** The shard's wall time on two 2 GHz cores. */
  readonly seconds: number;
  /** Its CPU time. The gate runs shards concurrently while their ratios of CPU time to wall time fit the machine's cores. */
  readonly cpuSeconds: number;
  /** Whether it binds fixed ports, runs benchmarks or times real clients. Two such shards never run concurrently. */
  readonly exclusive?: boolean;
  /**
   * Whether nothing may run beside it. Linux divides the cores among sessions, so a shard with many of them starves the
   * others. `wine` is a single test that needs every core to end within its time limit.
   */
  readonly alone?: boolean;
  /** Files, or folders with a trailing slash, that run again with this shard's `env`. */
  readonly repeats?: readonly string[];
  /** Files that the core runs once, and this shard repeats on disks that ignore case. */
  readonly caseInsensitive?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

export const SHARDS: readonly Shard[] = JSON.parse(readFileSync(new URL('./shards.json', import.meta.url), 'utf8'));
