import type { Record } from '../../../wire/records/records.ts';
import type { RecordData } from '../../public/records.ts';
import { NO_HEADERS } from '../records/encoded-record.ts';

export function scannedRecord(
  { offset, timestamp, key, value, headers }: Record,
  topic: string,
  partition: number,
): RecordData {
  const rawHeaders = headers.length === 0 ? NO_HEADERS : headers.map((item) => [item.key, item.value] as const);
  const record = { topic, partition, offset, timestamp: Number(timestamp), key, value, rawHeaders };
  return typeof timestamp === 'bigint' ? { ...record, exactTimestamp: timestamp } : record;
}
