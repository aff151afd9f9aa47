/** Applies `--key-format`, `--value-format` and `--header-format`. */
import { type BinaryFormat, formatBinary } from '../../../base/binary-formats.ts';
import { counted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import type { Steps } from '../../../base/steps.ts';
import { recordToJson } from '../../../toolkit/client/records/record-to-json.ts';
import { type RecordContent, RecordDecoder } from '../../../toolkit/client/schemas/record-decoder.ts';
import type { MappingSession } from '../../../toolkit/client/schemas/topic-mapping.ts';
import type { RecordData, RecordEncoding } from '../../../toolkit/public/records.ts';
import type { DecodedFields, PlainSchemas } from '../../../toolkit/public/schemas.ts';
import type { FormatFlags } from '../flags/record-formats.ts';

/** If `stored` is present, each field that has a format holds its text, for the filter as well as for the output. */
export interface ShownRecord extends RecordData {
  readonly stored?: RecordData;
}

/** Data of the wrong size stays as it is. */
export function inFormat(bytes: Buffer | null, format: BinaryFormat | undefined): Buffer | null {
  const text = bytes === null || format === undefined ? null : formatBinary(bytes, format);
  return text === null ? bytes : Buffer.from(text);
}

export function withFormats(records: readonly RecordData[], flags: FormatFlags): readonly ShownRecord[] {
  const { keyFormat, valueFormat, headerFormat } = flags;
  if ((keyFormat ?? valueFormat ?? headerFormat) === undefined) return records;
  return records.map((stored) => ({
    ...stored,
    ...formattedField(stored, 'key', keyFormat),
    ...formattedField(stored, 'value', valueFormat),
    rawHeaders: stored.rawHeaders.map(([name, bytes]) => [name, inFormat(bytes, headerFormat?.get(name))]),
    stored,
  }));
}

function formattedField(
  record: RecordData,
  field: 'key' | 'value',
  format: BinaryFormat | undefined,
): Partial<RecordData> {
  const bytes = record[field];
  if (bytes === null || format === undefined) return {};
  const text = inFormat(bytes, format);
  if (text !== bytes) return { [field]: text };
  return { [`${field}Error`]: `It has ${counted(bytes.length, 'byte')}, which does not fit the format ${format}.` };
}

type DecodeSteps = (record: RecordContent) => Steps<DecodedFields>;

/** Decodes the results of `withFormats`. A converted number becomes JSON, so that a filter compares it as a number. */
export class FormatDecoder extends RecordDecoder {
  readonly #flags: FormatFlags;

  constructor(session: MappingSession, flags: FormatFlags & PlainSchemas) {
    super(session, flags);
    this.#flags = flags;
  }

  override steps(record: RecordContent, formatTimes?: boolean, namesRecords?: boolean): Steps<DecodedFields> {
    return this.#withFormats(record, (rest) => super.steps(rest, formatTimes, namesRecords));
  }

  override shownSteps(record: RecordContent): Steps<DecodedFields> {
    return this.#withFormats(record, (rest) => super.shownSteps(rest));
  }

  #withFormats(record: RecordContent, decode: DecodeSteps): Steps<DecodedFields> {
    const { keyFormat, valueFormat } = this.#flags;
    return (keyFormat ?? valueFormat) === undefined ? decode(record) : this.#formattedSteps(record, decode);
  }

  *#formattedSteps(record: RecordContent, decode: DecodeSteps): Steps<DecodedFields> {
    const { keyFormat, valueFormat } = this.#flags;
    const [decodedKeyJson, decodedValueJson] = [numberIn(record.key, keyFormat), numberIn(record.value, valueFormat)];
    // A field that has a format has no schema, even if it begins with a zero byte as a schema's ID does.
    const others = yield* decode({
      ...record,
      ...(keyFormat && { key: null }),
      ...(valueFormat && { value: null }),
    });
    return { ...others, ...(decodedKeyJson && { decodedKeyJson }), ...(decodedValueJson && { decodedValueJson }) };
  }
}

/** The converted data goes beside the stored bytes, so that `ottla produce --json` still reads the line without loss. */
export function shownRecordToJson(record: ShownRecord, flags: FormatFlags & { encoding?: RecordEncoding }): string {
  const { stored } = record;
  if (stored === undefined) return recordToJson(record, flags.encoding);
  const decoded = {
    ...(record.key !== stored.key && { decodedKeyJson: jsonOf(record.key!, flags.keyFormat!) }),
    ...(record.value !== stored.value && { decodedValueJson: jsonOf(record.value!, flags.valueFormat!) }),
  };
  const line = recordToJson({ ...record, ...stored, ...decoded }, flags.encoding);
  const headers = new Map(record.rawHeaders.filter(([, text], index) => text !== stored.rawHeaders[index]![1]));
  if (headers.size === 0) return line;
  const members = [...headers].map(
    ([name, text]) => `${printable(JSON.stringify(name))}:${jsonOf(text!, flags.headerFormat!.get(name)!)}`,
  );
  return `${line.slice(0, -1)},"decodedHeaders":{${members.join(',')}}}`;
}

function jsonOf(text: Buffer, format: BinaryFormat): string {
  return numberIn(text, format) ?? `"${text}"`;
}

/** Returns null unless the text is a JSON number, which NaN and Infinity are not. */
function numberIn(text: Buffer | null, format: BinaryFormat | undefined): string | null {
  if (text === null || !(format === 'double' || format?.startsWith('int'))) return null;
  return /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]\d+)?$/.exec(text.toString())?.[0] ?? null;
}
