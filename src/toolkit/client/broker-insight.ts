import type { TopicPartition } from '../../base/topic-partition.ts';
import type { ConfigTable } from '../../config/config-key.ts';
import type { EmulatedKind } from '../../config/emulated-settings.ts';
import type { GroupTopics } from '../../coordinator/group/former-topics.ts';
import type { UntestedRange } from '../public/chaos.ts';
import type { ExplainOptions, Explanation } from '../public/explain.ts';
import type { GroupOverview, WaitCondition } from '../public/groups.ts';

/** Once the records below `endOffset` are deleted, a consumer that is behind continues after them. */
export interface Redirect {
  readonly partition: number;
  readonly endOffset: number;
}

/** For each group, the offsets at which it was seen to start, by partition name. */
export type GroupStarts = ReadonlyMap<string, ReadonlyMap<string, number>>;

/**
 * What a client can learn from Ottla beyond the Kafka protocol. Apache Kafka offers none of it, so every user of this
 * interface must also work without it.
 */
export interface BrokerInsight {
  /** Only the CLI has this. It resolves with undefined if the broker is known to lack the HTTP API. */
  explain?(options: ExplainOptions): Promise<Explanation | undefined>;
  /** The same applies to the lines about topics and groups with which a report begins. */
  facts?(): Promise<string[] | undefined>;
  /** Only the CLI has this, because its `groupTopics` takes a request per group. It resolves with undefined on failure. */
  groupOverviews?(): Promise<GroupOverview[] | undefined>;
  /** Returns the topics of each group's present and former members, or null where the coordinator does not know them. */
  groupTopics(coordinator: number, groupIds: readonly string[]): Promise<(GroupTopics | null)[]>;
  /** Returns, by group, partitions that its consumers have assigned to themselves. Those with a commit may be missing. */
  selfAssigned(groupIds: readonly string[]): Promise<ReadonlyMap<string, readonly TopicPartition[]>>;
  /** Whether the group is known to get aborted records. `next` has its next records if it did not get them. */
  readsUncommitted(
    group: { readonly id: string; readonly type: string; readonly coordinator: number },
    next: readonly (TopicPartition & { readonly offset: number })[],
  ): Promise<boolean>;
  groupStarts(groupIds: readonly string[]): Promise<GroupStarts>;
  /** Whether the group is missing because it has been deleted. */
  wasDeleted(groupId: string): Promise<boolean>;
  /** Only the CLI has this, because its `groupTopics` lacks the unsubscribed topics. The broker checks the condition once. */
  isMet?(condition: WaitCondition): Promise<boolean>;
  /** Returns what was written during the runs of chaos since the last reset that ended without a fault. */
  untestedRanges?(): Promise<readonly UntestedRange[]>;
  /** Returns sentences that name the fault which fills this broker's disk, or null if there is none. */
  fullDisk(nodeId: number): Promise<string | null>;
  /** Returns sentences about the last write to the topic that failed, if the caller may read the event that reports it. */
  lastFailedWrite(topic: string): Promise<string | null>;
  /** Lets the broker warn of the group's deleted records, because only it knows of resets. Returns false if it cannot. */
  relayLagWarning?(groupId: string): Promise<boolean>;
  /** Whether the clients of all these members, which are the whole group, have closed all their connections. */
  haveDeparted?(groupId: string, memberIds: readonly string[]): Promise<boolean>;
  /** Precedes a trim of one partition or of all. Returns false if the broker cannot redirect consumers. */
  redirectConsumers?(topic: { name: string; topicId: string }, redirects: readonly Redirect[]): Promise<boolean>;
  /** Only a client inside a broker has this. */
  readonly home?: HomeBroker;
}

/** What the broker in which the client runs knows without a Kafka request. */
interface HomeBroker {
  /** Whether the caller is the broker's owner or one of its `super.users`. */
  isSuperUser(): boolean;
  registryTopic(): string;
  /** Returns the settings of a topic without overrides. */
  topicDefaults(): readonly { readonly name: string; readonly value: string | null }[];
  /** Returns null unless the broker emulates a release. */
  emulatedSettings(kind: EmulatedKind): ConfigTable | null;
  dynamicConfigs(resourceType: number, resourceName: string): ReadonlyMap<string, string>;
  /** Asks the brokers at which offset the last reset left each partition of the topic. */
  resetOffsets(topic: string): Promise<ReadonlyMap<number, number>>;
  /** Returns the latest deleted offsets that one of these clients tried to fetch, by partition name. */
  skippedOffsets(clientIds: readonly string[]): Promise<ReadonlyMap<string, { offset: number; endOffset: number }>>;
  registeredBrokers(): { readonly nodeId: number; readonly isDown: boolean }[];
}
