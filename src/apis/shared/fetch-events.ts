/** Reports a consumer's fetch at an offset that the log does not have. */
import type { EventSink } from '../../base/event-log.ts';
import type { FetchPartition } from '../../replication/fetch-records.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';
import { type Client, clientFields, clientName } from '../pipeline/response-observer.ts';

export function reportOffsetOutOfRange(
  { events, partitions }: { readonly events: EventSink; readonly partitions: PartitionLookup },
  { topic, partition, fetchOffset: offset }: FetchPartition,
  client: Client,
): void {
  const found = partitions.find(topic, partition);
  if (typeof found === 'string') return;
  const { logStartOffset, logEndOffset } = found.log;
  const why =
    offset < logStartOffset
      ? `the records before offset ${logStartOffset} have been deleted`
      : `the log ends at offset ${logEndOffset}`;
  const setting = 'auto.offset.reset';
  events.report({
    kind: 'offset-out-of-range',
    message: 'fetch offset is out of range',
    explanation: `${clientName(client)} fetched offset ${offset} of ${topic}-${partition}, but ${why}, so its ${setting} decides where it continues`,
    fields: {
      topic,
      partition,
      error: 'OFFSET_OUT_OF_RANGE',
      offset,
      logStartOffset,
      logEndOffset,
      setting,
      ...clientFields(client),
    },
    repeatKey: `${topic} ${partition} ${client.clientId}`,
  });
}
