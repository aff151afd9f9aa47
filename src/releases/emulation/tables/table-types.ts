/** What clients can see of a release of Apache Kafka in its default configuration. */

import type { ConfigType, UpdateMode } from '../../../config/config-key.ts';

export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

export interface ReleaseApi extends VersionRange {
  /** The name that the release uses, such as `Produce`. */
  readonly name: string;
}

export interface ReleaseSetting {
  readonly type: ConfigType;
  /** The default of the definition, written as DescribeConfigs writes it, or null if there is none. */
  readonly defaultText: string | null;
  /** The validator in Kafka's notation, as in `ConfigKey.valid`. */
  readonly valid?: string;
  /** How a broker setting can be updated. It is absent for read-only ones, and for topic and group settings. */
  readonly dynamic?: Exclude<UpdateMode, 'read-only'>;
  /**
   * The broker settings that supply the value, in order of precedence. The list of a broker setting includes the
   * setting itself, and is absent if it would contain nothing else.
   */
  readonly synonyms?: readonly string[];
  /** DescribeConfigs omits the setting unless it is set. */
  readonly unlisted?: true;
}

export interface ReleaseTable {
  /**
   * The ApiVersions response of a broker listener by API key, in ascending order. The inter-broker APIs of ZooKeeper
   * mode are left out.
   */
  readonly apis: ReadonlyMap<number, ReleaseApi>;
  /** The features in the release's newest version of ApiVersions. */
  readonly supportedFeatures: ReadonlyMap<string, VersionRange>;
  readonly finalizedFeatures: ReadonlyMap<string, VersionRange>;
  readonly topicSettings: ReadonlyMap<string, ReleaseSetting>;
  readonly brokerSettings: ReadonlyMap<string, ReleaseSetting>;
  /** This is empty before 4.0. */
  readonly groupSettings: ReadonlyMap<string, ReleaseSetting>;
}

type RowOf<Section> = Section extends ReadonlyMap<unknown, infer Row> ? Row : never;

/** The rows that a release added or changed since the previous one. Null stands for a removed row. */
export type ReleaseChanges = {
  readonly [Section in keyof ReleaseTable]?: Readonly<Record<string, RowOf<ReleaseTable[Section]> | null>>;
};
