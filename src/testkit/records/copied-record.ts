/** Lets a record that `records()` returned be written again, as it is or after a spread that changes some fields. */
import type { KafkaRecord, NewRecord } from '../api/records.ts';

/** Converts the records that were read from a topic, and leaves anything else for validation. */
export function withCopiedRecords(records: readonly NewRecord[]): readonly NewRecord[] {
  if (!Array.isArray(records) || !records.some(wasRead)) return records;
  return records.map((record) => (wasRead(record) ? copyOf(record) : record));
}

function wasRead(record: unknown): record is KafkaRecord {
  return Array.isArray(Object(record).rawHeaders);
}

/** The target topic may have other partitions, so the key chooses the partition, as for a record in the JSON form. */
function copyOf(record: KafkaRecord): NewRecord {
  const { topic, partition, offset, transaction, rawHeaders, headers, timestamp, exactTimestamp, ...rest } = record;
  return {
    ...rest,
    headers: headersOf(record),
    timestamp: exactTimestamp !== undefined && Number(exactTimestamp) === timestamp ? exactTimestamp : timestamp,
  };
}

/** `headers` is a lossy view of `rawHeaders`, so the bytes and repetitions of every name that is unchanged are kept. */
function headersOf({ headers, rawHeaders }: KafkaRecord): NonNullable<NewRecord['headers']> {
  if (Object.prototype.toString.call(headers) !== '[object Object]') return headers;
  const read = new Map(rawHeaders.map(([name, value]) => [name, value?.toString() ?? null]));
  const isUnchanged = (name: string): boolean => Object.hasOwn(headers, name) && headers[name] === read.get(name);
  return [
    ...rawHeaders.filter(([name]) => isUnchanged(name)),
    ...Object.entries(headers).filter(([name]) => !isUnchanged(name)),
  ];
}
