/**
 * FindCoordinator, key 10, versions 0-6.
 *
 * Version 1 adds coordinator types (KIP-98), and version 3 is flexible. Version 4 accepts several keys and returns a
 * separate error for each (KIP-699). Version 6 adds share coordinators (KIP-932).
 * Errors: A key can fail with COORDINATOR_NOT_AVAILABLE. An unknown coordinator type or a malformed share key gets
 * INVALID_REQUEST, which makes clients fail immediately and show the error message.
 *
 * The first request creates the coordinator's internal topic. All requests then wait until its leaders serve it. Apache
 * Kafka instead returns COORDINATOR_NOT_AVAILABLE, and the client retries.
 */

import { mapInSteps, runTimeSliced, runToCompletion, type SliceBudget, type Steps } from '../base/steps.ts';
import { CLUSTER_RESOURCE_NAME } from '../security/authorization/acl-types.ts';
import type { InputOf } from '../wire/codec.ts';
import { type ErrorName, errorCode, KafkaError } from '../wire/errors.ts';
import {
  type FindCoordinatorRequest,
  findCoordinatorRequest,
  findCoordinatorResponse,
} from '../wire/schema/find-coordinator.ts';
import type { Handler, RequestContext } from './handler.ts';
import { denialOf, onResource, perItem } from './pipeline/access.ts';
import { endpointFor, type MetadataView } from './shared/metadata-view.ts';

/** Describes one kind of coordinator by its internal topic. The topic's partition leaders are the coordinators. */
export interface CoordinatorKind {
  readonly topic: string;
  partitionFor(key: string): number;
  /** If this is omitted, every key is valid. */
  isValid?(key: string): boolean;
}

export interface InternalTopics {
  /** Resolves when the topic exists and its leaders serve requests. Rejects with a KafkaError on timeout. */
  create(topic: string): Promise<void>;
}

export interface FindCoordinatorServices {
  readonly coordinators: {
    readonly group: CoordinatorKind;
    readonly transaction?: CoordinatorKind;
    readonly share?: CoordinatorKind;
  };
  readonly internalTopics: InternalTopics;
  /** Returns a promise while other brokers are opening their partitions of a new internal topic. */
  readonly newLeaders: { untilOpen(topic: string): Promise<void> | undefined };
  readonly metadata: MetadataView;
  readonly timeBudget: SliceBudget;
}

type Response = InputOf<typeof findCoordinatorResponse>;

type Found =
  | { readonly error: 'NONE'; readonly nodeId: number; readonly host: string; readonly port: number }
  | { readonly error: Exclude<ErrorName, 'NONE'>; readonly message: string };

const keyTypes = { group: 0, transaction: 1, share: 2 } as const;
const firstVersionWithShare = 6;
const firstVersionWithKeys = 4;
const unknownTypeMessage = 'The request has a coordinator type that this broker does not support.';
/** From v4 on, Kafka leaves the error message empty when it reports one of these errors for a key. */
const errorsWithoutMessage: readonly ErrorName[] = [
  'COORDINATOR_NOT_AVAILABLE',
  'GROUP_AUTHORIZATION_FAILED',
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
];
const noNode = { nodeId: -1, host: '', port: -1 };
const notAvailable: Found = {
  error: 'COORDINATOR_NOT_AVAILABLE',
  message: 'No broker coordinates this key yet. Retry the request.',
};

export function findCoordinatorHandler(
  services: FindCoordinatorServices,
): Handler<typeof findCoordinatorRequest, typeof findCoordinatorResponse> {
  return {
    request: findCoordinatorRequest,
    response: findCoordinatorResponse,
    access: [
      // Only brokers look for share coordinators.
      onResource('CLUSTER_ACTION', 'CLUSTER', ({ keyType }, apiVersion) =>
        keyType === keyTypes.share && apiVersion >= firstVersionWithShare ? CLUSTER_RESOURCE_NAME : null,
      ),
      perItem('DESCRIBE', 'GROUP'),
      perItem('DESCRIBE', 'TRANSACTIONAL_ID'),
    ],

    async handle(request, context) {
      const kind = coordinatorKind(services, request.keyType, context.apiVersion);
      const keys = context.apiVersion < firstVersionWithKeys ? [request.key] : request.coordinatorKeys;
      const findOne =
        typeof kind === 'string'
          ? () => invalid(kind)
          : await authorizedFinderOf(services, kind, { keyType: request.keyType, keys }, context);
      return runTimeSliced(context.usage.charged(respond(keys, findOne, context.apiVersion)), services.timeBudget);
    },

    failed(request, error, message, context) {
      const keys = context.apiVersion < firstVersionWithKeys ? [request.key] : request.coordinatorKeys;
      const found: Found = error === 'NONE' ? notAvailable : { error, message: message ?? error };
      return runToCompletion(respond(keys, () => found, context.apiVersion));
    },
  };
}

