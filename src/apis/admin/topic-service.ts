/** Connects the topic APIs to the controller, and auto-creates the unknown topics that clients request. */

import type { Timer } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { isCaseCollision } from '../../controller/case-collisions.ts';
import type { Controller } from '../../controller/controller.ts';
import { type ErrorName, errorName, errors, KafkaError } from '../../wire/errors.ts';
import type { RequestContext } from '../handler.ts';
import type { AutoTopicCreation } from '../metadata.ts';
import type { ClientQuotas } from '../pipeline/client-quotas.ts';
import type { ClusterChanges } from './cluster-changes.ts';
import type { CreatableTopic, TopicController } from './topic-controller.ts';
import { withinTimeout } from './within-timeout.ts';

const BROKER_DEFAULT = -1;
const REGISTRY_REPLICAS_MAX = 3;

/** The controller in this process. A command resolves once this broker's image and partitions reflect it. */
export class LocalTopicController implements TopicController {
  readonly #controller: Controller;
  readonly #timer: Timer;

  constructor(controller: Controller, timer: Timer) {
    this.#controller = controller;
    this.#timer = timer;
  }

  createTopics(command: Parameters<TopicController['createTopics']>[0]): ReturnType<TopicController['createTopics']> {
    return withinTimeout(this.#timer, command.timeoutMs, () => this.#controller.createTopics(command));
  }

  deleteTopics(command: Parameters<TopicController['deleteTopics']>[0]): ReturnType<TopicController['deleteTopics']> {
    return withinTimeout(this.#timer, command.timeoutMs, () => this.#controller.deleteTopics(command));
  }

  createPartitions(
    command: Parameters<TopicController['createPartitions']>[0],
  ): ReturnType<TopicController['createPartitions']> {
    return withinTimeout(this.#timer, command.timeoutMs, () => this.#controller.createPartitions(command));
  }
}

export interface AutoTopicsOptions {
  /** `auto.create.topics.enable` */
  readonly enabled: () => boolean;
  readonly changes: Pick<ClusterChanges, 'createTopics'>;
  readonly isInternal: (topic: string) => boolean;
  readonly wasJustDeleted: (topic: string) => boolean;
  /** Creates an internal topic, which has its own settings instead of the broker's defaults. */
  readonly createInternal: (topic: string, context: RequestContext) => Promise<void>;
  /** Returns the settings of a topic that is not internal but must not get the broker's defaults, or else null. */
  readonly presetOf?: (topic: string) => CreatableTopic | null;
  readonly quotas: Pick<ClientQuotas, 'mutations'>;
  readonly timer: Timer;
  readonly logger: Logger;
}

/**
 * How long a Metadata request waits for topics to be auto-created. The timeout is short because the wait delays the
 * whole response, including the existing topics, and the client gives up after its `request.timeout.ms`.
 */
const CREATION_TIMEOUT_MS = 2000;
const LOGGED_TOPICS_MAX = 10;

/** Auto-creates the unknown topics that a client requests, using the broker's default settings. */
export class AutoTopics implements AutoTopicCreation {
  readonly #options: AutoTopicsOptions;

  constructor(options: AutoTopicsOptions) {
    this.#options = options;
  }

  get enabled(): boolean {
    return this.#options.enabled();
  }

  wasJustDeleted(topic: string): boolean {
    return this.#options.wasJustDeleted(topic);
  }

  async create(topics: readonly string[], context: RequestContext): Promise<ReadonlySet<string>> {
    const { timer, logger } = this.#options;
    try {
      await withinTimeout(timer, CREATION_TIMEOUT_MS, () => this.#create(topics, context));
    } catch (error) {
      // The failure does not fail the Metadata request: the response lists the topics that exist, and the client asks
      // again for the others. If the controller rejected a topic, the rejection has already been logged with the
      // relevant setting, so debug level is enough here.
      const level = error instanceof TopicCreationError && !isRetriable(error) ? 'debug' : 'warn';
      logger[level]('topics could not be created automatically', {
        topics: topics.slice(0, LOGGED_TOPICS_MAX),
        error: String(error),
      });
      if (error instanceof TopicCreationError && isCaseCollision(error.reason)) return new Set([error.topic]);
    }
    return new Set();
  }

  async #create(topics: readonly string[], context: RequestContext): Promise<void> {
    const { isInternal, createInternal, presetOf, changes, quotas } = this.#options;
    const internal = topics.filter((topic) => isInternal(topic));
    const plain = topics.filter((topic) => !isInternal(topic)).map((name) => presetOf?.(name) ?? newTopic(name));
    for (const topic of internal) await createInternal(topic, context);
    if (plain.length === 0) return;
    const mutationQuota = quotas.mutations(context, true);
    await createMissingTopics(changes, plain, {
      mutationQuota,
      client: context,
      timeoutMs: CREATION_TIMEOUT_MS,
      usesBrokerDefaults: true,
    });
  }
}

/** The controller rejected the creation of a topic. */
export class TopicCreationError extends Error {
  override name = 'TopicCreationError';
  readonly topic: string;
  readonly error: ErrorName;
  readonly reason: string;

  constructor(topic: string, error: ErrorName, reason: string) {
    super(`topic ${topic} cannot be created: ${reason}`);
    this.topic = topic;
    this.error = error;
    this.reason = reason;
  }
}

/** Whether a retry may succeed, for example after the active controller has changed. */
export function isRetriable(error: unknown): boolean {
  const known = error instanceof TopicCreationError || error instanceof KafkaError;
  return known && 'retriable' in errors[error.error];
}

/** Creates the topics unless they exist. Rejects with TopicCreationError if the controller rejects one. */
export async function createMissingTopics(
  changes: Pick<ClusterChanges, 'createTopics'>,
  topics: readonly CreatableTopic[],
  options: Omit<Parameters<ClusterChanges['createTopics']>[0], 'topics' | 'validateOnly'> = {},
): Promise<void> {
  const results = await changes.createTopics({ topics, validateOnly: false, ...options });
  for (const { name = '', errorCode = 0, errorMessage } of results) {
    const error = errorName(errorCode);
    // TOPIC_ALREADY_EXISTS is not a failure, because two clients may request the same new topic at the same time.
    if (error !== 'NONE' && error !== 'TOPIC_ALREADY_EXISTS') {
      throw new TopicCreationError(name, error, errorMessage ?? error);
    }
  }
}

function newTopic(name: string): CreatableTopic {
  return { name, numPartitions: BROKER_DEFAULT, replicationFactor: BROKER_DEFAULT, assignments: [], configs: [] };
}

/** `brokerCount` includes the brokers that are down, so that an outage does not leave the topic with one replica. */
export function newRegistryTopic(name: string, brokerCount: number): CreatableTopic {
  const replicationFactor = Math.min(REGISTRY_REPLICAS_MAX, brokerCount);
  const configs = [{ name: 'cleanup.policy', value: 'compact' }];
  return { name, numPartitions: 1, replicationFactor, assignments: [], configs };
}
