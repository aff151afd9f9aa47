/**
 * Describes streams groups, and keeps the topology descriptions that their members upload.
 *
 * Apache Kafka hands the descriptions to a plugin, and Ottla has the behaviour of the in-memory plugin that Kafka ships.
 * A description belongs to the group's state object, so it is dropped when the group is deleted or its coordinator
 * moves. The next coordinator asks a member for it again.
 */
import type { Clock } from '../../../../base/clock.ts';
import type { Offset } from '../../../../base/flavor.ts';
import type { ErrorName } from '../../../../wire/errors.ts';
import type { StreamsGroupTopologyDescriptionUpdateRequest } from '../../../../wire/schema/streams-group-topology-description-update.ts';
import { toGroupError } from '../../group-coordinator-service.ts';
import type { GroupShards } from '../../group-shards.ts';
import { invalidRequest } from '../../modern/heartbeat-errors.ts';
import type { StreamsGroup } from '../streams-group.ts';
import type { StreamsGroupConfig } from '../streams-group-config.ts';
import { type DescribedStreamsGroup, describeStreamsGroup } from './described-streams-group.ts';
import { descriptionProblem, normalizedDescription, type TopologyDescription } from './topology-description.ts';

export interface StreamsDescriptionsOptions {
  readonly shards: GroupShards;
  readonly config: Pick<StreamsGroupConfig, 'enabled' | 'image'>;
  readonly clock: Clock;
  /** Whether `group.streams.topology.description.plugin.class` is set. */
  readonly keepsDescriptions: boolean;
}

export interface DescriptionFailure {
  readonly error: ErrorName;
  readonly message: string | null;
}

/** After each request that no member follows, the wait before the next request doubles. */
const REQUEST_BACKOFF_MS = 30_000;
const REQUEST_BACKOFF_MAX_MS = 3_600_000;

export class StreamsDescriptions {
  readonly #options: StreamsDescriptionsOptions;
  /** A group's topology never changes, so neither map needs the topology epoch. */
  readonly #descriptions = new WeakMap<StreamsGroup, TopologyDescription>();
  readonly #requests = new WeakMap<StreamsGroup, { readonly atMs: number; readonly backoffMs: number }>();

  constructor(options: StreamsDescriptionsOptions) {
    this.#options = options;
  }

  /** Whether the cluster supports streams groups. */
  isEnabled(): boolean {
    return this.#options.config.enabled();
  }

  describe(
    groupId: string,
  ): (DescribedStreamsGroup & { description: TopologyDescription | null }) | DescriptionFailure {
    if (groupId === '') return { error: 'INVALID_GROUP_ID', message: null };
    return this.#read(groupId, (group, committed) => ({
      ...describeStreamsGroup(group, committed, this.#options.config.image()),
      description: this.#descriptions.get(group) ?? null,
    }));
  }

  /** Whether the response to a member's successful heartbeat should ask it to upload the description. */
  shouldRequestFrom(groupId: string, memberId: string): boolean {
    if (!this.#options.keepsDescriptions) return false;
    const result = this.#read(groupId, (group) => {
      const epoch = group.topology()?.epoch;
      if (epoch === undefined || this.#descriptions.has(group)) return false;
      if (group.member(memberId)?.topologyEpoch !== epoch) return false;
      if (group.metadata().failedDescriptionTopologyEpoch === epoch) return false;
      const nowMs = this.#options.clock.monotonicMs();
      const last = this.#requests.get(group);
      if (last !== undefined && nowMs < last.atMs + last.backoffMs) return false;
      const backoffMs = last === undefined ? REQUEST_BACKOFF_MS : Math.min(2 * last.backoffMs, REQUEST_BACKOFF_MAX_MS);
      this.#requests.set(group, { atMs: nowMs, backoffMs });
      return true;
    });
    return result === true;
  }

  /** Resolves to null once the description is stored. */
  async update(request: StreamsGroupTopologyDescriptionUpdateRequest): Promise<DescriptionFailure | null> {
    const { groupId, memberId, topologyEpoch, topologyDescription } = request;
    if (!this.isEnabled())
      return { error: 'UNSUPPORTED_VERSION', message: 'Streams groups are disabled in this cluster.' };
    if (!this.#options.keepsDescriptions) {
      const message =
        'This broker keeps no topology descriptions. Set group.streams.topology.description.plugin.class.';
      return { error: 'UNSUPPORTED_VERSION', message };
    }
    if (memberId.trim() === '') return invalidRequest('The request has no member id. Join the group first.');
    if (groupId.trim() === '') return invalidRequest('The request has no group id. Set application.id.');

    const group = this.#read(groupId, (found, committed): StreamsGroup | DescriptionFailure => {
      if (found.member(memberId, committed) === undefined) {
        return { error: 'UNKNOWN_MEMBER_ID', message: `Group ${groupId} has no member ${memberId}. Join it again.` };
      }
      const epoch = found.topology()?.epoch ?? -1;
      if (epoch === topologyEpoch) return found;
      const message = `The description is for topology epoch ${topologyEpoch}, but the group is at epoch ${epoch}.`;
      return { error: 'STREAMS_INVALID_TOPOLOGY_EPOCH', message };
    });
    if ('error' in group) return group;
    const problem = descriptionProblem(topologyDescription);
    if (problem !== null) return invalidRequest(problem);

    const outcome = await this.#options.shards.submit(groupId, {
      kind: 'streamsDescriptionStored',
      groupId,
      topologyEpoch,
    });
    if (outcome.kind === 'failed') return { error: toGroupError(outcome.error), message: outcome.message ?? null };
    this.#descriptions.set(group, normalizedDescription(topologyDescription));
    return null;
  }

  #read<T>(groupId: string, query: (group: StreamsGroup, committed: Offset) => T): T | DescriptionFailure {
    const outcome = this.#options.shards.read(groupId, (shard, committed): T | DescriptionFailure => {
      const group = shard.streamsGroup(groupId, committed);
      return typeof group === 'string' ? { error: 'GROUP_ID_NOT_FOUND', message: group } : query(group, committed);
    });
    return outcome.kind === 'done'
      ? outcome.value
      : { error: toGroupError(outcome.error), message: outcome.message ?? null };
  }
}
