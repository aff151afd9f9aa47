/** A Kafka broker that lists a new partition returns NOT_LEADER_OR_FOLLOWER for it until it has opened the log. */
import { retriesUnsafely } from '../../base/client-traits.ts';
import { errorCode } from '../../wire/errors.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { fetchRequest, fetchResponse } from '../../wire/schema/fetch.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../../wire/schema/list-offsets.ts';
import { type ProduceRequest, produceRequest, produceResponse } from '../../wire/schema/produce.ts';
import type { InjectedErrors, RequestContext } from '../handler.ts';
import { isIdempotentBatch } from '../produce/whole-request-rewind.ts';
import { LostWrites, type Write } from './lost-writes.ts';
import { topicKey, topicRace } from './new-topics.ts';
import { type RaceRule, type RaceServices, ruleOf } from './race-rule.ts';

const REJECTION = {
  error: 'NOT_LEADER_OR_FOLLOWER',
  message: 'The partition is new, and its leader is not ready yet. Retry the write.',
} as const;

export function newLeaderRules(services: RaceServices): RaceRule[] {
  const { races, image } = services;
  const lostWrites = new LostWrites(services.clock);
  return [
    ruleOf(produceRequest, produceResponse, (request, context, handler) => {
      if (races.isEmpty && !lostWrites.has(context.connection)) return handler.handle(request, context);
      const failed = new Set(
        failedWrites(services, lostWrites, request, context).map(({ topic, partition }) => `${partition} ${topic}`),
      );
      const injectedErrors: InjectedErrors = (topic, partition) =>
        context.injectedErrors?.(topic, partition) ?? (failed.has(`${partition} ${topic}`) ? REJECTION : undefined);
      return handler.handle(request, { ...context, injectedErrors });
    }),

    ruleOf(listOffsetsRequest, listOffsetsResponse, async (request, context, handler) => {
      const response = await handler.handle(request, context);
      if (races.isEmpty) return response;
      const topics = (response?.topics ?? []).map(({ name = '', partitions = [] }) => ({
        name,
        partitions: partitions.map((partition) => {
          const { partitionIndex = 0 } = partition;
          const isLost =
            !partition.errorCode &&
            isNew(services, name, partitionIndex) &&
            loses(services, { api: 'ListOffsets', topic: name }, context);
          return isLost ? { partitionIndex, errorCode: errorCode(REJECTION.error) } : partition;
        }),
      }));
      return { ...response, topics };
    }),

    // Consumers retry a fetch by themselves, so it is served. That shows the consumer that the leader is ready.
    ruleOf(fetchRequest, fetchResponse, (request, context, handler) => {
      for (const { topic, topicId, partitions } of races.isEmpty ? [] : request.topics) {
        const name = image().topicsById.get(topicId)?.name ?? topic;
        if (partitions.some(({ partition }) => isNew(services, name, partition))) endRaces(services, name);
      }
      return handler.handle(request, context);
    }),
  ];
}

function failedWrites(
  services: RaceServices,
  lostWrites: LostWrites,
  request: ProduceRequest,
  context: RequestContext,
): Write[] {
  const { connection } = context;
  const writes = request.topicData.flatMap(({ name, topicId, partitionData }) => {
    const topic = services.image().topicsById.get(topicId)?.name ?? name;
    return partitionData.map(({ index, records }) => ({
      topic,
      partition: index,
      records: records ?? Buffer.alloc(0),
    }));
  });
  const isUnready = ({ topic, partition }: Write): boolean => isNew(services, topic, partition);

  // A producer with acks=0 would never learn of the error.
  if (request.acks === 0 || !writes.every((write) => isSafeToRetry(write, context))) {
    for (const { topic } of writes.filter(isUnready)) endRaces(services, topic);
    return [];
  }
  const failed = writes.filter(
    (write) =>
      lostWrites.wouldOvertake(connection, write) ||
      (isUnready(write) && loses(services, { api: 'Produce', topic: write.topic }, context)),
  );
  for (const write of failed) lostWrites.add(connection, write);
  return failed;
}

function isSafeToRetry({ records }: Write, context: RequestContext): boolean {
  if (records.length <= batch.RECORD_BATCH_OVERHEAD) return false;
  const leaderEpoch = batch.partitionLeaderEpoch(records, 0);
  return !retriesUnsafely(context, { isIdempotent: isIdempotentBatch(records), leaderEpoch });
}

function isNew(services: RaceServices, topic: string, partition: number): boolean {
  return partition >= (topicRace(services, 'led', topic)?.oldPartitionCount ?? Infinity);
}

/** Either outcome shows that the broker knows the partition. */
function loses(
  { races, recorder }: RaceServices,
  { api, topic }: { api: string; topic: string },
  context: RequestContext,
): boolean {
  races.end(topicKey('listed', topic));
  const isLost = races.loses(topicKey('led', topic), context);
  if (isLost) recorder.lost(context, { situation: 'new-leader', api, topic, error: REJECTION.error });
  return isLost;
}

function endRaces({ races }: RaceServices, topic: string): void {
  races.end(topicKey('listed', topic));
  races.end(topicKey('led', topic));
}
