/**
 * Resolves a topic's effective configs. Its own values override the broker's:
 *
 *     topic  >  broker (dynamic, cluster default, static; `.ms` before `.minutes` before `.hours`)  >  default
 */

import { type Long, toLong } from '../base/long.ts';
import {
  type BrokerSettings,
  logFlushIntervalMs,
  logRetentionMs,
  logRollJitterMs,
  logRollMs,
} from './broker-settings.ts';
import { ConfigError, type ConfigTable, type ConfigType, findKey, type NamesOfType } from './config-key.ts';
import { defaultValue, type ParsedValue, parseConfig, type ValueByType } from './config-value.ts';
import { type SubjectStrategy, strategyOf } from './definitions/schema-validation-configs.ts';
import { allTopicConfigs, type TopicConfigName, topicConfigSynonyms } from './definitions/topic-configs.ts';
import { emulationHint } from './earlier-releases.ts';
import type { Profile } from './sources/developer-profile.ts';
import { isRemovedTopicConfig, storedTopicKey } from './stored-topic-configs.ts';
import { acceptsTieredTopics, assertTieredTopic } from './tiered-storage.ts';

export type CompressionSetting = 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

/** How the schema ids of keys and of values are checked. Null means not at all. */
export type SchemaValidation = Readonly<Record<'key' | 'value', SubjectStrategy | null>>;

/** The parsed effective configuration of a topic. It includes every field of `LogConfig` in `src/log`. */
export interface TopicConfig {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentJitterMs: number;
  readonly segmentIndexBytes: number;
  readonly indexIntervalBytes: number;
  readonly maxMessageBytes: number;
  readonly maxDecompressedMessageBytes: number;
  readonly compressionType: CompressionSetting;
  readonly compressionLevels: { readonly gzip: number; readonly zstd: number };
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime';
  readonly messageTimestampBeforeMaxMs: Long;
  readonly messageTimestampAfterMaxMs: Long;
  readonly cleanupPolicy: { readonly compact: boolean; readonly delete: boolean };
  readonly flushMessages: number;
  readonly flushMs: number;
  /** -1 means no time limit. */
  readonly retentionMs: number;
  /** -1 means no size limit. */
  readonly retentionBytes: number;
  readonly fileDeleteDelayMs: number;
  readonly deleteRetentionMs: Long;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly minCleanableDirtyRatio: number;
  readonly minInsyncReplicas: number;
  readonly uncleanLeaderElectionEnable: boolean;
  /** Present if `remote.storage.enable` is true. */
  readonly remoteStorageEnable?: true;
  /** Present if `message.downconversion.enable` is false, which only an emulated release before 4.0 allows. */
  readonly refusesDownConversion?: true;
  /** Present under an emulated release before 4.0. The two timestamp limits above already reflect it. */
  readonly messageTimestampDifferenceMaxMs?: number;
  /** Absent if neither keys nor values are checked. */
  readonly schemaValidation?: SchemaValidation;
}

type Configs = ReadonlyMap<string, string>;

/** Caches the defaults for each BrokerSettings, so that all topics without overrides share one map. */
const defaultsByBroker = new WeakMap<BrokerSettings, ReadonlyMap<string, ParsedValue>>();

/** Returns the value of every topic config for a topic without overrides. */
export function topicDefaults(broker: BrokerSettings): ReadonlyMap<string, ParsedValue> {
  let defaults = defaultsByBroker.get(broker);
  if (defaults === undefined) {
    const current = new Map(
      Object.keys(allTopicConfigs).map((name) => [name, topicDefault(broker, name as TopicConfigName)]),
    );
    defaults = broker.emulated?.topicDefaults(current, (name) => broker.parsedFromTable(name)) ?? current;
    defaultsByBroker.set(broker, defaults);
  }
  return defaults;
}

function topicDefault(broker: BrokerSettings, name: TopicConfigName): ParsedValue {
  switch (name) {
    case 'retention.ms':
      return numberValue(logRetentionMs(broker), broker.parsed('log.retention.ms'));
    case 'segment.ms':
      return numberValue(logRollMs(broker), broker.parsed('log.roll.ms'));
    case 'segment.jitter.ms':
      return numberValue(logRollJitterMs(broker), broker.parsed('log.roll.jitter.ms'));
    case 'flush.ms': {
      const own = broker.parsed('log.flush.interval.ms');
      const exact = own.value === null ? broker.parsed('log.flush.scheduler.interval.ms') : own;
      return numberValue(logFlushIntervalMs(broker), exact);
    }
    default: {
      const synonym = topicConfigSynonyms[name]?.[0];
      return synonym === undefined ? defaultValue(name, allTopicConfigs[name]) : broker.parsed(synonym.name);
    }
  }
}

