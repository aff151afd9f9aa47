/** The form into which every source of a start is translated: flags, options, JSON and the project file. */
import type { Endpoint } from '../../config/listeners.ts';
import type { TopicSpec } from '../../config/sources/topic-spec.ts';
import type { RecordSource } from '../../toolkit/control-api/seeds/seed.ts';
import type { Partitioner, ProduceOptions } from '../../toolkit/public/schemas.ts';
import type { BrokerOptions, BrokerTopic, Settings } from '../broker-options.ts';
import type { SeedArgument } from '../seed-files.ts';

export const PROJECT_FILES = ['ottla.yaml', 'ottla.yml'];

export interface GivenTopic extends Omit<BrokerTopic, 'records'> {
  readonly records?: NonNullable<BrokerTopic['records']> | RecordSource;
  /** Whether the records come from a seed file or the project file, and not from a program. */
  readonly isSeedInFile?: boolean;
}

/** An option that was not given is absent, because only the plan knows the defaults. */
export interface GivenOptions extends Omit<BrokerOptions, 'topics' | 'from'> {
  readonly brokers?: number;
  readonly topics?: readonly GivenTopic[];
  /** A string is the path of an exported snapshot. */
  readonly from?: NonNullable<BrokerOptions['from']> | string;
  readonly propertiesFile?: string | undefined;
  /** The project files in the current folder, if the user named none. */
  readonly foundProjects?: readonly string[];
  readonly advertise?: Endpoint;
  /** Whether the listeners are on 127.0.0.1 only because the user gave neither a host nor listeners. */
  readonly hasDefaultHost?: boolean;
  readonly logLevel?: string;
  readonly format?: boolean;
  readonly http?: boolean;
  readonly chaos?: { readonly seed?: number };
  /** Several files of one subject are its versions. */
  readonly schemaFiles?: readonly { readonly subject: string; readonly path: string }[];
  readonly seeds?: readonly SeedArgument[];
  readonly partitioner?: Partitioner;
  readonly aclFiles?: readonly string[];
}

export function givenTopic({ name, partitions, replicationFactor, configs }: TopicSpec): Omit<BrokerTopic, 'records'> {
  return {
    name,
    ...(partitions >= 0 && { partitions }),
    ...(replicationFactor >= 0 && { replicas: replicationFactor }),
    configs: Object.fromEntries(configs),
  };
}

/** Returns the topic settings that name these schemas, for records that carry no schema id. */
export function mappingSettings(encoding: ProduceOptions): Settings {
  return defined({
    'ottla.key.schema': encoding.keySchema,
    'ottla.key.message': encoding.keyMessage,
    'ottla.value.schema': encoding.valueSchema,
    'ottla.value.message': encoding.valueMessage,
  });
}

export function defined<T extends object>(fields: T): T {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T;
}

export function textOf(settings: Settings = {}): Map<string, string> {
  return new Map(Object.entries(defined(settings)).map(([name, value]) => [name, String(value)]));
}

/** A later item replaces one with the same key, in its place. The file's first user therefore remains the super user. */
export function mergedBy<T>(key: keyof T, earlier: readonly T[] = [], later: readonly T[] = []): T[] {
  return [...new Map([...earlier, ...later].map((item) => [item[key], item])).values()];
}
