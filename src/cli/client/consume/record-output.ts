/** Formats the records that `ottla consume` prints. */
import { printable } from '../../../base/printable.ts';
import { runToCompletion } from '../../../base/steps.ts';
import { withoutWhitespace } from '../../../toolkit/json/json-literals.ts';
import type { RecordEncoding } from '../../../toolkit/public/records.ts';
import type { FormatFlags } from '../flags/record-formats.ts';
import type { Separator } from '../flags/separators.ts';
import { type Output, terminalText } from '../output/output.ts';
import type { Part } from './block-printer.ts';
import { type Field, isToken, type Template, type Token } from './record-template.ts';
import { inFormat, type ShownRecord, shownRecordToJson } from './shown-records.ts';

export interface OutputFlags extends FormatFlags {
  format?: Template;
  print?: Field[];
  keySeparator?: Separator;
  delimiter?: Separator;
  null?: string;
  encoding?: RecordEncoding;
}

/** A string is this program's or the user's own text. A Buffer is a record's data, which a terminal must not act on. */
export function recordFormatter(flags: OutputFlags, output: Output): (record: ShownRecord) => Part[] {
  const { isJson, isTerminal } = output;
  // A tab can only be whitespace between the tokens of a JSON value, where an escape would be invalid.
  const shown = (line: string): string => (isTerminal ? printable(line.replaceAll('\t', ' ')) : line);
  if (isJson) return (record) => [`${shown(shownRecordToJson(record, flags))}\n`];
  // With a format string, kcat and rpk print nothing for null.
  const nullText = flags.null ?? (flags.format === undefined ? 'null' : '');
  const writers = (flags.format ?? templateOf(flags)).map((token): Writer => {
    if (isToken(token)) return tokenWriter(token, nullText, output);
    // A pipe gets bytes, so the fixed parts are encoded once.
    const part = isTerminal && typeof token === 'string' ? token : Buffer.from(token);
    return () => (isTerminal ? terminalPart(part) : part);
  });
  // The printer has copied the parts before it asks for the next record's.
  const parts = new Array<Part>(writers.length);
  return (record) => {
    for (let index = 0; index < writers.length; index++) parts[index] = writers[index]!(record);
    return parts;
  };
}

type Writer = (record: ShownRecord) => Part;

function tokenWriter(token: Token, nullText: string, output: Output): Writer {
  const { field } = token;
  const isContent = (field === 'key' || field === 'value') && token.format === undefined && !output.isTerminal;
  return (record) => {
    if (isContent && isAsStored(record, field)) return (field === 'key' ? record.key : record.value) ?? nullText;
    const parts = partsOf(record, token);
    const reason = field === 'key' ? record.keyError : field === 'value' ? record.valueError : undefined;
    const isUndecoded = reason !== undefined && token.format === undefined;
    if (output.isTerminal) {
      const text = parts.map((part) => terminalPart(part ?? nullText)).join('');
      return isUndecoded ? `${text}  (${field} not decoded: ${printable(reason)})` : text;
    }
    if (isUndecoded)
      output.warn(`the ${field} at partition ${record.partition}, offset ${record.offset} is not decoded. ${reason}`);
    if (parts.length === 1) return parts[0] ?? nullText;
    return Buffer.concat(parts.map((part) => Buffer.from(part ?? nullText)));
  };
}

function isAsStored(record: ShownRecord, field: 'key' | 'value'): boolean {
  const decoded =
    field === 'key' ? (record.decodedKeyJson ?? record.keyError) : (record.decodedValueJson ?? record.valueError);
  return decoded === undefined;
}

function terminalPart(part: Part): string {
  return typeof part === 'string' ? part : terminalText(part);
}

/** Without `--print`, the headers and the key are printed if another flag refers to them. */
function templateOf({ print, keySeparator, keyFormat, headerFormat, delimiter = '\n' }: OutputFlags): Template {
  const implied: Field[] = ['value'];
  if ((keySeparator ?? keyFormat) !== undefined) implied.unshift('key');
  if (headerFormat !== undefined) implied.unshift('headers');
  const fields = print ?? implied;
  return fields.flatMap((field, index) => [
    { field },
    index === fields.length - 1 ? delimiter : field === 'key' ? (keySeparator ?? '\t') : '\t',
  ]);
}

function partsOf(record: ShownRecord, { field, header, format }: Token): (Part | null)[] {
  const { stored = record } = record;
  if (header !== undefined) {
    const { rawHeaders } = format === undefined ? record : stored;
    return [inFormat(rawHeaders.findLast(([name]) => name === header)?.[1] ?? null, format)];
  }
  if (format !== undefined) return [inFormat(field === 'key' ? stored.key : stored.value, format)];
  switch (field) {
    case 'keySize':
      return [String(stored.key?.length ?? -1)];
    case 'valueSize':
      return [String(stored.value?.length ?? -1)];
    case 'timestampMs':
      return [String(record.exactTimestamp ?? record.timestamp)];
    case 'topic':
    case 'partition':
    case 'offset':
      return [String(record[field])];
    case 'timestamp': {
      const date = new Date(record.timestamp);
      const isTime = record.timestamp >= 0 && !Number.isNaN(date.getTime());
      return [isTime ? date.toISOString() : String(record.exactTimestamp ?? record.timestamp)];
    }
    case 'headers':
      return record.rawHeaders.flatMap(([name, value], index) => [
        index === 0 ? '' : ',',
        Buffer.from(name),
        '=',
        value,
      ]);
    case 'key':
      return [oneLine(record.decodedKeyJson) ?? record.key];
    case 'value':
      return [oneLine(record.decodedValueJson) ?? record.value];
  }
}

/** The payload of a JSON schema may be formatted, but tabs and line ends separate the fields and the records. */
function oneLine(json: string | undefined): Buffer | undefined {
  if (json === undefined) return undefined;
  return /[\t\r\n]/.test(json) ? runToCompletion(withoutWhitespace(Buffer.from(json))) : Buffer.from(json);
}
