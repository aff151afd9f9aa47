/** How the front ends differ. */
import { REGISTRY_PORT } from '../../config/registry-settings.ts';
import type { Settings } from '../broker-options.ts';
import type { GivenOptions } from './given-options.ts';

export interface FrontEnd {
  /**
   * What the user writes, and therefore what errors name. With `options`, an unknown setting is refused, because
   * nobody may read the log in which Kafka would warn, and `host` and `port` are the whole listener.
   */
  readonly syntax: 'flags' | 'options';
  /**
   * A standalone broker reads the `KAFKA_*` variables, which elsewhere belong to the application under test. Its host
   * is `localhost`, each broker of a cluster is a process, and `brokers: 1` is a single broker, with Kafka's layout.
   */
  readonly isStandalone?: boolean;
  /** A fatal error ends the process, and an ephemeral broker writes files for its clients. */
  readonly ownsProcess?: boolean;
  /** The default port, if it is not 9092. */
  readonly port?: number;
  /** The default settings, over which every source wins. */
  readonly config?: Settings;
  /** Returns further default settings for a broker with a data directory. */
  readonly durableConfig?: (options: GivenOptions) => Settings;
  /** The options and settings of a project file that do not apply. */
  readonly ignoredInFile?: readonly string[];
}

const SHORT_WAITS = { 'ottla.short.waits.enable': true };

export const FRONT_ENDS = {
  /** `ottla start` and the image. */
  start: { syntax: 'flags', isStandalone: true, ownsProcess: true },
  /** `ottla run`, `ottla check` and `ottla/global-setup`, which must work beside the project's own broker. */
  temporary: {
    syntax: 'flags',
    ownsProcess: true,
    port: 0,
    config: SHORT_WAITS,
    ignoredInFile: [
      'host',
      'port',
      'listeners',
      'advertised.listeners',
      'metricsPort',
      'ottla.metrics.port',
      REGISTRY_PORT,
    ],
  },
  managedFlags: { syntax: 'flags', ownsProcess: true },
  /** The packages for Python, Java and Go. */
  managedOptions: { syntax: 'options', ownsProcess: true },
  library: { syntax: 'options' },
  /** `ottla/vitest` and `ottla/jest`. */
  fixture: { syntax: 'options', config: SHORT_WAITS },
} satisfies Record<string, FrontEnd>;

/** The options objects that a fixture passes to `Broker.start`, whose public signature cannot name a front end. */
export const fixtureOptions = new WeakMap<object, FrontEnd>();