/**
 * Wraps `value` in a ParsedValue. If it equals the value of the setting `exact`, that setting's text is kept, because
 * a JavaScript number cannot represent a value such as Long.MAX_VALUE exactly.
 */
function numberValue(value: number, exact: ParsedValue): ParsedValue {
  return exact.value === value ? exact : { value, text: String(value) };
}

/** Returns the effective value of every topic config. An invalid stored override is ignored. */
export function effectiveTopicConfigs(broker: BrokerSettings, overrides: Configs): ReadonlyMap<string, ParsedValue> {
  const defaults = topicDefaults(broker);
  if (overrides.size === 0) return defaults;
  const effective = new Map(defaults);
  for (const [name, text] of overrides) {
    const configKey = storedTopicKey(broker.emulated, name);
    if (configKey === undefined) continue;
    try {
      effective.set(name, parseConfig(name, configKey, text));
    } catch (error) {
      // An invalid value is ignored. It may have been stored by a release with looser validation rules.
      if (!(error instanceof ConfigError)) throw error;
    }
  }
  return effective;
}

export function resolveTopicConfig(broker: BrokerSettings, overrides: Configs): TopicConfig {
  const effective = effectiveTopicConfigs(broker, overrides);
  const configs = broker.emulated?.withTimestampLimits(effective) ?? effective;
  const difference = configs.get('message.timestamp.difference.max.ms')?.value;
  const policy = get<'LIST'>(configs, 'cleanup.policy');
  const [key, value] = [subjectStrategy(configs, 'key'), subjectStrategy(configs, 'value')];

  return {
    // `internal.segment.bytes` is for tests that need segments smaller than the minimum of `segment.bytes`.
    segmentBytes: getOrNull<'INT'>(configs, 'internal.segment.bytes') ?? get<'INT'>(configs, 'segment.bytes'),
    segmentMs: get<'LONG'>(configs, 'segment.ms'),
    segmentJitterMs: get<'LONG'>(configs, 'segment.jitter.ms'),
    segmentIndexBytes: get<'INT'>(configs, 'segment.index.bytes'),
    indexIntervalBytes: get<'INT'>(configs, 'index.interval.bytes'),
    maxMessageBytes: get<'INT'>(configs, 'max.message.bytes'),
    maxDecompressedMessageBytes: get<'INT'>(configs, 'max.decompressed.message.bytes'),
    compressionType: get<'STRING'>(configs, 'compression.type') as CompressionSetting, // validation ensures this type
    compressionLevels: {
      gzip: get<'INT'>(configs, 'compression.gzip.level'),
      zstd: get<'INT'>(configs, 'compression.zstd.level'),
    },
    messageTimestampType:
      get<'STRING'>(configs, 'message.timestamp.type') === 'LogAppendTime' ? 'LogAppendTime' : 'CreateTime',
    messageTimestampBeforeMaxMs: getExact(configs, 'message.timestamp.before.max.ms'),
    messageTimestampAfterMaxMs: getExact(configs, 'message.timestamp.after.max.ms'),
    cleanupPolicy: { compact: policy.includes('compact'), delete: policy.includes('delete') },
    flushMessages: get<'LONG'>(configs, 'flush.messages'),
    flushMs: get<'LONG'>(configs, 'flush.ms'),
    retentionMs: get<'LONG'>(configs, 'retention.ms'),
    retentionBytes: get<'LONG'>(configs, 'retention.bytes'),
    fileDeleteDelayMs: get<'LONG'>(configs, 'file.delete.delay.ms'),
    deleteRetentionMs: getExact(configs, 'delete.retention.ms'),
    minCompactionLagMs: get<'LONG'>(configs, 'min.compaction.lag.ms'),
    maxCompactionLagMs: get<'LONG'>(configs, 'max.compaction.lag.ms'),
    minCleanableDirtyRatio: get<'DOUBLE'>(configs, 'min.cleanable.dirty.ratio'),
    minInsyncReplicas: get<'INT'>(configs, 'min.insync.replicas'),
    uncleanLeaderElectionEnable: get<'BOOLEAN'>(configs, 'unclean.leader.election.enable'),
    ...(get<'BOOLEAN'>(configs, 'remote.storage.enable') ? { remoteStorageEnable: true } : {}),
    ...(configs.get('message.downconversion.enable')?.value === false ? { refusesDownConversion: true } : {}),
    ...(typeof difference === 'number' ? { messageTimestampDifferenceMaxMs: difference } : {}),
    ...(key === null && value === null ? {} : { schemaValidation: { key, value } }),
  };
}

