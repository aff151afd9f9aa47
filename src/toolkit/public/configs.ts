/**
 * Where the value in effect comes from: the topic, a dynamic setting of one broker or of all brokers, the broker's
 * configuration at startup, or Kafka's default.
 */
export type ConfigSource = 'topic' | 'broker' | 'cluster' | 'startup' | 'default';

/** One setting of a topic, a group or a broker. All values are text, as in Kafka, because some exceed 2^53. */
export interface ConfigEntry<Source = ConfigSource> {
  readonly name: string;
  /** `null` if the setting has no value or is sensitive. */
  readonly value: string | null;
  readonly source: Source;
  /** Kafka's built-in default. */
  readonly defaultValue: string | null;
  /** The value that would apply if the setting were removed from its source. It is `null` if that is not possible. */
  readonly inheritedValue: string | null;
  /** Kafka's name for the type, such as `LONG` or `LIST`. It is `null` for a setting that Kafka does not have. */
  readonly type: string | null;
  /** The allowed values in Kafka's notation, such as `[0,...]` or `[compact, delete]`. */
  readonly validValues: string | null;
  /** A read-only setting changes only with a restart. */
  readonly readOnly: boolean;
  /** Whether the setting can be changed only for one broker at a time. */
  readonly perBroker: boolean;
  /** The value of a sensitive setting is never returned. */
  readonly sensitive: boolean;
  /** Whether Ottla accepts the setting without acting on it. */
  readonly ignored: boolean;
  readonly documentation: string | null;
}

export type GroupConfigEntry = ConfigEntry<ConfigSource | 'group'>;

/** The settings to change. `null` removes a setting, so that it inherits its value again. */
export type ConfigChanges = Readonly<Record<string, string | number | boolean | null>>;
