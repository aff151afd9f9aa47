/** Resolves a group's effective configs: its own values override the broker's defaults, within the broker's bounds. */
import type { BrokerConfigName } from './broker-configs.ts';
import type { BrokerSettings } from './broker-settings.ts';
import { ConfigError, findKey } from './config-key.ts';
import { defaultValue, type ParsedValue, parseConfig } from './config-value.ts';
import { type GroupConfigName, groupConfigSynonyms, groupConfigs } from './group-configs.ts';

type Configs = ReadonlyMap<string, string>;

function groupDefaults(broker: BrokerSettings): Map<string, ParsedValue> {
  const defaults = new Map(
    Object.entries(groupConfigs).map(([name, configKey]) => {
      const synonym = groupConfigSynonyms[name as GroupConfigName];
      return [name, synonym === undefined ? defaultValue(name, configKey) : broker.parsed(synonym)];
    }),
  );
  // The broker setting lists the available assignors, and the first one is the default.
  const assignor = broker.list('group.streams.assignors')[0] ?? null;
  return defaults.set('streams.assignor.name', { value: assignor, text: assignor });
}

/** Returns the effective value of every group config. An invalid stored value is ignored. */
export function effectiveGroupConfigs(broker: BrokerSettings, overrides: Configs): ReadonlyMap<string, ParsedValue> {
  const effective = groupDefaults(broker);
  for (const [name, text] of overrides) {
    const configKey = findKey(groupConfigs, name);
    if (configKey === undefined) continue;
    try {
      effective.set(name, parseConfig(name, configKey, text));
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
    }
  }
  return effective;
}

/** Clamps a value to the broker's current bounds, which may have changed since the value was stored. */
export function withinBounds(broker: BrokerSettings, name: GroupConfigName, value: number): number {
  const known = bounds.find((each) => each.name === name);
  if (known === undefined) return value;
  const highest = known.highest === undefined ? value : Math.min(value, broker.number(known.highest));
  return known.lowest === undefined ? highest : Math.max(highest, broker.number(known.lowest));
}

/** Returns the message for an INVALID_CONFIG error, or null if the configs are valid. */
export function validateGroupConfigs(
  broker: BrokerSettings,
  overrides: ReadonlyMap<string, string | null>,
): string | null {
  const absent = [...overrides].filter(([, text]) => text === null).map(([name]) => name);
  if (absent.length > 0)
    return `These group configs are null: ${absent.join(', ')}. Give each a value, or leave it out.`;
  try {
    const configs = groupDefaults(broker);
    for (const [name, text] of overrides) {
      const configKey = findKey(groupConfigs, name);
      if (configKey === undefined) return `${name} is not a group config. Check its spelling.`;
      configs.set(name, parseConfig(name, configKey, text));
    }
    return validateTogether(broker, configs);
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
}

type Bound = Parameters<BrokerSettings['number']>[0] & BrokerConfigName;

interface Bounds {
  readonly name: GroupConfigName;
  readonly lowest?: Bound;
  readonly highest?: Bound;
}

const bounds: readonly Bounds[] = [
  ...(['consumer', 'share', 'streams'] as const).flatMap((kind): Bounds[] =>
    (['heartbeat.interval.ms', 'session.timeout.ms', 'assignment.interval.ms'] as const).map((what) => ({
      name: `${kind}.${what}`,
      lowest: `group.${kind}.min.${what}`,
      highest: `group.${kind}.max.${what}`,
    })),
  ),
  {
    name: 'share.record.lock.duration.ms',
    lowest: 'group.share.min.record.lock.duration.ms',
    highest: 'group.share.max.record.lock.duration.ms',
  },
  {
    name: 'share.delivery.count.limit',
    lowest: 'group.share.min.delivery.count.limit',
    highest: 'group.share.max.delivery.count.limit',
  },
  {
    name: 'share.partition.max.record.locks',
    lowest: 'group.share.min.partition.max.record.locks',
    highest: 'group.share.max.partition.max.record.locks',
  },
  { name: 'streams.num.standby.replicas', highest: 'group.streams.max.standby.replicas' },
  { name: 'streams.num.warmup.replicas', highest: 'group.streams.max.warmup.replicas' },
  { name: 'streams.task.offset.interval.ms', lowest: 'group.streams.min.task.offset.interval.ms' },
];

function validateTogether(broker: BrokerSettings, configs: ReadonlyMap<string, ParsedValue>): string | null {
  const number = (name: GroupConfigName) => Number(configs.get(name)?.value);
  for (const { name, lowest, highest } of bounds) {
    if (lowest !== undefined && number(name) < broker.number(lowest)) {
      return `${name} is below the broker's ${lowest}. Use a higher value.`;
    }
    if (highest !== undefined && number(name) > broker.number(highest)) {
      return `${name} is above the broker's ${highest}. Use a lower value.`;
    }
  }
  for (const kind of ['consumer', 'share', 'streams'] as const) {
    const [session, heartbeat] = [`${kind}.session.timeout.ms`, `${kind}.heartbeat.interval.ms`] as const;
    if (number(session) <= number(heartbeat)) return `Set ${session} higher than ${heartbeat}.`;
  }
  return null;
}
