/** Turns one argument or line of `ottla produce` into a record. */
import { isUtf8 } from 'node:buffer';
import type { BinaryFormat } from '../../../base/binary-formats.ts';
import { quoted } from '../../../base/phrases.ts';
import { hasNulOrCtrlZ, NOT_TEXT_PROBLEM } from '../../../base/text-file.ts';
import { type EncodedRecord, type Input, TYPED } from '../../../toolkit/client/records/encoded-record.ts';
import { newRecordFromJson } from '../../../toolkit/client/records/record-json.ts';
import { jsonForNamed } from '../../../toolkit/client/schemas/input-to-encode.ts';
import type { RecordField } from '../../../toolkit/client/schemas/schema-ids.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { ProduceOptions } from '../../../toolkit/public/schemas.ts';
import { given } from '../flags/flag-values.ts';
import type { FormatFlags } from '../flags/record-formats.ts';
import type { Separator } from '../flags/separators.ts';
import { needleOf } from '../input/split-input.ts';
import { fromFormat } from './binary-input.ts';

export interface InputFlags extends ProduceOptions, FormatFlags {
  key?: string;
  keySeparator?: Separator;
  header?: [string, string][];
  partition?: number;
  timestamp?: number;
  tombstone?: boolean;
  null?: string;
  json?: boolean;
  keepPartitions?: boolean;
}

/** Returns null for a line that holds no record. Throws a TestkitError that begins with the piece's name. */
export type RecordParser = (piece: Buffer, number: number) => EncodedRecord | null;
/** Names a piece, as in "line 3". */
type NameOf = (number: number) => string;

/** `hasValueSchema` says whether a schema encodes the values, whether or not the flags name it. */
export function recordParser(flags: InputFlags, hasValueSchema: boolean, nameOf: NameOf): RecordParser {
  const { keyFormat, valueFormat } = flags;
  const parse = unformattedParser(flags, hasValueSchema, nameOf);
  if ((keyFormat ?? valueFormat) === undefined) return parse;
  const skipsBlank = valueFormat !== undefined && valueFormat !== 'hex' && valueFormat !== 'base64';
  return (piece, number) => {
    const record = parse(piece, number);
    if (record === null || (skipsBlank && record.value !== null && piece.toString().trim() === '')) return null;
    const name = nameOf(number);
    return withFormat(withFormat(record, 'key', keyFormat, name), 'value', valueFormat, name);
  };
}

/** Like a schema, a format takes the JSON text of its field, and prefers the decoded form that `consume` added. */
function withFormat(
  record: EncodedRecord,
  field: RecordField,
  format: BinaryFormat | undefined,
  name: string,
): EncodedRecord {
  if (format === undefined) return record;
  const bytes = fromFormat(jsonForNamed(record, field, `${name}: `), format, `${name}: the ${field}`);
  return { ...record, [field]: bytes, [`${field}Input`]: undefined };
}

/** A key or value that has a format is still its text. */
function unformattedParser(flags: InputFlags, hasValueSchema: boolean, nameOf: NameOf): RecordParser {
  const headers = (flags.header ?? []).map(
    ([name, value]) =>
      [name, fromFormat(Buffer.from(value), flags.headerFormat?.get(name), '--header: the value')] as const,
  );
  const key = flags.key !== undefined && { key: Buffer.from(flags.key), keyInput: TYPED };
  const overrides = { ...key, ...given({ partition: flags.partition, timestamp: flags.timestamp }) };
  const hasOverrides = Object.keys(overrides).length > 0;
  if (flags.json !== true) {
    const parse = hasValueSchema ? jsonValueParser(flags, nameOf) : textParser(flags, nameOf);
    return (piece, number) => {
      const parsed = parse(piece, number);
      if (parsed === null) return null;
      const record = { key: parsed.key, value: parsed.value, headers, keyInput: TYPED, valueInput: TYPED };
      return hasOverrides ? Object.assign(record, overrides) : record;
    };
  }
  const addsNothing = headers.length === 0 && !hasOverrides;
  return (piece, number) => {
    const record = jsonRecord(piece, nameOf(number), flags);
    return record === null || addsNothing
      ? record
      : { ...record, headers: [...record.headers, ...headers], ...overrides };
  };
}

