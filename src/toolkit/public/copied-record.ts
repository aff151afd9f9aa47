/** Lets a record that `records()` returned be written again, as it is or after a spread that changes some fields. */
import { invalid } from './errors.ts';
import { hasChangedPartition } from './read-partitions.ts';
import type { KafkaRecord, NewRecord } from './records.ts';
import type { ProduceOptions } from './schemas.ts';

/** Converts the records that were read from a topic, and leaves anything else for validation. */
export function withCopiedRecords(records: readonly NewRecord[], options: ProduceOptions = {}): readonly NewRecord[] {
  if (!Array.isArray(records) || !records.some(wasRead)) return records;
  return records.map((record, index) => {
    if (!wasRead(record)) return record;
    if (record.transaction) throw invalid(`records[${index}]: ${uncommittedProblem(record.transaction)}`);
    return copyOf(record, options);
  });
}

export function uncommittedProblem(transaction: 'aborted' | 'open'): string {
  return `this record is from an ${transaction} transaction, and writing it would commit it. Leave it out, or clear its field "transaction".`;
}

function wasRead(record: unknown): record is KafkaRecord {
  return Array.isArray(Object(record).rawHeaders);
}

/**
 * The target topic may have other partitions, so the key chooses the partition, unless the caller has changed it. As in
 * the JSON form, a record without an offset keeps its partition.
 */
function copyOf(record: KafkaRecord, options: ProduceOptions): NewRecord {
  const { topic, partition, offset, transaction, rawHeaders, headers, timestamp, exactTimestamp, ...others } = record;
  const { decodedKey, decodedValue, keyError, valueError, ...rest } = others;
  return {
    ...rest,
    key: contentOf(record, 'key', options),
    value: contentOf(record, 'value', options),
    ...(offset === undefined || hasChangedPartition(record) ? { partition } : {}),
    headers: headersOf(record),
    timestamp: exactTimestamp !== undefined && Number(exactTimestamp) === timestamp ? exactTimestamp : timestamp,
  };
}

/** A schema encodes the decoded form, unless the caller has replaced the stored bytes with a value. */
function contentOf(record: KafkaRecord, field: 'key' | 'value', options: ProduceOptions): unknown {
  const content = revived(record[field]);
  const decoded = field === 'key' ? record.decodedKey : record.decodedValue;
  const isEncoded = options[`${field}Schema`] !== undefined && ArrayBuffer.isView(content);
  return isEncoded && decoded !== undefined ? decoded : content;
}

/** `headers` is a lossy view of `rawHeaders`, so the bytes and repetitions of every name that is unchanged are kept. */
function headersOf({ headers, ...record }: KafkaRecord): NonNullable<NewRecord['headers']> {
  const rawHeaders = record.rawHeaders.map(([name, value]) => [name, revived(value)] as const);
  if (Object.prototype.toString.call(headers) !== '[object Object]') return headers;
  const read = new Map(rawHeaders.map(([name, value]) => [name, value?.toString() ?? null]));
  const isUnchanged = (name: string): boolean => Object.hasOwn(headers, name) && headers[name] === read.get(name);
  return [
    ...rawHeaders.filter(([name]) => isUnchanged(name)),
    ...Object.entries(headers).filter(([name]) => !isUnchanged(name)),
  ];
}

/** Records that were saved with JSON.stringify have an object in place of each Buffer. */
function revived<Content>(content: Content): Content | Buffer {
  const { type, data } = Object(content);
  return type === 'Buffer' && Array.isArray(data) ? Buffer.from(data) : content;
}