/** Returns the coordinator kind for a key type, or an error message if there is none. */
function coordinatorKind(
  services: FindCoordinatorServices,
  keyType: FindCoordinatorRequest['keyType'],
  apiVersion: number,
): CoordinatorKind | string {
  const { group, transaction, share } = services.coordinators;
  switch (keyType) {
    case keyTypes.group:
      return group;
    case keyTypes.transaction:
      return transaction ?? 'This broker does not support transactions.';
    case keyTypes.share:
      if (apiVersion < firstVersionWithShare) return '';
      return share ?? 'This broker does not support share groups.';
    default:
      return unknownTypeMessage;
  }
}

function invalid(message: string): Found {
  return { error: 'INVALID_REQUEST', message };
}

/** The internal topic is created only if the client may look up at least one of the requested keys. */
async function authorizedFinderOf(
  services: FindCoordinatorServices,
  kind: CoordinatorKind,
  { keyType, keys }: { readonly keyType: number; readonly keys: readonly string[] },
  context: RequestContext,
): Promise<(key: string) => Found> {
  const { permissions } = context;
  if (keyType === keyTypes.share) {
    const isValid = (key: string): boolean => kind.isValid?.(key) ?? true;
    const findValid = keys.some(isValid) ? await finderOf(services, kind, context) : () => notAvailable;
    // Only brokers send share keys, and Kafka gives no message for a malformed one.
    return (key) => (isValid(key) ? findValid(key) : invalid(''));
  }
  if (!permissions.isEnforced) return finderOf(services, kind, context);
  const type = keyType === keyTypes.group ? 'GROUP' : 'TRANSACTIONAL_ID';
  const isAnyAllowed = keys.some((key) => permissions.allowsSilently('DESCRIBE', type, key));
  const findOne = isAnyAllowed ? await finderOf(services, kind, context) : () => notAvailable;
  const denial = denialOf('DESCRIBE', type);
  return (key) => (permissions.allows('DESCRIBE', type, key) ? findOne(key) : denial);
}

/** Creates the internal topic if it is missing. */
async function finderOf(
  services: FindCoordinatorServices,
  kind: CoordinatorKind,
  context: RequestContext,
): Promise<(key: string) => Found> {
  if (!services.metadata.image.topicsByName.has(kind.topic)) {
    try {
      await services.internalTopics.create(kind.topic);
    } catch (error) {
      // The cause (too few brokers, no controller) may be temporary, so the client gets a retriable error.
      if (!(error instanceof KafkaError)) throw error;
      return () => notAvailable;
    }
  }
  await services.newLeaders.untilOpen(kind.topic);
  return (key) => find(services.metadata, kind, key, context);
}

function find(metadata: MetadataView, kind: CoordinatorKind, key: string, context: RequestContext): Found {
  const { image } = metadata;
  const partition = image.topicsByName.get(kind.topic)?.partitions.get(kind.partitionFor(key));
  const leader = partition === undefined ? undefined : image.brokers.get(partition.leader);
  const endpoint = leader === undefined || leader.fenced ? null : endpointFor(leader, metadata, context.connection);
  if (leader === undefined || endpoint === null) return notAvailable;
  return { error: 'NONE', nodeId: leader.brokerId, host: endpoint.host, port: endpoint.port };
}

function* respond(keys: readonly string[], findOne: (key: string) => Found, apiVersion: number): Steps<Response> {
  if (apiVersion < firstVersionWithKeys) {
    const found = findOne(keys[0]!);
    if (found.error === 'NONE') {
      // On success, Kafka sets the error message to "NONE".
      const { nodeId, host, port } = found;
      return { errorCode: errorCode('NONE'), errorMessage: 'NONE', nodeId, host, port };
    }
    return { errorCode: errorCode(found.error), errorMessage: found.message, ...noNode };
  }
  return {
    coordinators: yield* mapInSteps(keys, (key) => {
      const found = findOne(key);
      if (found.error === 'NONE') {
        const { nodeId, host, port } = found;
        return { key, errorCode: errorCode('NONE'), errorMessage: '', nodeId, host, port };
      }
      const errorMessage = errorsWithoutMessage.includes(found.error) ? '' : found.message;
      return { key, errorCode: errorCode(found.error), errorMessage, ...noNode };
    }),
  };
}
