/**
 * CreatePartitions, key 37, versions 0-3.
 *
 * Version 2 is flexible, and version 3 adds THROTTLING_QUOTA_EXCEEDED (KIP-599).
 * Errors: A topic can fail with INVALID_REQUEST (if it is listed twice), UNKNOWN_TOPIC_OR_PARTITION,
 * INVALID_PARTITIONS, INVALID_REPLICA_ASSIGNMENT, INVALID_REPLICATION_FACTOR, REASSIGNMENT_IN_PROGRESS or
 * THROTTLING_QUOTA_EXCEEDED (from version 3).
 */

import { errorCode } from '../wire/errors.ts';
import { createPartitionsRequest, createPartitionsResponse } from '../wire/schema/create-partitions.ts';
import type { InputOf } from '../wire/schema.ts';
import type { TopicController } from './admin/topic-controller.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import type { ClientQuotas } from './pipeline/client-quotas.ts';
import { splitByAccess } from './shared/item-access.ts';

type Result = NonNullable<InputOf<typeof createPartitionsResponse>['results']>[number];

const firstVersionWithStrictQuota = 3;

export function createPartitionsHandler(services: {
  readonly topicController: TopicController;
  readonly quotas: Pick<ClientQuotas, 'mutations'>;
}): Handler<typeof createPartitionsRequest, typeof createPartitionsResponse> {
  return {
    request: createPartitionsRequest,
    response: createPartitionsResponse,
    access: [perItem('ALTER', 'TOPIC')],
    async handle(request, context) {
      const seen = new Set<string>();
      const duplicates = new Set<string>();
      for (const { name } of request.topics) {
        if (seen.has(name)) duplicates.add(name);
        seen.add(name);
      }
      const results: Result[] = [...duplicates].map((name) => ({
        name,
        errorCode: errorCode('INVALID_REQUEST'),
        errorMessage: 'The request lists this topic more than once. List it once.',
      }));

      const valid = request.topics.filter(({ name }) => !duplicates.has(name));
      const { allowed: topics, denied } = splitByAccess(
        context.permissions,
        'ALTER',
        'TOPIC',
        valid,
        ({ name }) => name,
      );
      for (const { name } of denied)
        results.push({ name, errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED'), errorMessage: null });

      if (topics.length > 0) {
        const { timeoutMs, validateOnly } = request;
        const mutationQuota = services.quotas.mutations(context, context.apiVersion >= firstVersionWithStrictQuota);
        const command = { topics, timeoutMs, validateOnly, mutationQuota };
        const outcomes = await services.topicController.createPartitions(command, context);
        context.usage.throttleTimeMs = mutationQuota.throttleTimeMs();
        for (const [name, { error, message }] of outcomes) {
          results.push({ name, errorCode: errorCode(error), errorMessage: message });
        }
      }

      return { results };
    },
    failed: (request, error, message) => ({
      results: request.topics.map(({ name }) => ({ name, errorCode: errorCode(error), errorMessage: message })),
    }),
  };
}
