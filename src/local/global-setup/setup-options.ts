/** The types of `ottla/global-setup`. The package publishes this module's declarations. */
import type { BrokerOptions } from '../broker-options.ts';

type Unavailable = 'dataDir' | 'ephemeral' | 'authorizer' | 'policies' | 'logger';

/** The options of `Broker.start`, for a broker in memory that has its own process and, by default, a free port. */
export interface GlobalSetupOptions extends Omit<BrokerOptions, Unavailable | 'project'> {
  /** The number of brokers, for a cluster. */
  readonly brokers?: number;
  /** The path of an `ottla.yaml`, or `false` to ignore the one that would be found. */
  readonly project?: string | false;
  /** Further variables to set, each to a template such as `{bootstrapServers}` or `{host}:{port}`. */
  readonly env?: Readonly<Record<string, string>>;
}

/** Starts the run's broker and sets its variables. It takes the runner's arguments, and resolves with a teardown. */
export type GlobalSetup = (...runnerArguments: unknown[]) => Promise<() => Promise<void>>;
