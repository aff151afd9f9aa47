/** A new Kafka cluster creates and loads its coordinators, and fetches producer ids, only when a client first asks. */
import { joinsLikeKafkajs } from '../../base/client-traits.ts';
import { GROUP_METADATA_TOPIC } from '../../coordinator/group/group-coordinator.ts';
import { TRANSACTION_STATE_TOPIC } from '../../coordinator/transaction/transaction-coordinator.ts';
import { type ErrorName, errorName } from '../../wire/errors.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../wire/schema/find-coordinator.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../wire/schema/init-producer-id.ts';
import type { RequestContext } from '../handler.ts';
import { errorCodesOf } from '../pipeline/response-errors.ts';
import { type RaceRule, type RaceServices, respondUnobserved, ruleOf } from './race-rule.ts';

/** By the key type of FindCoordinator. Only brokers look for share coordinators. */
const COORDINATOR_TOPICS = [GROUP_METADATA_TOPIC, TRANSACTION_STATE_TOPIC];
const FIRST_GROUP_APIS = ['JoinGroup', 'ConsumerGroupHeartbeat', 'OffsetFetch', 'OffsetCommit'];
/**
 * These never lose a race, but their success shows that the coordinator has loaded, so it ends the race. ListGroups,
 * ListTransactions and Heartbeat are absent, because they can succeed before that.
 */
const GROUP_PROBE_APIS = [
  'TxnOffsetCommit',
  'OffsetDelete',
  'DescribeGroups',
  'DeleteGroups',
  'ConsumerGroupDescribe',
  'ShareGroupHeartbeat',
  'ShareGroupDescribe',
  'DescribeShareGroupOffsets',
  'AlterShareGroupOffsets',
  'DeleteShareGroupOffsets',
  'StreamsGroupHeartbeat',
  'StreamsGroupDescribe',
];
const TRANSACTION_PROBE_APIS = ['DescribeTransactions'];
/** Only a coordinator that has loaded can know that a group, a member or a transaction does not exist. */
const RESULTS_OF_LOADED: readonly ErrorName[] = [
  'NONE',
  'GROUP_ID_NOT_FOUND',
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'TRANSACTIONAL_ID_NOT_FOUND',
];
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
      if (!FIRST_GROUP_APIS.includes(api.name)) return api;
      const key = loadingKey(GROUP_METADATA_TOPIC);
      return ruleOf(api.request, api.handler.response, (request, context, handler) => {
        // Kafka has usually loaded the coordinator by the end of kafkajs's backoff, so only the stress test fails this
        // join. After the error, run() would resolve before the consumer has joined.
        const isSpared = services.hasInstantVisibility && api.name === 'JoinGroup' && joinsLikeKafkajs(context);
        if (isSpared) races.end(key);
        if (!races.loses(key, context)) return handler.handle(request, context);
        note(context, api.name, LOADING);
        return respondUnobserved(handler.failed(request, LOADING, null, context));
      })(api);
    },

    probeRule(services, GROUP_PROBE_APIS, loadingKey(GROUP_METADATA_TOPIC)),
    probeRule(services, TRANSACTION_PROBE_APIS, loadingKey(TRANSACTION_STATE_TOPIC)),
  ];
}

function probeRule({ races }: RaceServices, apiNames: readonly string[], key: string): RaceRule {
  return (api) => {
    if (!apiNames.includes(api.name)) return api;
    const forEachErrorCode = errorCodesOf(api.handler.response);
    return ruleOf(api.request, api.handler.response, async (request, context, handler) => {
      const response = await handler.handle(request, context);
      if (response === null || races.isEmpty) return response;
      forEachErrorCode(response, (code) => {
        if (RESULTS_OF_LOADED.includes(errorName(code))) races.end(key);
      });
      return response;
    })(api);
  };
}
