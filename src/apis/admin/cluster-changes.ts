/**
 * Sends topic creations and clients' config changes to the active controller, which may be local or remote. The topics
 * are auto-created topics, internal topics, and topics that are created at startup. As in Kafka, a remote controller
 * authorizes the client that caused a change. If no client caused the change, the controller authorizes this broker.
 */

import type { Timer } from '../../base/clock.ts';
import type { EventSink } from '../../base/event-log.ts';
import { sleep } from '../../base/sleep.ts';
import type { Controller } from '../../controller/controller.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { errorName, KafkaError } from '../../wire/errors.ts';
import { alterConfigsRequest, alterConfigsResponse } from '../../wire/schema/alter-configs.ts';
import { createTopicsRequest, createTopicsResponse } from '../../wire/schema/create-topics.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../wire/schema/incremental-alter-configs.ts';
import type { AlterConfigsController } from '../alter-configs.ts';
import { containsCreatedTopics } from '../create-topics.ts';
import { type CreationOrigin, reportCreation } from '../events/topic-events.ts';
import type { IncrementalAlterConfigsController } from '../incremental-alter-configs.ts';
import type { ForwardedClient, ForwardedRequests } from '../pipeline/forwarded-requests.ts';
import type { AlterConfigsResult } from './alter-configs-preprocess.ts';
import type { CreatableTopic, TopicController, TopicVisibility } from './topic-controller.ts';

const CREATE_TOPICS_VERSION = 7;
const ALTER_CONFIGS_VERSION = 2;
const INCREMENTAL_ALTER_CONFIGS_VERSION = 1;
const USE_DEFAULT = -1;
const IMAGE_CHECK_MS = 10;
const IMAGE_WAIT_MS = 5_000;
const TIMEOUT_MS = 30_000;

/** A value is null if the broker does not set it. */
export interface NewTopicDefaults {
  /** `num.partitions` */
  readonly numPartitions: number | null;
  /** `default.replication.factor` */
  readonly replicationFactor: number | null;
}

export interface ClusterChangesOptions {
  readonly forwarding: ForwardedRequests;
  readonly image: () => MetadataImage;
  readonly timer: Timer;
  readonly events?: EventSink;
  readonly brokerDefaults: () => NewTopicDefaults;
}

type CreateTopics = TopicController['createTopics'];
interface CreateTopicsCommand extends Omit<Parameters<CreateTopics>[0], 'timeoutMs'> {
  /** How long to wait for an active controller. The default is the timeout of forwarded requests. */
  readonly timeoutMs?: number;
  /**
   * The client that `mutationQuota` belongs to. A remote controller authorizes this client and tracks its quota usage.
   */
  readonly client?: ForwardedClient;
  /** How the event describes the client's part. The default is `implicit`, which means auto-creation. */
  readonly cause?: 'request' | 'implicit';
  /**
   * Whether the defaults that this broker sets take precedence over the controller's. In Kafka they do for auto-created
   * topics, but not for CreateTopics requests, the topics of streams groups or dead-letter queues.
   */
  readonly usesBrokerDefaults?: boolean;
}

export class ClusterChanges implements TopicVisibility {
  readonly #options: ClusterChangesOptions;

  constructor(options: ClusterChangesOptions) {
    this.#options = options;
  }

  /** Resolves when this broker's metadata image contains every topic that was created or that already existed. */
  async createTopics({
    client,
    cause = 'implicit',
    usesBrokerDefaults,
    ...requested
  }: CreateTopicsCommand): ReturnType<CreateTopics> {
    const { forwarding, events, image, brokerDefaults } = this.#options;
    const command = usesBrokerDefaults
      ? { ...requested, topics: withDefaults(requested.topics, brokerDefaults()) }
      : requested;
    const here = (controller: Controller) => controller.createTopics(command);
    const elsewhere = async () => {
      const exchange = { request: createTopicsRequest, response: createTopicsResponse };
      const body = { topics: command.topics, timeoutMs: TIMEOUT_MS, validateOnly: command.validateOnly };
      const { topics } = await (client === undefined
        ? forwarding.askAsBroker(exchange, body)
        : forwarding.ask(exchange, CREATE_TOPICS_VERSION, body, client));
      // If the request was sent without an Envelope, a controller that is not active reports NOT_CONTROLLER per topic.
      if (topics.some(({ errorCode }) => errorName(errorCode) === 'NOT_CONTROLLER')) {
        throw new KafkaError('NOT_CONTROLLER');
      }
      // Another broker may have created a topic a moment ago.
      const existing = topics.filter(({ errorCode }) => errorName(errorCode) === 'TOPIC_ALREADY_EXISTS');
      await this.untilVisible(
        (image) => containsCreatedTopics(image, topics) && existing.every(({ name }) => image.topicsByName.has(name)),
      );
      return topics;
    };
    const results = await forwarding.atActiveController({ here, elsewhere }, command.timeoutMs);
    if (events !== undefined && !command.validateOnly) {
      const origin: CreationOrigin = client === undefined ? { cause: 'broker' } : { cause, client };
      reportCreation({ events, image }, requested.topics, results, origin);
    }
    return results;
  }

  async untilVisible(isShown: (image: MetadataImage) => boolean): Promise<void> {
    const { image, timer } = this.#options;
    for (let waitedMs = 0; waitedMs < IMAGE_WAIT_MS; waitedMs += IMAGE_CHECK_MS) {
      if (isShown(image())) return;
      await sleep(timer, IMAGE_CHECK_MS);
    }
  }

  incrementalAlterConfigs(
    ...[resources, { validateOnly }, client]: Parameters<IncrementalAlterConfigsController['incrementalAlterConfigs']>
  ): Promise<readonly AlterConfigsResult[]> {
    const { forwarding } = this.#options;
    return forwarding.atActiveController({
      here: (controller) => controller.incrementalAlterConfigs(resources, { validateOnly }),
      elsewhere: async () => {
        const exchange = { request: incrementalAlterConfigsRequest, response: incrementalAlterConfigsResponse };
        const body = { resources, validateOnly };
        const { responses } = await forwarding.ask(exchange, INCREMENTAL_ALTER_CONFIGS_VERSION, body, client);
        return responses.map(resultOf);
      },
    });
  }

  alterConfigs(
    ...[resources, { validateOnly }, client]: Parameters<AlterConfigsController['alterConfigs']>
  ): Promise<readonly AlterConfigsResult[]> {
    const { forwarding } = this.#options;
    return forwarding.atActiveController({
      here: (controller) => controller.alterConfigs(resources, { validateOnly }),
      elsewhere: async () => {
        const exchange = { request: alterConfigsRequest, response: alterConfigsResponse };
        const body = { resources, validateOnly };
        const { responses } = await forwarding.ask(exchange, ALTER_CONFIGS_VERSION, body, client);
        return responses.map(resultOf);
      },
    });
  }
}

function withDefaults(topics: readonly CreatableTopic[], defaults: NewTopicDefaults): CreatableTopic[] {
  const choose = (value: number, fallback: number | null) => (value === USE_DEFAULT ? (fallback ?? value) : value);
  return topics.map((topic) => ({
    ...topic,
    numPartitions: choose(topic.numPartitions, defaults.numPartitions),
    replicationFactor: choose(topic.replicationFactor, defaults.replicationFactor),
  }));
}

function resultOf(response: {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly resourceType: number;
  readonly resourceName: string;
}): AlterConfigsResult {
  const { errorCode, errorMessage: message, resourceType, resourceName } = response;
  return { resourceType, resourceName, error: errorName(errorCode), message };
}
