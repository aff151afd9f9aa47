/** What a check works on. The CLI supplies processes, shell commands and proxies, and the tests supply models. */
import type { CheckedCluster } from './cluster.ts';
import type { Dependency } from './dependency.ts';
import type { Feeder } from './feeder.ts';
import type { InputNumbers } from './input-numbers.ts';
import type { Rows } from './rows.ts';
import { Inconclusive } from './verdict.ts';

/** An instance gets this long to end after SIGTERM, as a container does by default. */
export const GRACE_MS = 10_000;
/** On a busy machine, a deadline can pass before the check has seen what happened in time. */
export const POLLS_MIN = 10;

export interface Subject {
  readonly cluster: CheckedCluster;
  readonly service: Service;
  readonly feeder: Feeder;
  readonly numbers: InputNumbers;
  readonly dependencies: readonly Dependency[];
  /** The IDs that have arrived outside Kafka. */
  readonly rows: Rows | null;
  /** The IDs that the service has saved, each of which must reach a topic. */
  readonly savedRows: Rows | null;
}

/** All instances of the service. */
export interface Service {
  /** How often an instance has exited by itself. */
  readonly exitCount: number;
  /** The exit code or the signal of the latest such exit, in words. */
  readonly lastExit: string;
  /** How many instances have ended, for any reason. */
  readonly endCount: number;
  /** When all instances were last killed, in milliseconds since the epoch. */
  readonly killTime: number;
  /** When an instance was last started, on the monotonic clock. */
  readonly startedMs: number;
  readonly lastLines: readonly string[];
  /** Starts each instance that is not running, as an orchestrator would. */
  keepRunning(): Promise<void>;
  /** The instances stop working before this returns, and are dead when it resolves. */
  kill(): Promise<void>;
  /** Stops one instance with SIGTERM, and kills it after the grace period. A system without SIGTERM can only kill it. */
  stop(index: number): Promise<'exited' | 'overran' | 'no-signal'>;
}

export function survived(): Inconclusive {
  return new Inconclusive(
    'survived-kill',
    'it survived a kill, and may still be running. Run the service itself, not a command that hands it to a daemon such as Docker or Gradle.',
  );
}