function subjectStrategy(configs: ReadonlyMap<string, ParsedValue>, field: 'key' | 'value'): SubjectStrategy | null {
  if (!get<'BOOLEAN'>(configs, `confluent.${field}.schema.validation`)) return null;
  return strategyOf(get<'STRING'>(configs, `confluent.${field}.subject.name.strategy`));
}

type TopicNamesOfType<Type extends ConfigType> = NamesOfType<typeof allTopicConfigs, Type>;

function getOrNull<Type extends ConfigType>(
  configs: ReadonlyMap<string, ParsedValue>,
  name: TopicNamesOfType<Type>,
): ValueByType[Type] | null {
  // The cast is safe, because the value was parsed as the type that the config table declares for `name`.
  return (configs.get(name)?.value ?? null) as ValueByType[Type] | null;
}

function get<Type extends ConfigType>(
  configs: ReadonlyMap<string, ParsedValue>,
  name: TopicNamesOfType<Type>,
): ValueByType[Type] {
  const value = getOrNull<Type>(configs, name);
  if (value === null) throw new TypeError(`${name} has no value`);
  return value;
}

/** Returns the unclamped value, for configs that are stored in a batch or compared with a record's timestamp. */
function getExact(configs: ReadonlyMap<string, ParsedValue>, name: TopicNamesOfType<'LONG'>): Long {
  const text = configs.get(name)?.text;
  if (text === undefined || text === null) throw new TypeError(`${name} has no value`);
  return toLong(BigInt(text));
}

/**
 * Checks whether `overrides` may replace `existing` as a topic's complete set of configs. Returns the message for an
 * INVALID_CONFIG error, or null if they are valid.
 */
export function validateTopicConfigs(
  broker: BrokerSettings,
  overrides: ReadonlyMap<string, string | null>,
  existing: Configs = new Map(),
  profile: Profile = 'kafka',
): string | null {
  const absent = [...overrides].filter(([, text]) => text === null).map(([name]) => name);
  if (absent.length > 0)
    return `These topic configs are null: ${absent.join(', ')}. Give each a value, or leave it out.`;
  try {
    const table: ConfigTable = broker.emulated?.tables.topic ?? allTopicConfigs;
    // A value that is already stored is not checked again, because another release may have allowed it.
    const kept = new Map([...existing].filter(([name, text]) => overrides.get(name) === text));
    const configs = new Map(effectiveTopicConfigs(broker, kept));
    for (const name of overrides.keys()) {
      // Karafka's NewTopicsConfigs and the tests of Quix Streams match the first four words.
      if (!kept.has(name) && findKey(table, name) === undefined)
        return `Unknown topic config name: ${name}.${isRemovedTopicConfig(name) ? emulationHint('3.9') : ' Check its spelling.'}`;
    }
    for (const [name, configKey] of Object.entries(table)) {
      const text = overrides.get(name);
      if (text !== undefined && !kept.has(name)) configs.set(name, parseConfig(name, configKey, text));
    }
    return validateTogether(configs, existing, acceptsTieredTopics(broker, profile));
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
}

function validateTogether(
  configs: ReadonlyMap<string, ParsedValue>,
  existing: Configs,
  acceptsTiered: boolean,
): string | null {
  const minLag = configs.get('min.compaction.lag.ms');
  const maxLag = configs.get('max.compaction.lag.ms');
  if (getExact(configs, 'min.compaction.lag.ms') > getExact(configs, 'max.compaction.lag.ms')) {
    return `min.compaction.lag.ms (${minLag?.text}) cannot exceed max.compaction.lag.ms (${maxLag?.text}).`;
  }
  assertTieredTopic(configs, existing, acceptsTiered);
  return null;
}
