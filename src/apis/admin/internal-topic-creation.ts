/**
 * Creates the coordinators' internal topics on first use, with the settings from the broker's configuration. Concurrent
 * requests for the same topic share one creation.
 */
import { errorName, KafkaError } from '../../wire/errors.ts';
import type { InternalTopics } from '../find-coordinator.ts';
import type { TopicController } from './topic-controller.ts';

export interface InternalTopicSettings {
  readonly numPartitions: number;
  /**
   * Returns the replication factor. It is called for each creation attempt, because the developer profile adapts the
   * replication factor to the number of brokers.
   */
  readonly replicationFactor: () => number;
  readonly configs: Readonly<Record<string, string>>;
}

const creationTimeoutMs = 10_000;

/** The config overrides of `__consumer_offsets`. */
export function offsetsTopicConfigs(segmentBytes: number): Readonly<Record<string, string>> {
  return {
    'cleanup.policy': 'compact',
    'compression.type': 'producer',
    'segment.bytes': String(segmentBytes),
  };
}

/** The config overrides of `__transaction_state`. */
export function transactionTopicConfigs(options: {
  readonly segmentBytes: number;
  readonly minInsyncReplicas: number;
}): Readonly<Record<string, string>> {
  return {
    'cleanup.policy': 'compact',
    'compression.type': 'uncompressed',
    'min.insync.replicas': String(options.minInsyncReplicas),
    'segment.bytes': String(options.segmentBytes),
    'unclean.leader.election.enable': 'false',
  };
}

/** The config overrides of `__share_group_state`. Its coordinator deletes old records, so retention must not. */
export function shareStateTopicConfigs(options: {
  readonly segmentBytes: number;
  readonly minInsyncReplicas: number;
}): Readonly<Record<string, string>> {
  return {
    'cleanup.policy': 'delete',
    'compression.type': 'producer',
    'min.insync.replicas': String(options.minInsyncReplicas),
    'retention.ms': '-1',
    'segment.bytes': String(options.segmentBytes),
  };
}

/** Creates topics in the broker's own name, because no client chooses the settings of an internal topic. */
interface TopicCreator {
  createTopics(command: Parameters<TopicController['createTopics']>[0]): ReturnType<TopicController['createTopics']>;
}

export class InternalTopicCreation implements InternalTopics {
  readonly #controller: TopicCreator;
  readonly #settings: ReadonlyMap<string, InternalTopicSettings>;
  readonly #inFlight = new Map<string, Promise<void>>();

  constructor(controller: TopicCreator, settings: ReadonlyMap<string, InternalTopicSettings>) {
    this.#controller = controller;
    this.#settings = settings;
  }

  create(topic: string): Promise<void> {
    return this.#inFlight.getOrInsertComputed(topic, () =>
      this.#create(topic).finally(() => this.#inFlight.delete(topic)),
    );
  }

  async #create(name: string): Promise<void> {
    const settings = this.#settings.get(name);
    if (settings === undefined) throw new KafkaError('INVALID_TOPIC_EXCEPTION', `${name} is not created on demand`);
    const [result] = await this.#controller.createTopics({
      topics: [
        {
          name,
          numPartitions: settings.numPartitions,
          replicationFactor: settings.replicationFactor(),
          assignments: [],
          configs: Object.entries(settings.configs).map(([key, value]) => ({ name: key, value })),
        },
      ],
      timeoutMs: creationTimeoutMs,
      validateOnly: false,
    });
    const error = errorName(result?.errorCode ?? 0);
    // Another broker may have created the topic first.
    if (error !== 'NONE' && error !== 'TOPIC_ALREADY_EXISTS') {
      throw new KafkaError(error, result?.errorMessage ?? undefined);
    }
  }
}
