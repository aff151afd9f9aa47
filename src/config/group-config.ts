/** Resolves a group's effective configs: its own values override the broker's defaults, within the broker's bounds. */

import { topicNameProblem } from '../base/topic-name.ts';
import type { BrokerSettings } from './broker-settings.ts';
import { ConfigError, findKey } from './config-key.ts';
import { defaultValue, elementsOf, type ParsedValue, parseConfig } from './config-value.ts';
import type { BrokerConfigName } from './definitions/broker-configs.ts';
import { type GroupConfigName, groupConfigSynonyms, groupConfigs } from './definitions/group-configs.ts';

type Configs = ReadonlyMap<string, string>;

/** The only task assignor. `group.streams.assignors` can name nothing else, because Ottla loads no Java classes. */
const STREAMS_ASSIGNOR = 'sticky';

function groupDefaults(broker: BrokerSettings): Map<string, ParsedValue> {
  const defaults = new Map(
    Object.entries(groupConfigs).map(([name, configKey]) => {
      const synonym = groupConfigSynonyms[name as GroupConfigName];
      return [
        name,
        synonym === undefined ? defaultValue(name, configKey) : inherited(broker, name as GroupConfigName, synonym),
      ];
    }),
  );
  return defaults.set('streams.assignor.name', { value: STREAMS_ASSIGNOR, text: STREAMS_ASSIGNOR });
}

/** A few broker settings may be outside their own bounds; see `adviseOnShareBounds`. */
function inherited(broker: BrokerSettings, name: GroupConfigName, synonym: BrokerConfigName): ParsedValue {
  const parsed = broker.parsed(synonym);
  const value = typeof parsed.value === 'number' ? withinBounds(broker, name, parsed.value) : parsed.value;
  return value === parsed.value ? parsed : { value, text: String(value) };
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
      const problem = valueProblem(broker, name as GroupConfigName, configs.get(name)!, text ?? '');
      if (problem !== null) return problem;
    }
    return sessionProblem(configs);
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

function deadLetterTopicProblem(name: GroupConfigName, topic: string): string | null {
  if (topic.startsWith('__')) {
    return `${name} cannot start with '__', which is reserved for internal topics. Choose another name.`;
  }
  const problem = topic === '' ? null : topicNameProblem(topic);
  return problem === null ? null : `${name} is invalid. ${problem}`;
}

/** Checks the rules for one value that its row in the table cannot express. */
function valueProblem(
  broker: BrokerSettings,
  name: GroupConfigName,
  { value }: ParsedValue,
  text: string,
): string | null {
  switch (name) {
    case 'errors.deadletterqueue.topic.name':
      return deadLetterTopicProblem(name, String(value));
    case 'streams.assignor.name':
      return value === STREAMS_ASSIGNOR
        ? null
        : `${name} is '${value}', which is not in group.streams.assignors. Use one of: ${STREAMS_ASSIGNOR}.`;
    case 'streams.rack.aware.assignment.tags':
      return repeatedTagProblem(name, text);
    default:
      return boundsProblem(broker, name, Number(value));
  }
}

/** Other lists drop their duplicates (KIP-1161), but Kafka rejects a list of client tags that has any. */
export function repeatedTagProblem(name: string, text: string): string | null {
  const tags = elementsOf(text);
  return new Set(tags).size === tags.length ? null : `${name} has a duplicate tag. List each tag once.`;
}

function boundsProblem(broker: BrokerSettings, name: GroupConfigName, value: number): string | null {
  const nearest = withinBounds(broker, name, value);
  const known = bounds.find((each) => each.name === name);
  if (known === undefined || nearest === value) return null;
  const { lowest, highest } = known;
  const allowed =
    lowest !== undefined && highest !== undefined
      ? `a value from ${broker.number(lowest)} to ${broker.number(highest)}`
      : `${nearest} or ${value < nearest ? 'more' : 'less'}`;
  return `${name} is ${value < nearest ? `below the broker's ${lowest}` : `above the broker's ${highest}`}. Use ${allowed}.`;
}

function sessionProblem(configs: ReadonlyMap<string, ParsedValue>): string | null {
  const number = (name: GroupConfigName) => Number(configs.get(name)?.value);
  for (const kind of ['consumer', 'share', 'streams'] as const) {
    const [session, heartbeat] = [`${kind}.session.timeout.ms`, `${kind}.heartbeat.interval.ms`] as const;
    if (number(session) <= number(heartbeat)) return `Set ${session} higher than ${heartbeat}.`;
  }
  return null;
}
