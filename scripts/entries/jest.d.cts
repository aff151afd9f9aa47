import type { Broker, Cluster } from '../src/index.js' with { 'resolution-mode': 'import' };
import type * as types from '../src/local/fixtures/fixture-options.js' with { 'resolution-mode': 'import' };

export type FixtureOptions = types.FixtureOptions;
export type ClusterFixtureOptions = types.ClusterFixtureOptions;

/** Gives the file or `describe` block a cluster, which is healed and reset before each test. Use it in tests and hooks. */
export declare function useKafka(options: ClusterFixtureOptions): Cluster;
/** Gives the file or `describe` block a broker, which is reset before each test. Use it in tests and hooks. */
export declare function useKafka(options?: FixtureOptions): Broker;
