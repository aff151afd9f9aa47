/** The settings of an emulated release. `releases/emulation/settings/` implements this interface from the release's table. */
import type { BrokerEvent } from '../base/event-log.ts';
import type { ConfigTable } from './config-key.ts';
import type { ParsedValue } from './config-value.ts';

export type ParsedConfigs = ReadonlyMap<string, ParsedValue>;
export type EmulatedKind = 'topic' | 'broker' | 'group';

export interface EmulatedSettings {
  readonly release: string;
  /** The release's definitions, as clients see them. */
  readonly tables: Readonly<Record<EmulatedKind, ConfigTable>>;
  /**
   * The definitions by which the node parses its own settings. They include the settings that the release lacks,
   * because the node is a KRaft node of today under every emulation.
   */
  readonly nodeTable: ConfigTable;
  readonly usesZooKeeper: boolean;
  readonly hasEligibleLeaderReplicas: boolean;
  /** Whether a dynamic list may repeat an element, as before KIP-1161. */
  readonly allowsDuplicateElements: boolean;
  /** Whether DescribeConfigs includes the configs that a client metrics subscription does not set. */
  readonly listsClientMetricsDefaults: boolean;
  missingResourceType(resourceType: number): MissingSetting | null;
  /** Returns the broker setting that the release names as the source of a topic config's default. */
  brokerSynonym(name: string): string | undefined;
  /** Adapts today's defaults of the topic configs to the release, and adds those of its removed configs. */
  topicDefaults(current: ParsedConfigs, brokerValue: (name: string) => ParsedValue): ParsedConfigs;
  /** Applies a topic's `message.timestamp.difference.max.ms` to the two configs that replaced it. */
  withTimestampLimits(effective: ParsedConfigs): ParsedConfigs;
  /** Returns null if the release has the setting, or if no release has it. */
  missing(kind: EmulatedKind, name: string): MissingSetting | null;
}

export interface MissingSetting {
  /** Names the release that introduced or removed the setting. */
  readonly message: string;
  event(resourceName: string): BrokerEvent;
}
