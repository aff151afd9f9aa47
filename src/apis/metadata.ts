/**
 * Metadata, key 3, versions 0-13.
 *
 * A client requests all topics with an empty list in version 0, and with a null list in later versions. Version 1 adds
 * the controller id, racks and `is_internal`, and version 2 adds the cluster id. Version 4 adds
 * `allow_auto_topic_creation`, version 5 adds offline replicas, and version 7 adds the leader epoch. Version 8 adds
 * authorized operations (KIP-430), but only versions 8-10 report them for the cluster. Version 9 is flexible, and
 * version 10 returns topic ids (KIP-516). Version 12 can look up topics by id, and version 13 adds a top-level error
 * (KIP-1102).
 * Errors: The request can fail with INVALID_REQUEST. A topic can fail with UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID
 * or INVALID_TOPIC_EXCEPTION. A partition can fail with LEADER_NOT_AVAILABLE, LISTENER_NOT_FOUND (from version 6) or
 * REPLICA_NOT_AVAILABLE (only in version 0).
 */

import { CHEAP_ITEMS_PER_STEP, distinctInSteps, runTimeSliced, type SliceBudget, type Steps } from '../base/steps.ts';
import { CLUSTER_METADATA_TOPIC, isInternalTopic, topicNameProblem } from '../base/topic-name.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import type { MetadataImage, TopicImage } from '../metadata/metadata-image.ts';
import type { Permissions } from '../security/authorization/permissions.ts';
import type { ConnectionContext } from '../wire/connection-context.ts';
import { type ErrorName, errorCode, KafkaError } from '../wire/errors.ts';
import { type MetadataRequest, metadataRequest, metadataResponse } from '../wire/schema/metadata.ts';
import type { InputOf } from '../wire/schema.ts';
import type { SparedClients } from './evidence/spared-clients.ts';
import type { Handler, RequestContext } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { authorizedOperations, clusterOperations, OPERATIONS_OMITTED } from './shared/authorized-operations.ts';
import { allowsEitherWay } from './shared/item-access.ts';
import {
  aliveReplicas,
  controllerIdForClients,
  listedBrokers,
  type MetadataView,
  viewPartition,
} from './shared/metadata-view.ts';
import { missingTopicError } from './shared/topic-names.ts';

/** Creates the unknown topics that a Metadata request names (auto.create.topics.enable). */
export interface AutoTopicCreation {
  /** auto.create.topics.enable */
  readonly enabled: boolean;
  wasJustDeleted(topic: string): boolean;
  /**
   * Creates the topics with the broker's defaults, or with their own settings if they are internal. Resolves when the
   * local image contains the created topics. If no controller responds, it resolves after only a short wait, because
   * clients retry anyway. It never rejects: a failure is logged, and the topic stays unknown.
   *
   * The result holds the topic names that the file system does not allow. The response reports an error for those
   * topics, so that clients fail immediately instead of waiting for them.
   */
  create(topics: readonly string[], context: RequestContext): Promise<ReadonlySet<string>>;
}

export interface MetadataServices {
  readonly metadata: MetadataView;
  readonly autoTopicCreation: AutoTopicCreation;
  readonly sparedClients?: Pick<SparedClients, 'waitedFor'> | undefined;
  /** The event-loop time budget for handling requests. A response with thousands of partitions is time-sliced. */
  readonly timeBudget: SliceBudget;
}

type Response = InputOf<typeof metadataResponse>;
type ResponseTopic = NonNullable<Response['topics']>[number];
type ResponsePartition = NonNullable<ResponseTopic['partitions']>[number];

const DENIED = errorCode('TOPIC_AUTHORIZATION_FAILED');

export function metadataHandler(services: MetadataServices): Handler<typeof metadataRequest, typeof metadataResponse> {
  const { metadata, autoTopicCreation, timeBudget } = services;

  const respond = (
    request: MetadataRequest,
    context: RequestContext,
    requested: RequestedTopics,
  ): Response | Promise<Response> =>
    runTimeSliced(context.usage.charged(respondInSteps(request, requested, context, metadata)), timeBudget);

  const createAndRespond = async (request: MetadataRequest, context: RequestContext, requested: RequestedTopics) => {
    const { creatable, justDeleted } = requested;
    const refused = creatable.length === 0 ? new Set<string>() : await autoTopicCreation.create(creatable, context);
    services.sparedClients?.waitedFor(creatable, context);
    const response = withRefusals(await respond(request, context, requested), refused);
    if (justDeleted.length > 0) void autoTopicCreation.create(justDeleted, context);
    return response;
  };

  const serve = (request: MetadataRequest, context: RequestContext, requested: RequestedTopics) =>
    requested.creatable.length + requested.justDeleted.length === 0
      ? respond(request, context, requested)
      : createAndRespond(request, context, requested);

  return {
    request: metadataRequest,
    response: metadataResponse,
    access: [perItem('DESCRIBE', 'TOPIC'), perItem('CREATE', 'CLUSTER'), perItem('CREATE', 'TOPIC')],
    handle(request, context) {
      checkTopics(request, context.apiVersion);
      const requested = runTimeSliced(
        context.usage.charged(requestedTopicsInSteps(request, context.permissions, services)),
        timeBudget,
      );
      return requested instanceof Promise
        ? requested.then((known) => serve(request, context, known))
        : serve(request, context, requested);
    },
    failed(request, error, _message, { connection }) {
      const topics = (request.topics ?? []).map((topic) => ({
        errorCode: errorCode(error),
        // Before version 12 the name cannot be null, so Kafka sends an empty string.
        name: topic.name ?? '',
        topicId: topic.topicId,
      }));
      // librdkafka forgets its brokers if a response has topics but no broker. If it has no topics, the empty list is
      // the only sign of a failure before version 13. A malformed request gets Kafka's response, and so does a client
      // that has not logged in.
      const listsBrokers = topics.length > 0 && error !== 'INVALID_REQUEST' && connection.loginPhase === undefined;
      const cluster = listsBrokers && {
        brokers: listedBrokers(metadata, connection),
        clusterId: metadata.clusterId,
        controllerId: controllerIdForClients(metadata),
      };
      return { errorCode: errorCode(error), topics, ...cluster };
    },
  };
}

