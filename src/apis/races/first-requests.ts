/** A new Kafka cluster creates and loads its coordinators, and fetches producer ids, only when a client first asks. */
import { joinsLikeKafkajs } from '../../base/client-traits.ts';
import { GROUP_METADATA_TOPIC } from '../../coordinator/group/group-coordinator.ts';
import { TRANSACTION_STATE_TOPIC } from '../../coordinator/transaction/transaction-coordinator.ts';
import type { ErrorName } from '../../wire/errors.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../wire/schema/find-coordinator.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../wire/schema/init-producer-id.ts';
import type { RequestContext } from '../handler.ts';
import { type RaceRule, type RaceServices, respondUnobserved, ruleOf } from './race-rule.ts';

/** By the key type of FindCoordinator. Only brokers look for share coordinators. */
const COORDINATOR_TOPICS = [GROUP_METADATA_TOPIC, TRANSACTION_STATE_TOPIC];
const FIRST_GROUP_APIS = ['JoinGroup', 'ConsumerGroupHeartbeat', 'OffsetFetch', 'OffsetCommit'];
/** A program may use these to wait for the coordinator, so their success ends its race. */
const GROUP_PROBE_APIS = ['DescribeGroups', 'ConsumerGroupDescribe'];
const LOADING = 'COORDINATOR_LOAD_IN_PROGRESS';

function loadingKey(topic: string): string {
  return `loading ${topic}`;
}

export function firstRequestRules(services: RaceServices): RaceRule[] {
  const { races, image } = services;
  let hasProducerIds = services.waitsForProducerIds;
  const note = (context: RequestContext, api: string, error: ErrorName): void =>
    services.recorder.lost(context, { situation: 'coordinator', api, topic: null, error });
  return [
    ruleOf(findCoordinatorRequest, findCoordinatorResponse, async (request, context, handler) => {
      const topic = COORDINATOR_TOPICS[request.keyType];
      if (topic === undefined || image().topicsByName.has(topic)) return handler.handle(request, context);
      const key = loadingKey(topic);
      races.change({ kind: 'open', key });
      await services.announce();
      const response = await handler.handle(request, context);
      if (!image().topicsByName.has(topic)) {
        races.end(key);
        return response;
      }
      races.change({ kind: 'confirm', key });
      note(context, 'FindCoordinator', 'COORDINATOR_NOT_AVAILABLE');
      const message = 'The coordinator is starting. Retry the request.';
      return respondUnobserved(handler.failed(request, 'COORDINATOR_NOT_AVAILABLE', message, context));
    }),

    ruleOf(initProducerIdRequest, initProducerIdResponse, async (request, context, handler) => {
      const fail = (): never => {
        note(context, 'InitProducerId', LOADING);
        return respondUnobserved(handler.failed(request, LOADING, null, context));
      };
      const isTransactional = request.transactionalId !== null;
      if (isTransactional && races.loses(loadingKey(TRANSACTION_STATE_TOPIC), context)) return fail();
      const isFirst = !hasProducerIds && !isTransactional;
      const response = await handler.handle(request, context);
      if (response?.errorCode) return response;
      hasProducerIds = true;
      return isFirst ? fail() : response;
    }),

    (api) => {
      const isProbe = GROUP_PROBE_APIS.includes(api.name);
      if (!isProbe && !FIRST_GROUP_APIS.includes(api.name)) return api;
      const key = loadingKey(GROUP_METADATA_TOPIC);
      return ruleOf(api.request, api.handler.response, (request, context, handler) => {
        // Kafka has usually loaded the coordinator by the end of kafkajs's backoff, so only the stress test fails this
        // join. After the error, run() would resolve before the consumer has joined.
        const isSpared = services.hasInstantVisibility && api.name === 'JoinGroup' && joinsLikeKafkajs(context);
        if (isProbe || isSpared) races.end(key);
        if (!races.loses(key, context)) return handler.handle(request, context);
        note(context, api.name, LOADING);
        return respondUnobserved(handler.failed(request, LOADING, null, context));
      })(api);
    },
  ];
}
