/** Reports a consumer's fetch at an offset that the log does not have. */

import type { EventSink } from '../../base/event-log.ts';
import { partitionName, text } from '../../base/event-text.ts';
import type { FetchResult } from '../../replication/fetch-records.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';
import { type Client, clientFields, clientName } from './response-observer.ts';

export function reportOffsetOutOfRange(
  { events, partitions }: { readonly events: EventSink; readonly partitions: PartitionLookup },
  { request: { topic, partition, fetchOffset: offset }, skipsEmptied }: FetchResult,
  client: Client,
): void {
  const found = partitions.find(topic, partition);
  if (typeof found === 'string') return;
  const { logStartOffset, logEndOffset } = found.log;
  // The log may have grown since the fetch was refused, and no record was ever at a negative offset.
  let why = text`the log did not have that offset`;
  if (offset > logEndOffset) why = text`the log ends at offset ${logEndOffset}`;
  if (offset >= 0 && offset < logStartOffset) why = text`the records before offset ${logStartOffset} have been deleted`;
  const setting = 'auto.offset.reset';
  const outcome = skipsEmptied ? text`it continues there` : text`its ${setting} decides where it continues`;
  events.report({
    kind: 'offset-out-of-range',
    message: 'fetch offset is out of range',
    explanation: text`${clientName(client)} fetched offset ${offset} of ${partitionName(topic, partition)}, but ${why}, so ${outcome}`,
    fields: {
      topic,
      partition,
      offset,
      logStartOffset,
      logEndOffset,
      ...(!skipsEmptied && { error: 'OFFSET_OUT_OF_RANGE', setting }),
      ...clientFields(client),
    },
    repeatKey: `${topic} ${partition} ${client.clientId}`,
  });
}