function withRefusals(response: Response, refused: ReadonlySet<string>): Response {
  if (refused.size === 0) return response;
  const invalid = errorCode('INVALID_TOPIC_EXCEPTION');
  const topics = (response.topics ?? []).map((topic) =>
    refused.has(topic.name ?? '') ? { ...topic, errorCode: invalid } : topic,
  );
  return { ...response, topics };
}

function checkTopics(request: MetadataRequest, apiVersion: number): void {
  if (request.topics === null) return;
  const byTopicId = requestsByTopicId(request);
  for (const topic of request.topics) {
    if (apiVersion < 12) {
      if (topic.name === null)
        throw new KafkaError('INVALID_REQUEST', `Metadata version ${apiVersion} requires a name for each topic.`);
      if (topic.topicId !== ZERO_UUID) {
        throw new KafkaError(
          'INVALID_REQUEST',
          `Metadata version ${apiVersion} cannot look up a topic by id. Use its name.`,
        );
      }
    } else if (topic.name === null && !byTopicId) {
      throw new KafkaError('INVALID_REQUEST', 'A topic must be given by its name or by its topic ID');
    }
  }
}

function requestsAllTopics(request: MetadataRequest, apiVersion: number): boolean {
  return request.topics === null || (apiVersion === 0 && request.topics.length === 0);
}

function requestsByTopicId(request: MetadataRequest): boolean {
  return request.topics?.some((topic) => topic.topicId !== ZERO_UUID) ?? false;
}

interface RequestedTopics {
  /**
   * The distinct topic names that passed authorization, in request order. The list is empty if the request is for all
   * topics or uses topic ids.
   */
  readonly names: readonly string[];
  /** The unknown topics to create before responding. */
  readonly creatable: readonly string[];
  /**
   * The unknown topics to create after responding, as Kafka does with all of them. A client that has just deleted a
   * topic may be checking that it is gone, as with kafka-go's `ReadPartitions`, and must not be shown a new one.
   */
  readonly justDeleted: readonly string[];
  /**
   * The response entries for the topics that the client may not create, followed by the entries for the topics that it
   * may not describe.
   */
  readonly denied: readonly ResponseTopic[];
}

function* requestedTopicsInSteps(
  request: MetadataRequest,
  permissions: Permissions,
  services: MetadataServices,
): Steps<RequestedTopics> {
  const names: string[] = [];
  const creatable: string[] = [];
  const justDeleted: string[] = [];
  if (request.topics === null || requestsByTopicId(request)) return { names, creatable, justDeleted, denied: [] };
  // No name is null here, because `checkTopics` has already rejected such requests.
  const distinct = yield* distinctInSteps(request.topics.map(({ name }) => name!));
  const createsTopics = request.allowAutoTopicCreation && services.autoTopicCreation.enabled;
  if (!createsTopics && !permissions.isEnforced) return { names: distinct, creatable, justDeleted, denied: [] };
  const { topicsByName } = services.metadata.image;
  const uncreatable: ResponseTopic[] = [];
  const hidden: ResponseTopic[] = [];
  let count = 0;
  for (const name of distinct) {
    if (!permissions.allows('DESCRIBE', 'TOPIC', name)) hidden.push({ errorCode: DENIED, name });
    else if (!createsTopics || topicsByName.has(name)) names.push(name);
    else if (allowsEitherWay(permissions, 'CREATE', 'TOPIC', name)) {
      names.push(name);
      if (topicNameProblem(name) === null && name !== CLUSTER_METADATA_TOPIC) {
        (services.autoTopicCreation.wasJustDeleted(name) ? justDeleted : creatable).push(name);
      }
    } else uncreatable.push({ errorCode: DENIED, name, isInternal: isInternalTopic(name) });
    if (++count % CHEAP_ITEMS_PER_STEP === 0) yield;
  }
  return { names, creatable, justDeleted, denied: uncreatable.concat(hidden) };
}

