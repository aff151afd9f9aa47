/**
 * The values of a broker's settings, with defaults for those that are not set. The object is immutable, and a dynamic
 * config change creates a new one.
 *
 * The constructor parses and validates every setting, so the getters never fail.
 */

import { type ConfigTable, findKey } from './config-key.ts';
import { type ConfigValue, defaultValue, type ParsedValue, parseConfig } from './config-value.ts';
import {
  type BrokerConfigName,
  type BrokerConfigNameOf,
  brokerConfigSynonyms,
  brokerConfigs,
} from './definitions/broker-configs.ts';
import type { EmulatedSettings } from './emulated-settings.ts';
import { ProvidedValues } from './providers/provided-values.ts';

type NumberName =
  BrokerConfigNameOf<'INT'> | BrokerConfigNameOf<'SHORT'> | BrokerConfigNameOf<'LONG'> | BrokerConfigNameOf<'DOUBLE'>;
type TextName = BrokerConfigNameOf<'STRING'> | BrokerConfigNameOf<'CLASS'> | BrokerConfigNameOf<'PASSWORD'>;

const requiredNames = (Object.keys(brokerConfigs) as BrokerConfigName[]).filter((name) => brokerConfigs[name].required);

export class BrokerSettings {
  /** The raw text of every explicit setting, including unknown names. */
  readonly settings: ReadonlyMap<string, string>;
  /** The values that came from config providers. They must not appear in messages or responses. */
  readonly provided: ProvidedValues;
  /** Null unless the node emulates a release. */
  readonly emulated: EmulatedSettings | null;
  /** The definitions by which the settings are parsed. */
  readonly table: ConfigTable;
  /** The value of `log.dirs`, if it must not be parsed as a list. */
  readonly dataPath: string | null;
  readonly #parsed = new Map<string, ParsedValue>();

  /** Throws ConfigError. */
  constructor(
    settings: ReadonlyMap<string, string>,
    provided = new ProvidedValues(),
    emulated: EmulatedSettings | null = null,
    dataPath: string | null = null,
  ) {
    this.dataPath = dataPath;
    this.emulated = emulated;
    this.table = emulated?.nodeTable ?? brokerConfigs;
    this.settings = settings;
    this.provided = provided;
    for (const [name, text] of settings) {
      const configKey = findKey(this.table, name);
      if (name === 'log.dirs' && dataPath !== null) this.#parsed.set(name, { value: [dataPath], text: dataPath });
      else if (configKey !== undefined) this.#parsed.set(name, parseConfig(name, configKey, text));
    }
    for (const name of requiredNames) {
      if (!settings.has(name)) defaultValue(name, brokerConfigs[name]);
    }
  }

  isSet(name: BrokerConfigName): boolean {
    return this.settings.has(name);
  }

  parsed(name: BrokerConfigName): ParsedValue {
    return this.parsedFromTable(name);
  }

  /** Like `parsed`, for any name in `table`. That includes the removed settings of an emulated release. */
  parsedFromTable(name: string): ParsedValue {
    let parsed = this.#parsed.get(name);
    if (parsed === undefined) {
      parsed = defaultValue(name, this.table[name]!);
      this.#parsed.set(name, parsed);
    }
    return parsed;
  }

  boolean(name: BrokerConfigNameOf<'BOOLEAN'>): boolean {
    return this.#value(name, 'boolean');
  }

  /** Returns a numeric setting, clamped to ±(2^53-1). */
  number(name: NumberName): number {
    return this.#value(name, 'number');
  }

  numberOrNull(name: NumberName): number | null {
    return this.parsed(name).value === null ? null : this.number(name);
  }

  text(name: TextName): string {
    return this.#value(name, 'string');
  }

  textOrNull(name: TextName): string | null {
    return this.parsed(name).value === null ? null : this.text(name);
  }

  list(name: BrokerConfigNameOf<'LIST'>): readonly string[] {
    return this.listOrNull(name) ?? [];
  }

  listOrNull(name: BrokerConfigNameOf<'LIST'>): readonly string[] | null {
    const { value } = this.parsed(name);
    return Array.isArray(value) ? value : null;
  }

  #value(name: BrokerConfigName, type: 'boolean'): boolean;
  #value(name: BrokerConfigName, type: 'number'): number;
  #value(name: BrokerConfigName, type: 'string'): string;
  #value(name: BrokerConfigName, type: 'boolean' | 'number' | 'string'): ConfigValue {
    const { value } = this.parsed(name);
    if (typeof value !== type) throw new TypeError(`${name} has no value`);
    return value;
  }
}

/** Applies `overrides` on top of `settings`. The synonyms of an overridden setting are removed from the result. */
export function withOverrides(
  settings: ReadonlyMap<string, string>,
  overrides: ReadonlyMap<string, string>,
): Map<string, string> {
  const merged = new Map(settings);
  for (const [name, text] of overrides) {
    for (const synonym of brokerConfigSynonyms(name)) merged.delete(synonym);
    merged.set(name, text);
  }
  return merged;
}

// These functions resolve the settings that can be given in several units. All return milliseconds.

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

/** Returns -1 for unlimited retention. */
export function logRetentionMs(settings: BrokerSettings): number {
  const minutes = settings.numberOrNull('log.retention.minutes');
  const ms =
    settings.numberOrNull('log.retention.ms') ??
    (minutes === null ? settings.number('log.retention.hours') * hourMs : minutes * minuteMs);
  return ms < 0 ? -1 : ms;
}

export function logRollMs(settings: BrokerSettings): number {
  return settings.numberOrNull('log.roll.ms') ?? settings.number('log.roll.hours') * hourMs;
}

export function logRollJitterMs(settings: BrokerSettings): number {
  return settings.numberOrNull('log.roll.jitter.ms') ?? settings.number('log.roll.jitter.hours') * hourMs;
}

export function logFlushIntervalMs(settings: BrokerSettings): number {
  return settings.numberOrNull('log.flush.interval.ms') ?? settings.number('log.flush.scheduler.interval.ms');
}
