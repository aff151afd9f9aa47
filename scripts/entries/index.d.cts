// The types of `require('ottla')`. With `"module": "node16"`, TypeScript does not let CommonJS code use the types of an
// ES module directly.
import type * as ottla from '../src/index.js' with { 'resolution-mode': 'import' };

export type * from '../src/index.js' with { 'resolution-mode': 'import' };
export declare const Broker: typeof ottla.Broker;
export type Broker = ottla.Broker;
export declare const Cluster: typeof ottla.Cluster;
export type Cluster = ottla.Cluster;
export declare const OttlaError: typeof ottla.OttlaError;
export type OttlaError = ottla.OttlaError;
export declare const ConfigError: typeof ottla.ConfigError;
export type ConfigError = ottla.ConfigError;
export declare const StartError: typeof ottla.StartError;
export type StartError = ottla.StartError;
export declare const ClusterError: typeof ottla.ClusterError;
export type ClusterError = ottla.ClusterError;
export declare const WantedTopicError: typeof ottla.WantedTopicError;
export type WantedTopicError = ottla.WantedTopicError;
export declare const connect: typeof ottla.connect;
export declare const TestkitError: typeof ottla.TestkitError;
export type TestkitError = ottla.TestkitError;