/** Builds the whole response from one metadata image, even if that takes several event-loop iterations. */
function* respondInSteps(
  request: MetadataRequest,
  { names, denied }: RequestedTopics,
  context: RequestContext,
  view: MetadataView,
): Steps<Response> {
  const { apiVersion, connection, permissions } = context;
  const { image } = view;
  const operationsOf = (name: string): number =>
    request.includeTopicAuthorizedOperations ? authorizedOperations(permissions, 'TOPIC', name) : OPERATIONS_OMITTED;
  const brokers = listedBrokers(view, connection);
  const controllerId = controllerIdForClients(view);
  const viewpoint: Viewpoint = { image, connection, apiVersion, operationsOf, partitionCount: 0 };

  let topics: ResponseTopic[] = [];
  if (requestsAllTopics(request, apiVersion)) {
    let hiddenCount = 0;
    for (const topic of image.topicsByName.values()) {
      const isVisible = permissions.allowsSilently('DESCRIBE', 'TOPIC', topic.name);
      if (isVisible) topics.push(yield* describeTopic(topic, viewpoint));
      else if (++hiddenCount % CHEAP_ITEMS_PER_STEP === 0) yield;
    }
  } else if (requestsByTopicId(request)) {
    // If any topic is requested by id, Kafka ignores all names.
    const known: ResponseTopic[] = [];
    const hidden: ResponseTopic[] = [];
    let count = 0;
    for (const topicId of yield* distinctInSteps((request.topics ?? []).map((topic) => topic.topicId))) {
      if (topicId === ZERO_UUID) continue;
      const topic = image.topicsById.get(topicId);
      if (topic === undefined) topics.push({ errorCode: errorCode('UNKNOWN_TOPIC_ID'), name: null, topicId });
      else if (permissions.allows('DESCRIBE', 'TOPIC', topic.name)) known.push(yield* describeTopic(topic, viewpoint));
      else hidden.push({ errorCode: DENIED, name: null, topicId });
      if (++count % CHEAP_ITEMS_PER_STEP === 0) yield;
    }
    topics = topics.concat(known, hidden);
  } else {
    const missing: ResponseTopic[] = [];
    for (const name of names) {
      const topic = image.topicsByName.get(name);
      if (topic !== undefined) topics.push(yield* describeTopic(topic, viewpoint));
      else if (missing.push(describeMissing(name, operationsOf(name))) % CHEAP_ITEMS_PER_STEP === 0) yield;
    }
    topics = topics.concat(missing, denied);
  }

  // Encoding a large response also takes time, so allow a pause before it starts.
  if (viewpoint.partitionCount >= PARTITIONS_PER_STEP) yield;
  return {
    brokers,
    clusterId: view.clusterId,
    controllerId,
    topics,
    clusterAuthorizedOperations: clusterOperations(permissions, request.includeClusterAuthorizedOperations),
  };
}

function describeMissing(name: string, operations: number): ResponseTopic {
  return {
    errorCode: errorCode(missingTopicError(name)),
    name,
    isInternal: isInternalTopic(name),
    topicAuthorizedOperations: operations,
  };
}

interface Viewpoint {
  readonly image: MetadataImage;
  readonly connection: ConnectionContext;
  readonly apiVersion: number;
  readonly operationsOf: (topic: string) => number;
  /** The number of partitions described so far. */
  partitionCount: number;
}

const PARTITIONS_PER_STEP = 256;

function* describeTopic(topic: TopicImage, viewpoint: Viewpoint): Steps<ResponseTopic> {
  const { image, apiVersion } = viewpoint;
  const { listenerName } = viewpoint.connection;
  const partitions: ResponsePartition[] = [];
  for (const [partitionIndex, partition] of topic.partitions) {
    if (++viewpoint.partitionCount % PARTITIONS_PER_STEP === 0) yield;
    const view = viewPartition(partition, image, listenerName);
    let replicas = partition.replicas;
    let isr = partition.isr;
    let error: ErrorName = 'NONE';
    if (apiVersion === 0) {
      // Version 0 has no offline replicas field. It lists the live replicas and sets an error if any are missing.
      replicas = aliveReplicas(replicas, image, listenerName);
      isr = aliveReplicas(isr, image, listenerName);
      if (replicas.length < partition.replicas.length || isr.length < partition.isr.length)
        error = 'REPLICA_NOT_AVAILABLE';
    }
    if (view.leaderId === -1) {
      error = view.leaderLacksListener && apiVersion >= 6 ? 'LISTENER_NOT_FOUND' : 'LEADER_NOT_AVAILABLE';
    }
    partitions.push({
      errorCode: errorCode(error),
      partitionIndex,
      leaderId: view.leaderId,
      leaderEpoch: partition.leaderEpoch,
      replicaNodes: replicas,
      isrNodes: isr,
      offlineReplicas: view.offlineReplicas,
    });
  }
  return {
    name: topic.name,
    topicId: topic.topicId,
    isInternal: isInternalTopic(topic.name),
    partitions,
    topicAuthorizedOperations: viewpoint.operationsOf(topic.name),
  };
}
