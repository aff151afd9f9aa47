/**
 * CreateTopics, key 19, versions 2-7.
 *
 * Version 4 accepts -1 for the default partition count and replication factor (KIP-464). Version 5 is flexible, and
 * returns the partition count, replication factor and configs (KIP-525). Version 6 adds THROTTLING_QUOTA_EXCEEDED
 * (KIP-599), and version 7 returns the topic id.
 * Errors: A topic fails with INVALID_REQUEST if it is listed twice or has the name of the metadata log. It can also
 * fail with TOPIC_ALREADY_EXISTS, INVALID_TOPIC_EXCEPTION, INVALID_PARTITIONS, INVALID_REPLICATION_FACTOR,
 * INVALID_REPLICA_ASSIGNMENT, INVALID_CONFIG, POLICY_VIOLATION or THROTTLING_QUOTA_EXCEEDED. Before version 6, a client
 * that exceeds its quota is throttled but gets no error.
 */

import { CLUSTER_METADATA_TOPIC } from '../base/topic-name.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { Permissions } from '../security/authorization/permissions.ts';
import { errorCode } from '../wire/errors.ts';
import { type CreateTopicsRequest, createTopicsRequest, createTopicsResponse } from '../wire/schema/create-topics.ts';
import type { InputOf } from '../wire/schema.ts';
import type { CreatableTopicResult, TopicController, TopicVisibility } from './admin/topic-controller.ts';
import type { Handler } from './handler.ts';
import { denialOf, perItem } from './pipeline/access.ts';
import type { ClientQuotas } from './pipeline/client-quotas.ts';
import { splitByCreation } from './shared/item-access.ts';

const firstVersionWithStrictQuota = 6;

export function createTopicsHandler(services: {
  readonly topicController: TopicController;
  readonly quotas: Pick<ClientQuotas, 'mutations'>;
}): Handler<typeof createTopicsRequest, typeof createTopicsResponse> {
  return {
    request: createTopicsRequest,
    response: createTopicsResponse,
    access: [perItem('CREATE', 'CLUSTER'), perItem('CREATE', 'TOPIC'), perItem('DESCRIBE_CONFIGS', 'TOPIC')],
    async handle(request, context) {
      const seen = new Set<string>();
      const duplicates = new Set<string>();
      for (const { name } of request.topics) {
        if (seen.has(name)) duplicates.add(name);
        seen.add(name);
      }

      const { permissions } = context;
      const valid = request.topics.filter(({ name }) => !duplicates.has(name) && name !== CLUSTER_METADATA_TOPIC);
      const { allowed: topics, denied } = splitByCreation(permissions, valid, ({ name }) => name);

      const results: CreatableTopicResult[] = [];
      if (topics.length > 0) {
        const { timeoutMs, validateOnly } = request;
        const mutationQuota = services.quotas.mutations(context, context.apiVersion >= firstVersionWithStrictQuota);
        const command = { topics, timeoutMs, validateOnly, mutationQuota };
        for (const result of await services.topicController.createTopics(command, context)) {
          results.push(withVisibleSettings(result, permissions));
        }
        context.usage.throttleTimeMs = mutationQuota.throttleTimeMs();
      }

      for (const name of duplicates) {
        results.push(invalidRequest(name, 'The request lists this topic more than once. List it once.'));
      }
      if (seen.has(CLUSTER_METADATA_TOPIC) && !duplicates.has(CLUSTER_METADATA_TOPIC)) {
        const message = `The name ${CLUSTER_METADATA_TOPIC} is reserved for the metadata log. Choose another name.`;
        results.push(invalidRequest(CLUSTER_METADATA_TOPIC, message));
      }
      for (const { name } of denied) {
        const { error, message } = denialOf('CREATE', 'TOPIC');
        results.push({ name, errorCode: errorCode(error), errorMessage: message });
      }

      return { topics: results };
    },
    failed: (request, error, message) => ({
      topics: request.topics.map(({ name }) => ({ name, errorCode: errorCode(error), errorMessage: message })),
    }),
  };
}

/** Delays a forwarded response until this broker's metadata has the new topics, so that the client finds them. */
export function createdTopicsVisible(topicVisibility: TopicVisibility) {
  return async (request: CreateTopicsRequest, { topics = [] }: InputOf<typeof createTopicsResponse>): Promise<void> => {
    if (!request.validateOnly) await topicVisibility.untilVisible((image) => containsCreatedTopics(image, topics));
  };
}

/**
 * Whether the image contains the created topics. The ids are compared because the image may still hold a deleted topic
 * of the same name. Responses before v7 have no id, so only the name is checked.
 */
export function containsCreatedTopics(
  { topicsByName }: MetadataImage,
  results: readonly CreatableTopicResult[],
): boolean {
  return results.every(({ name = '', topicId = ZERO_UUID, errorCode = 0 }) => {
    const shown = topicsByName.get(name)?.topicId;
    return errorCode !== 0 || (shown !== undefined && (topicId === ZERO_UUID || topicId === shown));
  });
}

/**
 * A client without the DescribeConfigs permission can create a topic, but the response has an error code in place of
 * the topic's settings (KIP-525).
 */
function withVisibleSettings(result: CreatableTopicResult, permissions: Permissions): CreatableTopicResult {
  const isCreated = (result.errorCode ?? 0) === 0;
  if (!isCreated || permissions.allowsSilently('DESCRIBE_CONFIGS', 'TOPIC', result.name ?? '')) return result;
  const topicConfigErrorCode = errorCode('TOPIC_AUTHORIZATION_FAILED');
  return { ...result, topicConfigErrorCode, numPartitions: -1, replicationFactor: -1, configs: [] };
}

function invalidRequest(name: string, errorMessage: string): CreatableTopicResult {
  return { name, errorCode: errorCode('INVALID_REQUEST'), errorMessage };
}
