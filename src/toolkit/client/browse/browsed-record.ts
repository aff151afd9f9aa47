/** Converts a record to the form in which the console receives it. */

import type { BrowsedRecord, Content } from '../../public/browse.ts';
import type { RecordData } from '../../public/records.ts';
import type { RecordSchema } from '../../public/schemas.ts';
import { recordSize } from '../records/fetched-batches.ts';
import type { LineSchema } from '../schemas/record-decoder.ts';

export interface RecordLimits {
  readonly keyBytes: number;
  readonly valueBytes: number;
  readonly headerCount: number;
  /** The limit on the names and values of all headers together. */
  readonly headersBytes: number;
  /** The limit on each header's value if the headers do not all fit, so that a stack trace does not displace the later ones. */
  readonly headerBytes?: number;
}

export const PREVIEW: RecordLimits = {
  keyBytes: 256,
  valueBytes: 1024,
  headerCount: 20,
  headersBytes: 1024,
  headerBytes: 128,
};
const CONTINUATION_BYTES_MAX = 3;

export function browsedRecord(record: RecordData, limits: RecordLimits): BrowsedRecord {
  const { partition, offset, timestamp, exactTimestamp, transaction, rawHeaders } = record;
  const key = fieldOf(record, 'key', limits.keyBytes);
  const value = fieldOf(record, 'value', limits.valueBytes);
  const headers: BrowsedRecord['headers'][number][] = [];
  let freeBytes = limits.headersBytes;
  const allFit = recordSize({ ...record, key: null, value: null }) <= freeBytes;
  const valueBytesMax =
    allFit || rawHeaders.length === 1 ? freeBytes : (limits.headerBytes ?? Number.POSITIVE_INFINITY);
  for (const [name, item] of rawHeaders) {
    freeBytes -= name.length;
    if (freeBytes < 0 || headers.length === limits.headerCount) break;
    headers.push({ name, value: contentOf(item, Math.min(freeBytes, valueBytesMax)) });
    freeBytes -= Math.min(item?.length ?? 0, valueBytesMax);
  }
  const contents: (Content | null)[] = [key, value, ...headers.map((item) => item.value)];
  return {
    partition,
    offset,
    timestamp,
    ...(exactTimestamp === undefined ? {} : { exactTimestamp: String(exactTimestamp) }),
    key,
    value,
    headers,
    headerCount: rawHeaders.length,
    size: recordSize(record),
    truncated:
      headers.length < rawHeaders.length || contents.some((content) => content?.truncated || content?.decodedTruncated),
    ...(transaction === undefined ? {} : { transaction }),
  };
}

/** The length of the text that decoding has added. */
export function decodedSize({ key, value }: BrowsedRecord): number {
  const sizeOf = (content: Content | null): number => (content?.decodedJson ?? content?.decodeError)?.length ?? 0;
  return sizeOf(key) + sizeOf(value);
}

function fieldOf(record: RecordData, field: 'key' | 'value', maxBytes: number): Content | null {
  const content = contentOf(record[field], maxBytes);
  const { name: recordName, ...schema }: Partial<LineSchema> = record[`${field}Schema`] ?? {};
  const decodeError = record[`${field}Error`];
  const json = field === 'key' ? record.decodedKeyJson : record.decodedValueJson;
  return (
    content && {
      ...content,
      ...(schema.id === undefined ? {} : { schema: schema as RecordSchema }),
      ...(recordName === undefined ? {} : { recordName }),
      ...(json === undefined ? {} : decodedOf(json, maxBytes)),
      ...(decodeError === undefined ? {} : { decodeError }),
    }
  );
}

function decodedOf(json: string, lengthMax: number): Pick<Content, 'decodedJson' | 'decodedTruncated'> {
  if (json.length <= lengthMax) return { decodedJson: json };
  const end = (json.codePointAt(lengthMax - 1) ?? 0) > 0xffff ? lengthMax - 1 : lengthMax;
  // A slice would keep the whole text in memory, which its copy does not.
  return { decodedJson: Buffer.from(json.slice(0, end)).toString(), decodedTruncated: true };
}

/** Truncated UTF-8 ends with a whole character, so that it is still recognized as text. */
function contentOf(bytes: Buffer | null, maxBytes: number): Content | null {
  if (bytes === null) return null;
  const truncated = bytes.length > maxBytes;
  let end = Math.min(bytes.length, maxBytes);
  const lowest = Math.max(0, end - CONTINUATION_BYTES_MAX);
  while (truncated && end > lowest && (bytes[end]! & 0xc0) === 0x80) end--;
  return { base64: bytes.toString('base64', 0, end), size: bytes.length, truncated };
}
