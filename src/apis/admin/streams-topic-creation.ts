/**
 * Creates the missing repartition and changelog topics of a streams group on behalf of the member that sent a heartbeat.
 * The heartbeat does not wait for the controller. A failure is therefore remembered, and reported in the status of the
 * following heartbeats until the creation is retried.
 */

import type { Clock } from '../../base/clock.ts';
import { type EventSink, fieldText } from '../../base/event-log.ts';
import { groupName, text, topicName, unchecked } from '../../base/event-text.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import { abbreviatedList } from '../../base/phrases.ts';
import type { InternalTopic } from '../../coordinator/group/streams/topology/topology.ts';
import { STREAMS_STATUS, type StreamsStatus } from '../../coordinator/group/streams/topology/topology-status.ts';
import { type ErrorName, errorName, KafkaError } from '../../wire/errors.ts';
import type { RequestContext } from '../handler.ts';
import type { ClientQuotas } from '../pipeline/client-quotas.ts';
import { splitByCreation } from '../shared/item-access.ts';
import type { ClusterChanges } from './cluster-changes.ts';
import type { CreatableTopic } from './topic-controller.ts';

export interface StreamsTopicCreationOptions {
  readonly changes: Pick<ClusterChanges, 'createTopics'>;
  readonly quotas: Pick<ClientQuotas, 'mutations'>;
  readonly clock: Clock;
  readonly events: EventSink;
}

export interface MissingStreamsTopics {
  readonly groupId: string;
  /** The `missingTopics` of the group's configured topology. */
  readonly topics: readonly InternalTopic[];
  /** The statuses of the heartbeat's response. */
  readonly status: readonly StreamsStatus[];
  /** The group's configured heartbeat interval. A failed creation is retried after two intervals. */
  readonly heartbeatIntervalMs: number;
}

const BROKER_DEFAULT = -1;
const CREATION_TIMEOUT_MS = 30_000;
const TOPICS_IN_FLIGHT_MAX = 10_000;
const FAILURES_MAX = 1000;

export class StreamsTopicCreation {
  readonly #options: StreamsTopicCreationOptions;
  readonly #inFlight = new Set<string>();
  /** The oldest failure is first. */
  readonly #failures = new Map<string, { readonly reason: string; readonly retryAtMs: number }>();

  constructor(options: StreamsTopicCreationOptions) {
    this.#options = options;
  }

  /** Starts the creation, and returns the statuses with the reason added why topics could not be created. */
  create(missing: MissingStreamsTopics, context: RequestContext): readonly StreamsStatus[] {
    const problem = missing.topics.length === 0 ? null : this.#start(missing, context);
    if (problem === null) return missing.status;
    return missing.status.map(({ statusCode, statusDetail }) => ({
      statusCode,
      statusDetail: statusCode === STREAMS_STATUS.MISSING_INTERNAL_TOPICS ? `${statusDetail} ${problem}` : statusDetail,
    }));
  }

  #start(missing: MissingStreamsTopics, context: RequestContext): string | null {
    const { permissions } = context;
    const names = missing.topics.map(({ name }) => name);
    const { denied } = splitByCreation(permissions, names, (name) => name);
    if (denied.length > 0) {
      const reason = `The client needs an ACL that allows CREATE on ${abbreviatedList(denied)}.`;
      this.#report({ group: missing.groupId, topic: denied[0]!, error: 'TOPIC_AUTHORIZATION_FAILED', reason });
      return reason;
    }

    const nowMs = this.#options.clock.monotonicMs();
    const isBackingOff = (name: string): boolean => (this.#failures.get(name)?.retryAtMs ?? nowMs) > nowMs;
    const due = missing.topics
      .filter(({ name }) => !this.#inFlight.has(name) && !isBackingOff(name))
      .slice(0, TOPICS_IN_FLIGHT_MAX - this.#inFlight.size);
    if (due.length > 0) void this.#send(due, missing, context);

    const failed = names.filter(isBackingOff);
    if (failed.length === 0) return null;
    return `Could not create ${abbreviatedList(failed.map((name) => `${name} (${this.#failures.get(name)!.reason})`))}.`;
  }

  /** Never rejects. */
  async #send(topics: readonly InternalTopic[], missing: MissingStreamsTopics, context: RequestContext): Promise<void> {
    const { changes, quotas } = this.#options;
    for (const { name } of topics) {
      this.#inFlight.add(name);
      this.#failures.delete(name);
    }
    try {
      const results = await changes.createTopics({
        topics: topics.map(creatableTopic),
        validateOnly: false,
        timeoutMs: CREATION_TIMEOUT_MS,
        mutationQuota: quotas.mutations(context, true),
        client: context,
        cause: 'request',
      });
      for (const { name = '', errorCode = 0, errorMessage } of results) {
        const error = errorName(errorCode);
        if (error !== 'NONE' && error !== 'TOPIC_ALREADY_EXISTS') this.#fail(missing, name, error, errorMessage);
      }
    } catch (thrown) {
      const error = thrown instanceof KafkaError ? thrown.error : 'UNKNOWN_SERVER_ERROR';
      const message = thrown instanceof Error ? thrown.message : null;
      for (const { name } of topics) this.#fail(missing, name, error, message);
    } finally {
      for (const { name } of topics) this.#inFlight.delete(name);
    }
  }

  #fail(missing: MissingStreamsTopics, topic: string, error: ErrorName, message: string | null | undefined): void {
    // The message may quote a config value, and three reasons must fit into one status.
    const reason = fieldText(message || error);
    const retryAtMs = this.#options.clock.monotonicMs() + 2 * missing.heartbeatIntervalMs;
    this.#failures.set(topic, { reason, retryAtMs });
    evictOldest(this.#failures, FAILURES_MAX);
    this.#report({ group: missing.groupId, topic, error, reason });
  }

  #report(fields: { group: string; topic: string; error: ErrorName; reason: string }): void {
    const { group, topic, reason } = fields;
    this.#options.events.report({
      kind: 'internal-topic-unavailable',
      message: 'an internal topic of a streams group cannot be created',
      explanation: text`streams group ${groupName(group)} gets no tasks, because its topic ${topicName(topic)} cannot be created: ${unchecked(reason)}`,
      fields,
      repeatKey: `${group} ${topic}`,
    });
  }
}

function creatableTopic({ name, partitions, replicationFactor, topicConfigs }: InternalTopic): CreatableTopic {
  return {
    name,
    numPartitions: partitions,
    replicationFactor: replicationFactor === 0 ? BROKER_DEFAULT : replicationFactor,
    assignments: [],
    configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
  };
}
