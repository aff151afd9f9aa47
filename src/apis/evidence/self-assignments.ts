/**
 * Finds the partitions of consumers that assign their own. No request lists them, but such a consumer looks up the group's
 * offset of each, on the connection on which it later commits without being a member. A tool only looks them up.
 */
import { TEXT_LENGTH_MAX } from '../../base/event-log.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import type { MetadataImage, TopicImage } from '../../metadata/metadata-image.ts';
import type { ConnectionFate } from '../../wire/connection-context.ts';
import type { RequestContext } from '../handler.ts';
import { addBounded, isNoted, notedClient } from './noted-client.ts';

const LOOKUPS_MAX = 1000;
const PARTITIONS_PER_LOOKUP_MAX = 2000;
const JAVA_ADMIN_CLIENT_ID = /^adminclient-\d+$/;

type Partitions = readonly (readonly [topic: TopicImage, partition: number, ...unknown[]])[];

/** What one connection has asked about one group. */
interface Lookup {
  readonly group: string;
  readonly clientId: string;
  readonly fate: ConnectionFate;
  readonly partitions: Map<string, TopicPartition & { readonly topicId: string }>;
  /** Consumers wait for the offsets of open transactions, and by default admin clients do not. */
  requiresStable: boolean;
  /** With `earlier`, it last committed before a reset or the group's deletion, so it counts only while it is open. */
  commits: 'never' | 'earlier' | 'now';
}

export class SelfAssignments {
  readonly #lookups = new Map<string, Lookup>();
  /** An admin client commits too, when it moves a group. */
  readonly #admins = new WeakSet<ConnectionFate>();

  administered({ connection: { fate } }: RequestContext): void {
    if (fate !== undefined) this.#admins.add(fate);
  }

  lookedUp(context: RequestContext, group: string, partitions: Partitions, requiresStable: boolean): void {
    if (group.length > TEXT_LENGTH_MAX || !this.#mayBeConsumer(context)) return;
    const lookup = this.#lookupOf(context, group) ?? this.#add(context, group);
    lookup.requiresStable ||= requiresStable;
    for (const [{ name: topic, topicId }, partition] of partitions)
      addBounded(lookup.partitions, `${partition} ${topic}`, { topic, topicId, partition }, PARTITIONS_PER_LOOKUP_MAX);
  }

  /** Notes a successful commit of a client that is no member. */
  committed(context: RequestContext, group: string, partitions: Partitions, isTransactional: boolean): void {
    if (!this.#mayBeConsumer(context)) return;
    const own = this.#lookupOf(context, group);
    if (own !== undefined) {
      own.commits = 'now';
      return;
    }

    // A producer commits for its consumer, and a consumer does not repeat its lookup after it was disconnected.
    const { clientId } = notedClient(context);
    for (const lookup of this.#lookups.values()) {
      if (lookup.group !== group || lookup.commits === 'now' || this.#admins.has(lookup.fate)) continue;
      const isSameConsumer = isTransactional
        ? lookup.requiresStable && lookup.fate.closedBy !== 'client'
        : lookup.clientId === clientId && lookup.fate.closedBy === 'broker';
      if (isSameConsumer && partitions.some(([{ name }, partition]) => lookup.partitions.has(`${partition} ${name}`)))
        lookup.commits = 'now';
    }
  }

  /** A consumer that is still connected also reads a later topic of the same name. */
  partitionsOf(groups: ReadonlySet<string>, { topicsById }: MetadataImage): (TopicPartition & { group: string })[] {
    return [...this.#lookups.values()].flatMap(({ group, fate, partitions, commits }) => {
      const isOpen = fate.closedBy === null;
      if (!groups.has(group) || commits === 'never' || (commits === 'earlier' && !isOpen)) return [];
      return [...partitions.values()].flatMap(({ topic, topicId, partition }) =>
        isOpen || topicsById.has(topicId) ? { group, topic, partition } : [],
      );
    });
  }

  /** Follows the deletion of a group, or a reset. A consumer that survives either does not repeat its lookup. */
  forgetFormer(group?: string): void {
    for (const [key, lookup] of this.#lookups) {
      if ((group ?? lookup.group) !== lookup.group) continue;
      if (lookup.fate.closedBy !== null) this.#lookups.delete(key);
      else if (lookup.commits === 'now') lookup.commits = 'earlier';
    }
  }

  #mayBeConsumer(context: RequestContext): boolean {
    const isAdmin = this.#admins.has(context.connection.fate!) || JAVA_ADMIN_CLIENT_ID.test(context.clientId ?? '');
    return isNoted(context) && !isAdmin;
  }

  #lookupOf({ connection }: RequestContext, group: string): Lookup | undefined {
    const lookup = this.#lookups.get(`${connection.connectionId} ${group}`);
    return lookup?.fate === connection.fate ? lookup : undefined;
  }

  #add(context: RequestContext, group: string): Lookup {
    // A tool that connects for each poll must not displace the consumers.
    for (const [key, { fate, commits }] of this.#lookups)
      if (fate.closedBy === 'client' && commits !== 'now') this.#lookups.delete(key);

    const { connectionId, fate } = context.connection;
    const lookup: Lookup = {
      group,
      clientId: notedClient(context).clientId,
      fate: fate!,
      partitions: new Map(),
      requiresStable: false,
      commits: 'never',
    };
    return addBounded(this.#lookups, `${connectionId} ${group}`, lookup, LOOKUPS_MAX);
  }
}
