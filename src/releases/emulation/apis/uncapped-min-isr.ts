/** Before Kafka 3.7, the replication factor does not cap `min.insync.replicas`, so a higher value fails every acks=all write. */
import { type Client, rejectionEvent } from '../../../apis/events/response-observer.ts';
import type { InjectedErrors } from '../../../apis/handler.ts';
import { type Api, apiOf } from '../../../apis/pipeline/dispatch.ts';
import { handlerOf } from '../../../apis/pipeline/handler-of.ts';
import { mayReportItem } from '../../../base/event-allowance.ts';
import type { BrokerEvent, EventLog } from '../../../base/event-log.ts';
import { partitionName, text } from '../../../base/event-text.ts';
import type { TopicConfig } from '../../../config/topic-config.ts';
import type { Partition } from '../../../replication/partition.ts';
import type { PartitionLookup } from '../../../replication/partition-lookup.ts';
import { produceRequest, produceResponse } from '../../../wire/schema/produce.ts';

export interface MinIsrServices {
  readonly events: Pick<EventLog, 'report'>;
  readonly partitions: PartitionLookup;
  readonly topicSettings: { of(topic: string): TopicConfig };
}

const ACKS_ALL = -1;
const REJECTION = {
  error: 'NOT_ENOUGH_REPLICAS',
  message: 'records rejected: min.insync.replicas exceeds the replication factor',
} as const;

export function withUncappedMinIsr(api: Api, { events, partitions, topicSettings }: MinIsrServices): Api {
  const handler = handlerOf(api, produceRequest, produceResponse);
  const unwritable = (topic: string, index: number): Partition | null => {
    const partition = partitions.find(topic, index);
    if (typeof partition === 'string') return null;
    return topicSettings.of(topic).minInsyncReplicas > partition.state.replicas.length ? partition : null;
  };
  const handleAcksAll: typeof handler.handle = async (request, context) => {
    const injectedErrors: InjectedErrors = (topic, index) =>
      context.injectedErrors?.(topic, index) ?? (unwritable(topic, index) === null ? undefined : REJECTION);
    const response = await handler.handle(request, { ...context, injectedErrors });
    // The handler gives an injected error neither an event nor the log start offset.
    const responses = response?.responses?.map(({ name = '', partitionResponses }) => ({
      name,
      partitionResponses: partitionResponses?.map((result) => {
        const partition = result.errorMessage === REJECTION.message ? unwritable(name, result.index ?? 0) : null;
        if (partition === null) return result;
        if (mayReportItem(context)) events.report(eventOf(partition, topicSettings.of(name), context));
        return { ...result, errorMessage: null, logStartOffset: partition.log.logStartOffset };
      }),
    }));
    return { ...response, responses };
  };
  return apiOf({
    ...handler,
    handle: (request, context) =>
      request.acks === ACKS_ALL ? handleAcksAll(request, context) : handler.handle(request, context),
  });
}

function eventOf({ topic, partition, state }: Partition, config: TopicConfig, client: Client): BrokerEvent {
  const limit = config.minInsyncReplicas;
  const predicate = text`could not write to ${partitionName(topic, partition)} because min.insync.replicas (${limit}) exceeds the replication factor (${state.replicas.length}), which fails acks=all before Kafka 3.7`;
  const details = { partition, isr: state.isr, setting: 'min.insync.replicas', limit };
  return rejectionEvent({ ...REJECTION, predicate, subject: { topic }, details }, client, 'record-rejected');
}
