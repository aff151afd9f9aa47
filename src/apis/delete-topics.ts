/**
 * DeleteTopics, key 20, versions 1-6.
 *
 * Version 3 adds TOPIC_DELETION_DISABLED, and version 4 is flexible. Version 5 adds an error message (KIP-599), and
 * version 6 can identify topics by id (KIP-516).
 * Errors: If `delete.topic.enable` is false, the request fails with TOPIC_DELETION_DISABLED (INVALID_REQUEST before
 * version 3). A topic fails with INVALID_REQUEST if it is listed twice, or if it does not have exactly one of a name
 * and an id. It can also fail with UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, THROTTLING_QUOTA_EXCEEDED (from
 * version 5) or any error from the controller.
 */

import { type Uuid, ZERO_UUID } from '../base/uuid.ts';
import type { Permissions } from '../security/authorization/permissions.ts';
import { type ErrorName, errorCode, KafkaError } from '../wire/errors.ts';
import { type DeleteTopicsRequest, deleteTopicsRequest, deleteTopicsResponse } from '../wire/schema/delete-topics.ts';
import type { InputOf } from '../wire/schema.ts';
import type { TopicController, TopicVisibility } from './admin/topic-controller.ts';
import type { Handler } from './handler.ts';
import { denialOf, perItem } from './pipeline/access.ts';
import type { ClientQuotas } from './pipeline/client-quotas.ts';
import { allowsEitherWay, holdsOnCluster } from './shared/item-access.ts';
import type { MetadataView } from './shared/metadata-view.ts';

export interface DeleteTopicsServices {
  readonly metadata: MetadataView;
  readonly topicController: TopicController;
  readonly quotas: Pick<ClientQuotas, 'mutations'>;
  readonly topicDeletion: {
    /** delete.topic.enable */
    readonly enabled: boolean;
  };
}

const firstVersionWithStrictQuota = 5;

type Result = NonNullable<InputOf<typeof deleteTopicsResponse>['responses']>[number];

export function deleteTopicsHandler(
  services: DeleteTopicsServices,
): Handler<typeof deleteTopicsRequest, typeof deleteTopicsResponse> {
  return {
    request: deleteTopicsRequest,
    response: deleteTopicsResponse,
    access: [perItem('DELETE', 'CLUSTER'), perItem('DELETE', 'TOPIC'), perItem('DESCRIBE', 'TOPIC')],
    async handle(request, context) {
      if (!services.topicDeletion.enabled) {
        if (context.apiVersion < 3) {
          throw new KafkaError('INVALID_REQUEST', 'Topics cannot be deleted while delete.topic.enable is false.');
        }
        throw new KafkaError('TOPIC_DELETION_DISABLED');
      }
      const { responses, nameById } = resolveTopics(request, services.metadata, context.permissions);
      if (nameById.size > 0) {
        const mutationQuota = services.quotas.mutations(context, context.apiVersion >= firstVersionWithStrictQuota);
        const command = { topicIds: [...nameById.keys()], timeoutMs: request.timeoutMs, mutationQuota };
        const results = await services.topicController.deleteTopics(command, context);
        context.usage.throttleTimeMs = mutationQuota.throttleTimeMs();
        for (const [topicId, { error, message }] of results) {
          responses.push(failure(nameById.get(topicId) ?? null, topicId, error, message));
        }
      }
      return { responses };
    },
    failed: (request, error) => ({
      responses: [
        ...request.topicNames.map((name) => failure(name, ZERO_UUID, error, null)),
        ...request.topics.map(({ name, topicId }) => failure(name, topicId, error, null)),
      ],
    }),
  };
}

/** Delays a forwarded response until the deleted topics are gone from this broker's metadata. */
export function deletedTopicsGone(topicVisibility: TopicVisibility) {
  return (_request: DeleteTopicsRequest, { responses = [] }: InputOf<typeof deleteTopicsResponse>): Promise<void> =>
    topicVisibility.untilVisible(({ topicsByName, topicsById }) =>
      responses.every(({ name, topicId = ZERO_UUID, errorCode = 0 }) => {
        if (errorCode !== 0) return true;
        return topicId === ZERO_UUID ? !topicsByName.has(name ?? '') : !topicsById.has(topicId);
      }),
    );
}

/** Returns the topics to delete, and an error result for each topic that cannot be deleted. */
function resolveTopics(
  request: DeleteTopicsRequest,
  metadata: MetadataView,
  permissions: Permissions,
): { responses: Result[]; nameById: Map<Uuid, string> } {
  const responses: Result[] = [];
  const invalid = (name: string | null, topicId: Uuid, message: string): void => {
    responses.push(failure(name, topicId, 'INVALID_REQUEST', message));
  };
  const names = new Occurrences();
  const ids = new Occurrences();
  for (const name of request.topicNames) names.add(name);
  for (const { name, topicId } of request.topics) {
    if (name === null) {
      if (topicId === ZERO_UUID) invalid(null, ZERO_UUID, 'Identify each topic by its name or by its id.');
      else ids.add(topicId);
    } else if (topicId === ZERO_UUID) names.add(name);
    else invalid(name, topicId, 'Identify the topic by its name or by its id, but not by both.');
  }
  const repeated = 'The request lists this topic more than once. List it once.';
  for (const name of names.repeated) invalid(name, ZERO_UUID, repeated);
  for (const topicId of ids.repeated) invalid(null, topicId, repeated);

  const mayDelete = (name: string): boolean => allowsEitherWay(permissions, 'DELETE', 'TOPIC', name);
  const maySee = (name: string): boolean =>
    holdsOnCluster(permissions, 'DELETE') || permissions.allows('DESCRIBE', 'TOPIC', name);
  const deny = (name: string | null, topicId: Uuid): void => {
    const { error, message } = denialOf('DELETE', 'TOPIC');
    responses.push(failure(name, topicId, error, message));
  };
  const { topicsByName, topicsById } = metadata.image;
  const nameById = new Map<Uuid, string>();
  for (const topicId of ids.single) {
    const topic = topicsById.get(topicId);
    if (topic === undefined) responses.push(failure(null, topicId, 'UNKNOWN_TOPIC_ID', 'No topic has this id.'));
    else if (mayDelete(topic.name)) nameById.set(topicId, topic.name);
    else deny(maySee(topic.name) ? topic.name : null, topicId);
  }
  for (const name of names.single) {
    const topic = topicsByName.get(name);
    if (!maySee(name) || (topic !== undefined && !mayDelete(name))) deny(name, ZERO_UUID);
    else if (topic === undefined) {
      // Programs match this sentence to ignore a repeated deletion, as Klaw's ConfluentCloudApiService does with its start.
      const message = 'This server does not host this topic-partition.';
      responses.push(failure(name, ZERO_UUID, 'UNKNOWN_TOPIC_OR_PARTITION', message));
    } else if (nameById.has(topic.topicId) || ids.repeated.has(topic.topicId)) {
      nameById.delete(topic.topicId);
      invalid(name, topic.topicId, 'The request lists this topic both by name and by id. List it once.');
    } else nameById.set(topic.topicId, name);
  }
  return { responses, nameById };
}

/** Separates the keys that were added once from those that were added more than once. */
class Occurrences {
  readonly single = new Set<string>();
  readonly repeated = new Set<string>();

  add(key: string): void {
    if (this.repeated.has(key)) return;
    if (this.single.delete(key)) this.repeated.add(key);
    else this.single.add(key);
  }
}

function failure(name: string | null, topicId: Uuid, error: ErrorName, errorMessage: string | null): Result {
  return { name, topicId, errorCode: errorCode(error), errorMessage };
}
