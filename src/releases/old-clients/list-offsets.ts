/**
 * ListOffsets, version 0. It does not search for a record. It lists the base offsets of the segments that were last
 * written before a time, newest first, and counts the end of the log as a segment that is written now.
 */
import type { Handler } from '../../apis/handler.ts';
import type { RequestUsage } from '../../apis/pipeline/request-usage.ts';
import type { Clock } from '../../base/clock.ts';
import type { Long } from '../../base/long.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../../base/steps.ts';
import type { LogDirectories } from '../../log/directory/log-directories.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import { earliestTimestamp, latestTimestamp } from '../../replication/partition-offsets.ts';
import { errorCode } from '../../wire/errors.ts';
import type { ListOffsetsRequest, listOffsetsRequest, listOffsetsResponse } from '../../wire/schema/list-offsets.ts';
import type { InputOf } from '../../wire/schema.ts';

export interface OldListOffsetsServices {
  readonly logs: Pick<LogDirectories, 'log'>;
  readonly clock: Clock;
  readonly timeBudget: SliceBudget;
}

type ListOffsetsHandler = Handler<typeof listOffsetsRequest, typeof listOffsetsResponse>;
type Response = InputOf<typeof listOffsetsResponse>;
type Query = ListOffsetsRequest['topics'][number]['partitions'][number] & { readonly maxNumOffsets?: number };
type Listed = ReadonlyMap<string, { readonly errorCode?: number | undefined; readonly offset?: number | undefined }>;

const HANDLER_VERSION = 1;

export function oldListOffsetsHandler(
  handler: ListOffsetsHandler,
  services: OldListOffsetsServices,
): ListOffsetsHandler {
  return {
    ...handler,
    async handle(request, context) {
      // The handler checks permissions and leadership, and returns the highest offset that the client may see.
      const response = await handler.handle(boundsRequest(request), { ...context, apiVersion: HANDLER_VERSION });
      const bounds: Listed = new Map(
        response?.topics?.flatMap(({ name, partitions = [] }) =>
          partitions.map((each) => [`${each.partitionIndex} ${name}`, each]),
        ),
      );
      const { usage } = context;
      return runTimeSliced(usage.charged(respond(services, request, bounds, usage)), services.timeBudget);
    },
  };
}

/** Version 0 may list a partition several times, which later versions forbid. */
function boundsRequest(request: ListOffsetsRequest): ListOffsetsRequest {
  const topics = new Map<string, ListOffsetsRequest['topics'][number]>();
  for (const { name, partitions } of request.topics) {
    for (const query of partitions) {
      const key = `${query.partitionIndex} ${name}`;
      const timestamp = query.timestamp === earliestTimestamp && !topics.has(key) ? earliestTimestamp : latestTimestamp;
      topics.set(key, { name, partitions: [{ ...query, timestamp }] });
    }
  }
  return { ...request, topics: [...topics.values()] };
}

function* respond(
  { logs, clock }: OldListOffsetsServices,
  request: ListOffsetsRequest,
  bounds: Listed,
  usage: RequestUsage,
): Steps<Response> {
  const resultOf = (name: string, { partitionIndex, timestamp, maxNumOffsets = 1 }: Query) => {
    const { errorCode: code, offset = -1 } = bounds.get(`${partitionIndex} ${name}`) ?? {};
    if (code !== errorCode('NONE')) return { partitionIndex, errorCode: code };
    if (timestamp < earliestTimestamp) return { partitionIndex, errorCode: errorCode('UNSUPPORTED_VERSION') };
    const log = logs.log(name, partitionIndex);
    if (log === undefined) return { partitionIndex, errorCode: errorCode('NOT_LEADER_OR_FOLLOWER') };
    const isLatestOnly = timestamp === latestTimestamp && maxNumOffsets === 1;
    const offsets = isLatestOnly
      ? [offset]
      : offsetsBefore(log, timestamp, clock.nowMs()).slice(0, Math.max(maxNumOffsets, 0));
    usage.addResponseEntries(offsets.length);
    return { partitionIndex, oldStyleOffsets: [...new Set(offsets.map((each) => Math.min(each, offset)))] };
  };
  const topics: NonNullable<Response['topics']>[number][] = [];
  for (const { name, partitions: queries } of request.topics) {
    const partitions: ReturnType<typeof resultOf>[] = [];
    for (const query of queries) {
      partitions.push(resultOf(name, query));
      yield;
    }
    topics.push({ name, partitions });
  }
  return { topics };
}

function offsetsBefore(log: PartitionLog, timestamp: Long, nowMs: number): number[] {
  if (timestamp === earliestTimestamp) return [log.logStartOffset];
  const segments = log.segmentTimes();
  if (segments.at(-1)?.baseOffset !== log.logEndOffset)
    segments.push({ baseOffset: log.logEndOffset, modifiedMs: nowMs });
  const count =
    segments.findLastIndex(({ modifiedMs }) => timestamp === latestTimestamp || modifiedMs <= timestamp) + 1;
  return segments
    .slice(0, count)
    .map(({ baseOffset }) => Math.max(baseOffset, log.logStartOffset))
    .reverse();
}