type TextParser = (piece: Buffer, number: number) => Pick<EncodedRecord, 'key' | 'value'> | null;

function textParser(flags: InputFlags, nameOf: NameOf): TextParser {
  const [separator, nullMarker] = [bytesOf(flags.keySeparator), bytesOf(flags.null)];
  const needle = separator && needleOf(separator);
  const orNull = (bytes: Buffer) => (nullMarker?.equals(bytes) === true ? null : bytes);
  return (piece, number) => {
    if (flags.tombstone === true)
      return flags.key === undefined && piece.length === 0 ? null : { key: piece, value: null };
    if (separator === undefined) return { key: null, value: orNull(piece) };
    const end = piece.indexOf(needle!);
    if (end < 0 && piece.toString().trim() === '') return null;
    if (end < 0) throw invalid(nameOf(number), `there is no key separator ${quoted(separator.toString())}.`);
    return { key: orNull(piece.subarray(0, end)), value: orNull(piece.subarray(end + separator.length)) };
  };
}

/** As with `--json`, a blank line is no record, and the value `null` is a tombstone. */
function jsonValueParser(flags: InputFlags, nameOf: NameOf): TextParser {
  const parse = textParser(flags, nameOf);
  return (piece, number) => {
    const record = parse(piece, number);
    if (record === null || record.value === null) return record;
    const text = record.value.toString().trim();
    if (text === '{')
      throw invalid(nameOf(number), `a value must be on one line. Use "jq -c .", or --delimiter '' for one value.`);
    if (text === '' && record.key === null) return null;
    return text === 'null' ? { key: record.key, value: null } : record;
  };
}

function jsonRecord(piece: Buffer, name: string, flags: InputFlags): EncodedRecord | null {
  // This also removes a byte order mark, which is at the start of a later line if files were concatenated.
  const text = piece.toString().trim();
  if (text === '') return null;
  if (text === '{') throw invalid(name, 'a record must be on one line. "jq -c ." converts such input.');
  if (hasNulOrCtrlZ(text)) throw invalid(name, `this ${NOT_TEXT_PROBLEM}. Save it as UTF-8.`);
  const isText = isUtf8(piece);
  // kcat prints binary data as it is, although that is not valid JSON.
  if (!isText && !/^\{"topic":"[^"]*","partition":\d+,"offset":\d+,"(tstype|broker)":/.test(text))
    throw invalid(name, 'this is not UTF-8 text. Put binary data in "valueBase64".');
  const { headerFormat } = flags;
  const options = { keepsPartition: flags.keepPartitions === true };
  const record = isText
    ? newRecordFromJson(text.length === piece.length ? piece : text, name, options)
    : fromLatin1(newRecordFromJson(piece.toString('latin1'), name, options));
  if (headerFormat === undefined) return record;
  // A header that `consume` has decoded already holds its bytes.
  const decoded: object = JSON.parse(text).decodedHeaders ?? {};
  const headers = record.headers.map(([header, value]) => {
    const format = Object.hasOwn(decoded, header) ? undefined : headerFormat.get(header);
    return [header, fromFormat(value, format, `${name}: in header ${quoted(header)}, the value`)] as const;
  });
  return { ...record, headers };
}

/** Restores the bytes of a record whose line was parsed with one character per byte. */
function fromLatin1(record: EncodedRecord): EncodedRecord {
  const restored = (bytes: Buffer | null) => bytes && Buffer.from(bytes.toString(), 'latin1');
  const headers = record.headers.map(
    ([name, value]) => [Buffer.from(name, 'latin1').toString(), restored(value)] as const,
  );
  const input = (read?: Input) => (read?.json ? { ...read, json: restored(read.json)! } : read);
  const inputs = { keyInput: input(record.keyInput), valueInput: input(record.valueInput) };
  return { ...record, key: restored(record.key), value: restored(record.value), headers, ...inputs };
}

function bytesOf(text: Separator | undefined): Buffer | undefined {
  return text === undefined ? undefined : Buffer.from(text);
}

function invalid(name: string, problem: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', `${name}: ${problem}`);
}
